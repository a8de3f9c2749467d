package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.Hashes;
import io.panal.api.model.Cluster;
import io.panal.consensus.identity.CertificateFiles;
import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.Identity;
import io.panal.core.store.View;
import io.panal.kernel.system.LastingThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// Keeps a manager's keys on disk encrypted with the swarm's current unlock key, or in plain text while autolock
/// is off.
public final class Autolock implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Autolock.class.getName());
    /// The longest wait to catch up with the leader's state before reading the unlock key.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// The pause after a failure to reach the leader or to re-encrypt the key files.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// The local manager, which supplies the unlock key and the Raft log to encrypt.
    private final ManagerRole manager;
    /// The key files on disk that the unlock key encrypts.
    private final CertificateFiles files;
    /// This node's TLS certificate and key, which are rewritten when the unlock key changes.
    private final Identity identity;
    /// Requests a new certificate and key when autolock is enabled, because the old key was stored unencrypted.
    private final Runnable renew;
    /// Wakes the re-encryption thread when the swarm's unlock key changes.
    private final Semaphore changes = new Semaphore(1);
    /// Cancels the subscription to changes of the cluster state.
    private final Runnable unwatch;
    /// Re-encrypts the keys on disk in the background.
    private final Thread thread = LastingThreads.virtual("key-lock").unstarted(this::run);

    /// Starts a thread that re-encrypts the keys whenever the swarm's unlock key changes.
    ///
    /// @param renew the callback that requests a new certificate with a new key; must not block
    public Autolock(ManagerRole manager, CertificateFiles files, Identity identity, Runnable renew) {
        this.manager = manager;
        this.files = files;
        this.identity = identity;
        this.renew = renew;
        unwatch = manager.state().watch((before, _, after) -> {
            if (!unlockKey(before).equals(unlockKey(after))) {
                changes.release();
            }
        });
        thread.start();
    }

    /// Returns the key for `docker swarm unlock`; empty while autolock is off.
    private static Optional<String> unlockKey(View view) {
        return view.cluster().flatMap(Cluster::unlockKey);
    }

    /// Re-encrypts the keys on disk after each change of the unlock key, with retries, until interrupted.
    private void run() {
        try {
            while (true) {
                changes.acquire();
                int _ = changes.drainPermits();
                // A restarted manager replays the log from the beginning, and would see previous unlock keys.
                while (!manager.catchUp(TIMEOUT)) {
                    Thread.sleep(RETRY_DELAY);
                }
                if (!applyUnlockKey()) {
                    Thread.sleep(RETRY_DELAY);
                    changes.release();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Re-encrypts the keys on disk and rotates the log's encryption key, if the unlock key has changed.
    ///
    /// @return false if a retry is needed
    private synchronized boolean applyUnlockKey() {
        if (Thread.currentThread().isInterrupted() || manager.view().cluster().isEmpty()) {
            return true;
        }
        try {
            Optional<EncryptionKey> key = unlockKey(manager.view()).flatMap(EncryptionKey::ofUnlockKey);
            if (!files.isLockedWith(key)) {
                boolean isFirst = files.isLockedWith(Optional.empty());
                EncryptionKey next = EncryptionKey.generate();
                manager.consensus().rotateDiskKey(next, () -> files.lockWith(key, next, identity.credentials()));
                LOG.log(INFO, () -> "keys on disk " + (key.isPresent() ? "locked" : "open"));
                if (isFirst) {
                    // The certificate's key was on disk in plain text too.
                    renew.run();
                }
            }
            manager.consensus()
                    .requestKeyRotation(key.map(Autolock::fingerprint).orElse(0L));
            return true;
        } catch (IOException failed) {
            LOG.log(WARNING, "could not encrypt the keys on disk with the new unlock key; trying again", failed);
            return false;
        }
    }

    /// Returns a 64-bit hash that identifies an unlock key without revealing the key.
    private static long fingerprint(EncryptionKey key) {
        byte[] digest = Hashes.sha256().digest(key.toBytes());
        return ByteBuffer.wrap(digest).getLong();
    }

    /// Stops re-encrypting the manager's key files when the swarm's unlock key changes. Waits for a rewrite in
    /// progress, so the files do not change afterwards.
    @Override
    public synchronized void close() {
        unwatch.run();
        thread.interrupt();
    }
}
