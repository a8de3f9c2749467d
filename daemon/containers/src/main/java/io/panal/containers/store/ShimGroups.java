package io.panal.containers.store;

import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.ProcessStatus;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;

/// Assigns containers to small groups that share a containerd shim, which saves 5 MB per container. If the shim is
/// killed, the whole group exits. Thread-safe.
///
/// A group accepts a fixed number of containers in total; exited containers do not free a place.
public final class ShimGroups {

    /// Limits the containers ever assigned to one shim process.
    private static final int GROUP_SIZE = 8;
    /// Limits the shared shims tracked in memory; the oldest entry is dropped first.
    private static final int RECENT_GROUPS_MAX = 500;
    /// The longest wait for a shim to exit after its last container was deleted.
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);
    /// The duration of a containerd call after which the shim counts as hung, and gets no new containers.
    private static final Duration HUNG_CALL_THRESHOLD = Duration.ofSeconds(3);

    /// The containerd shims that new tasks will share. Each stack has one shim for even replica numbers, and
    /// another for odd replica numbers.
    private final Map<GroupKey, Group> openGroups = new HashMap<>();

    /// The newest groups of containers that share a shim, by group name. These containers may not have started
    /// yet.
    private final SequencedMap<String, Group> recent = new LinkedHashMap<>();

    /// A containerd call that runs under the lock for the containers that share one shim process.
    public interface Call<T> {
        /// Performs the containerd call, and returns the result.
        T run() throws IOException;
    }

    /// The attributes that tasks must have in common to share a shim: the stack, and the parity of the slot
    /// number.
    private record GroupKey(String stack, boolean isEven) {}

    /// The state of a shared shim: the containers, the PID, and the lock that serializes calls.
    private static final class Group {
        /// The random ID by which containerd places this group's containers in the same shim.
        final String name = UUID.randomUUID().toString();
        /// Serializes the creation and deletion of containerd tasks in this shim.
        final ReentrantLock lock = new ReentrantLock();
        /// The IDs of the containers that currently have a containerd task in this shim.
        final Set<String> members = new HashSet<>();
        /// The number of containers ever assigned to this shim, including exited containers.
        int assignedCount;
        /// The PID of the shared shim; 0 before the first container has started.
        volatile int shimPid;
        /// The time after which the containerd call in progress counts as hung.
        volatile Deadline callDeadline = Deadline.after(HUNG_CALL_THRESHOLD);

        /// Returns the status of the shim's process; empty if the shim is not running.
        Optional<ProcessStatus> shimProcess() {
            return ProcessStatus.of(shimPid).filter(status -> !status.hasEnded());
        }

        /// Returns whether a call to the shim is overdue, or the shim is stopped, frozen or in uninterruptible
        /// sleep.
        boolean isHung() {
            return (lock.isLocked() && callDeadline.isOver())
                    || shimProcess().filter(ProcessStatus::isHeld).isPresent();
        }
    }

    /// Chooses the group of containers with which a new task shares a containerd shim, and returns the group's
    /// name. Tasks of different stacks, and replicas with consecutive slot numbers, never share a shim.
    ///
    /// @param stack the stack's name; empty for services outside any stack, which only administrators create
    public synchronized String assignGroup(String stack, int slot) {
        var lane = new GroupKey(stack, slot % 2 == 0);
        Group group = openGroups.get(lane);
        if (group == null || group.assignedCount == GROUP_SIZE || group.isHung()) {
            group = new Group();
            openGroups.put(lane, group);
        }
        group.assignedCount++;
        recent.putLast(group.name, group);
        if (recent.size() > RECENT_GROUPS_MAX) {
            openGroups.values().remove(recent.sequencedValues().removeFirst());
        }
        return group.name;
    }

    /// Gives all further tasks new shims.
    synchronized void closeGroups() {
        openGroups.clear();
    }

    /// Looks up a group of containers that share a shim; empty if the name is not among the recent groups.
    private synchronized Optional<Group> find(String name) {
        return Optional.ofNullable(recent.get(name));
    }

    /// Creates a container's containerd task in a group of containers that share a shim, and returns the PID.
    /// Holds the group's lock, and adds the container to the group.
    ///
    /// @param name the group's name; empty for a container with a dedicated shim
    /// @param create the call that creates the containerd task and returns the PID
    public int join(String name, String container, Call<Integer> create) throws IOException {
        return runUnderGroupLock(name, create, (group, pid) -> {
            group.members.add(container);
            group.shimPid = ProcessStatus.of(pid).map(ProcessStatus::parent).orElse(group.shimPid);
        });
    }

    /// Deletes a container's containerd task from a shared shim, under that shim's lock. After the last task,
    /// waits up to 2 seconds for the shim to exit.
    ///
    /// The wait keeps the next task away from an exiting shim, which would still accept the task.
    ///
    /// @param delete the call that deletes the containerd task
    public void leave(String name, String container, Call<?> delete) throws IOException {
        var _ = runUnderGroupLock(name, delete, (group, _) -> {
            if (group.members.remove(container) && group.members.isEmpty()) {
                for (Deadline end = Deadline.after(EXIT_TIMEOUT);
                        !end.isOver() && group.shimProcess().isPresent(); ) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        });
    }

    /// Runs a containerd call and then `onSuccess`, while holding the lock of a shim that several containers
    /// share. If `name` identifies no such group of containers, only the call runs.
    private <T> T runUnderGroupLock(String name, Call<T> call, BiConsumer<Group, T> onSuccess) throws IOException {
        Optional<Group> found = find(name);
        if (found.isEmpty()) {
            return call.run();
        }
        Group group = found.get();
        try (var _ = HeldLock.lock(group.lock)) {
            group.callDeadline = Deadline.after(HUNG_CALL_THRESHOLD);
            T result = call.run();
            onSuccess.accept(group, result);
            return result;
        }
    }
}
