package io.panal.node.engine.build;

import io.panal.api.request.Query;
import io.panal.api.text.Printable;
import io.panal.api.text.Sizes;
import io.panal.builder.dockerfile.BuildGuard;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.core.sharing.NeededImages;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.gate.Gate;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.DiskSpace;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Deadline;
import io.panal.node.host.ContainerServices;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Admits the builds of deployers at this manager, and keeps them within their time and disk space.
///
/// The gate has already checked the grant and the stack. The gate also disconnects a user whose rights change,
/// which stops that user's build.
public final class DeployerBuilds implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DeployerBuilds.class.getName());
    /// The query parameters that a deployer may send. Any other parameter is the administrator's.
    private static final Set<String> ALLOWED_PARAMETERS = Set.of(
            "stack",
            "service",
            "context",
            "t",
            "q",
            "forcerm",
            "likebuildkit",
            "dockerfile",
            "target",
            "platform",
            "buildargs",
            "labels",
            "nocache",
            "pull",
            "shmsize",
            "extrahosts",
            "networkmode",
            "imagecontext",
            "partial",
            "volume");
    /// Limits the builds of all deployers that run at this manager at once.
    private static final int BUILDS_MAX = 4;
    /// The longest wait for another build, which may have been cancelled a moment ago.
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(5);
    /// The time between two searches for the leftovers of builds.
    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);
    /// The heap for a stack's image metadata above which the stack's cache is trimmed.
    private static final long METADATA_BYTES_MAX = 2 << 20;

    /// The cached steps, cache mounts and images of each stack.
    private final StackBuildStore stored;
    /// The images and steps of all users' builds for stacks.
    private final SupersededBuilds superseded;
    /// Supplies the cluster state, which says what the services need.
    private final Gate.State state;
    /// A directory on the file system of images and containers.
    private final Path disk;
    /// The name of the user who is building, by stack; an empty name while leftovers are removed.
    private final Map<String, String> builders = new HashMap<>();
    /// Removes the leftovers of removed stacks periodically.
    private final Thread sweeper = LastingThreads.virtual("build-sweeper").unstarted(this::sweepPeriodically);

    /// The work of a build request.
    interface Work<T> {
        /// Does the work for the given owner. The thread has no current [Caller].
        T run(BuildScope scope) throws IOException, InterruptedException;
    }

    /// Creates the admission, and starts to remove the leftovers of removed stacks until [#close].
    public DeployerBuilds(ContainerServices host, Gate.State state, Path disk) {
        this.stored = new StackBuildStore(host);
        this.superseded = new SupersededBuilds(host.containers());
        this.state = state;
        this.disk = disk;
        sweeper.start();
    }

    SupersededBuilds superseded() {
        return superseded;
    }

    /// Rejects a deployer's query unless each parameter is on the list of allowed ones.
    static void requireAllowed(Query query) throws HttpRefusal {
        if (query.first("remote").isPresent()) {
            throw new HttpRefusal(
                    403, "the daemon fetches no URL or repository for a deployer: use a directory as the context");
        }
        for (String name : query.parameters().keySet()) {
            if (!ALLOWED_PARAMETERS.contains(name)) {
                throw new HttpRefusal(
                        403,
                        "only an administrator's build may have the parameter %s: leave it out"
                                .formatted(Printable.line(name, 100)));
            }
        }
        if (!Set.of("", "default", "none").containsAll(query.all("networkmode"))) {
            throw new HttpRefusal(
                    403, "only an administrator's build may choose a network: remove `network`, or write `none`");
        }
    }

    /// Runs the work of the current caller's build request within the limits.
    <T> T run(Call call, Work<T> work) throws IOException, InterruptedException {
        String stack = call.query().text("stack");
        acquire(stack, Caller.current().name());
        try {
            makeRoom(stack);
            var guard = new BuildGuard();
            var watchdog = new BuildWatchdog(guard, disk, BuildWatchdog.Limits.of(DiskSpace.of(disk)));
            try {
                return watchdog.run(
                        () -> work.run(new BuildScope(stack, Optional.of(guard))), call.exchange()::disconnect);
            } finally {
                stored.recordUses(guard.usedImages());
                if (watchdog.hasExhaustedDisk()) {
                    var _ = trim(stack, StackBuildStore.Usage.NONE);
                }
            }
        } finally {
            release(stack);
        }
    }

    /// Trims a stack's cache to a tenth of the disk, and refuses the build if images still take over a quarter.
    private void makeRoom(String stack) throws IOException {
        long diskBytes = DiskSpace.of(disk).bytes();
        StackBuildStore.Usage rest = trim(stack, new StackBuildStore.Usage(diskBytes / 10, METADATA_BYTES_MAX));
        if (rest.exceeds(new StackBuildStore.Usage(diskBytes / 4, 2 * METADATA_BYTES_MAX))) {
            throw new HttpRefusal(
                    403,
                    "stack %s has too many or too large built images on this manager (%s): remove services, or wait an hour until unused images expire"
                            .formatted(stack, Sizes.binary(rest.diskBytes())));
        }
    }

    /// Trims a stack's entries by the current cluster state, on a platform thread because it walks many files.
    private StackBuildStore.Usage trim(String stack, StackBuildStore.Usage limit) throws IOException {
        return SingleUseThread.run(() -> {
            View view = state.view();
            return stored.trim(stack, limit, () -> NeededImages.of(view));
        });
    }

    /// Reserves the stack and the user for one build.
    private synchronized void acquire(String stack, String user) throws HttpRefusal, InterruptedException {
        Deadline deadline = Deadline.after(QUEUE_TIMEOUT);
        for (var conflict = findConflict(stack, user); conflict.isPresent(); conflict = findConflict(stack, user)) {
            if (deadline.isOver()) {
                throw new HttpRefusal(429, conflict.get() + " at this manager: try again later");
            }
            wait(Math.max(1, deadline.remaining().toMillis()));
        }
        builders.put(stack, user);
    }

    /// Returns why a build cannot start now; empty if it can.
    private Optional<String> findConflict(String stack, String user) {
        if (builders.containsValue(user)) {
            return Optional.of("user %s already has a build".formatted(user));
        }
        if (builders.containsKey(stack)) {
            return Optional.of("stack %s already has a build".formatted(stack));
        }
        return builders.size() < BUILDS_MAX
                ? Optional.empty()
                : Optional.of("%d builds are running".formatted(BUILDS_MAX));
    }

    /// Returns whether a stack has a service, as far as this manager knows.
    boolean isDeployed(String stack) {
        return state.localView()
                .filter(view -> !view.servicesOfStack(stack).isEmpty())
                .isPresent();
    }

    private synchronized void release(String stack) {
        builders.remove(stack);
        notifyAll();
    }

    private void sweepPeriodically() {
        Interrupts.runOrReturn(() -> {
            while (true) {
                Thread.sleep(SWEEP_INTERVAL);
                try {
                    sweep();
                } catch (IOException failed) {
                    LOG.log(
                            System.Logger.Level.INFO,
                            () -> "could not remove the builds of removed stacks, will try again reason="
                                    + failed.getMessage());
                }
            }
        });
    }

    /// Removes superseded images, and the entries of each stack that has no services and has not built for an
    /// hour.
    private void sweep() throws IOException, InterruptedException {
        Optional<View> view = state.localView();
        if (view.isEmpty()) {
            return;
        }
        superseded.sweep(view.get());
        for (String stack : stored.findIdleStacks(Instant.now().minus(StackBuildStore.DEPLOYMENT_TIMEOUT))) {
            if (view.get().servicesOfStack(stack).isEmpty()) {
                acquire(stack, "");
                try {
                    var _ = trim(stack, StackBuildStore.Usage.NONE);
                } finally {
                    release(stack);
                }
            }
        }
    }

    @Override
    public void close() {
        sweeper.interrupt();
        Interrupts.runOrReturn(sweeper::join);
    }
}
