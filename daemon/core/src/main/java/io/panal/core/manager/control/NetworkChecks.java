package io.panal.core.manager.control;

import io.panal.api.address.Ipv6Subnet;
import io.panal.api.address.Subnet;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Network.NetworkSpec;
import io.panal.api.reason.NetworkText;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.allocator.SubnetPools;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Validates the spec of a new network against the cluster state.
final class NetworkChecks {
    /// The label of built-in networks such as `host`, which users may not set.
    private static final String PREDEFINED_LABEL = "com.docker.swarm.predefined";
    /// Docker's driver option that sets a network's MTU.
    private static final String MTU_OPTION = "com.docker.network.driver.mtu";
    /// The smallest MTU that IPv4 allows, excluding the tunnel overhead.
    private static final int MTU_MIN = 68;
    /// The smallest MTU that IPv6 allows, excluding the tunnel overhead.
    private static final int IPV6_MTU_MIN = 1280;
    /// The largest MTU accepted for an unencrypted overlay network.
    private static final int MTU_MAX = 65_535;
    /// Limits the MTU of an encrypted overlay, because each packet is encrypted into a buffer that is sized for a
    /// jumbo frame.
    private static final int ENCRYPTED_MTU_MAX = 9000;

    /// The bytes that the VXLAN tunnel between nodes adds to a packet: 50, or 107 with encryption.
    private static final int TUNNEL_OVERHEAD_BYTES = 50;

    /// The bytes that VXLAN and encryption together add to a packet between nodes.
    private static final int ENCRYPTED_TUNNEL_OVERHEAD_BYTES = 107;

    private static final int VXLAN_ID_MAX = (1 << 24) - 1;
    /// The prefix length of the largest subnet that a user may request.
    private static final int PREFIX_LENGTH_MIN = 8;
    /// The prefix length of the smallest IPv4 subnet that a user may request.
    private static final int PREFIX_LENGTH_MAX = 30;

    private NetworkChecks() {}

    /// Returns an error response for the first invalid setting of a new network; empty if the spec is valid.
    static Optional<Response> validate(NetworkSpec spec, View view) {
        return validateName(spec, view)
                .or(() -> validateDrivers(spec))
                .or(() -> validateSpecialNetwork(spec, view))
                .or(() -> validateOptions(spec, view))
                .or(() -> validateSubnets(spec, view));
    }

    /// Returns a failed validation result with an "invalid argument" response.
    private static Optional<Response> invalid(String reason) {
        return Optional.of(Responses.invalid(reason));
    }

    /// Returns an error response if a new network's name is empty or taken.
    private static Optional<Response> validateName(NetworkSpec spec, View view) {
        if (spec.name().isEmpty()) {
            return invalid("meta: name must be provided");
        }
        return view.networkNamed(spec.name())
                .map(_ -> new Response.Conflict("network with name %s already exists".formatted(spec.name())));
    }

    /// Returns an error response for an unsupported network or IPAM driver, or a wrong use of `--config-from`.
    private static Optional<Response> validateDrivers(NetworkSpec spec) {
        String ipam = spec.ipam().map(Network.Ipam::driver).orElse("");
        if (!ipam.isEmpty() && !ipam.equals("default")) {
            return Optional.of(new Response.Missing("plugin \"%s\" not found".formatted(ipam)));
        }
        if (NetworkSpec.PREDEFINED_DRIVERS.contains(spec.driver())) {
            return Optional.of(
                    Responses.unimplementedError(NetworkText.SWARM_NETWORKS_ARE_OVERLAYS.format(spec.driver())));
        }
        if (NetworkSpec.UNDERLAY_DRIVERS.contains(spec.driver())) {
            return validateNodeLocal(spec);
        }
        if (!spec.configFrom().map(Network.Model::network).orElse("").isEmpty()) {
            return invalid(NetworkText.OVERLAY_WITH_CONFIG_FROM.format());
        }
        return spec.driver().isEmpty() || spec.driver().equals("overlay")
                ? Optional.empty()
                : Optional.of(new Response.Missing("plugin \"%s\" not found".formatted(spec.driver())));
    }

    /// Validates a network that each node creates locally: the spec must use `--config-from`, and have no other
    /// settings.
    ///
    /// Each node needs separate settings, because nodes have different interfaces and may have different subnets.
    private static Optional<Response> validateNodeLocal(NetworkSpec spec) {
        if (spec.configFrom().map(Network.Model::network).orElse("").isEmpty()) {
            return invalid(NetworkText.NETWORK_NEEDS_NODE_SETTINGS.format(spec.driver()));
        }
        boolean hasOwnSettings = !spec.options().isEmpty()
                || spec.enableIpv6()
                || spec.ipam().stream().anyMatch(ipam -> !ipam.config().isEmpty());
        return hasOwnSettings
                ? Optional.of(
                        new Response.Denied(
                                "user specified configurations are not supported if the network depends on a configuration network"))
                : Optional.empty();
    }

    /// Validates a new network against the rules for predefined and ingress networks. Rejects the label reserved
    /// for predefined networks, a second ingress network, and options that an ingress network cannot have.
    private static Optional<Response> validateSpecialNetwork(NetworkSpec spec, View view) {
        if (spec.labels().containsKey(PREDEFINED_LABEL)) {
            return Optional.of(new Response.Refused(
                    "rpc error: code = PermissionDenied desc = label %s is for internally created predefined networks and cannot be applied by users"
                            .formatted(PREDEFINED_LABEL)));
        }
        if (!spec.ingress()) {
            return Optional.empty();
        }
        if (spec.attachable()) {
            return invalid("ingress network cannot be attachable");
        }
        if (spec.internal() || spec.enableIpv6()) {
            return invalid("ingress network cannot be %s".formatted(spec.internal() ? "internal" : "of IPv6"));
        }
        return Attachments.ingress(view)
                .map(Network::id)
                .map(id -> Responses.alreadyExists("ingress network (%s) is already present".formatted(id)));
    }

    /// Returns an error response if a network's MTU or VXLAN ID option is invalid.
    private static Optional<Response> validateOptions(NetworkSpec spec, View view) {
        for (Map.Entry<String, String> option : spec.options().entrySet()) {
            String value = option.getValue();
            Optional<Response> refusal = switch (option.getKey()) {
                case MTU_OPTION -> validateMtu(value, spec);
                case SubnetPools.VXLAN_OPTION -> validateVxlanId(value, view);
                // `OptionKeys` has already validated the other options.
                case String _ -> Optional.empty();
            };
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    /// Validates the range of the MTU option. The option sets the MTU between nodes; tasks get this value minus
    /// the tunnel overhead.
    private static Optional<Response> validateMtu(String text, NetworkSpec spec) {
        boolean encrypted = spec.options().containsKey(Network.ENCRYPTED);
        int smallest = (encrypted ? ENCRYPTED_TUNNEL_OVERHEAD_BYTES : TUNNEL_OVERHEAD_BYTES)
                + (spec.enableIpv6() ? IPV6_MTU_MIN : MTU_MIN);
        int largest = encrypted ? ENCRYPTED_MTU_MAX : MTU_MAX;
        boolean fits =
                text.matches("[0-9]{1,5}") && Integer.parseInt(text) >= smallest && Integer.parseInt(text) <= largest;
        return fits ? Optional.empty() : invalid(NetworkText.INVALID_MTU.format(text, smallest, largest));
    }

    /// Returns an error response if a requested VXLAN ID is out of range or already in use.
    private static Optional<Response> validateVxlanId(String text, View view) {
        boolean fits =
                text.matches("[0-9]{1,8}") && Integer.parseInt(text) >= 1 && Integer.parseInt(text) <= VXLAN_ID_MAX;
        if (!fits) {
            return invalid(NetworkText.INVALID_VXLAN_ID.format(text, VXLAN_ID_MAX));
        }
        return Optional.ofNullable(SubnetPools.vxlanIds(view).get(Integer.parseInt(text)))
                .map(other -> new Response.Conflict(
                        (other.departing() ? NetworkText.VXLAN_ID_STILL_IN_USE : NetworkText.VXLAN_ID_IN_USE)
                                .format(text, other.spec().name())));
    }

    /// Validates the requested subnets. Each subnet must have an allocatable size, must not overlap another
    /// subnet, and must contain the IP range, gateway and auxiliary addresses.
    private static Optional<Response> validateSubnets(NetworkSpec spec, View view) {
        List<Network.Subnet> requestedSubnets =
                spec.ipam().map(Network.Ipam::config).orElse(List.of());
        List<String> others = new ArrayList<>(SubnetPools.subnets(view, false));
        int ipv4Count = 0;
        for (Network.Subnet subnet : requestedSubnets) {
            Optional<Response> refusal =
                    validateSubnet(subnet, spec.enableIpv6()).or(() -> checkNoOverlap(subnet.subnet(), others));
            if (refusal.isPresent()) {
                return refusal;
            }
            others.add(subnet.subnet());
            ipv4Count += subnet.subnet().contains(".") ? 1 : 0;
        }
        return spec.ingress() && ipv4Count > 1
                ? invalid("ipam configuration: ingress network has one subnet")
                : Optional.empty();
    }

    /// Returns Docker's "Pool overlaps" error if a subnet overlaps any of the others.
    private static Optional<Response> checkNoOverlap(String requestedSubnet, List<String> others) {
        boolean overlaps = others.stream().anyMatch(other -> subnetsOverlap(requestedSubnet, other));
        return overlaps
                ? Optional.of(new Response.Refused("rpc error: code = InvalidArgument desc = invalid pool request: "
                        + "Pool overlaps with other one on this address space: " + requestedSubnet))
                : Optional.empty();
    }

    /// Returns whether two IPv4 or two IPv6 CIDRs have an address in common.
    private static boolean subnetsOverlap(String one, String other) {
        return Subnet.parse(one)
                        .filter(left ->
                                Subnet.parse(other).filter(left::overlaps).isPresent())
                        .isPresent()
                || Ipv6Subnet.parse(one)
                        .filter(left ->
                                Ipv6Subnet.parse(other).filter(left::overlaps).isPresent())
                        .isPresent();
    }

    /// Validates one entry of a network's IPAM configuration; returns the error response, or empty if valid.
    private static Optional<Response> validateSubnet(Network.Subnet config, boolean isIpv6Enabled) {
        String text = config.subnet();
        if (text.isEmpty()) {
            boolean hasNoOtherSettings = config.gateway().isEmpty()
                    && config.ipRange().isEmpty()
                    && config.auxiliaryAddresses().isEmpty();
            return hasNoOtherSettings
                    ? Optional.empty()
                    : invalid("ipam configuration: invalid subnet %s".formatted(text));
        }
        boolean prefixed = text.contains("/");
        Optional<Subnet> ipv4Subnet = prefixed ? Subnet.parse(text) : Optional.empty();
        Optional<Ipv6Subnet> ipv6Subnet = prefixed ? Ipv6Subnet.parse(text) : Optional.empty();
        if (ipv4Subnet.isPresent()) {
            return validateIpv4Subnet(config, ipv4Subnet.get());
        }
        if (ipv6Subnet.isPresent()) {
            return isIpv6Enabled
                    ? validateIpv6Subnet(config, ipv6Subnet.get())
                    : invalid(NetworkText.SUBNET_NEEDS_IPV6.format(text));
        }
        return invalid("ipam configuration: invalid subnet %s".formatted(text));
    }

    /// Returns an error response for an IPv4 subnet with an invalid prefix, IP range, gateway or auxiliary
    /// address.
    private static Optional<Response> validateIpv4Subnet(Network.Subnet config, Subnet subnet) {
        String text = config.subnet();
        if (subnet.bits() < PREFIX_LENGTH_MIN || subnet.bits() > PREFIX_LENGTH_MAX) {
            return invalid(NetworkText.SUBNET_SIZE_OUT_OF_RANGE.format(text, PREFIX_LENGTH_MIN, PREFIX_LENGTH_MAX));
        }
        if (!subnet.toString().equals(text)) {
            return invalid(NetworkText.SUBNET_HAS_HOST_BITS.format(text, subnet));
        }
        if (!subnet.isUnicast()) {
            return invalid(NetworkText.SUBNET_NOT_FOR_HOSTS.format(text));
        }
        Optional<Subnet> range = Subnet.parse(config.ipRange());
        if (!config.ipRange().isEmpty()) {
            if (range.isEmpty()) {
                return invalid("ipam configuration: invalid range %s".formatted(config.ipRange()));
            }
            if (range.get().bits() < subnet.bits()
                    || !subnet.contains(range.get().base())) {
                return invalid(
                        "ipam configuration: subnet %s does not contain range %s".formatted(text, config.ipRange()));
            }
        }
        return validateGateway(config, subnet)
                .or(() -> validateAuxiliaryAddresses(config, subnet))
                .or(() -> checkPoolHasRoom(config, range.orElse(subnet)));
    }

    /// Returns an error response if a requested gateway is not a host address in the subnet.
    private static Optional<Response> validateGateway(Network.Subnet config, Subnet subnet) {
        String gateway = config.gateway();
        if (gateway.isEmpty()) {
            return Optional.empty();
        }
        Optional<Long> address = gateway.contains("/") ? Optional.empty() : Subnet.parseAddress(gateway);
        if (address.isEmpty()) {
            return invalid("ipam configuration: invalid gateway %s".formatted(gateway));
        }
        if (!subnet.contains(address.get())) {
            return invalid(
                    "ipam configuration: subnet %s does not contain gateway %s".formatted(config.subnet(), gateway));
        }
        return subnet.isHost(address.get())
                ? Optional.empty()
                : invalid(NetworkText.GATEWAY_AT_END_OF_SUBNET.format(gateway, subnet));
    }

    /// Returns an error response if an `--aux-address` is outside the subnet, or equals the gateway.
    private static Optional<Response> validateAuxiliaryAddresses(Network.Subnet config, Subnet subnet) {
        for (Map.Entry<String, String> auxiliary : config.auxiliaryAddresses().entrySet()) {
            boolean within = !auxiliary.getValue().contains("/")
                    && Subnet.parseAddress(auxiliary.getValue())
                            .filter(subnet::contains)
                            .isPresent();
            if (!within) {
                return invalid("auxiliary address: (%s:%s) must belong to the master pool: %s"
                        .formatted(auxiliary.getKey(), auxiliary.getValue(), subnet));
            }
            if (auxiliary.getValue().equals(config.gateway())) {
                return invalid(
                        NetworkText.AUXILIARY_ADDRESS_IS_GATEWAY.format(auxiliary.getKey(), auxiliary.getValue()));
            }
        }
        return Optional.empty();
    }

    /// Returns an error response if the auxiliary addresses fill the whole pool. A gateway that the user has not
    /// set needs a free address.
    private static Optional<Response> checkPoolHasRoom(Network.Subnet config, Subnet pool) {
        long auxiliaryCount = config.auxiliaryAddresses().values().stream()
                .flatMap(text -> Subnet.parseAddress(text).stream())
                .distinct()
                .filter(address -> pool.contains(address))
                .count();
        return pool.size() - auxiliaryCount > 0
                ? Optional.empty()
                : invalid(NetworkText.POOL_WITHOUT_ADDRESSES.format(pool));
    }

    /// Returns an error response for an IPv6 subnet with an invalid prefix, any IP range, or a gateway or
    /// auxiliary address outside the subnet.
    private static Optional<Response> validateIpv6Subnet(Network.Subnet config, Ipv6Subnet subnet) {
        if (subnet.bits() < PREFIX_LENGTH_MIN || subnet.bits() > Ipv6Subnet.PREFIX_LENGTH_MAX) {
            return invalid(NetworkText.SUBNET_SIZE_OUT_OF_RANGE.format(
                    config.subnet(), PREFIX_LENGTH_MIN, Ipv6Subnet.PREFIX_LENGTH_MAX));
        }
        if (!Ipv6Subnet.isNetwork(config.subnet())) {
            return invalid(NetworkText.SUBNET_HAS_HOST_BITS.format(config.subnet(), subnet));
        }
        if (!config.ipRange().isEmpty()) {
            return invalid(NetworkText.IPV6_RANGE_UNSUPPORTED.format(config.ipRange()));
        }
        List<String> within = new ArrayList<>(config.auxiliaryAddresses().values());
        within.add(config.gateway());
        for (String text : within) {
            Optional<Ipv6Subnet> address = text.contains("/") ? Optional.empty() : Ipv6Subnet.parse(text);
            if (!text.isEmpty() && address.filter(subnet::contains).isEmpty()) {
                return invalid(NetworkText.SUBNET_LACKS_ADDRESS.format(config.subnet(), text));
            }
        }
        return Optional.empty();
    }

    /// Returns the error response for removing a network that a service still uses.
    static Response inUse(Network network, Id<?> service) {
        return network.spec().ingress()
                ? Responses.failedPrecondition(
                        "ingress network cannot be removed because service %s depends on it".formatted(service))
                : Responses.failedPrecondition("network %s is in use by service %s".formatted(network.id(), service));
    }
}
