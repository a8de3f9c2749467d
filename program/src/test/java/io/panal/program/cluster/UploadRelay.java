package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Relays a TCP port to a daemon's socket. Counts the clients' bytes, and can hold an upload halfway.
final class UploadRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Path daemon;
    private final AtomicLong uploadedBytes = new AtomicLong();
    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch resumed = new CountDownLatch(1);
    /// Selects the data before which the relay waits for [#resume].
    private volatile Predicate<String> holds = _ -> false;
    /// Changes the clients' data.
    private volatile UnaryOperator<String> filter = UnaryOperator.identity();

    UploadRelay(Path daemon) throws IOException {
        this.daemon = daemon;
        Thread.ofVirtual().start(this::accept);
    }

    String host() {
        return "tcp://127.0.0.1:" + listener.getLocalPort();
    }

    /// Returns the number of bytes that clients have sent since the last call.
    long takeUploadedBytes() {
        return uploadedBytes.getAndSet(0);
    }

    void holdAfter(long bytes) {
        uploadedBytes.set(0);
        holds = _ -> uploadedBytes.get() > bytes;
    }

    void holdBefore(String text) {
        holds = data -> data.contains(text);
    }

    void replace(String text, String replacement) {
        filter = data -> data.replace(text, replacement);
    }

    void awaitHeld() throws InterruptedException {
        assertThat(held.await(2, TimeUnit.MINUTES)).as("the upload has begun").isTrue();
    }

    void resume() {
        resumed.countDown();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                SocketChannel server = SocketChannel.open(UnixDomainSocketAddress.of(daemon));
                Thread.ofVirtual().start(() -> relayRequests(client, server));
                Thread.ofVirtual().start(() -> relayResponses(server, client));
            }
        } catch (IOException _) {
            // The relay is closed.
        }
    }

    private void relayRequests(Socket client, SocketChannel server) {
        byte[] buffer = new byte[1 << 16];
        try (client;
                server) {
            InputStream in = client.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                uploadedBytes.addAndGet(count);
                String data = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
                if (holds.test(data)) {
                    held.countDown();
                    resumed.await();
                }
                Channels.newOutputStream(server).write(filter.apply(data).getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException | InterruptedException _) {
            // One side has disconnected, and the other side notices that.
        }
    }

    private static void relayResponses(SocketChannel server, Socket client) {
        try {
            Channels.newInputStream(server).transferTo(client.getOutputStream());
            client.shutdownOutput();
        } catch (IOException _) {
            // The other direction closes both connections.
        }
    }

    @Override
    public void close() throws IOException {
        resume();
        listener.close();
    }
}
