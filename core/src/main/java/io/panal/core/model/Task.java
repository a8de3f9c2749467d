package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.codec.Since;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One run of a service's container. A task never moves or restarts; a new task replaces it.
///
/// @param origin its service, slot and revision; never changes
/// @param nodeId chosen once by the scheduler
/// @param desiredState the state that the leader wants; it only advances
/// @param pace when the task may start, and when it started
/// @param status the last reported state
/// @param networksAttachments its addresses, which the allocator chooses before the scheduler chooses a node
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

    /// @param slot the slot's number, from 1, or from 0 for a job, as Docker's clients expect; [#GLOBAL] for a
    ///     task that is bound to a node
    public record Origin(Id<Service> serviceId, int slot, Id<Revision> revision, long jobIteration) {
        /// The slot of every task of a global service.
        public static final int GLOBAL = -1;
    }

    /// @param startAfter the earliest time at which the leader changes the desired state from `ready` to `running`
    /// @param runningSince when the task was first reported as running; kept after its end, because updates need
    ///     it
    /// @param restarts when earlier tasks of the same revision ended, if the restart policy limits the attempts
    /// @param crashes how many tasks of the same revision in a row ended before this one, each without a stable run
    /// @param fence present if it may only run with a lease
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Timing(
            Optional<Instant> startAfter,
            Optional<Instant> runningSince,
            List<Instant> restarts,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int crashes,
            Optional<Fence> fence) {
        public static final Timing AT_ONCE = new Timing(Optional.empty(), Optional.empty(), List.of(), 0, Optional.empty());

        /// A task that has run for this long ends its slot's crash loop.
        public static final Duration STABLE_RUN = Duration.ofMinutes(1);

        public Timing {
            restarts = List.copyOf(restarts);
        }
    }

    /// @param service the name of its service, which may be removed and created again while the task still acts
    /// @param number above that of each earlier fence of the task, so that a late message confirms no later fence
    /// @param isEnforced whether its node is known to end it with its lease
    /// @param extendedAt the node's uptime at its last request for the long lease of a stopped daemon; present
    ///     while the node may hold that lease
    /// @param expiredAt the latest time at which the task can have acted, once its lease is over. It compares the
    ///     clocks of two leaders, so it serves to count lost writes, and never to start a successor
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Fence(
            String service,
            long number,
            boolean isEnforced,
            @Since("0.3.1") Optional<Duration> extendedAt,
            Optional<Instant> expiredAt) {
        public Fence(String service, long number, boolean isEnforced) {
            this(service, number, isEnforced, Optional.empty(), Optional.empty());
        }

        public Fence markEnforced() {
            return new Fence(service, number, true, extendedAt, expiredAt);
        }

        /// Returns the fence after a grant.
        public Fence withLeaseRenewed(Optional<Duration> nextExtendedAt) {
            return new Fence(service, number, isEnforced, nextExtendedAt, Optional.empty());
        }

        /// Records the end of the lease, unless an earlier leader has done so.
        public Fence withLeaseExpired(Instant at) {
            return new Fence(service, number, isEnforced, extendedAt, Optional.of(expiredAt.orElse(at)));
        }
    }

    /// The task's addresses in a network.
    ///
    /// @param addresses the addresses with their prefix length: 10.0.0.5/24
    /// @param forRoutes whether this is the ingress network, and the task is there only for routes
    public record Attachment(
            Id<Network> network,
            List<String> addresses,
            List<String> aliases,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean forRoutes) {
        public Attachment {
            addresses = List.copyOf(addresses);
            aliases = List.copyOf(aliases);
        }

        public Attachment(Id<Network> network, List<String> addresses, List<String> aliases) {
            this(network, addresses, aliases, false);
        }
    }

    public Task {
        networksAttachments = List.copyOf(networksAttachments);
    }

    public static Task create(Id<Task> id, Origin origin, TaskState desired, Instant now) {
        var status = TaskStatus.of(now, TaskState.NEW, "created");
        return new Task(id, Meta.UNSTAMPED, origin, Optional.empty(), desired, Timing.AT_ONCE, status, List.of());
    }

    /// Binds a task of a global service to its node.
    public Task boundTo(Id<Node> node) {
        if (nodeId.isPresent()) {
            throw new IllegalStateException("task %s has node %s".formatted(id, nodeId.get()));
        }
        return new Task(id, meta, origin, Optional.of(node), desiredState, pace, status, networksAttachments);
    }

    public Task withStartAfter(Instant when) {
        var delayed = new Timing(Optional.of(when), pace.runningSince(), pace.restarts(), pace.crashes(), pace.fence());
        return new Task(id, meta, origin, nodeId, desiredState, delayed, status, networksAttachments);
    }

    public Task withAllocation(List<Attachment> attachments, Instant now) {
        var pending = TaskStatus.of(now, TaskState.PENDING, "pending task scheduling");
        return new Task(id, meta, origin, nodeId, desiredState, pace, pending, attachments);
    }

    /// Records when the earlier tasks that this one replaces ended, and how many of them crashed in a row.
    public Task withRestartHistory(List<Instant> times, int crashes) {
        var next = new Timing(pace.startAfter(), pace.runningSince(), times, crashes, pace.fence());
        return new Task(id, meta, origin, nodeId, desiredState, next, status, networksAttachments);
    }

    public Task withFence(Optional<Fence> fence) {
        var next = new Timing(pace.startAfter(), pace.runningSince(), pace.restarts(), pace.crashes(), fence);
        return new Task(id, meta, origin, nodeId, desiredState, next, status, networksAttachments);
    }

    public Optional<Fence> fence() {
        return pace.fence();
    }

    /// Whether its node is known to end it with its lease. The leader must not give it up earlier.
    public boolean isLeased() {
        return pace.fence().isPresent() && pace.fence().get().isEnforced();
    }

    /// Returns whether the task may run on while its node's daemon is stopped.
    public boolean hasExtendedLease() {
        return !isEnded() && pace.fence().flatMap(Fence::extendedAt).isPresent();
    }

    /// Shows why the task has no node or address yet. Its state stays the same.
    public Task withWaitReason(TaskStatus.Reason reason, String error, Instant now) {
        TaskStatus newStatus = status.withError(reason, error).observedAt(now);
        return new Task(id, meta, origin, nodeId, desiredState, pace, newStatus, networksAttachments);
    }

    public Task assignedTo(Id<Node> node, Instant now) {
        if (status.state().compareTo(TaskState.ASSIGNED) >= 0
                || nodeId.filter(assigned -> !assigned.equals(node)).isPresent()) {
            throw new IllegalStateException(
                    "task %s is %s on %s, not to be assigned to %s".formatted(id, status.state(), nodeId, node));
        }
        String message =
                hasNode() ? "scheduler confirmed task can run on preassigned node" : "scheduler assigned task to node";
        TaskStatus next = TaskStatus.of(now, TaskState.ASSIGNED, message);
        return new Task(id, meta, origin, Optional.of(node), desiredState, pace, next, networksAttachments);
    }

    /// @throws IllegalStateException if the desired state would go back
    public Task withDesiredState(TaskState desired) {
        if (desired.compareTo(desiredState) < 0) {
            throw new IllegalStateException("task %s is desired %s, not %s".formatted(id, desiredState, desired));
        }
        return new Task(id, meta, origin, nodeId, desired, pace, status, networksAttachments);
    }

    /// Adds a report about the task, from its node or from the leader on the node's behalf. Ignores reports that
    /// are older than the present status, and all reports after the task's end.
    public Task withReportedStatus(TaskStatus reportedStatus) {
        if (reportedStatus.state().compareTo(status.state()) < 0 || status.state().isTerminal()) {
            return this;
        }
        boolean begins =
                reportedStatus.state() == TaskState.RUNNING && pace.runningSince().isEmpty();
        Timing next = begins
                ? new Timing(
                        pace.startAfter(), Optional.of(reportedStatus.timestamp()), pace.restarts(), pace.crashes(), pace.fence())
                : pace;
        return new Task(id, meta, origin, nodeId, desiredState, next, reportedStatus, networksAttachments);
    }

    private boolean hasNode() {
        return nodeId.isPresent();
    }

    public boolean isGlobal() {
        return origin.slot() == Origin.GLOBAL;
    }

    /// The part of the task's name that identifies its slot: the number if it has one, otherwise the node's id. As
    /// in Docker, this includes the first slot of a job.
    public String slotName() {
        return origin.slot() > 0
                ? Integer.toString(origin.slot())
                : nodeId.map(Id::value).orElse("");
    }

    public Id<Service> serviceId() {
        return origin.serviceId();
    }

    /// Whether the leader wants the task to run, or to complete if it belongs to a job.
    public boolean isDesired() {
        return desiredState.compareTo(TaskState.COMPLETE) <= 0;
    }

    public boolean isEnded() {
        return status.state().isTerminal();
    }

    /// Whether the task has been assigned to its node.
    public boolean isAssigned() {
        return nodeId.isPresent() && status.state().compareTo(TaskState.ASSIGNED) >= 0;
    }

    /// Ends a task whose node was deleted.
    public Task markOrphaned(Instant now) {
        return withReportedStatus(TaskStatus.of(now, TaskState.ORPHANED, "Task belonged to a node that has been deleted"));
    }

    /// Whether its addresses are free: the task ended, or the leader stopped it before a node had it.
    public boolean isReleased() {
        return isEnded() || (!isDesired() && !isAssigned());
    }

    /// Whether the task is running or will run.
    public boolean isLive() {
        return isDesired() && !isEnded();
    }

    /// Replaces the task's copies of ids by equal shared objects, to save memory.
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
