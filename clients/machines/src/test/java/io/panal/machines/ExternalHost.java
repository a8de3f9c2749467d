package io.panal.machines;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A simulated external host: a network namespace with a TCP listener, which is reachable only through this host.
final class ExternalHost implements AutoCloseable {
    static final int PORT = 4711;

    private final String network;
    private final Process listener;

    private ExternalHost(String network, Process listener) {
        this.network = network;
        this.listener = listener;
    }

    /// Creates the network namespace, and waits until the listener is ready.
    ///
    /// @param network the first three octets of the subnet; this host gets `.1` and the external host `.2`
    static ExternalHost start(String network) throws Exception {
        sh("""
                ip netns add panal-outside
                ip link add outside0 type veth peer name eth0 netns panal-outside
                ip address add %1$s.1/24 dev outside0
                ip link set outside0 up
                ip -n panal-outside address add %1$s.2/24 dev eth0
                ip -n panal-outside link set eth0 up
                """.formatted(network));
        var java = ProcessHandle.current().info().command().orElseThrow();
        var listener = new ProcessBuilder(
                        "ip",
                        "netns",
                        "exec",
                        "panal-outside",
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Listener.class.getName())
                .redirectErrorStream(true)
                .start();
        var ready = listener.inputReader().readLine();
        if (!"ready".equals(ready)) {
            throw new IOException("listener: " + ready);
        }
        return new ExternalHost(network, listener);
    }

    String address() {
        return network + ".2";
    }

    /// Returns the source address of the listener's first unread connection, and waits up to five seconds.
    String awaitClientAddress() throws Exception {
        return CompletableFuture.supplyAsync(() -> {
                    try {
                        return listener.inputReader().readLine();
                    } catch (IOException failure) {
                        return failure.toString();
                    }
                })
                .get(5, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws Exception {
        listener.destroyForcibly().waitFor();
        sh("ip netns delete panal-outside; ip link delete outside0 2>/dev/null || true");
    }

    private static void sh(String script) throws Exception {
        new ProcessBuilder("sh", "-c", script).inheritIO().start().waitFor();
    }

    /// The main class of the external host's TCP listener, which prints the source address of each client.
    static final class Listener {
        public static void main(String[] none) throws IOException {
            try (var server = new java.net.ServerSocket(PORT)) {
                System.out.println("ready");
                while (true) {
                    try (var client = server.accept()) {
                        System.out.println(client.getInetAddress().getHostAddress());
                    }
                }
            }
        }
    }
}
