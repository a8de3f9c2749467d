package io.panal.network.dataplane;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.TapDevice;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.task.ReplyRouting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Simulates hosts for dataplane tests: network namespaces on a shared switch, an external client, and test
/// servers inside the namespaces. Hosts are numbered from 1.
final class Hosts implements AutoCloseable {
    static final String CLIENT = "192.168.66.200";
    static final String CLIENT6 = "2001:db8:0:0:0:0:0:200";
    /// The name prefix of all network namespaces. Contains the PID, so that concurrent test runs do not conflict.
    private static final String NAMESPACE_PREFIX =
            "pdp" + ProcessHandle.current().pid() + "-";

    static final String CLIENT_NAMESPACE = NAMESPACE_PREFIX + "cli";
    private static final String SWITCH = NAMESPACE_PREFIX + "sw";
    private static final byte[] LAST_REQUEST = {'b', 'y', 'e'};
    private static final int DEADLINE_MILLIS = 3000;

    private final List<String> namespaces = new ArrayList<>();
    private final List<AutoCloseable> closeables = new ArrayList<>();
    private final Path directory;

    Hosts(int count) throws IOException {
        directory = Files.createTempDirectory("pdp");
        createNamespace(SWITCH);
        run("ip", "-n", SWITCH, "link", "add", "br0", "type", "bridge", "mcast_snooping", "0");
        run("ip", "-n", SWITCH, "link", "set", "br0", "up");
        for (int host = 1; host <= count; host++) {
            addNamespaceToSwitch(NAMESPACE_PREFIX + "h" + host, address(host), address6(host));
            runOn(host, "sysctl", "-qw", "net.ipv4.ip_forward=0");
        }
        addNamespaceToSwitch(CLIENT_NAMESPACE, CLIENT, CLIENT6);
    }

    static String address(int host) {
        return "192.168.66." + (99 + host);
    }

    static String address6(int host) {
        return "2001:db8:0:0:0:0:0:" + (99 + host);
    }

    /// Returns the IP address of the host's own endpoint in the ingress network.
    static String ingressAddress(int host) {
        return "10.0.0." + (1 + host);
    }

    static NetworkNamespace host(int host) {
        return new NetworkNamespace(Path.of("/run/netns/" + NAMESPACE_PREFIX + "h" + host));
    }

    static NetworkNamespace client() {
        return new NetworkNamespace(Path.of("/run/netns/" + CLIENT_NAMESPACE));
    }

    Path runDirectory(int host) {
        return directory.resolve("h" + host);
    }

    /// Returns the path of the `resolv.conf` that all hosts share. The file exists only if a test writes the file.
    Path resolvConf() {
        return directory.resolve("resolv.conf");
    }

    Dataplane dataplane(int host, ReplyRouting replyRouting) throws IOException {
        return dataplane(host, new Dataplane.Tuning(replyRouting, PeriodicCheck.DEFAULT_INTERVAL));
    }

    Dataplane dataplane(int host, Dataplane.Tuning tuning) throws IOException {
        return dataplane(new Dataplane.Environment(runDirectory(host), host(host), resolvConf()), tuning);
    }

    Dataplane dataplane(Dataplane.Environment place, Dataplane.Tuning tuning) throws IOException {
        Dataplane dataplane = Dataplane.open(place, tuning);
        closeables.add(dataplane);
        return dataplane;
    }

    Dataplane dataplane(int host) throws IOException {
        Dataplane dataplane = Dataplane.open(new Dataplane.Environment(runDirectory(host), host(host), resolvConf()));
        closeables.add(dataplane);
        return dataplane;
    }

    private void addNamespaceToSwitch(String name, String address, String address6) {
        createNamespace(name);
        String port = "p" + namespaces.size();
        run("ip", "link", "add", port, "netns", SWITCH, "type", "veth", "peer", "name", "eth0", "netns", name);
        run("ip", "-n", SWITCH, "link", "set", port, "master", "br0", "up");
        run("ip", "-n", name, "link", "set", "eth0", "up");
        run("ip", "-n", name, "addr", "add", address + "/24", "dev", "eth0");
        run("ip", "-n", name, "addr", "add", address6 + "/64", "dev", "eth0", "nodad");
    }

    /// Connects a host to the same switch with a second interface, `eth1`.
    static void addSecondInterface(int host) {
        String name = NAMESPACE_PREFIX + "h" + host;
        run("ip", "link", "add", "more", "netns", SWITCH, "type", "veth", "peer", "name", "eth1", "netns", name);
        run("ip", "-n", SWITCH, "link", "set", "more", "master", "br0", "up");
        run("ip", "-n", name, "link", "set", "eth1", "up");
    }

    /// Opens a TAP interface that receives all frames between the hosts, by making the switch flood every frame
    /// from now on.
    TapDevice openCaptureTap() throws IOException {
        run("ip", "-n", SWITCH, "link", "set", "br0", "type", "bridge", "ageing_time", "0");
        TapDevice tap = new NetworkNamespace(Path.of("/run/netns/" + SWITCH)).enter(() -> TapDevice.openHere("wire"));
        run("ip", "-n", SWITCH, "link", "set", "wire", "master", "br0", "up");
        closeables.add(tap);
        return tap;
    }

    private void createNamespace(String name) {
        namespaces.add(name);
        if (Files.exists(Path.of("/run/netns/" + name))) {
            run("ip", "netns", "del", name);
        }
        run("ip", "netns", "add", name);
        run("ip", "-n", name, "link", "set", "lo", "up");
        // Otherwise a host forwards nothing to its neighbours for two seconds, until duplicate
        // address detection ends.
        run("ip", "netns", "exec", name, "sysctl", "-qw", "net.ipv6.conf.all.accept_dad=0");
        run("ip", "netns", "exec", name, "sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0");
    }

    static String run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": " + output);
            }
            return output;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    /// Runs a command in a host's network namespace, and returns stdout and stderr.
    ///
    /// @throws IllegalStateException if the exit code is not 0
    static String runOn(int host, String... command) {
        List<String> all = new ArrayList<>(List.of("ip", "netns", "exec", NAMESPACE_PREFIX + "h" + host));
        all.addAll(List.of(command));
        return run(all.toArray(String[]::new));
    }

    /// Starts a dual-stack server that responds to each TCP or UDP message with `name` and the client's address.
    void serve(NetworkNamespace namespace, String name, int port) throws IOException {
        serve(namespace, name, port, StandardProtocolFamily.INET6);
    }

    /// Starts a server that responds to each TCP or UDP message with `name` and the client's address.
    ///
    /// @param family the socket family; `INET` for a server that listens only on IPv4
    void serve(NetworkNamespace namespace, String name, int port, StandardProtocolFamily family) throws IOException {
        ServerSocketChannel tcp =
                namespace.enter(() -> ServerSocketChannel.open(family).bind(new InetSocketAddress(port)));
        DatagramChannel udp = namespace.enter(() -> DatagramChannel.open(family).bind(new InetSocketAddress(port)));
        closeables.add(tcp);
        closeables.add(udp);
        Thread.ofVirtual().start(() -> {
            while (tcp.isOpen()) {
                try {
                    SocketChannel client = tcp.accept();
                    Thread.ofVirtual().start(() -> respond(client, name));
                } catch (IOException closed) {
                    return;
                }
            }
        });
        Thread.ofVirtual().start(() -> {
            ByteBuffer buffer = ByteBuffer.allocate(65536);
            while (udp.isOpen()) {
                try {
                    InetSocketAddress from = (InetSocketAddress) udp.receive(buffer.clear());
                    udp.send(ByteBuffer.wrap(respond(name, from)), from);
                } catch (IOException closed) {
                    return;
                }
            }
        });
    }

    private static void respond(SocketChannel client, String name) {
        ByteBuffer buffer = ByteBuffer.allocate(65536);
        try (client) {
            boolean ends = false;
            while (!ends && client.read(buffer.clear()) >= 0) {
                ends = buffer.flip().equals(ByteBuffer.wrap(LAST_REQUEST));
                client.write(ByteBuffer.wrap(respond(name, (InetSocketAddress) client.getRemoteAddress())));
            }
        } catch (IOException gone) {
            return;
        }
    }

    private static byte[] respond(String name, InetSocketAddress from) {
        return (name + " " + from.getAddress().getHostAddress()).getBytes(StandardCharsets.UTF_8);
    }

    /// Returns an overlay network that has the services, but no subnets or peers.
    static OverlayNetwork overlay(String id, String name, List<OverlayNetwork.Service> services) {
        return new OverlayNetwork(
                id, name, 4097, List.of(), 0, false, false, Optional.empty(), false, List.of(), services, List.of());
    }

    /// Opens a TCP connection from a network namespace. The connection stays open until the test ends.
    SocketChannel connect(NetworkNamespace from, String address, int port) throws IOException {
        return connect(from, address, port, 0);
    }

    SocketChannel connect(NetworkNamespace from, String address, int port, int sourcePort) throws IOException {
        SocketChannel channel = from.enter(() -> {
            SocketChannel opened = SocketChannel.open();
            opened.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            if (sourcePort != 0) {
                opened.bind(new InetSocketAddress(sourcePort));
            }
            opened.socket().connect(new InetSocketAddress(address, port), DEADLINE_MILLIS);
            return opened;
        });
        closeables.add(channel);
        return channel;
    }

    /// Sends the request after which the test server closes the connection, and returns the response.
    static String sendLastRequest(SocketChannel channel) throws IOException {
        channel.write(ByteBuffer.wrap(LAST_REQUEST));
        channel.socket().setSoTimeout(DEADLINE_MILLIS);
        return new String(channel.socket().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /// Sends a request to a test server, and returns the response, or `closed` if the server has closed the
    /// connection.
    static String sendRequest(SocketChannel channel) throws IOException {
        channel.write(ByteBuffer.wrap("hello".getBytes(StandardCharsets.UTF_8)));
        channel.socket().setSoTimeout(DEADLINE_MILLIS);
        byte[] bytes = new byte[200];
        int length = channel.socket().getInputStream().read(bytes);
        return length < 0 ? "closed" : new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    /// Reads from a connection without sending anything, like a client that waits for events.
    ///
    /// @return `ended` if the connection has ended, `waiting` after a timeout, or `data`
    static String read(SocketChannel channel) throws IOException {
        channel.socket().setSoTimeout(DEADLINE_MILLIS);
        try {
            return channel.socket().getInputStream().read() < 0 ? "ended" : "data";
        } catch (SocketTimeoutException _) {
            return "waiting";
        } catch (IOException _) {
            return "ended";
        }
    }

    /// Creates a host behind the client, which acts as a NAT router for the new host.
    NetworkNamespace addHostBehindClient() {
        NetworkNamespace behind = addHostBehindClient("192.168.77.2");
        run(
                "ip",
                "netns",
                "exec",
                CLIENT_NAMESPACE,
                "nft",
                "add table ip way; add chain ip way out { type nat hook postrouting priority 100; };"
                        + " add rule ip way out oifname eth0 masquerade");
        return behind;
    }

    /// Creates a host with `address` behind the client, which routes the new host's packets without NAT.
    NetworkNamespace addHostBehindClient(String address) {
        String name = NAMESPACE_PREFIX + "in";
        createNamespace(name);
        run("ip", "link", "add", "inner", "netns", CLIENT_NAMESPACE, "type", "veth", "peer", "eth0", "netns", name);
        run("ip", "-n", CLIENT_NAMESPACE, "link", "set", "inner", "up");
        run("ip", "-n", CLIENT_NAMESPACE, "route", "add", address, "dev", "inner");
        run("ip", "-n", name, "addr", "add", address + "/32", "dev", "eth0");
        run("ip", "-n", name, "link", "set", "eth0", "up");
        run("ip", "-n", name, "route", "add", CLIENT, "dev", "eth0");
        run("ip", "-n", name, "route", "add", "default", "via", CLIENT);
        run("ip", "netns", "exec", CLIENT_NAMESPACE, "sysctl", "-qw", "net.ipv4.ip_forward=1");
        return new NetworkNamespace(Path.of("/run/netns/" + name));
    }

    /// Creates a network namespace with the address `<subnet>.2`, which is routed through a new interface `device`
    /// of a host.
    NetworkNamespace addNamespaceBehind(int host, String device, String subnet) {
        String name = NAMESPACE_PREFIX + device;
        createNamespace(name);
        runOn(host, "sh", "-ec", """
                ip link add $1 up type veth peer eth0 netns $2; ip address add $3.1/24 dev $1
                ip -n $2 link set eth0 up; ip -n $2 address add $3.2/24 dev eth0; ip -n $2 route add default via $3.1
                """, "sh", device, name, subnet);
        return new NetworkNamespace(Path.of("/run/netns/" + name));
    }

    /// Sends a request over a new TCP connection, and returns the response: the server's name and the client
    /// address that the server saw.
    String fetch(NetworkNamespace from, String address, int port) throws IOException {
        try (SocketChannel channel = connect(from, address, port)) {
            return sendRequest(channel);
        }
    }

    /// Sends `times` requests to port 8080 over separate connections, and returns how often each response
    /// occurred.
    Map<String, Integer> countResponses(NetworkNamespace from, String address, int times) throws IOException {
        Map<String, Integer> responses = new TreeMap<>();
        for (int i = 0; i < times; i++) {
            responses.merge(fetch(from, address, 8080), 1, Integer::sum);
        }
        return responses;
    }

    /// Sends a UDP datagram to a test server, and returns the response.
    static String fetchUdp(NetworkNamespace from, String address, int port) throws IOException {
        StandardProtocolFamily family =
                address.contains(":") ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET;
        try (DatagramChannel channel =
                from.enter(() -> DatagramChannel.open(family).connect(new InetSocketAddress(address, port)))) {
            channel.write(ByteBuffer.wrap(new byte[] {1}));
            channel.socket().setSoTimeout(DEADLINE_MILLIS);
            java.net.DatagramPacket packet = new java.net.DatagramPacket(new byte[200], 200);
            channel.socket().receive(packet);
            return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8);
        }
    }

    /// Returns the seconds until the conntrack entry of an idle TCP connection to `port` expires; the minimum if
    /// there are several connections.
    static int conntrackSecondsLeft(NetworkNamespace namespace, int port) throws IOException {
        return namespace.enter(() -> Files.readAllLines(Path.of("/proc/thread-self/net/nf_conntrack")).stream()
                .filter(line -> line.contains(" ESTABLISHED ") && line.contains(" dport=" + port + " "))
                .mapToInt(line -> Integer.parseInt(line.split("\\s+")[4]))
                .min()
                .orElseThrow());
    }

    /// Returns the published port 8080 for TCP and UDP, which forwards to port 80 of the backends.
    static List<OverlayNetwork.Published> publishedPorts(String... backends) {
        return List.of(
                new OverlayNetwork.Published("tcp", 8080, 80, List.of(backends)),
                new OverlayNetwork.Published("udp", 8080, 80, List.of(backends)));
    }

    /// Returns a host's desired network state, which contains only the ingress network.
    ///
    /// @param count the total number of hosts
    /// @param taskHosts the hosts that have a task, with the address `10.0.0.<10 + host>`
    static NetworkState state(int host, int count, List<Integer> taskHosts, List<OverlayNetwork.Published> published) {
        List<OverlayNetwork.Peer> peers = new ArrayList<>();
        IntStream.rangeClosed(1, count)
                .filter(other -> other != host)
                .forEach(other -> peers.add(new OverlayNetwork.Peer(ingressAddress(other), address(other))));
        taskHosts.stream()
                .filter(other -> other != host)
                .forEach(other -> peers.add(new OverlayNetwork.Peer(taskAddress(other), address(other))));
        OverlayNetwork ingress = new OverlayNetwork(
                "ingressnetwork",
                "ingress",
                4096,
                List.of(new OverlayNetwork.Subnet("10.0.0.0/24", "10.0.0.1")),
                0,
                true,
                false,
                Optional.of(ingressAddress(host) + "/24"),
                false,
                peers,
                List.of(),
                published);
        return new NetworkState(address(host), 4789, List.of(ingress));
    }

    static String taskAddress(int host) {
        return "10.0.0." + (10 + host);
    }

    static TaskNetwork task(String id, int host) {
        return new TaskNetwork(
                id,
                id,
                List.of(new TaskNetwork.Attachment("ingressnetwork", taskAddress(host) + "/24", List.of())),
                List.of(),
                true,
                TaskNetwork.Names.NONE);
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable resource : closeables.reversed()) {
            resource.close();
        }
        try {
            Rulesets.requireLoadable(host(1));
        } finally {
            deleteNamespacesAndFiles();
        }
    }

    private void deleteNamespacesAndFiles() {
        namespaces.forEach(name -> run("ip", "netns", "del", name));
        run(
                "sh",
                "-c",
                "for m in $(grep -o '" + directory + "[^ ]*' /proc/self/mounts); do umount -l $m; done; rm -rf "
                        + directory);
    }
}
