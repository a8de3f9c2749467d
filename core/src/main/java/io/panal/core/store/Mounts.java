package io.panal.core.store;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.Stored;
import io.panal.core.model.VolumeUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The named local volumes that the services' slots mount, in both directions. Immutable.
///
/// A name can be a template, so only this index can tell which slot has a volume without filling in all of them.
public final class Mounts implements Derived<Mounts> {
    static final Mounts NONE = new Mounts(Keyed.empty(), Keyed.empty());

    /// A service's slots that mount one volume.
    ///
    /// @param slots the slots in their order, from 1; only the first if all slots mount the same
    public record User(Id<Service> service, List<Integer> slots) {}

    private final Keyed<List<List<VolumeUse>>> byService;
    private final Keyed<List<User>> byVolume;

    private Mounts(Keyed<List<List<VolumeUse>>> byService, Keyed<List<User>> byVolume) {
        this.byService = byService;
        this.byVolume = byVolume;
    }

    /// As [VolumeUse#bySlot]; empty for a service without such volumes.
    public List<List<VolumeUse>> bySlot(Id<Service> service) {
        return byService.find(service.value()).orElse(List.of());
    }

    /// The volumes of all slots of a service; a name may come several times.
    public Stream<String> namesOf(Id<Service> service) {
        return bySlot(service).stream().flatMap(List::stream).map(VolumeUse::name);
    }

    /// The volume's users, in the order of the services' ids.
    public List<User> usersOf(String volume) {
        return byVolume.find(volume).orElse(List.of());
    }

    Stream<String> names() {
        return byVolume.keys();
    }

    @Override
    public <T extends Stored<T>> Mounts after(List<Move<T>> moves) {
        Mounts next = this;
        for (Move<T> move : moves) {
            if (move.object() instanceof Service service
                    && !specOf(move.previous()).equals(specOf(move.next()))) {
                List<List<VolumeUse>> uses = move.next().isEmpty() ? List.of() : VolumeUse.bySlot(service);
                next = next.with(service.id(), uses.stream().allMatch(List::isEmpty) ? List.of() : uses);
            }
        }
        return next;
    }

    private static Optional<ServiceSpec> specOf(Optional<?> service) {
        return service.map(Service.class::cast).map(Service::spec);
    }

    private Mounts with(Id<Service> service, List<List<VolumeUse>> uses) {
        if (uses.equals(bySlot(service))) {
            return this;
        }
        Map<String, List<Integer>> slots = new LinkedHashMap<>();
        namesOf(service).forEach(previous -> slots.put(previous, new ArrayList<>()));
        for (int slot = 1; slot <= uses.size(); slot++) {
            for (VolumeUse use : uses.get(slot - 1)) {
                List<Integer> numbers = slots.computeIfAbsent(use.name(), _ -> new ArrayList<>());
                if (numbers.isEmpty() || numbers.getLast() != slot) {
                    numbers.add(slot);
                }
            }
        }
        Map<String, List<User>> users = new LinkedHashMap<>();
        slots.forEach((name, numbers) ->
                users.put(name, replaced(usersOf(name), new User(service, List.copyOf(numbers)))));
        return new Mounts(
                byService.with(Map.of(service.value(), uses), Mounts::unlessEmpty),
                byVolume.with(users, Mounts::unlessEmpty));
    }

    private static List<User> replaced(List<User> known, User next) {
        List<User> all = new ArrayList<>(known);
        all.removeIf(user -> user.service().equals(next.service()));
        if (!next.slots().isEmpty()) {
            all.add(next);
            all.sort(Comparator.comparing(User::service));
        }
        return List.copyOf(all);
    }

    private static <T> Optional<List<T>> unlessEmpty(List<T> list) {
        return list.isEmpty() ? Optional.empty() : Optional.of(list);
    }
}
