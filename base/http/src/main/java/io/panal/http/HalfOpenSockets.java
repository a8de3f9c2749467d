package io.panal.http;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;

/// Wraps Netty's epoll transport, so that a connection stays writable after the client has closed the sending
/// side.
///
/// Netty 4.2.15 removes a socket from epoll when no event is awaited, as after the end of the input, and cannot
/// add the socket again: the first write that must wait then fails.
/// This wrapper keeps a connection in epoll until the connection is closed. The kernel therefore also reports when
/// such a client disconnects, even if the server writes nothing.
record HalfOpenSockets(IoHandler epoll) implements IoHandler {
    /// The event `EPOLLHUP` of epoll_ctl(2): both directions have ended. The kernel repeats the event until the
    /// socket is closed.
    private static final EpollIoOps HUNG_UP = EpollIoOps.valueOf(0x10);

    /// Returns a factory for Netty epoll handlers that keep half-closed connections writable.
    ///
    /// @param socketsPerRound the most socket events handled per iteration of the event loop
    static IoHandlerFactory factory(int socketsPerRound) {
        IoHandlerFactory plain = EpollIoHandler.newFactory(socketsPerRound, DefaultSelectStrategyFactory.INSTANCE);
        return executor -> new HalfOpenSockets(plain.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new Registration(epoll.register(new Handle((EpollIoHandle) handle)));
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        return epoll.run(context);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> kind) {
        return epoll.isCompatible(kind);
    }

    /// Keeps a connection registered with epoll, by never letting the set of awaited events become empty.
    private static final class Registration implements IoRegistration {
        /// Netty's own epoll registration of the socket.
        private final IoRegistration delegate;
        /// Indicates that the socket is an accepted connection, not a listening socket.
        private boolean isConnection;

        Registration(IoRegistration delegate) {
            this.delegate = delegate;
        }

        @Override
        public long submit(IoOps requested) {
            EpollIoOps events = (EpollIoOps) requested;
            // Only connections await the end of their input; a listener reports a hang-up until it is bound.
            isConnection |= events.contains(EpollIoOps.EPOLLRDHUP);
            return delegate.submit(isConnection ? events.with(EpollIoOps.EPOLLERR) : events);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals")
        public <T> T attachment() {
            return delegate.attachment();
        }

        @Override
        public boolean isValid() {
            return delegate.isValid();
        }

        @Override
        public boolean cancel() {
            return delegate.cancel();
        }
    }

    /// Handles `EPOLLHUP` for a socket: reads the client's remaining input, even if reading is paused, and then
    /// closes the connection.
    @SuppressWarnings("try")
    private record Handle(EpollIoHandle delegate) implements EpollIoHandle {
        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            EpollIoOps events = ((EpollIoEvent) event).ops();
            if (!events.contains(HUNG_UP)) {
                delegate.handle(registration, event);
            } else if (fd() instanceof Socket socket && socket.isInputShutdown()) {
                close();
            } else {
                delegate.handle(registration, (EpollIoEvent) () -> events.with(EpollIoOps.EPOLLIN));
            }
        }

        @Override
        public FileDescriptor fd() {
            return delegate.fd();
        }

        @Override
        public void registered() {
            delegate.registered();
        }

        @Override
        public void unregistered() {
            delegate.unregistered();
        }

        @Override
        public void close() {
            try {
                delegate.close();
            } catch (Exception impossible) {
                throw new IllegalStateException("Netty failed to close " + fd(), impossible);
            }
        }
    }
}
