package io.panal.core.volume;

import io.panal.core.model.Deployment;
import io.panal.core.model.Label;
import io.panal.core.model.Meta;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Task;
import io.panal.core.model.VolumeUse;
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

/// Enforces that a pinned volume has a single writer, unless a label or a common compose file allows more.
///
/// The stock Docker client sends a file's services separately, in any order. So a new writer from the same stack
/// is accepted, but the tasks wait until the same deployment has also written the other writer, or that writer is
/// gone.
public final class VolumeWriters {
    private static final String STACK = "com.docker.stack.namespace";

    private VolumeWriters() {}

    /// Another service that writes to the same volume, without permission to share the volume.
    private record ConflictingWriter(String volume, Service service) {
        String conflictMessage() {
            return "volume %1$s has a writer, service %2$s, and two programs on the same files can destroy them: run `docker service rm %2$s`, or mount it read-only, or give the volume the label %3$s=many"
                    .formatted(volume, service.spec().name(), Label.VOLUME_WRITERS);
        }
    }

    /// Returns the service with the request's deployment recorded, including the services with which volumes may
    /// be shared.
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

    private static boolean bothWrite(Service one, Service other) {
        Set<String> written = VolumeUse.all(one)
                .filter(VolumeUse::isWritable)
                .map(VolumeUse::name)
                .collect(Collectors.toCollection(TreeSet::new));
        return VolumeUse.all(other).anyMatch(use -> use.isWritable() && written.contains(use.name()));
    }

    /// Returns whether a compose file lets the service share volumes with other services. Another service may then
    /// have pinned a volume that this service has on each node.
    private static boolean hasSharers(Service service, View view) {
        return service.deployment()
                        .flatMap(deployment -> deployment.sharers().findAny())
                        .isPresent()
                || servicesSharingVolumes(service, view)
                        .flatMap(other -> other.deployment().stream())
                        .flatMap(Deployment::sharers)
                        .anyMatch(service.spec().name()::equals);
    }

    /// Returns whether the stock Docker client may still send other services of the same compose file.
    private static boolean isDeploymentIncomplete(Service service) {
        return service.deployment()
                .filter(deployment -> !deployment.id().isEmpty() && !deployment.isListed())
                .isPresent();
    }

    private static Stream<Service> servicesSharingVolumes(Service service, View view) {
        return VolumeUse.all(service)
                .flatMap(use -> view.mounts().usersOf(use.name()).stream())
                .map(Mounts.User::service)
                .filter(id -> !id.equals(service.id()))
                .distinct()
                .map(view.services()::require);
    }

    private static boolean mayWriteTogether(Service one, Service other) {
        return (one.deployment().isEmpty() && other.deployment().isEmpty())
                || listsAsCoWriter(one, other)
                || listsAsCoWriter(other, one);
    }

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

    /// Returns whether the rest of the deployment may still show that both services come from the same compose
    /// file.
    private static boolean mayBeInSameFile(Service next, Service other) {
        String stack = next.spec().labels().getOrDefault(STACK, "");
        return isDeploymentIncomplete(next)
                && !stack.isEmpty()
                && stack.equals(other.spec().labels().get(STACK));
    }

    private static Optional<String> findMultiTaskConflict(Service next, VolumeUse use, View view) {
        return view.volumeNamed(use.name())
                .filter(volume -> use.isScattered() && volume.owner().isPresent())
                .map(volume -> multiTaskMessage(
                        next.spec().name(), use.name(), volume.home().hostname()));
    }

    /// Returns the error message for a service that would have several tasks writing to a pinned volume.
    public static String multiTaskMessage(String service, String volume, String hostname) {
        return "volume %s is on %s and has one writer, and service %s would have several tasks. Give the volume a label: %s=many if they can share its files, or %s=false if each node may have its own. Or put {{.Task.Slot}} into its name"
                .formatted(volume, hostname, service, Label.VOLUME_WRITERS, Label.VOLUME_PIN);
    }

    /// Returns why a new service with several tasks must wait for a pinned volume. The request could not be
    /// rejected, because the rest of the compose file was unknown.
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

    private static boolean hasRun(Service service, View view) {
        return view.tasksOf(service.id()).stream().anyMatch(Task::isAssigned);
    }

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

    /// Returns whether `other` is an exclusive writable mount, and either mount pins the volume. Unpinned volumes
    /// behave as in Docker, and never conflict.
    private static boolean conflicts(VolumeUse one, VolumeUse other) {
        return other.isWritable()
                && !VolumeUse.allowsManyWriters(other.labels())
                && (one.isPinned() || other.isPinned());
    }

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
                        .map(ConflictingWriter::conflictMessage)
                        .or(() -> findDeferredMultiTaskConflict(service, view)));
    }

    private static boolean hasLiveAssignedTask(Service service, View view) {
        return view.tasksOf(service.id()).stream().anyMatch(task -> task.isLive() && task.isAssigned());
    }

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
                .map(rival -> "service %s waits unless %s is in the same file. The %s"
                        .formatted(next.spec().name(), rival.service().spec().name(), rival.conflictMessage()))
                .or(() -> findDeferredMultiTaskConflict(next, view)
                        .map("the tasks wait unless another service of the file mounts their volume: "::concat));
    }
}
