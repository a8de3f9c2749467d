package io.panal.kernel.crypto;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLException;

/// Opens verified TLS connections with the host's OpenSSL. A new JVM needs several times as long for the JDK's
/// handshake, and decrypts slower than most networks deliver.
///
/// @param ca the PEM file with the only trusted CAs
/// @param certificate the PEM file with the client's chain; ignored unless it and the key exist
public record OpenSslClient(Path ca, Path certificate, Path key) {
    private static final int SSL_FILETYPE_PEM = 1;
    private static final int SSL_VERIFY_PEER = 1;
    private static final int SSL_CTRL_SET_TLSEXT_HOSTNAME = 55;
    private static final int SSL_CTRL_SET_MIN_PROTO_VERSION = 123;
    private static final int TLS1_2_VERSION = 0x0303;
    /// 112 bits of security: no SHA-1, and no RSA key below 2048 bits.
    private static final int SECURITY_LEVEL = 2;
    /// `X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS` and `_NEVER_CHECK_SUBJECT`, which give the rules of [HostNames].
    private static final int HOST_FLAGS = 0x4 | 0x20;

    /// Returns whether this host has OpenSSL 3.
    public static boolean isInstalled() {
        return LibSsl.INSTALLED.isPresent();
    }

    /// Performs the handshake on a connected socket.
    ///
    /// @param host the DNS name or IP address that the server's certificate must have
    /// @return empty if OpenSSL refuses a file or the server; the socket is then of no further use
    public Optional<OpenSslConnection> connect(Socket plain, String host) throws IOException {
        LibSsl ssl = LibSsl.INSTALLED.orElseThrow();
        long session = createSession(ssl, host);
        if (session == 0) {
            return Optional.empty();
        }
        var connection = new OpenSslConnection(ssl, session, plain);
        try {
            connection.shakeHands();
            return Optional.of(connection);
        } catch (SSLException _) {
            connection.close();
            return Optional.empty();
        } catch (IOException failed) {
            connection.close();
            throw failed;
        }
    }

    /// Returns a new `SSL` object, or 0.
    private long createSession(LibSsl ssl, String host) {
        long context = ssl.call("SSL_CTX_new", ssl.call("TLS_client_method"));
        if (context == 0) {
            return 0;
        }
        try (Arena texts = Arena.ofConfined()) {
            long session = configure(ssl, context, texts) ? ssl.call("SSL_new", context) : 0;
            if (session != 0 && !expectHost(ssl, session, host, texts)) {
                ssl.call("SSL_free", session);
                return 0;
            }
            return session;
        } finally {
            ssl.call("SSL_CTX_free", context);
        }
    }

    private boolean configure(LibSsl ssl, long context, Arena texts) {
        ssl.call("SSL_CTX_set_verify", context, SSL_VERIFY_PEER);
        ssl.call("SSL_CTX_set_security_level", context, SECURITY_LEVEL);
        return ssl.succeeds("SSL_CTX_ctrl", context, SSL_CTRL_SET_MIN_PROTO_VERSION, TLS1_2_VERSION)
                && ssl.succeeds("SSL_CTX_load_verify_file", context, store(ca, texts))
                && (!Files.exists(certificate) || !Files.exists(key) || loadIdentity(ssl, context, texts));
    }

    private boolean loadIdentity(LibSsl ssl, long context, Arena texts) {
        // Without a password, OpenSSL would ask for one on the terminal.
        ssl.call("SSL_CTX_set_default_passwd_cb_userdata", context, store("", texts));
        boolean isLoaded = ssl.succeeds("SSL_CTX_use_certificate_chain_file", context, store(certificate, texts))
                && ssl.succeeds("SSL_CTX_use_PrivateKey_file", context, store(key, texts), SSL_FILETYPE_PEM)
                && ssl.succeeds("SSL_CTX_check_private_key", context);
        ssl.call("SSL_CTX_set_default_passwd_cb_userdata", context, 0);
        return isLoaded;
    }

    private static boolean expectHost(LibSsl ssl, long session, String host, Arena texts) {
        // OpenSSL checks no name if it is empty, and accepts each subdomain of one that begins with a dot.
        if (host.isEmpty() || host.startsWith(".")) {
            return false;
        }
        long parameters = ssl.call("SSL_get0_param", session);
        long name = store(host, texts);
        ssl.call("X509_VERIFY_PARAM_set_hostflags", parameters, HOST_FLAGS);
        return ssl.succeeds("X509_VERIFY_PARAM_set1_ip_asc", parameters, name)
                || (ssl.succeeds("X509_VERIFY_PARAM_set1_host", parameters, name)
                        && ssl.succeeds("SSL_ctrl", session, SSL_CTRL_SET_TLSEXT_HOSTNAME, 0, name));
    }

    private static long store(Object text, Arena texts) {
        return texts.allocateFrom(text.toString()).address();
    }
}
