package io.panal.node.host;

import io.panal.api.host.HostConfig;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.containers.lifecycle.Attachment;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.OutputReceiver;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.MountTargets;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Runs each `RUN` command of a build in a new container, which is removed after the builder has read the
/// container's files.
public final class BuildCommandRunner implements Build.CommandRunner {
    private static final Logger LOG = System.getLogger(BuildCommandRunner.class.getName());

    /// Matches the mount targets in `/dev` that a deployer may use: shared memory, and a here-document's script.
    private static final Pattern ALLOWED_DEV_TARGET = Pattern.compile("/dev/(shm|pipes/[^./][^/]*)");

    /// Gives access to this host's containers, networks and build caches.
    private final ContainerServices host;
    private final Containers containers;
    /// Creates the container for each `RUN` command.
    private final ContainerCreation creation;
    /// The value of `docker build --network`, used unless a `RUN` command selects a network.
    private final String networkMode;
    /// Allows `RUN` commands to use the host's network if true.
    private final boolean hasHostNetwork;
    /// The resource limits and other settings of the build's containers.
    private final HostConfig options;
    /// Selects the intermediate containers to keep after a `RUN` command.
    private Retention retention = Retention.NONE;
    /// The owner of the cache mounts, which also decides whether the rules for deployers apply.
    private BuildScope scope = BuildScope.HOST;

    /// Selects the intermediate containers that stay after the build command has exited, until the daemon's next
    /// start.
    public enum Retention {
        /// Removes every intermediate container.
        NONE,
        /// Keeps only the container of a failed build command.
        FAILED,
        /// Keeps every intermediate container, as with `--rm=false`.
        ALL
    }

    /// Creates a runner for a build's `RUN` commands. The host's network is allowed only if the network `mode` is
    /// `host`.
    public BuildCommandRunner(ContainerServices host, String mode, HostConfig options) {
        this(host, mode, false, options);
    }

    /// Creates a runner for the commands of one build.
    ///
    /// @param mode the network mode, as in `docker build --network`
    /// @param hasHostNetwork whether a command may use the host's network, as with the mode `host`
    /// @param options the containers' settings, from [BuildOptions]
    public BuildCommandRunner(ContainerServices host, String mode, boolean hasHostNetwork, HostConfig options) {
        this.hasHostNetwork = hasHostNetwork || mode.equals("host");
        this.host = host;
        this.containers = host.containers();
        this.creation = new ContainerCreation(host);
        this.networkMode = mode;
        this.options = options;
    }

    /// Sets which intermediate containers are kept, and returns this runner. Call this method before the first
    /// command.
    public BuildCommandRunner retainContainers(Retention containers) {
        retention = containers;
        return this;
    }

    /// Sets the owner of the build, and returns this runner. Call this method before the first command.
    public BuildCommandRunner runFor(BuildScope owner) {
        scope = owner;
        return this;
    }

    /// Rejects a command that asks for more than a deployer's task may have.
    private static void requireTaskRules(Build.Command command) throws BuildException {
        if (command.network().equals("host")) {
            throw new BuildException("only an administrator's build may use the host's network: remove --network=host");
        }
        for (Build.Mount mount : command.mounts()) {
            boolean isInKernel =
                    mount.target().startsWith("/dev/") || MountTargets.isKernelPath(Path.of(mount.target()));
            if (isInKernel && !ALLOWED_DEV_TARGET.matcher(mount.target()).matches()) {
                throw new BuildException(
                        "only an administrator's build may mount at %s: choose a target outside /dev, /proc and /sys"
                                .formatted(mount.target()));
            }
        }
    }

    @Override
    public boolean keepsContainers() {
        return retention == Retention.ALL;
    }

    @Override
    public <T> T run(Build.Command command, Build.Step step, Build.ResultReader<T> after)
            throws IOException, InterruptedException {
        if (scope.isConfined()) {
            requireTaskRules(command);
        }
        String id = ContainerCreation.newId();
        String shortId = id.substring(0, 12);
        Path secrets = secretsRoot(host).resolve(shortId);
        try (BuildMounts mounts = BuildMounts.of(command.mounts(), host.caches(), secrets, scope);
                var name = creation.reserveName(id)) {
            boolean stays = false;
            try {
                create(id, name.name(), command, mounts.plans());
                step.note(" ---> Running in " + shortId);
                int code = runUntilExit(id, step.output());
                stays = code == 0 ? retention == Retention.ALL : retention != Retention.NONE;
                if (code != 0) {
                    throw new BuildException(
                            "The command '%s' returned a non-zero code: %d"
                                    .formatted(String.join(" ", command.arguments()), code),
                            code);
                }
                T result = after.read(id);
                if (!stays) {
                    step.note(" ---> Removed intermediate container " + shortId);
                }
                return result;
            } finally {
                release(host, id, stays);
            }
        }
    }

    /// Returns the parent of the directories that hold secrets while a build's command runs.
    public static Path secretsRoot(ContainerServices host) {
        return host.caches().root().resolveSibling("build-secrets");
    }

    /// Removes the build containers, incomplete caches and secrets that a killed daemon has left. Call this method
    /// before the first build.
    public static void clearLeftovers(ContainerServices host) {
        for (Container container : host.containers().list()) {
            if (container.plan().origin().owner() instanceof Owner.Build) {
                release(host, container.id(), false);
            }
        }
        try {
            host.caches().clearLeftovers();
            try (DirectoryStream<Path> left = Files.newDirectoryStream(Files.createDirectories(secretsRoot(host)))) {
                for (Path directory : left) {
                    BuildMounts.removeSecrets(directory);
                }
            }
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "could not remove what a build left", failed);
        }
    }

    /// Creates the container for a `RUN` command, attached to the requested network.
    private void create(String id, String name, Build.Command command, List<MountPlan> mounts) throws IOException {
        String requestedNetwork = command.network().isEmpty() ? networkMode : command.network();
        Optional<NetworkPlan> attached = switch (requestedNetwork) {
            case "none" -> Optional.empty();
            case "host" -> {
                // The Dockerfile may be untrusted: the user who builds need not be the author.
                if (!hasHostNetwork) {
                    throw new BuildException(
                            "network.host is not allowed: build with --allow network.host if the Dockerfile may use this host's network");
                }
                yield Optional.empty();
            }
            case "", "default", "bridge", "sandbox" ->
                Optional.of(
                        scope.isConfined()
                                ? host.networks().attachToGateway(id, id.substring(0, 12))
                                : host.networks().attachToDefaultNetwork(id, id.substring(0, 12)));
            default -> Optional.empty();
        };
        ContainerCreation.Created created = creation.create(
                BuildOptions.request(options, command, attached.isPresent() ? "default" : requestedNetwork),
                new ContainerCreation.Prepared(
                        id,
                        name,
                        new Owner.Build(scope.isConfined(), scope.stack()),
                        command.image(),
                        attached,
                        Optional.empty(),
                        mounts));
        if (attached.isEmpty() && !List.of("none", "host").contains(requestedNetwork)) {
            new ContainerStarts(host).connectBuildContainer(created.container());
        }
    }

    /// Starts a container, forwards the output, and returns the exit code.
    private int runUntilExit(String id, OutputReceiver output) throws IOException, InterruptedException {
        try (Attachment attachment = containers.attach(id)) {
            Thread reader = Thread.ofVirtual().name("build-output").start(() -> forward(attachment, output));
            boolean _ = containers.start(id);
            int code = containers.await(id);
            reader.join();
            return code;
        }
    }

    /// Copies a build container's output to the receiver, and only logs a failure.
    private static void forward(Attachment attachment, OutputReceiver output) {
        try {
            attachment.forward(output);
        } catch (IOException failed) {
            LOG.log(Level.DEBUG, "could not send a build step's output", failed);
        }
    }

    /// Removes a build's container and detaches the container's networks. Completes even after an interrupt,
    /// because nothing else would remove the container.
    ///
    /// @param stays whether to keep the container and release only the address
    private static void release(ContainerServices host, String id, boolean stays) {
        try {
            boolean _ = SingleUseThread.run(() -> {
                if (!stays && host.containers().find(id).isPresent()) {
                    host.containers().removeWithVolumes(id, true);
                }
                host.networks().detach(id);
                return true;
            });
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "could not remove a build's container id=" + id, failed);
        }
    }
}
