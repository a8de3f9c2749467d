package io.panal.core.manager.orchestrator;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Service;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;

/// Decides how a task is replaced outside an update: by which version, and in which order.
final class Successors {
    /// The longest time for which a task stays on a drained node while its successor starts.
    static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private Successors() {}

    /// Returns whether a lost task's replacement has the same, outdated revision, because the service's new one
    /// has failed or has not run yet. A crash loop of the old revision ends that, if the new one can start.
    static boolean keepsRevision(Task lost, Service service, View view) {
        boolean isUpdating = service.updateStatus()
                .filter(status -> status.state() == UpdateState.UPDATING || status.state() == UpdateState.PAUSED)
                .isPresent();
        if (!isUpdating || Jobs.isJob(service) || lost.origin().revision().equals(service.revision())) {
            return false;
        }
        // A version that was superseded before it ran has never been tried.
        if (lost.pace().runningSince().isEmpty()
                && service.previousSpec().filter(view.revisionOf(lost)::matches).isEmpty()) {
            return false;
        }
        boolean cannotStart = Dependencies.findUnmet(service, view).isPresent()
                || (service.isPaused()
                        && view.failuresOf(service.revision()).stream()
                                .anyMatch(task -> task.status().isFailedPull()));
        boolean isUnproven = service.isPaused()
                || view.tasksFrom(service.revision()).stream()
                        .noneMatch(task -> task.status().isReady());
        return cannotStart || (isUnproven && !CrashLoop.isPersistent(lost.pace().crashes()));
    }

    /// Returns whether a task that must leave a working node may serve until its successor is ready.
    static boolean startsFirst(Task leaving, Service service, View view) {
        ServiceSpec spec = service.spec();
        return spec.mode() instanceof ServiceSpec.Mode.Replicated
                && spec.updateConfig()
                        .filter(config -> config.order() == ServiceSpec.Order.START_FIRST)
                        .isPresent()
                && leaving.status().isReady()
                && spec.maxUnavailable().isEmpty()
                && !spec.isFenced()
                && leaving.fence().isEmpty()
                && VolumeClaims.of(leaving, view).isEmpty()
                && !AnonymousVolumes.hasData(leaving, view);
    }
}
