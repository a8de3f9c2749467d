package io.panal.core.manager.control;

import io.panal.api.codec.Release;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.api.reason.LeaderText;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Rejects commands that need a newer Panal release than some nodes of the swarm run, as during a rolling upgrade.
public final class MixedReleases {
    private MixedReleases() {}

    /// Returns an error response if any node's Panal version is too old for the command.
    ///
    /// The manager that received the request calls this method, because an older leader would ignore unknown
    /// fields.
    ///
    /// @param command a command, or any other value for the Raft log or the nodes' desired state
    /// @return empty if all nodes can read the value
    public static Optional<Response> checkSupported(Object command, View view) {
        List<Object> values = List.of(command, findServiceSpec(command).map(ServiceSpec::extensions));
        return view.findNodeTooOldFor(values)
                .map(old -> new Response.Unsupported(LeaderText.NEEDS_NEWER_NODES.format(
                        Release.neededBy(values).orElseThrow(), name(old), old.release())));
    }

    /// Returns the service spec of a create or update command; empty for any other value. The spec's labels need a
    /// separate release check, because [Release#neededBy] does not parse labels.
    public static Optional<ServiceSpec> findServiceSpec(Object command) {
        return switch (command) {
            case Command.CreateService create -> Optional.of(create.spec());
            case Command.UpdateService update -> Optional.of(update.spec());
            case Command.CheckVolumes check -> Optional.of(check.spec());
            case Command.OfUser wrapped -> findServiceSpec(wrapped.command());
            default -> Optional.empty();
        };
    }

    /// Returns a node's hostname for messages, or the ID if the hostname is unknown.
    private static String name(Node node) {
        return node.description()
                .map(Node.Description::hostname)
                .orElse(node.id().value());
    }
}
