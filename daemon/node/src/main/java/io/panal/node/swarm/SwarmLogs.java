package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.consensus.link.ByteStream;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.logs.KeptQuery;
import io.panal.containers.logs.KeptTask;
import io.panal.containers.logs.LogQuery;
import io.panal.containers.logs.LogReceiver;
import io.panal.containers.logs.LogStream;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.manager.logs.LogSearch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Reads the logs of tasks, from this host or over the link to the task's node.
///
/// On a link, a line consists of the stream (1 byte, 0 or 1), seconds (8 bytes), nanoseconds (4 bytes) and the
/// text. The first byte of a message is the type:
///
/// - 2: a pack of lines, each line preceded by a length (4 bytes).
/// - 3: the log's attributes, which are sent first if the log has any.
/// - 4: the removed task whose retained log follows.
public final class SwarmLogs implements TaskLogs {
    /// The type tag of manager-to-node streams that read task logs.
    static final String KIND = "log";
    private static final System.Logger LOG = System.getLogger(SwarmLogs.class.getName());
    /// The size of the stream byte and timestamp before each transmitted log line.
    private static final int LINE_HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;
    /// The size limit for a log line sent between nodes.
    ///
    /// Each task's reader buffers a line while the client is slow. Long lines are stored in parts of 16 KiB
    /// anyway.
    private static final int LINE_BYTES_MAX = 64 << 10;
    /// The type byte of a message with a batch of log lines.
    private static final byte LINES_MESSAGE = 2;
    /// The type byte of a message with the log attributes for `--details`.
    private static final byte ATTRIBUTES_MESSAGE = 3;
    /// The type byte of a message that identifies the removed task whose log follows.
    private static final byte TASK_MESSAGE = 4;
    /// The maximum size of a message with a batch of log lines.
    private static final int PACK_BYTES = 1 + Integer.BYTES + LINE_BYTES_MAX;
    /// The error message for invalid log data from another node.
    private static final String MALFORMED_LINE = "the node sent something that is no line of a log";
    /// The latest valid timestamp of a log line: the last second of the year 9999.
    private static final long EPOCH_SECOND_MAX = 253_402_300_799L;
    /// The time between checks whether a followed container has started.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// Opens streams from this manager to other nodes.
    private final SwarmNode swarm;
    private final Containers containers;

    /// A manager's request to read logs on a node.
    ///
    /// @param container the ID of the container whose log is read
    /// @param kept a query for the retained logs of removed tasks instead
    record Request(String container, LogQuery query, Optional<KeptQuery> kept) {}

    /// Creates a reader for the logs of tasks on this host and on other nodes.
    public SwarmLogs(SwarmNode swarm, Containers containers) {
        this.swarm = swarm;
        this.containers = containers;
    }

    @Override
    public void read(Task task, LogQuery query, LogReceiver receiver) throws IOException, InterruptedException {
        Optional<String> container = task.status().containerId();
        if (container.isEmpty() || task.nodeId().isEmpty()) {
            return;
        }
        readFromNode(task.nodeId().get(), new Request(container.get(), query, Optional.empty()), receiver);
    }

    @Override
    public Optional<LogSearch> keptLogSearch() {
        LogSearch.Link link = (node, kept, receiver) ->
                readFromNode(node, new Request("", LogQuery.all(), Optional.of(kept)), receiver);
        return swarm.manager().map(role -> new LogSearch(role.state().logHolders(), link));
    }

    /// Passes a log to the receiver, read locally or streamed from another node.
    private void readFromNode(Id<Node> node, Request request, LogReceiver receiver)
            throws IOException, InterruptedException {
        if (swarm.nodeId().filter(node::equals).isPresent()) {
            readLocal(containers, request, receiver);
            return;
        }
        try (ByteStream stream = swarm.openStream(node, KIND, Codec.BINARY.write(request))) {
            for (Optional<byte[]> line = stream.receive(); line.isPresent(); line = stream.receive()) {
                decodeMessage(ByteBuffer.wrap(line.get()), receiver);
                receiver.flushLines();
            }
        }
    }

    /// Reads a container's log or retained logs on this host.
    ///
    /// With `follow`, waits until a created container starts: a task has a container before the start, and a
    /// client that follows the service expects those lines too.
    private static void readLocal(Containers containers, Request request, LogReceiver receiver)
            throws IOException, InterruptedException {
        Optional<Container> container = containers.find(request.container());
        while (request.query().follow()
                && container
                        .filter(found -> found.state() instanceof ContainerState.Created)
                        .isPresent()) {
            Thread.sleep(POLL_INTERVAL);
            container = containers.find(request.container());
        }
        if (container.isPresent()) {
            receiver.onAttributes(container.get().plan().host().log().details());
            containers.logs(request.container(), request.query(), receiver);
        } else if (request.kept().isPresent()) {
            containers.keptLogs().read(request.kept().get(), containers.list(), receiver);
        } else {
            containers.keptLogs().read(request.container(), request.query(), receiver);
        }
    }

    /// Validates a node's log message, and passes the lines, attributes or task to the receiver.
    static void decodeMessage(ByteBuffer message, LogReceiver receiver) throws IOException {
        if (message.hasRemaining() && message.get(0) == ATTRIBUTES_MESSAGE && message.remaining() <= LINE_BYTES_MAX) {
            receiver.onAttributes(
                    StandardCharsets.UTF_8.decode(message.position(1)).toString());
            return;
        }
        if (message.hasRemaining() && message.get(0) == TASK_MESSAGE && message.remaining() <= LINE_BYTES_MAX) {
            byte[] task = new byte[message.limit() - 1];
            message.get(1, task);
            receiver.onTask(NodeResponses.read(task, KeptTask.class));
            return;
        }
        if (!message.hasRemaining() || message.get(0) != LINES_MESSAGE || message.remaining() > PACK_BYTES) {
            throw new IOException(MALFORMED_LINE);
        }
        for (int at = 1; at < message.limit(); ) {
            int length = message.limit() - at < Integer.BYTES ? -1 : message.getInt(at);
            at += Integer.BYTES;
            if (length < 0 || length > message.limit() - at) {
                throw new IOException(MALFORMED_LINE);
            }
            decodeLine(message.slice(at, length), receiver);
            at += length;
        }
    }

    private static void decodeLine(ByteBuffer line, LogReceiver receiver) throws IOException {
        if (line.remaining() < LINE_HEADER_BYTES
                || line.remaining() > LINE_BYTES_MAX
                || Long.compareUnsigned(line.getLong(1), EPOCH_SECOND_MAX) > 0) {
            throw new IOException(MALFORMED_LINE);
        }
        LogStream stream = line.get() == 0 ? LogStream.STDOUT : LogStream.STDERR;
        Instant time = Instant.ofEpochSecond(line.getLong(), line.getInt());
        receiver.onLine(stream, time, line.slice());
    }

    /// Streams a log of this host to the manager that has requested the log.
    static void respond(Containers containers, byte[] request, ByteStream stream)
            throws IOException, InterruptedException {
        Request requested = Codec.BINARY.read(request, Request.class);
        Thread reader = Thread.currentThread();
        // A log may stay silent for ever, so a thread of its own notices that the reader is gone.
        Thread watch = Thread.ofVirtual().name("log-reader").start(() -> interruptOnDisconnect(stream, reader));
        try (var memory = MemoryAccount.OF_DAEMON.open(new MemoryOwner("the managers", 100), "the log readers")) {
            memory.awaitSize(READER_BYTES, MEMORY_TIMEOUT);
            BatchingSender sender = new BatchingSender(stream);
            readLocal(containers, requested, sender);
            sender.flushLines();
        } finally {
            watch.interrupt();
        }
        stream.end();
    }

    /// Blocks until the manager closes the stream, and then interrupts the thread that reads the log.
    private static void interruptOnDisconnect(ByteStream stream, Thread reader) {
        try {
            boolean isOpen = true;
            while (isOpen) {
                isOpen = stream.receive().isPresent();
            }
        } catch (IOException broken) {
            LOG.log(Level.DEBUG, () -> "the log's reader has left reason=" + broken);
        } catch (InterruptedException over) {
            Thread.currentThread().interrupt();
            return;
        }
        reader.interrupt();
    }

    /// Sends log lines to a manager in batches, collected until the log pauses, because a message costs far more
    /// than a line.
    static final class BatchingSender implements LogReceiver {
        /// The connection to the manager that requested the log.
        private final ByteStream stream;
        /// The encoded log lines that have not been sent yet.
        private final ByteArrayOutputStream pack = new ByteArrayOutputStream();

        BatchingSender(ByteStream stream) {
            this.stream = stream;
        }

        @Override
        public void onLine(LogStream from, Instant time, ByteBuffer text) throws IOException {
            byte[] counted = new byte[Integer.BYTES + LINE_HEADER_BYTES + text.remaining()];
            ByteBuffer.wrap(counted)
                    .putInt(counted.length - Integer.BYTES)
                    .put((byte) (from == LogStream.STDOUT ? 0 : 1))
                    .putLong(time.getEpochSecond())
                    .putInt(time.getNano())
                    .put(text.duplicate());
            if (pack.size() + counted.length > PACK_BYTES) {
                flushLines();
            }
            if (pack.size() == 0) {
                pack.write(LINES_MESSAGE);
            }
            pack.writeBytes(counted);
        }

        @Override
        public void onTask(KeptTask task) throws IOException {
            flushLines();
            pack.write(TASK_MESSAGE);
            pack.writeBytes(Codec.BINARY.write(task));
            flushLines();
        }

        /// Sends the extra attributes of a task's log (`docker logs --details`) to the requesting node.
        /// Attributes that exceed the maximum line length are omitted, so that the log lines still arrive.
        @Override
        public void onAttributes(String details) throws IOException {
            if (!details.isEmpty() && details.length() < LINE_BYTES_MAX) {
                send(((char) ATTRIBUTES_MESSAGE + details).getBytes(StandardCharsets.UTF_8));
            }
        }

        @Override
        public void flushLines() throws IOException {
            if (pack.size() > 0) {
                byte[] message = pack.toByteArray();
                pack.reset();
                send(message);
            }
        }

        /// Sends a log message to the manager, and converts an interrupt to an `IOException`.
        private void send(byte[] message) throws IOException {
            try {
                stream.send(message);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted");
            }
        }
    }
}
