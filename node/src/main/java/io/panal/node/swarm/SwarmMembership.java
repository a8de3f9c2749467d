package io.panal.node.swarm;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.log.Consensus;
import io.panal.core.codec.Codec;
import io.panal.http.HttpRefusal;
import io.panal.kernel.disk.DurableFile;
import io.panal.node.manager.ManagerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// This node's membership in at most one swarm, and its files on disk.
final class SwarmMembership implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SwarmMembership.class.getName());
    private static final String ALREADY =
            "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one.";

    private final SwarmNode.Host host;
    private final Path directory;
    private final MembershipFile file;
    private final CertificateFiles certificates;
    /// Exists while this node leaves a swarm.
    private final DurableFile leaving;

    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable ActiveMembership inside;
    private volatile Optional<MembershipFile.Details> pending = Optional.empty();
    private volatile Optional<MembershipFile.Details> locked = Optional.empty();
    private volatile Optional<String> unusable = Optional.empty();

    SwarmMembership(SwarmNode.Host host) {
        this.host = host;
        directory = host.data().resolve("swarm");
        file = new MembershipFile(directory.resolve("seat"));
        leaving = new DurableFile(directory.resolve("leaving"));
        certificates = new CertificateFiles(directory.resolve("certificates"));
    }

    SwarmNode.Host host() {
        return host;
    }

    /// An operation that begins or ends a membership; only one runs at a time.
    interface Change<T> {
        T make() throws IOException, InterruptedException;
    }

    <T> T exclusively(Change<T> change) throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            return change.make();
        } finally {
            lock.unlock();
        }
    }

    /// Empty outside a swarm, and until a join has succeeded.
    Optional<ActiveMembership> inside() {
        return Optional.ofNullable(inside);
    }

    /// The membership that this node has asked for, until a manager accepts it.
    Optional<MembershipFile.Details> pending() {
        return pending;
    }

    /// The membership before the restart, until somebody unlocks its keys.
    Optional<MembershipFile.Details> locked() {
        return locked;
    }

    /// Why the saved membership cannot be used, in sentences for a user; empty if it can, or if there is none.
    Optional<String> unusable() {
        return unusable;
    }

    /// Restores the membership of before the restart.
    ///
    /// @return false if the key is wrong
    boolean unlock(EncryptionKey key) throws IOException {
        if (!certificates.unlock(key)) {
            return false;
        }
        restore();
        return true;
    }

    void joinBegins(MembershipFile.Details details) {
        pending = Optional.of(details);
    }

    void joinEnded() {
        pending = Optional.empty();
    }

    void refuseIfJoined() throws HttpRefusal {
        Optional<String> why = unusable;
        if (why.isPresent()) {
            throw new HttpRefusal(503, why.get());
        }
        if (inside != null || pending.isPresent() || locked.isPresent()) {
            throw new HttpRefusal(503, ALREADY);
        }
    }

    /// Creates the membership; starts and saves nothing yet.
    ActiveMembership open(MembershipFile.Details details, Identity identity) throws IOException {
        leaving.remove();
        ActiveMembership entered = new ActiveMembership(host, file, certificates, details, identity);
        inside = entered;
        return entered;
    }

    /// Saves what a restart needs.
    void keep(MembershipFile.Details details, Credentials credentials) throws IOException {
        leaving.remove();
        certificates.save(credentials);
        file.save(details);
    }

    /// The saved membership.
    Optional<MembershipFile.Details> saved() {
        try {
            return file.load();
        } catch (IOException | Codec.Malformed unreadable) {
            LOG.log(WARNING, "could not read the swarm membership reason=" + unreadable.getMessage());
            return Optional.empty();
        }
    }

    /// Restores the membership of before a restart, if there was one. If its files are unusable, changes none of
    /// them, and the node stays outside the swarm until it leaves.
    void restore() throws IOException {
        if (leaving.read().isPresent()) {
            delete();
            removeTraces();
        }
        if (isDockers()) {
            giveUp("""
            %s belongs to Docker, whose swarm Panal cannot continue. Start Panal with another --data-root, or run \
            "docker swarm leave --force", which moves that directory to %s.""".formatted(directory, dockersAside()));
            return;
        }
        try {
            restoreSaved();
        } catch (IOException | Codec.Malformed unreadable) {
            close();
            giveUp("""
            This node cannot read its membership in the swarm: %s. Containers keep running. Restore the directory from \
            a backup and restart the daemon, or run "docker swarm leave --force" here, which removes this node's tasks, \
            and then "docker swarm join".""".formatted(unreadable.getMessage()));
        }
    }

    private void giveUp(String why) {
        locked = Optional.empty();
        unusable = Optional.of(why);
        LOG.log(ERROR, () -> "not in the swarm reason=" + why);
    }

    /// Docker 28.5 writes this file on managers and workers.
    private boolean isDockers() {
        return Files.exists(directory.resolve("docker-state.json")) && !Files.exists(file.path());
    }

    private Path dockersAside() {
        return directory.resolveSibling("swarm-of-docker");
    }

    private void restoreSaved() throws IOException {
        Optional<MembershipFile.Details> details = file.load();
        if (details.isEmpty()) {
            return;
        }
        locked = certificates.isLocked() ? details : Optional.empty();
        if (locked.isPresent()) {
            LOG.log(INFO, "the swarm is locked; unlock it with docker swarm unlock");
            return;
        }
        Credentials credentials = certificates
                .load()
                .orElseThrow(
                        () -> new IOException("a file in %s is missing".formatted(directory.resolve("certificates"))));
        ActiveMembership _ = startSaved(details.get(), new Identity(credentials));
    }

    /// Starts the saved membership.
    ActiveMembership startSaved(MembershipFile.Details details, Identity identity) throws IOException {
        ActiveMembership entered = open(details, identity);
        if (details.manager()) {
            ManagerRole _ = entered.startManager(new ManagerRole.Beginning.Restart());
            entered.announce();
        }
        entered.work();
        return entered;
    }

    /// Ends the membership and removes everything of the swarm from this host. If a crash or failure interrupts
    /// this, the next start completes it.
    void leave() throws IOException {
        if (isDockers()) {
            if (Files.exists(dockersAside())) {
                throw new HttpRefusal(409, "%s exists already: move it away first".formatted(dockersAside()));
            }
            Files.move(directory, dockersAside());
        }
        try {
            leaving.save(new byte[0]);
        } catch (IOException full) {
            LOG.log(
                    WARNING,
                    "could not note the networks to remove; a crash now would leave them behind reason="
                            + full.getMessage());
        }
        delete();
        removeTraces();
    }

    private void removeTraces() throws IOException {
        try {
            host.cleanup().removeAll();
            leaving.remove();
        } catch (IOException failed) {
            LOG.log(
                    WARNING,
                    "could not remove everything of the former swarm; trying again at the daemon's next start",
                    failed);
        }
    }

    /// Ends the membership, if there is one, for a log that is restored. Tasks keep running, and the node's id
    /// stays,
    /// so that a restore that fails can be repeated. The former log and its keys are kept in `swarm-before-TIME`.
    void putAside() throws IOException {
        close();
        if (Consensus.exists(ActiveMembership.raftOf(host))) {
            Path aside = Files.createDirectories(
                    directory.resolveSibling("swarm-before-" + Instant.now().getEpochSecond()));
            for (String name : List.of("certificates", "raft")) {
                Consensus.moveAway(directory.resolve(name), aside.resolve(name));
            }
            Optional<MembershipFile.Details> details = saved();
            if (details.isPresent()) {
                new MembershipFile(aside.resolve("seat")).save(details.get());
            }
        }
        Consensus.erase(ActiveMembership.raftOf(host));
        certificates.remove();
        locked = Optional.empty();
        unusable = Optional.empty();
    }

    /// Ends the membership and deletes its files.
    void delete() throws IOException {
        close();
        locked = Optional.empty();
        Consensus.erase(ActiveMembership.raftOf(host));
        Consensus.erase(ActiveMembership.formerRaftOf(host));
        Consensus.erase(ActiveMembership.damagedRaftOf(host));
        file.remove();
        certificates.remove();
        unusable = Optional.empty();
    }

    /// The files stay for the next start.
    @Override
    public void close() {
        ActiveMembership now = inside;
        inside = null;
        if (now != null) {
            now.close();
        }
    }
}
