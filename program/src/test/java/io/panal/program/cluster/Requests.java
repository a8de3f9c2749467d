package io.panal.program.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Generates HTTP load until closed, with a new connection for each request, and records the failures.
final class Requests implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 5000;
    private static final Duration REQUEST_INTERVAL = Duration.ofMillis(10);
    private static final byte[] REQUEST = "GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final AtomicLong requestCount = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean isOver;

    private Requests() {}

    /// Starts a client thread for each server address.
    static Requests start(List<InetSocketAddress> servers) {
        Requests requests = new Requests();
        for (InetSocketAddress server : servers) {
            requests.clients.add(Thread.ofVirtual().start(() -> requests.sendRequests(server)));
        }
        return requests;
    }

    private void sendRequests(InetSocketAddress server) {
        while (!isOver) {
            // Pauses briefly, because the clients share the CPU with the whole swarm.
            LockSupport.parkNanos(REQUEST_INTERVAL.toNanos());
            requestCount.incrementAndGet();
            try (Socket socket = new Socket()) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.connect(server, TIMEOUT_MILLIS);
                socket.getOutputStream().write(REQUEST);
                String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (!response.startsWith("HTTP/1.1 200 ")) {
                    failures.add(
                            "%s answered %s".formatted(server, response.lines().findFirst()));
                }
            } catch (IOException failed) {
                failures.add("%s: %s".formatted(server, failed));
            }
        }
    }

    long requestCount() {
        return requestCount.get();
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /// Stops the clients, and waits for the requests in flight to finish.
    @Override
    public void close() throws InterruptedException {
        isOver = true;
        for (Thread client : clients) {
            client.join();
        }
    }
}
