package io.panal.core.manager.scaler;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Scaling;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskState;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.reason.UpdateText;
import io.panal.core.agent.LoadReport;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/// Autoscales services: sums the nodes' load reports once a second, and applies the replica counts that [Demand]
/// derives.
///
/// A request wakes a sleeping (scaled to zero) service at once. A sleeping service causes no work.
public final class Scaler {
    /// The interval at which the autoscaler samples the load and adjusts replica counts.
    private static final Duration TICK = Duration.ofSeconds(1);
    /// The number of reporting periods after which a node's last load report is stale.
    private static final int PERIODS_MISSED = 3;
    /// Explains to users why a service with files in an anonymous volume is not scaled to zero.
    private static final String ANONYMOUS_VOLUME_MESSAGE = ServiceCheckText.SLEEP_WOULD_DELETE_FILES.format();

    /// A node's load report, with the time of arrival.
    private record ReceivedReport(LoadReport report, Instant at) {
        /// Returns true if the load report arrived within the last three reporting periods.
        boolean isFresh(View view, Instant now) {
            return at.plus(LoadReport.period(view.nodes().size()).multipliedBy(PERIODS_MISSED))
                    .isAfter(now);
        }
    }

    /// The last load report of each node. The report of an unresponsive node counts until the node is marked as
    /// down.
    private final Map<Id<Node>, ReceivedReport> lastReports = new LinkedHashMap<>();
    /// The moving average and recent peak load of each running autoscaled service.
    private final Map<Id<Service>, LoadWindow> windows = new LinkedHashMap<>();
    /// The last hour's load and replica counts of each autoscaled service.
    private final Map<Id<Service>, LoadHistory> histories = new LinkedHashMap<>();

    /// The services that are scaled to zero, and for which requests are waiting. Nodes repeat these reports, so a
    /// discarded turn loses nothing.
    private final Set<Id<Service>> servicesToWake = new TreeSet<>();
    /// The time of the next load sample and scaling decision.
    private Instant tickAt = Instant.EPOCH;

    /// Discards all measurements after a clock jump, and starts over like a new leader.
    public void reset() {
        lastReports.clear();
        windows.clear();
        histories.clear();
        tickAt = Instant.EPOCH;
    }

    /// Stores a node's load report, and marks each scaled-to-zero service with waiting requests to be started.
    public void onLoadReported(Id<Node> node, LoadReport report, View view, Instant now) {
        lastReports.put(node, new ReceivedReport(report, now));
        for (String name : report.requests().keySet()) {
            Id<Service> id = new Id<>(name);
            Optional.ofNullable(windows.get(id)).ifPresent(window -> window.markActive(now));
            if (view.services().find(id).filter(Service::isAsleep).isPresent()) {
                servicesToWake.add(id);
            }
        }
    }

    /// Returns when the autoscaler must run next; empty if there is no service to measure or to start.
    public Optional<Instant> wakeAt(View view) {
        if (!servicesToWake.isEmpty()) {
            return Optional.of(Instant.EPOCH);
        }
        return windows.isEmpty() && view.activeAutoscaledServices().isEmpty() ? Optional.empty() : Optional.of(tickAt);
    }

    /// Starts the scaled-to-zero services that have waiting requests, and once a second adjusts all replica counts
    /// to the load.
    ///
    /// @return the load histories of all services; empty if no adjustment was due
    public Optional<Map<Id<Service>, LoadHistory>> reconcile(Turn turn) {
        if (wakeAt(turn.draft().base()).filter(at -> !at.isAfter(turn.now())).isEmpty()) {
            return Optional.empty();
        }
        View view = turn.view();
        for (Id<Service> id : servicesToWake) {
            windows.remove(id);
            view.services()
                    .find(id)
                    .filter(Service::isAsleep)
                    .ifPresent(service -> applyStep(
                            new Scaling.Step(turn.now(), 1, UpdateText.REQUEST_WAITS.format()), service, turn));
        }
        servicesToWake.clear();
        if (tickAt.isAfter(turn.now())) {
            return Optional.empty();
        }
        tickAt = turn.now().plus(TICK);
        tick(view, turn);
        turn.clearSuspect();
        return Optional.of(Collections.unmodifiableMap(new LinkedHashMap<>(histories)));
    }

    /// Samples the load of each autoscaled service, applies the resulting replica count, and extends the load
    /// history.
    private void tick(View view, Turn turn) {
        lastReports
                .keySet()
                .removeIf(node -> view.nodes()
                        .find(node)
                        .filter(stored -> !stored.isDown())
                        .isEmpty());
        histories
                .keySet()
                .removeIf(id -> view.services()
                        .find(id)
                        .filter(service -> service.spec().labels().containsKey(Label.SCALE_MAX.key()))
                        .isEmpty());
        windows.entrySet()
                .removeIf(known -> !view.services()
                        .find(known.getKey())
                        .map(Service::spec)
                        .filter(spec -> spec.replicas() > 0)
                        .flatMap(ServiceSpec::scalePolicy)
                        .equals(Optional.of(known.getValue().policy())));
        lastReports.values().stream()
                .filter(latest -> !latest.isFresh(view, turn.now()))
                .flatMap(latest -> Stream.concat(
                        latest.report().requests().keySet().stream(), latest.report().millicores().keySet().stream()))
                .flatMap(service -> Stream.ofNullable(windows.get(new Id<Service>(service))))
                .forEach(window -> window.restartObservation(turn.now()));
        Map<String, Map<Id<Node>, Integer>> requests = byService(LoadReport::requests);
        Map<String, Map<Id<Node>, Integer>> millicores = byService(LoadReport::millicores);
        Optional<String> silentProxy = describeUnreportingNode(
                view.ingress().stream().flatMap(ingress -> view.nodesIn(ingress.id()).stream()), view, turn.now());
        for (Service service : view.activeAutoscaledServices()) {
            if (!turn.tryWorkOn(service.id())) {
                continue;
            }
            LoadWindow window = windows.computeIfAbsent(
                    service.id(),
                    _ -> new LoadWindow(service.spec().scalePolicy().orElseThrow(), turn.now()));
            Optional<String> unsettled = findScaleDownBlocker(service, view);
            boolean staysAwake = window.policy().maySleep() && hasAnonymousFiles(service, view);
            if (staysAwake || unsettled.isPresent()) {
                window.markActive(turn.now());
            }
            Optional<String> hold = unsettled.or(() -> window.policy().countsRequests()
                    ? silentProxy
                    : describeUnreportingNode(nodesRunning(service, view), view, turn.now()));
            double load = switch (window.policy().measure()) {
                case REQUESTS -> requestLoad(requests.getOrDefault(service.id().value(), Map.of()), service, view);
                case CPU -> cpuLoad(millicores.getOrDefault(service.id().value(), Map.of()), service, view);
            };
            Demand demand = window.add(load, hold.isEmpty(), turn.now());
            applyDemand(service, window, demand, turn);
            histories.put(
                    service.id(),
                    histories
                            .getOrDefault(service.id(), LoadHistory.NONE)
                            .withSample(
                                    new LoadHistory.Point(
                                            demand.load(), service.spec().replicas()),
                                    hold.orElse(
                                            staysAwake && service.spec().replicas() == 1
                                                    ? ANONYMOUS_VOLUME_MESSAGE
                                                    : ""),
                                    turn.wallTime()));
        }
    }

    /// Returns one metric of the nodes' last load reports, keyed by service ID and then by node.
    private Map<String, Map<Id<Node>, Integer>> byService(Function<LoadReport, Map<String, Integer>> measure) {
        Map<String, Map<Id<Node>, Integer>> loads = new LinkedHashMap<>();
        lastReports.forEach((node, latest) -> measure.apply(latest.report())
                .forEach((service, load) -> loads.computeIfAbsent(service, _ -> new LinkedHashMap<>())
                        .put(node, load)));
        return loads;
    }

    /// Returns the service's CPU load in cores. Trusts only the reports of managers, and of workers that run the
    /// service.
    private static double cpuLoad(Map<Id<Node>, Integer> millicores, Service service, View view) {
        return sumTrustedLoads(millicores, service, view) / 1000;
    }

    /// Returns the number of in-flight requests to the service, as input for autoscaling.
    ///
    /// Any node's proxy may receive all requests, so the reports of all nodes are summed. Workers that do not run
    /// the service are not trusted. Their reports count only up to the number of connections that the tasks have.
    private double requestLoad(Map<Id<Node>, Integer> open, Service service, View view) {
        double all = open.values().stream().mapToDouble(Integer::doubleValue).sum();
        double trusted = sumTrustedLoads(open, service, view);
        if (trusted == all) {
            return all;
        }
        double connections = nodesRunning(service, view)
                .map(Node::id)
                .distinct()
                .flatMap(node -> Stream.ofNullable(lastReports.get(node)))
                .mapToDouble(
                        latest -> latest.report().connectionsOf(service.id().value()))
                .sum();
        return Math.clamp(Math.max(1, connections), trusted, all);
    }

    /// Returns a service's total load for autoscaling, from trusted reports only. Reports count as trusted if sent
    /// by a manager, or by a node that runs a task of the service.
    private static double sumTrustedLoads(Map<Id<Node>, Integer> loads, Service service, View view) {
        if (loads.isEmpty()) {
            return 0;
        }
        Stream<Id<Node>> hosts = view.tasksOf(service.id()).stream()
                .filter(task -> !task.isEnded())
                .flatMap(task -> task.nodeId().stream());
        return Stream.concat(view.managers().stream().map(Node::id), hosts)
                .distinct()
                .mapToDouble(node -> loads.getOrDefault(node, 0))
                .sum();
    }

    /// Returns why the service must not scale down: an update is unfinished, or no task is running. Scaling a
    /// broken service to zero would make the service look healthy.
    private static Optional<String> findScaleDownBlocker(Service service, View view) {
        return switch (service.updateStatus().map(Service.UpdateStatus::state).orElse(Service.UpdateState.COMPLETED)) {
            case UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED ->
                Optional.of(UpdateText.UPDATE_NOT_ENDED.format());
            case COMPLETED, ROLLBACK_COMPLETED ->
                nodesRunning(service, view).findAny().isEmpty()
                        ? Optional.of(UpdateText.NO_TASK_RUNS.format())
                        : Optional.empty();
        };
    }

    /// Returns true if a task has files in an anonymous volume, which scaling to zero would delete.
    private boolean hasAnonymousFiles(Service service, View view) {
        return nodesRunning(service, view)
                .flatMap(node -> Stream.ofNullable(lastReports.get(node.id())))
                .anyMatch(last ->
                        last.report().withAnonymousFiles().contains(service.id().value()));
    }

    /// Returns the node of each running task of the service, possibly with duplicates.
    private static Stream<Node> nodesRunning(Service service, View view) {
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.isDesired() && task.status().state() == TaskState.RUNNING)
                .flatMap(task -> task.nodeId().flatMap(view.nodes()::find).stream());
    }

    /// Returns a message that names the first node that is up but has no recent load report; empty if all nodes
    /// report.
    private Optional<String> describeUnreportingNode(Stream<Node> nodes, View view, Instant now) {

        return nodes.filter(node -> !node.isDown()
                        && Optional.ofNullable(lastReports.get(node.id()))
                                .filter(latest -> latest.isFresh(view, now))
                                .isEmpty())
                .findFirst()
                .map(node -> UpdateText.LOAD_NOT_REPORTED.format(node.hostname()));
    }

    /// Scales the service to the replica count that the load calls for. If the count stays the same, updates the
    /// overload status.
    private static void applyDemand(Service service, LoadWindow window, Demand demand, Turn turn) {
        Scaling current = service.scaling().orElse(Scaling.NONE);
        long count = service.spec().replicas();
        demand.nextStep(window.policy(), count, turn.now())
                .ifPresentOrElse(
                        step -> applyStep(step, service, turn),
                        () -> store(
                                service,
                                count,
                                current.withOverload(
                                        window.nextOverload(current.overload(), demand.load(), turn.now())),
                                turn));
    }

    /// Sets the service's replica count, and records the change in the service's scaling history.
    private static void applyStep(Scaling.Step step, Service service, Turn turn) {
        store(service, step.count(), service.scaling().orElse(Scaling.NONE).withStep(step), turn);
    }

    /// Stores an autoscaled service's new replica count and scaling history. If the service has already changed in
    /// this turn, leaves the update to the next autoscaler run, because the service's version is not final yet.
    private static void store(Service service, long count, Scaling next, Turn turn) {
        if (!next.equals(service.scaling().orElse(Scaling.NONE))
                && !turn.isFull()
                && !turn.draft().hasChangeFor(service)) {
            turn.put(service.withAutoscaledCount(count, next));
        }
    }
}
