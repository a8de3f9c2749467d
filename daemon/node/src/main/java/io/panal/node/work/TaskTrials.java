package io.panal.node.work;

import io.panal.api.host.CreateContainer;
import io.panal.api.model.ContainerSpec;
import io.panal.containers.images.ImageSource;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.Volumes;
import io.panal.core.access.Stacks;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.TaskImage;
import io.panal.core.agent.TaskRequests;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.SingleUseThread;
import io.panal.network.task.TrialNetworks;
import io.panal.node.host.ContainerCreation;
import io.panal.node.host.ContainerServices;
import io.panal.volumes.backup.BackupTrials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Runs trial containers to verify backups: the services' containers run as tasks would, but in private networks
/// and on restored data.
public record TaskTrials(ContainerServices host, ImageSource images, TaskDirectories here) implements BackupTrials {
    /// The grace period for stopping a container that verifies a restored backup. The period is long because a
    /// database that has just loaded a dump has much to write.
    private static final Duration STOP_GRACE = Duration.ofMinutes(1);

    /// Prepares private networks for running these services on restored data, to verify a backup.
    @Override
    public OpenTrial open(List<Assignment> services) {
        return new Trial(new TrialNetworks(services));
    }

    /// The containers, networks and secret files that verify a restored backup. All are removed on close.
    private final class Trial implements OpenTrial {
        /// The start of the backup verification, for detecting later writes to volumes.
        private final Instant startedAt = Instant.now();
        /// The IDs of the containers created to verify the backup.
        private final List<String> ids = new ArrayList<>();
        /// The container paths at which a backup test mounts a placeholder volume, because no data was
        /// restored for these paths.
        private final Set<String> substitutedTargets = new TreeSet<>();

        /// The secrets and configs of the containers that verify a backup. If the daemon is killed, the next
        /// daemon clears the directory.
        private final TaskFiles files =
                new TaskFiles(here.run().resolve("backups").resolve(ContainerCreation.newId()));

        /// The private networks of the containers that verify the backup.
        private final TrialNetworks networks;

        Trial(TrialNetworks networks) {
            this.networks = networks;
        }

        @Override
        public String start(Assignment order, Map<String, Path> data) throws IOException, InterruptedException {
            ContainerSpec spec = TaskRequests.container(order);
            String image = images.ensure(TaskImage.of(order));
            CreateContainer task =
                    TaskRequests.of(order, here.node(), here.description().get());
            List<MountPlan> mounts = new ArrayList<>(files.write(order, spec));
            for (ContainerSpec.Mount mount : task.hostConfig().files().mounts()) {
                Path restored = data.get(mount.source());
                if (restored != null) {
                    var volume = new Volumes.Volume(mount.source(), startedAt, Map.of(), Map.of(), restored);
                    mounts.add(Volumes.RequestedVolume.of(mount.source(), mount.volumeOptions())
                            .toMountPlan(volume, mount));
                } else if (!mount.source().isEmpty()) {
                    substitutedTargets.add(mount.target());
                }
            }
            String id = ContainerCreation.newId();
            String hostname = task.config().hostname().isEmpty()
                    ? id.substring(0, 12)
                    : task.config().hostname();
            var prepared = new ContainerCreation.Prepared(
                    id,
                    "%s.trial.%.12s".formatted(order.service().name(), id),
                    new Owner.Trial(
                            order.service().isConfined(),
                            Stacks.of(order.service().labels())),
                    image,
                    Optional.of(new NetworkPlan.Joined(networks.attach(order).toString())),
                    Optional.of(NamesPlan.of(hostname).withHosts(networks.hosts(order, hostname))),
                    mounts);
            // An interrupt must not leave a container that nobody knows.
            ids.add(id);
            boolean _ = SingleUseThread.run(() -> {
                var _ = new ContainerCreation(host).create(TaskRequests.ofTrial(task, data.keySet()), prepared);
                return host.containers().start(id);
            });
            return id;
        }

        @Override
        public List<String> stop() throws IOException {
            List<String> written = new ArrayList<>();
            for (String id : ids) {
                boolean _ = host.containers().stop(id, Optional.empty(), STOP_GRACE);
                for (MountPlan mount : host.containers()
                        .find(id)
                        .map(container -> container.plan().mounts())
                        .orElse(List.of())) {
                    if (mount instanceof MountPlan.Volume volume
                            && substitutedTargets.contains(volume.target())
                            && FileTrees.modifiedAt(Path.of(volume.source())).isAfter(startedAt)) {
                        written.add(volume.target());
                    }
                }
            }
            return written;
        }

        @Override
        public void close() throws IOException {
            boolean _ = SingleUseThread.run(() -> {
                networks.close();
                for (String id : ids) {
                    if (host.containers().find(id).isPresent()) {
                        host.containers().removeWithVolumes(id, true);
                    }
                }
                FileTrees.delete(files.directory());
                return true;
            });
        }
    }
}
