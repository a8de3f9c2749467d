package io.panal.client.engine;

import io.panal.kernel.crypto.ColdStartHandshake;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// Wraps sockets in TLS, with the client certificate and the trusted CA from PEM files.
final class TlsSockets {

    private TlsSockets() {}

    static Socket handshake(
            Socket plain, DaemonAddress.Transport.Tcp address, DaemonAddress.Tls tls, List<String> ciphers)
            throws IOException {
        if (tls.verify() && !Files.exists(tls.ca())) {
            throw new UnreachableException("Failed to initialize: unable to resolve docker endpoint: open " + tls.ca()
                    + ": no such file or directory");
        }
        SSLContext context = context(tls);
        return tls.verify()
                ? ColdStartHandshake.connect(context, plain, address.host(), ciphers)
                : ColdStartHandshake.connectWithoutHostCheck(context, plain, address.host(), ciphers);
    }

    /// Builds the TLS context from the client's PEM files. Without verification, any server is trusted.
    private static SSLContext context(DaemonAddress.Tls tls) throws UnreachableException {
        try {
            boolean hasKey = Files.exists(tls.certificate()) && Files.exists(tls.key());
            return TlsContexts.of(
                    hasKey ? Optional.of(TlsContexts.checkedKeys(tls.certificate(), tls.key())) : Optional.empty(),
                    tls.verify() ? TlsContexts.trusting(Pem.certificates(tls.ca())) : TlsContexts.trustingAnyone());
        } catch (IOException unusable) {
            throw new UnreachableException(
                    "Failed to initialize: could not use the TLS files: " + unusable.getMessage());
        }
    }
}
