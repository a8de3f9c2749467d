package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import io.panal.core.model.ReleaseSource;
import io.panal.core.model.StackRecord;
import java.io.IOException;
import java.util.Optional;

/// The leader's view of a stack's newest release.
///
/// @param release the entry of `GET /panal/stacks/NAME/releases`; empty if the daemon has recorded none
/// @param rollbackTarget the number of the release to which `stack rollback` returns; 0 if there is none
/// @param isAtRollbackTarget whether the services have the specs of that release already
public record NewestRelease(String stack, JsonObject release, long rollbackTarget, boolean isAtRollbackTarget) {
    /// Fetches a stack's newest release.
    public static NewestRelease fetch(String stack, EngineClient engine) throws IOException {
        try {
            JsonObject history = engine.get(Operation.STACK_RELEASES, stack);
            return new NewestRelease(
                    stack,
                    history.trees("Releases").stream().findFirst().orElse(JsonObject.empty()),
                    history.number("RollbackTarget"),
                    history.isTrue("AtRollbackTarget"));
        } catch (RefusedException refused) {
            if (FailureKind.of(refused) == FailureKind.NOBODY_THERE) {
                throw refused;
            }
            return new NewestRelease(stack, JsonObject.empty(), 0, false);
        }
    }

    /// Returns whether the leader has not yet finished evaluating the start of the tasks.
    boolean isStarting() {
        return release.isTrue("Open") && !release.has("Symptom");
    }

    /// Returns whether the stack does not work at present although its tasks have started.
    boolean hasSymptom() {
        return release.isTrue("Open") && release.has("Symptom");
    }

    /// Returns whether the release has this verdict.
    boolean hasVerdict(StackRecord.Verdict verdict) {
        return release.text("Verdict").equals(verdict.word());
    }

    /// Returns the line with the command that undoes the release; empty if the release has succeeded, or the stack
    /// has no good one or has returned to it already.
    Optional<String> describeRollback() {
        return rollbackTarget == 0 || isAtRollbackTarget || hasVerdict(StackRecord.Verdict.SUCCEEDED)
                ? Optional.empty()
                : Optional.of("To return to release %d, run: panal stack rollback %s".formatted(rollbackTarget, stack));
    }

    /// Returns a warning if the history lacks the message of a deployment, or names another commit.
    ///
    /// @param hasChanges whether the deployment has created or updated a service
    public Optional<String> describeUnrecorded(ReleaseSource source, boolean hasChanges) {
        boolean lacksMessage = !source.message().isEmpty() && !source.message().equals(release.text("Source.Message"));
        boolean hasOtherCommit = !source.commit().isEmpty()
                && release.has("Source")
                && !source.commit().equals(release.text("Source.Commit"));
        if (!hasChanges && (lacksMessage || hasOtherCommit)) {
            return Optional.of("No service has changed, so no release records this %s."
                    .formatted(lacksMessage ? "message" : "commit"));
        }
        return lacksMessage && !release.has("Source")
                ? Optional.of("Warning: the message was not recorded: that needs Panal %s on all nodes"
                        .formatted(StackRecord.DETAILS_RELEASE))
                : Optional.empty();
    }
}
