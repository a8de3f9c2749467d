package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.text.Printable;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.BlockOutput;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.SingleUseThread;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// The connection between both sides of a volume copy: a byte stream in each direction, multiplexed with
/// heartbeats and failure messages.
///
/// A frame consists of a type, a length and that many bytes. Heartbeats distinguish a peer that works silently
/// from a dead peer.
final class TransferConnection {
    /// The default time for which the peer may send nothing, not even a heartbeat.
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    /// The maximum payload of a frame.
    static final int FRAME_BYTES = 65536;

    private static final System.Logger LOG = System.getLogger(TransferConnection.class.getName());
    /// The time to wait for the peer's final frame after this side has finished.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    /// The type code of a frame with payload bytes.
    private static final int DATA_FRAME = 0;
    /// The type code of a frame that shows that the sender is alive.
    private static final int HEARTBEAT_FRAME = 1;
    /// The type code of the final frame after the sender has finished successfully.
    private static final int DONE_FRAME = 2;
    /// The type code of the final frame with the message of a retryable failure.
    private static final int FAILED_FRAME = 3;
    /// The type code of the final frame with the message of a failure that a retry cannot fix.
    private static final int REFUSED_FRAME = 4;
    /// The length to which an error message for the peer is truncated.
    private static final int ERROR_MESSAGE_BYTES_MAX = 2000;
    /// The minimum memory that each side of a volume copy reserves. Covers the frame buffers,
    /// [BlockReader#streamBuffer] and the names of a directory walk.
    private static final int BUFFER_BYTES = 6 * FRAME_BYTES + BlockReader.CHUNK_BYTES;

    /// The capacity of the receive queue when the daemon is short of memory.
    private static final int QUEUED_FRAMES_MIN = 2;
    /// The capacity of the receive queue when memory allows reading ahead.
    private static final int QUEUED_FRAMES_MAX = 16;

    /// The payload from the peer, without frame headers and heartbeats.
    final DataInputStream in = new DataInputStream(new FrameInputStream());
    /// The buffered payload stream to the peer, which is sent as data frames.
    final DataOutputStream out =
            new DataOutputStream(new BufferedOutputStream(new FrameOutputStream(), FRAME_BYTES - 5));

    /// The raw socket or pipe stream from which frames are read.
    private final DataInputStream source;
    /// The raw socket or pipe stream to which frames are written.
    private final OutputStream sink;
    /// Closes the underlying socket or pipes, to abort the transfer.
    private final Closeable connection;
    /// The time for which the peer may send nothing. Heartbeats are sent at a tenth of this time.
    private final Duration timeout;
    /// The memory account to which this transfer's buffers are charged.
    private final MemoryOwner owner = MemoryOwner.current();
    /// Keeps data frames and heartbeats from interleaving.
    private final ReentrantLock writeLock = new ReentrantLock();
    /// The total payload bytes sent to the peer.
    private final AtomicLong sentBytes = new AtomicLong();
    /// Opens when this side's protocol handler has returned or thrown.
    private final CountDownLatch workEnded = new CountDownLatch(1);
    /// Completes with the error when the connection breaks, or the peer reports a failure.
    private final CompletableFuture<IOException> connectionFailure = new CompletableFuture<>();
    /// The payloads of received frames that are not read yet. An empty array marks the end of the stream.
    private BlockingQueue<byte[]> received = new ArrayBlockingQueue<>(QUEUED_FRAMES_MIN);
    /// Records that sending a heartbeat has failed, so that the connection counts as dead.
    private volatile boolean hasHeartbeatFailed;
    /// The revision of the protocol that the peer has announced; 0 if the peer has announced none.
    private volatile int peerRevision;

    /// The logic of the source or the target that runs over a transfer connection.
    interface ProtocolHandler {
        /// Runs this side's half of a volume copy or replication pass to completion. An exception is forwarded
        /// to the peer.
        void run() throws IOException, InterruptedException;
    }

    private TransferConnection(InputStream source, OutputStream sink, Closeable connection, Duration timeout) {
        this.source = new DataInputStream(source);
        this.sink = sink;
        this.connection = connection;
        this.timeout = timeout;
    }

    /// Creates a transfer connection on a connected socket.
    ///
    /// @param timeout the time for which the peer may send nothing, not even a heartbeat
    static TransferConnection over(Socket socket, Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        socket.setTcpNoDelay(true);
        Closeable reset = () -> {
            // Otherwise TLS would wait for a writer that the other side has blocked.
            socket.setSoLinger(true, 0);
            socket.close();
        };
        return new TransferConnection(socket.getInputStream(), socket.getOutputStream(), reset, timeout);
    }

    /// Creates a transfer connection on in-process pipes, for copying a volume within this node.
    static TransferConnection over(Pipe.SourceChannel source, Pipe.SinkChannel sink) {
        Closeable both = () -> {
            source.close();
            sink.close();
        };
        return new TransferConnection(Channels.newInputStream(source), Channels.newOutputStream(sink), both, TIMEOUT);
    }

    /// Runs this side's protocol with heartbeats, and returns only when the handler has ended. Any failure is sent
    /// to the peer, and closes the connection.
    ///
    /// The handler gets a platform thread, because the handler blocks in system calls, and child processes die
    /// with that thread.
    void run(ProtocolHandler work) throws IOException, InterruptedException {
        try (var buffers = MemoryAccount.OF_DAEMON.open(owner, "the copy");
                var readAhead = MemoryAccount.OF_DAEMON.open(MemoryOwner.CACHES, "the copy")) {
            if (readAhead.tryTake((long) (QUEUED_FRAMES_MAX - QUEUED_FRAMES_MIN) * FRAME_BYTES)) {
                received = new ArrayBlockingQueue<>(QUEUED_FRAMES_MAX);
            }
            runOnThreads(() -> {
                buffers.take(BUFFER_BYTES);
                work.run();
            });
        }
    }

    /// Runs the protocol handler alongside a frame reader thread and a heartbeat thread, and rethrows the
    /// handler's failure.
    private void runOnThreads(ProtocolHandler work) throws IOException, InterruptedException {
        var failure = new CompletableFuture<Throwable>();
        Thread worker = Thread.ofPlatform()
                .name("volume-copy")
                .daemon()
                .start(() -> owner.bind().run(() -> runCapturingFailure(work, failure)));
        Thread reader = Thread.ofVirtual().name("volume-copy-reader").start(() -> readFrames(worker));
        Thread.ofVirtual().name("volume-copy-heartbeat").start(() -> sendHeartbeats(failure));
        boolean isClean = false;
        try {
            worker.join();
            boolean hasPeerEnded = reader.join(CLOSE_TIMEOUT);
            isClean = hasPeerEnded && !failure.isDone() && !connectionFailure.isDone();
            switch (failure.getNow(null)) {
                case null -> {}
                case RuntimeException bug -> throw bug;
                case Error bug -> throw bug;
                case IOException io -> throw io;
                case Throwable other -> throw new IOException("the copy was interrupted", other);
            }
        } finally {
            if (!isClean) {
                disconnect();
                reader.interrupt();
                worker.interrupt();
                SingleUseThread.awaitEnd(worker);
            }
        }
    }

    /// Runs the protocol handler, and stores any exception in `failure`. A connection error takes precedence over
    /// the resulting I/O error.
    private void runCapturingFailure(ProtocolHandler work, CompletableFuture<Throwable> failure) {
        try {
            work.run();
            out.flush();
        } catch (CopyRefusedException | RuntimeException | Error thrown) {
            failure.complete(thrown);
        } catch (IOException | InterruptedException thrown) {
            // After the connection has broken, the work's own failure is only a consequence.
            failure.complete(connectionFailure.isDone() ? connectionFailure.resultNow() : thrown);
        } finally {
            workEnded.countDown();
            received.clear();
        }
    }

    /// Sends heartbeats while this side's handler runs, and then a final frame with the success or failure.
    private void sendHeartbeats(CompletableFuture<Throwable> failure) {
        try {
            while (!workEnded.await(timeout.toMillis() / 10, TimeUnit.MILLISECONDS)) {
                sendFrame(HEARTBEAT_FRAME, new byte[0], 0, 0);
            }
            Throwable thrown = failure.getNow(null);
            String text = thrown == null ? "" : String.valueOf(thrown.getMessage());
            byte[] message = text.getBytes(UTF_8);
            int kind =
                    thrown == null ? DONE_FRAME : thrown instanceof CopyRefusedException ? REFUSED_FRAME : FAILED_FRAME;
            sendFrame(kind, message, 0, Math.min(message.length, ERROR_MESSAGE_BYTES_MAX));
        } catch (IOException | InterruptedException over) {
            hasHeartbeatFailed = true;
            LOG.log(Level.DEBUG, () -> "heartbeats of a copy ended reason=" + over.getMessage());
        }
    }

    /// Queues the peer's data frames until the final frame. After a failure, closes the connection and interrupts
    /// `worker`.
    private void readFrames(Thread worker) {
        try {
            for (int kind = DATA_FRAME; kind != DONE_FRAME; ) {
                kind = source.readUnsignedByte();
                byte[] bytes = readBytes(source, FRAME_BYTES);
                switch (kind) {
                    case DATA_FRAME -> deliver(bytes);
                    case DONE_FRAME -> deliver(new byte[0]);
                    case HEARTBEAT_FRAME -> peerRevision = bytes.length > 0 ? bytes[0] : peerRevision;
                    case REFUSED_FRAME -> throw new CopyRefusedException(printable(bytes));
                    case FAILED_FRAME -> throw new PeerFailure(printable(bytes));
                    default -> throw new IOException("the other node does not speak the protocol of volume copies");
                }
            }
        } catch (IOException | InterruptedException thrown) {
            connectionFailure.complete(toConnectionError(thrown));
            disconnect();
            worker.interrupt();
        }
    }

    /// Queues a received payload for the protocol handler, and blocks while the queue is full. Drops the payload
    /// once the handler has ended.
    private void deliver(byte[] bytes) throws IOException, InterruptedException {
        // After the handler has ended, further data is dropped, so that the peer is not blocked and reads this
        // side's result.
        for (boolean isTaken = false; !isTaken && workEnded.getCount() > 0; ) {
            isTaken = received.offer(bytes, 1, TimeUnit.SECONDS);
            if (!isTaken && hasHeartbeatFailed) {
                // A waiting handler reads nothing, so the end of the stream would never be reached.
                throw new EOFException();
            }
        }
    }

    /// Converts a socket failure to an exception with a message for the user. Errors reported by the peer pass
    /// unchanged.
    private IOException toConnectionError(Exception thrown) {
        return switch (thrown) {
            case CopyRefusedException refused -> refused;
            case PeerFailure failure -> failure;
            case SocketTimeoutException _ ->
                new IOException("the other node sent nothing for %d s".formatted(timeout.toSeconds()), thrown);
            case EOFException _ -> new IOException("the other node closed the connection", thrown);
            default -> new IOException("the connection to the other node broke: " + thrown.getMessage(), thrown);
        };
    }

    /// Signals a failure that the other side of the copy has reported, with that side's message.
    private static final class PeerFailure extends IOException {
        private static final long serialVersionUID = 1L;

        PeerFailure(String message) {
            super(message);
        }
    }

    /// Closes the underlying socket or pipes, and only logs a failure.
    private void disconnect() {
        try {
            connection.close();
        } catch (IOException closed) {
            LOG.log(Level.DEBUG, () -> "connection of a copy was closed before reason=" + closed.getMessage());
        }
    }

    /// Writes and flushes one frame with the type code `kind` and the given payload. Thread-safe.
    private void sendFrame(int kind, byte[] bytes, int start, int length) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(5 + length);
        frame.put((byte) kind).putInt(length).put(bytes, start, length);
        try (var _ = HeldLock.lock(writeLock)) {
            sink.write(frame.array());
            sink.flush();
            sentBytes.addAndGet(length);
        }
    }

    /// Tells the peer which optional requests this side knows. The number travels in a heartbeat, whose payload an
    /// older peer ignores, and arrives before all data that is written afterwards.
    void announceRevision(int revision) throws IOException {
        sendFrame(HEARTBEAT_FRAME, new byte[] {(byte) revision}, 0, 1);
    }

    /// Returns the revision that the peer has announced; 0 if the peer has announced none.
    int peerRevision() {
        return peerRevision;
    }

    /// Returns the total payload bytes sent to the peer.
    long sentBytes() {
        return sentBytes.get();
    }

    /// Reads a length-prefixed byte array, as [#writeBytes] writes it.
    ///
    /// @throws IOException if the length is negative or exceeds `limit`
    static byte[] readBytes(DataInputStream in, int limit) throws IOException {
        byte[] bytes = new byte[readLength(in, limit)];
        in.readFully(bytes);
        return bytes;
    }

    /// Reads an untrusted 32-bit length, and throws if the length is negative or exceeds `limit`.
    static int readLength(DataInputStream in, int limit) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > limit) {
            throw new IOException("the other node announced %d bytes where %d are allowed".formatted(length, limit));
        }
        return length;
    }

    /// Writes a byte array with a 32-bit length prefix.
    static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /// Converts untrusted bytes to a single printable line for an error message.
    static String printable(byte[] bytes) {
        return Printable.line(new String(bytes, UTF_8).strip());
    }

    /// Splits the written bytes into data frames, and sends the frames to the peer.
    private final class FrameOutputStream extends BlockOutput {

        @Override
        public void write(byte[] bytes, int start, int length) throws IOException {
            try {
                for (int done = 0; done < length; done += FRAME_BYTES) {
                    sendFrame(DATA_FRAME, bytes, start + done, Math.min(FRAME_BYTES, length - done));
                }
            } catch (IOException closed) {
                // The reader learns the reason, which the other side may have sent before it closed.
                throw connectionFailure
                        .copy()
                        .completeOnTimeout(toConnectionError(closed), 1, TimeUnit.SECONDS)
                        .join();
            }
        }
    }

    /// Reads the payload of the queued data frames as a continuous stream.
    private final class FrameInputStream extends InputStream {
        /// The unread rest of the current data frame's payload.
        private ByteBuffer currentFrame = ByteBuffer.allocate(0);

        @Override
        public int read() throws IOException {
            return awaitData().get() & 0xff;
        }

        @Override
        public int read(byte[] bytes, int start, int length) throws IOException {
            int count = length == 0 ? 0 : Math.min(length, awaitData().remaining());
            currentFrame.get(bytes, start, count);
            return count;
        }

        /// Returns a buffer with unread payload, blocking for the next frame if needed. Throws if the peer has
        /// finished.
        private ByteBuffer awaitData() throws IOException {
            try {
                currentFrame = currentFrame.hasRemaining() ? currentFrame : ByteBuffer.wrap(received.take());
            } catch (InterruptedException _) {
                throw new InterruptedIOException("the copy was interrupted");
            }
            if (!currentFrame.hasRemaining()) {
                throw new EOFException("the other node ended the copy too early");
            }
            return currentFrame;
        }
    }
}
