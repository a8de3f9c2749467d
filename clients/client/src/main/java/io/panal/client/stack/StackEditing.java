package io.panal.client.stack;

import io.panal.client.deploy.ImagePinning;
import io.panal.client.deploy.Rollout;
import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.StackDeployment;
import io.panal.client.deploy.StackVariables;
import io.panal.client.deploy.StoredComposeFile;
import io.panal.client.deploy.TargetStack;
import io.panal.client.json.JsonObject;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.Redaction;
import io.panal.client.stack.EditedComposeFile.Note;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Implements `stack diff`, `stack deploy` and `stack rm` for the dashboard's editor. The operations print the
/// same output to the session as the commands.
public record StackEditing(ClientSession session) {
    /// The longest wait for all tasks of a deployed stack to run.
    private static final Duration ROLLOUT_TIMEOUT = Duration.ofMinutes(10);

    /// A stack's compose file and variables, as loaded into the dashboard's editor.
    ///
    /// @param origin the file's origin: `kept` if stored by a deployment from the dashboard, `written` if
    ///     generated from the services, or `none` if the stack does not exist
    /// @param revision the stack's revision; see [RunningStack#revision]
    /// @param hasNewer whether the swarm keeps a newer file, whose release was undone
    public record Source(String origin, String text, String variables, String revision, boolean hasNewer) {}

    /// A request from the dashboard to deploy an edited compose file.
    ///
    /// @param prune whether to remove the objects that are no longer in the file
    /// @param pull whether to look for newer images under unchanged names
    /// @param leaveData the volumes and paths whose data the user means to leave behind
    public record Change(EditedComposeFile file, boolean prune, boolean pull, List<String> leaveData) {}

    /// The preview of a deployment, which the user confirms in the dashboard.
    ///
    /// @param problems the errors that prevent the deployment
    /// @param difference the diff as `stack diff` prints it
    /// @param kept the objects that are no longer in the file, but will not be removed
    /// @param revision the revision of the stack that was compared
    /// @param leftData the volumes and paths whose data would stay behind, and which the user has yet to accept
    public record Review(
            List<Note> problems,
            List<Note> warnings,
            String difference,
            List<String> kept,
            String revision,
            List<String> leftData) {}

    /// A confirmed change whose compose file is stored in the swarm, and which is ready to be deployed.
    public record AcceptedChange(StackPlan plan, Change change) {}

    /// Returns a stack's compose file for editing: the stored file of the release that runs if one exists,
    /// otherwise a file generated from the services. The text is empty for an unknown stack.
    public Source loadSource(String stack) throws CommandFailure, IOException {
        RunningStack running = RunningStack.read(session.engine(), stack);
        if (running.services().isEmpty()) {
            return toSource(running, running.files().stream().findFirst());
        }
        Optional<StoredComposeFile> file = running.findFileInEffect(session.engine());
        return file.isPresent()
                ? toSource(running, file)
                : generateSource(running, !running.files().isEmpty());
    }

    /// Returns a stack's newest stored file, also if its release was undone.
    public Source loadNewestSource(String stack) throws CommandFailure, IOException {
        RunningStack running = RunningStack.read(session.engine(), stack);
        return toSource(running, running.files().stream().findFirst());
    }

    private static Source toSource(RunningStack running, Optional<StoredComposeFile> file) {
        return file.map(kept -> new Source(
                        "kept",
                        kept.text(),
                        kept.variables(),
                        running.revision(),
                        !kept.equals(running.files().getFirst())))
                .orElse(new Source("none", "", "", "", false));
    }

    /// Generates a compose file from the stack's running services, ignoring any stored file.
    public Source generateSource(String stack) throws CommandFailure, IOException {
        return generateSource(RunningStack.read(session.engine(), stack), false);
    }

    /// Generates a compose file for the dashboard's editor from the stack's running services.
    private Source generateSource(RunningStack running, boolean hasNewer) throws CommandFailure, IOException {
        JsonObject project = running.project(session.engine(), false);
        return new Source("written", Yaml.serialize(project), "", running.revision(), hasNewer);
    }

    /// Validates an edited compose file and computes the diff against the running stack, without changing the
    /// swarm.
    public Review review(Change change) throws CommandFailure, IOException {
        RunningStack running = RunningStack.read(session.engine(), change.file().stack());
        EditedComposeFile.PlanResult planned = change.file().plan(running);
        if (planned.plan().isEmpty()) {
            return new Review(planned.problems(), planned.warnings(), "", List.of(), running.revision(), List.of());
        }
        List<Note> warnings = new ArrayList<>(planned.warnings());
        var redaction = new Redaction.Untyped(running.variables().byName().values().stream()
                .map(StackVariables.Variable::value)
                .toList());
        StackDeployment.DryRunResult prospect =
                deployment(planned.plan().get(), change).dryRun(redaction);
        List<Note> problems = new ArrayList<>(EditedComposeFile.toNotes(prospect.missing()));
        prospect.refusals().forEach(refusal -> problems.add(new Note(0, refusal)));
        prospect.data().refusals().forEach(refusal -> problems.add(new Note(0, refusal.replace("\n  ", ". "))));
        if (!problems.isEmpty()) {
            return new Review(
                    problems,
                    warnings,
                    "",
                    List.of(),
                    running.revision(),
                    prospect.data().names());
        }
        prospect.warnings().forEach(warning -> warnings.add(new Note(0, warning)));
        if (!prospect.difference().isEmpty()) {
            warnings.addAll(change.file().compareWithDocker(running.variables().forFiles()));
        }
        return new Review(List.of(), warnings, prospect.difference(), prospect.kept(), running.revision(), List.of());
    }

    /// Stores the reviewed compose file in the swarm. Nothing else changes until [#apply].
    ///
    /// @param revision the revision of the [Review] that the user has confirmed
    /// @return the accepted change; empty if the stack was modified after the review
    /// @throws CommandFailure if the file cannot be deployed
    public Optional<AcceptedChange> accept(Change change, String revision) throws CommandFailure, IOException {
        EditedComposeFile file = change.file();
        RunningStack running = RunningStack.read(session.engine(), file.stack());
        if (!running.revision().equals(revision)) {
            return Optional.empty();
        }
        EditedComposeFile.PlanResult planned = file.plan(running);
        if (planned.plan().isEmpty()) {
            throw CommandFailure.because(
                    planned.problems().stream().map(Note::text).collect(Collectors.joining("\n")));
        }
        long number = running.files().isEmpty() ? 1 : running.files().getFirst().number() + 1;
        long inEffect = running.findFileInEffect(session.engine())
                .map(StoredComposeFile::number)
                .orElse(0L);
        var kept = new StoredComposeFile(number, file.text(), planned.keptVariables(), "");
        return kept.store(session.engine(), file.stack(), inEffect)
                ? planned.plan().map(plan -> new AcceptedChange(plan, change))
                : Optional.empty();
    }

    /// Deploys an accepted change, without waiting for the tasks.
    ///
    /// @return the names of the services that were created or updated
    public Set<String> apply(AcceptedChange accepted) throws CommandFailure, IOException {
        return deployment(accepted.plan(), accepted.change()).run();
    }

    /// Waits up to ten minutes until all tasks of the deployed stack run.
    ///
    /// @param changed the service names that [#apply] returned
    /// @throws CommandFailure with the reason for each task that does not run
    public void await(AcceptedChange accepted, Set<String> changed)
            throws CommandFailure, IOException, InterruptedException {
        Rollout.follow(session, accepted.plan().name(), changed, ROLLOUT_TIMEOUT);
    }

    /// Removes the stack's services, secrets, configs and networks, as `stack rm` does.
    public void remove(String stack) throws CommandFailure, IOException {
        StackRemoval.remove(List.of(stack), session);
    }

    /// Prepares a deployment of `plan` with the user's prune and pull options, without running the deployment.
    private StackDeployment deployment(StackPlan plan, Change change) throws CommandFailure, IOException {
        var resolution = change.pull() ? ImagePinning.Resolution.ALWAYS : ImagePinning.Resolution.CHANGED;
        ImagePinning pinning = ImagePinning.withoutLogins(resolution);
        return new StackDeployment(session, TargetStack.of(plan), pinning, change.prune())
                .leaveData(change.leaveData());
    }
}
