package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.INFO;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.PauseGuard;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.MountPlan;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import io.panal.volumes.transfer.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Finds the running containers that mount a volume, and pauses these containers for a consistent copy.
final class VolumeContainers {
    private static final System.Logger LOG = System.getLogger(VolumeContainers.class.getName());
    /// The time to wait for a container's exit after a failed pause, before the failure counts as an error.
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);
    /// The time between two checks for a container's exit after a failed pause.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// This node's container runtime.
    private final Containers containers;
    /// The file with the IDs of the paused containers, from which the next daemon resumes the containers after a
    /// crash.
    private final DurableFile pausedIdsFile;
    /// Allows only one pause at a time, because the end of a concurrent pause would resume a container that mounts
    /// both volumes.
    private final ReentrantLock pauseLock = new ReentrantLock();

    VolumeContainers(Containers containers, Path pausedIdsPath) {
        this.containers = containers;
        pausedIdsFile = new DurableFile(pausedIdsPath);
    }

    /// Returns the running or paused containers that mount the volume directory `data`.
    List<Container> findRunning(Path data) {
        return findRunning(List.of(data));
    }

    /// Returns the running or paused containers that mount any of the volume directories.
    private List<Container> findRunning(List<Path> volumes) {
        return containers.list().stream()
                .filter(container -> container.state() instanceof ContainerState.Running)
                .filter(container -> mountsAny(container, volumes))
                .toList();
    }

    private static boolean mountsAny(Container container, List<Path> volumes) {
        return volumes.stream()
                .anyMatch(data -> mounts(container, data).findAny().isPresent());
    }

    /// Returns the container's mounts of the volume directory `data`.
    static Stream<MountPlan.Volume> mounts(Container container, Path data) {
        return container.plan().mounts().stream()
                .filter(MountPlan.Volume.class::isInstance)
                .map(MountPlan.Volume.class::cast)
                .filter(mount -> mount.source().equals(data.toString()));
    }

    static boolean isPaused(Container container) {
        return container.state() instanceof ContainerState.Running running && running.paused();
    }

    /// Runs an action while all containers that mount the volumes are paused. Health checks are suspended
    /// meanwhile, and a container that a user has paused stays paused.
    Pause runWhileFrozen(List<Path> data, Pause.Action work) throws IOException, InterruptedException {
        List<HeldLock> announced = new ArrayList<>();
        pauseLock.lockInterruptibly();
        try {
            thaw();
            List<String> ids = findRunning(data).stream()
                    .filter(container -> !isPaused(container))
                    .map(Container::id)
                    .toList();
            for (String id : ids) {
                containers.announceBriefPause(id).ifPresent(announced::add);
            }
            try (PauseGuard guard = containers.guardBriefPause(ids)) {
                Pause pause = pauseAndRun(ids, data, work);
                return guard.dismiss() ? pause : new Pause(pause.length(), true);
            }
        } finally {
            announced.forEach(HeldLock::close);
            pauseLock.unlock();
        }
    }

    /// Pauses the containers, runs the action, and resumes the containers. Returns the pause's length, and whether
    /// any container of the volumes changed state meanwhile.
    private Pause pauseAndRun(List<String> ids, List<Path> data, Pause.Action work)
            throws IOException, InterruptedException {
        pausedIdsFile.write(String.join("\n", ids).getBytes(UTF_8));
        Stopwatch pause = Stopwatch.start();
        boolean isUndisturbed;
        try {
            for (String id : ids) {
                freeze(id);
            }
            List<ContainerState> before = states(data);
            work.run();
            isUndisturbed =
                    states(data).equals(before) && findRunning(data).stream().allMatch(VolumeContainers::isPaused);
        } finally {
            thaw();
        }
        return new Pause(ids.isEmpty() ? Duration.ZERO : pause.elapsed(), !isUndisturbed);
    }

    /// Pauses a container, and ignores the error if the container has just exited. The runtime learns of an exit
    /// before the daemon does, so this method waits briefly for the exit.
    private void freeze(String id) throws IOException, InterruptedException {
        try {
            containers.pause(id);
        } catch (IOException refused) {
            Deadline end = Deadline.after(EXIT_TIMEOUT);
            while (containers
                    .find(id)
                    .filter(container -> container.state().isRunning())
                    .isPresent()) {
                if (end.isOver()) {
                    throw refused;
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    /// Returns the states of all containers that mount the volumes, for detecting activity during a copy. Stopped
    /// containers are included, so that comparing two results reveals a container that ran briefly in between.
    private List<ContainerState> states(List<Path> data) {
        return containers.list().stream()
                .filter(container -> mountsAny(container, data))
                .map(Container::state)
                .toList();
    }

    /// Unpauses the containers that were paused for a consistent copy of a volume, including containers that a
    /// killed daemon has left paused. Completes even if the thread is interrupted.
    void thaw() throws IOException {
        boolean _ = SingleUseThread.run(() -> {
            Optional<byte[]> ids = pausedIdsFile.read();
            if (ids.isEmpty()) {
                return false;
            }
            for (String id : new String(ids.get(), UTF_8).lines().toList()) {
                resume(id);
            }
            pausedIdsFile.remove();
            return true;
        });
    }

    /// Resumes a container even if the container does not appear paused, because the request to pause may still be
    /// in flight.
    ///
    /// @throws IOException if the container stays paused
    private void resume(String id) throws IOException {
        try {
            containers.resume(id);
        } catch (IOException refused) {
            if (containers.find(id).filter(VolumeContainers::isPaused).isPresent()) {
                throw new IOException(
                        "could not thaw container %1$s after a copy of its volume: run `docker unpause %1$s` on its node"
                                .formatted(id),
                        refused);
            }
            LOG.log(INFO, () -> "container needs no thawing id=" + id);
        }
    }
}
