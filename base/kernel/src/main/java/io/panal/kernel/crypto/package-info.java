/// Reads and writes PEM, creates TLS contexts, and replaces the JDK's AES-GCM and SHA-256 with the implementations
/// of the host's OpenSSL.
///
/// The JDK's implementations are slow without the C2 JIT compiler. Start reading at [OpenSsl#use]. [MutualTls]
/// opens the connections that transfer images and volumes.
///
/// **Invariant:** all code obtains ciphers and digests through the JDK's API; a host without OpenSSL 3 uses the
/// JDK's implementations.
@NullMarked
package io.panal.kernel.crypto;

import org.jspecify.annotations.NullMarked;
