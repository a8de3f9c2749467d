package io.panal.network.local;

import io.panal.api.text.Booleans;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/// The parsed options of Docker's bridge driver. `OptionKeys` handles all other option keys.
///
/// @param device the bridge's interface name; empty to generate a name
/// @param isIccEnabled whether containers can reach each other (`enable_icc`)
/// @param bindingAddress the default host address for published ports; empty for all addresses
/// @param mtu the MTU in bytes; 0 for the kernel's default
record BridgeOptions(String device, boolean isIccEnabled, boolean masquerade, String bindingAddress, int mtu) {
    /// The key of the driver option that sets the bridge's interface name.
    static final String NAME = "com.docker.network.bridge.name";
    /// The key of the driver option that lets containers on the bridge reach each other.
    static final String ICC = "com.docker.network.bridge.enable_icc";
    /// The key of the driver option that enables source NAT for outbound traffic.
    static final String MASQUERADE = "com.docker.network.bridge.enable_ip_masquerade";
    /// The key of the driver option that sets the default host address for published ports.
    static final String BINDING = "com.docker.network.bridge.host_binding_ipv4";
    /// The key of the driver option that sets the bridge's MTU.
    static final String MTU = "com.docker.network.driver.mtu";
    /// The key of the gateway mode option, without the final `4` or `6`.
    private static final String GATEWAY_MODE_PREFIX = "com.docker.network.bridge.gateway_mode_ipv";

    /// The key of the option for the source NAT address, without the final `4` or `6`.
    private static final String HOST_IP_PREFIX = "com.docker.network.host_ipv";
    /// The accepted values of Docker's `gateway_mode_ipv4` and `gateway_mode_ipv6` options.
    private static final Map<String, BridgeNetwork.Mode> MODES = Map.of(
            "nat", BridgeNetwork.Mode.NAT,
            "nat-unprotected", BridgeNetwork.Mode.NAT_UNPROTECTED,
            "routed", BridgeNetwork.Mode.ROUTED,
            "isolated", BridgeNetwork.Mode.ISOLATED);
    private static final int INTERFACE_NAME_LENGTH_MAX = 15;
    private static final int MTU_MAX = 65_535;

    /// Parses the driver options of a bridge network.
    ///
    /// @throws InvalidNetworkException with dockerd's message, if a value is invalid
    static BridgeOptions of(Map<String, String> options) throws InvalidNetworkException {
        return new BridgeOptions(
                validateInterfaceName(options.getOrDefault(NAME, "")),
                parseFlag(options, ICC),
                parseFlag(options, MASQUERADE),
                parseBindingAddress(options.getOrDefault(BINDING, "")),
                parseMtu(options.getOrDefault(MTU, "")));
    }

    /// Parses the gateway mode and the source NAT address for IPv4 or IPv6.
    ///
    /// @throws InvalidNetworkException if a value is invalid, with dockerd's message where available
    static BridgeNetwork.Gateway parseGateway(Map<String, String> options, boolean ipv6, boolean isInternal)
            throws InvalidNetworkException {
        String family = ipv6 ? "6" : "4";
        String word = options.getOrDefault(GATEWAY_MODE_PREFIX + family, "nat");
        BridgeNetwork.Mode mode = MODES.get(word);
        if (mode == null) {
            throw InvalidNetworkException.invalid("failed to parse %s value: %s (unknown gateway mode %2$s)"
                    .formatted(GATEWAY_MODE_PREFIX + family, word));
        }
        if (mode == BridgeNetwork.Mode.ISOLATED && !isInternal) {
            throw InvalidNetworkException.invalid("gateway mode 'isolated' can only be used for an internal network");
        }
        String text = options.getOrDefault(HOST_IP_PREFIX + family, "");
        Optional<InetAddress> source = parseAddress(text).filter(address -> address instanceof Inet4Address != ipv6);
        if (source.isEmpty() && !text.isEmpty()) {
            throw InvalidNetworkException.invalid("failed to parse %s value: %s (not an IPv%s address)"
                    .formatted(HOST_IP_PREFIX + family, text, family));
        }
        return new BridgeNetwork.Gateway(mode, source.filter(address -> !address.isAnyLocalAddress()));
    }

    /// Returns whether an option key sets a gateway mode or a source NAT address, which [#parseGateway] parses.
    static boolean isGatewayOption(String key) {
        return key.startsWith(GATEWAY_MODE_PREFIX) || key.startsWith(HOST_IP_PREFIX);
    }

    private static String validateInterfaceName(String name) throws InvalidNetworkException {
        if (name.length() > INTERFACE_NAME_LENGTH_MAX || name.matches(".*[/\\s:].*") || name.matches("\\.\\.?")) {
            throw InvalidNetworkException.invalid(
                    "failed to check bridge interface existence: %s is not a valid interface name".formatted(name));
        }
        return name;
    }

    /// Parses a boolean option that defaults to true.
    private static boolean parseFlag(Map<String, String> options, String key) throws InvalidNetworkException {
        String text = options.getOrDefault(key, "true");
        return Booleans.parse(text)
                .orElseThrow(() -> InvalidNetworkException.invalid(
                        "failed to parse %s value: %s (%s)".formatted(key, text, Booleans.parseError(text))));
    }

    /// Parses the default IPv4 address for published ports; returns an empty string for all addresses.
    private static String parseBindingAddress(String text) throws InvalidNetworkException {
        if (text.isEmpty()) {
            return "";
        }
        InetAddress address = parseAddress(text)
                .filter(Inet4Address.class::isInstance)
                .orElseThrow(() -> InvalidNetworkException.invalid(
                        "failed to parse %s value: %s (nil ip)".formatted(BINDING, text)));
        return address.isAnyLocalAddress() ? "" : address.getHostAddress();
    }

    /// Parses the value of the MTU option; 0 if unset.
    private static int parseMtu(String text) throws InvalidNetworkException {
        if (text.isEmpty()) {
            return 0;
        }
        if (!text.matches("-?[0-9]+")) {
            throw InvalidNetworkException.invalid(
                    "failed to parse %s value: %s (strconv.Atoi: parsing \"%s\": invalid syntax)"
                            .formatted(MTU, text, text));
        }
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > MTU_MAX) {
            throw InvalidNetworkException.invalid("invalid MTU number: " + text);
        }
        return Integer.parseInt(text);
    }

    static Optional<InetAddress> parseAddress(String text) {
        try {
            return Optional.of(Cidr.parseAddress(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
