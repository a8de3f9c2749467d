package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.api.model.VolumeUse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A two-way index between the replica slots of services and the named local volumes that the slots mount.
/// Immutable.
///
/// Volume names can be templates, so without this index, finding a volume's slot would require expanding the names
/// of all slots.
public final class Mounts implements DerivedIndex<Mounts> {
    /// The empty index, in which no service mounts a volume.
    static final Mounts NONE = new Mounts(PersistentStringMap.empty(), PersistentStringMap.empty());

    /// A service that mounts a volume, with the mounting slots.
    ///
    /// @param slots the slot numbers in ascending order, from 1; only the first if all slots mount the same
    ///     volumes
    /// @param uses the mounts of the volume in these slots
    public record User(Id<Service> service, List<Integer> slots, List<VolumeUse> uses) {}

    /// The volume mounts of all slots of a service.
    ///
    /// @param hasTemplates whether a name or a label may differ from slot to slot
    /// @param firstNames the volume names of the first slot
    private record Uses(List<List<VolumeUse>> bySlot, boolean hasTemplates, Set<String> firstNames) {}

    /// The named local volumes that each service mounts, by service id.
    private final PersistentStringMap<Uses> byService;
    /// The services that mount each volume, by volume name.
    private final PersistentStringMap<List<User>> byVolume;

    private Mounts(PersistentStringMap<Uses> byService, PersistentStringMap<List<User>> byVolume) {
        this.byService = byService;
        this.byVolume = byVolume;
    }

    /// Returns the volume mounts of each slot of a service, as cached from [VolumeUse#bySlot]; empty for a service
    /// without named local volumes.
    public List<List<VolumeUse>> bySlot(Id<Service> service) {
        return byService.find(service.value()).map(Uses::bySlot).orElse(List.of());
    }

    /// Returns whether all replicas of a service mount the same named local volumes, because no mount uses a
    /// template. The single list from [#bySlot] then applies to every task.
    public boolean isSameForAllSlots(Id<Service> service) {
        return byService
                .find(service.value())
                .filter(uses -> !uses.hasTemplates())
                .isPresent();
    }

    /// Returns the volume names of all slots of a service, possibly with duplicates.
    public Stream<String> namesOf(Id<Service> service) {
        return bySlot(service).stream().flatMap(List::stream).map(VolumeUse::name);
    }

    /// Returns the names of the volumes that a service's first slot mounts.
    public Set<String> firstSlotNames(Id<Service> service) {
        return byService
                .find(service.value())
                .map(Uses::firstNames)
                .map(Collections::unmodifiableSet)
                .orElse(Set.of());
    }

    /// Returns the services that mount a volume, sorted by service id.
    public List<User> usersOf(String volume) {
        return byVolume.find(volume).orElse(List.of());
    }

    /// Returns the names of all local volumes that services mount.
    Stream<String> names() {
        return byVolume.keys();
    }

    @Override
    public <T extends Stored<T>> Mounts after(List<ObjectChange<T>> moves) {
        Mounts next = this;
        for (ObjectChange<T> move : moves) {
            if (move.object() instanceof Service service
                    && !specOf(move.previous()).equals(specOf(move.next()))) {
                List<List<VolumeUse>> uses = move.next().isEmpty() ? List.of() : VolumeUse.bySlot(service);
                next = next.withServiceMounts(
                        service.id(),
                        uses.stream().allMatch(List::isEmpty) ? List.of() : uses,
                        hasTemplates(service.spec()));
            }
        }
        return next;
    }

    /// Casts the object, if present, to a service and returns the spec.
    private static Optional<ServiceSpec> specOf(Optional<?> service) {
        return service.map(Service.class::cast).map(Service::spec);
    }

    /// Returns whether any mount's source or volume label contains a Go template placeholder.
    private static boolean hasTemplates(ServiceSpec spec) {
        return spec.mounts().stream()
                .flatMap(mount -> Stream.concat(Stream.of(mount.source()), mount.volumeLabels().values().stream()))
                .anyMatch(text -> text.contains("{{"));
    }

    /// Returns the index with a service's volume mounts replaced.
    ///
    /// @param uses the mounts of each replica slot; empty to remove the service
    private Mounts withServiceMounts(Id<Service> service, List<List<VolumeUse>> uses, boolean hasTemplates) {
        Optional<Uses> entry = unlessEmpty(uses)
                .map(bySlot -> new Uses(
                        bySlot,
                        hasTemplates,
                        bySlot.getFirst().stream()
                                .map(VolumeUse::name)
                                .collect(Collectors.toCollection(LinkedHashSet::new))));
        if (entry.equals(byService.find(service.value()))) {
            return this;
        }
        Map<String, List<Integer>> slots = new LinkedHashMap<>();
        Map<String, List<VolumeUse>> usesByName = new LinkedHashMap<>();
        namesOf(service).forEach(previous -> slots.put(previous, new ArrayList<>()));
        for (int slot = 1; slot <= uses.size(); slot++) {
            for (VolumeUse use : uses.get(slot - 1)) {
                usesByName.computeIfAbsent(use.name(), _ -> new ArrayList<>()).add(use);
                List<Integer> numbers = slots.computeIfAbsent(use.name(), _ -> new ArrayList<>());
                if (numbers.isEmpty() || numbers.getLast() != slot) {
                    numbers.add(slot);
                }
            }
        }
        Map<String, List<User>> users = new LinkedHashMap<>();
        slots.forEach((name, numbers) -> users.put(
                name,
                replaceUser(
                        usersOf(name),
                        new User(
                                service,
                                List.copyOf(numbers),
                                List.copyOf(usesByName.getOrDefault(name, List.of()))))));
        return new Mounts(
                byService.with(Map.of(service.value(), entry), next -> next),
                byVolume.with(users, Mounts::unlessEmpty));
    }

    /// Returns the list of services that mount a volume, with one service's entry replaced by `next`. Removes the
    /// entry if no replica slot of that service mounts the volume any more.
    private static List<User> replaceUser(List<User> known, User next) {
        List<User> all = new ArrayList<>(known);
        all.removeIf(user -> user.service().equals(next.service()));
        if (!next.slots().isEmpty()) {
            all.add(next);
            all.sort(Comparator.comparing(User::service));
        }
        return List.copyOf(all);
    }

    /// Wraps a non-empty list in an `Optional`; returns empty for an empty list.
    private static <T> Optional<List<T>> unlessEmpty(List<T> list) {
        return list.isEmpty() ? Optional.empty() : Optional.of(list);
    }
}
