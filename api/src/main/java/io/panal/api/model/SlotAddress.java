package io.panal.api.model;

import java.util.List;

/// An overlay IP address that stays the same when a stateful replica's task is replaced. The node-pinned volume to
/// which the replica writes holds the reservation.
///
/// @param address the IPv4 address with prefix length, from which the IPv6 addresses are derived
public record SlotAddress(Id<Service> service, int slot, Id<Network> network, String address) {
    /// Returns whether the address is reserved for the task's service and slot.
    public boolean isForSlotOf(Task task) {
        return service.equals(task.serviceId()) && slot == task.origin().slot();
    }

    /// Returns whether the task is attached to the network with this address.
    public boolean isUsedBy(Task task) {
        return task.networksAttachments().stream()
                .anyMatch(attachment -> attachment.network().equals(network)
                        && attachment.addresses().contains(address));
    }

    /// Returns a network attachment with the reserved address and no aliases.
    public Task.Attachment attachment() {
        return new Task.Attachment(network, List.of(address), List.of());
    }
}
