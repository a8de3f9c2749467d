package io.panal.api.model;

import io.panal.api.reason.PlanText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Validates the option keys of network drivers, IPAM and endpoints. Each constant lists the keys that Docker 28.5
/// knows for one kind of options, and whether Panal supports or rejects each key.
///
/// Unknown keys are stored and shown, and cause a warning. The policy is the same as for request fields
/// (design/containers.md#unknown-fields). Only requests are validated, never stored objects.
public enum OptionKeys {
    /// The driver options (`--opt`) of a bridge network.
    BRIDGE(PlanText.BRIDGE_DRIVER.format()),
    /// The driver options (`--opt`) of an overlay network.
    OVERLAY(PlanText.OVERLAY_DRIVER.format()),
    /// The driver options (`--opt`) of a macvlan network.
    MACVLAN(PlanText.MACVLAN_DRIVER.format()),
    /// The driver options (`--opt`) of an ipvlan network.
    IPVLAN(PlanText.IPVLAN_DRIVER.format()),
    /// The IPAM options (`--ipam-opt`) of a node-local network.
    IPAM_OF_HOST(PlanText.LOCAL_IPAM.format()),
    /// The IPAM options (`--ipam-opt`) of a swarm-scoped network.
    IPAM_OF_SWARM(PlanText.SWARM_IPAM.format()),
    /// The driver options of a standalone container's connection to a network.
    ENDPOINT(PlanText.CONTAINER_ENDPOINT.format()),
    /// The driver options of a service's attachment to a network.
    ATTACHMENT(PlanText.SERVICE_ATTACHMENT.format());

    /// The key of Docker's driver option that switches IPv4 on or off for a network.
    public static final String ENABLE_IPV4 = "com.docker.network.enable_ipv4";
    /// The key of Docker's driver option that switches IPv6 on or off for a network.
    public static final String ENABLE_IPV6 = "com.docker.network.enable_ipv6";

    /// The common prefix of Docker's network option keys.
    private static final String DOCKER_PREFIX = "com.docker.network.";
    /// Limits the warnings about unknown keys in one map of network options.
    private static final int WARNINGS_MAX = 20;
    /// The length to which an unknown option key is truncated in a warning.
    private static final int KEY_CHARACTERS_MAX = 200;
    /// The option values that Go's `strconv.ParseBool` reads as false.
    private static final List<String> FALSE_VALUES = List.of("false", "0", "f", "F", "FALSE", "False");

    /// The component that takes the options, as a phrase for messages, such as "the bridge driver".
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

    /// Returns the network options that Docker supports for this driver, IPAM or endpoint configuration, each
    /// marked as supported or rejected by Panal.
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
            case IPAM_OF_SWARM -> List.of(rejectedKey("ipam.serial", PlanText.ADDRESSES_IN_TURN.format(), "true"));
            case ENDPOINT -> supportedKeys(DOCKER_PREFIX, "endpoint.ifname", "endpoint.sysctls");
            case ATTACHMENT ->
                List.of(
                        rejectedKey("endpoint.ifname", PlanText.INTERFACES_NAMED_BY_PANAL.format()),
                        rejectedKey("endpoint.sysctls", PlanText.USE_SYSCTL_OF_SERVICE.format()));
        };
    }

    /// Returns the options of Docker's bridge driver, each marked as supported or rejected by Panal.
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
                                PlanText.BRIDGE_IS_GATEWAY.format(),
                                FALSE_VALUES),
                        new Key.Refused(
                                DOCKER_PREFIX + "bridge.default_bridge",
                                PlanText.DEFAULT_NETWORK_IS_BRIDGE.format(),
                                FALSE_VALUES),
                        rejectedKey("bridge.trusted_host_interfaces", PlanText.USE_GATEWAY_MODE.format()),
                        rejectedKey(
                                "container_iface_prefix", PlanText.USE_INTERFACE_OPTION.format(DOCKER_PREFIX), "eth")));
    }

    /// Returns the supported network options that enable IPv4 and IPv6.
    private static List<Key> ipFamilyKeys() {
        return supportedKeys("", ENABLE_IPV4, ENABLE_IPV6);
    }

    /// Returns Docker's options for announcing container addresses by gratuitous ARP, which Panal rejects.
    private static List<Key> advertisementKeys() {
        String instead = PlanText.ADDRESSES_NOT_ANNOUNCED.format();
        return List.of(rejectedKey("advertise_addr_nmsgs", instead, "0"), rejectedKey("advertise_addr_ms", instead));
    }

    /// Returns an entry for each network option `prefix + name`, marked as supported.
    private static List<Key> supportedKeys(String prefix, String... names) {
        return Stream.of(names)
                .<Key>map(name -> new Key.Honoured(prefix + name))
                .toList();
    }

    /// Declares the network option `com.docker.network.NAME` as unsupported. A request with the option fails with
    /// `advice`, unless the value is in `acceptedValues`.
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
                return Optional.of(PlanText.OPTION_NOT_SUPPORTED.format(name, advice));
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
                        .map(key -> PlanText.OPTION_IGNORED.format(key, owner) + ".")
                        .toList();
    }
}
