package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.reason.TaskText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A single run of a service's container. A task never moves or restarts, but is replaced by a new task.
///
/// @param origin the service, slot and revision, which never change
/// @param nodeId the node, chosen once by the scheduler
/// @param desiredState the state that the leader requests, which only advances
/// @param pace the start time, restart history and lease
/// @param status the last reported state
/// @param networksAttachments the addresses, which are allocated before the scheduler chooses a node
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record Task(
        Id<Task> id,
        Meta meta,
        Origin origin,
        Optional<Id<Node>> nodeId,
        TaskState desiredState,
        Timing pace,
        TaskStatus status,
        List<Attachment> networksAttachments)
        implements Stored<Task> {

    /// The service, slot, spec revision and job run for which a task was created.
    ///
    /// @param slot the slot's number, from 1, or from 0 for a job, as Docker's clients expect; [#GLOBAL] for a
    ///     task that is bound to a node
    public record Origin(Id<Service> serviceId, int slot, Id<Revision> revision, long jobIteration) {
        /// The slot of every task of a global service.
        public static final int GLOBAL = -1;
    }

    /// The start delay, restart history and lease state of a task.
    ///
    /// @param startAfter the earliest time at which the leader changes the desired state from `ready` to `running`
    /// @param runningSince the time of the first report as running; kept after the task's end, because updates
    ///     need the time
    /// @param restarts the end times of earlier tasks of the same revision, if the restart policy limits the
    ///     attempts
    /// @param crashes the number of consecutive earlier tasks of the same revision that ended without a stable run
    /// @param fence the lease state; present if the task may run only with a lease
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Timing(
            Optional<Instant> startAfter,
            Optional<Instant> runningSince,
            List<Instant> restarts,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int crashes,
            Optional<Fence> fence) {
        /// The timing of a new task: no start delay, no restart history and no lease.
        public static final Timing AT_ONCE =
                new Timing(Optional.empty(), Optional.empty(), List.of(), 0, Optional.empty());

        /// The run time after which a task counts as stable, which ends the slot's crash loop.
        public static final Duration STABLE_RUN = Duration.ofMinutes(1);

        public Timing {
            restarts = List.copyOf(restarts);
        }
    }

    /// The lease state of a fenced task, which the node must stop when the lease from the leader expires.
    ///
    /// @param service the name of the task's service, which may be removed and created again while the task is
    ///     still active
    /// @param number a number above that of each earlier fence of the task, so that a late message confirms no
    ///     later fence; 0 for a [#hold]
    /// @param isEnforced whether the node is known to stop the task when the lease expires
    /// @param extendedAt the node's uptime at the last request for the long lease of a stopped daemon; present
    ///     while the node may hold that lease
    /// @param expiredAt the latest time at which the task can have been active, once the lease is over. The value
    ///     compares the clocks of two leaders, so serves only to count lost writes, and never to start a successor
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Fence(
            String service,
            long number,
            boolean isEnforced,
            Optional<Duration> extendedAt,
            Optional<Instant> expiredAt) {
        /// Creates a task's split-brain protection, with a lease (permission to run) that is neither extended
        /// nor expired.
        public Fence(String service, long number, boolean isEnforced) {
            this(service, number, isEnforced, Optional.empty(), Optional.empty());
        }

        /// Creates a fence without a lease: the task runs on without a leader, and its successor waits until the
        /// node reports the task's end or is removed.
        public static Fence hold(String service) {
            return new Fence(service, 0, false);
        }

        /// Returns whether the node must renew a lease for the task; false for a [#hold].
        public boolean needsLease() {
            return number > 0;
        }

        /// Returns a copy which records that split-brain protection is active: the node will stop the task
        /// when the task's lease from the leader expires.
        public Fence markEnforced() {
            return new Fence(service, number, true, extendedAt, expiredAt);
        }

        /// Returns a copy with any expiry cleared, after the leader has renewed the task's lease (permission
        /// to run).
        ///
        /// @param nextExtendedAt the node's uptime at the request for a long lease; empty for a normal lease
        public Fence withLeaseRenewed(Optional<Duration> nextExtendedAt) {
            return new Fence(service, number, isEnforced, nextExtendedAt, Optional.empty());
        }

        /// Returns a copy that marks the task's fencing lease as expired at `at`. An expiry time that an
        /// earlier leader has recorded is kept.
        public Fence withLeaseExpired(Instant at) {
            return new Fence(service, number, isEnforced, extendedAt, Optional.of(expiredAt.orElse(at)));
        }
    }

    /// The addresses and DNS aliases of a task in a network.
    ///
    /// @param addresses the addresses with prefix length, such as 10.0.0.5/24
    /// @param forRoutes whether this is the ingress network, attached only for HTTPS routes
    public record Attachment(
            Id<Network> network,
            List<String> addresses,
            List<String> aliases,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean forRoutes) {
        public Attachment {
            addresses = List.copyOf(addresses);
            aliases = List.copyOf(aliases);
        }

        /// Creates an ordinary attachment, as opposed to an ingress attachment made only for HTTPS routes.
        public Attachment(Id<Network> network, List<String> addresses, List<String> aliases) {
            this(network, addresses, aliases, false);
        }
    }

    public Task {
        networksAttachments = List.copyOf(networksAttachments);
    }

    /// Creates a task in the state `new`, without a node or addresses.
    public static Task create(Id<Task> id, Origin origin, TaskState desired, Instant now) {
        var status = TaskStatus.of(now, TaskState.NEW, "created");
        return new Task(id, Meta.UNSTAMPED, origin, Optional.empty(), desired, Timing.AT_ONCE, status, List.of());
    }

    /// Returns a copy preassigned to a node, as for a global service.
    ///
    /// @throws IllegalStateException if the task already has a node
    public Task boundTo(Id<Node> node) {
        if (nodeId.isPresent()) {
            throw new IllegalStateException("task %s has node %s".formatted(id, nodeId.get()));
        }
        return new Task(id, meta, origin, Optional.of(node), desiredState, pace, status, networksAttachments);
    }

    /// Returns a copy that the leader does not start before `when`.
    public Task withStartAfter(Instant when) {
        var delayed = new Timing(Optional.of(when), pace.runningSince(), pace.restarts(), pace.crashes(), pace.fence());
        return new Task(id, meta, origin, nodeId, desiredState, delayed, status, networksAttachments);
    }

    /// Returns a copy with the allocated network addresses, in the state `pending`.
    public Task withAllocation(List<Attachment> attachments, Instant now) {
        var pending = TaskStatus.of(now, TaskState.PENDING, TaskText.PENDING_SCHEDULING.format());
        return new Task(id, meta, origin, nodeId, desiredState, pace, pending, attachments);
    }

    /// Returns a copy with the end times of the slot's earlier tasks, and the number of consecutive crashes.
    public Task withRestartHistory(List<Instant> times, int crashes) {
        var next = new Timing(pace.startAfter(), pace.runningSince(), times, crashes, pace.fence());
        return new Task(id, meta, origin, nodeId, desiredState, next, status, networksAttachments);
    }

    /// Returns a copy with another state of split-brain protection; empty lets the task run without a lease from
    /// the leader.
    public Task withFence(Optional<Fence> fence) {
        var next = new Timing(pace.startAfter(), pace.runningSince(), pace.restarts(), pace.crashes(), fence);
        return new Task(id, meta, origin, nodeId, desiredState, next, status, networksAttachments);
    }

    /// Returns the task's split-brain protection, which stops the task when the node loses the leader; empty for
    /// an ordinary task.
    public Optional<Fence> fence() {
        return pace.fence();
    }

    /// Returns whether the node is known to stop the task when the leader's lease (permission to run) expires. The
    /// leader must not abandon such a task before the expiry.
    public boolean isLeased() {
        return pace.fence().isPresent() && pace.fence().get().isEnforced();
    }

    /// Returns whether the task has a [Fence#hold], so that no time that passes lets its successor start.
    public boolean isHeld() {
        return pace.fence().isPresent() && !pace.fence().get().needsLease();
    }

    /// Returns whether the task may run on while its node's daemon is stopped.
    public boolean hasExtendedLease() {
        return !isEnded() && pace.fence().flatMap(Fence::extendedAt).isPresent();
    }

    /// Returns a copy whose status explains why the task has no node or address yet. The state stays the same.
    public Task withWaitReason(TaskStatus.Reason reason, String error, Instant now) {
        TaskStatus newStatus = status.withError(reason, error).observedAt(now);
        return new Task(id, meta, origin, nodeId, desiredState, pace, newStatus, networksAttachments);
    }

    /// Returns a copy in the state `assigned`, on the node that the scheduler has chosen.
    ///
    /// @throws IllegalStateException if the task is already assigned, or preassigned to another node
    public Task assignedTo(Id<Node> node, Instant now) {
        if (status.state().compareTo(TaskState.ASSIGNED) >= 0
                || nodeId.filter(assigned -> !assigned.equals(node)).isPresent()) {
            throw new IllegalStateException(
                    "task %s is %s on %s, not to be assigned to %s".formatted(id, status.state(), nodeId, node));
        }
        String message = hasNode() ? TaskText.CONFIRMED_BY_SCHEDULER.format() : TaskText.ASSIGNED_BY_SCHEDULER.format();
        TaskStatus next = TaskStatus.of(now, TaskState.ASSIGNED, message);
        return new Task(id, meta, origin, Optional.of(node), desiredState, pace, next, networksAttachments);
    }

    /// Returns a copy with the desired state advanced.
    ///
    /// @throws IllegalStateException if the desired state would move backwards
    public Task withDesiredState(TaskState desired) {
        if (desired.compareTo(desiredState) < 0) {
            throw new IllegalStateException("task %s is desired %s, not %s".formatted(id, desiredState, desired));
        }
        return new Task(id, meta, origin, nodeId, desired, pace, status, networksAttachments);
    }

    /// Returns the task with a status reported by the node, or by the leader on the node's behalf. Ignores a
    /// status with an earlier state, and every status after the task's end.
    public Task withReportedStatus(TaskStatus reportedStatus) {
        if (reportedStatus.state().compareTo(status.state()) < 0
                || status.state().isTerminal()) {
            return this;
        }
        boolean begins = reportedStatus.state() == TaskState.RUNNING
                && pace.runningSince().isEmpty();
        Timing next = begins
                ? new Timing(
                        pace.startAfter(),
                        Optional.of(reportedStatus.timestamp()),
                        pace.restarts(),
                        pace.crashes(),
                        pace.fence())
                : pace;
        return new Task(id, meta, origin, nodeId, desiredState, next, reportedStatus, networksAttachments);
    }

    /// Returns whether the task is assigned or preassigned to a node.
    private boolean hasNode() {
        return nodeId.isPresent();
    }

    /// Returns whether the task belongs to a global service or job, and so has no slot number.
    public boolean isGlobal() {
        return origin.slot() == Origin.GLOBAL;
    }

    /// Returns the slot's part of the task name: the slot number if positive, and otherwise the node's id. As in
    /// Docker, a job's slot 0 also uses the node's id.
    public String slotName() {
        return origin.slot() > 0
                ? Integer.toString(origin.slot())
                : nodeId.map(Id::value).orElse("");
    }

    /// Returns the id of the service that the task belongs to.
    public Id<Service> serviceId() {
        return origin.serviceId();
    }

    /// Returns whether the desired state still calls for the task to run, or to complete in the case of a job.
    public boolean isDesired() {
        return desiredState.compareTo(TaskState.COMPLETE) <= 0;
    }

    /// Returns whether the task has reached a terminal state, such as `complete` or `failed`.
    public boolean isEnded() {
        return status.state().isTerminal();
    }

    /// Returns whether the task has a node and has reached the state `assigned` or later.
    public boolean isAssigned() {
        return nodeId.isPresent() && status.state().compareTo(TaskState.ASSIGNED) >= 0;
    }

    /// Returns the task in the terminal state `orphaned`, after the task's node was deleted. An ended task stays
    /// unchanged.
    public Task markOrphaned(Instant now) {
        return withReportedStatus(TaskStatus.of(now, TaskState.ORPHANED, TaskText.NODE_WAS_DELETED.format()));
    }

    /// Returns whether the task's addresses can be reused: the task has ended, or was stopped before being
    /// assigned to a node.
    public boolean isReleased() {
        return isEnded() || (!isDesired() && !isAssigned());
    }

    /// Returns whether the task is running or will run: still desired, and not ended.
    public boolean isLive() {
        return isDesired() && !isEnded();
    }

    /// Returns a copy that uses equal, shared instances of the origin and node id, to save memory.
    ///
    /// @throws IllegalStateException if the ids are not equal
    public Task withInternedIds(Origin sameOrigin, Optional<Id<Node>> sameNode) {
        if (!origin.equals(sameOrigin) || !nodeId.equals(sameNode)) {
            throw new IllegalStateException("task %s is of %s on %s".formatted(id, origin, nodeId));
        }
        return new Task(id, meta, sameOrigin, sameNode, desiredState, pace, status, networksAttachments);
    }

    @Override
    public Task withMeta(Meta stamp) {
        return new Task(id, stamp, origin, nodeId, desiredState, pace, status, networksAttachments);
    }
}
