package io.panal.node.host;

import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.NetworkIds;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The networks that exist without anybody having created them.
public final class BuiltInNetworks {
    public static final String GATEWAY = "docker_gwbridge";
    private static final List<BuiltInNetwork> ALL =
            List.of(new BuiltInNetwork(GATEWAY, "bridge"), new BuiltInNetwork("host", "host"), new BuiltInNetwork("none", "null"));

    private final LocalNetworks local;

    public BuiltInNetworks(LocalNetworks local) {
        this.local = local;
    }

    /// One of these networks, other than the default bridge.
    public record BuiltInNetwork(String name, String driver) {
        public String id() {
            return NetworkIds.fromName(name);
        }

        private boolean matchesNameOrId(String text) {
            return name.equals(text) || (text.length() > 3 && id().startsWith(text));
        }
    }

    /// Returns the networks that exist now: the tasks' bridge to the outside exists only after a task has needed
    /// it.
    public List<BuiltInNetwork> all() throws IOException {
        boolean isMade = local.gatewayAddress().isPresent();
        return ALL.stream()
                .filter(network -> isMade || !network.name().equals(GATEWAY))
                .toList();
    }

    public Optional<BuiltInNetwork> find(String text) throws IOException {
        return all().stream().filter(network -> network.matchesNameOrId(text)).findFirst();
    }

    /// Returns the name of a network that users can neither create nor remove, including the default bridge.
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
