package io.panal.proxy.haproxy;

import io.panal.api.text.Printable;
import io.panal.kernel.time.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Queries and changes a running HAProxy through the runtime API (management guide 2.6, section 9.3).
///
/// The API has no status codes, so each command names the response text that means success.
///
/// @param timeout the time limit for each command
record HaproxySocket(HaproxyFiles files, Duration timeout) {
    /// The default time limit for a command of HAProxy's runtime API.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// Extracts the PID from the output of `show info`.
    private static final Pattern PID_LINE = Pattern.compile("(?m)^Pid: ([0-9]{1,9})$");

    /// The index of the column `scur` (current sessions) in the output of `show stat`.
    private static final int OPEN_REQUESTS_COLUMN = 4;

    /// The index of the column `stot` (total sessions) in the output of `show stat`.
    private static final int TOTAL_COLUMN = 7;

    /// Limits the backends whose statistics are queried together, because a line of commands must fit into a
    /// single buffer of HAProxy.
    private static final int BACKENDS_PER_QUERY_MAX = 100;

    HaproxySocket(HaproxyFiles files) {
        this(files, TIMEOUT);
    }

    /// Sends a command on a new connection, and returns HAProxy's whole response.
    private String send(String command) throws IOException {
        Deadline end = Deadline.after(timeout);
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                var selector = Selector.open()) {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(files.socket()));
            var request = ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.UTF_8));
            var response = new ByteArrayOutputStream();
            var buffer = ByteBuffer.allocate(4096);
            while (!end.isOver() && !Thread.currentThread().isInterrupted()) {
                channel.write(request);
                int count = channel.read(buffer.clear());
                if (count < 0) {
                    return response.toString(StandardCharsets.UTF_8).strip();
                }
                response.write(buffer.array(), 0, count);
                if (count == 0) {
                    channel.register(
                            selector, SelectionKey.OP_READ | (request.hasRemaining() ? SelectionKey.OP_WRITE : 0));
                    selector.select(_ -> {}, Math.max(1, end.remaining().toMillis()));
                }
            }
            throw new IOException("HAProxy does not respond");
        }
    }

    /// Runs a command of the runtime API, and verifies the response.
    ///
    /// @param successes the strings of which a successful response contains at least one; without any, a
    ///     successful response is empty
    /// @throws IOException if HAProxy rejects the command or does not respond
    private void run(String command, String... successes) throws IOException {
        String response = send(command);
        if (successes.length == 0 ? !response.isEmpty() : Stream.of(successes).noneMatch(response::contains)) {
            throw new IOException("HAProxy refused \"%s\": %s"
                    .formatted(command.split("[,\n]", 2)[0], Printable.line(response, 300)));
        }
    }

    /// Returns the HAProxy process that listens on the socket, or empty if no process responds.
    Optional<ProcessHandle> queryProcess() {
        try {
            return PID_LINE.matcher(send("show info"))
                    .results()
                    .findFirst()
                    .flatMap(found -> ProcessHandle.of(Long.parseLong(found.group(1))));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Applies the differences between two layouts to the running HAProxy: certificates, servers and map entries.
    ///
    /// Additions come before removals, so that no request finds a route without a certificate or without tasks.
    ///
    /// @param next the desired layout, with as many backends as `previous`
    /// @param pems the certificates by host name
    void change(HaproxyLayout previous, HaproxyLayout next, Map<String, String> pems) throws IOException {
        for (var certificate : next.certificates().entrySet()) {
            String previousDigest = previous.certificates().get(certificate.getKey());
            if (!certificate.getValue().equals(previousDigest)) {
                installCertificate(
                        certificate.getKey(),
                        Objects.requireNonNull(pems.get(certificate.getKey())),
                        previousDigest == null);
            }
        }

        Set<HaproxyLayout.Server> obsoleteServers = previous.servers();
        Set<HaproxyLayout.Server> desiredServers = next.servers();
        for (HaproxyLayout.Server server : desiredServers) {
            if (!obsoleteServers.remove(server)) {
                add(server);
            }
        }
        changeMaps(previous, next);
        for (HaproxyLayout.Server server : obsoleteServers) {
            for (var protocol : HaproxyFiles.PROTOCOLS) {
                run("disable server " + qualifiedServerName(protocol, server));
            }
        }
        for (String host : previous.certificates().keySet()) {
            if (!next.certificates().containsKey(host)) {
                run(
                        "del ssl crt-list certificates.list "
                                + files.certificate(host).getFileName(),
                        "deleted");
                run("del ssl cert " + files.certificate(host).getFileName(), "deleted");
            }
        }
    }

    /// Adds, updates and deletes the entries of HAProxy's maps that differ between two configurations.
    ///
    /// Longer URL paths are added first and deleted last. Otherwise a request could briefly match a shorter path,
    /// and bypass access control.
    private void changeMaps(HaproxyLayout previous, HaproxyLayout next) throws IOException {
        for (String map : HaproxyLayout.MAPS) {
            for (var entry : new TreeMap<>(next.map(map)).reversed().entrySet()) {
                String known = previous.map(map).get(entry.getKey());
                if (!entry.getValue().equals(known)) {
                    run("%s map %s %s %s"
                            .formatted(known == null ? "add" : "set", map, entry.getKey(), entry.getValue()));
                }
            }
        }
        for (String map : HaproxyLayout.MAPS.reversed()) {
            for (String key : new TreeSet<>(previous.map(map).keySet())) {
                if (!next.map(map).containsKey(key)) {
                    run("del map %s %s".formatted(map, key));
                }
            }
        }
    }

    /// Stores in HAProxy's `contact.map` whether this node is partitioned from the swarm, for the readiness probe.
    ///
    /// @param leaderLeaseEnd the time until which HAProxy reports to other nodes that this node has a leader
    void updateContactState(boolean isCutOff, Instant leaderLeaseEnd) throws IOException {
        run("set map contact.map cut-off %s; set map contact.map led-until %s"
                .formatted(isCutOff, leaderLeaseEnd.getEpochSecond()));
    }

    /// Loads or replaces a host's certificate in the running HAProxy, without a reload.
    private void installCertificate(String host, String pem, boolean isNew) throws IOException {
        Path file = files.certificate(host).getFileName();
        if (isNew) {
            run("new ssl cert " + file, "New empty");
        }
        run("set ssl cert %s <<\n%s\n".formatted(file, pem.strip()), "Transaction");
        run("commit ssl cert " + file, "Success!");
        if (isNew) {
            run(
                    "add ssl crt-list certificates.list <<\n%s\n".formatted(files.formatCertificateListLine(host)),
                    "Success!");
        }
    }

    /// Registers and enables a backend server in the running HAProxy, for HTTP/1.1 and gRPC.
    private void add(HaproxyLayout.Server server) throws IOException {
        for (var protocol : HaproxyFiles.PROTOCOLS) {
            // The disabled server of a previous task with this address may still exist.
            run(
                    "add server %s/%s".formatted(protocol.backendName(server.backend()), protocol.formatServer(server)),
                    "New server registered",
                    "Already exists");
            run("enable server " + qualifiedServerName(protocol, server));
        }
    }

    /// Returns `BACKEND/SERVER`, as the runtime API names a server.
    private static String qualifiedServerName(HaproxyFiles.Protocol protocol, HaproxyLayout.Server server) {
        return protocol.backendName(server.backend()) + "/" + server.name();
    }

    /// Returns whether a backend server is handling a request or has an open WebSocket.
    boolean isBusy(HaproxyLayout.Server server) throws IOException {
        for (var protocol : HaproxyFiles.PROTOCOLS) {
            String backend = protocol.backendName(server.backend());
            String prefix = backend + "," + server.name() + ",";
            if (send("show stat %s 4 -1".formatted(backend))
                    .lines()
                    .anyMatch(line ->
                            line.startsWith(prefix) && !line.split(",", -1)[OPEN_REQUESTS_COLUMN].equals("0"))) {
                return true;
            }
        }
        return false;
    }

    /// The request counters of a backend.
    ///
    /// @param open the number of requests in flight
    /// @param total the number of requests since the HAProxy process started
    record RequestCounts(int open, long total) {
        RequestCounts plus(RequestCounts other) {
            return new RequestCounts(open + other.open, total + other.total);
        }
    }

    /// Returns the request counters of the given backends by backend number, with HTTP/1.1 and gRPC added up.
    ///
    /// @throws IOException if HAProxy does not respond or lacks a backend
    Map<Integer, RequestCounts> queryRequestCounts(List<Integer> backends) throws IOException {
        Map<Integer, RequestCounts> counts = new HashMap<>();
        for (List<Integer> chunk : backends.stream()
                .gather(Gatherers.windowFixed(BACKENDS_PER_QUERY_MAX))
                .toList()) {
            Map<String, Integer> numbers = new HashMap<>();
            chunk.forEach(number ->
                    HaproxyFiles.PROTOCOLS.forEach(protocol -> numbers.put(protocol.backendName(number), number)));
            String response = send(numbers.keySet().stream()
                    .map("show stat %s 2 -1"::formatted)
                    .collect(Collectors.joining(";")));
            response.lines()
                    .map(line -> line.split(",", TOTAL_COLUMN + 2))
                    .filter(columns -> columns.length > TOTAL_COLUMN + 1 && numbers.containsKey(columns[0]))
                    .forEach(columns -> counts.merge(
                            numbers.get(columns[0]),
                            new RequestCounts(
                                    Integer.parseInt(columns[OPEN_REQUESTS_COLUMN]),
                                    Long.parseLong(columns[TOTAL_COLUMN])),
                            RequestCounts::plus));
        }
        if (counts.size() < backends.size()) {
            throw new IOException("HAProxy lacks a backend");
        }
        return counts;
    }

    /// Tries to delete a disabled server from HAProxy.
    ///
    /// @return true if the server no longer exists; false while the server still has connections, even idle
    ///     connections
    boolean delete(HaproxyLayout.Server server) throws IOException {
        boolean isGone = true;
        for (var protocol : HaproxyFiles.PROTOCOLS) {
            String response = send("del server " + qualifiedServerName(protocol, server));
            isGone &= response.contains("Server deleted") || response.contains("No such server");
        }
        return isGone;
    }
}
