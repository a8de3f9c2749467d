package io.panal.core.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Lists the keys that Docker 28.5 supports in each map of network options, and whether Panal supports or rejects
/// each key.
///
/// Keys are handled like request fields (docs/decisions/unknown-fields.md). Unlisted keys are stored and shown,
/// and cause a warning. Only requests are validated, never stored objects.
public enum OptionKeys {
    BRIDGE("the bridge driver"),
    OVERLAY("the overlay driver"),
    MACVLAN("the macvlan driver"),
    IPVLAN("the ipvlan driver"),
    IPAM_OF_HOST("IPAM of a local network"),
    IPAM_OF_SWARM("IPAM of a swarm network"),
    ENDPOINT("a container's endpoint"),
    ATTACHMENT("a service's attachment");

    public static final String ENABLE_IPV4 = "com.docker.network.enable_ipv4";
    public static final String ENABLE_IPV6 = "com.docker.network.enable_ipv6";

    private static final String DOCKER_PREFIX = "com.docker.network.";
    private static final int WARNINGS_MAX = 20;
    private static final int KEY_CHARACTERS_MAX = 200;
    private static final List<String> FALSE_VALUES = List.of("false", "0", "f", "F", "FALSE", "False");

    private final String owner;

    OptionKeys(String owner) {
        this.owner = owner;
    }

    /// A network option that Docker supports, and that Panal either supports or rejects.
    public sealed interface Key {
        /// Returns the full option key, such as `com.docker.network.driver.mtu`.
        String name();

        /// A Docker network option that Panal supports.
        record Honoured(String name) implements Key {}

        /// A Docker network option that Panal rejects.
        ///
        /// @param advice the advice that ends the error message
        /// @param acceptedValues the values that match Panal's behaviour, and so are accepted
        record Refused(String name, String advice, List<String> acceptedValues) implements Key {}
    }

    /// Returns the component that takes the options, as a phrase for messages, such as "the bridge driver".
    public String owner() {
        return owner;
    }

    /// Returns all options that Docker supports in this map, each marked as supported or rejected by Panal.
    public List<Key> keys() {
        return switch (this) {
            case BRIDGE -> concat(bridgeKeys(), ipFamilyKeys(), advertisementKeys());
            // `dsr` lets tasks see their callers' addresses, which they always do.
            case OVERLAY ->
                concat(
                        supportedKeys("", Network.ENCRYPTED, "dsr"),
                        supportedKeys(DOCKER_PREFIX, "driver.mtu", "driver.overlay.vxlanid_list"),
                        advertisementKeys());
            case MACVLAN -> concat(supportedKeys("", "parent", "macvlan_mode"), ipFamilyKeys(), advertisementKeys());
            case IPVLAN ->
                concat(supportedKeys("", "parent", "ipvlan_mode", "ipvlan_flag"), ipFamilyKeys(), advertisementKeys());
            case IPAM_OF_HOST -> List.of();
            case IPAM_OF_SWARM ->
                List.of(rejectedKey("ipam.serial", "the swarm always assigns addresses in turn; leave it out", "true"));
            case ENDPOINT -> supportedKeys(DOCKER_PREFIX, "endpoint.ifname", "endpoint.sysctls");
            case ATTACHMENT ->
                List.of(
                        rejectedKey("endpoint.ifname", "Panal names the interfaces of tasks; leave it out"),
                        rejectedKey("endpoint.sysctls", "use the service's --sysctl with the interface's name"));
        };
    }

    private static List<Key> bridgeKeys() {
        return concat(
                supportedKeys(
                        DOCKER_PREFIX + "bridge.", "name", "enable_icc", "enable_ip_masquerade", "host_binding_ipv4"),
                supportedKeys(
                        DOCKER_PREFIX,
                        "bridge.gateway_mode_ipv4",
                        "bridge.gateway_mode_ipv6",
                        "host_ipv4",
                        "host_ipv6"),
                supportedKeys(DOCKER_PREFIX, "driver.mtu"),
                List.of(
                        new Key.Refused(
                                DOCKER_PREFIX + "bridge.inhibit_ipv4",
                                "the bridge always has the gateway's address; for another router use a macvlan network",
                                FALSE_VALUES),
                        new Key.Refused(
                                DOCKER_PREFIX + "bridge.default_bridge",
                                "the default network is always the network bridge; leave it out",
                                FALSE_VALUES),
                        rejectedKey("bridge.trusted_host_interfaces", "use the gateway mode routed or nat-unprotected"),
                        rejectedKey(
                                "container_iface_prefix",
                                "name a container's interface with the driver option " + DOCKER_PREFIX
                                        + "endpoint.ifname",
                                "eth")));
    }

    private static List<Key> ipFamilyKeys() {
        return supportedKeys("", ENABLE_IPV4, ENABLE_IPV6);
    }

    private static List<Key> advertisementKeys() {
        String instead = "Panal does not announce a container's addresses; leave it out";
        return List.of(rejectedKey("advertise_addr_nmsgs", instead, "0"), rejectedKey("advertise_addr_ms", instead));
    }

    private static List<Key> supportedKeys(String prefix, String... names) {
        return Stream.of(names)
                .<Key>map(name -> new Key.Honoured(prefix + name))
                .toList();
    }

    private static Key rejectedKey(String name, String advice, String... acceptedValues) {
        return new Key.Refused(DOCKER_PREFIX + name, advice, List.of(acceptedValues));
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static List<Key> concat(List<Key>... parts) {
        return Stream.of(parts).flatMap(List::stream).toList();
    }

    /// Returns the error message for the first option that Docker supports and Panal rejects. Empty values are
    /// accepted.
    public Optional<String> refusal(Map<String, String> options) {
        for (Key key : keys()) {
            String value = options.getOrDefault(key.name(), "");
            if (key instanceof Key.Refused(String name, String advice, List<String> acceptedValues)
                    && !value.isEmpty()
                    && !acceptedValues.contains(value)) {
                return Optional.of("option %s is not supported: %s".formatted(name, advice));
            }
        }
        return Optional.empty();
    }

    /// Returns a warning for each unknown option, which Docker ignores too; at most 20 warnings.
    public List<String> warnings(Map<String, String> options) {
        List<String> known = keys().stream().map(Key::name).toList();
        return new TreeMap<>(options)
                .keySet().stream()
                        .filter(key -> !known.contains(key))
                        .limit(WARNINGS_MAX)
                        .map(key -> key.substring(0, Math.min(key.length(), KEY_CHARACTERS_MAX)))
                        .map(key -> "%s is ignored: %s has no such option.".formatted(key, owner))
                        .toList();
    }
}
