package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.HealthPlan;
import io.panal.containers.plan.HostFiles;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.Capabilities;
import io.panal.containers.specification.HostFeatures;
import io.panal.containers.specification.InitProgram;
import io.panal.containers.specification.RuntimeProcess;
import io.panal.containers.specification.RuntimeSpecification;
import io.panal.containers.specification.VolumeMounts;
import io.panal.containers.store.Accounts;
import io.panal.containers.store.Containerd;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.ImageDocuments;
import io.panal.containers.store.LayerFiles;
import io.panal.containers.store.StoredImage;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Creates containers from plans: the record in containerd, the files on the host and the writable layer.
final class ContainerCreator {
    private static final System.Logger LOG = System.getLogger(ContainerCreator.class.getName());

    private final ContainersSettings settings;
    /// The host's kernel features and capabilities, which shape the OCI runtime specification.
    private final HostFeatures host;
    /// Reads files in an image's layers, such as the user accounts.
    private final LayerFiles layers;
    /// Stores the containers' metadata in containerd.
    private final ContainerRecords records;
    /// Creates and removes the containers' writable layers.
    private final ContainerTasks tasks;
    /// Executes the starts, stops and removals of the created containers.
    private final Lifecycle lifecycle;
    /// Reads the containers' stdout and stderr.
    private final StreamPump pump;
    /// Mounts a new container's volumes, so that the image's files can be copied in.
    private final VolumeMounts volumes;

    ContainerCreator(
            Containerd containerd,
            ContainersSettings settings,
            HostFeatures host,
            ContainerRecords records,
            Lifecycle lifecycle,
            StreamPump pump,
            VolumeMounts volumes) {
        this.settings = settings;
        this.host = host;
        this.layers = new LayerFiles(containerd);
        this.records = records;
        this.tasks = lifecycle.tasks;
        this.lifecycle = lifecycle;
        this.pump = pump;
        this.volumes = volumes;
    }

    /// Creates a container without starting a process: host files, containerd record, writable layer and initial
    /// volume contents. Cleans up on failure.
    TrackedContainer create(ContainerPlan requested, StoredImage image) throws IOException {
        var labels = new TreeMap<String, String>(image.configuration().labels());
        labels.putAll(requested.labels());
        var plan = requested
                .withHost(requested.host().withHealthCheck(effectiveHealthCheck(requested, image.configuration())))
                .withLabels(labels);
        VolumeMounts.requireResponsiveMounts(plan);
        var mistake = runOffCarrierThread(plan, () -> RuntimeSpecification.findMountError(plan));
        if (mistake.isPresent()) {
            throw ContainersException.invalid(mistake.get());
        }
        var chain = ImageDocuments.chainIds(image.configuration().layers());
        var top = chain.isEmpty() ? "" : chain.getLast();
        var directory = settings.directory(plan.id());
        var process = process(plan, image.configuration().process(), layers.accounts(top));
        var leftovers = new Leftovers(settings);
        leftovers.beginCreation(plan.id());
        try {
            Files.createDirectories(directory);
            HostFiles.write(directory, plan.host(), settings.defaults().resolvers());
            var specification = new RuntimeSpecification(plan, process, host, directory, settings.cgroup(plan)).json();
            var kept = new ContainerRecords.StoredPlan(plan, image.digest());
            var createdAt = records.create(kept, specification);
            var mounts = tasks.prepareLayer(plan.id(), top);
            WritableLayer writable = RootFiles.writable(mounts.getFirst());
            writable.ensureDevDirectory();
            VolumeCopy.Layers files = () -> top.isEmpty() ? List.of() : layers.layers(top);
            boolean _ = runOffCarrierThread(plan, () -> {
                VolumeCopy.populate(plan, files, volumes, directory);
                for (MountPlan.Volume part :
                        VolumeCopy.partsFor(image.configuration().volumes(), plan)) {
                    VolumeCopy.createPart(part, files, volumes, directory);
                }
                return true;
            });
            CollectorFile.write(directory, plan, image.digest(), createdAt);
            writable.flushDirectories();
            leftovers.finishCreation(plan.id());
            var container = track(new ContainerRecords.LoadedRecord(kept, createdAt));
            container.cacheMounts(mounts);
            return container;
        } catch (IOException failed) {
            records.delete(plan.id());
            leftovers.delete(plan.id());
            throw failed;
        }
    }

    /// Deletes the containers that a previous daemon left half-created, possibly without the writable layer or a
    /// volume's files. [Leftovers#sweep] then deletes the directories.
    void undoUnfinished() throws IOException {
        for (String id : new Leftovers(settings).unfinishedCreations()) {
            try {
                records.delete(id);
                tasks.removeLayer(id);
            } catch (ContainersException failed) {
                // The daemon must start on a full disk too.
                LOG.log(
                        Level.WARNING,
                        () -> "cannot remove a half-created container id=%s reason=%s".formatted(id, failed.text()));
            }
        }
    }

    /// Runs work on a platform thread if the plan has mounts, because an unresponsive network mount would block
    /// one of the few carriers of virtual threads.
    private static <T> T runOffCarrierThread(ContainerPlan plan, NetworkNamespace.NamespaceAction<T> work)
            throws IOException {
        return plan.mounts().isEmpty() ? work.run() : SingleUseThread.run(work);
    }

    /// Merges the container's health check over the image's `HEALTHCHECK`; empty if absent or disabled.
    private static Optional<HealthPlan> effectiveHealthCheck(ContainerPlan plan, ImageConfiguration image) {
        return plan.host()
                .health()
                .map(check -> check.withFallback(image.health().orElse(HealthPlan.OF_IMAGE)))
                .or(image::health)
                .filter(HealthPlan::isEnabled);
    }

    /// Creates this daemon's in-memory object for an existing container record.
    TrackedContainer track(ContainerRecords.LoadedRecord found) throws IOException {
        var plan = found.kept().plan();
        var directory = settings.directory(plan.id());
        Files.createDirectories(directory);
        return new TrackedContainer(
                found, directory, new ContainerOutput(pump, directory, plan, lifecycle.forwarders), lifecycle);
    }

    /// Builds the OCI settings of the container's main process, with the image's command, environment, directory
    /// and user as defaults.
    private RuntimeProcess process(ContainerPlan plan, ImageConfiguration.ImageProcess image, Accounts accounts)
            throws ContainersException {
        var requested = plan.process();
        var security = plan.host().security();
        return new RuntimeProcess(
                arguments(plan, image),
                RuntimeProcess.environment(
                        plan.host().names().hostname(),
                        requested.terminal(),
                        RuntimeProcess.environmentLayers(requested.environment(), image.environment())),
                requested.directory().orElse(image.directory().isEmpty() ? "/" : image.directory()),
                accounts.resolve(requested.user().orElse(image.user()), security.groups()),
                Capabilities.of(security, host.capabilities()),
                plan.host().limits().ulimits(),
                requested.terminal(),
                security.noNewPrivileges(),
                requested.terminalSize());
    }

    /// Returns the container's full command line, prefixed with the init program for `--init`.
    private static List<String> arguments(ContainerPlan plan, ImageConfiguration.ImageProcess image)
            throws ContainersException {
        var arguments = RuntimeProcess.arguments(plan.process(), image);
        if (!plan.host().init()) {
            return arguments;
        }
        if (InitProgram.find().isEmpty()) {
            throw ContainersException.invalid(
                    "no init program on this host; install one, on Debian: apt-get install tini");
        }
        return Stream.concat(Stream.of(InitProgram.CONTAINER_PATH, "--"), arguments.stream())
                .toList();
    }
}
