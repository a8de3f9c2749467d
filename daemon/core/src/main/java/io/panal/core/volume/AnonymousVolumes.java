package io.panal.core.volume;

import io.panal.api.codec.Feature;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.VolumeHome;
import io.panal.api.model.VolumeUse;
import io.panal.core.store.Kind;
import io.panal.core.store.Memo;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Decides which tasks pass their anonymous volumes on to their successors, and finds where these volumes are.
public final class AnonymousVolumes {
    /// The cache key of [#isSupported].
    private record Supported() implements Memo.Key<Boolean> {}

    /// The cache key of the services that have volumes on each node.
    private record ServicesByNode() implements Memo.Key<Map<Id<Node>, List<Id<Service>>>> {}

    private AnonymousVolumes() {}

    /// Returns whether every node that has reported its release can keep anonymous volumes.
    public static boolean isSupported(View view) {
        return view.memo()
                .get(
                        new Supported(),
                        () -> view.nodes().all().stream()
                                .noneMatch(node ->
                                        node.description().isPresent() && !node.supports(Feature.ANONYMOUS_VOLUMES)));
    }

    /// Returns whether a service's mode and labels let it keep anonymous volumes. Jobs and global services start
    /// each task afresh.
    public static boolean mayKeep(Service service) {
        return service.spec().mode() instanceof ServiceSpec.Mode.Replicated
                && service.spec().settings().value(Label.ANONYMOUS_VOLUMES_KEEP);
    }

    /// Returns whether a task takes over its predecessor's anonymous volumes, and passes them on. That holds for a
    /// service's only replica, and still for that replica's slot after the service was scaled up.
    public static boolean areKeptBy(Task task, View view) {
        Optional<Service> service = view.services().find(task.serviceId()).filter(AnonymousVolumes::mayKeep);
        if (service.isEmpty()) {
            return false;
        }
        Optional<VolumeHome> home = findHome(task.serviceId(), view);
        boolean isOnlyReplica = service.get().spec().replicas() == 1 && task.desiredState() != TaskState.REMOVE;
        return home.isPresent()
                ? isOnlyReplica || home.get().holder().slot() == task.origin().slot()
                : isOnlyReplica && isSupported(view);
    }

    /// Returns where a service's anonymous volumes are; empty if it has never had any.
    public static Optional<VolumeHome> findHome(Id<Service> service, View view) {
        return view.table(Kind.VOLUME_HOME).find(VolumeHome.idOf(service));
    }

    /// Returns where the anonymous volumes are that a task has or would take over; empty if there are none.
    public static Optional<VolumeHome> findHome(Task task, View view) {
        Optional<VolumeHome> home = findHome(task.serviceId(), view);
        return home.isPresent() && areKeptBy(task, view) ? home : Optional.empty();
    }

    /// Returns whether a task's replica has data in anonymous volumes, so that its successor must run on the same
    /// node, and only after the task has ended.
    public static boolean hasData(Task task, View view) {
        return findHome(task, view)
                .filter(home -> home.hasData()
                        && task.nodeId().equals(Optional.of(home.holder().node())))
                .isPresent();
    }

    /// Returns whether a mount gets a copy of the anonymous volumes that it covers, if its volume is empty. It must
    /// be a whole, writable, named volume on the node's disk.
    public static boolean mayBeCopiedInto(ContainerSpec.Mount mount) {
        return VolumeUse.isNamedAndLocal(mount)
                && !mount.readOnly()
                && mount.volumeOptions()
                        .filter(options ->
                                options.noCopy() || !options.subpath().isEmpty())
                        .isEmpty();
    }

    /// Returns the generation below which a service's tasks take over no volumes.
    public static long generationOf(Service service, View view) {
        return Math.max(
                service.spec().settings().find(Label.ANONYMOUS_VOLUMES_RENEW).orElse(0L),
                findHome(service.id(), view).map(VolumeHome::generation).orElse(0L));
    }

    /// Returns the spec to store for an update. A renewal replaces the tasks at once, or the files would vanish at
    /// some later restart.
    public static ServiceSpec forceRenewal(Service service, ServiceSpec next, View view) {
        boolean isRenewed = findHome(service.id(), view).isPresent()
                && next.settings().find(Label.ANONYMOUS_VOLUMES_RENEW).orElse(0L) > generationOf(service, view);
        return isRenewed ? next.withForcedUpdate() : next;
    }

    /// Returns the services whose anonymous volumes a node must protect from a prune, sorted by id.
    public static List<Id<Service>> servicesOn(Id<Node> node, View view) {
        return view.memo().get(new ServicesByNode(), () -> groupByNode(view)).getOrDefault(node, List.of());
    }

    private static Map<Id<Node>, List<Id<Service>>> groupByNode(View view) {
        Map<Id<Node>, List<Id<Service>>> services = new TreeMap<>();
        for (VolumeHome home : view.table(Kind.VOLUME_HOME).all()) {
            home.nodes()
                    .forEach(node -> services.computeIfAbsent(node, _ -> new ArrayList<>())
                            .add(home.service()));
        }
        return services;
    }
}
