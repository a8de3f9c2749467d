package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.DomainSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the requests of one HTTP connection sequentially, and handles keep-alive, timeouts and upgrades. Only
/// Netty's event loop accesses the fields.
final class Connection extends ChannelInboundHandlerAdapter {
    /// The maximum size of an unread request body that is read and discarded to keep the connection reusable.
    static final int DRAIN_BYTES_MAX = 1 << 18;

    /// The time that a client gets to finish sending after the response, before the connection is closed.
    private static final Duration LINGER = Duration.ofSeconds(5);
    /// The time that a handler gets to respond after the client has closed its sending side.
    private static final Duration HALF_CLOSE_GRACE = Duration.ofSeconds(1);

    /// Starts the thread that handles a request and sends the response.
    private final Consumer<Exchange> exchangeRunner;
    /// The size limits and timeouts that apply to the HTTP client.
    private final ClientLimits limits;
    /// The headers that are added to every response.
    private final Map<String, String> fixedHeaders;
    /// This connection's share of the listener's connection and memory budgets.
    private final ConnectionLimits.Entry entry;
    /// Bytes that arrived after the current request and before the response: a pipelined request, or data for an
    /// upgrade.
    private final ArrayDeque<ByteBuf> earlyBytes = new ArrayDeque<>();
    /// The request and response in progress; null between requests.
    private @Nullable Exchange currentExchange;
    /// The connection's pending timeout, such as the idle or header timeout; null if none is set.
    private @Nullable Future<?> timeoutTask;
    /// Indicates that no more of the current request's body will arrive.
    private boolean bodyComplete;
    /// Indicates that the connection is closing, so that further input is discarded.
    private boolean discarding;
    /// Indicates that the response is complete, and the rest of the request body is being discarded before the
    /// next request.
    private boolean isDrainingForReuse;
    /// Indicates that the first bytes of a request have arrived, and the header timeout is running.
    private boolean headBegun;
    /// Indicates that the client has closed the sending side of the connection.
    private boolean isInputClosed;
    /// Indicates that the HTTP codec has been removed for an upgrade.
    private boolean isRaw;

    /// Creates the Netty handler for a newly accepted connection.
    ///
    /// @param exchangeRunner a callback that starts a thread, which responds to the exchange and then calls
    ///     [#onHandlerFinished]
    /// @param fixedHeaders the headers to add to every response
    Connection(
            Consumer<Exchange> exchangeRunner,
            ClientLimits limits,
            Map<String, String> fixedHeaders,
            ConnectionLimits.Entry entry) {
        this.entry = entry;
        this.exchangeRunner = exchangeRunner;
        this.limits = limits;
        this.fixedHeaders = fixedHeaders;
    }

    /// Returns the headers that are added to every response.
    Map<String, String> fixedHeaders() {
        return fixedHeaders;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        boolean isLocal = context.channel() instanceof DomainSocketChannel;
        closeAfter(
                context, isLocal ? limits.timeouts().idle() : limits.timeouts().firstByte());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Exchange exchange = currentExchange;
        switch (message) {
            case ByteBuf raw
            when exchange != null && isRaw -> exchange.inboundBytes().enqueue(raw);
            case HttpObject part when discarding -> discard(context, part);
            case HttpObject part when exchange == null -> beginRequest(context, part);
            case HttpObject part when !bodyComplete -> forwardBodyPart(context, exchange, part);
            case ByteBuf early
            when exchange != null && !discarding -> {
                // The next request, or data for an upgrade; nothing more is read until the response is sent.
                earlyBytes.add(early);
                context.channel().config().setAutoRead(false);
            }
            default -> ReferenceCountUtil.release(message);
        }
        chargeBuffers(context);
    }

    /// Charges the listener's memory budget for the buffered bytes that the handler or the client has not read
    /// yet.
    private void chargeBuffers(ChannelHandlerContext context) {
        Exchange exchange = currentExchange;
        long unread = exchange == null
                ? 0
                : OutboundBytes.BUFFER_BYTES + exchange.inboundBytes().heldBytes();
        entry.chargeMemory(
                ConnectionLimits.MemoryUse.BUFFERS, unread + context.channel().bytesBeforeWritable());
    }

    /// Charges the listener's memory budget for a body or a message that the handler collects in memory.
    /// Thread-safe.
    void chargeBody(long bytes) {
        entry.chargeMemory(ConnectionLimits.MemoryUse.BODY, bytes);
    }

    /// Counts this connection against the limits of another client. Must be called on the event loop.
    void attributeTo(String client) {
        entry.attributeTo(client);
    }

    /// Starts an exchange for a decoded request head, or rejects a request that is malformed or exceeds the
    /// connection limit.
    private void beginRequest(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            refuseMalformed(context, part.decoderResult().cause());
        } else if (part instanceof HttpRequest && !entry.beginRequest()) {
            discarding = true;
            refuse(
                    context,
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "all %d connections of this socket are in use: end some of their requests, or use another socket of the daemon"
                            .formatted(limits.connections().used()));
        } else if (part instanceof HttpRequest request) {
            cancelDeadline();
            headBegun = false;
            var body = new InboundBytes(context.channel(), limits, () -> sendContinue(context, request));
            var exchange = new Exchange(context.channel(), this, request, body, limits);
            currentExchange = exchange;
            bodyComplete = false;
            isDrainingForReuse = false;
            exchangeRunner.accept(exchange);
        }
        if (!(part instanceof HttpRequest)) {
            ReferenceCountUtil.release(part);
        }
    }

    /// Sends `100 Continue` if the request has the header `Expect: 100-continue`.
    private void sendContinue(ChannelHandlerContext context, HttpRequest request) {
        if (HttpUtil.is100ContinueExpected(request)) {
            context.writeAndFlush(new DefaultFullHttpResponse(
                            HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER))
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
    }

    /// Passes a decoded part of the request body to the handler's input stream.
    private void forwardBodyPart(ChannelHandlerContext context, Exchange exchange, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            ReferenceCountUtil.release(part);
            exchange.inboundBytes().fail(new HttpRefusal(400, "malformed request body"));
            bodyComplete = true;
            return;
        }
        if (part instanceof HttpContent content) {
            exchange.inboundBytes().enqueue(content.content());
        }
        if (part instanceof LastHttpContent) {
            bodyComplete = true;
            exchange.inboundBytes().end();
            if (isDrainingForReuse) {
                readNextRequest(context);
            }
        }
    }

    /// Responds to an unparsable request with the matching error status, and closes the connection.
    private void refuseMalformed(ChannelHandlerContext context, Throwable cause) {
        discarding = true;
        HttpResponseStatus status = switch (cause) {
            case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
            case TooLongHttpHeaderException _ -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            case FramingException unclear -> unclear.status();
            default -> HttpResponseStatus.BAD_REQUEST;
        };
        refuse(context, status, "malformed request: " + cause.getMessage());
    }

    /// Sends an error response in Docker's format, and then closes the connection.
    private void refuse(ChannelHandlerContext context, HttpResponseStatus status, String message) {
        byte[] body = ErrorBody.of(message);
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        fixedHeaders.forEach((name, value) -> response.headers().set(name, value));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, Exchange.JSON)
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CONNECTION, "close");
        context.channel().writeAndFlush(response).addListener(_ -> closeGracefully(context, LINGER));
    }

    /// Discards a part of a request on a closing connection, and closes the connection after the last part.
    private void discard(ChannelHandlerContext context, HttpObject part) {
        boolean last = part instanceof LastHttpContent;
        ReferenceCountUtil.release(part);
        if (last) {
            close(context.channel());
        }
    }

    /// Schedules the connection to be reused or closed. Must be called after the request's handler has returned,
    /// on any thread.
    void onHandlerFinished(Channel channel, Exchange exchange) {
        if (!channel.isActive()) {
            return;
        }
        channel.eventLoop().execute(() -> {
            ChannelHandlerContext context = channel.pipeline().context(this);
            if (context != null && exchange == currentExchange && channel.isActive()) {
                reuseOrClose(context, exchange);
            }
        });
    }

    /// Proceeds to the next request after a finished exchange, or closes the connection if keep-alive is not
    /// possible.
    private void reuseOrClose(ChannelHandlerContext context, Exchange exchange) {
        exchange.inboundBytes().fail(new ClientGoneException());
        if (exchange.isUpgraded()) {
            // A slow reader may still send input, and a reset would drop the output that the kernel holds for it.
            context.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(_ -> closeGracefully(context, limits.timeouts().idle()));
        } else if (!exchange.isReusable() || (isInputClosed && earlyBytes.isEmpty())) {
            discarding = true;
            context.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(bodyComplete ? ChannelFutureListener.CLOSE : _ -> closeGracefully(context, LINGER));
        } else if (bodyComplete) {
            readNextRequest(context);
        } else {
            isDrainingForReuse = true;
            closeAfter(context, LINGER);
        }
    }

    /// Resets the connection after a response, and decodes any pipelined request that has already arrived.
    private void readNextRequest(ChannelHandlerContext context) {
        currentExchange = null;
        isDrainingForReuse = false;
        entry.endRequest();
        chargeBuffers(context);
        closeAfter(context, limits.timeouts().idle());
        RequestCodec codec = context.pipeline().get(RequestCodec.class);
        codec.readNext();
        if (!earlyBytes.isEmpty()) {
            ByteBuf early = Unpooled.wrappedBuffer(earlyBytes.toArray(ByteBuf[]::new));
            earlyBytes.clear();
            try {
                codec.channelRead(context.pipeline().context(codec), early);
            } catch (Exception malformed) {
                exceptionCaught(context, malformed);
            }
        }
        if (earlyBytes.isEmpty()) {
            resumeReading(context.channel());
        }
    }

    /// Closes the server's sending side first and the connection later, so that a client that is still sending
    /// receives the response instead of a TCP reset.
    ///
    /// @param linger the time that the client gets to close the other side
    private void closeGracefully(ChannelHandlerContext context, Duration linger) {
        discarding = true;
        resumeReading(context.channel());
        if (context.channel() instanceof DuplexChannel duplex && duplex.isActive() && !isInputClosed) {
            SslHandler tls = context.pipeline().get(SslHandler.class);
            (tls == null ? duplex.shutdownOutput() : tls.closeOutbound())
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            closeAfter(context, linger);
        } else {
            close(context.channel());
        }
    }

    /// Starts the timeout for the request line and headers when the first bytes of a request arrive. A client that
    /// is too slow gets status 408.
    void startHeaderTimeout(ChannelHandlerContext context) {
        if (currentExchange == null && !discarding && !headBegun) {
            headBegun = true;
            cancelDeadline();
            timeoutTask = context.executor()
                    .schedule(
                            () -> refuse(
                                    context, HttpResponseStatus.REQUEST_TIMEOUT, "the request did not arrive in time"),
                            limits.timeouts().head().toMillis(),
                            TimeUnit.MILLISECONDS);
        }
    }

    /// Resumes reading from the socket, unless the input has ended. Thread-safe.
    static void resumeReading(Channel channel) {
        channel.eventLoop().execute(() -> {
            if (channel.isActive() && channel instanceof DuplexChannel duplex && !duplex.isInputShutdown()) {
                channel.config().setAutoRead(true);
            }
        });
    }

    /// Closes the connection immediately. Idempotent.
    static void close(Channel channel) {
        if (channel.isOpen()) {
            channel.close().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
    }

    /// Schedules the connection to close after `delay`, replacing any pending timeout.
    private void closeAfter(ChannelHandlerContext context, Duration delay) {
        cancelDeadline();
        timeoutTask =
                context.executor().schedule(() -> close(context.channel()), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Cancels the connection's pending timeout, if any.
    private void cancelDeadline() {
        Future<?> running = timeoutTask;
        if (running != null) {
            running.cancel(false);
            timeoutTask = null;
        }
    }

    /// Sends `head`, if present, and removes the HTTP codec, so that bytes pass unchanged. Thread-safe.
    ///
    /// Runs as a single task of the event loop, because the client's first raw bytes may arrive before or right
    /// after the response.
    Future<?> switchToRaw(Channel channel, Exchange exchange, Optional<HttpResponse> head) {
        return channel.eventLoop().submit(() -> {
            if (!channel.isActive()) {
                exchange.onClientDisconnected();
                return;
            }
            head.ifPresent(
                    response -> channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE_ON_FAILURE));
            channel.pipeline().remove(RequestCodec.class);
            channel.pipeline().remove(RequestStartDetector.class);
            cancelDeadline();
            isRaw = true;
            earlyBytes.forEach(exchange.inboundBytes()::enqueue);
            earlyBytes.clear();
            if (isInputClosed) {
                exchange.inboundBytes().end();
            }
            resumeReading(channel);
        });
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        chargeBuffers(context);
        if (currentExchange != null) {
            currentExchange.wakeWriter();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            onInputClosed(context);
        }
    }

    /// Handles a client that has closed its sending side: ends the raw input, aborts the exchange, or grants the
    /// handler a grace period.
    private void onInputClosed(ChannelHandlerContext context) {
        Exchange exchange = currentExchange;
        // Read this flag first, because an upgrade sets `upgraded` before `streaming`.
        boolean isStreaming = exchange != null && exchange.isStreaming();
        isInputClosed = true;
        if (exchange == null || discarding) {
            close(context.channel());
        } else if (exchange.isUpgraded()) {
            // Data that arrived before the upgrade comes first.
            if (isRaw) {
                exchange.inboundBytes().end();
            }
        } else if ((isStreaming && !exchange.allowsHalfClose()) || !bodyComplete) {
            exchange.onClientDisconnected();
        } else {
            // A disconnected client looks the same as a half-closed client, which may still expect a quick
            // response.
            cancelDeadline();
            timeoutTask = context.executor()
                    .schedule(
                            () -> onGraceExpired(context, exchange),
                            HALF_CLOSE_GRACE.toMillis(),
                            TimeUnit.MILLISECONDS);
        }
    }

    /// Treats a client that has half-closed the connection as disconnected, once the grace period is over. The
    /// request continues only if the handler allows half-closing and the connection is still open.
    private void onGraceExpired(ChannelHandlerContext context, Exchange exchange) {
        timeoutTask = null;
        if (!exchange.allowsHalfClose() || !context.channel().isActive()) {
            exchange.onClientDisconnected();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        Exchange exchange = currentExchange;
        currentExchange = null;
        earlyBytes.forEach(ReferenceCountUtil::release);
        earlyBytes.clear();
        // A client may send a whole request and disconnect at once; the handler keeps the grace period that began
        // then.
        boolean hasGrace = isInputClosed && bodyComplete && !discarding && timeoutTask != null;
        if (exchange != null && hasGrace && !exchange.isStreaming()) {
            return;
        }
        cancelDeadline();
        if (exchange != null) {
            exchange.wakeWriter();
            exchange.onClientDisconnected();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The client has reset the connection or the handshake has failed; the handler sees a closed channel.
        close(context.channel());
    }
}
