package io.panal.network.local;

import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The driver options of a container's interface in a network (`--network name=N,driver-opt=...`).
///
/// @param device the interface name; empty for the first free name
/// @param settings the sysctl values by path below `/proc/sys/net`, where `IFNAME` stands for the interface
public record EndpointOptions(String device, Map<String, String> settings) {
    /// The common start of the keys of Docker's per-interface driver options.
    private static final String OPTION_PREFIX = "com.docker.network.endpoint.";
    /// Matches the names that the `ifname` option accepts for a container's interface.
    private static final Pattern INTERFACE_NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_.-]{0,14}");
    /// Matches a per-interface sysctl, such as `net.ipv4.conf.IFNAME.log_martians=1`.
    private static final Pattern SYSCTL_ASSIGNMENT =
            Pattern.compile("net\\.([a-z0-9]+)\\.([a-z]+)\\.IFNAME\\.([a-z0-9_]+)=(.*)");

    /// Parses the endpoint options `ifname` and `sysctls`, and ignores all other options.
    ///
    /// @throws InvalidNetworkException if a value is malformed
    public static EndpointOptions of(Map<String, String> options) throws InvalidNetworkException {
        String device = "";
        Map<String, String> settings = new TreeMap<>();
        for (Map.Entry<String, String> option : options.entrySet()) {
            switch (option.getKey()) {
                case OPTION_PREFIX + "ifname" -> {
                    device = option.getValue();
                    if (!INTERFACE_NAME.matcher(device).matches() || device.equals("lo")) {
                        throw InvalidNetworkException.invalid("invalid interface name: " + device);
                    }
                }
                case OPTION_PREFIX + "sysctls" -> {
                    for (String assignment : option.getValue().split(",", -1)) {
                        Matcher parts = SYSCTL_ASSIGNMENT.matcher(assignment);
                        if (!parts.matches()) {
                            throw InvalidNetworkException.invalid(
                                    "invalid endpoint sysctl setting: %s: use the form net.ipv4.conf.IFNAME.log_martians=1"
                                            .formatted(assignment));
                        }
                        settings.put(
                                "%s/%s/IFNAME/%s".formatted(parts.group(1), parts.group(2), parts.group(3)),
                                parts.group(4));
                    }
                }
                default -> {
                    // Other options have no effect, as in Docker; `OptionKeys` warns of them.
                }
            }
        }
        return new EndpointOptions(device, settings);
    }

    /// Returns whether the sysctls disable IPv6 on the interface.
    public boolean disablesIpv6() {
        return !settings.getOrDefault("ipv6/conf/IFNAME/disable_ipv6", "0").equals("0");
    }

    /// Writes the sysctls for the named interface.
    ///
    /// @param namespace the path of the interface's network namespace
    /// @throws InvalidNetworkException if the kernel lacks a sysctl
    public void apply(Path namespace, String name) throws IOException {
        if (settings.isEmpty()) {
            return;
        }
        int _ = new NetworkNamespace(namespace).enter(() -> {
            for (Map.Entry<String, String> setting : settings.entrySet()) {
                Path file = Path.of("/proc/sys/net", setting.getKey().replace("IFNAME", name));
                if (!Files.exists(file)) {
                    throw InvalidNetworkException.invalid("this kernel has no setting %s".formatted(file));
                }
                Files.writeString(file, setting.getValue());
            }
            return settings.size();
        });
    }
}
