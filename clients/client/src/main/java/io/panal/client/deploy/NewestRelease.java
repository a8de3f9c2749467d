package io.panal.client.deploy;

import io.panal.api.model.ReleaseSource;
import io.panal.api.model.StackRecord;
import io.panal.api.reason.DeploymentText;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.view.ReleaseView;
import io.panal.client.view.ReleasesView;
import java.io.IOException;
import java.util.Optional;

/// The leader's view of a stack's newest release.
///
/// @param release the entry of `GET /panal/stacks/NAME/releases`; empty if the daemon has recorded none
/// @param rollbackTarget the number of the release to which `stack rollback` returns; 0 if there is none
/// @param isAtRollbackTarget whether the services have the specs of that release already
public record NewestRelease(String stack, ReleaseView release, long rollbackTarget, boolean isAtRollbackTarget) {
    /// Fetches a stack's newest release.
    public static NewestRelease fetch(String stack, EngineClient engine) throws IOException {
        try {
            ReleasesView history = engine.releases(stack);
            return new NewestRelease(
                    stack,
                    history.releases().stream().findFirst().orElse(ReleaseView.none()),
                    history.rollbackTarget(),
                    history.isAtRollbackTarget());
        } catch (RefusedException refused) {
            if (FailureKind.of(refused) == FailureKind.NOBODY_THERE) {
                throw refused;
            }
            return new NewestRelease(stack, ReleaseView.none(), 0, false);
        }
    }

    /// Returns whether the leader has not yet finished evaluating the start of the tasks.
    boolean isStarting() {
        return release.isOpen() && !release.hasSymptom();
    }

    /// Returns whether the stack does not work at present although its tasks have started.
    boolean hasSymptom() {
        return release.isOpen() && release.hasSymptom();
    }

    /// Returns whether the release has this verdict.
    boolean hasVerdict(StackRecord.Verdict verdict) {
        return release.verdict().equals(verdict.word());
    }

    /// Returns the line with the command that undoes the release; empty if the release has succeeded, or the stack
    /// has no good one or has returned to it already.
    Optional<String> describeRollback() {
        return rollbackTarget == 0 || isAtRollbackTarget || hasVerdict(StackRecord.Verdict.SUCCEEDED)
                ? Optional.empty()
                : Optional.of(DeploymentText.TO_RETURN_TO_RELEASE.format(rollbackTarget, stack));
    }

    /// Returns a warning if the history lacks the message of a deployment, or names another commit.
    ///
    /// @param hasChanges whether the deployment has created or updated a service
    public Optional<String> describeUnrecorded(ReleaseSource source, boolean hasChanges) {
        boolean lacksMessage = !source.message().isEmpty()
                && !source.message().equals(release.source().message());
        boolean hasOtherCommit = !source.commit().isEmpty()
                && release.hasSource()
                && !source.commit().equals(release.source().commit());
        if (!hasChanges && (lacksMessage || hasOtherCommit)) {
            return Optional.of("No service has changed, so no release records this %s."
                    .formatted(lacksMessage ? "message" : "commit"));
        }
        return Optional.empty();
    }
}
