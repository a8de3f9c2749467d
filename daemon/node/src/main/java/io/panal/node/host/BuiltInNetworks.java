package io.panal.node.host;

import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.NetworkIds;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Looks up the predefined networks, which no user creates: `host`, `none` and `docker_gwbridge`.
public final class BuiltInNetworks {
    /// The name of the bridge network that connects tasks to the outside.
    public static final String GATEWAY = "docker_gwbridge";
    private static final List<BuiltInNetwork> ALL = List.of(
            new BuiltInNetwork(GATEWAY, "bridge"),
            new BuiltInNetwork("host", "host"),
            new BuiltInNetwork("none", "null"));

    /// This host's networks, for checking whether `docker_gwbridge` exists.
    private final LocalNetworks local;

    /// Creates a lookup that uses the host's networks to check whether `docker_gwbridge` exists.
    public BuiltInNetworks(LocalNetworks local) {
        this.local = local;
    }

    /// A predefined network other than the default bridge.
    public record BuiltInNetwork(String name, String driver) {
        /// Returns the network's ID, which is derived from the name.
        public String id() {
            return NetworkIds.fromName(name);
        }

        private boolean matchesNameOrId(String text) {
            return name.equals(text) || (text.length() > 3 && id().startsWith(text));
        }
    }

    /// Returns the built-in networks that currently exist. `docker_gwbridge` exists only after a task has needed
    /// outbound access.
    public List<BuiltInNetwork> all() throws IOException {
        boolean isMade = local.gatewayAddress().isPresent();
        return ALL.stream()
                .filter(network -> isMade || !network.name().equals(GATEWAY))
                .toList();
    }

    /// Finds an existing built-in network by name, or by an ID prefix of at least four characters.
    public Optional<BuiltInNetwork> find(String text) throws IOException {
        return all().stream().filter(network -> network.matchesNameOrId(text)).findFirst();
    }

    /// Resolves a name or ID prefix to the name of a predefined network, which users can neither create nor
    /// remove, including the default bridge; empty for any other network.
    public static Optional<String> findPredefinedName(String text) {
        boolean isDefault = text.equals(LocalNetwork.DEFAULT)
                || (text.length() > 3
                        && NetworkIds.fromName(LocalNetwork.DEFAULT).startsWith(text));
        return isDefault
                ? Optional.of(LocalNetwork.DEFAULT)
                : ALL.stream()
                        .filter(network -> network.matchesNameOrId(text))
                        .map(BuiltInNetwork::name)
                        .findFirst();
    }
}
