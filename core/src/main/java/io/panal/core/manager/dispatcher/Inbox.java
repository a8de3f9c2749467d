package io.panal.core.manager.dispatcher;

import io.panal.core.agent.Report;
import io.panal.core.agent.VolumeReports;
import io.panal.core.codec.Release;
import io.panal.core.manager.ManagerEvent.Reported;
import io.panal.core.manager.ManagerEvent.SessionOpened;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.VolumeReportHandler;
import io.panal.core.model.AddressReport;
import io.panal.core.model.Condition;
import io.panal.core.model.Remedy;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Revision;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import io.panal.core.store.View;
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

/// Reports from nodes that are not in the state yet. Nodes send each report only once, so the inbox keeps it until
/// it is committed.
final class Inbox {
    /// The texts of a usual report fit into this; a larger one counts as several.
    private static final int REPORT_BYTES = 256;

    private final NavigableMap<Id<Node>, SessionOpened> arrivals = new TreeMap<>();
    private final Deque<Reported> reports = new ArrayDeque<>();
    private final List<SessionOpened> arrivalsTaken = new ArrayList<>();
    private final List<Reported> reportsTaken = new ArrayList<>();
    private final NavigableMap<Id<Node>, List<VolumeReports.Report>> volumes = new TreeMap<>();
    private final NavigableMap<Id<Node>, List<VolumeReports.Report>> volumesTaken = new TreeMap<>();
    private int waiting;

    /// Replaces the node's former reports about volumes.
    void add(Id<Node> node, List<VolumeReports.Report> latest) {
        volumes.put(node, latest);
    }

    void add(SessionOpened arrival) {
        arrivals.put(arrival.node(), arrival);
    }

    void add(Reported heard) {
        if (!heard.reports().isEmpty()) {
            reports.add(heard);
            waiting += weight(heard);
        }
    }

    private static int weight(Reported heard) {
        return heard.reports().stream()
                .mapToInt(report -> Math.toIntExact(Math.ceilDiv(report.bytes(), REPORT_BYTES)))
                .sum();
    }

    /// The number of waiting reports; a large one counts as several.
    int queuedWeight() {
        return waiting;
    }

    boolean isEmpty() {
        return arrivals.isEmpty() && reports.isEmpty() && volumes.isEmpty();
    }

    /// Adds as many reports to the draft as the turn has room for.
    void reconcile(Turn turn) {
        onCommitted();
        while (!arrivals.isEmpty() && !turn.isFull()) {
            SessionOpened arrival = arrivals.pollFirstEntry().getValue();
            arrivalsTaken.add(arrival);
            turn.setSuspect(new Turn.Suspect.OfNode(arrival.node()));
            register(arrival, turn);
        }
        while (!volumes.isEmpty() && !turn.isFull()) {
            var latest = volumes.firstEntry();
            turn.setSuspect(new Turn.Suspect.OfNode(latest.getKey()));
            if (VolumeReportHandler.apply(latest.getKey(), latest.getValue(), turn)) {
                volumes.remove(latest.getKey());
            }
            volumesTaken.put(latest.getKey(), latest.getValue());
        }
        var seen = new UpdatedTasks(turn.view(), new LinkedHashMap<>());
        while (!reports.isEmpty() && !turn.isFull()) {
            Reported heard = reports.element();
            turn.setSuspect(new Turn.Suspect.OfNode(heard.node()));
            int taken = 0;
            while (taken < heard.reports().size() && !turn.isFull()) {
                applyTaskReport(heard.node(), heard.reports().get(taken++), seen, turn);
            }
            reports.remove();
            reportsTaken.add(slice(heard, 0, taken));
            waiting -= weight(reportsTaken.getLast());
            if (taken < heard.reports().size()) {
                reports.addFirst(slice(heard, taken, heard.reports().size()));
            }
        }
    }

    private static Reported slice(Reported heard, int from, int to) {
        return new Reported(heard.node(), heard.session(), heard.reports().subList(from, to));
    }

    /// The last turn's reports are committed.
    void onCommitted() {
        arrivalsTaken.clear();
        reportsTaken.clear();
        volumesTaken.clear();
    }

    /// The last turn's reports may not be committed; the next turn adds them again.
    void requeueUncommitted() {
        arrivalsTaken.forEach(arrival -> arrivals.putIfAbsent(arrival.node(), arrival));
        volumesTaken.forEach(volumes::putIfAbsent);
        for (Reported heard : reportsTaken.reversed()) {
            reports.addFirst(heard);
            waiting += weight(heard);
        }
        onCommitted();
    }

    /// Drops the last turn's reports, which cannot be stored.
    ///
    /// @return the nodes that sent them
    NavigableSet<Id<Node>> dropUncommitted() {
        NavigableSet<Id<Node>> speakers = new TreeSet<>();
        arrivalsTaken.forEach(arrival -> speakers.add(arrival.node()));
        speakers.addAll(volumesTaken.keySet());
        reportsTaken.forEach(heard -> speakers.add(heard.node()));
        onCommitted();
        return speakers;
    }

    /// Drops the reports of the node with the most waiting reports.
    ///
    /// @return this node
    Optional<Id<Node>> dropLargestBacklog() {
        NavigableMap<Id<Node>, Integer> each = new TreeMap<>();
        reports.forEach(heard -> each.merge(heard.node(), weight(heard), Integer::sum));
        Optional<Map.Entry<Id<Node>, Integer>> most = each.entrySet().stream().max(Map.Entry.comparingByValue());
        most.ifPresent(dropped -> {
            reports.removeIf(heard -> heard.node().equals(dropped.getKey()));
            waiting -= dropped.getValue();
        });
        return most.map(Map.Entry::getKey);
    }

    /// Drops all that waits of a node.
    void drop(Id<Node> node) {
        arrivals.remove(node);
        volumes.remove(node);
        reports.removeIf(heard -> heard.node().equals(node));
        waiting = reports.stream().mapToInt(Inbox::weight).sum();
    }

    private static void register(SessionOpened arrival, Turn turn) {
        turn.view().nodes().find(arrival.node()).ifPresent(node -> {
            // A turn applies commands first, so an announcement of this turn is newer than the greeting.
            Optional<Instant> announcedAt = turn.draft().hasChangeFor(node)
                    ? node.status().stopAnnouncedAt().filter(turn.now()::equals)
                    : Optional.empty();
            Node registered = node.markReady(arrival.description(), arrival.address())
                    .withStopAnnouncedAt(announcedAt)
                    .withReport(arrival.report()
                            .map(report -> makeReadableByAll(report, turn.view()))
                            .map(report -> node.actsAsManager() ? report : sanitizeWorkerReport(report, node, turn.view())));
            if (!registered.equals(node)) {
                turn.put(registered);
            }
        });
    }

    private static Membership.Report makeReadableByAll(Membership.Report report, View view) {
        return report.addresses()
                .filter(addresses -> Release.neededBy(addresses)
                        .filter(view::hasNodeOlderThan)
                        .isPresent())
                .map(AddressReport::withFindingsAsErrors)
                .map(report::withAddresses)
                .orElse(report);
    }

    /// An administrator runs what `panal doctor` prints, so a worker writes neither its cures nor commands.
    private static Membership.Report sanitizeWorkerReport(Membership.Report report, Node node, View view) {
        Predicate<String> isHosted = name -> view.serviceNamed(name).stream()
                .anyMatch(service -> view.tasksOn(node.id()).stream()
                        .anyMatch(task -> task.serviceId().equals(service.id())));
        return report.withConditions(report.conditions().stream()
                .map(said -> new Condition(
                        said.kind(),
                        said.subject(),
                        said.severity(),
                        said.since(),
                        said.cause().replace('`', '"'),
                        Remedy.sanitize(said.cure(), isHosted)))
                .toList());
    }

    /// The tasks after the reports so far. Asking the draft after each report would store each task by itself.
    private record UpdatedTasks(View before, Map<Id<Task>, Task> changed) {
        Optional<Task> find(Id<Task> id) {
            Task known = changed.get(id);
            return known != null ? Optional.of(known) : before.tasks().find(id);
        }
    }

    private static void applyTaskReport(Id<Node> node, Report report, UpdatedTasks tasks, Turn turn) {
        Optional<Task> task = tasks.find(report.task())
                .filter(stored -> stored.nodeId().filter(node::equals).isPresent() && stored.isAssigned());
        task.ifPresent(known -> {
            TaskStatus news = withKnownImage(limitReportedPorts(report.status(), known, tasks.before()), known);
            Task seen = known.withReportedStatus(clampTimestamp(failIfNotRestartable(news, known, tasks.before()), known, turn.now()));
            if (!equalsIgnoringTime(seen.status(), known.status())) {
                tasks.changed().put(seen.id(), seen);
                turn.put(seen);
            }
        });
    }

    /// A wanted task is shut down only with its host. If it may not be repeated, its work has failed; otherwise a
    /// global service or job would take its node for one without a task.
    static TaskStatus failIfNotRestartable(TaskStatus news, Task task, View view) {
        boolean isFinal = news.state() == TaskState.SHUTDOWN
                && task.isDesired()
                && view.revisionOf(task)
                        .spec()
                        .restart()
                        .condition()
                        .equals(Optional.of(TaskSpec.RestartPolicy.Condition.NONE));
        return isFinal
                ? new TaskStatus(
                        news.timestamp(),
                        TaskState.FAILED,
                        "started",
                        news.err().isEmpty() ? news.message() : news.err(),
                        news.reason().or(() -> Optional.of(TaskStatus.Reason.OTHER)),
                        news.containerStatus(),
                        news.portStatus(),
                        news.pull())
                : news;
    }

    /// A node names a container's image and its local data only until its daemon restarts.
    private static TaskStatus withKnownImage(TaskStatus news, Task known) {
        String digest = known.status().imageDigest();
        return news.containerStatus()
                .map(container -> digest.isEmpty() ? container : container.withImageDigest(digest))
                .map(container -> known.status().hasLocalData() ? container.withLocalData(true) : container)
                .map(news::withContainer)
                .orElse(news);
    }

    /// Keeps no more ports than the task was ordered to publish: a compromised node could fill the state with them.
    private static TaskStatus limitReportedPorts(TaskStatus news, Task task, View view) {
        if (news.portStatus().ports().isEmpty()) {
            return news;
        }
        List<PortConfig> ordered = view.revisions()
                .find(task.origin().revision())
                .map(Revision::hostPorts)
                .orElse(List.of());
        int longest =
                ordered.stream().mapToInt(port -> port.name().length()).max().orElse(0);
        return news.withPorts(news.portStatus().ports().stream()
                .filter(port -> port.name().length() <= longest)
                .limit(ordered.size())
                .toList());
    }

    /// A node's clock may be wrong. Limits the report's time to between the last known report and now.
    private static TaskStatus clampTimestamp(TaskStatus news, Task known, Instant now) {
        Instant earliest = known.status().timestamp();
        Instant told = news.timestamp().isBefore(earliest) ? earliest : news.timestamp();
        return news.observedAt(told.isAfter(now) ? now : told);
    }

    /// Whether two reports differ only in their time, so that the second one is redundant.
    private static boolean equalsIgnoringTime(TaskStatus one, TaskStatus other) {
        return one.state() == other.state()
                && one.message().equals(other.message())
                && one.err().equals(other.err())
                && one.containerStatus().equals(other.containerStatus())
                && one.pull().equals(other.pull())
                && one.portStatus().equals(other.portStatus());
    }
}
