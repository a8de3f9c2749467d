/// Reads and writes PEM texts, makes TLS contexts, and replaces the JDK's AES-GCM and SHA-256 by those of the
/// host's OpenSSL.
///
/// The JDK's own are slow without the second compiler (C2). Start at [OpenSsl#use].
///
/// **Invariant:** all code asks the JDK for ciphers and digests; a host without OpenSSL 3 uses the JDK's own.
@NullMarked
package io.panal.kernel.crypto;

import org.jspecify.annotations.NullMarked;
