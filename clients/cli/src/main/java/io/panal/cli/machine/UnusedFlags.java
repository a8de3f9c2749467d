package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The docker-machine options that have no meaning for namespace-based machines. Each is accepted with a warning,
/// so that old commands work.
final class UnusedFlags {
    /// The definitions of the docker-machine options that `machine create` accepts but ignores.
    static final String OPTIONS = """
            --engine-install-url string           Engine: none is installed (accepted, not used)
            --engine-storage-driver string        Engine: Panal's daemon has one storage driver (accepted, not used)
            --swarm                               Classic Swarm (accepted, not used)
            --swarm-addr string                   Classic Swarm (accepted, not used)
            --swarm-discovery string              Classic Swarm (accepted, not used)
            --swarm-experimental                  Classic Swarm (accepted, not used)
            --swarm-host string                   Classic Swarm (accepted, not used)
            --swarm-image string                  Classic Swarm (accepted, not used)
            --swarm-join-opt list                 Classic Swarm (accepted, not used)
            --swarm-master                        Classic Swarm (accepted, not used)
            --swarm-opt list                      Classic Swarm (accepted, not used)
            --swarm-strategy string               Classic Swarm (accepted, not used)
            --virtualbox-boot2docker-url string   VirtualBox (accepted, not used)
            --virtualbox-host-dns-resolver        VirtualBox (accepted, not used)
            --virtualbox-hostonly-nicpromisc string   VirtualBox (accepted, not used)
            --virtualbox-hostonly-nictype string   VirtualBox (accepted, not used)
            --virtualbox-hostonly-no-dhcp         VirtualBox (accepted, not used)
            --virtualbox-import-boot2docker-vm string   VirtualBox (accepted, not used)
            --virtualbox-nat-nictype string       VirtualBox (accepted, not used)
            --virtualbox-no-dns-proxy             VirtualBox (accepted, not used)
            --virtualbox-no-share                 VirtualBox (accepted, not used)
            --virtualbox-no-vtx-check             VirtualBox (accepted, not used)
            --virtualbox-share-folder string      VirtualBox (accepted, not used)
            --virtualbox-ui-type string           VirtualBox (accepted, not used)
            """;

    /// The explanations of why a docker-machine option is ignored, for warnings. Keyed by the beginning of the
    /// option's help text.
    private static final Map<String, String> REASONS = new TreeMap<>(Map.of(
            "Classic Swarm", "classic Swarm no longer exists. Use \"docker swarm init\" and \"docker swarm join\"",
            "Engine:", "Panal's daemon has no such setting",
            "VirtualBox", "a local machine has no virtual hardware"));

    private UnusedFlags() {}

    /// Returns one warning for each category of ignored options on the command line.
    static List<String> warnings(Arguments arguments) {
        var warnings = new ArrayList<String>();
        REASONS.forEach((kind, reason) -> {
            var ignoredFlags = arguments.usage().flags().stream()
                    .filter(flag -> flag.help().startsWith(kind) && arguments.has(flag.name()))
                    .map(flag -> "--" + flag.name())
                    .toList();
            if (!ignoredFlags.isEmpty()) {
                warnings.add("Warning: %s has no effect: %s".formatted(String.join(", ", ignoredFlags), reason));
            }
        });
        return warnings;
    }
}
