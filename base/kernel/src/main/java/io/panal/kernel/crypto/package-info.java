/// Reads and writes PEM, creates TLS contexts, and replaces the JDK's AES-GCM and SHA-256 with the implementations
/// of the host's OpenSSL.
///
/// The JDK's implementations are slow without the C2 JIT compiler. Start reading at [OpenSsl#use]. [MutualTls]
/// opens the connections that transfer images and volumes, and [OpenSslClient] those of the command line.
///
/// **Invariant:** a host without OpenSSL 3 uses the JDK's implementations, with the same results.
@NullMarked
package io.panal.kernel.crypto;

import org.jspecify.annotations.NullMarked;
