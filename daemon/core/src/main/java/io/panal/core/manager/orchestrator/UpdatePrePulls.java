package io.panal.core.manager.orchestrator;

import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.request.Constraint;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.TaskImage;
import io.panal.core.manager.scheduler.Filters;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides which old tasks of a rolling update keep running until their nodes have pulled the new images.
///
/// The request to pull is part of the old task's assignment, and the result is part of the old task's status. A
/// pull therefore needs no port, volume or reservation, and the progress survives a leader change.
public final class UpdatePrePulls {
    /// The maximum number of replica slots for which a rolling update pulls the new image before stopping the old
    /// task. The first slots suffice to prove that the image is available. While later slots pull the image, the
    /// other replicas keep serving.
    private static final int SLOTS_MAX = 32;

    private UpdatePrePulls() {}

    /// Returns the images that the task's node must pull for the task's replacement; empty if there are none. The
    /// nodes pull together in both update orders, but only an update that may stop the task first waits for that.
    public static Optional<Assignment.Pull> findRequiredPull(Task task, Service service, View view) {
        boolean needsPull = Updater.isUnderWay(service)
                && task.isLive()
                && !task.origin().revision().equals(service.revision())
                && Math.min(task.origin().slot(), service.spec().replicas()) <= SLOTS_MAX;
        if (!needsPull) {
            return Optional.empty();
        }
        List<TaskImage> currentImages = images(service, view.revisionOf(task));
        List<TaskImage> missing = images(service, view.revisions().require(service.revision())).stream()
                .filter(image -> currentImages.stream()
                        .noneMatch(known -> known.reference().equals(image.reference())
                                && known.managerDigest().equals(image.managerDigest())))
                .toList();
        return missing.isEmpty()
                        || task.nodeId()
                                .flatMap(view.nodes()::find)
                                .filter(node -> mayPull(node, service))
                                .isEmpty()
                ? Optional.empty()
                : Optional.of(new Assignment.Pull(service.updateId(), missing));
    }

    /// Returns true if the update is waiting for the node of a running task to report the result of an image pull.
    public static boolean isPending(Task task, Service service, View view) {
        return requiresPull(task, service, view)
                && findReportedResult(task, service).isEmpty();
    }

    /// Returns true if a replica whose node has the new images may be replaced before earlier slots. Every update
    /// step then reads all replicas, so large and global services keep their order, as do those with a budget.
    static boolean mayReorder(Slot slot, Service service) {
        return !slot.key().isGlobal()
                && service.spec().replicas() <= SLOTS_MAX
                && service.spec().maxUnavailable().isEmpty();
    }

    /// Returns true if the task's node has pulled the images of the service's current update.
    static boolean hasPulled(Task task, Service service) {
        return findReportedResult(task, service)
                .filter(pull -> pull.failure().isEmpty())
                .isPresent();
    }

    /// Returns the failed pull of the new image that prevents replacing a running task.
    static Optional<TaskStatus.Pull> findFailure(Task task, Service service, View view) {
        return requiresPull(task, service, view)
                ? findReportedResult(task, service)
                        .filter(pull -> pull.failure().isPresent())
                : Optional.empty();
    }

    /// Returns true if the node of this running task must pull new images before an update stops the task.
    private static boolean requiresPull(Task task, Service service, View view) {
        return task.status().state() == TaskState.RUNNING
                && Updater.mayStopFirst(task, service, view)
                && findRequiredPull(task, service, view).isPresent();
    }

    /// Returns the image pull result that the task's node has reported for the service's current update, if any.
    private static Optional<TaskStatus.Pull> findReportedResult(Task task, Service service) {
        return task.status().pull().filter(pull -> pull.id().equals(service.updateId()));
    }

    /// Creates the `REJECTED` task that Docker would show after this pull failure.
    static Task createRejectedTask(Task old, TaskStatus.Pull failure, Service service, Turn turn) {
        return Tasks.inSlot(turn, service, Slot.Key.of(old), TaskState.SHUTDOWN)
                .assignedTo(old.nodeId().orElseThrow(), turn.now())
                .withReportedStatus(TaskStatus.of(turn.now(), TaskState.REJECTED, "preparing")
                        .withError(TaskStatus.Reason.IMAGE_UNAVAILABLE, failure.error())
                        .withPull(Optional.of(failure)));
    }

    /// Returns true if the node supports pre-pulling and is eligible for the new tasks. An ineligible node gets
    /// neither the images nor the registry credentials.
    private static boolean mayPull(Node node, Service service) {
        TaskSpec spec = service.spec().taskTemplate();
        return node.membership().report().filter(Membership.Report::pullsEarly).isPresent()
                && Constraint.allMatch(Constraint.of(spec), node)
                && Filters.supportsPlatform(spec, node);
    }

    /// Returns the images that a task of the revision needs: the container's image, and the images of `pre_start`
    /// hooks.
    private static List<TaskImage> images(Service service, Revision revision) {
        TaskImage image = TaskImage.of(service, revision);
        Stream<TaskImage> ofHooks = revision.extensions().stream()
                .flatMap(extensions -> extensions.hooks().preStart().stream())
                .filter(hook -> !hook.image().isEmpty())
                .map(hook -> image.ofHook(hook.image()));
        return Stream.concat(Stream.of(image), ofHooks).distinct().toList();
    }
}
