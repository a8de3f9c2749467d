package io.panal.core.manager.mounts;

import io.panal.api.model.ContainerSpec.Mount;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.DataText;
import io.panal.api.request.Constraint;
import io.panal.core.access.Stacks;
import io.panal.core.manager.mounts.ServiceMounts.Mounted;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.PremadeVolumes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares two versions of a service, and finds the files that the first has and the second would not find.
record MountChanges(ServiceMounts previous, ServiceMounts next, Proposal.Origin origin, View view) {
    /// Panal's API socket, which a migration mounts in place of Docker's.
    private static final String PANAL_SOCKET = "/run/panal/docker.sock";

    /// Returns all files that the change would leave behind.
    List<LeftData> findAll() {
        List<LeftData> found = new ArrayList<>();
        previous.byTarget()
                .forEach((target, mount) -> previous.slotsOf(mount)
                        .forEach(slot -> findUnmounted(target, slot).ifPresent(found::add)));
        next.byTarget().forEach((target, mount) -> findCovered(target, mount).ifPresent(found::add));
        findUnconstrained().forEach(found::add);
        return found;
    }

    /// Finds the data at a previous mount's target, if the slot would see other files there.
    private Optional<LeftData> findUnmounted(String target, int slot) {
        Optional<Mounted> successor = next.find(target, slot);
        Optional<Mounted> mounted = previous.find(target, slot);
        if (mounted.isEmpty()) {
            boolean isDropped = previous.findCovering(target).stream().anyMatch(ServiceMounts::isAnonymous)
                    && !next.byTarget().containsKey(target);
            return isDropped ? findAnonymous(target, DataText.UNMOUNTED.format()) : Optional.empty();
        }
        Mounted data = mounted.get();
        if (successor.filter(data::hasSameFilesAs).isPresent()) {
            return Optional.empty();
        }
        if (isSocket(data.location())) {
            return successor
                    .filter(socket -> socket.location().name().matches("(/var)?/run/docker\\.sock"))
                    .map(socket -> leave(data, successor, DataText.SOCKET_OF_DOCKER.format(socket.describe())));
        }
        boolean isCopied = data.mount().isBind() && next.hasFileAt(target);
        if (!data.isData() || isCopied) {
            return Optional.empty();
        }
        return Optional.of(leave(data, successor, describeSuccession(data, successor)));
    }

    /// Returns whether a location is Panal's API socket.
    static boolean isSocket(DataLocation location) {
        return location.name().equals(PANAL_SOCKET);
    }

    private String describeSuccession(Mounted data, Optional<Mounted> successor) {
        if (successor.isPresent()) {
            return DataText.REPLACED_AT.format(successor.get().describe(), data.target());
        }
        return next.byTarget().entrySet().stream()
                .filter(mount -> mount.getValue().source().equals(data.mount().source()))
                .findFirst()
                .map(mount -> DataText.MOUNT_MOVES.format(data.target(), mount.getKey()))
                .orElse(DataText.UNMOUNTED_AT.format(data.target()));
    }

    /// Finds the files that a new writable mount would cover: a part of another mount, or an anonymous volume.
    private Optional<LeftData> findCovered(String target, Mount mount) {
        Optional<Mounted> successor = next.find(target, 1);
        String change =
                DataText.REPLACED.format(successor.map(Mounted::describe).orElse(DataText.EMPTY_MOUNT.format()));
        if (previous.findCovering(target).stream().allMatch(ServiceMounts::isAnonymous)) {
            boolean isDeclared = previous.byTarget().containsKey(target);
            return ServiceMounts.isAnonymous(mount) || (mount.readOnly() && !isDeclared) || takesCopy(mount)
                    ? Optional.empty()
                    : findAnonymous(target, change);
        }
        if (previous.byTarget().containsKey(target)
                || successor.filter(Mounted::isData).isEmpty()) {
            return Optional.empty();
        }
        return previous.find(target, 1)
                .filter(data -> data.isData() && !data.hasSameFilesAs(successor.get()))
                .map(data -> new LeftData(
                        DataText.THE_SERVICE.format(previous.name()),
                        data.describe(),
                        change + " at " + target,
                        ControlText.MOUNT_NOTHING_THERE.format(target),
                        namesOf(previous, data),
                        probe(data, successor),
                        DataNodes.of(data.location(), previous.service(), view).withoutPresumption()));
    }

    /// Returns whether a new mount is a new volume, which the node fills with the anonymous volumes that it covers.
    private boolean takesCopy(Mount mount) {
        return AnonymousVolumes.findHome(previous.service().id(), view).isPresent()
                && next.isSingle()
                && AnonymousVolumes.mayKeep(next.service())
                && AnonymousVolumes.mayBeCopiedInto(mount)
                && VolumeUse.of(next.service(), mount, 1)
                        .filter(use -> view.volumeNamed(use.name()).isEmpty())
                        .isPresent();
    }

    /// Finds the anonymous volumes at or below a path.
    private Optional<LeftData> findAnonymous(String target, String change) {
        return previous.isSingle() ? Optional.of(leaveAnonymous(previous, target, change, view)) : Optional.empty();
    }

    /// Returns the risk that a service's anonymous volumes at or below a path stay behind.
    static LeftData leaveAnonymous(ServiceMounts service, String target, String change, View view) {
        var location = new DataLocation(
                DataLocation.Kind.ANONYMOUS, service.service().id().value(), target);
        LeftData.Holders holders = DataNodes.of(location, service.service(), view);
        boolean isWhole = target.equals("/");
        // Nodes of 0.4.0 report no anonymous volumes.
        boolean isUnknown = service.byTarget().containsKey(target)
                && AnonymousVolumes.mayKeep(service.service())
                && AnonymousVolumes.findHome(service.service().id(), view).isEmpty();
        return new LeftData(
                DataText.THE_SERVICE.format(service.name()),
                location.describe(),
                change,
                isWhole
                        ? ControlText.KEEP_SERVICE_NAME.format()
                        : ControlText.LEAVE_MOUNTS_OR_COPY.format(target, service.name()),
                List.of(isWhole ? service.name() : service.name() + ":" + target),
                DataProbe.of(location),
                findHomeWithData(service, target, view).orElse(isUnknown ? holders : holders.withoutPresumption()));
    }

    /// Returns the node that has reported data in a service's anonymous volumes at or below a path. Only such a
    /// report reveals the volumes of an image.
    private static Optional<LeftData.Holders> findHomeWithData(ServiceMounts service, String target, View view) {
        String prefix = target.endsWith("/") ? target : target + "/";
        return AnonymousVolumes.findHome(service.service().id(), view)
                .filter(home -> home.volumes().stream()
                        .anyMatch(volume -> volume.hasData() && (volume.path() + "/").startsWith(prefix)))
                .flatMap(home -> view.nodes().find(home.holder().node()))
                .map(node -> new LeftData.Holders(List.of(node), Set.of(node.id())));
    }

    /// Finds the files on a node's own disk from which the service could move away, because it loses the
    /// constraints that name nodes.
    private Stream<LeftData> findUnconstrained() {
        List<Constraint> before = Constraint.of(previous.service().spec().taskTemplate());
        List<Constraint> after = Constraint.of(next.service().spec().taskTemplate());
        List<Constraint> dropped = before.stream()
                .filter(constraint -> DataNodes.namesNode(constraint) && !after.contains(constraint))
                .toList();
        if (dropped.isEmpty() || previous.service().spec().mode() instanceof ServiceSpec.Mode.Global) {
            return Stream.empty();
        }
        List<Node> allowed = DataNodes.allowedFor(next.service(), view);
        boolean isReplaced = !before.containsAll(after);
        if (isReplaced && allowed.stream().allMatch(node -> Constraint.allMatch(before, node))) {
            return Stream.empty();
        }
        String constraints = dropped.stream()
                .map(constraint -> constraint.key() + (constraint.equal() ? "==" : "!=") + constraint.value())
                .collect(Collectors.joining(", "));
        return previous.ofFirstSlot()
                .filter(data -> data.isWritten()
                        && !isOnShare(data)
                        && next.find(data.target(), 1)
                                .filter(kept -> kept.hasSameFilesAs(data) && staysOnItsNode(kept))
                                .isPresent())
                .map(data -> new LeftData(
                        DataText.THE_SERVICE.format(previous.name()),
                        data.describe(),
                        DataText.CONSTRAINT_DROPPED.format(constraints),
                        origin == Proposal.Origin.FILE
                                ? ControlText.WRITE_CONSTRAINTS.format(constraints)
                                : ControlText.KEEP_CONSTRAINT.format(),
                        namesOf(previous, data),
                        DataProbe.of(data.location()),
                        DataNodes.of(data.location(), previous.service(), view)));
    }

    /// Returns whether files are on a share of each node on which the service has run.
    private boolean isOnShare(Mounted data) {
        List<Node> nodes =
                DataNodes.of(data.location(), previous.service(), view).nodes();
        return data.mount().isBind()
                ? nodes.stream()
                        .allMatch(
                                node -> node.storage().isOnShare(data.location().name()))
                : PremadeVolumes.isKnown(data.location().name(), view);
    }

    /// Returns whether files are on one node's disk, and nothing but a constraint brings the tasks there.
    private boolean staysOnItsNode(Mounted data) {
        return data.mount().isBind()
                || VolumeUse.of(next.service(), data.mount(), 1)
                        .filter(use -> !use.isPinned() && !use.mayFollow())
                        .isPresent();
    }

    private LeftData leave(Mounted data, Optional<Mounted> successor, String change) {
        return new LeftData(
                DataText.THE_SERVICE.format(previous.name()),
                data.describe(),
                change,
                describeRemedy(previous, data, origin),
                namesOf(previous, data),
                probe(data, successor),
                DataNodes.of(data.location(), previous.service(), view));
    }

    private static DataProbe probe(Mounted data, Optional<Mounted> successor) {
        return new DataProbe(
                data.location(),
                successor
                        .map(Mounted::location)
                        .filter(location -> location.kind() == DataLocation.Kind.HOST_PATH)
                        .map(DataLocation::name));
    }

    /// Returns the names of a service's data: the volume or the host's path, and `SERVICE:TARGET`, which stays the
    /// same for all slots and releases.
    static List<String> namesOf(ServiceMounts service, Mounted data) {
        return List.of(data.volume().orElse(data.location()).name(), service.name() + ":" + data.target());
    }

    /// Says how a service keeps a mount.
    static String describeRemedy(ServiceMounts service, Mounted data, Proposal.Origin origin) {
        String source = data.mount().source();
        return switch (origin) {
            case OPTIONS -> ControlText.KEEP_MOUNT.format(data.target());
            case ROLLBACK -> ControlText.DEPLOY_EARLIER_MOUNT.format(data.target());
            case FILE -> {
                if (data.mount().isBind()) {
                    yield ControlText.MOUNT_PREVIOUS_PATH.format(source, data.target());
                }
                String key = keyOf(source, Stacks.of(service.service().spec().labels()));
                Map<String, String> options = VolumeUse.driverOptions(data.mount());
                yield (options.isEmpty() ? ControlText.MOUNT_PREVIOUS_VOLUME : ControlText.MOUNT_PREVIOUS_SHARE)
                        .format(key, data.target(), source);
            }
        };
    }

    /// Returns a key for a volume in a stack's compose file.
    static String keyOf(String volume, String stack) {
        String key = volume.startsWith(stack + "_") ? volume.substring(stack.length() + 1) : volume;
        String plain = key.replaceAll("[-_.]?\\{\\{.*?}}", "").replaceFirst("^[-_.]+", "");
        return plain.isEmpty() ? "data" : plain;
    }
}
