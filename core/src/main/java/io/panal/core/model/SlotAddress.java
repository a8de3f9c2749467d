package io.panal.core.model;

import io.panal.core.codec.Since;
import java.util.List;

/// An overlay address that a pinned volume reserves for the slot that writes to it.
///
/// @param address the IPv4 address with its prefix length; the IPv6 addresses are derived from it
@Since(SlotAddress.RELEASE)
public record SlotAddress(Id<Service> service, int slot, Id<Network> network, String address) {
    /// The first release whose nodes can attach a task beside a predecessor with the same address.
    public static final String RELEASE = "0.3.1";

    public boolean isForSlotOf(Task task) {
        return service.equals(task.serviceId()) && slot == task.origin().slot();
    }

    public boolean isUsedBy(Task task) {
        return task.networksAttachments().stream()
                .anyMatch(attachment -> attachment.network().equals(network)
                        && attachment.addresses().contains(address));
    }

    public Task.Attachment attachment() {
        return new Task.Attachment(network, List.of(address), List.of());
    }
}
