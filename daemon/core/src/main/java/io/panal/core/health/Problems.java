package io.panal.core.health;

import io.panal.api.codec.Codec;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Finding;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Service;
import io.panal.api.model.SwarmBackupState;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.RouteCheckText;
import io.panal.api.reason.RouteText;
import io.panal.api.reason.SwarmText;
import io.panal.api.request.Operation;
import io.panal.api.route.CertificateSource;
import io.panal.api.route.RouteStatus;
import io.panal.core.access.Visibility;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.HostCertificates;
import io.panal.core.route.RouteStatuses;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import io.panal.core.volume.StateBackupSchedule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Builds the swarm's list of problems: the most severe first, and each root cause followed by its consequences.
public final class Problems {
    /// Limits the problems in a response, because the list is sent between nodes and read by a person.
    private static final int LISTED_MAX = 500;

    /// The remaining lifetime of the swarm's root CA certificate at which a warning appears.
    private static final Duration ROOT_EXPIRY_WARNING_PERIOD = Duration.ofDays(30);

    private Problems() {}

    /// Runs all health checks, and returns the swarm's problems in display order. Reads every node, task and
    /// volume once.
    public static List<Problem> of(Observation observation) {
        List<Problem> all = new ArrayList<>(runCheck(Kind.NODES, NodeProblems::of, observation));
        all.addAll(runCheck(Kind.LEADER, ProgressProblems::of, observation));
        all.addAll(runCheck(Kind.PEERS, Problems::findPeerProblems, observation));
        all.addAll(runCheck(Kind.SERVICES, ServiceProblems::of, observation));
        all.addAll(runCheck(Kind.SERVICES, ReleaseProblems::of, observation));
        all.addAll(runCheck(Kind.SERVICES, FenceProblems::of, observation));
        all.addAll(runCheck(Kind.SERVICES, ShareProblems::of, observation));
        all.addAll(runCheck(Kind.SERVICES, MemoryProblems::of, observation));
        all.addAll(runCheck(Kind.SERVICES, PrivilegeProblems::of, observation));
        all.addAll(runCheck(Kind.SERVICES, MemberProblems::of, observation));
        all.addAll(runCheck(Kind.VOLUMES, VolumeProblems::of, observation));
        all.addAll(runCheck(Kind.VOLUMES, SplitVolumeProblems::of, observation));
        all.addAll(runCheck(Kind.VOLUMES, StandbyProblems::of, observation));
        all.addAll(runCheck(Kind.LABELS, LabelProblems::of, observation));
        all.addAll(runCheck(Kind.NETWORKS, AddressProblems::of, observation));
        all.addAll(runCheck(Kind.NETWORKS, WireGuardProblems::of, observation));
        all.addAll(runCheck(Kind.ROUTES, Problems::findRouteProblems, observation));
        all.addAll(runCheck(Kind.ROUTES, TrafficStatus::findFailingRoutes, observation));
        all.addAll(runCheck(Kind.SERVICES, state -> ReleaseProblems.findFailures(state, all), observation));
        observation.view().cluster().ifPresent(cluster -> all.addAll(findSwarmProblems(cluster, observation)));
        observation
                .view()
                .alertSecrets()
                .forEach(secret ->
                        new Receiver(secret).findDeliveryProblem(observation).ifPresent(all::add));
        return deduplicateAndSort(all);
    }

    /// Runs a health check, and converts a crash of the check into a critical problem. Checks read untrusted data
    /// from non-admin users and workers, so a failure must stop neither the daemon nor the alerts.
    private static List<Problem> runCheck(
            Kind kind, Function<Observation, List<Problem>> check, Observation observation) {
        try {
            return check.apply(observation);
        } catch (RuntimeException | StackOverflowError failure) {
            Reason cause = SwarmText.CHECK_FAILS.with(kind.word(), failure);
            Finding checkFailure = Finding.critical(Kind.DAEMON, cause, SwarmText.REPORT_FAULT.with());
            return List.of(Problem.of(
                    Problem.Subject.SWARM, checkFailure.withSubject(kind.word()).withSince(observation.now())));
        }
    }

    /// Returns a problem for each node blamed for lost overlay traffic.
    private static List<Problem> findPeerProblems(Observation observation) {
        return PeerProblems.of(observation.view()).entrySet().stream()
                .map(found -> Problem.reportedBy(found.getKey(), found.getValue()))
                .toList();
    }

    /// Converts a node's local conditions to problems, for a node that has no information about the rest of the
    /// swarm.
    public static List<Problem> ofNode(Problem.Subject node, List<Condition> conditions) {
        boolean isCutOff = conditions.stream()
                .anyMatch(condition ->
                        condition.kind() == Kind.PEERS && condition.subject().isEmpty());
        return deduplicateAndSort(conditions.stream()
                .filter(condition -> !isCutOff
                        || condition.kind() != Kind.PEERS
                        || condition.subject().isEmpty())
                .map(condition -> Problem.reportedBy(node, Finding.of(condition)))
                .toList());
    }

    /// Updates the swarm's list of problems with this manager's latest health check results. The cluster state may
    /// lack these results if the leader is stuck or a disk is full.
    public static List<Problem> withLocalConditions(
            List<Problem> ofSwarm, Problem.Subject node, List<Condition> conditions) {
        // For these kinds, the leader has compared several sources.
        List<Kind> leaderEvaluatedKinds = List.of(Kind.PEERS, Kind.CLOCK, Kind.NODES, Kind.ROUTES, Kind.SERVICES);
        List<Condition> fresh = conditions.stream()
                .filter(condition -> !leaderEvaluatedKinds.contains(condition.kind()))
                .toList();
        Stream<Problem> others = ofSwarm.stream()
                .filter(stored ->
                        !stored.object().id().equals(node.id()) || leaderEvaluatedKinds.contains(stored.kind()));
        return deduplicateAndSort(
                Stream.concat(ofNode(node, fresh).stream(), others).toList());
    }

    /// Returns the reason for each node that is cut off from the overlay data path, by node ID.
    public static Map<String, String> dataPathFailures(View view) {
        Map<String, String> causes = new TreeMap<>();
        PeerProblems.of(view)
                .forEach((node, condition) ->
                        causes.put(node.id(), condition.cause().sentence()));
        return causes;
    }

    /// Removes problems with duplicate IDs, and lists each root cause before its consequences, most severe first.
    private static List<Problem> deduplicateAndSort(List<Problem> found) {
        Map<String, Problem> byId = new LinkedHashMap<>();
        found.forEach(problem -> byId.putIfAbsent(problem.id(), problem));
        List.copyOf(byId.values()).stream()
                .filter(problem -> problem.kind() == Kind.DAEMON || problem.kind() == Kind.LEADER)
                .filter(problem -> problem.severity() == Severity.CRITICAL)
                .forEach(slow -> attributeToHostStall(slow, byId));
        return ProblemOrder.groupByRootCause(byId.values());
    }

    /// Marks a slow daemon as a consequence of the host's disk or CPU stall, if any, and gives the stall the same
    /// severity.
    private static void attributeToHostStall(Problem slow, Map<String, Problem> byId) {
        Stream.of(Kind.DISK, Kind.PROCESSES)
                .map(kind -> Problem.of(
                        slow.object(),
                        Finding.note(kind, Reason.NONE, Reason.NONE).withSubject(Condition.STALL)))
                .flatMap(possible -> Stream.ofNullable(byId.get(possible.id())))
                .findFirst()
                .ifPresent(stall -> {
                    byId.put(stall.id(), stall.withSeverity(slow.severity()));
                    byId.put(slow.id(), slow.withRootCause(slow.object().id()));
                });
    }

    /// Returns the 500 most severe problems, plus a note that counts the omitted problems. Not for alerts, which
    /// need the whole list.
    public static List<Problem> truncate(List<Problem> all) {
        if (all.size() <= LISTED_MAX) {
            return all;
        }
        Reason cause = SwarmText.LIST_FULL.with(all.size() - LISTED_MAX);
        Finding rest = Finding.note(Kind.DAEMON, cause, SwarmText.FIX_FIRST_ONES.with())
                .withSince(all.getLast().since());
        Set<String> worst = all.stream()
                .sorted(Comparator.comparing(Problem::severity))
                .limit(LISTED_MAX)
                .map(Problem::id)
                .collect(Collectors.toCollection(TreeSet::new));
        return Stream.concat(
                        all.stream().filter(problem -> worst.contains(problem.id())),
                        Stream.of(Problem.of(Problem.Subject.SWARM, rest)))
                .toList();
    }

    /// Removes a problem's explanation unless a user may read all of the problem. Its values could otherwise reveal
    /// what the gate removes from the sentences.
    public static Problem restrictExplanation(Problem problem, Visibility visibility) {
        if (problem.explanation().isEmpty()) {
            return problem;
        }
        JsonNode whole = Codec.JSON.tree(Map.of("Problems", List.of(problem.withoutExplanation())));
        JsonNode visible = whole.deepCopy();
        boolean isUnchanged = visibility.filterResponse(Operation.SYSTEM_PROBLEMS, visible) && visible.equals(whole);
        return isUnchanged ? problem : problem.withoutExplanation();
    }

    /// Reports HTTPS routes with a certificate or configuration error, or with a fault that a node has observed.
    private static List<Problem> findRouteProblems(Observation observation) {
        List<Problem> found = new ArrayList<>();
        Map<String, Condition> closedPorts = new TreeMap<>();
        observation.view().nodes().all().stream()
                .flatMap(node -> node.conditions().stream())
                .filter(NodeProblems::isOfRoute)
                .forEach(condition -> closedPorts.putIfAbsent(condition.subject(), condition));
        Map<String, CertificateSource> sources = Routes.hosts(observation.view());
        for (RouteStatus route : RouteStatuses.all(observation.view())) {
            Service service = observation.view().serviceNamed(route.service()).orElseThrow();
            String name = route.name().isEmpty() ? RouteCheckText.NO_ROUTE.format() : route.name();
            var object = new Problem.Subject("route", service.id().value(), name);
            boolean isRenewable = !route.name().isEmpty() && !route.isUserSupplied();
            Reason remedy = RouteText.SEE_ROUTE_ERRORS
                    .with()
                    .and(isRenewable ? RouteText.RENEW_TO_SKIP_WAIT.with(name) : Reason.NONE);
            boolean hasIssuer = !(sources.get(name.split("/", 2)[0]) instanceof CertificateSource.None);
            boolean isServed = route.end().filter(observation.now()::isBefore).isPresent();
            route.findProblem(observation.now())
                    .map(reason -> Problem.of(
                            object,
                            new Finding(
                                    Kind.ROUTES,
                                    "certificate/" + name,
                                    isServed ? Severity.WARNING : Severity.CRITICAL,
                                    observation.toWallClock(service.meta().updatedAt()),
                                    RouteText.OF_ROUTE.with(name, route.service(), reason),
                                    remedy)))
                    .map(problem ->
                            (isRenewable && hasIssuer) ? problem.withActions(RemedyAction.RENEW_CERTIFICATE) : problem)
                    .ifPresent(found::add);
            Optional.ofNullable(closedPorts.get(route.name()))
                    .ifPresent(closed -> found.add(Problem.of(object, closed)));
        }
        observation
                .view()
                .dashboard()
                .flatMap(dashboard -> findDashboardProblem(dashboard, observation))
                .ifPresent(found::add);
        for (CertificatePlan.Job wildcard :
                HostCertificates.of(observation.view()).unusedWildcards()) {
            wildcard.lastFailure()
                    .ifPresent(failure -> found.add(describeFailedWildcard(wildcard.present(), failure, observation)));
        }
        return found;
    }

    /// Reports the failed order of a wildcard certificate that no route's status shows.
    private static Problem describeFailedWildcard(
            Certificate wildcard, Certificate.Failure failure, Observation observation) {
        Finding condition = Finding.warning(
                Kind.ROUTES,
                RouteText.WILDCARD_FAILED.with(wildcard.host(), failure.why()),
                RouteText.FIX_AND_RENEW.with(wildcard.host()));
        return Problem.of(
                Problem.Subject.SWARM,
                condition
                        .withSubject(wildcard.host())
                        .withSince(observation.toWallClock(wildcard.meta().createdAt())));
    }

    /// Reports that the served dashboard has no certificate, or that its certificate is not renewed.
    private static Optional<Problem> findDashboardProblem(Dashboard dashboard, Observation observation) {
        var changedAt = observation.view().cluster().orElseThrow().meta().updatedAt();
        return RouteStatuses.of(dashboard, observation.view())
                .findProblem(observation.now())
                .map(reason -> Finding.warning(
                        Kind.ROUTES,
                        RouteText.OF_DASHBOARD.with(dashboard.name(), reason),
                        RouteText.SEE_ROUTE_ERRORS.with()))
                .map(condition -> condition.withSubject("dashboard").withSince(observation.toWallClock(changedAt)))
                .map(condition -> Problem.of(Problem.Subject.SWARM, condition));
    }

    /// Reports a failed or overdue backup of the swarm's state, and a stalled CA rotation.
    private static List<Problem> findSwarmProblems(Cluster cluster, Observation observation) {
        List<Finding> found = new ArrayList<>();
        Instant changed = cluster.meta().updatedAt();
        describeStateBackupProblem(cluster, observation)
                .ifPresent(cause ->
                        found.add(Finding.warning(Kind.BACKUP, cause, SwarmText.FIX_AND_BACK_UP_SWARM.with())));
        if (observation.hasLasted(changed, Duration.ofMinutes(2))) {
            cluster.authority().rotation().ifPresent(next -> {
                Stream<Node> late = observation.view().nodes().all().stream()
                        .filter(node -> node.description()
                                .filter(description -> description.tlsInfo().hasSameIssuerAs(next.tlsInfo()))
                                .isEmpty());
                found.add(Finding.warning(
                        Kind.CERTIFICATES,
                        SwarmText.ROTATION_WAITS.with(
                                summarizeNames(late.map(Node::hostname).toList())),
                        SwarmText.START_OR_REMOVE_NODES.with()));
            });
        }
        return found.stream()
                .map(condition ->
                        Problem.of(Problem.Subject.SWARM, condition.withSince(observation.toWallClock(changed))))
                .map(problem ->
                        problem.kind() == Kind.BACKUP ? problem.withActions(RemedyAction.BACK_UP_SWARM) : problem)
                .toList();
    }

    /// Describes a backup of the cluster state that failed, is overdue, or has a warning; otherwise empty.
    private static Optional<Reason> describeStateBackupProblem(Cluster cluster, Observation observation) {
        Optional<SwarmBackupState.Attempt> last = cluster.backups().last();
        if (last.isPresent() && !last.get().error().isEmpty()) {
            return Optional.of(SwarmText.SWARM_BACKUP_FAILED.with(last.get().error()));
        }
        return StateBackupSchedule.dueSince(observation.view(), observation.now())
                .filter(observation::isOverdue)
                .map(_ -> SwarmText.SWARM_BACKUP_OVERDUE.with())
                .or(() -> last.filter(backup -> !backup.warning().isEmpty())
                        .map(backup -> SwarmText.SWARM_SAVED_BUT.with(backup.warning())));
    }

    /// Returns a warning if the swarm's root CA certificate expires within 30 days. Called by the leader, which
    /// can read the certificate.
    public static Optional<Condition> checkRootExpiry(Instant expiry, Instant now) {
        return expiry.isAfter(now.plus(ROOT_EXPIRY_WARNING_PERIOD))
                ? Optional.empty()
                : Optional.of(Condition.warning(
                                Kind.CERTIFICATES,
                                SwarmText.ROOT_EXPIRES.format(expiry),
                                CommonText.RUN.format("docker swarm ca --rotate"))
                        .withSubject("root"));
    }

    /// Formats the alphabetically first three names and counts the rest: `a, b, c and 4 more`.
    public static Reason summarizeNames(Collection<String> names) {
        return summarize(names.stream().map(Reason::plain).toList());
    }

    /// Lists the alphabetically first three phrases and counts the rest.
    static Reason summarize(Collection<Reason> phrases) {
        Reason first = phrases.stream()
                .sorted(Comparator.comparing(Reason::sentence))
                .limit(3)
                .reduce(CommonText.PAIR::with)
                .orElse(Reason.NONE);
        return phrases.size() <= 3 ? first : CommonText.MORE_NAMES.with(first, phrases.size() - 3);
    }
}
