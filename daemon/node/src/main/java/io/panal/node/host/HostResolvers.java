package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.ResolverFile;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.ResolvConf;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Optional;

/// Passes the host's DNS settings on to containers, also when DHCP, a VPN or an administrator changes them.
///
/// @param configured the settings of `daemon.json`, which replace the host's
/// @param merged the file from which containers and the embedded DNS server take their defaults; the host's own
///     if nothing is configured
public record HostResolvers(NamesPlan configured, Path merged) {
    private static final System.Logger LOG = System.getLogger(HostResolvers.class.getName());
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /// Writes the merged file, unless that is the host's own.
    public void writeMerged() throws IOException {
        if (!merged.equals(ResolvConf.HOST_FILE)) {
            Path draft = merged.resolveSibling(merged.getFileName() + ".new");
            Files.writeString(draft, ResolverFile.merge(configured, ResolvConf.read(ResolvConf.HOST_FILE)));
            Files.move(draft, merged, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /// Starts the thread that updates the running containers, now and after each change of the host's file. An
    /// interrupt ends the thread.
    public Thread watch(Containers containers) {
        return LastingThreads.virtual("host-resolvers").start(() -> {
            Optional<ResolvConf> applied = Optional.empty();
            try {
                while (true) {
                    Optional<ResolvConf> current = Optional.of(ResolvConf.read(ResolvConf.HOST_FILE));
                    if (!current.equals(applied)) {
                        apply(containers);
                        applied = current;
                    }
                    Thread.sleep(CHECK_INTERVAL);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /// Updates the merged file and the running containers. Another container is updated when it starts.
    private void apply(Containers containers) {
        try {
            writeMerged();
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "containers keep the host's previous DNS settings reason=" + failed);
        }
        for (Container container : containers.list()) {
            try {
                if (container.state().isRunning()) {
                    containers.refreshResolvers(container.id());
                }
            } catch (IOException failed) {
                LOG.log(
                        Level.WARNING,
                        () -> "container keeps its previous DNS settings id=%s reason=%s"
                                .formatted(container.id(), failed.getMessage()));
            }
        }
    }
}
