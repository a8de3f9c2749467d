package io.panal.core.store;

import io.panal.api.address.Subnet;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Issuer;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.ProviderSettings;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.SlotAddress;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeHome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Tracks the IPv4 addresses in use in each network. Immutable.
///
/// Derived from services, tasks that have not ended, nodes, standalone containers and volumes: an address is free
/// as soon as the last object with that address is gone.
public final class AddressLeases implements DerivedIndex<AddressLeases> {
    /// The index of an empty cluster state, with no IP address in use.
    static final AddressLeases NONE = new AddressLeases(TreePMap.empty());

    /// The IPv4 addresses in use in each network.
    private final PSortedMap<Id<Network>, UsedAddresses> networks;

    private AddressLeases(PSortedMap<Id<Network>, UsedAddresses> networks) {
        this.networks = networks;
    }

    /// The IP addresses in use in a network.
    ///
    /// @param latest the last address that was allocated, which may be free again
    /// @param sharers the number of additional owners of each shared address; volumes and tasks can own the same
    ///     [SlotAddress]
    private record UsedAddresses(UsedNumbers numbers, long latest, PSortedMap<Long, Integer> sharers) {
        /// The state of a network in which no address was ever allocated.
        static final UsedAddresses NOTHING = new UsedAddresses(UsedNumbers.NONE, Subnet.INVALID, TreePMap.empty());

        /// Returns a copy with an IPv4 address marked as used, or with the address's reference count
        /// incremented.
        UsedAddresses with(long address) {
            return numbers.has(address)
                    ? new UsedAddresses(numbers, latest, sharers.plus(address, sharers.getOrDefault(address, 0) + 1))
                    : new UsedAddresses(numbers.with(address), address, sharers);
        }

        /// Returns a copy with an IPv4 address's reference count decremented. Releasing the last reference
        /// frees the address.
        UsedAddresses without(long address) {
            int count = sharers.getOrDefault(address, 0);
            if (count == 0) {
                return new UsedAddresses(numbers.without(address), latest, sharers);
            }
            return new UsedAddresses(
                    numbers, latest, count == 1 ? sharers.minus(address) : sharers.plus(address, count - 1));
        }
    }

    @Override
    public <T extends Stored<T>> AddressLeases after(List<ObjectChange<T>> moves) {
        AddressLeases next = this;
        for (ObjectChange<T> move : moves) {
            next = next.after(move.previous(), move.next());
        }
        return next;
    }

    /// Returns the addresses in use after a single object was created, changed or deleted.
    private AddressLeases after(Optional<? extends Stored<?>> previous, Optional<? extends Stored<?>> next) {
        List<Task.Attachment> before =
                previous.map(AddressLeases::attachmentsOf).orElse(List.of());
        List<Task.Attachment> now = next.map(AddressLeases::attachmentsOf).orElse(List.of());
        if (previous.isPresent() && next.isEmpty() && previous.get() instanceof Network gone) {
            return new AddressLeases(networks.minus(gone.id()));
        }
        if (before.equals(now)) {
            return this;
        }
        PSortedMap<Id<Network>, UsedAddresses> changed = networks;
        for (Task.Attachment gone : before) {
            if (!now.contains(gone)) {
                changed = applyToAttachment(changed, gone, UsedAddresses::without);
            }
        }
        for (Task.Attachment added : now) {
            if (!before.contains(added)) {
                changed = applyToAttachment(changed, added, UsedAddresses::with);
            }
        }
        return new AddressLeases(changed);
    }

    /// An operation that marks an address as used or releases the address.
    private interface AddressOperation {
        /// Returns a network's used addresses after adding or releasing `address`.
        UsedAddresses apply(UsedAddresses before, long address);
    }

    /// Returns `networks` after `step` has reserved or released each IPv4 address of a network attachment.
    private static PSortedMap<Id<Network>, UsedAddresses> applyToAttachment(
            PSortedMap<Id<Network>, UsedAddresses> networks, Task.Attachment attachment, AddressOperation step) {
        UsedAddresses taken = networks.getOrDefault(attachment.network(), UsedAddresses.NOTHING);
        for (String text : attachment.addresses()) {
            long address = Subnet.parseOrInvalid(text);
            taken = address == Subnet.INVALID ? taken : step.apply(taken, address);
        }
        return taken.numbers().count() == 0 && taken.latest() == Subnet.INVALID
                ? networks.minus(attachment.network())
                : networks.plus(attachment.network(), taken);
    }

    /// Returns the network addresses that a stored object occupies, including a service's virtual IPs.
    private static List<Task.Attachment> attachmentsOf(Stored<?> object) {
        return switch (object) {
            case Service service ->
                service.endpoint().virtualIps().stream()
                        .map(vip -> new Task.Attachment(vip.networkId(), List.of(vip.addr()), List.of()))
                        .toList();
            case Task task -> task.isReleased() ? List.of() : task.networksAttachments();
            case Node node -> node.attachments();
            case Guest guest -> List.of(guest.attachment());
            case Volume volume ->
                volume.addresses().stream()
                        .map(SlotAddress::attachment)
                        .distinct()
                        .toList();
            case Cluster _,
                    Network _,
                    Revision _,
                    Secret _,
                    Config _,
                    Certificate _,
                    Issuer _,
                    User _,
                    UserCredentials _,
                    ProviderSettings _,
                    VolumeHome _,
                    UserAuthority _ -> List.of();
        };
    }

    /// Returns the last allocated address of each network, by network id, for snapshots.
    Map<String, Long> lastAllocatedByNetwork() {
        Map<String, Long> latest = new TreeMap<>();
        networks.forEach((network, taken) -> latest.put(network.value(), taken.latest()));
        return latest;
    }

    /// Returns a copy with the last allocated address of each network restored, as from a snapshot.
    AddressLeases withLastAllocated(Map<String, Long> latest) {
        PSortedMap<Id<Network>, UsedAddresses> remembered = networks;
        for (Map.Entry<String, Long> entry : latest.entrySet()) {
            Id<Network> network = new Id<>(entry.getKey());
            UsedAddresses taken = usedIn(network);
            remembered =
                    remembered.plus(network, new UsedAddresses(taken.numbers(), entry.getValue(), taken.sharers()));
        }
        return new AddressLeases(remembered);
    }

    /// Returns the addresses in use in a network; none for an unknown network.
    private UsedAddresses usedIn(Id<Network> network) {
        return networks.getOrDefault(network, UsedAddresses.NOTHING);
    }

    /// Returns whether an IPv4 address, given as a number, is in use in the network.
    public boolean isTaken(Id<Network> network, long address) {
        return usedIn(network).numbers().has(address);
    }

    /// Returns the number of addresses in use between `from` and `to`, inclusive.
    public long count(Id<Network> network, long from, long to) {
        return usedIn(network).numbers().count(from, to);
    }

    /// Returns the last allocated address if between `from` and `to`, inclusive; otherwise the highest address in
    /// use in that range.
    public OptionalLong lastAllocated(Id<Network> network, long from, long to) {
        UsedAddresses taken = usedIn(network);
        return taken.latest() >= from && taken.latest() <= to
                ? OptionalLong.of(taken.latest())
                : taken.numbers().highest(from, to);
    }

    /// Returns the lowest free address between `from` and `to`, inclusive; empty if the range is full.
    public OptionalLong firstFree(Id<Network> network, long from, long to) {
        return usedIn(network).numbers().firstFree(from, to);
    }
}
