package io.panal.network.local;

import io.panal.core.text.Booleans;
import io.panal.network.plan.Cidr;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/// The options of Docker's bridge driver. Other options are stored, but have no effect.
///
/// @param device the bridge's name; empty to choose one
/// @param betweenContainers `enable_icc`: whether its containers can reach each other
/// @param published address for published ports without an own one; empty for all addresses
/// @param mtu in bytes; 0 for the kernel's default
record BridgeOptions(String device, boolean betweenContainers, boolean masquerade, String published, int mtu) {
    static final String NAME = "com.docker.network.bridge.name";
    static final String ICC = "com.docker.network.bridge.enable_icc";
    static final String MASQUERADE = "com.docker.network.bridge.enable_ip_masquerade";
    static final String BINDING = "com.docker.network.bridge.host_binding_ipv4";
    static final String MTU = "com.docker.network.driver.mtu";
    private static final int DEVICE_CHARACTERS = 15;
    private static final int LARGEST_MTU = 65_535;

    /// @throws InvalidNetworkException in dockerd's words
    static BridgeOptions of(Map<String, String> options) throws InvalidNetworkException {
        return new BridgeOptions(
                device(options.getOrDefault(NAME, "")),
                isSet(options, ICC),
                isSet(options, MASQUERADE),
                published(options.getOrDefault(BINDING, "")),
                mtu(options.getOrDefault(MTU, "")));
    }

    private static String device(String name) throws InvalidNetworkException {
        if (name.length() > DEVICE_CHARACTERS || name.matches(".*[/\\s:].*") || name.matches("\\.\\.?")) {
            throw InvalidNetworkException.invalid(
                    "failed to check bridge interface existence: %s is not a valid interface name".formatted(name));
        }
        return name;
    }

    private static boolean isSet(Map<String, String> options, String key) throws InvalidNetworkException {
        String text = options.getOrDefault(key, "true");
        return Booleans.parse(text)
                .orElseThrow(() -> InvalidNetworkException.invalid(
                        "failed to parse %s value: %s (%s)".formatted(key, text, Booleans.refusal(text))));
    }

    private static String published(String text) throws InvalidNetworkException {
        if (text.isEmpty()) {
            return "";
        }
        InetAddress address = address(text)
                .filter(Inet4Address.class::isInstance)
                .orElseThrow(() -> InvalidNetworkException.invalid(
                        "failed to parse %s value: %s (nil ip)".formatted(BINDING, text)));
        return address.isAnyLocalAddress() ? "" : address.getHostAddress();
    }

    private static int mtu(String text) throws InvalidNetworkException {
        if (text.isEmpty()) {
            return 0;
        }
        if (!text.matches("-?[0-9]+")) {
            throw InvalidNetworkException.invalid(
                    "failed to parse %s value: %s (strconv.Atoi: parsing \"%s\": invalid syntax)"
                            .formatted(MTU, text, text));
        }
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > LARGEST_MTU) {
            throw InvalidNetworkException.invalid("invalid MTU number: " + text);
        }
        return Integer.parseInt(text);
    }

    static Optional<InetAddress> address(String text) {
        try {
            return Optional.of(Cidr.literal(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
