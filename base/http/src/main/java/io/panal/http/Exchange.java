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
import io.panal.api.request.Query;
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

/// Gives a handler blocking access to one HTTP request and the response. Each exchange is served by one virtual
/// thread.
public final class Exchange {
    /// The media type of Docker's JSON bodies.
    public static final String JSON = "application/json";

    /// The key of a string that handlers keep between the requests of one connection.
    private static final AttributeKey<String> CONNECTION_ATTRIBUTE = AttributeKey.valueOf("remembered");

    /// The Netty channel of the client's socket.
    private final Channel channel;
    /// The HTTP connection that received this request, which handles keep-alive and upgrades.
    private final Connection connection;
    /// The decoded request line and headers, without the body.
    private final HttpRequest request;
    /// The raw path and query string of the request.
    private final String target;
    /// The raw request path, with the API version and without the query string.
    private final String path;
    /// The parsed query parameters of the request's URL.
    private final Query query;
    /// The request body or, after an upgrade, the client's raw bytes.
    private final InboundBytes body;
    /// The size limits and timeouts that apply to the HTTP client.
    private final ClientLimits limits;
    /// The headers that the handler has set for the response.
    private final Map<String, String> responseHeaders = new LinkedHashMap<>();
    /// Indicates that the client has disconnected.
    private volatile boolean clientGone;
    /// Indicates that the handler has begun to respond, so that no second response is allowed.
    private volatile boolean responseStarted;
    /// Indicates that the response is a stream of unknown length, or an upgraded connection.
    private volatile boolean streaming;
    /// Indicates that the connection has switched from HTTP to a raw stream.
    private volatile boolean upgraded;
    /// Indicates that the connection may serve another request after this response (keep-alive).
    private volatile boolean reusable;
    /// Indicates that the response continues if the client closes only the sending side.
    private volatile boolean allowsHalfClose;
    /// The stream of a streamed or upgraded response; null for other responses.
    private volatile @Nullable OutboundBytes output;
    /// The callback that receives the HTTP status code just before the response is sent.
    private volatile IntConsumer onResponse = _ -> {};
    /// The callback that runs when the client disconnects.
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

    /// Strips the scheme and host from a request target. A client that uses a proxy may send the absolute URL:
    /// `http://host/info` means `/info`.
    private static String originForm(String target) {
        int scheme = target.startsWith("/") ? -1 : target.indexOf("://");
        if (scheme < 0) {
            return target;
        }
        int path = target.indexOf('/', scheme + 3);
        return path < 0 ? "/" : target.substring(path);
    }

    /// Returns the HTTP method in capital letters, such as `GET`.
    public String method() {
        return request.method().name();
    }

    /// Returns the raw request path, including the API version and percent-encoded characters.
    public String path() {
        return path;
    }

    /// Returns the raw request target: the path, followed by `?` and the query string if present.
    public String target() {
        return target;
    }

    /// Returns the query parameters of the request's URL.
    public Query query() {
        return query;
    }

    /// Returns the first value of a query parameter as decoded bytes; an empty array if the parameter is absent.
    ///
    /// A file name need not be UTF-8, which [#query] assumes.
    public byte[] parameterBytes(String name) {
        return Stream.of(target.substring(path.length()).split("[?&]", -1))
                .filter(pair -> pair.startsWith(name + "="))
                .findFirst()
                .map(pair -> Query.decodeBytes(pair.substring(name.length() + 1).replace('+', ' ')))
                .orElseGet(() -> new byte[0]);
    }

    /// Returns the first value of a request header, or empty if absent. The name is case-insensitive.
    public Optional<String> header(String name) {
        return Optional.ofNullable(request.headers().get(name));
    }

    /// Returns the string that an earlier request on the same connection stored with [#setConnectionAttribute], if
    /// any.
    public Optional<String> connectionAttribute() {
        return Optional.ofNullable(channel.attr(CONNECTION_ATTRIBUTE).get());
    }

    /// Stores a string for later requests on the same connection, and replaces any previous string.
    public void setConnectionAttribute(String text) {
        channel.attr(CONNECTION_ATTRIBUTE).set(text);
    }

    /// Returns the client's IP address and port; empty on the unix socket.
    public Optional<InetSocketAddress> peer() {
        return channel.remoteAddress() instanceof InetSocketAddress internet ? Optional.of(internet) : Optional.empty();
    }

    /// Returns the TLS client certificate, whose private key the client has proved to hold; empty without TLS or a
    /// client certificate.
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

    /// Returns the UID of the process at the other end of the unix socket; empty over TCP, or if the client has
    /// disconnected.
    public Optional<Integer> peerUid() {
        try {
            return channel instanceof EpollDomainSocketChannel unix
                    ? Optional.of(unix.peerCredentials().uid())
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Sets the callback that receives the response's status code before the response is sent to the client.
    public void setResponseListener(IntConsumer listener) {
        onResponse = listener;
    }

    /// Names the client against whose share of the server's limits this connection counts from now on.
    ///
    /// A full server evicts connections of the client that holds the most. Behind a proxy, only the handler can
    /// tell clients apart.
    public void attributeTo(String client) {
        channel.eventLoop().execute(() -> connection.attributeTo(client));
    }

    /// Closes the client's connection immediately. Thread-safe.
    public void disconnect() {
        Optional.ofNullable(channel.pipeline().firstContext()).ifPresent(first -> {
            var _ = first.close();
        });
    }

    /// Returns the request body as a blocking stream. A read throws [ClientGoneException] if the client
    /// disconnects before the end.
    public InputStream body() {
        return body;
    }

    /// Reads the whole request body into memory.
    ///
    /// @throws HttpRefusal 413 if the body exceeds the server's limit; the rest is not read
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

    /// Returns whether the client has disconnected; see [#setDisconnectListener].
    public boolean isClientGone() {
        return clientGone;
    }

    /// Replaces the callback that runs when the client disconnects. The default callback interrupts the handler's
    /// thread.
    ///
    /// @param action a callback that must not block and may run twice; runs at once if the client has already
    ///     disconnected
    public void setDisconnectListener(Runnable action) {
        onDisconnect = action;
        if (clientGone) {
            action.run();
        }
    }

    /// Lets the response continue when the client closes only the sending side. By default such a client counts as
    /// disconnected.
    ///
    /// Call this method first, and only for a finite response: over TCP or through a proxy, a disconnected client
    /// looks like a half-closed client until the server writes something.
    public void allowHalfClose() {
        allowsHalfClose = true;
    }

    /// Returns whether the handler has begun to send a response.
    public boolean hasResponded() {
        return responseStarted;
    }

    /// Sets a header of the response. Must be called before the response begins.
    public void responseHeader(String name, String value) {
        responseHeaders.put(name, value);
    }

    /// Sends a response with a complete body.
    ///
    /// @param contentType the media type; empty to omit the header
    /// @throws ClientGoneException if the client has disconnected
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

    /// Responds with a byte range of a file, which the kernel copies directly to the socket. Works only on
    /// connections without TLS.
    ///
    /// @param from the offset of the first byte
    public void respondFile(int status, Path file, long from, long length) throws IOException {
        // Netty opens the file for sending, closes the file afterwards, and omits the content in a response to
        // HEAD.
        var content = new DefaultFileRegion(file.toFile(), from, length);
        beginResponse();
        var head =
                prepareResponseHead(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status)));
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/octet-stream");
        HttpUtil.setContentLength(head, length);
        setConnectionHeader(head);
        send(head);
        send(content);
        Interrupts.runOrFail(
                () -> channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).await(),
                "interrupted while the client was slow");
    }

    /// Sends a complete response whose body is the serialized JSON.
    public void respondJson(int status, byte[] json) throws IOException {
        respond(status, JSON, json);
    }

    /// Sends a response without a body.
    public void respondEmpty(int status) throws IOException {
        respond(status, "", new byte[0]);
    }

    /// Sends an error response in Docker's format, `{"message": ...}`.
    public void refuse(int status, String message) throws IOException {
        respondJson(status, ErrorBody.of(message));
    }

    /// Begins a response of unknown length, and returns the stream for the body. `flush` sends buffered data at
    /// once.
    ///
    /// The response ends when the handler returns, not when the stream is closed: a failing handler closes streams
    /// too, and the client must not mistake a truncated body for a complete body.
    public OutputStream stream(int status, String contentType) throws IOException {
        beginResponse();
        streaming = true;
        var head =
                prepareResponseHead(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status)));
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            reusable = false;
        } else if (!HttpUtil.isContentLengthSet(head)) {
            HttpUtil.setTransferEncodingChunked(head, true);
        }
        setConnectionHeader(head);
        send(head);
        return openOutput(DefaultHttpContent::new);
    }

    /// Begins a streamed response like [#stream], but sends each write as one HTTP chunk, for clients that treat
    /// each chunk as a message.
    public OutputStream streamMessages(int status, String contentType) throws IOException {
        OutputStream plain = stream(status, contentType);
        boolean hasChunks = !request.protocolVersion().equals(HttpVersion.HTTP_1_0) && !method().equals("HEAD");
        return hasChunks ? new ChunkedOutput(openOutput(ChunkedOutput.Encoded::new)) : plain;
    }

    /// Upgrades the connection to a raw stream, like dockerd: responds with `101 UPGRADED` if the client requested
    /// an upgrade, otherwise with `200`.
    ///
    /// @param contentType the media type; empty to omit the header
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

    /// Switches the connection to a raw stream without sending a response, for another protocol whose preface
    /// looks like an HTTP request.
    public Duplex hijack() throws IOException {
        beginResponse();
        return switchToRaw(Optional.empty());
    }

    /// Sends the response head, if present, removes the HTTP codec, and returns the raw streams.
    private Duplex switchToRaw(Optional<HttpResponse> head) throws IOException {
        body.switchToRaw();
        upgraded = true;
        streaming = true;
        reusable = false;
        Interrupts.runOrFail(() -> connection.switchToRaw(channel, this, head).sync(), "interrupted while upgrading");
        return new Duplex(body, openOutput(bytes -> bytes));
    }

    /// Writes and flushes a part of the response without blocking. A failed write closes the connection.
    private void send(Object message) {
        channel.writeAndFlush(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /// Creates the response's output stream.
    ///
    /// @param framing a function that wraps each buffer in the message to write to the channel
    private OutboundBytes openOutput(Function<ByteBuf, Object> framing) {
        var stream = new OutboundBytes(channel, limits.connections().areTrusted(), framing);
        output = stream;
        return stream;
    }

    /// Marks the response as started; fails if a response has already begun or the client has disconnected.
    private void beginResponse() throws IOException {
        if (responseStarted) {
            throw new IllegalStateException("responded twice: %s %s".formatted(method(), path));
        }
        responseStarted = true;
        if (clientGone || !channel.isActive()) {
            throw new ClientGoneException();
        }
    }

    /// Notifies the response listener, and adds the server's and the handler's headers to `head`.
    private <T extends HttpResponse> T prepareResponseHead(T head) {
        onResponse.accept(head.status().code());
        connection.fixedHeaders().forEach((name, value) -> head.headers().set(name, value));
        responseHeaders.forEach((name, value) -> head.headers().set(name, value));
        return head;
    }

    /// Decides whether the connection is kept alive, and sets the response's `Connection` header accordingly.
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

    /// Reserves memory for a request body of `bytes` from the listener's budget. Reserves twice the size, because
    /// the body is first collected and then copied.
    void chargeMemory(long bytes) {
        connection.chargeBody(2 * bytes);
    }

    /// Returns the queue through which the connection passes the request body to the handler.
    InboundBytes inboundBytes() {
        return body;
    }

    /// Returns whether the connection has switched from HTTP to a raw stream.
    boolean isUpgraded() {
        return upgraded;
    }

    /// Returns whether the response is a stream of unknown length, or an upgraded connection.
    boolean isStreaming() {
        return streaming;
    }

    /// Returns whether the response continues if the client closes only the sending side.
    boolean allowsHalfClose() {
        return allowsHalfClose;
    }

    /// Returns whether the connection may serve another request after this response (keep-alive).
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

    /// Closes the connection after the handler has failed in mid-response, so that the client does not mistake the
    /// response for complete.
    void abort() {
        Connection.close(channel);
    }

    /// Wakes a handler that is blocked on writing. The event loop calls this method when the socket becomes
    /// writable again.
    void wakeWriter() {
        OutboundBytes waiting = output;
        if (waiting != null) {
            waiting.wake();
        }
    }

    /// Marks the client as disconnected, ends or fails the input stream, and runs the disconnect callback. Called
    /// by the event loop.
    void onClientDisconnected() {
        clientGone = true;
        if (upgraded) {
            // A client may send a process's stdin and disconnect without waiting for a response.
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
