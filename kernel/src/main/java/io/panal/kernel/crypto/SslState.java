package io.panal.kernel.crypto;

import static io.panal.kernel.crypto.SslLibrary.call;
import static io.panal.kernel.crypto.SslLibrary.transfer;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.panal.kernel.crypto.MutualTls.Side;
import io.panal.kernel.crypto.TlsContexts.CertifiedKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;

/// OpenSSL's state of one TLS 1.3 connection, between two buffers in memory (`ssl(7)`, `BIO_s_mem(3)`).
///
/// No method waits for the network. OpenSSL checks that the peer has the key of its certificate; the caller must
/// decide whether it trusts [#peerChain]. The numbers are those of `openssl/ssl.h` in version 3.
final class SslState {
    private static final int SET_SESSION_CACHE_MODE = 44;
    private static final int SET_MAX_CERT_LIST = 51;
    private static final int ADD_CHAIN_CERT = 89;
    private static final int SET_MIN_PROTO_VERSION = 123;
    private static final int TLS_1_3 = 0x0304;
    private static final int REQUIRE_PEER_CERTIFICATE = 0x03;
    private static final int WANT_READ = 2;
    private static final int ZERO_RETURN = 6;
    /// The JDK's limit too.
    private static final int LONGEST_CHAIN_BYTES = 32 << 10;
    /// OpenSSL 3.0 never changes a key by itself, although one is safe only for 2^24 records (RFC 8446, 5.5).
    static final int WRITES_PER_KEY = 1 << 12;

    private static final long CONTEXT = context();

    private final long ssl = allocate("SSL_new", CONTEXT);
    private final long incoming = allocate("BIO_new", call("BIO_s_mem"));
    private final long outgoing = allocate("BIO_new", call("BIO_s_mem"));
    private long writes;
    private boolean isClosed;

    SslState() {
        call("SSL_set_bio", ssl, incoming, outgoing);
    }

    private static long context() {
        long context = allocate("SSL_CTX_new", call("TLS_method"));
        Library.check("SSL_CTX_ctrl", (int) call("SSL_CTX_ctrl", context, SET_MIN_PROTO_VERSION, TLS_1_3));
        call("SSL_CTX_ctrl", context, SET_MAX_CERT_LIST, LONGEST_CHAIN_BYTES);
        // No session is resumed, so each connection shows its certificates.
        call("SSL_CTX_ctrl", context, SET_SESSION_CACHE_MODE, 0);
        call("SSL_CTX_set_num_tickets", context, 0);
        call("SSL_CTX_set_verify", context, REQUIRE_PEER_CERTIFICATE);
        call("SSL_CTX_set_cert_verify_callback", context, SslLibrary.successCallback());
        return context;
    }

    private static long allocate(String function, long argument) {
        long address = call(function, argument);
        Library.check(function, address == 0 ? 0 : 1);
        return address;
    }

    synchronized void start(Side side, CertifiedKey identity) throws IOException, CertificateException {
        requireOpen();
        for (int i = 0; i < identity.chain().size(); i++) {
            long certificate = decode("d2i_X509", identity.chain().get(i).getEncoded());
            long result = i == 0
                    ? call("SSL_use_certificate", ssl, certificate)
                    : call("SSL_ctrl", ssl, ADD_CHAIN_CERT, 1, certificate);
            call("X509_free", certificate);
            require((int) result == 1);
        }
        long key = decode("d2i_AutoPrivateKey", identity.key().getEncoded());
        long result = call("SSL_use_PrivateKey", ssl, key);
        call("EVP_PKEY_free", key);
        require((int) result == 1);
        call(side == Side.CLIENT ? "SSL_set_connect_state" : "SSL_set_accept_state", ssl);
    }

    private static long decode(String function, byte[] encoded) throws SSLException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, encoded);
            long object = call(function, 0, arena.allocateFrom(ADDRESS, bytes).address(), encoded.length);
            bytes.fill((byte) 0);
            require(object != 0);
            return object;
        }
    }

    /// @return whether the handshake is complete; otherwise it needs more of the peer's records
    synchronized boolean continueHandshake() throws IOException {
        requireOpen();
        call("ERR_clear_error");
        int result = (int) call("SSL_do_handshake", ssl);
        require(result == 1 || (int) call("SSL_get_error", ssl, result) == WANT_READ);
        return result == 1;
    }

    /// The peer's own certificate, and then the others that it has sent.
    synchronized List<X509Certificate> peerChain() throws IOException, CertificateException {
        requireOpen();
        long first = call("SSL_get0_peer_certificate", ssl);
        require(first != 0);
        List<X509Certificate> chain = new ArrayList<>(List.of(certificate(first)));
        // Only a client finds the first one in this list too.
        long others = call("SSL_get_peer_cert_chain", ssl);
        for (int i = 0; i < (int) call("OPENSSL_sk_num", others); i++) {
            long other = call("OPENSSL_sk_value", others, i);
            if (other != first) {
                chain.add(certificate(other));
            }
        }
        return chain;
    }

    private static X509Certificate certificate(long address) throws SSLException, CertificateException {
        int length = (int) call("i2d_X509", address, 0);
        require(length > 0);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(length);
            call("i2d_X509", address, arena.allocateFrom(ADDRESS, bytes).address());
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(bytes.toArray(JAVA_BYTE)));
        }
    }

    /// Takes bytes that have come from the network.
    synchronized void received(ByteBuffer records) throws IOException {
        requireOpen();
        while (records.hasRemaining()) {
            require(transfer("BIO_write", incoming, records) > 0);
        }
    }

    /// Fills a buffer with bytes for the network, as far as there are any.
    synchronized void takeOutgoing(ByteBuffer records) throws IOException {
        requireOpen();
        transfer("BIO_read", outgoing, records);
    }

    /// Fills a buffer with the content of the whole records that have arrived.
    ///
    /// @return false if the peer has ended its output
    synchronized boolean decrypt(ByteBuffer content) throws IOException {
        requireOpen();
        call("ERR_clear_error");
        while (content.hasRemaining()) {
            int result = transfer("SSL_read", ssl, content);
            if (result <= 0) {
                int reason = (int) call("SSL_get_error", ssl, result);
                require(reason == WANT_READ || reason == ZERO_RETURN);
                return reason == WANT_READ;
            }
        }
        return true;
    }

    /// @param content at least one byte, and at most [Library#PIECE]
    synchronized void encrypt(ByteBuffer content) throws IOException {
        requireOpen();
        if (++writes % WRITES_PER_KEY == 0) {
            require((int) call("SSL_key_update", ssl, 0) == 1);
        }
        require(transfer("SSL_write", ssl, content) > 0 && !content.hasRemaining());
    }

    /// Adds the record that ends this side's output.
    synchronized void endOutput() throws IOException {
        requireOpen();
        require((int) call("SSL_shutdown", ssl) >= 0);
    }

    private static void require(boolean hasSucceeded) throws SSLException {
        if (!hasSucceeded) {
            throw new SSLException("TLS failed: " + SslLibrary.takeError());
        }
    }

    private void requireOpen() throws SocketException {
        if (isClosed) {
            throw new SocketException("Socket closed");
        }
    }

    /// Frees the state with both buffers.
    synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            call("SSL_free", ssl);
        }
    }
}
