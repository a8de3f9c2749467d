package io.panal.client.deploy;

import io.panal.api.model.RouteClaim;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.Settings;
import io.panal.api.model.StackRecord;
import io.panal.api.reason.DeploymentText;
import io.panal.api.reason.PreflightText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.health.ProblemList;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.MissingTaskReasons;
import io.panal.client.progress.ProgressDisplay;
import io.panal.client.progress.ProgressPoller;
import io.panal.client.progress.ProgressState;
import io.panal.client.progress.ServiceConditions;
import io.panal.client.progress.TaskOutputs;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Waits until all tasks of a stack run, and watches each changed service for the service's monitoring period.
/// A stack with routes must also get a good verdict from the leader, who knows the ports and the responses.
/// If the swarm rolls a service back, the rollout fails only after that rollback has ended.
public final class Rollout {
    /// The time for which a changed service's tasks must keep running, if the update config sets no period.
    private static final Duration DEFAULT_MONITOR_PERIOD = Duration.ofSeconds(5);
    /// The time for which polling tolerates an unreachable manager or a missing leader.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);
    private static final int INTERRUPTED_EXIT_CODE = 130;
    /// The longest wait for the leader's verdict after all tasks are stable. A new leader needs ten seconds.
    private static final Duration VERDICT_TIMEOUT = Duration.ofSeconds(15);
    /// The shortest monitoring period of a service with routes, in which the leader learns of a closed port.
    private static final Duration ROUTE_MONITOR_MIN = Duration.ofSeconds(2);
    /// The maximum number of failed services whose output is printed.
    private static final int OUTPUTS_MAX = 3;

    private final ClientSession session;
    private final EngineClient engine;
    /// The name of the stack being deployed.
    private final String stack;
    /// The names of the created or updated services, which must stay healthy for the monitoring period.
    private final Set<String> changed;
    /// The monotonic clock reading at which waiting for the tasks times out.
    private final Duration deadline;
    private final ProgressDisplay display;
    private final RolloutLines progressLines;
    /// Tracks since when each service has had all tasks running. Maps the service name to a monotonic time.
    private final Map<String, Duration> convergedSince = new HashMap<>();
    /// The normalized spec of each changed service at the first poll, to detect changes by other clients.
    private final Map<String, JsonObject> deployed = new TreeMap<>();

    /// The reason for each rollback, by service name. The swarm overwrites the reason when the rollback ends.
    private final Map<String, String> rollbackReasons = new HashMap<>();
    /// The names of the services whose crash loop has been reported with a task's output.
    private final Set<String> reportedCrashLoops = new HashSet<>();
    /// The monotonic clock reading at which to stop waiting for a verdict; empty while tasks are not stable.
    private Optional<Duration> verdictDeadline = Optional.empty();

    /// Is true once the verdict has named a rollback.
    private boolean hasSeenRollback;
    /// The monotonic clock reading at the last successful poll.
    private Duration lastResponseAt;

    /// Is true if a persistent crash loop fails the rollout.
    private boolean isUnattended;

    private Rollout(ClientSession session, String stack, Set<String> changed, Duration timeout, ProgressDisplay display)
            throws CommandFailure {
        this.session = session;
        this.engine = session.engine();
        this.stack = stack;
        this.changed = new HashSet<>(changed);
        this.lastResponseAt = session.monotonicTime();
        this.deadline = lastResponseAt.plus(timeout);
        this.display = display;
        this.progressLines = new RolloutLines(session, stack, display);
    }

    /// Shows progress and blocks until all services of a stack are stable.
    ///
    /// @param changed the names of the services that this deployment created or updated
    /// @param timeout the longest time to wait
    /// @throws CommandFailure with the reason of each task that does not run
    public static void await(ClientSession session, String stack, Set<String> changed, Duration timeout, boolean quiet)
            throws CommandFailure, IOException {
        var display = new ProgressDisplay(session.out(), session.isTerminal(), quiet);
        var rollout = new Rollout(session, stack, changed, timeout, display);
        ProgressPoller.pollUntil(session, rollout::poll, INTERRUPTED_EXIT_CODE, rollout::onInterrupt);
    }

    /// Blocks until all services of a stack are stable, for use inside a server. Unlike [#await], polls only once
    /// a second and gives up on a crash loop, because no user can press Ctrl-C.
    public static void follow(ClientSession session, String stack, Set<String> changed, Duration timeout)
            throws CommandFailure, IOException, InterruptedException {
        var rollout = new Rollout(session, stack, changed, timeout, new ProgressDisplay(session.out(), false, false));
        rollout.isUnattended = true;
        while (!rollout.poll()) {
            session.pause(Duration.ofSeconds(1));
        }
    }

    /// Prints, after Ctrl-C, that the deployment continues in the background.
    private void onInterrupt() {
        display.printMessage(
                "",
                "The deployment continues in the background. Use `panal stack ps " + stack + "` to check progress.");
    }

    /// Fetches and displays the stack's progress, and returns whether the rollout has succeeded. Throws on failure
    /// or timeout.
    private boolean poll() throws CommandFailure, IOException {
        try {
            boolean isDone = evaluate(fetchProgress());
            lastResponseAt = session.monotonicTime();
            return isDone;
        } catch (IOException failure) {
            boolean isTransient = FailureKind.of(failure) == FailureKind.NOBODY_THERE
                    && session.monotonicTime().minus(lastResponseAt).compareTo(RESPONSE_TIMEOUT) < 0;
            if (isTransient) {
                return false;
            }
            throw failure;
        }
    }

    /// Displays the result of one poll, and returns whether the rollout has succeeded.
    private boolean evaluate(StackProgress snapshot) throws CommandFailure, IOException {
        failIfChangedByOthers(snapshot.services());
        boolean isOver = !reportRollbacks(snapshot);
        boolean allConverged = true;
        for (Map.Entry<String, ProgressState> entry : snapshot.progress().entrySet()) {
            ProgressState state = entry.getValue();
            boolean isStable = isStable(snapshot.services().getOrDefault(entry.getKey(), ServiceView.none()), state)
                    && !snapshot.crashing().contains(entry.getKey());
            allConverged &= state.isDone();
            isOver &= isStable || snapshot.isGivenUp(entry.getKey());
        }
        // If everything runs already, the last line is enough.
        if (!isOver || !allConverged || !progressLines.isEmpty()) {
            progressLines.show(snapshot);
        }
        if (isOver && allConverged) {
            if (snapshot.services().values().stream().anyMatch(Rollout::hasRoutes) && !checkVerdict(snapshot)) {
                return false;
            }
            List<String> problems = problems(snapshot);
            String services = snapshot.services().size() == 1
                    ? DeploymentText.ONE_SERVICE.format()
                    : DeploymentText.SERVICE_COUNT.format(snapshot.services().size());
            display.printMessage(
                    "",
                    DeploymentText.STACK_RUNS.format(
                            stack,
                            services,
                            snapshot.runningTasks() == 1
                                    ? DeploymentText.ONE_TASK.format()
                                    : DeploymentText.SEVERAL_TASKS.format(snapshot.runningTasks())));
            problems.forEach(session.err()::println);
            return true;
        }
        if (isOver || session.monotonicTime().compareTo(deadline) > 0) {
            throw CommandFailure.because(describeFailure(snapshot));
        }
        verdictDeadline = Optional.empty();
        reportCrashLoops(snapshot);
        return false;
    }

    /// Announces each rollback of a changed service once, and returns whether any is still in progress.
    private boolean reportRollbacks(StackProgress snapshot) {
        List<ServiceView> returning = snapshot.services().values().stream()
                .filter(service -> changed.contains(service.name()) && isRollingBack(service))
                .toList();
        for (ServiceView service : returning) {
            String name = service.name();
            if (rollbackReasons.putIfAbsent(name, service.updateMessage()) == null) {
                display.printMessage("", DeploymentText.AWAITING_ROLLBACK.format(name));
            }
        }
        return !returning.isEmpty();
    }

    /// Returns whether a service's labels request a route.
    private static boolean hasRoutes(ServiceView service) {
        return !Settings.ofService(service.labels()).routeClaim().equals(RouteClaim.NONE);
    }

    /// Returns whether the leader has nothing against a stack whose tasks are stable; false while it is undecided.
    ///
    /// @throws CommandFailure if the release has failed, or is still in doubt at the timeout
    private boolean checkVerdict(StackProgress snapshot) throws CommandFailure, IOException {
        var newest = NewestRelease.fetch(stack, engine);
        String cause = newest.release().cause();
        Duration now = session.monotonicTime();
        boolean isTimeOver = now.compareTo(deadline) > 0;
        String blamed = newest.release().service();
        if (newest.hasVerdict(StackRecord.Verdict.ROLLED_BACK) && changed.contains(blamed) && !hasSeenRollback) {
            // The rollback began after the services were listed, so the next poll shows it.
            hasSeenRollback = true;
            return false;
        }
        if (!newest.hasSymptom()) {
            if (newest.hasVerdict(StackRecord.Verdict.SUCCEEDED) && !cause.isEmpty() && !changed.isEmpty()) {
                session.err().println(PreflightText.WARNING_LINE.format(cause));
            }
            verdictDeadline = verdictDeadline.or(() -> Optional.of(now.plus(VERDICT_TIMEOUT)));
            return !newest.isStarting()
                    || changed.isEmpty()
                    || isTimeOver
                    || now.compareTo(verdictDeadline.orElseThrow()) > 0;
        }
        boolean hasFailed = newest.hasVerdict(StackRecord.Verdict.FAILED);
        if (!hasFailed && !isTimeOver) {
            progressLines.showIfChanged("Waiting", progressLines.truncateForTerminal(cause), true);
            return false;
        }
        List<String> lines = new ArrayList<>();
        lines.add((hasFailed ? DeploymentText.RELEASE_HAS_FAILED : DeploymentText.RELEASE_DOES_NOT_WORK_YET)
                .format(newest.release().releaseNumber(), stack, cause));
        lines.addAll(fetchOutput(blamed, snapshot));
        newest.describeRollback().ifPresent(lines::add);
        throw CommandFailure.because(String.join("\n", lines));
    }

    /// Prints a failed task's output once for each crash loop, so that the user need not wait for the timeout.
    private void reportCrashLoops(StackProgress snapshot) throws IOException {
        for (Map.Entry<String, ProgressState> entry : snapshot.progress().entrySet()) {
            if (entry.getValue().keepsFailing()
                    && reportedCrashLoops.size() < OUTPUTS_MAX
                    && reportedCrashLoops.add(entry.getKey())) {
                fetchOutput(entry.getKey(), snapshot).forEach(line -> display.printMessage("", line));
            }
        }
    }

    /// Fetches the last lines of a service's failed task.
    private List<String> fetchOutput(String name, StackProgress snapshot) throws IOException {
        ServiceView service = snapshot.services().get(name);
        return service == null ? List.of() : TaskOutputs.describeFailed(service, engine);
    }

    /// Fails if another client has removed a changed service or replaced the task template. The tasks would then
    /// prove nothing about this deployment.
    private void failIfChangedByOthers(Map<String, ServiceView> services) throws CommandFailure {
        for (String name : changed) {
            ServiceView service = services.get(name);
            if (service == null) {
                throw CommandFailure.because(DeploymentText.REMOVED_BY_OTHER_CLIENT.format(name));
            }
            JsonObject now = CanonicalSpec.of(service.spec(), Map.of());
            JsonObject first = deployed.computeIfAbsent(name, _ -> now);
            if (!service.isRolledBack() && !first.tree("TaskTemplate").equals(now.tree("TaskTemplate"))) {
                throw StackDeployment.concurrentChangeError(service, first, now, session);
            }
        }
    }

    private static boolean isRollingBack(ServiceView service) {
        return service.hasUpdateState(UpdateState.ROLLBACK_STARTED);
    }

    private static boolean isRestored(ServiceView service) {
        return service.hasUpdateState(UpdateState.ROLLBACK_COMPLETED);
    }

    private static boolean isUpdating(ServiceView service) {
        return service.hasUpdateState(UpdateState.UPDATING);
    }

    private StackProgress fetchProgress() throws IOException {
        Map<String, ServiceView> services = new TreeMap<>(Text.NATURAL);
        Map<String, List<TaskView>> tasks = new HashMap<>();
        for (ServiceView service :
                ServiceView.listOf(engine.list(CurrentStack.listRequest(Operation.SERVICE_LIST, stack)
                        .with("status", true)
                        .with("condition", true)))) {
            services.put(service.name(), service);
            // An interrupted deployment may have begun this update.
            if (isUpdating(service)) {
                changed.add(service.name());
            }
        }
        var filters = Map.of("label", List.of(CurrentStack.LABEL + "=" + stack), "_up-to-date", List.of("true"));
        for (TaskView task :
                TaskView.listOf(engine.list(RequestPath.of(Operation.TASK_LIST).filters(filters)))) {
            tasks.computeIfAbsent(task.serviceId(), _ -> new ArrayList<>()).add(task);
        }
        var conditions = new ServiceConditions(engine, session.now());
        Map<String, ProgressState> standings = new TreeMap<>(Text.NATURAL);
        Set<String> crashing = new HashSet<>();
        for (ServiceView service : services.values()) {
            if (isCrashing(service, tasks.getOrDefault(service.id(), List.of()))) {
                crashing.add(service.name());
            }
            ProgressState standing =
                    addFailure(service, conditions.findProgress(service, tasks.getOrDefault(service.id(), List.of())));
            boolean isNowhere = standing.isDone() && standing.hasNoEligibleNode(service) && hasProblem(service);
            standings.put(
                    service.name(),
                    isNowhere ? standing.withFailure(DeploymentText.RUNS_ON_NO_NODE.format()) : standing);
        }
        return new StackProgress(services, standings, crashing);
    }

    /// Returns whether a replica is in a crash loop of failures. A command that ends with status 0 may be meant to
    /// repeat.
    private static boolean isCrashing(ServiceView service, List<TaskView> tasks) {
        Map<String, List<TaskView>> replicas = ServiceConditions.groupByReplica(service, tasks);
        return !service.hasJobStatus()
                && service.condition().stream()
                        .flatMap(condition -> condition.looping().stream())
                        .flatMap(key -> replicas.getOrDefault(key, List.of()).stream())
                        .anyMatch(MissingTaskReasons::hasFailed);
    }

    /// Returns whether the swarm's problem list names the service. Used to confirm that a global service without
    /// tasks really has no eligible node. Such a service also has no tasks before the first is created, and after
    /// all have completed.
    private boolean hasProblem(ServiceView service) throws IOException {
        return ProblemList.read(engine, false).stream()
                .flatMap(list -> list.problems().stream())
                .anyMatch(problem -> problem.objectType().equals("service")
                        && problem.objectId().equals(service.id()));
    }

    /// Adds what fails a deployment although the service may run: a rollback or a pause, because the service then
    /// lacks the compose file's spec, and a crash loop if nobody watches.
    private ProgressState addFailure(ServiceView service, ProgressState state) {
        if (changed.contains(service.name()) && service.isRolledBack()) {
            return state.withFailure(describeRollback(service));
        }
        if (isUnattended && state.keepsFailing() && state.failure().isEmpty() && !state.isDone()) {
            return state.withFailure(DeploymentText.TASKS_KEEP_FAILING.format());
        }
        return state.isDone() && service.hasUpdateState(UpdateState.PAUSED)
                ? state.withFailure(service.updateMessage())
                : state;
    }

    /// Says how far a service's rollback has come, and why it began or paused.
    private String describeRollback(ServiceView service) {
        String message = service.updateMessage();
        if (isRestored(service)) {
            return rollbackReasons.getOrDefault(service.name(), DeploymentText.ROLLED_BACK_WITHOUT_REASON.format());
        }
        return (isRollingBack(service) ? DeploymentText.ROLLBACK_CONTINUES : DeploymentText.NOT_ROLLED_BACK)
                .format(message);
    }

    /// Returns whether all tasks of a service run, and for a changed service, have run for the whole monitoring
    /// period.
    private boolean isStable(ServiceView service, ProgressState state) {
        String name = service.name();
        if (!state.isDone()) {
            convergedSince.remove(name);
            return false;
        }
        boolean isJob = service.hasJobStatus() && state.running() > 0;
        if (isJob || !changed.contains(name)) {
            return true;
        }
        long monitor = service.spec().updateConfig().monitorNanos();
        Duration period = monitor == 0 ? DEFAULT_MONITOR_PERIOD : Duration.ofNanos(monitor);
        if (period.compareTo(ROUTE_MONITOR_MIN) < 0 && hasRoutes(service)) {
            period = ROUTE_MONITOR_MIN;
        }
        Duration since = convergedSince.computeIfAbsent(name, _ -> session.monotonicTime());
        return !isUpdating(service) && session.monotonicTime().minus(since).compareTo(period) >= 0;
    }

    /// Returns the first line of the error message, which says what runs now.
    private String summarizeFailure(StackProgress snapshot) {
        List<String> restored = snapshot.services().values().stream()
                .filter(Rollout::isRestored)
                .map(service -> service.name())
                .filter(changed::contains)
                .toList();
        boolean allRun = restored.stream()
                .map(snapshot.progress()::get)
                .allMatch(state -> state != null && state.running() >= state.desired());
        return restored.isEmpty() || !allRun
                ? DeploymentText.STACK_RUNS_PARTLY.format(stack, snapshot.runningTasks(), snapshot.desiredTasks())
                : DeploymentText.PREVIOUS_VERSION_RUNS.format(stack, String.join(", ", restored));
    }

    /// Builds the error message that explains, service by service, why the stack does not run completely.
    private String describeFailure(StackProgress snapshot) throws IOException {
        var reasons = new MissingTaskReasons(engine, session.now());
        List<String> lines = new ArrayList<>();
        lines.add(summarizeFailure(snapshot));
        for (Map.Entry<String, ProgressState> entry : snapshot.progress().entrySet()) {
            ServiceView service = snapshot.services().getOrDefault(entry.getKey(), ServiceView.none());
            if (!entry.getValue().isDone()) {
                lines.addAll(reasons.explain(service, entry.getValue()));
                if (changed.contains(entry.getKey()) && service.isRolledBack()) {
                    reasons.explainRollback(service).ifPresent(lines::add);
                }
            } else if (snapshot.crashing().contains(entry.getKey())) {
                lines.add(entry.getKey() + ": " + DeploymentText.TASKS_KEEP_FAILING.format());
            } else if (!isStable(service, entry.getValue())) {
                lines.add(entry.getKey() + ": " + DeploymentText.STILL_MONITORED.format());
            }
        }
        List<String> failed = snapshot.progress().entrySet().stream()
                .filter(entry -> !entry.getValue().isDone() && !waitsForNode(entry.getValue()))
                .map(Map.Entry::getKey)
                .limit(OUTPUTS_MAX)
                .toList();
        for (String name : failed) {
            lines.addAll(fetchOutput(name, snapshot));
        }
        lines.addAll(problems(snapshot));
        var newest = NewestRelease.fetch(stack, engine);
        // A rollback that replaces no task ends before a poll sees its reason.
        String blamed = newest.release().service();
        if (newest.hasVerdict(StackRecord.Verdict.ROLLED_BACK)
                && changed.contains(blamed)
                && !rollbackReasons.containsKey(blamed)) {
            lines.add(1, newest.release().cause());
        }
        newest.describeRollback().ifPresent(lines::add);
        return String.join("\n", lines);
    }

    /// Returns whether a service only lacks tasks that have no node yet, which no output would explain.
    private static boolean waitsForNode(ProgressState state) {
        return state.failure().isEmpty()
                && state.lacking().stream()
                        .allMatch(slot -> slot.getFirst().nodeId().isEmpty());
    }

    /// Fetches the daemon's problem reports for the stack's services, the nodes and the swarm, as printable lines.
    private List<String> problems(StackProgress snapshot) throws IOException {
        return ProblemList.describeForServices(
                snapshot.services().values().stream()
                        .map(service -> service.id())
                        .collect(Collectors.toSet()),
                engine,
                false);
    }
}
