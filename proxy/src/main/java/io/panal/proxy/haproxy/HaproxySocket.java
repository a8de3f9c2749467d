package io.panal.proxy.haproxy;

import io.panal.core.text.Printable;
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

/// Changes a running HAProxy through its runtime API (management guide 2.6, section 9.3).
///
/// HAProxy has no status codes, so each command names the answer that means success.
record HaproxySocket(HaproxyFiles files, Duration timeout) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern PID_LINE = Pattern.compile("(?m)^Pid: ([0-9]{1,9})$");

    /// The columns `scur` and `stot` of `show stat`.
    private static final int OPEN_REQUESTS_COLUMN = 4;

    private static final int TOTAL_COLUMN = 7;

    /// A line of commands must fit into one buffer.
    private static final int BACKENDS_PER_QUERY_MAX = 100;

    HaproxySocket(HaproxyFiles files) {
        this(files, TIMEOUT);
    }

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

    /// @param successes any of them is a part of a good answer; without any, a good answer is empty
    private void run(String command, String... successes) throws IOException {
        String response = send(command);
        if (successes.length == 0 ? !response.isEmpty() : Stream.of(successes).noneMatch(response::contains)) {
            throw new IOException("HAProxy refused \"%s\": %s"
                    .formatted(command.split("[,\n]", 2)[0], Printable.line(response, 300)));
        }
    }

    /// The process that listens on the socket; empty if none answers.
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

    /// Adds before it removes, so that no request finds a route without its certificate or its tasks.
    ///
    /// @param next has as many backends as `previous`
    /// @param pems the certificates by host name
    void change(HaproxyLayout previous, HaproxyLayout next, Map<String, String> pems) throws IOException {
        for (var certificate : next.certificates().entrySet()) {
            String previousDigest = previous.certificates().get(certificate.getKey());
            if (!certificate.getValue().equals(previousDigest)) {
                installCertificate(certificate.getKey(), Objects.requireNonNull(pems.get(certificate.getKey())), previousDigest == null);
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

    /// A guarded path comes before a shorter one and goes after it, so that the shorter never gets its requests.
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

    /// @param leaderLeaseEnd until when HAProxy tells other nodes that this one has a leader
    void updateContactState(boolean isCutOff, Instant leaderLeaseEnd) throws IOException {
        run("set map contact.map cut-off %s; set map contact.map led-until %s"
                .formatted(isCutOff, leaderLeaseEnd.getEpochSecond()));
    }

    private void installCertificate(String host, String pem, boolean isNew) throws IOException {
        Path file = files.certificate(host).getFileName();
        if (isNew) {
            run("new ssl cert " + file, "New empty");
        }
        run("set ssl cert %s <<\n%s\n".formatted(file, pem.strip()), "Transaction");
        run("commit ssl cert " + file, "Success!");
        if (isNew) {
            run("add ssl crt-list certificates.list <<\n%s\n".formatted(files.formatCertificateListLine(host)), "Success!");
        }
    }

    private void add(HaproxyLayout.Server server) throws IOException {
        for (var protocol : HaproxyFiles.PROTOCOLS) {
            // A former task with this address may still be there, disabled.
            run(
                    "add server %s/%s".formatted(protocol.backendName(server.backend()), protocol.formatServer(server)),
                    "New server registered",
                    "Already exists");
            run("enable server " + qualifiedServerName(protocol, server));
        }
    }

    private static String qualifiedServerName(HaproxyFiles.Protocol protocol, HaproxyLayout.Server server) {
        return protocol.backendName(server.backend()) + "/" + server.name();
    }

    /// Whether a server is answering a request, or has a WebSocket.
    boolean isBusy(HaproxyLayout.Server server) throws IOException {
        for (var protocol : HaproxyFiles.PROTOCOLS) {
            String backend = protocol.backendName(server.backend());
            String prefix = backend + "," + server.name() + ",";
            if (send("show stat %s 4 -1".formatted(backend))
                    .lines()
                    .anyMatch(line -> line.startsWith(prefix) && !line.split(",", -1)[OPEN_REQUESTS_COLUMN].equals("0"))) {
                return true;
            }
        }
        return false;
    }

    /// @param total since this process has started
    record RequestCounts(int open, long total) {
        RequestCounts plus(RequestCounts other) {
            return new RequestCounts(open + other.open, total + other.total);
        }
    }

    /// The requests, by the number of each of these backends.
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
                                    Integer.parseInt(columns[OPEN_REQUESTS_COLUMN]), Long.parseLong(columns[TOTAL_COLUMN])),
                            RequestCounts::plus));
        }
        if (counts.size() < backends.size()) {
            throw new IOException("HAProxy lacks a backend");
        }
        return counts;
    }

    /// @return false while the disabled server still has connections, even idle ones
    boolean delete(HaproxyLayout.Server server) throws IOException {
        boolean isGone = true;
        for (var protocol : HaproxyFiles.PROTOCOLS) {
            String response = send("del server " + qualifiedServerName(protocol, server));
            isGone &= response.contains("Server deleted") || response.contains("No such server");
        }
        return isGone;
    }
}
