package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The options of `swarm init`, which override the defaults or, with `--force-new-cluster`, the existing swarm's
/// settings.
///
/// @param spec a partial swarm spec as JSON; must never be stored if [#specifiesCa], because the JSON may contain
///     a private key
/// @param availability the availability of this node; empty for no change
public record InitSettings(String spec, Optional<Node.Availability> availability) {
    /// The settings of a `swarm init` without options.
    public static final InitSettings NONE = new InitSettings("{}", Optional.empty());

    /// Returns a swarm spec with the non-zero values of these settings merged in.
    ///
    /// @throws Codec.Malformed if the result is not a valid spec
    public Cluster.ClusterSpec applyTo(Cluster.ClusterSpec base) {
        ObjectNode whole = (ObjectNode) Codec.JSON.tree(base);
        mergeNonZero(whole, parseSpec());
        return Codec.JSON.bind(whole, Cluster.ClusterSpec.class);
    }

    /// Parses the partial swarm spec from `swarm init` into a JSON tree.
    private ObjectNode parseSpec() {
        return Codec.JSON.read(spec.getBytes(StandardCharsets.UTF_8), ObjectNode.class);
    }

    /// Returns the root CA certificate and key from the request; both are empty strings if not specified.
    public SigningCa signingCa() {
        return SigningCa.of(parseSpec());
    }

    /// Returns whether the options specify a signing CA or external CAs. `swarm init` accepts these options only
    /// for a new swarm.
    public boolean specifiesCa() {
        return !signingCa().equals(new SigningCa("", ""))
                || !applyTo(Cluster.ClusterSpec.DEFAULT)
                        .caConfig()
                        .externalCas()
                        .isEmpty();
    }

    /// Copies the requested values into a spec recursively, skipping zero values. Clients send a spec full of
    /// zeros if the user gave no options.
    private static void mergeNonZero(ObjectNode target, ObjectNode requested) {
        requested.properties().forEach(entry -> {
            JsonNode value = entry.getValue();
            if (value instanceof ObjectNode inner && target.path(entry.getKey()) instanceof ObjectNode previous) {
                mergeNonZero(previous, inner);
            } else if (!List.of("null", "0", "false", "\"\"", "[]").contains(value.toString())) {
                target.set(entry.getKey(), value);
            }
        });
    }

    /// Returns the commands that apply these settings to an existing swarm; an empty list if nothing would change.
    public List<Command> commands(View view, Id<Node> self, KeyMaker keys) {
        List<Command> commands = new ArrayList<>();
        Cluster cluster = view.cluster().orElseThrow();
        Cluster.ClusterSpec desired = applyTo(cluster.spec());
        if (!desired.equals(cluster.spec())) {
            var fresh = new Command.FreshKeys(
                    new Cluster.JoinTokens("", ""),
                    Optional.empty(),
                    cluster.unlockKey().or(() -> Optional.of(keys.unlockKey())));
            commands.add(new Command.UpdateCluster(cluster.meta().version().index(), desired, fresh));
        }
        Node node = view.nodes().require(self);
        Node.NodeSpec spec = node.spec();
        availability
                .filter(requested -> requested != spec.availability())
                .map(requested -> new Node.NodeSpec(spec.name(), spec.labels(), spec.role(), requested))
                .ifPresent(next -> commands.add(
                        new Command.UpdateNode(self, node.meta().version().index(), next)));
        return commands;
    }
}
