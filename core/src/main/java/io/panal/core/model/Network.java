package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A network of the swarm.
///
/// @param allocation its VXLAN id and subnets; empty until the allocator has chosen them
/// @param departing whether its user removed it while tasks were still ending on it. Users cannot find it by name
///     or id any more, but its VXLAN id stays reserved until the last of these tasks is gone.
/// @param sealing the keys of an encrypted network; never shown by the API
@JsonInclude(Include.NON_EMPTY)
public record Network(
        Id<Network> id,
        Meta meta,
        NetworkSpec spec,
        Optional<Allocation> allocation,
        @JsonInclude(Include.NON_DEFAULT) boolean departing,
        Optional<KeyRing> sealing)
        implements Stored<Network> {
    /// Docker's option for encryption. Its value does not matter: the network is encrypted even with
    /// `encrypted=false`.
    public static final String ENCRYPTED = "encrypted";

    public static Network create(Id<Network> id, NetworkSpec spec) {
        return new Network(id, Meta.UNSTAMPED, spec, Optional.empty(), false, Optional.empty());
    }

    public Network withAllocation(Allocation newAllocation) {
        return new Network(id, meta, spec, Optional.of(newAllocation), departing, sealing);
    }

    /// Marks the network as removed by its user.
    public Network markRemoved() {
        return new Network(id, meta, spec, allocation, true, sealing);
    }

    public Network withEncryptionKeys(KeyRing keys) {
        return new Network(id, meta, spec, allocation, departing, Optional.of(keys));
    }

    /// The same network without its keys.
    public Network withoutEncryptionKeys() {
        return new Network(id, meta, spec, allocation, departing, Optional.empty());
    }

    /// Whether packets between nodes must be encrypted.
    public boolean isEncrypted() {
        return !isNodeLocal() && spec.options().containsKey(ENCRYPTED);
    }

    /// Whether every node has its own network of this name: `host`, `bridge`, and networks that each node creates
    /// from its own settings. The swarm allocates no addresses in them and creates no overlay.
    public boolean isNodeLocal() {
        return isPredefined() || NetworkSpec.UNDERLAY_DRIVERS.contains(spec.driver());
    }

    /// Whether it represents `host` or `bridge`, which users cannot create or remove.
    public boolean isPredefined() {
        return NetworkSpec.PREDEFINED_DRIVERS.contains(spec.driver());
    }

    @Override
    public Network withMeta(Meta stamp) {
        return new Network(id, stamp, spec, allocation, departing, sealing);
    }

    /// The settings that a user chose (the body of `POST /networks/create`).
    ///
    /// @param configFrom the node's own network from which each node copies the settings; only with the drivers in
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

        /// Drivers that attach tasks directly to the physical network of their node.
        public static final List<String> UNDERLAY_DRIVERS = List.of("macvlan", "ipvlan");

        /// Drivers of the networks that every node has from the start. Each of these networks is named after its
        /// driver.
        public static final List<String> PREDEFINED_DRIVERS = List.of("bridge", "host");

        /// The label with which Docker marks these networks.
        private static final Map<String, String> PREDEFINED_LABELS = Map.of("com.docker.swarm.predefined", "true");

        /// Creates an object for a network that every node has, so that services can name it.
        ///
        /// @param driver one of [#PREDEFINED_DRIVERS]
        public static NetworkSpec forPredefinedDriver(String driver) {
            return new NetworkSpec(driver, PREDEFINED_LABELS, driver, Map.of(), false, false, false, false, Optional.empty());
        }

        public NetworkSpec {
            labels = Labels.sortedCopy(labels);
            options = Labels.sortedCopy(options);
        }
    }

    /// A network that only stores settings for other networks.
    ///
    /// @param network its name
    public record Model(String network) {}

    @JsonInclude(Include.NON_EMPTY)
    public record Ipam(String driver, Map<String, String> options, List<Subnet> config) {
        public Ipam {
            options = Labels.sortedCopy(options);
            config = List.copyOf(config);
        }
    }

    /// @param subnet such as 10.0.1.0/24
    /// @param ipRange the part of the subnet from which addresses are allocated; empty for all of it
    /// @param auxiliaryAddresses reserved addresses by name
    @JsonInclude(Include.NON_EMPTY)
    public record Subnet(
            String subnet,
            @JsonProperty("IPRange") String ipRange,
            String gateway,
            Map<String, String> auxiliaryAddresses) {
        public Subnet {
            auxiliaryAddresses = Labels.sortedCopy(auxiliaryAddresses);
        }

        /// A subnet without reserved addresses.
        public static Subnet of(String subnet, String ipRange, String gateway) {
            return new Subnet(subnet, ipRange, gateway, Map.of());
        }
    }

    /// The keys of an encrypted network, oldest first: the previous key if there is one, the present key, and the
    /// next one. Nodes encrypt with the present key and can decrypt with all of them.
    ///
    /// @param since when the present key came into use
    public record KeyRing(List<Key> keys, Instant since) {
        private static final int KEYS_MAX = 3;

        public KeyRing {
            keys = List.copyOf(keys);
            if (keys.size() < 2) {
                throw new IllegalArgumentException("an encrypted network has the present key and the next");
            }
        }

        /// @param current the present key in base 64, like `next`
        public static KeyRing create(String current, String next, Instant now) {
            return new KeyRing(List.of(new Key(1, current), new Key(2, next)), now);
        }

        /// The next key becomes the present one.
        ///
        /// @param next the new next key, in base 64
        public KeyRing rotate(String next, Instant now) {
            List<Key> rotated = new ArrayList<>(keys);
            rotated.add(new Key(keys.getLast().generation() + 1, next));
            return new KeyRing(rotated.subList(Math.max(0, rotated.size() - KEYS_MAX), rotated.size()), now);
        }

        public Key currentKey() {
            return keys.get(keys.size() - 2);
        }
    }

    /// @param generation the generation's number, from 1
    /// @param secret 256 bits in base 64
    public record Key(int generation, String secret) {
        /// Omits the secret, so that no log contains it.
        @Override
        public String toString() {
            return "Key[generation=" + generation + "]";
        }
    }

    /// @param vxlanId 4096 or higher
    public record Allocation(int vxlanId, List<Subnet> subnets) {
        public Allocation {
            subnets = List.copyOf(subnets);
        }
    }
}
