package io.panal.core.volume;

import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.Meta;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PreflightText;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Enforces that only one service writes to a node-bound volume, unless a label allows more writers or the
/// services share a compose file.
///
/// The stock Docker client sends a file's services separately, in any order. So a new writer from the same stack
/// is accepted, but its tasks wait until the same deployment has also submitted the other service, or that service
/// is gone.
public final class VolumeWriters {
    /// The key of the label with a service's stack name.
    private static final String STACK = "com.docker.stack.namespace";

    private VolumeWriters() {}

    /// Another service that writes to the same volume, without permission to share the volume.
    private record ConflictingWriter(String volume, Service service) {
        /// Returns the error message that the volume already has a writing service, with the possible fixes.
        String conflictMessage() {
            return PreflightText.VOLUME_HAS_WRITER.format(volume, service.spec().name(), Label.VOLUME_WRITERS);
        }
    }

    /// Returns the service with a record of the stack deployment that creates or updates the service. The record
    /// lists the other services that may share the service's volumes.
    ///
    /// @param view the cluster state before the request
    public static Service applyDeployment(Service next, Deployment requestedDeployment, View view) {
        Set<String> companions = new TreeSet<>(requestedDeployment.companions());
        Set<String> neighbours = new TreeSet<>(requestedDeployment.neighbours());
        view.services()
                .find(next.id())
                .ifPresent(previous -> servicesSharingVolumes(previous, view)
                        .filter(other -> mayWriteTogether(previous, other) && bothWrite(previous, other))
                        .forEach(other -> companions.add(other.spec().name())));
        servicesSharingVolumes(next, view)
                .filter(other ->
                        other.deployment().filter(requestedDeployment::isSameAs).isPresent())
                .forEach(other -> (bothWrite(next, other) ? companions : neighbours)
                        .add(other.spec().name()));
        return next.withDeployment(requestedDeployment.withSharers(companions, neighbours));
    }

    /// Returns whether both services mount a common named local volume for writing.
    private static boolean bothWrite(Service one, Service other) {
        Set<String> written = VolumeUse.all(one)
                .filter(VolumeUse::isWritable)
                .map(VolumeUse::name)
                .collect(Collectors.toCollection(TreeSet::new));
        return VolumeUse.all(other).anyMatch(use -> use.isWritable() && written.contains(use.name()));
    }

    /// Returns whether a compose file lets the service share volumes with other services.
    ///
    /// The same volume name may then be per-node for this service, and tied to a single node for another service.
    private static boolean hasSharers(Service service, View view) {
        return service.deployment()
                        .flatMap(deployment -> deployment.sharers().findAny())
                        .isPresent()
                || servicesSharingVolumes(service, view)
                        .flatMap(other -> other.deployment().stream())
                        .flatMap(Deployment::sharers)
                        .anyMatch(service.spec().name()::equals);
    }

    /// Returns whether more services of the same compose file may still arrive, because the service was deployed
    /// with Docker's own CLI.
    private static boolean isDeploymentIncomplete(Service service) {
        return service.deployment()
                .filter(deployment -> !deployment.id().isEmpty() && !deployment.isListed())
                .isPresent();
    }

    /// Returns the other services that mount any of this service's named local volumes.
    private static Stream<Service> servicesSharingVolumes(Service service, View view) {
        return VolumeUse.all(service)
                .flatMap(use -> view.mounts().usersOf(use.name()).stream())
                .map(Mounts.User::service)
                .filter(id -> !id.equals(service.id()))
                .distinct()
                .map(view.services()::require);
    }

    /// Returns whether two services are exempt from the rule that a volume has a single writer. True if either
    /// service lists the other as a co-writer, or if neither service has deployment metadata.
    private static boolean mayWriteTogether(Service one, Service other) {
        return (one.deployment().isEmpty() && other.deployment().isEmpty())
                || listsAsCoWriter(one, other)
                || listsAsCoWriter(other, one);
    }

    /// Returns whether the deployment of the first service allows `other` to write to the same volumes.
    private static boolean listsAsCoWriter(Service one, Service other) {
        return one.deployment()
                .filter(deployment ->
                        deployment.companions().contains(other.spec().name()))
                .isPresent();
    }

    /// Returns an error message if creating or updating the service would give a pinned volume a second writer;
    /// empty otherwise.
    ///
    /// @param view the cluster state before the request
    public static Optional<String> refusal(Service next, View view) {
        Map<String, VolumeUse> previous = new TreeMap<>();
        view.services()
                .find(next.id())
                .ifPresent(service -> VolumeUse.all(service)
                        .filter(VolumeUse::isWritable)
                        .forEach(use -> previous.put(use.name(), use)));
        boolean wasActive = view.services()
                .find(next.id())
                .filter(service -> isActive(service, view))
                .isPresent();
        boolean isIdle =
                next.spec().mode() instanceof ServiceSpec.Mode.Replicated mode && mode.count() == 0 && !next.isAsleep();
        return VolumeUse.all(next)
                .filter(use -> use.isWritable() && !isIdle)
                .flatMap(use -> {
                    Optional<String> several = findMultiTaskConflict(next, use, view);
                    boolean isRefused = several.isPresent()
                            && Optional.ofNullable(previous.get(use.name()))
                                    .map(VolumeUse::isPinned)
                                    .orElseGet(() -> !hasSharers(next, view)
                                            && !(isDeploymentIncomplete(next) && !hasRun(next, view)));
                    if (isRefused) {
                        return several.stream();
                    }
                    return conflictingWriters(next, use, view)
                            .filter(rival -> !(wasActive && previous.containsKey(use.name()))
                                    && !mayBeInSameFile(next, rival.service()))
                            .limit(1)
                            .map(ConflictingWriter::conflictMessage);
                })
                .findFirst();
    }

    /// Returns whether both services may come from the same compose file: the stack is the same, and the client
    /// may still be sending services.
    private static boolean mayBeInSameFile(Service next, Service other) {
        String stack = next.spec().labels().getOrDefault(STACK, "");
        return isDeploymentIncomplete(next)
                && !stack.isEmpty()
                && stack.equals(other.spec().labels().get(STACK));
    }

    /// Returns an error message if several tasks of the service would write to a single-writer volume that already
    /// has an owner node.
    private static Optional<String> findMultiTaskConflict(Service next, VolumeUse use, View view) {
        return view.volumeNamed(use.name())
                .filter(volume -> use.isScattered() && volume.owner().isPresent())
                .map(volume -> VolumeUse.multiTaskMessage(
                        next.spec().name(), use.name(), volume.home().hostname()));
    }

    /// Returns a message if a new service must not start yet, because several tasks would write to a single-writer
    /// volume.
    ///
    /// The service was not rejected at creation, because the rest of the compose file, which may permit several
    /// writers, was still unknown.
    private static Optional<String> findDeferredMultiTaskConflict(Service service, View view) {
        // All slots have the same scattered volumes, and this runs for each waiting task.
        Optional<String> several = Stream.of(service)
                .filter(VolumeWriters::isDeploymentIncomplete)
                .flatMap(
                        incomplete -> VolumeUse.of(incomplete, incomplete.spec().taskTemplate(), 1).stream())
                .flatMap(use -> findMultiTaskConflict(service, use, view).stream())
                .findFirst();
        return several.isPresent() && !hasRun(service, view) && !hasSharers(service, view) ? several : Optional.empty();
    }

    /// Returns whether any stored task of the service was assigned to a node.
    private static boolean hasRun(Service service, View view) {
        return view.tasksOf(service.id()).stream().anyMatch(Task::isAssigned);
    }

    /// Returns the other active services that would violate the single-writer rule of the mount's volume. Services
    /// that are allowed to share the volume with `service` do not count.
    private static Stream<ConflictingWriter> conflictingWriters(Service service, VolumeUse use, View view) {
        if (VolumeUse.allowsManyWriters(use.labels())) {
            return Stream.empty();
        }
        return view.mounts().usersOf(use.name()).stream()
                .filter(user -> !user.service().equals(service.id())
                        && user.uses().stream().anyMatch(other -> conflicts(use, other)))
                .map(user -> view.services().require(user.service()))
                .filter(other -> isActive(other, view) && !mayWriteTogether(service, other))
                .map(other -> new ConflictingWriter(use.name(), other));
    }

    /// Returns whether the mount `other` prevents the mount `one` from writing to the same volume. True if `other`
    /// is writable, allows no further writers, and either mount binds the volume to a node. Volumes that are not
    /// bound to a node behave as in Docker, and never conflict.
    private static boolean conflicts(VolumeUse one, VolumeUse other) {
        return other.isWritable()
                && !VolumeUse.allowsManyWriters(other.labels())
                && (one.isPinned() || other.isPinned());
    }

    /// Returns whether a service runs or may start tasks: neither scaled to zero by a user, nor a finished one-off
    /// job.
    private static boolean isActive(Service service, View view) {
        return switch (service.spec().mode()) {
            case ServiceSpec.Mode.Replicated mode -> mode.count() > 0 || service.isAsleep();
            case ServiceSpec.Mode.Global _ -> true;
            case ServiceSpec.Mode.ReplicatedJob _, ServiceSpec.Mode.GlobalJob _ ->
                service.spec().extensions().schedule().isPresent()
                        || view.tasksOf(service.id()).isEmpty()
                        || view.tasksOf(service.id()).stream().anyMatch(task -> task.isDesired() && !task.isEnded());
        };
    }

    /// Returns why a task must not be scheduled because of another writer to a volume; empty if there is no
    /// conflict. Between two conflicting services, the running service wins, or else the older service.
    public static Optional<String> findSchedulingConflict(Task task, View view) {
        return view.services()
                .find(task.serviceId())
                .flatMap(service -> VolumeClaims.uses(task, view).stream()
                        .filter(VolumeUse::isWritable)
                        .flatMap(use -> conflictingWriters(service, use, view))
                        .filter(rival -> hasLiveAssignedTask(rival.service(), view)
                                || (isOlder(rival.service(), service) && !hasLiveAssignedTask(service, view)))
                        .findFirst()
                        .or(() -> findLeavingWriter(task, service, view))
                        .map(ConflictingWriter::conflictMessage)
                        .or(() -> findDeferredMultiTaskConflict(service, view)));
    }

    /// Finds another service that has given up one of a task's volumes, but whose task has not ended. The order to
    /// stop that task may not have reached its node, for example while a successor is being prepared.
    private static Optional<ConflictingWriter> findLeavingWriter(Task task, Service service, View view) {
        Set<String> written = VolumeClaims.uses(task, view).stream()
                .filter(VolumeUse::isExclusive)
                .map(VolumeUse::name)
                .collect(Collectors.toCollection(TreeSet::new));
        return VolumeClaims.tasksMounting(VolumeClaims.of(task, view), view).stream()
                .filter(other -> !other.serviceId().equals(service.id()))
                .flatMap(other -> VolumeClaims.uses(other, view).stream()
                        .filter(use -> use.isExclusive() && written.contains(use.name()))
                        .map(use -> new ConflictingWriter(
                                use.name(), view.services().require(other.serviceId()))))
                .filter(rival -> !mayWriteTogether(service, rival.service()))
                .findFirst();
    }

    /// Returns whether the service has a task on a node that is running or will run.
    private static boolean hasLiveAssignedTask(Service service, View view) {
        return view.tasksOf(service.id()).stream().anyMatch(task -> task.isLive() && task.isAssigned());
    }

    /// Returns whether the first service was created before `other`. An uncommitted service counts as newest, and
    /// the id breaks ties.
    private static boolean isOlder(Service one, Service other) {
        return Comparator.comparing((Service service) -> service.meta().equals(Meta.UNSTAMPED)
                                ? Instant.MAX
                                : service.meta().createdAt())
                        .thenComparing(Service::id)
                        .compare(one, other)
                < 0;
    }

    /// Returns the warning for a client whose service may have to wait for another writer of a volume; empty if
    /// there is no conflict.
    public static Optional<String> warning(Service next, View view) {
        return VolumeUse.all(next)
                .filter(VolumeUse::isWritable)
                .flatMap(use -> conflictingWriters(next, use, view))
                .findFirst()
                .map(rival -> PreflightText.WAITS_UNLESS_IN_SAME_FILE.format(
                        next.spec().name(), rival.service().spec().name(), rival.conflictMessage()))
                .or(() ->
                        findDeferredMultiTaskConflict(next, view).map(PreflightText.TASKS_WAIT_UNLESS_MOUNTED::format));
    }
}
