package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A swarm-scoped network, with the user's spec and the allocated resources.
///
/// @param allocation the VXLAN id and subnets; empty until allocated
/// @param departing whether the user has removed the network while attached tasks were still stopping. Users can
///     no longer find the network by name or id, but the VXLAN id stays reserved until the last of these tasks is
///     gone
/// @param sealing the keys with which nodes of release 0.4.0 encrypt this network; never shown by the API
@JsonInclude(Include.NON_EMPTY)
public record Network(
        Id<Network> id,
        Meta meta,
        NetworkSpec spec,
        Optional<Allocation> allocation,
        @JsonInclude(Include.NON_DEFAULT) boolean departing,
        Optional<KeyRing> sealing)
        implements Stored<Network> {
    /// Docker's driver option that enables overlay encryption. The value is ignored: the network is encrypted even
    /// with `encrypted=false`.
    public static final String ENCRYPTED = "encrypted";

    /// Creates a network that is not yet stored and has no subnets allocated.
    public static Network create(Id<Network> id, NetworkSpec spec) {
        return new Network(id, Meta.UNSTAMPED, spec, Optional.empty(), false, Optional.empty());
    }

    /// Returns a copy with the VXLAN id and subnets that the allocator has chosen.
    public Network withAllocation(Allocation newAllocation) {
        return new Network(id, meta, spec, Optional.of(newAllocation), departing, sealing);
    }

    /// Returns a copy marked as removed by the user, which stays in the state until the last attached task is
    /// gone.
    public Network markRemoved() {
        return new Network(id, meta, spec, allocation, true, sealing);
    }

    /// Returns a copy with the overlay's encryption keys removed.
    public Network withoutEncryptionKeys() {
        return new Network(id, meta, spec, allocation, departing, Optional.empty());
    }

    /// Returns whether this is an overlay whose packets between nodes must be encrypted.
    public boolean isEncrypted() {
        return !isNodeLocal() && spec.options().containsKey(ENCRYPTED);
    }

    /// Returns whether every node has a separate network of this name: `host`, `bridge`, or a macvlan or ipvlan
    /// network created from the node's own settings. The swarm allocates no addresses and creates no overlay for
    /// such a network.
    public boolean isNodeLocal() {
        return isPredefined() || NetworkSpec.UNDERLAY_DRIVERS.contains(spec.driver());
    }

    /// Returns whether this network represents `host` or `bridge`, which users cannot create or remove.
    public boolean isPredefined() {
        return NetworkSpec.PREDEFINED_DRIVERS.contains(spec.driver());
    }

    @Override
    public Network withMeta(Meta stamp) {
        return new Network(id, stamp, spec, allocation, departing, sealing);
    }

    /// The network settings that a user chose (the body of `POST /networks/create`).
    ///
    /// @param configFrom the node-local network from which each node copies the settings; only with the drivers in
    ///     [#UNDERLAY_DRIVERS]
    @JsonInclude(Include.NON_EMPTY)
    public record NetworkSpec(
            @JsonInclude(Include.ALWAYS) String name,
            @JsonInclude(Include.ALWAYS) Map<String, String> labels,
            String driver,
            Map<String, String> options,
            boolean internal,
            boolean attachable,
            boolean ingress,
            @JsonProperty("EnableIPv6") boolean enableIpv6,
            @JsonProperty("IPAM") Optional<Ipam> ipam,
            Optional<Model> configFrom) {
        /// Creates a network spec without `--config-from`.
        public NetworkSpec(
                String name,
                Map<String, String> labels,
                String driver,
                Map<String, String> options,
                boolean internal,
                boolean attachable,
                boolean ingress,
                boolean enableIpv6,
                Optional<Ipam> ipam) {
            this(name, labels, driver, options, internal, attachable, ingress, enableIpv6, ipam, Optional.empty());
        }

        /// The drivers that attach tasks directly to the node's physical network.
        public static final List<String> UNDERLAY_DRIVERS = List.of("macvlan", "ipvlan");

        /// The drivers of the networks that every node has from the start. Each such network has the driver's
        /// name.
        public static final List<String> PREDEFINED_DRIVERS = List.of("bridge", "host");

        /// The label with which Docker marks the predefined networks `bridge` and `host`.
        private static final Map<String, String> PREDEFINED_LABELS = Map.of("com.docker.swarm.predefined", "true");

        /// Creates the spec of the predefined `bridge` or `host` network, so that services can refer to that
        /// network.
        ///
        /// @param driver a driver from [#PREDEFINED_DRIVERS]
        public static NetworkSpec forPredefinedDriver(String driver) {
            return new NetworkSpec(
                    driver, PREDEFINED_LABELS, driver, Map.of(), false, false, false, false, Optional.empty());
        }

        public NetworkSpec {
            labels = Labels.sortedCopy(labels);
            options = Labels.sortedCopy(options);
        }
    }

    /// Refers to a config-only network, which just stores settings for other networks (`--config-from`).
    ///
    /// @param network the name of the config-only network
    public record Model(String network) {}

    /// The IP address management settings of a network: driver, options and requested subnets.
    @JsonInclude(Include.NON_EMPTY)
    public record Ipam(String driver, Map<String, String> options, List<Subnet> config) {
        public Ipam {
            options = Labels.sortedCopy(options);
            config = List.copyOf(config);
        }
    }

    /// A subnet of a network, with gateway and allocation range.
    ///
    /// @param subnet the subnet in CIDR notation, such as 10.0.1.0/24
    /// @param ipRange the part of the subnet from which addresses are allocated; empty for the whole subnet
    /// @param auxiliaryAddresses the reserved addresses, by name
    @JsonInclude(Include.NON_EMPTY)
    public record Subnet(
            String subnet,
            @JsonProperty("IPRange") String ipRange,
            String gateway,
            Map<String, String> auxiliaryAddresses) {
        public Subnet {
            auxiliaryAddresses = Labels.sortedCopy(auxiliaryAddresses);
        }

        /// Creates a subnet without reserved addresses.
        public static Subnet of(String subnet, String ipRange, String gateway) {
            return new Subnet(subnet, ipRange, gateway, Map.of());
        }
    }

    /// The keys that release 0.4.0 has made for an encrypted network, which only its nodes use.
    public record KeyRing(List<Key> keys, Instant since) {
        public KeyRing {
            keys = List.copyOf(keys);
        }
    }

    /// An encryption key of an overlay network.
    ///
    /// @param generation the key's sequence number, from 1
    /// @param secret the 256-bit key in Base64
    public record Key(int generation, String secret) {
        /// Returns the key's generation only, so that the secret never appears in a log.
        @Override
        public String toString() {
            return "Key[generation=" + generation + "]";
        }
    }

    /// The VXLAN id and the subnets that the leader has allocated to a network.
    ///
    /// @param vxlanId the VXLAN network identifier, 4096 or higher
    public record Allocation(int vxlanId, List<Subnet> subnets) {
        public Allocation {
            subnets = List.copyOf(subnets);
        }
    }
}
