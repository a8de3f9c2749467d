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

    private static final int GROUP_SIZE = 8;
    private static final int RECENT_GROUPS_MAX = 500;
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration HUNG_CALL_THRESHOLD = Duration.ofSeconds(3);

    private final Map<GroupKey, Group> openGroups = new HashMap<>();

    /// The newest groups, whose containers may not have started yet.
    private final SequencedMap<String, Group> recent = new LinkedHashMap<>();

    /// A containerd call that runs under the lock of a shim group.
    public interface Call<T> {
        /// Performs the containerd call, and returns the result.
        T run() throws IOException;
    }

    /// The attributes that tasks must have in common to share a shim: the stack, and the parity of the slot
    /// number.
    private record GroupKey(String stack, boolean isEven) {}

    /// The state of a shared shim: the containers, the PID, and the lock that serializes calls.
    private static final class Group {
        final String name = UUID.randomUUID().toString();
        final ReentrantLock lock = new ReentrantLock();
        final Set<String> members = new HashSet<>();
        int assignedCount;
        volatile int shimPid;
        volatile Deadline callDeadline = Deadline.after(HUNG_CALL_THRESHOLD);

        Optional<ProcessStatus> shimProcess() {
            return ProcessStatus.of(shimPid).filter(status -> !status.hasEnded());
        }

        boolean isHung() {
            return (lock.isLocked() && callDeadline.isOver())
                    || shimProcess().filter(ProcessStatus::isHeld).isPresent();
        }
    }

    /// Returns the name of the shim group for a new task. Different stacks and adjacent slots never share a group.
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

    private synchronized Optional<Group> find(String name) {
        return Optional.ofNullable(recent.get(name));
    }

    /// Creates a container's task under the group's lock, records the membership, and returns the PID.
    ///
    /// @param name the group's name; empty for a container with a dedicated shim
    /// @param create the call that creates the containerd task and returns the PID
    public int join(String name, String container, Call<Integer> create) throws IOException {
        return runUnderGroupLock(name, create, (group, pid) -> {
            group.members.add(container);
            group.shimPid = ProcessStatus.of(pid).map(ProcessStatus::parent).orElse(group.shimPid);
        });
    }

    /// Deletes a container's task under the group's lock, and waits up to 2 seconds for the shim to exit if the
    /// task was the last.
    ///
    /// An exiting shim still accepts new tasks, so the next task must wait for the exit.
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
