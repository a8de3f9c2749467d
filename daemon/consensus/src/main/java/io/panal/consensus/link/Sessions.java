package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.kernel.system.HeldLock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Serves the nodes' sessions on a manager, and tracks the streams that the manager has requested from nodes.
final class Sessions {
    /// The longest wait for a node to open a stream that this manager has requested.
    private static final int STREAM_OPEN_TIMEOUT_SECONDS = 10;

    /// Limits the open sessions of one node. A node uses one session; the others belong to dead connections that
    /// this manager has not detected yet.
    private static final int SESSIONS_PER_NODE = 8;

    /// Accepts or rejects the nodes' sessions, and handles their messages.
    private final ManagerServices services;
    /// The sessions of all currently connected nodes.
    private final Set<Session> open = ConcurrentHashMap.newKeySet();
    /// The streams that were requested from nodes but not opened yet, by stream ID.
    private final Map<String, PendingStream> pendingStreams = new ConcurrentHashMap<>();
    /// The session count and the shared memory limits of each connected node.
    private final Map<String, NodeQuota> quotasByNodeId = new ConcurrentHashMap<>();
    /// Indicates that this manager is stopping, and rejects new sessions.
    private volatile boolean closed;

    /// The resource accounting that all sessions of one node share, so that a node cannot use more of the
    /// manager's memory by opening more sessions.
    ///
    /// @param handlerLock the lock that allows handling only one message at a time, because decoding takes several
    ///     times the message's size
    private record NodeQuota(int sessions, ReentrantLock handlerLock, AtomicLong waitingBytes) {
        /// Returns a copy with the node's session count changed by `more`, which may be negative.
        NodeQuota withAddedSessions(int more) {
            return new NodeQuota(sessions + more, handlerLock, waitingBytes);
        }
    }

    /// A stream that this manager has requested and that the node has not opened yet.
    private record PendingStream(String nodeId, CompletableFuture<ServerStream> stream) {}

    Sessions(ManagerServices services, Executor threads) {
        this.services = services;
    }

    /// Serves a node's session on the calling thread until the session ends. Aborts the session if the node has
    /// too many.
    void run(NodeName peer, String remoteAddress, ServerStream stream) {
        NodeQuota share = quotasByNodeId.merge(
                peer.nodeId(),
                new NodeQuota(1, new ReentrantLock(), new AtomicLong()),
                (known, _) -> known.withAddedSessions(1));
        try {
            if (share.sessions() > SESSIONS_PER_NODE) {
                stream.abort("this node has %d sessions already".formatted(SESSIONS_PER_NODE));
                return;
            }
            stream.shareWaitingBytes(share.waitingBytes());
            try {
                serve(peer, remoteAddress, stream, share.handlerLock());
            } finally {
                stream.awaitFinish();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            quotasByNodeId.computeIfPresent(
                    peer.nodeId(), (_, known) -> known.sessions() == 1 ? null : known.withAddedSessions(-1));
        }
    }

    /// Admits a node's session, and passes each message to the manager's handler until the session ends.
    private void serve(NodeName peer, String remoteAddress, ServerStream stream, ReentrantLock handlerLock) {
        var session = new Session(peer, remoteAddress, stream);
        open.add(session);
        String reason = "the node ended it";
        boolean accepted = false;
        try {
            accepted = admitSession(session);
            if (!accepted) {
                return;
            }
            while (true) {
                stream.awaitMessage();
                try (var _ = HeldLock.lockInterruptibly(handlerLock)) {
                    Optional<byte[]> message = stream.receive();
                    if (message.isEmpty()) {
                        break;
                    }
                    services.onSessionMessage(session, message.get());
                }
            }
        } catch (IOException e) {
            reason = String.valueOf(e.getMessage());
        } catch (InterruptedException _) {
            reason = "this manager stops";
            Thread.currentThread().interrupt();
        } finally {
            session.end();
            open.remove(session);
            if (accepted) {
                services.onSessionClosed(session, reason);
            }
        }
    }

    /// Sends a new session the welcome, a redirect or a rejection. Returns whether the session was accepted.
    private boolean admitSession(Session session) {
        if (closed) {
            session.sendFrame(new Frame.GoTo("", "this manager stops"));
            return false;
        }
        return switch (services.onSessionOpened(session)) {
            case ManagerServices.SessionDecision.Accepted _ -> {
                session.sendWelcome();
                yield true;
            }
            case ManagerServices.SessionDecision.Redirect(String address) -> {
                session.sendFrame(new Frame.GoTo(address, "another manager leads"));
                yield false;
            }
            case ManagerServices.SessionDecision.Refused(String reason) -> {
                session.sendFrame(new Frame.GoTo("", reason));
                yield false;
            }
        };
    }

    /// Passes a stream that a node has opened to the request that waits for the stream. The first message is the
    /// stream ID.
    void onStreamOpened(NodeName peer, ServerStream stream) {
        try {
            String number =
                    LinkProtocol.readText(LinkProtocol.reader(stream.receive().orElse(new byte[0])));
            PendingStream waiting = pendingStreams.remove(number);
            if (waiting == null || !waiting.nodeId().equals(peer.nodeId())) {
                stream.abort("no request waits for this stream");
            } else if (!waiting.stream().complete(stream)) {
                stream.abort("too late");
            }
        } catch (IOException e) {
            stream.abort("not a stream: " + e.getMessage());
        } catch (InterruptedException _) {
            stream.abort("this manager stops");
        }
    }

    /// Ends all sessions, sending `reason` to the nodes, and rejects new sessions.
    void close(String reason) {
        closed = true;
        open.forEach(session -> session.close(reason));
    }

    /// Implements a node's session on a gRPC stream, and buffers outgoing frames until the session is accepted.
    private final class Session implements NodeSession {
        /// The node ID, role and cluster ID in the connected node's certificate.
        private final NodeName peer;
        /// The node's IP address as seen by this manager.
        private final String remoteAddress;
        /// The gRPC stream that transports this session's frames.
        private final ServerStream stream;
        /// Keeps other frames from overtaking the frame that accepts the session.
        private final ReentrantLock sendLock = new ReentrantLock();
        /// The outgoing frames that are held back until the session is accepted.
        private final List<Frame> framesBeforeWelcome = new ArrayList<>();
        /// Indicates that the frame that accepts the session was sent.
        private boolean welcomed;

        Session(NodeName peer, String remoteAddress, ServerStream stream) {
            this.peer = peer;
            this.remoteAddress = remoteAddress;
            this.stream = stream;
        }

        @Override
        public NodeName peer() {
            return peer;
        }

        @Override
        public String remoteAddress() {
            return remoteAddress;
        }

        @Override
        public boolean send(byte[] message) {
            return sendAfterWelcome(new Frame.Message(message));
        }

        // Sends the welcome first, and then the messages that the manager queued while it was accepting the session.
        /// Notifies the node that the session is accepted, and then sends the frames that were queued before
        /// the acceptance.
        void sendWelcome() {
            try (var _ = HeldLock.lock(sendLock)) {
                boolean _ = sendFrame(new Frame.Welcome());
                framesBeforeWelcome.forEach(this::sendFrame);
                framesBeforeWelcome.clear();
                welcomed = true;
            }
        }

        /// Sends a protocol frame to the node. Until the manager has accepted the session with a welcome
        /// frame, the frame is queued instead.
        private boolean sendAfterWelcome(Frame frame) {
            try (var _ = HeldLock.lock(sendLock)) {
                return welcomed ? sendFrame(frame) : framesBeforeWelcome.add(frame);
            }
        }

        /// Sends a frame to the node without blocking. Returns false if the stream has ended or overflowed.
        boolean sendFrame(Frame frame) {
            return stream.offer(frame.encode());
        }

        @Override
        public ByteStream open(String kind, byte[] request) throws IOException, InterruptedException {
            String streamId = UUID.randomUUID().toString();
            var future = new CompletableFuture<ServerStream>();
            pendingStreams.put(streamId, new PendingStream(peer.nodeId(), future));
            try {
                if (!sendAfterWelcome(new Frame.Open(streamId, kind))) {
                    throw new IOException("node " + peer.nodeId() + " is not connected");
                }
                ServerStream openedStream = future.get(STREAM_OPEN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                openedStream.whenAbandoned(() -> sendFrame(new Frame.Cancel(streamId)));
                openedStream.send(request);
                return openedStream;
            } catch (TimeoutException _) {
                future.cancel(false);
                throw new IOException(
                        "node " + peer.nodeId() + " has not responded for " + STREAM_OPEN_TIMEOUT_SECONDS + " s");
            } catch (ExecutionException e) {
                throw new IllegalStateException("a stream's response could not be delivered", e);
            } finally {
                pendingStreams.remove(streamId);
            }
        }

        @Override
        public void close(String reason) {
            sendFrame(new Frame.GoTo("", reason));
            end();
        }

        /// Sends the end marker to the node, and closes the session's gRPC stream.
        void end() {
            stream.end();
            stream.close();
        }
    }
}
