package io.panal.compose.stack;

import io.panal.api.model.Network.Ipam;
import io.panal.api.model.Network.NetworkSpec;
import io.panal.api.model.Network.Subnet;
import io.panal.api.model.OptionKeys;
import io.panal.api.model.TaskSpec.NetworkTarget;
import io.panal.api.reason.PlanText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Plans the overlay networks that a stack creates, and the network attachments of the stack's services.
final class Networks {
    /// The only network driver with which a stack creates networks.
    private static final String OVERLAY = "overlay";
    /// The `network_mode` that disables networking, which services do not support.
    private static final String NONE = "none";

    private Networks() {}

    /// Returns the specs of the networks that the stack creates: all used networks that are not external.
    static List<NetworkSpec> plan(Project project) {
        ProjectObjects networks = project.networks();
        List<String> keys = networks.keysToCreate();
        for (String key : keys) {
            if (key.contains(".")
                    && keys.stream()
                            .anyMatch(other -> !other.equals(key)
                                    && networks.fullName(other).equals(networks.fullName(key)))) {
                networks.definition(key).reportError(PlanText.NETWORK_NAME_TAKEN.format());
            }
        }
        return keys.stream()
                .map(name -> spec(networks.fullName(name), networks.definition(name), networks))
                .toList();
    }

    /// Converts one top-level compose network to the Engine API's form.
    private static NetworkSpec spec(String name, ProjectPart part, ProjectObjects networks) {
        return new NetworkSpec(
                name,
                networks.labels(part),
                driver(part),
                readValidatedOptions(part, "driver_opts", OptionKeys.OVERLAY),
                part.isTrue("internal"),
                part.isTrue("attachable"),
                false,
                part.isTrue("enable_ipv6"),
                ipam(part));
    }

    /// Returns the driver or IPAM options at `key`, and reports the errors and warnings that `keys` finds.
    private static Map<String, String> readValidatedOptions(ProjectPart part, String key, OptionKeys keys) {
        Map<String, String> options = part.stringMap(key);
        keys.refusal(options).ifPresent(reason -> part.reportError(key, reason));
        keys.warnings(options).forEach(warning -> part.warn(key, warning.replaceFirst("\\.$", "")));
        return options;
    }

    /// Returns the network's driver. Replaces `bridge` with `overlay` and warns, and reports any other driver as
    /// an error.
    ///
    /// Many compose files specify `bridge`, Compose's default on one host. An overlay is the multi-host
    /// equivalent.
    private static String driver(ProjectPart part) {
        String driver = part.text("driver").orElse(OVERLAY);
        return switch (driver) {
            case "", "default", OVERLAY -> OVERLAY;
            case "bridge" -> {
                part.warn("driver", PlanText.OVERLAY_FOR_BRIDGE.format());
                yield OVERLAY;
            }
            default -> {
                part.reportError("driver", PlanText.ONLY_OVERLAYS.format(driver));
                yield driver;
            }
        };
    }

    /// Converts a compose network's `ipam` section with the subnets; empty if absent.
    private static Optional<Ipam> ipam(ProjectPart network) {
        if (!network.has("ipam")) {
            return Optional.empty();
        }
        ProjectPart ipam = network.part("ipam");
        List<Subnet> subnets = ipam.parts("config").stream()
                .map(part -> new Subnet(
                        part.text("subnet").orElse(""),
                        part.text("ip_range").orElse(""),
                        part.text("gateway").orElse(""),
                        part.stringMap("aux_addresses")))
                .toList();
        return Optional.of(new Ipam(
                ipam.text("driver").orElse(""),
                readValidatedOptions(ipam, "options", OptionKeys.IPAM_OF_SWARM),
                subnets));
    }

    /// Returns a service's network attachments with DNS aliases, sorted by network, and marks the networks as
    /// used.
    ///
    /// @param extraAliases the additional DNS names of the service
    static List<NetworkTarget> planAttachments(
            ProjectPart part, Project project, String service, Set<String> extraAliases) {
        List<String> names = new ArrayList<>(extraAliases);
        names.add(service);
        List<NetworkTarget> targets = new ArrayList<>();
        part.text("network_mode").ifPresent(mode -> {
            if (NetworkSpec.PREDEFINED_DRIVERS.contains(mode)) {
                targets.add(new NetworkTarget(mode, List.of(), Map.of()));
            } else {
                part.reportError("network_mode", unsupportedModeMessage(mode));
            }
        });
        part.partsByName("networks")
                .forEach((name, attachment) -> project.networks()
                        .resolveReference(name, part.part("networks"), name)
                        .ifPresent(_ -> targets.add(target(project.networks().fullName(name), attachment, names))));
        return targets.stream()
                .sorted(Comparator.comparing(NetworkTarget::target))
                .toList();
    }

    /// Returns the error for a `network_mode` that swarm services cannot use.
    private static String unsupportedModeMessage(String mode) {
        return mode.equals(NONE) ? PlanText.ALWAYS_A_NETWORK.format() : PlanText.NETWORK_OF_CONTAINER.format();
    }

    /// Builds a service's attachment to one network, with the DNS aliases.
    ///
    /// @param names the service's DNS names, with the service's own name last
    private static NetworkTarget target(String network, ProjectPart attachment, List<String> names) {
        List<String> aliases = new ArrayList<>(attachment.texts("aliases"));
        if (!NetworkSpec.PREDEFINED_DRIVERS.contains(network)) {
            boolean hasItsName = attachment.flag("use_service_name_alias").orElse(true);
            aliases.addAll(hasItsName ? names : names.subList(0, names.size() - 1));
        }
        return new NetworkTarget(network, aliases.stream().distinct().toList(), Map.of());
    }
}
