package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.ByteStream;
import io.panal.consensus.link.NodeSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Opens streams from a follower manager to nodes. Only the leader has sessions with the nodes, so the leader
/// relays the streams.
public final class StreamRelays {
    /// The type tag of a stream that the leader relays between a follower manager and a node. The leader opens the
    /// stream to the follower, and first sends the request's ID.
    public static final String KIND = "relay";

    private static final System.Logger LOG = System.getLogger(StreamRelays.class.getName());
    /// The longest wait for the leader to accept a relay request, and again for the stream to arrive.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// Limits the size of each message that the leader relays from a node to another manager. The receiving
    /// manager applies no memory limit. The longest real message, a list of snapshots, has a third of this size.
    static final int MESSAGE_BYTES_MAX = 1 << 20;

    /// The requests whose relayed stream has not arrived from the leader yet, by request ID.
    private final Map<String, PendingRelay> waiting = new ConcurrentHashMap<>();

    /// A request to the leader to relay a stream from a node.
    ///
    /// @param number the ID by which the requesting manager recognizes the stream
    /// @param asker the requesting manager
    /// @param request the stream's opening message, in Base64
    record RelayRequest(String number, Id<Node> asker, Id<Node> node, String kind, String request) {}

    /// Hands a relayed stream to the thread that requested the stream, and signals when that thread is done.
    private record PendingRelay(BlockingQueue<ByteStream> arrived, CountDownLatch done) {}

    /// Opens a stream to a node through the leader.
    ///
    /// @throws IOException if the leader rejects the request, or if the stream does not arrive within ten seconds
    public ByteStream open(ManagerRole manager, Id<Node> self, Id<Node> node, String kind, byte[] request)
            throws IOException, InterruptedException {
        String number = Ids.generate();
        PendingRelay awaited = new PendingRelay(new LinkedBlockingQueue<>(), new CountDownLatch(1));
        waiting.put(number, awaited);
        boolean isTaken = false;
        try {
            RelayRequest order = new RelayRequest(
                    number, self, node, kind, Base64.getEncoder().encodeToString(request));
            Optional<String> refusal = manager.relay(order, TIMEOUT);
            if (refusal.isPresent()) {
                throw new IOException(refusal.get());
            }
            Optional<ByteStream> stream =
                    Optional.ofNullable(awaited.arrived().poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            ByteStream arrived = stream.orElseThrow(() -> new IOException("node %s does not respond".formatted(node)));
            isTaken = true;
            return new RelayedStream(arrived, awaited.done());
        } finally {
            waiting.remove(number);
            if (!isTaken) {
                // The stream may arrive in this moment: its thread must not wait for a reader.
                awaited.done().countDown();
            }
        }
    }

    /// Hands a stream that the leader has opened to the waiting requester, and blocks until the requester closes
    /// the stream.
    public void onStreamOpened(byte[] number, ByteStream stream) throws InterruptedException {
        PendingRelay awaited = waiting.get(new String(number, StandardCharsets.UTF_8));
        if (awaited == null) {
            stream.abort("the stream's requester has left");
            return;
        }
        awaited.arrived().add(stream);
        awaited.done().await();
    }

    /// Starts a thread on the leader that relays a stream between a node and the requesting manager.
    static void relay(NodeSession from, NodeSession to, RelayRequest order) {
        Thread _ = Thread.ofVirtual().name("relay").start(() -> {
            byte[] request = Base64.getDecoder().decode(order.request());
            try (ByteStream sink = to.open(KIND, order.number().getBytes(StandardCharsets.UTF_8))) {
                relay(from, order.kind(), request, sink);
            } catch (IOException broken) {
                LOG.log(INFO, () -> "relay ended node=%s reason=%s".formatted(order.node(), broken.getMessage()));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// Opens a stream to a node, and copies messages in both directions until the end.
    ///
    /// @throws IOException if a stream breaks; the requesting manager receives the reason too
    private static void relay(NodeSession from, String kind, byte[] request, ByteStream sink)
            throws IOException, InterruptedException {
        try (ByteStream source = from.open(kind, request)) {
            Thread back = Thread.ofVirtual().name("relay-back").start(() -> relayBack(sink, source));
            copyMessages(source, sink, MESSAGE_BYTES_MAX);
            back.join();
        } catch (IOException | InterruptedException | RuntimeException broken) {
            sink.abort(String.valueOf(broken.getMessage()));
            throw broken;
        }
    }

    /// Forwards all messages of one stream to another, and fails on a message larger than `mostBytes`.
    static void copyMessages(ByteStream from, ByteStream to, int mostBytes) throws IOException, InterruptedException {
        for (Optional<byte[]> message = from.receive(); message.isPresent(); message = from.receive()) {
            if (message.get().length > mostBytes) {
                throw new IOException("the node sent a message of more than %d KiB".formatted(mostBytes >> 10));
            }
            to.send(message.get());
        }
        to.end();
    }

    /// Forwards messages from the requesting manager (`sink`) to the node (`source`).
    private static void relayBack(ByteStream sink, ByteStream source) {
        try {
            copyMessages(sink, source, Integer.MAX_VALUE);
        } catch (IOException broken) {
            source.abort(String.valueOf(broken.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// A stream from a follower manager to a node, relayed by the leader. Closing or aborting the stream opens the
    /// latch `done`, on which the thread that delivered the stream waits.
    private record RelayedStream(ByteStream stream, CountDownLatch done) implements ByteStream {
        @Override
        public Optional<byte[]> receive() throws IOException, InterruptedException {
            return stream.receive();
        }

        @Override
        public void send(byte[] message) throws IOException, InterruptedException {
            stream.send(message);
        }

        @Override
        public void end() {
            stream.end();
        }

        @Override
        public void abort(String reason) {
            stream.abort(reason);
            done.countDown();
        }

        @Override
        public void close() {
            stream.close();
            done.countDown();
        }
    }
}
