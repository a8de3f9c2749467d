package io.panal.client.deploy;

import io.panal.api.model.ReleaseSource;
import io.panal.api.model.StackRecord;
import io.panal.api.reason.DeploymentText;
import io.panal.api.reason.ReasonKind;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.Redaction;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.compose.tree.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// Deploys a stack in idempotent passes.
///
/// Each pass reads the current state and applies the remaining changes. The next pass therefore completes an
/// interrupted pass, for example after a leader change or a conflict with another client.
public final class StackDeployment {
    /// Limits the retries of reading the stack's state after transient errors.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RETRY_DELAY = Duration.ofMillis(300);
    /// The maximum number of attempts to read the stack's state and apply the remaining changes.
    private static final int PASSES_MAX = 20;

    private final ClientSession session;
    /// Sends Engine API requests over several connections at once.
    private final ParallelRequests requests;
    /// The desired state of the stack, from the compose file.
    private final TargetStack target;
    /// Resolves image tags to digests, and supplies registry credentials.
    private final ImagePinning pinning;
    /// Controls whether objects that are no longer in the compose file are removed.
    private final boolean prune;
    /// The IDs of the networks, secrets and configs created so far, by kind and name, such as `secret shop_key`.
    private final Map<String, String> createdIds = new HashMap<>();
    /// The names of the services that this deployment has created or updated.
    private final Set<String> changedServices = new HashSet<>();
    /// The random ID by which the manager groups this deployment's requests.
    private final String id = UUID.randomUUID().toString();
    /// The latest error message, kept to suppress repeated warnings and to explain a final failure.
    private String lastError = "";
    /// The commit and message that the release records.
    private ReleaseSource source = ReleaseSource.NONE;

    /// The volumes and paths whose data the user means to leave behind.
    private List<String> leftData = List.of();

    /// Prepares the deployment of a target stack, without sending any change.
    ///
    /// @param prune whether to remove objects that are no longer in the file
    public StackDeployment(ClientSession session, TargetStack target, ImagePinning pinning, boolean prune)
            throws CommandFailure {
        this.session = session;
        this.requests = session.requests();
        this.target = target;
        this.pinning = pinning;
        this.prune = prune;
    }

    /// Lets the deployment leave the data in these volumes or paths behind, and returns this deployment.
    public StackDeployment leaveData(List<String> names) {
        leftData = names;
        return this;
    }

    /// Returns the diff that [#run] would apply, or an empty string, and prints the warnings.
    ///
    /// @throws CommandFailure if the swarm would reject the deployment
    public String preview() throws CommandFailure, IOException {
        DryRunResult prospect = toDryRunResult(computeValidChanges(), session.redaction());
        warn(prospect.warnings());
        List<String> refusals = new ArrayList<>(prospect.refusals());
        refusals.addAll(prospect.data().describe());
        if (!refusals.isEmpty()) {
            throw CommandFailure.because(
                    prospect.difference() + "The swarm would refuse this:\n" + String.join("\n", refusals));
        }
        return prospect.difference();
    }

    /// The diff, warnings and errors that a deployment would produce.
    ///
    /// @param difference the diff; empty if nothing would change
    /// @param kept the objects that are no longer in the file, but are not pruned
    /// @param missing the missing external objects, each with a position in the file
    /// @param data the objections about data that would stay behind or be split
    public record DryRunResult(
            String difference,
            List<String> warnings,
            List<String> kept,
            List<Problem> missing,
            List<String> refusals,
            DataGuard.Verdict data) {}

    /// Computes the effects of [#run] without changing anything. Rejections are returned instead of thrown.
    public DryRunResult dryRun(Redaction redaction) throws CommandFailure, IOException {
        return toDryRunResult(computeChangesWithRetry(), redaction);
    }

    /// Has the swarm check the planned changes, and describes them.
    private DryRunResult toDryRunResult(StackChanges planned, Redaction redaction) throws CommandFailure, IOException {
        StackChanges now = new DryRunChecks(session.engine(), target).check(planned);
        DataGuard.Verdict data = planned.refusals().isEmpty() ? checkData() : DataGuard.Verdict.NONE;
        return new DryRunResult(
                Preview.of(now.changes(), now.volumes(), redaction),
                Stream.concat(now.warnings().stream(), data.warnings().stream()).toList(),
                now.changes().kept(),
                PreflightChecks.findMissingExternals(now.present(), target),
                now.refusals(),
                data);
    }

    /// Asks the swarm whether the deployment would leave data behind or split it.
    private DataGuard.Verdict checkData() throws CommandFailure, IOException {
        return readWithRetry(() -> new DataGuard(session.engine(), leftData).checkFile(target, prune));
    }

    /// Applies the changes like [#run()], and records a commit and a message in the release.
    public Set<String> run(ReleaseSource releaseSource) throws CommandFailure, IOException {
        source = releaseSource;
        Set<String> changed = run();
        if (!source.message().isEmpty()
                || (changed.isEmpty() && !source.commit().isEmpty())) {
            warn(fetchRelease().flatMap(newest -> newest.describeUnrecorded(source, !changed.isEmpty())).stream()
                    .toList());
        }
        return changed;
    }

    /// Fetches the stack's newest release; empty if no manager responds, which must not change the result.
    private Optional<NewestRelease> fetchRelease() throws CommandFailure {
        try {
            return Optional.of(NewestRelease.fetch(target.stack(), session.engine()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Applies the changes, retrying for up to 20 passes, without waiting for tasks.
    ///
    /// @return the names of the services that were created or updated
    /// @throws CommandFailure if the swarm rejects a change, or another client changes a service
    public Set<String> run() throws CommandFailure, IOException {
        StackChanges first = computeValidChanges();
        DataGuard.Verdict data = checkData();
        data.require();
        if (first.changes().services().stream().anyMatch(LargeServices::isLarge)) {
            throwIfRefused(new DryRunChecks(session.engine(), target).check(first));
        }
        first.volumes().forEach(session.out()::println);
        warn(data.warnings());
        warn(first.warnings());
        StackChanges now = first;
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            if (now.changes().isEmpty() || apply(now.changes())) {
                throwIfRejected(executeInParallel(listRetries(first)));
                return changedServices;
            }
            pause();
            now = computeValidChanges();
            refuseToOverwrite(first.present(), now);
        }
        throw CommandFailure.because(DeploymentText.STACK_NOT_FINISHED.format(target.stack(), lastError));
    }

    /// Returns updates without a change for services that match the file, although their last release has failed.
    /// Such an update begins a release, continues a paused update, and ends the problem.
    private List<DeploymentStep> listRetries(StackChanges found) throws CommandFailure {
        String blamed = changedServices.isEmpty()
                ? fetchRelease()
                        .filter(newest -> newest.hasVerdict(StackRecord.Verdict.FAILED))
                        .filter(newest -> !newest.hasSymptom())
                        .map(newest -> newest.release().service())
                        .orElse("")
                : "";
        return found.present().services().values().stream()
                .filter(service -> (service.isRolledBack() && !service.hasPreviousSpec())
                        || service.isPaused()
                        || service.name().equals(blamed))
                .filter(service -> found.changes().unchanged().contains(service.name()))
                .<DeploymentStep>map(service -> new DeploymentStep.Update(
                        service, service.spec(), ServiceSpecView.none(), ServiceSpecView.none()))
                .toList();
    }

    /// Computes the remaining changes.
    ///
    /// @throws CommandFailure if the swarm would reject any change
    private StackChanges computeValidChanges() throws CommandFailure, IOException {
        StackChanges now = computeChangesWithRetry();
        throwIfRefused(now);
        return now;
    }

    private void throwIfRefused(StackChanges now) throws CommandFailure {
        List<String> refusals = Stream.concat(
                        PreflightChecks.findMissingExternals(now.present(), target).stream()
                                .map(Problem::toString),
                        now.refusals().stream())
                .toList();
        if (!refusals.isEmpty()) {
            throw CommandFailure.because(String.join("\n", refusals));
        }
    }

    private StackChanges computeChangesWithRetry() throws CommandFailure, IOException {
        return readWithRetry(() -> StackChanges.of(requests, target, pinning, prune));
    }

    /// Requests that change nothing.
    private interface Reading<T> {
        T run() throws CommandFailure, IOException;
    }

    /// Repeats a reading while the swarm has no leader.
    private <T> T readWithRetry(Reading<T> reading) throws CommandFailure, IOException {
        Duration deadline = session.monotonicTime().plus(TIMEOUT);
        while (true) {
            try {
                return reading.run();
            } catch (IOException failure) {
                boolean passes = FailureKind.of(failure) != FailureKind.REFUSED;
                if (!passes
                        || !mayBeTransient(failure)
                        || session.monotonicTime().compareTo(deadline) > 0) {
                    throw failure;
                }
                warnOnce("Waiting", failure);
                pause();
            }
        }
    }

    /// Returns whether a failure is worth a retry. A connection failure before the first change is not, because
    /// the address is probably wrong.
    private boolean mayBeTransient(IOException failure) {
        return !changedServices.isEmpty() || !createdIds.isEmpty() || failure instanceof RefusedException;
    }

    /// Prints an error as a warning, unless equal to the previous error.
    private void warnOnce(String subject, IOException failure) {
        String message = subject + ": " + failure.getMessage();
        if (!message.equals(lastError)) {
            lastError = message;
            warn(List.of(message));
        }
    }

    /// Flushes stdout, then prints each warning to stderr.
    private void warn(List<String> warnings) {
        session.out().flush();
        warnings.forEach(session.err()::println);
    }

    /// Sleeps for the delay between retries. An interrupt fails the command.
    private void pause() throws CommandFailure {
        try {
            session.pause(RETRY_DELAY);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CommandFailure.because("interrupted");
        }
    }

    /// Makes one attempt to apply the stack's planned changes to the swarm. Returns false if another attempt is
    /// needed.
    private boolean apply(Changes changes) throws CommandFailure, IOException {
        for (List<DeploymentStep> steps : List.of(changes.parts(), changes.serviceRemovals())) {
            List<StepOutcome> outcomes = executeInParallel(steps);
            throwIfRejected(outcomes);
            if (needsAnotherPass(outcomes)) {
                return false;
            }
        }
        return applyServices(new ServiceOrder(changes.services())) && removeUnused(changes.unused());
    }

    /// Creates and updates services in dependency order. Rejected steps are retried while other steps succeed,
    /// because a service may need a port that another service releases.
    ///
    /// @return false if another pass is needed
    private boolean applyServices(ServiceOrder services) throws CommandFailure, IOException {
        while (!services.isEmpty()) {
            List<StepOutcome> outcomes = executeInParallel(services.next());
            if (needsAnotherPass(outcomes)) {
                return false;
            }
            if (!services.advance(outcomes)) {
                List<StepOutcome> ofHolders = executeInParallel(services.portHolders(outcomes));
                if (!services.advance(ofHolders) && !exchangeRoutes(services, ofHolders)) {
                    throwIfRejected(outcomes);
                }
            }
        }
        return true;
    }

    /// Resolves a deadlock in which services need each other's HTTPS host names, by swapping the names first.
    ///
    /// @param holderOutcomes the rejections of the services that hold the contested names
    /// @return whether the routes were swapped
    private boolean exchangeRoutes(ServiceOrder services, List<StepOutcome> holderOutcomes) throws IOException {
        List<DeploymentStep.Update> holders = RouteExchange.findHolders(services.steps());
        boolean isCircle = holderOutcomes.stream()
                .allMatch(one -> services.portHolders(List.of(one)).stream().anyMatch(holders::contains));
        if (holderOutcomes.isEmpty() || !isCircle) {
            return false;
        }
        holders.forEach(holder -> session.out().println(DeploymentText.EXCHANGING_ROUTES.format(holder.subject())));
        ParallelRequests.EngineCall<List<DeploymentStep.Update>> exchange = engine ->
                RouteExchange.exchange(holders, engine, new StepOutcome.RequestContext("", id, target, "", source));
        requests.runAll(List.of(exchange)).getFirst().forEach(services::replace);
        return true;
    }

    private List<StepOutcome> executeInParallel(List<DeploymentStep> steps) throws IOException {
        List<ParallelRequests.EngineCall<StepOutcome>> works = new ArrayList<>();
        for (DeploymentStep step : steps) {
            String header = switch (step) {
                case DeploymentStep.Create(ServiceSpecView spec) -> pinning.header(spec);
                case DeploymentStep.Update update -> pinning.header(update.spec());
                case DeploymentStep.CreateObject _,
                        DeploymentStep.Relabel _,
                        DeploymentStep.RemoveService _,
                        DeploymentStep.RemoveObject _ -> "";
            };
            works.add(engine -> StepOutcome.execute(
                    step,
                    engine,
                    createdIds,
                    new StepOutcome.RequestContext(
                            header, id, target, step.spec().name(), source)));
        }
        List<StepOutcome> outcomes = requests.runAll(works);
        for (StepOutcome outcome : outcomes) {
            outcome.failure()
                    .ifPresentOrElse(
                            failure -> lastError = outcome.step().subject() + ": " + failure.getMessage(),
                            () -> onStepSucceeded(outcome));
        }
        session.out().flush();
        return outcomes;
    }

    /// Records the created object's ID or the changed service, and prints the step with the daemon's warnings.
    private void onStepSucceeded(StepOutcome outcome) {
        DeploymentStep step = outcome.step();
        ReasonKind line = switch (step) {
            case DeploymentStep.CreateObject make -> {
                createdIds.put(step.subject(), make.kind().idOf(outcome.response()));
                yield DeploymentText.CREATING_OBJECT;
            }
            case DeploymentStep.Create(ServiceSpecView spec) -> {
                changedServices.add(spec.name());
                yield DeploymentText.CREATING_OBJECT;
            }
            case DeploymentStep.Update update -> {
                changedServices.add(update.spec().name());
                yield DeploymentText.UPDATING_OBJECT;
            }
            case DeploymentStep.Relabel _ -> DeploymentText.UPDATING_OBJECT;
            case DeploymentStep.RemoveService _, DeploymentStep.RemoveObject _ -> DeploymentText.REMOVING_OBJECT;
        };
        session.out().println(line.format(step.subject()));
        warn(outcome.warnings());
    }

    /// Returns whether a step failed with a transient error or a conflict, so that the deployment must reread the
    /// state and retry.
    private static boolean needsAnotherPass(List<StepOutcome> outcomes) {
        return outcomes.stream()
                .flatMap(outcome -> outcome.failureKind().stream())
                .anyMatch(kind -> kind != FailureKind.REFUSED);
    }

    private static List<DeploymentStep> rejectedSteps(List<StepOutcome> outcomes) {
        return outcomes.stream()
                .filter(outcome -> outcome.failureKind()
                        .filter(FailureKind.REFUSED::equals)
                        .isPresent())
                .map(StepOutcome::step)
                .toList();
    }

    private void throwIfRejected(List<StepOutcome> outcomes) throws CommandFailure {
        List<String> reasons = new ArrayList<>();
        for (StepOutcome outcome : outcomes) {
            if (outcome.failureKind().filter(FailureKind.REFUSED::equals).isPresent()) {
                reasons.add(outcome.step().subject() + ": "
                        + outcome.failure().map(IOException::getMessage).orElse(""));
            }
        }
        if (!reasons.isEmpty()) {
            if (!changedServices.isEmpty()) {
                fetchRelease().flatMap(NewestRelease::describeRollback).ifPresent(reasons::add);
            }
            throw CommandFailure.because(String.join("\n", reasons));
        }
    }

    /// Removes the networks, secrets and configs that the stack no longer needs. An object that is still in use,
    /// such as a network with stopping tasks, remains until the next deployment.
    ///
    /// @return false if the deployment needs another attempt
    private boolean removeUnused(List<DeploymentStep> unused) throws IOException {
        List<StepOutcome> outcomes = executeInParallel(unused);
        for (DeploymentStep step : rejectedSteps(outcomes)) {
            session.out().println(DeploymentText.KEEPING_USED_OBJECT.format(step.subject()));
        }
        return outcomes.stream()
                .noneMatch(outcome -> outcome.failureKind()
                        .filter(FailureKind.NOBODY_THERE::equals)
                        .isPresent());
    }

    /// Aborts the deployment rather than overwrite a concurrent change to a service. Fails if a service that still
    /// needs an update has changed since the deployment's first pass. Concurrent deployments of the same stack can
    /// thus complete each other's work, but never undo a different change.
    private void refuseToOverwrite(CurrentStack first, StackChanges now) throws CommandFailure {
        for (DeploymentStep step : now.changes().services()) {
            if (step instanceof DeploymentStep.Update update) {
                String name = update.spec().name();
                ServiceView before = first.services().getOrDefault(name, ServiceView.none());
                JsonObject previous = before.map().isEmpty()
                        ? before
                        : CanonicalSpec.of(before.spec(), now.present().networks());
                if (!previous.equals(update.previous())) {
                    throw concurrentChangeError(update.service(), previous, update.previous(), session);
                }
            }
        }
    }

    /// Returns the error that another client has changed a service, with the diff between two normalized specs.
    static CommandFailure concurrentChangeError(
            ServiceView service, JsonObject previous, JsonObject now, ClientSession session) {
        return CommandFailure.because(String.join(
                "\n",
                DeploymentText.CHANGED_BY_OTHER_CLIENT.format(service.name(), service.updatedAt()),
                String.join("\n", Differences.ofServices(previous, now, session.redaction())),
                DeploymentText.DEPLOY_AGAIN_TO_APPLY.format()));
    }
}
