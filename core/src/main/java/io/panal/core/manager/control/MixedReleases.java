package io.panal.core.manager.control;

import io.panal.core.codec.Release;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.ServiceSpec;
import io.panal.core.setting.Grant;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rejects commands that need a newer Panal release than some nodes of the swarm run, as during a rolling upgrade.
public final class MixedReleases {
    /// The hint in the error for a user update during an upgrade: before Panal 0.4.0, every non-admin user needs
    /// all of the listed grants.
    private static final String ALL_GRANTS_HINT = Grant.LEGACY_DEFAULTS.stream()
            .map(Grant::word)
            .collect(Collectors.joining(",", ". Before 0.4.0, each deployer needs `--grant ", "`"));

    /// The first release whose leader accepts users without a key.
    private static final String KEYLESS_USERS_RELEASE = "0.4.0";

    private MixedReleases() {}

    /// Returns an error response if any node's Panal version is too old for the command.
    ///
    /// The manager that received the request calls this method, because an older leader would ignore unknown
    /// fields.
    ///
    /// @param command a command, or any other value for the Raft log or the nodes' desired state
    /// @return empty if all nodes can read the value
    public static Optional<Response> checkSupported(Object command, View view) {
        // A swarm with credentials has been upgraded. An older worker that joins later must not prevent a revocation.
        if ((command instanceof Command.ChangeCredentials || command instanceof Command.SyncAccount)
                && (!view.signInEpoch().isEmpty()
                        || view.table(Kind.USER_CREDENTIALS).size() > 0)) {
            return Optional.empty();
        }
        // A removal stores no field that the user's record did not have.
        if (command instanceof Command.PutUser removal && removal.user().isRemoved()) {
            return Optional.empty();
        }
        boolean isKeyless =
                command instanceof Command.PutUser put && !put.user().hasKey();
        return (isKeyless ? Optional.of(KEYLESS_USERS_RELEASE) : Optional.<String>empty())
                .or(() -> limitsCopyNodes(command) ? Optional.of(CopyNodes.RELEASE) : Release.neededBy(command))
                .or(() -> findServiceSpec(command).map(ServiceSpec::extensions).flatMap(Release::neededBy))
                .flatMap(needed -> view.nodes().all().stream()
                        .filter(node -> Release.isOlder(node.release(), needed))
                        .findFirst()
                        .map(old -> new Response.Unsupported(
                                "this needs Panal %s on all nodes, and %s runs %s: upgrade it first"
                                                .formatted(needed, name(old), old.release())
                                        + ((command instanceof Command.PutUser && !isKeyless)
                                                ? ALL_GRANTS_HINT
                                                : ""))));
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

    /// Returns true if the command sets the label that restricts which nodes may hold copies of a volume.
    private static boolean limitsCopyNodes(Object command) {
        Stream<Map<String, String>> labels = command instanceof Command.UpdateCluster update
                ? Stream.of(update.spec().labels())
                : findServiceSpec(command).stream()
                        .flatMap(spec -> spec.mounts().stream())
                        .map(ContainerSpec.Mount::volumeLabels);
        return labels.anyMatch(
                map -> !map.getOrDefault(Label.VOLUME_COPY_NODES.key(), "").isEmpty());
    }

    /// Returns a node's hostname for messages, or the ID if the hostname is unknown.
    private static String name(Node node) {
        return node.description()
                .map(Node.Description::hostname)
                .orElse(node.id().value());
    }
}
