package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.panal.core.api.Query;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// One request and its response, for one virtual thread.
public final class Exchange {
    /// The media type of Docker's JSON bodies.
    public static final String JSON = "application/json";

    private static final AttributeKey<String> CONNECTION_ATTRIBUTE = AttributeKey.valueOf("remembered");

    private final Channel channel;
    private final Connection connection;
    private final HttpRequest request;
    private final String target;
    private final String path;
    private final Query query;
    private final InboundBytes body;
    private final ClientLimits limits;
    private final Map<String, String> responseHeaders = new LinkedHashMap<>();
    private volatile boolean clientGone;
    private volatile boolean responseStarted;
    private volatile boolean streaming;
    private volatile boolean upgraded;
    private volatile boolean reusable;
    private volatile boolean allowsHalfClose;
    private volatile @Nullable OutboundBytes output;
    private volatile IntConsumer onResponse = _ -> {};
    private volatile Runnable onDisconnect = () -> {};

    Exchange(Channel channel, Connection connection, HttpRequest request, InboundBytes body, ClientLimits limits) {
        this.channel = channel;
        this.connection = connection;
        this.request = request;
        this.body = body;
        this.limits = limits;
        this.reusable = HttpUtil.isKeepAlive(request);
        this.target = originForm(request.uri());
        int mark = target.indexOf('?');
        this.path = mark < 0 ? target : target.substring(0, mark);
        this.query = Query.parse(mark < 0 ? "" : target.substring(mark + 1));
    }

    /// A client with a proxy may send the whole address: `http://host/info` means `/info`.
    private static String originForm(String target) {
        int scheme = target.startsWith("/") ? -1 : target.indexOf("://");
        if (scheme < 0) {
            return target;
        }
        int path = target.indexOf('/', scheme + 3);
        return path < 0 ? "/" : target.substring(path);
    }

    /// The method in capital letters.
    public String method() {
        return request.method().name();
    }

    /// The path as it was sent, with the API version and escaped characters.
    public String path() {
        return path;
    }

    /// The target as it was sent: the path, followed by `?` and the parameters, if there are any.
    public String target() {
        return target;
    }

    /// The request's parameters.
    public Query query() {
        return query;
    }

    /// The first value of a parameter as bytes: a file's name need not be UTF-8, as [#query] assumes.
    public byte[] parameterBytes(String name) {
        return Stream.of(target.substring(path.length()).split("[?&]", -1))
                .filter(pair -> pair.startsWith(name + "="))
                .findFirst()
                .map(pair -> Query.decodeBytes(pair.substring(name.length() + 1).replace('+', ' ')))
                .orElseGet(() -> new byte[0]);
    }

    /// The first value of a header; ignores case.
    public Optional<String> header(String name) {
        return Optional.ofNullable(request.headers().get(name));
    }

    /// What an earlier request on the same connection has stored with [#setConnectionAttribute].
    public Optional<String> connectionAttribute() {
        return Optional.ofNullable(channel.attr(CONNECTION_ATTRIBUTE).get());
    }

    public void setConnectionAttribute(String text) {
        channel.attr(CONNECTION_ATTRIBUTE).set(text);
    }

    /// The client's address; empty on the unix socket.
    public Optional<InetSocketAddress> peer() {
        return channel.remoteAddress() instanceof InetSocketAddress internet ? Optional.of(internet) : Optional.empty();
    }

    /// The certificate whose key the client has proved to have.
    public Optional<X509Certificate> certificate() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls == null
                    ? Optional.empty()
                    : Optional.of((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    /// The user id of the process at the other end of the unix socket; empty if it has left.
    public Optional<Integer> peerUid() {
        try {
            return channel instanceof EpollDomainSocketChannel unix
                    ? Optional.of(unix.peerCredentials().uid())
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// @param listener gets the status before the client does
    public void setResponseListener(IntConsumer listener) {
        onResponse = listener;
    }

    /// Ends the connection, from any thread.
    public void disconnect() {
        Optional.ofNullable(channel.pipeline().firstContext()).ifPresent(first -> {
            var _ = first.close();
        });
    }

    /// The request's body. Reading waits for the client, and throws [ClientGoneException] if it disconnects before
    /// the end.
    public InputStream body() {
        return body;
    }

    /// Reads the whole body into memory.
    ///
    /// @throws HttpRefusal 413 if it is longer than the server's limit; does not read the rest
    public byte[] bodyBytes() throws IOException {
        long announced = HttpUtil.getContentLength(request, 0L);
        boolean isUnknown = HttpUtil.isTransferEncodingChunked(request);
        chargeMemory(isUnknown ? limits.bodyBytes() : announced > limits.bodyBytes() ? 0 : announced);
        byte[] bytes = announced > limits.bodyBytes() ? new byte[0] : body.readNBytes(limits.bodyBytes() + 1);
        if (announced > limits.bodyBytes() || bytes.length > limits.bodyBytes()) {
            throw new HttpRefusal(413, "request body too large: the limit is %d bytes".formatted(limits.bodyBytes()));
        }
        return bytes;
    }

    /// Whether the client has disconnected; see [#setDisconnectListener].
    public boolean isClientGone() {
        return clientGone;
    }

    /// Replaces what happens when the client disconnects; at first the handler's thread is interrupted.
    ///
    /// @param action must not block, and may run twice; runs at once if the client has already left
    public void setDisconnectListener(Runnable action) {
        onDisconnect = action;
        if (clientGone) {
            action.run();
        }
    }

    /// Keeps answering a client that has closed only its sending side; otherwise such a client counts as gone.
    ///
    /// Call this first, and only for a response that ends by itself: over TCP or through a proxy, a client that has
    /// left looks the same until something is written to it.
    public void allowHalfClose() {
        allowsHalfClose = true;
    }

    /// Whether a response has begun.
    public boolean hasResponded() {
        return responseStarted;
    }

    /// Adds a header to the response.
    public void responseHeader(String name, String value) {
        responseHeaders.put(name, value);
    }

    /// Sends a response with a complete body.
    ///
    /// @param contentType empty for none
    public void respond(int status, String contentType, byte[] content) throws IOException {
        beginResponse();
        var head = prepareResponseHead(new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(content)));
        if (!contentType.isEmpty()) {
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        }
        if (status != 204 && status != 304 && status >= 200) {
            head.headers().set(HttpHeaderNames.CONTENT_LENGTH, content.length);
        }
        setConnectionHeader(head);
        send(head);
    }

    /// Sends a part of a file, which the kernel copies. Only for connections without TLS.
    public void respondFile(int status, Path file, long from, long length) throws IOException {
        // Netty opens the file when it sends it, closes it afterwards, and leaves it out of a response to HEAD.
        var content = new DefaultFileRegion(file.toFile(), from, length);
        beginResponse();
        var head = prepareResponseHead(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status)));
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/octet-stream");
        HttpUtil.setContentLength(head, length);
        setConnectionHeader(head);
        send(head);
        send(content);
        Interrupts.runOrFail(
                () -> channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).await(),
                "interrupted while the client was slow");
    }

    /// Sends a JSON response.
    public void respondJson(int status, byte[] json) throws IOException {
        respond(status, JSON, json);
    }

    /// Sends a response without a body.
    public void respondEmpty(int status) throws IOException {
        respond(status, "", new byte[0]);
    }

    /// Sends an error in Docker's format.
    public void refuse(int status, String message) throws IOException {
        respondJson(status, ErrorBody.of(message));
    }

    /// Begins a response of unknown length. `flush` sends buffered data at once.
    ///
    /// The response ends when the handler returns, not when the stream is closed: a handler that fails closes its
    /// streams too, and the client must not mistake a part for the whole.
    public OutputStream stream(int status, String contentType) throws IOException {
        beginResponse();
        streaming = true;
        var head = prepareResponseHead(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status)));
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            reusable = false;
        } else {
            HttpUtil.setTransferEncodingChunked(head, true);
        }
        setConnectionHeader(head);
        send(head);
        return openOutput(DefaultHttpContent::new);
    }

    /// As [#stream], but each write is one chunk, for clients that take a chunk for a message.
    public OutputStream streamMessages(int status, String contentType) throws IOException {
        OutputStream plain = stream(status, contentType);
        boolean hasChunks = !request.protocolVersion().equals(HttpVersion.HTTP_1_0) && !method().equals("HEAD");
        return hasChunks ? new ChunkedOutput(openOutput(ChunkedOutput.Encoded::new)) : plain;
    }

    /// Upgrades the connection to a raw stream, like dockerd: answers `101 UPGRADED` if the client asked for it,
    /// otherwise `200`.
    ///
    /// @param contentType empty for none
    public Duplex upgrade(String contentType) throws IOException {
        body.transferTo(OutputStream.nullOutputStream());
        beginResponse();
        Optional<String> requested = header("Upgrade");
        var status = requested.isPresent() ? new HttpResponseStatus(101, "UPGRADED") : HttpResponseStatus.OK;
        var head = prepareResponseHead(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status));
        if (!contentType.isEmpty()) {
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        }
        requested.ifPresent(protocol -> head.headers()
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
                .set(HttpHeaderNames.UPGRADE, protocol));
        return switchToRaw(Optional.of(head));
    }

    /// Takes over the connection without a response, for another protocol whose beginning looks like a request.
    public Duplex hijack() throws IOException {
        beginResponse();
        return switchToRaw(Optional.empty());
    }

    private Duplex switchToRaw(Optional<HttpResponse> head) throws IOException {
        body.switchToRaw();
        upgraded = true;
        streaming = true;
        reusable = false;
        Interrupts.runOrFail(() -> connection.switchToRaw(channel, this, head).sync(), "interrupted while upgrading");
        return new Duplex(body, openOutput(bytes -> bytes));
    }

    private void send(Object message) {
        channel.writeAndFlush(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    private OutboundBytes openOutput(Function<ByteBuf, Object> framing) {
        var stream = new OutboundBytes(channel, limits.connections().areTrusted(), framing);
        output = stream;
        return stream;
    }

    private void beginResponse() throws IOException {
        if (responseStarted) {
            throw new IllegalStateException("responded twice: %s %s".formatted(method(), path));
        }
        responseStarted = true;
        if (clientGone || !channel.isActive()) {
            throw new ClientGoneException();
        }
    }

    private <T extends HttpResponse> T prepareResponseHead(T head) {
        onResponse.accept(head.status().code());
        connection.fixedHeaders().forEach((name, value) -> head.headers().set(name, value));
        responseHeaders.forEach((name, value) -> head.headers().set(name, value));
        return head;
    }

    private void setConnectionHeader(HttpMessage head) {
        // The rest of the body would have to be read first; if it is long, closing the connection is cheaper.
        long announced =
                HttpUtil.isTransferEncodingChunked(request) ? Long.MAX_VALUE : HttpUtil.getContentLength(request, 0L);
        if (!body.hasEnded() && announced > Connection.DRAIN_BYTES_MAX) {
            reusable = false;
        }
        if (!reusable) {
            head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
    }

    /// Charges the listener's budget for bytes that are collected and then copied.
    void chargeMemory(long bytes) {
        connection.chargeBody(2 * bytes);
    }

    InboundBytes inboundBytes() {
        return body;
    }

    boolean isUpgraded() {
        return upgraded;
    }

    boolean isStreaming() {
        return streaming;
    }

    boolean allowsHalfClose() {
        return allowsHalfClose;
    }

    boolean isReusable() {
        return reusable;
    }

    /// Completes the response after the handler has returned, and releases the connection.
    void finish() throws IOException {
        OutboundBytes open = output;
        if (open != null) {
            if (clientGone) {
                throw new ClientGoneException();
            }
            open.close();
            if (!upgraded) {
                send(LastHttpContent.EMPTY_LAST_CONTENT);
            }
        }
        connection.onHandlerFinished(channel, this);
    }

    /// Closes the connection after the handler failed during its response, so that the client does not take it for
    /// complete.
    void abort() {
        Connection.close(channel);
    }

    /// Called by the event loop when the socket accepts data again.
    void wakeWriter() {
        OutboundBytes waiting = output;
        if (waiting != null) {
            waiting.wake();
        }
    }

    /// Called by the event loop when the client has disconnected.
    void onClientDisconnected() {
        clientGone = true;
        if (upgraded) {
            // A client may send a process its input and disconnect without waiting for an answer.
            body.detachFromConnection();
        } else {
            body.fail(new ClientGoneException());
        }
        onDisconnect.run();
    }

    @Override
    public String toString() {
        return method() + " " + path;
    }
}
