package io.panal.proxy.haproxy;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.Hashes;
import io.panal.api.model.Route;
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

/// Reconciles this host's HAProxy process with the desired [Sites], through the runtime API where possible and
/// otherwise by a reload. Not thread-safe.
final class Haproxy {
    private static final System.Logger LOG = System.getLogger(Haproxy.class.getName());

    /// Matches PEM text that is safe to send to HAProxy's socket. A blank line or a semicolon would end the
    /// certificate there, and inject a command.
    private static final Pattern PEM = Pattern.compile("(?:[A-Za-z0-9+/= -]++\n)++");

    /// The configuration, map and certificate files from which HAProxy starts.
    private final HaproxyFiles files;
    /// The client for HAProxy's runtime API.
    private final HaproxySocket socket;
    private final HaproxyProcess process;
    /// Verifies HTTP Basic credentials on HAProxy's behalf.
    private final PasswordChecker passwords;
    /// Counts the proxied requests per service, for autoscaling.
    private final RequestCounter counter;

    /// The configuration that the HAProxy process has loaded, or had loaded before exiting; empty if unknown.
    private Optional<HaproxyLayout> layout;

    /// Records whether HAProxy is known to run this release's configuration, which an adopted process may not.
    private boolean hasCurrentFiles;

    /// The certificates whose files have been written, by host name.
    private final Map<String, WrittenCertificate> writtenCertificates = new HashMap<>();

    /// The PEM of each certificate that HAProxy cannot load, by host name. These certificates are left out, so
    /// that the other routes keep working.
    private final Map<String, String> rejectedCertificates = new TreeMap<>();

    /// The disabled backend servers that cannot be deleted yet because connections are still open.
    private final Set<HaproxyLayout.Server> drainingServers = new LinkedHashSet<>();

    /// The content and the hash of a certificate file, cached so that an unchanged file is not written again.
    private record WrittenCertificate(String pem, String digest) {}

    /// Creates the reconciler, and adopts the HAProxy process and the layout that a previous daemon has left, if
    /// any.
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

    /// Returns the backends, maps and certificates that HAProxy has loaded; an empty layout if unknown.
    HaproxyLayout layout() {
        return layout.orElse(HaproxyLayout.NONE);
    }

    List<String> hostsWithRejectedCertificates() {
        return List.copyOf(rejectedCertificates.keySet());
    }

    /// Starts HAProxy with the last known configuration if the process is not running.
    ///
    /// Used until the leader has sent the desired routes, as after a restart without a leader.
    void restartWithLastLayout() throws IOException, InterruptedException {
        if (layout.isPresent() && !process.isRunning()) {
            start(layout.get());
        }
    }

    /// Makes HAProxy serve the desired routes, or stops HAProxy if there are no routes. A certificate that HAProxy
    /// rejects is logged and left out.
    ///
    /// @return the backend servers that get no more requests from now on
    /// @throws IOException if the routes cannot be applied, with a message for the user
    Set<HaproxyLayout.Server> reconcile(Sites desired) throws IOException, InterruptedException {
        if (desired.routes().isEmpty()) {
            remove();
            return Set.of();
        }
        files.createDirectories();
        rejectedCertificates
                .entrySet()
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

    /// Applies the desired routes and all of their certificates, at runtime if possible and otherwise by starting
    /// a new HAProxy process.
    ///
    /// @return the backend servers that were removed
    private Set<HaproxyLayout.Server> applySites(Sites desired) throws IOException, InterruptedException {
        Optional<HaproxyLayout> previous = layout.isPresent() && process.isRunning() ? layout : Optional.empty();
        HaproxyLayout next = layout().withSites(desired, writeCertificates(desired.certificates()), Instant.now());
        // Requests that began under the previous rules are still in flight.
        Map<String, List<String>> oldAndNewPasswords = new HashMap<>(layout().passwords());
        oldAndNewPasswords.putAll(next.passwords());
        passwords.serve(oldAndNewPasswords);
        // Update the counter before HAProxy, so that no report of a waiting request is missed.
        counter.updateLayout(previous.isPresent() ? next : HaproxyLayout.NONE, process.hasPredecessors());
        hasCurrentFiles = hasCurrentFiles || (previous.isPresent() && files.areCurrent(previous.get()));
        if (hasCurrentFiles && previous.equals(Optional.of(next))) {
            return Set.of();
        }
        layout = Optional.empty();
        files.deleteLayout();
        Set<HaproxyLayout.Server> present = next.servers();
        Set<HaproxyLayout.Server> removedServers =
                previous.orElse(HaproxyLayout.NONE).servers();
        removedServers.removeAll(present);
        if (hasCurrentFiles
                && previous.isPresent()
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
        hasCurrentFiles = true;
        layout = Optional.of(next);
        files.writeLayout(next);
        counter.updateLayout(next, process.hasPredecessors());
        return removedServers;
    }

    /// Tries to apply the next layout through HAProxy's runtime API, without a reload.
    ///
    /// @return false if HAProxy rejected a command; a reload then applies all changes
    private boolean tryChangeAtRuntime(HaproxyLayout previous, HaproxyLayout next, Sites desired)
            throws InterruptedException {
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

    /// Writes the configuration files, and starts or reloads HAProxy.
    private void start(HaproxyLayout next) throws IOException, InterruptedException {
        files.write(next);
        process.start();
        drainingServers.clear();
        LOG.log(INFO, () -> "HAProxy started names=" + next.certificates().size());
    }

    /// Writes the files of new and changed certificates, and deletes the files that are no longer needed.
    ///
    /// @param desired the PEM text by host name
    /// @return the digest of each certificate, by host name
    /// @throws IllegalArgumentException if a certificate is not PEM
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

    /// Returns whether a removed backend server is still handling a request, of the current HAProxy process or of
    /// a process from before a reload.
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

    /// Returns whether this host has a TCP connection to the backend server, even an idle connection.
    ///
    /// HAProxy processes from before a reload cannot be queried, so their requests show only in the kernel's
    /// socket table.
    private static boolean isConnected(HaproxyLayout.Server server) {
        try (TcpSockets sockets = TcpSockets.open(NetworkNamespace.ofProcess())) {
            return sockets.isConnectedTo(server.socketAddress());
        } catch (IOException _) {
            // Assume a connection, so the drain lasts until the timeout.
            return true;
        }
    }

    /// Does the periodic upkeep: detects a hung HAProxy, restarts the helper sockets and the log appender if
    /// needed, limits the message file, and deletes the disabled servers whose connections have ended.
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

    /// Reloads HAProxy if its program or a library was replaced, as by a security update. The previous process
    /// finishes its connections, and keeps serving if the new process does not start.
    void applyUpgrade() throws InterruptedException {
        if (layout.isPresent()) {
            HaproxyLayout loaded = layout.get();
            process.reloadIfReplaced(() -> {
                start(loaded);
                counter.updateLayout(loaded, process.hasPredecessors());
            });
        }
    }

    /// Returns whether HAProxy failed to respond to the last liveness check.
    boolean isUnresponsive() {
        return process.isUnresponsive();
    }

    /// Stops the daemon's request counter and password checker, and leaves HAProxy running.
    void detach() {
        counter.stop();
        passwords.stop();
    }

    /// Kills HAProxy, which closes all client connections, and deletes HAProxy's directory with the private keys.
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
