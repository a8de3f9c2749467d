package io.panal.network.dataplane;

import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.task.Deviations;
import io.panal.network.task.NamespaceCommand;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/// Maintains [Panal's files][FirewalldFile] in firewalld's configuration, and keeps the running firewall in sync
/// with these files.
///
/// firewalld cannot match a packet mark, and since version 2.2 the kernel lets no other program change firewalld's
/// table. Each `firewall-cmd` call takes a third of a second, so changes are made on a background thread.
final class Firewalld {
    /// The name of firewalld's own nftables table.
    static final String TABLE = "firewalld";

    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());
    /// The configuration directory of firewalld, which receives Panal's zone, policy and ipsets.
    private static final Path DIRECTORY = Path.of("/etc/firewalld");

    /// The network namespace in which `firewall-cmd` runs.
    private final NetworkNamespace host;
    /// Serializes the updates of firewalld.
    private final ReentrantLock lock = new ReentrantLock();
    /// Indicates that a background update of firewalld is already waiting for the lock.
    private final AtomicBoolean isReconcilePending = new AtomicBoolean();
    /// The traffic that firewalld must allow; empty while firewalld is not running or may not be changed.
    private volatile Optional<FirewallOpenings> desired = Optional.empty();

    /// The error message of the last update of firewalld; empty after a success.
    private volatile Optional<String> failure = Optional.empty();
    /// The files whose content is known to be active in the running firewall. Guarded by the lock.
    private List<FirewalldFile> applied = List.of();

    Firewalld(NetworkNamespace host) {
        this.host = host;
    }

    /// Sets the traffic that firewalld must allow, without applying the change.
    ///
    /// @return whether a call to [#reconcileAsync] is needed
    boolean setDesired(Optional<FirewallOpenings> next) {
        boolean hasChanged = !desired.equals(next);
        desired = next;
        return next.isPresent() && (hasChanged || failure.isPresent());
    }

    /// Returns the error message of the last update of firewalld, or empty if the update succeeded or firewalld is
    /// not managed.
    Optional<String> failure() {
        return desired.isPresent() ? failure : Optional.empty();
    }

    /// Updates firewalld on a background thread. Requests that arrive during the wait for the lock are coalesced.
    void reconcileAsync() {
        if (isReconcilePending.compareAndSet(false, true)) {
            Thread.ofVirtual()
                    .name("firewalld")
                    .start(() -> reconcile(Deviations.forUpdate(), () -> isReconcilePending.set(false)));
        }
    }

    /// Compares all of Panal's files and the running firewall with the desired state, and blocks until any repairs
    /// are done.
    void examine(Deviations findings) {
        reconcile(findings, () -> applied = List.of());
    }

    /// Brings Panal's firewalld configuration to the desired state. Holds the lock meanwhile, and records a
    /// failure instead of throwing.
    private void reconcile(Deviations findings, Runnable onLocked) {
        lock.lock();
        try {
            onLocked.run();
            Optional<FirewallOpenings> now = desired;
            if (now.isPresent()) {
                reconcileFiles(FirewalldFile.of(now.get()), findings);
            }
            failure = Optional.empty();
        } catch (IOException failed) {
            Optional<String> reason = Optional.of(String.valueOf(failed.getMessage()));
            if (!reason.equals(failure)) {
                LOG.log(Level.WARNING, () -> "could not change firewalld, trying again reason=" + reason.get());
            }
            failure = reason;
            applied = List.of();
        } finally {
            lock.unlock();
        }
    }

    /// Writes Panal's changed firewalld files, and applies the changes to the running firewall, with a reload if
    /// needed.
    private void reconcileFiles(List<FirewalldFile> files, Deviations findings) throws IOException {
        List<FirewalldFile> changed =
                files.stream().filter(file -> !applied.contains(file)).toList();
        for (FirewalldFile file : changed) {
            write(file, findings);
        }
        boolean isLoaded = !applied.isEmpty()
                || splitWords(runFirewallCmd(List.of("--get-policies"))).contains(FirewalldFile.POLICY);
        if (isLoaded) {
            for (FirewalldFile file : changed) {
                reconcileRuntime(file, findings);
            }
        } else if (findings.report("node", "Panal's zone and policy in firewalld", "not loaded", "reloaded")) {
            // Only a reload creates zones, policies and sets.
            String _ = runFirewallCmd(List.of("--reload"));
            LOG.log(Level.INFO, "firewalld reloaded with Panal's zone and policy");
        }
        applied = findings.shouldRepair() ? files : List.of();
    }

    /// Compares a file in `/etc/firewalld` with the desired content, and rewrites the file if repairs are enabled.
    private static void write(FirewalldFile file, Deviations findings) throws IOException {
        Path path = DIRECTORY.resolve(file.kind().directory).resolve(file.name() + ".xml");
        boolean exists = Files.exists(path);
        boolean isRight =
                exists && Files.readString(path, StandardCharsets.ISO_8859_1).equals(file.toXml());
        if (findings.reportUnless(isRight, "node", "file " + path, exists ? "different" : "missing", "Panal's")) {
            new DurableFile(path).write(file.toXml().getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /// Adds and removes items with `firewall-cmd` until the running zone, policy or ipset equals the file.
    private void reconcileRuntime(FirewalldFile file, Deviations findings) throws IOException {
        FirewalldFile.Kind kind = file.kind();
        String object = "--%s=%s".formatted(kind.keyword, file.name());
        String listed = runFirewallCmd(List.of(object, kind.listOption));
        Set<String> running = kind == FirewalldFile.Kind.POLICY
                ? new TreeSet<>(listed.strip().lines().toList())
                : splitWords(listed);
        List<String> additions = new ArrayList<>();
        List<String> removals = new ArrayList<>();
        file.items().keySet().stream()
                .filter(item -> !running.contains(item))
                .forEach(item -> additions.add("--add-%s=%s".formatted(kind.itemKeyword, item)));
        running.stream()
                .filter(item -> !file.items().containsKey(item))
                .forEach(item -> removals.add("--remove-%s=%s".formatted(kind.itemKeyword, item)));
        String found = "%d missing, %d added".formatted(additions.size(), removals.size());
        String what = "firewalld's %s %s".formatted(kind.keyword, file.name());
        if (findings.reportUnless(additions.isEmpty() && removals.isEmpty(), "node", what, found, "as in its file")) {
            // One call cannot both add and remove entries.
            for (List<String> changes : List.of(additions, removals)) {
                if (!changes.isEmpty()) {
                    changes.addFirst(object);
                    String _ = runFirewallCmd(changes);
                }
            }
        }
    }

    private static Set<String> splitWords(String text) {
        return text.isBlank() ? Set.of() : new TreeSet<>(List.of(text.strip().split("\\s+", -1)));
    }

    private String runFirewallCmd(List<String> arguments) throws IOException {
        List<String> words = new ArrayList<>(arguments);
        words.addFirst("firewall-cmd");
        return NamespaceCommand.run(host, words);
    }
}
