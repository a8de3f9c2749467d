package io.panal.proxy.haproxy;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.Hashes;
import io.panal.core.model.Route;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Makes one host's HAProxy match [Sites]. Only one thread may use it.
final class Haproxy {
    private static final System.Logger LOG = System.getLogger(Haproxy.class.getName());

    /// A blank line or a semicolon would end a certificate at HAProxy's socket, and begin a command.
    private static final Pattern PEM = Pattern.compile("(?:[A-Za-z0-9+/= -]++\n)++");

    private final HaproxyFiles files;
    private final HaproxySocket socket;
    private final HaproxyProcess process;
    private final PasswordChecker passwords;
    private final RequestCounter counter;

    /// What the process has, or had when it ended; empty if that is unknown.
    private Optional<HaproxyLayout> layout;

    /// The certificates whose files are written, by host name.
    private final Map<String, WrittenCertificate> writtenCertificates = new HashMap<>();

    /// The certificates that this HAProxy cannot load. One of them must not close the other routes.
    private final Map<String, String> rejectedCertificates = new TreeMap<>();

    /// Disabled servers that still have connections.
    private final Set<HaproxyLayout.Server> drainingServers = new LinkedHashSet<>();

    private record WrittenCertificate(String pem, String digest) {}

    /// Adopts the process of an earlier daemon.
    Haproxy(HaproxyFiles files, AccessLog log, HaproxyProgram program, RequestCounter counter) {
        this.counter = counter;
        this.files = files;
        this.socket = new HaproxySocket(files);
        this.process = new HaproxyProcess(files, log, program);
        this.passwords = new PasswordChecker(files.passwordSocket());
        this.layout = files.readLayout();
        process.adopt();
    }

    boolean isRunning() {
        return process.isRunning();
    }

    HaproxyLayout layout() {
        return layout.orElse(HaproxyLayout.NONE);
    }

    List<String> hostsWithRejectedCertificates() {
        return List.copyOf(rejectedCertificates.keySet());
    }

    /// Without orders, as after a restart without a leader, starts HAProxy again with what it had.
    void restartWithLastLayout() throws IOException, InterruptedException {
        if (layout.isPresent() && !process.isRunning()) {
            start(layout.get());
        }
    }

    /// @return the servers that get no more requests from now on
    /// @throws IOException with the reason for the user
    Set<HaproxyLayout.Server> reconcile(Sites desired) throws IOException, InterruptedException {
        if (desired.routes().isEmpty()) {
            remove();
            return Set.of();
        }
        files.createDirectories();
        rejectedCertificates.entrySet()
                .removeIf(certificate ->
                        !certificate.getValue().equals(desired.certificates().get(certificate.getKey())));
        while (true) {
            try {
                return applySites(desired.withoutCertificates(rejectedCertificates.keySet()));
            } catch (HaproxyProcess.CertificateRefusedException failed) {
                var certificate = desired.certificates().entrySet().stream()
                        .filter(entry -> files.certificate(entry.getKey()).endsWith(failed.file)
                                && Files.exists(files.certificate(entry.getKey()))
                                && !rejectedCertificates.containsKey(entry.getKey()))
                        .findFirst()
                        .orElseThrow(() -> failed);
                LOG.log(
                        WARNING,
                        () -> "certificate left out host=%s reason=%s"
                                .formatted(certificate.getKey(), failed.getMessage()));
                rejectedCertificates.put(certificate.getKey(), certificate.getValue());
            }
        }
    }

    private Set<HaproxyLayout.Server> applySites(Sites desired) throws IOException, InterruptedException {
        Optional<HaproxyLayout> previous = layout.isPresent() && process.isRunning() ? layout : Optional.empty();
        HaproxyLayout next = layout().withSites(desired, writeCertificates(desired.certificates()), Instant.now());
        // Requests under the former rules are still on their way.
        Map<String, List<String>> oldAndNewPasswords = new HashMap<>(layout().passwords());
        oldAndNewPasswords.putAll(next.passwords());
        passwords.serve(oldAndNewPasswords);
        // Before the change, so that no request waits unheard.
        counter.updateLayout(previous.isPresent() ? next : HaproxyLayout.NONE, process.hasPredecessors());
        if (previous.equals(Optional.of(next))) {
            return Set.of();
        }
        layout = Optional.empty();
        files.deleteLayout();
        Set<HaproxyLayout.Server> present = next.servers();
        Set<HaproxyLayout.Server> removedServers = previous.orElse(HaproxyLayout.NONE).servers();
        removedServers.removeAll(present);
        if (previous.isPresent()
                && previous.get().backends().size() == next.backends().size()
                && previous.get().settings().equals(next.settings())
                && previous.get().hasDefaultCertificate() == next.hasDefaultCertificate()
                && previous.get().hasHostlessRoutes() == next.hasHostlessRoutes()
                && tryChangeAtRuntime(previous.get(), next, desired)) {
            drainingServers.removeAll(present);
            drainingServers.addAll(removedServers);
        } else {
            start(next);
        }
        layout = Optional.of(next);
        files.writeLayout(next);
        counter.updateLayout(next, process.hasPredecessors());
        return removedServers;
    }

    /// @return false if HAProxy has refused a step; a reload does them all
    private boolean tryChangeAtRuntime(HaproxyLayout previous, HaproxyLayout next, Sites desired) throws InterruptedException {
        try {
            socket.change(previous, next, desired.certificates());
            return true;
        } catch (IOException failed) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LOG.log(INFO, () -> "reloading HAProxy reason=" + failed.getMessage());
            return false;
        }
    }

    private void start(HaproxyLayout next) throws IOException, InterruptedException {
        files.write(next);
        process.start();
        drainingServers.clear();
        LOG.log(INFO, () -> "HAProxy started names=" + next.certificates().size());
    }

    /// @return a digest for each host
    private Map<String, String> writeCertificates(Map<String, String> desired) throws IOException {
        Set<String> gone = new HashSet<>(writtenCertificates.keySet());
        layout.ifPresent(known -> gone.addAll(known.certificates().keySet()));
        gone.removeAll(desired.keySet());
        for (String host : gone) {
            Files.deleteIfExists(files.certificate(host));
            writtenCertificates.remove(host);
        }
        Map<String, String> digests = new TreeMap<>();
        for (var certificate : desired.entrySet()) {
            String host = certificate.getKey();
            String pem = certificate.getValue();
            WrittenCertificate known = writtenCertificates.get(host);
            if (known == null || !known.pem().equals(pem) || !Files.exists(files.certificate(host))) {
                Route.requireHost(host);
                if (!PEM.matcher(pem).matches()) {
                    throw new IllegalArgumentException("the certificate of %s is not PEM".formatted(host));
                }
                Files.writeString(files.certificate(host), pem);
                known = new WrittenCertificate(pem, Hashes.hex(pem));
                writtenCertificates.put(host, known);
            }
            digests.put(host, known.digest());
        }
        return digests;
    }

    /// Whether a server that gets no more requests is still answering one.
    boolean isBusy(HaproxyLayout.Server server) {
        try {
            return (drainingServers.contains(server) && socket.isBusy(server))
                    || (process.hasPredecessors()
                            && isConnected(server)
                            && !layout().servers().contains(server));
        } catch (IOException _) {
            return false;
        }
    }

    /// Only the kernel knows the requests of former processes. An idle connection counts too, until it is closed.
    private static boolean isConnected(HaproxyLayout.Server server) {
        try (TcpSockets sockets = TcpSockets.open(NetworkNamespace.ofProcess())) {
            return sockets.isConnectedTo(server.socketAddress());
        } catch (IOException _) {
            // The drain then takes its whole time.
            return true;
        }
    }

    /// Notices a process that hangs, and deletes the disabled servers whose connections have ended.
    void runMaintenance() throws IOException {
        if (layout.isPresent()) {
            passwords.serve(layout.get().passwords());
            counter.updateLayout(layout.get(), process.hasPredecessors());
        }
        process.checkLiveness();
        process.ensureAppender();
        files.limitMessages();
        for (HaproxyLayout.Server server : List.copyOf(drainingServers)) {
            if (socket.delete(server)) {
                drainingServers.remove(server);
            }
        }
    }

    /// Whether it has not answered the last question.
    boolean isUnresponsive() {
        return process.isUnresponsive();
    }

    /// HAProxy goes on without this daemon.
    void detach() {
        counter.stop();
        passwords.stop();
    }

    /// Ends HAProxy with all its connections, and deletes the keys.
    void remove() throws IOException, InterruptedException {
        if (Files.exists(files.directory())) {
            process.stop();
            FileTrees.delete(files.directory());
            LOG.log(INFO, "HAProxy stopped, because there are no routes");
        }
        layout = Optional.empty();
        writtenCertificates.clear();
        rejectedCertificates.clear();
        counter.stop();
        passwords.stop();
        drainingServers.clear();
    }
}
