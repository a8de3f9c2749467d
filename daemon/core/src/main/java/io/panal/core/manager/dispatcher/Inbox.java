package io.panal.core.manager.dispatcher;

import io.panal.api.codec.Feature;
import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Revision;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.Remedy;
import io.panal.core.agent.Report;
import io.panal.core.agent.VolumeReports;
import io.panal.core.manager.ManagerEvent.Reported;
import io.panal.core.manager.ManagerEvent.SessionOpened;
import io.panal.core.manager.endpoints.WireGuardPeers;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.VolumeReportHandler;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.AwaitedNodes;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Queues the node reports that are not yet in the cluster state. Nodes send each report only once, so the inbox
/// keeps a report until the commit.
final class Inbox {
    /// The unit in which task status reports count towards the queue limit. A typical report takes one unit, and a
    /// larger report takes several.
    private static final int REPORT_BYTES = 256;

    /// The nodes whose description, address and membership report are still to be stored.
    private final NavigableMap<Id<Node>, Registration> registrations = new TreeMap<>();
    /// The task status reports that are still to be applied, oldest first.
    private final Deque<Reported> reports = new ArrayDeque<>();
    /// The applied node registrations, kept for a retry until the Raft commit.
    private final List<Registration> uncommittedRegistrations = new ArrayList<>();
    /// The applied task status reports, kept for a retry until the Raft commit.
    private final List<Reported> uncommittedReports = new ArrayList<>();
    /// Each node's latest volume reports that are still to be applied.
    private final NavigableMap<Id<Node>, List<VolumeReports.Report>> volumeReports = new TreeMap<>();
    /// Each node's applied volume reports, kept for a retry until the Raft commit.
    private final NavigableMap<Id<Node>, List<VolumeReports.Report>> uncommittedVolumeReports = new TreeMap<>();
    /// Each node's latest volume reports, which a node does not repeat when the leader begins to await them.
    private final NavigableMap<Id<Node>, List<VolumeReports.Report>> latestVolumeReports = new TreeMap<>();
    /// The number of queued task reports, where a large report counts as several.
    private int queuedWeight;

    /// A pending update of a node's description, address and membership report.
    ///
    /// @param isNewSession whether the node has just connected; false if only the membership report has changed
    private record Registration(SessionOpened arrival, boolean isNewSession) {
        Id<Node> node() {
            return arrival.node();
        }

        /// Combines two registrations of a node into one that has the data of the later registration.
        static Registration merge(Registration earlier, Registration later) {
            return new Registration(later.arrival, earlier.isNewSession || later.isNewSession);
        }
    }

    /// Queues a node's volume reports, replacing the node's previously queued volume reports.
    void add(Id<Node> node, List<VolumeReports.Report> latest) {
        volumeReports.put(node, latest);
        latestVolumeReports.put(node, latest);
    }

    /// Queues the registration of a connected node, replacing the node's previously queued registration.
    void add(SessionOpened arrival) {
        registrations.put(arrival.node(), new Registration(arrival, true));
    }

    /// Queues a membership report that a node has sent in an open session.
    ///
    /// @param updated the event that opened the session, with the new report
    void addMembershipReport(SessionOpened updated) {
        registrations.merge(updated.node(), new Registration(updated, false), Registration::merge);
    }

    /// Appends a node's task status reports to the queue.
    void add(Reported event) {
        if (!event.reports().isEmpty()) {
            reports.add(event);
            queuedWeight += weight(event);
        }
    }

    /// Returns how much an event's task reports count towards the queue limit.
    private static int weight(Reported event) {
        return event.reports().stream()
                .mapToInt(report -> Math.toIntExact(Math.ceilDiv(report.bytes(), REPORT_BYTES)))
                .sum();
    }

    /// Returns the number of queued task reports, where a large report counts as several.
    int queuedWeight() {
        return queuedWeight;
    }

    /// Returns true if no node registration, task report or volume report is waiting to be applied.
    boolean isEmpty() {
        return registrations.isEmpty() && reports.isEmpty() && volumeReports.isEmpty();
    }

    /// Writes the nodes' queued registrations, volume reports and task reports to the cluster state. Stops when
    /// the pending Raft batch is full.
    void reconcile(Turn turn) {
        onCommitted();
        while (!registrations.isEmpty() && !turn.isFull()) {
            Registration registration = registrations.pollFirstEntry().getValue();
            uncommittedRegistrations.add(registration);
            turn.setSuspect(new Turn.Suspect.OfNode(registration.node()));
            register(registration, turn);
        }
        applyVolumeReports(turn);
        var tasks = new UpdatedTasks(turn.view(), new LinkedHashMap<>());
        while (!reports.isEmpty() && !turn.isFull()) {
            Reported event = reports.element();
            turn.setSuspect(new Turn.Suspect.OfNode(event.node()));
            int taken = 0;
            while (taken < event.reports().size() && !turn.isFull()) {
                applyTaskReport(event.node(), event.reports().get(taken++), tasks, turn);
            }
            reports.remove();
            uncommittedReports.add(slice(event, 0, taken));
            queuedWeight -= weight(uncommittedReports.getLast());
            if (taken < event.reports().size()) {
                reports.addFirst(slice(event, taken, event.reports().size()));
            }
        }
    }

    /// Applies the queued volume reports, and ends the wait for each node that has reported or was removed; see
    /// [AwaitedNodes].
    private void applyVolumeReports(Turn turn) {
        View before = turn.view();
        List<Id<Node>> awaited = new ArrayList<>(AwaitedNodes.ids(before));
        awaited.removeIf(node -> before.nodes().find(node).isEmpty());
        for (Id<Node> node : awaited) {
            Optional.ofNullable(latestVolumeReports.get(node)).ifPresent(latest -> volumeReports.put(node, latest));
        }
        while (!volumeReports.isEmpty() && !turn.isFull()) {
            var latest = volumeReports.firstEntry();
            turn.setSuspect(new Turn.Suspect.OfNode(latest.getKey()));
            if (VolumeReportHandler.apply(latest.getKey(), latest.getValue(), turn)) {
                volumeReports.remove(latest.getKey());
                if (awaited.contains(latest.getKey()) && VolumeReportHandler.isConclusive(latest.getValue(), before)) {
                    awaited.remove(latest.getKey());
                }
            }
            uncommittedVolumeReports.put(latest.getKey(), latest.getValue());
        }
        if (!awaited.equals(AwaitedNodes.ids(before))) {
            turn.put(AwaitedNodes.replace(before.cluster().orElseThrow(), awaited));
        }
    }

    /// Returns a copy of the event with only the task reports from index `from` to `to`, exclusive.
    private static Reported slice(Reported event, int from, int to) {
        return new Reported(event.node(), event.session(), event.reports().subList(from, to));
    }

    /// Discards the node reports of the last turn, because the changes are committed.
    void onCommitted() {
        uncommittedRegistrations.clear();
        uncommittedReports.clear();
        uncommittedVolumeReports.clear();
    }

    /// Requeues the node reports of the last turn, because the changes may not be committed.
    void requeueUncommitted() {
        for (Registration earlier : uncommittedRegistrations) {
            registrations.merge(earlier.node(), earlier, (later, _) -> Registration.merge(earlier, later));
        }
        uncommittedVolumeReports.forEach(volumeReports::putIfAbsent);
        for (Reported event : uncommittedReports.reversed()) {
            reports.addFirst(event);
            queuedWeight += weight(event);
        }
        onCommitted();
    }

    /// Discards the node reports that the last turn has applied, when the result of that pass cannot be committed.
    ///
    /// @return the nodes that sent the reports
    NavigableSet<Id<Node>> dropUncommitted() {
        NavigableSet<Id<Node>> senders = uncommittedSenders();
        onCommitted();
        return senders;
    }

    /// Returns the nodes whose reports the last turn has applied.
    NavigableSet<Id<Node>> uncommittedSenders() {
        NavigableSet<Id<Node>> senders = new TreeSet<>();
        uncommittedRegistrations.forEach(registration -> senders.add(registration.node()));
        senders.addAll(uncommittedVolumeReports.keySet());
        uncommittedReports.forEach(event -> senders.add(event.node()));
        return senders;
    }

    /// Drops the task reports of the node with the most queued reports, and returns that node.
    Optional<Id<Node>> dropLargestBacklog() {
        NavigableMap<Id<Node>, Integer> weightByNode = new TreeMap<>();
        reports.forEach(event -> weightByNode.merge(event.node(), weight(event), Integer::sum));
        Optional<Map.Entry<Id<Node>, Integer>> largest =
                weightByNode.entrySet().stream().max(Map.Entry.comparingByValue());
        largest.ifPresent(dropped -> {
            reports.removeIf(event -> event.node().equals(dropped.getKey()));
            queuedWeight -= dropped.getValue();
        });
        return largest.map(Map.Entry::getKey);
    }

    /// Drops the queued registration and all queued reports of a node.
    void drop(Id<Node> node) {
        registrations.remove(node);
        volumeReports.remove(node);
        latestVolumeReports.remove(node);
        reports.removeIf(event -> event.node().equals(node));
        queuedWeight = reports.stream().mapToInt(Inbox::weight).sum();
    }

    /// Stores the description, address and membership report of a connected node.
    private static void register(Registration registration, Turn turn) {
        SessionOpened arrival = registration.arrival();
        turn.view().nodes().find(arrival.node()).ifPresent(node -> {
            Node registered = updateStatus(node, registration, turn)
                    .withReport(arrival.report()
                            .map(report -> report.wireGuard()
                                    .map(tunnels -> report.withWireGuard(
                                            WireGuardPeers.admit(tunnels, node, arrival.address(), turn)))
                                    .orElse(report))
                            .map(report ->
                                    node.actsAsManager() ? report : sanitizeWorkerReport(report, node, turn.view())));
            if (!registered.equals(node)) {
                turn.put(registered);
            }
        });
    }

    /// Marks a connected node as ready, but keeps a stop that the node has announced in the current session.
    ///
    /// A stopping node still sends reports. If one of them cancelled the announcement, the routing mesh would keep
    /// sending connections to the node's stopped tasks, and the node's volumes would lose the grace period.
    private static Node updateStatus(Node node, Registration registration, Turn turn) {
        SessionOpened arrival = registration.arrival();
        Node ready = node.markReady(arrival.description(), arrival.address());
        // A turn applies commands first, so a stop announced in this turn is newer than the session's opening.
        Optional<Instant> announcedAt = node.status()
                .stopAnnouncedAt()
                .filter(at ->
                        !registration.isNewSession() || (turn.draft().hasChangeFor(node) && at.equals(turn.now())));
        if (announcedAt.isEmpty()) {
            boolean endsOutage =
                    node.isDown() && !node.isInPlannedStop() && !node.status().hasReason(Node.Reason.LEFT);
            return endsOutage && turn.view().supports(Feature.NODE_RETURNS) ? ready.returnedAt(turn.now()) : ready;
        }
        Node stopping = ready.withStopAnnouncedAt(announcedAt);
        return node.status().hasReason(Node.Reason.SHUTTING_DOWN)
                ? stopping.withState(
                        Node.State.DOWN,
                        Node.Reason.SHUTTING_DOWN,
                        node.status().message())
                : stopping;
    }

    /// Removes arbitrary suggested commands and command markup from an untrusted worker's problem reports, because
    /// an administrator runs the commands that `panal doctor` prints.
    private static Membership.Report sanitizeWorkerReport(Membership.Report report, Node node, View view) {
        Predicate<String> isHosted = name -> view.serviceNamed(name).stream()
                .anyMatch(service -> view.tasksOn(node.id()).stream()
                        .anyMatch(task -> task.serviceId().equals(service.id())));
        return report.withConditions(report.conditions().stream()
                .map(condition -> new Condition(
                        condition.kind(),
                        condition.subject(),
                        condition.severity(),
                        condition.since(),
                        condition.cause().replace('`', '"'),
                        Remedy.sanitize(condition.cure(), isHosted)))
                .toList());
    }

    /// Overlays the cluster state with the task updates from the reports applied so far. Avoids reindexing the
    /// state after each report.
    private record UpdatedTasks(View before, Map<Id<Task>, Task> changed) {
        /// Returns the task including the reports applied so far; empty if the task does not exist.
        Optional<Task> find(Id<Task> id) {
            Task known = changed.get(id);
            return known != null ? Optional.of(known) : before.tasks().find(id);
        }
    }

    /// Sanitizes and stores a reported task status. Ignores a task that is not assigned to the reporting node.
    private static void applyTaskReport(Id<Node> node, Report report, UpdatedTasks tasks, Turn turn) {
        Optional<Task> task = tasks.find(report.task())
                .filter(stored -> stored.nodeId().filter(node::equals).isPresent() && stored.isAssigned());
        task.ifPresent(previous -> {
            TaskStatus status = withKnownImage(limitReportedPorts(report.status(), previous, tasks.before()), previous)
                    .withAnonymousVolumes(acceptAnonymousVolumes(report.status(), previous, tasks.before()));
            Task updated = previous.withReportedStatus(
                    clampTimestamp(failIfNotRestartable(status, previous, tasks.before()), previous, turn.now()));
            if (!equalsIgnoringTime(updated.status(), previous.status())) {
                tasks.changed().put(updated.id(), updated);
                turn.put(updated);
            }
        });
    }

    /// Marks a task as `FAILED` if a host shutdown has interrupted the task and the restart condition is `none`.
    ///
    /// The node reports `SHUTDOWN` in this case; nothing else shuts down a task that should be running. Left
    /// unchanged, that state would make a global service or job treat the node as having no task.
    static TaskStatus failIfNotRestartable(TaskStatus status, Task task, View view) {
        boolean isFinal = status.state() == TaskState.SHUTDOWN
                && task.isDesired()
                && view.revisionOf(task)
                        .spec()
                        .restart()
                        .condition()
                        .equals(Optional.of(TaskSpec.RestartPolicy.Condition.NONE));
        return isFinal
                ? new TaskStatus(
                        status.timestamp(),
                        TaskState.FAILED,
                        "started",
                        status.err().isEmpty() ? status.message() : status.err(),
                        status.reason().or(() -> Optional.of(TaskStatus.Reason.OTHER)),
                        status.containerStatus(),
                        status.portStatus(),
                        status.pull())
                : status;
    }

    /// Completes a reported task status with facts that a node forgets when the daemon restarts. Copies the image
    /// digest, and whether the task has data on the node, from the stored task.
    private static TaskStatus withKnownImage(TaskStatus status, Task stored) {
        String digest = stored.status().imageDigest();
        return status.containerStatus()
                .map(container -> digest.isEmpty() ? container : container.withImageDigest(digest))
                .map(container -> stored.status().hasLocalData() ? container.withLocalData(true) : container)
                .map(status::withContainer)
                .orElse(status);
    }

    /// Returns the anonymous volumes to store with a report. A daemon that has just started reports none yet, and
    /// only a task that keeps its volumes may change them.
    private static List<AnonymousVolume> acceptAnonymousVolumes(TaskStatus status, Task stored, View view) {
        return status.anonymousVolumes().isEmpty() || !AnonymousVolumes.areKeptBy(stored, view)
                ? stored.status().anonymousVolumes()
                : status.anonymousVolumes();
    }

    /// Limits the ports in a reported status to the number that the task should publish, because a compromised
    /// node could fill the cluster state with ports.
    private static TaskStatus limitReportedPorts(TaskStatus status, Task task, View view) {
        if (status.portStatus().ports().isEmpty()) {
            return status;
        }
        List<PortConfig> ordered = view.revisions()
                .find(task.origin().revision())
                .map(Revision::hostPorts)
                .orElse(List.of());
        int longest =
                ordered.stream().mapToInt(port -> port.name().length()).max().orElse(0);
        return status.withPorts(status.portStatus().ports().stream()
                .filter(port -> port.name().length() <= longest)
                .limit(ordered.size())
                .toList());
    }

    /// Clamps a report's timestamp between the previous report's timestamp and `now`, because the node's clock may
    /// be wrong.
    private static TaskStatus clampTimestamp(TaskStatus status, Task stored, Instant now) {
        Instant earliest = stored.status().timestamp();
        Instant timestamp = status.timestamp().isBefore(earliest) ? earliest : status.timestamp();
        return status.observedAt(timestamp.isAfter(now) ? now : timestamp);
    }

    /// Returns true if two statuses differ only in the timestamp, so that the second status is redundant.
    private static boolean equalsIgnoringTime(TaskStatus one, TaskStatus other) {
        return one.state() == other.state()
                && one.message().equals(other.message())
                && one.err().equals(other.err())
                && one.containerStatus().equals(other.containerStatus())
                && one.pull().equals(other.pull())
                && one.portStatus().equals(other.portStatus());
    }
}
