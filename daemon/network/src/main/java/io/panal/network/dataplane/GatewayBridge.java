package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.plan.AddressPools;
import io.panal.network.plan.Cidr;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Manages `panal_gwbridge`, the equivalent of `docker_gwbridge`, which gives outbound access to tasks outside the
/// ingress network.
///
/// Over this bridge, tasks reach the host but not each other. Unless a user has chosen a subnet, the bridge gets
/// the first free subnet of the host's address pools.
final class GatewayBridge {
    /// The interface alias that marks the gateway bridge as created by Panal.
    static final String INTERFACE_ALIAS = "panal gateway";

    /// The rtnetlink socket in the host's network namespace.
    private final Netlink host;
    /// The Linux bridge `panal_gwbridge`.
    private final BridgeDevice device;
    /// The address ranges from which the bridge's subnet is chosen.
    private final AddressPools pools;
    /// The IP addresses that tasks use on the gateway bridge.
    private final Set<InetAddress> allocatedAddresses = new HashSet<>();
    /// The bridge's own IP address and prefix length; empty while the bridge does not exist.
    private Optional<Cidr> address = Optional.empty();
    /// The bridge address that a user has configured; empty if the subnet comes from the address pools.
    private Optional<Cidr> userDefinedAddress = Optional.empty();
    /// The host part of the last allocated IP address, after which the next search starts.
    private int lastAllocatedHostNumber = 1;

    GatewayBridge(Netlink host, KernelSettings settings, AddressPools pools) {
        this.host = host;
        this.pools = pools;
        this.device = new BridgeDevice(
                host, settings, new BridgeDevice.Name("node", HostTable.GATEWAY, INTERFACE_ALIAS), true);
    }

    /// Reads the address of a bridge that a previous daemon created, without changing the kernel.
    void adopt() throws IOException {
        if (address.isEmpty()) {
            address = device.readIpv4Address();
        }
    }

    /// Creates, repairs or adopts the gateway bridge.
    ///
    /// @param avoid the subnets that a newly selected bridge subnet must not overlap
    void reconcile(List<Cidr> avoid, Deviations findings) throws IOException {
        adopt();
        Optional<Cidr> known = address.or(() -> userDefinedAddress);
        Cidr gateway = known.isPresent() ? known.get() : findFreeSubnet(avoid);
        device.reconcile(List.of(gateway), 0, findings);
        address = Optional.of(gateway);
    }

    /// Creates the bridge with an address that a user has configured. [#remove] keeps such a bridge.
    void createUserDefined(Cidr gateway) throws IOException {
        userDefinedAddress = Optional.of(gateway);
        reconcile(List.of(), Deviations.forUpdate());
    }

    /// Removes the gateway bridge unconditionally, and discards any IP address that a user has configured for the
    /// bridge.
    void forceRemove() throws IOException {
        userDefinedAddress = Optional.empty();
        remove();
    }

    boolean isCreated() {
        return address.isPresent();
    }

    /// Returns the bridge's own address with the subnet's prefix length.
    ///
    /// @throws IllegalStateException if the bridge does not exist yet
    Cidr gatewayAddress() {
        return address.orElseThrow(() -> new IllegalStateException("the gateway bridge does not exist yet"));
    }

    /// Returns the bridge's own address with the subnet's prefix length, or empty if the bridge does not exist.
    Optional<Cidr> subnet() {
        return address;
    }

    /// Returns the handle for the Linux bridge `panal_gwbridge`.
    BridgeDevice device() {
        return device;
    }

    /// Allocates a task address in the bridge's subnet. Released addresses are reused as late as possible.
    ///
    /// @throws IOException if the subnet is exhausted
    Cidr allocate() throws IOException {
        Cidr gateway = gatewayAddress();
        int size = 1 << (32 - gateway.prefix());
        int network = ByteBuffer.wrap(gateway.address().getAddress()).getInt() & -size;
        for (int tried = 0; tried < size; tried++) {
            lastAllocatedHostNumber = lastAllocatedHostNumber + 1 >= size - 1 ? 2 : lastAllocatedHostNumber + 1;
            InetAddress candidate = InetAddress.getByAddress(ByteBuffer.allocate(4)
                    .putInt(network + lastAllocatedHostNumber)
                    .array());
            if (!candidate.equals(gateway.address()) && allocatedAddresses.add(candidate)) {
                return new Cidr(candidate, gateway.prefix());
            }
        }
        throw new IOException("subnet %s of %s has no free address".formatted(gateway.network(), HostTable.GATEWAY));
    }

    /// Marks as allocated the address of a task that a previous daemon attached.
    void adopt(InetAddress taken) {
        allocatedAddresses.add(taken);
        int hostBits =
                address.map(address -> (1 << (32 - address.prefix())) - 1).orElse(0);
        lastAllocatedHostNumber = Math.max(
                lastAllocatedHostNumber, ByteBuffer.wrap(taken.getAddress()).getInt() & hostBits);
    }

    /// Frees a task's IP address on the gateway bridge for reuse.
    void release(InetAddress taken) {
        allocatedAddresses.remove(taken);
    }

    /// Connects a task's namespace to the gateway bridge with a new veth pair.
    ///
    /// @param port the name of the bridge end, at most 15 bytes
    /// @param taskEnd the interface name inside the namespace
    void connect(String port, String taskEnd, InetAddress address, OpenDescriptor into) throws IOException {
        device.connect(port, Links.NamespaceLink.of(taskEnd, address), into);
    }

    /// Releases all task addresses, and deletes the bridge unless another program created the bridge or a user
    /// configured the address.
    void remove() throws IOException {
        allocatedAddresses.clear();
        if (userDefinedAddress.isEmpty()) {
            device.remove();
            address = Optional.empty();
        }
    }

    /// Returns the first host address of a pool subnet that overlaps neither the host's networks nor `avoid`.
    private Cidr findFreeSubnet(List<Cidr> avoid) throws IOException {
        List<Cidr> taken = HostAddresses.inUse(host);
        taken.addAll(avoid);
        Cidr subnet = pools.freeForGateway(taken)
                .orElseThrow(() -> new IOException(
                        "there is no free subnet for %s in this node's address pools".formatted(HostTable.GATEWAY)));
        return new Cidr(subnet.nextAddress(subnet.address()), subnet.prefix());
    }
}
