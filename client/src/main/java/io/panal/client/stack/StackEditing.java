package io.panal.client.stack;

import io.panal.client.deploy.ImagePinning;
import io.panal.client.deploy.StoredComposeFile;
import io.panal.client.deploy.Rollout;
import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.StackDeployment;
import io.panal.client.deploy.TargetStack;
import io.panal.client.json.JsonObject;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.EditedComposeFile.Note;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// `stack diff`, `deploy` and `rm` for the dashboard. They print to the session as the commands do.
public record StackEditing(ClientSession session) {
    private static final Duration ROLLOUT_TIMEOUT = Duration.ofMinutes(10);

    /// A stack's file, to be edited.
    ///
    /// @param origin `kept` if the page deployed it, `written` from the services, or `none` if there is no such
    ///   stack
    /// @param revision see [RunningStack#revision]
    public record Source(String origin, String text, String variables, String revision) {}

    /// @param prune whether to remove what the file no longer has
    /// @param pull whether to look for newer images under unchanged names
    public record Change(EditedComposeFile file, boolean prune, boolean pull) {}

    /// @param problems why it cannot be deployed
    /// @param difference the difference as `stack diff` prints it
    /// @param kept what the file no longer has, and stays
    /// @param revision the revision of the stack that was compared
    public record Review(
            List<Note> problems, List<Note> warnings, String difference, List<String> kept, String revision) {}

    /// A change whose file the swarm keeps.
    public record AcceptedChange(StackPlan plan, Change change) {}

    public Source loadSource(String stack) throws CommandFailure, IOException {
        RunningStack running = RunningStack.read(session.engine(), stack);
        if (running.file().isPresent()) {
            StoredComposeFile kept = running.file().get();
            return new Source("kept", kept.text(), kept.variables(), running.revision());
        }
        return running.services().isEmpty() ? new Source("none", "", "", "") : generateSource(running);
    }

    /// The file as the services run, also if another one is kept.
    public Source generateSource(String stack) throws CommandFailure, IOException {
        return generateSource(RunningStack.read(session.engine(), stack));
    }

    private Source generateSource(RunningStack running) throws CommandFailure, IOException {
        JsonObject project = running.project(session.engine(), false);
        return new Source("written", Yaml.serialize(project), "", running.revision());
    }

    public Review review(Change change) throws CommandFailure, IOException {
        RunningStack running = RunningStack.read(session.engine(), change.file().stack());
        EditedComposeFile.PlanResult planned = change.file().plan(running);
        if (planned.plan().isEmpty()) {
            return new Review(planned.problems(), planned.warnings(), "", List.of(), running.revision());
        }
        List<Note> warnings = new ArrayList<>(planned.warnings());
        StackDeployment.DryRunResult prospect =
                deployment(planned.plan().get(), change).dryRun();
        List<Note> problems = new ArrayList<>(EditedComposeFile.toNotes(prospect.missing()));
        prospect.refusals().forEach(refusal -> problems.add(new Note(0, refusal)));
        if (!problems.isEmpty()) {
            return new Review(problems, warnings, "", List.of(), running.revision());
        }
        prospect.warnings().forEach(warning -> warnings.add(new Note(0, warning)));
        if (!prospect.difference().isEmpty()) {
            warnings.addAll(change.file().compareWithDocker());
        }
        return new Review(List.of(), warnings, prospect.difference(), prospect.kept(), running.revision());
    }

    /// Keeps the file in the swarm; nothing else changes until [#apply].
    ///
    /// @param revision the revision of the [Review] which the user has seen
    /// @return empty if somebody has changed the stack since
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
        long number = running.file().map(StoredComposeFile::number).orElse(0L) + 1;
        var kept = new StoredComposeFile(number, file.text(), planned.keptVariables(), "");
        return kept.store(session.engine(), file.stack())
                ? planned.plan().map(plan -> new AcceptedChange(plan, change))
                : Optional.empty();
    }

    /// @return names of the services that were created or updated
    public Set<String> apply(AcceptedChange accepted) throws CommandFailure, IOException {
        return deployment(accepted.plan(), accepted.change()).run();
    }

    /// Returns when all tasks run.
    ///
    /// @throws CommandFailure with the reason of each task that does not
    public void await(AcceptedChange accepted, Set<String> changed) throws CommandFailure, IOException, InterruptedException {
        Rollout.follow(session, accepted.plan().name(), changed, ROLLOUT_TIMEOUT);
    }

    public void remove(String stack) throws CommandFailure, IOException {
        StackRemoval.remove(List.of(stack), session);
    }

    private StackDeployment deployment(StackPlan plan, Change change) throws CommandFailure, IOException {
        var resolution = change.pull() ? ImagePinning.Resolution.ALWAYS : ImagePinning.Resolution.CHANGED;
        ImagePinning pinning = ImagePinning.withoutLogins(resolution);
        return new StackDeployment(session, TargetStack.of(plan), pinning, change.prune());
    }
}
