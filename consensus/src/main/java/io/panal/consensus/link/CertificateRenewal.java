package io.panal.consensus.link;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.Credentials;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Renews a node's certificate before it expires and when the node's role has changed.
public final class CertificateRenewal implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CertificateRenewal.class.getName());
    private static final Duration ASK_LIMIT = Duration.ofSeconds(20);
    private static final Duration RETRY_MIN = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofMinutes(5);

    private final Identity identity;
    private final CertificateFiles files;
    private final Supplier<List<String>> managers;
    private final Supplier<Optional<Credentials>> selfIssued;
    private final Consumer<NodeRole> roleChanged;
    private final Thread thread = Thread.ofVirtual().name("renewals").unstarted(this::run);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition asked = lock.newCondition();
    private boolean atOnce;

    /// @param managers `host:port` of all known managers
    /// @param selfIssued  certificate that this node issues itself when it cannot ask a manager
    /// @param roleChanged receives the new role once the new certificate is in use
    public CertificateRenewal(
            Identity identity,
            CertificateFiles files,
            Supplier<List<String>> managers,
            Supplier<Optional<Credentials>> selfIssued,
            Consumer<NodeRole> roleChanged) {
        this.identity = identity;
        this.files = files;
        this.managers = managers;
        this.selfIssued = selfIssued;
        this.roleChanged = roleChanged;
    }

    public CertificateRenewal start() {
        thread.start();
        return this;
    }

    /// Requests a certificate now, because the managers have assigned another role.
    public void atOnce() {
        lock.lock();
        try {
            atOnce = true;
            asked.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        Duration pause = RETRY_MIN;
        try {
            while (true) {
                Instant due = identity.credentials()
                        .renewAt(ThreadLocalRandom.current().nextDouble());
                awaitDue(due);
                while (!renewed()) {
                    Thread.sleep(pause);
                    pause = pause.compareTo(RETRY_MAX) < 0 ? pause.multipliedBy(2) : pause;
                }
                pause = RETRY_MIN;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitDue(Instant due) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Duration left = Duration.between(Instant.now(), due);
            while (!atOnce && left.isPositive()) {
                long _ =
                        asked.awaitNanos(left.compareTo(Duration.ofHours(1)) < 0 ? left.toNanos() : 3_600_000_000_000L);
                left = Duration.between(Instant.now(), due);
            }
            atOnce = false;
        } finally {
            lock.unlock();
        }
    }

    private boolean renewed() throws InterruptedException {
        Optional<Credentials> own = selfIssued.get();
        if (own.isPresent()) {
            return taken(own.get());
        }
        var shuffled = new ArrayList<>(managers.get());
        Collections.shuffle(shuffled);
        for (String manager : shuffled) {
            switch (CertificateRequests.renew(manager, identity, ASK_LIMIT)) {
                case CertificateRequests.Joined.Admitted(Credentials credentials) -> {
                    return taken(credentials);
                }
                case CertificateRequests.Joined.Refused(String why) ->
                    LOG.log(
                            WARNING,
                            () -> "could not renew the certificate manager=%s reason=%s".formatted(manager, why));
                case CertificateRequests.Joined.OtherSwarm _ ->
                    throw new IllegalStateException("a renewal has no token");
                case CertificateRequests.Joined.OtherProgram _ ->
                    LOG.log(WARNING, () -> "another program answers in place of manager=" + manager);
                case CertificateRequests.Joined.Unanswered(String why, boolean _) ->
                    LOG.log(
                            INFO,
                            () -> "could not renew the certificate yet manager=%s reason=%s".formatted(manager, why));
            }
        }
        return false;
    }

    private boolean taken(Credentials credentials) {
        NodeRole before = identity.name().role();
        try {
            files.save(credentials);
        } catch (IOException e) {
            LOG.log(WARNING, () -> "could not save the certificate reason=" + e.getMessage());
            return false;
        }
        identity.replace(credentials);
        NodeRole now = identity.name().role();
        LOG.log(
                INFO,
                () -> "certificate renewed role=%s until=%s"
                        .formatted(now, credentials.certificate().getNotAfter().toInstant()));
        if (now != before) {
            roleChanged.accept(now);
        }
        return true;
    }
}
