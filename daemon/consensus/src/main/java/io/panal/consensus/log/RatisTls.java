package io.panal.consensus.log;

import io.panal.consensus.identity.Identity;
import io.panal.kernel.crypto.TlsContexts;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2SecurityUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;

/// Creates the TLS contexts for both ends of connections between Raft members: TLS 1.3 with HTTP/2, using only the
/// JDK.
final class RatisTls {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    /// The ALPN setting that negotiates HTTP/2 for gRPC.
    private static final ApplicationProtocolConfig HTTP_2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            List.of("h2"));

    private RatisTls() {}

    /// Creates a client TLS context that accepts only managers of this swarm.
    static SslContext client(Identity identity) {
        return context(identity, identity.trustManagersOnly(), true);
    }

    /// Creates a server TLS context that accepts any node of this swarm, and callers without a certificate.
    static SslContext server(Identity identity) {
        return context(identity, identity.trustAnyNode(), false);
    }

    /// Creates a TLS 1.3 context with this node's certificate. A server requests, but does not require, a client
    /// certificate.
    private static SslContext context(Identity identity, TrustManager trust, boolean isClient) {
        return new JdkSslContext(
                TlsContexts.of(Optional.of(identity.keyManager()), trust),
                isClient,
                Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                HTTP_2,
                isClient ? ClientAuth.NONE : ClientAuth.OPTIONAL,
                PROTOCOLS,
                false);
    }
}
