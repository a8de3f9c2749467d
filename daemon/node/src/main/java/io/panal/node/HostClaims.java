package io.panal.node;

import io.panal.kernel.system.Bindings;
import io.panal.kernel.system.KernelVersion;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Optional;

/// Checks that this host can run a daemon, and that no other daemon has its data or its network.
final class HostClaims {
    private static final System.Logger LOG = System.getLogger(Daemon.class.getName());

    private HostClaims() {}

    /// Rejects a kernel or C library that is too old, and logs a warning for an untested kernel.
    static void checkHost() throws IOException {
        KernelVersion kernel = KernelVersion.ofHost();
        Optional<String> refusal = kernel.findRefusal().or(Bindings::findRefusal);
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
        kernel.findWarning().ifPresent(warning -> LOG.log(System.Logger.Level.WARNING, warning));
    }

    /// Takes the data directory's file lock, and fails if another daemon holds the lock.
    static FileLock lockDataRoot(FileChannel channel, Path data) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return lock;
            }
        } catch (OverlappingFileLockException _) {
            throw dataRootInUseError(data);
        }
        throw dataRootInUseError(data);
    }

    /// Claims the host's network namespace for this daemon until the descriptor is closed. Two daemons in the same
    /// namespace would endlessly overwrite each other's kernel rules.
    static OpenDescriptor reserveHostNetwork() throws IOException {
        return NetworkNamespace.reserve("panal-daemon")
                .orElseThrow(
                        () -> new IOException(
                                "another daemon has this host's network: stop it, or give this one a network namespace of its own (ip netns)"));
    }

    private static IOException dataRootInUseError(Path data) {
        return new IOException(
                "another daemon uses %s: stop it, or give this one a --data-root and an --exec-root of its own"
                        .formatted(data));
    }
}
