package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.DataText;
import io.panal.api.text.ImageNames;
import io.panal.core.manager.mounts.ServiceMounts.Mounted;
import io.panal.core.store.Kind;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds the data of a stack's services that a proposal no longer has, or that were removed before it.
final class RemovedServices {
    private final Proposal proposal;
    private final View view;
    /// The proposed services.
    private final Collection<ServiceMounts> proposed;
    /// The mounts of the proposed services' first slots, by each identity of their files.
    private final Map<Object, List<User>> mounted = new LinkedHashMap<>();
    /// The proposed services that do not exist yet, by the targets of their mounts and by their images' names.
    private final Map<String, ServiceMounts> newByTrait = new TreeMap<>();

    /// A mount of a proposed service.
    ///
    /// @param isNew whether the service does not exist yet
    private record User(Mounted data, boolean isNew) {}

    RemovedServices(Proposal proposal, Collection<ServiceMounts> proposed, View view) {
        this.proposal = proposal;
        this.proposed = proposed;
        this.view = view;
        for (ServiceMounts service : proposed) {
            boolean isNew = view.serviceNamed(service.name()).isEmpty();
            service.ofFirstSlot()
                    .forEach(data -> data.identities()
                            .forEach(identity -> mounted.computeIfAbsent(identity, _ -> new ArrayList<>())
                                    .add(new User(data, isNew))));
            if (isNew) {
                service.byTarget().keySet().forEach(target -> newByTrait.put(target, service));
                newByTrait.put(imageOf(service), service);
            }
        }
    }

    /// Finds the data of a service that the proposal lacks. If the service stays, its data counts only if a new
    /// service looks like its successor.
    Stream<LeftData> findDataOf(ServiceMounts service) {
        Stream<LeftData> anonymous = service.isSingle()
                ? describeEnd(service, "/")
                        .map(change -> MountChanges.leaveAnonymous(service, "/", change, view))
                        .stream()
                : Stream.empty();
        return Stream.concat(
                service.ofFirstSlot()
                        .filter(data -> data.isData() && !isTakenOver(service, data))
                        .flatMap(first -> describeEnd(service, first.target()).stream()
                                .flatMap(change -> service.slotsOf(first.mount())
                                        .mapToObj(slot -> service.find(first.target(), slot))
                                        .flatMap(Optional::stream)
                                        .map(data -> leave(service, data, change)))),
                anonymous);
    }

    /// Returns whether a proposed service goes on with a service's files: a new one at the same path, or any that
    /// writes to them if the service has no successor.
    private boolean isTakenOver(ServiceMounts service, Mounted data) {
        Stream<User> users =
                data.identities().stream().flatMap(identity -> mounted.getOrDefault(identity, List.of()).stream());
        return findSuccessor(service, data.target()).isPresent()
                ? users.anyMatch(user -> user.isNew() && user.data().target().equals(data.target()))
                : users.anyMatch(user -> !user.data().mount().readOnly());
    }

    /// Finds a new service with a mount at a path, or else with the image of a service.
    private Optional<ServiceMounts> findSuccessor(ServiceMounts service, String target) {
        return Optional.ofNullable(newByTrait.get(target))
                .or(() -> Optional.ofNullable(newByTrait.get(imageOf(service))));
    }

    /// Says why a service's data is left; empty if the service stays and nothing replaces it.
    private Optional<String> describeEnd(ServiceMounts service, String target) {
        return findSuccessor(service, target)
                .map(next -> DataText.SUCCESSOR_LACKS_DATA.format(next.name()))
                .or(() -> proposal.prunes() ? Optional.of(DataText.SERVICE_IS_REMOVED.format()) : Optional.empty());
    }

    private LeftData leave(ServiceMounts service, Mounted data, String change) {
        return new LeftData(
                DataText.THE_SERVICE.format(service.name()),
                data.describe(),
                change,
                ControlText.KEEP_SERVICE_OR_MOUNT.format(MountChanges.describeRemedy(service, data, proposal.origin())),
                MountChanges.namesOf(service, data),
                DataProbe.of(data.location()),
                DataNodes.of(data.location(), service.service(), view));
    }

    /// Returns the services of the stack's newest release that have been removed since, by name.
    Map<String, ServiceMounts> findRemovedSinceRelease() {
        var history = new StackHistory(proposal.stack(), view);
        Map<String, ServiceMounts> removed = new TreeMap<>();
        history.releases().stream()
                .limit(1)
                .flatMap(release -> history.members(release).stream())
                .filter(member -> view.serviceNamed(member.spec().name()).isEmpty())
                .forEach(member -> removed.put(
                        member.spec().name(),
                        new ServiceMounts(
                                Service.create(MountReview.NEW_ID, member.spec(), new Id<>("none"), Instant.EPOCH))));
        return removed;
    }

    /// Finds the pinned volumes of a removed stack that its new services do not mount. The volumes of slots that
    /// the services could get by scaling do not count.
    Stream<LeftData> findVolumesOfRemovedStack() {
        Set<String> names = new TreeSet<>();
        Set<String> ofSlots = new LinkedHashSet<>();
        proposed.stream()
                .flatMap(ServiceMounts::ofFirstSlot)
                .forEach(data -> data.volume().map(DataLocation::name).ifPresent(name -> {
                    names.add(name);
                    if (data.mount().source().contains(".Task.Slot")) {
                        ofSlots.add(withoutNumbers(name));
                    }
                }));
        return view.inStack(Kind.VOLUME, proposal.stack()).stream()
                .filter(volume -> !names.contains(volume.name())
                        && !ofSlots.contains(withoutNumbers(volume.name()))
                        && view.mounts().usersOf(volume.name()).isEmpty())
                .map(this::leave);
    }

    private LeftData leave(Volume volume) {
        DataLocation location = DataLocation.ofVolume(volume.name());
        return new LeftData(
                DataText.THE_STACK.format(proposal.stack()),
                location.describe(),
                DataText.NOT_IN_FILE.format(),
                ControlText.MOUNT_VOLUME_OF_STACK.format(
                        MountChanges.keyOf(volume.name(), proposal.stack()), volume.name()),
                List.of(volume.name()),
                DataProbe.of(location),
                DataNodes.of(volume, view));
    }

    private static String withoutNumbers(String name) {
        return name.replaceAll("[0-9]+", "0");
    }

    /// Returns the name of a service's image, without its tag and digest.
    private static String imageOf(ServiceMounts service) {
        return ImageNames.familiar(service.service().spec().taskTemplate().image())
                .replaceFirst("@.*", "")
                .replaceFirst(":[^/]*$", "");
    }
}
