package io.panal.cli.registry;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NodeView;
import io.panal.client.view.RegistryView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.SwarmView;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Implements `panal registry`, which enables the swarm's built-in registry, and the subcommands `status`, `stop`
/// and `rm`.
public final class RegistryCommand implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal registry",
            "[status|stop|rm]",
            "Open a registry at 127.0.0.1:5000 of every node",
            "",
            new CommandUsage.Arity(0, 2, false));
    /// The key of the swarm label that enables the built-in registry. The value is the ID of the node that stores
    /// the images.
    private static final String LABEL = "panal.registry";

    private RegistryCommand() {}

    /// Returns the command `panal registry`.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new RegistryCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String word = arguments.operands().isEmpty() ? "" : arguments.operands().getFirst();
        if (arguments.operands().size() > 1) {
            throw CommandFailure.because(
                    word.equals("rm")
                            ? "panal registry rm takes no name: it deletes all of the registry's images, and cannot delete a single one"
                            : "panal registry %s takes no argument".formatted(word));
        }
        return switch (word) {
            case "" -> open(session);
            case "status" -> status(session);
            case "stop" -> {
                assignStorageNode(session.engine(), "");
                session.out().println("The registry is closed. Its images are available again after `panal registry`.");
                yield 0;
            }
            case "rm" -> remove(session);
            default ->
                throw CommandFailure.because(
                        "panal registry: unknown command '%s'; use status, stop or rm\n\nRun 'panal registry --help' for more information"
                                .formatted(word));
        };
    }

    /// Enables the swarm's built-in registry and prints the address. Uses the daemon's node for storage unless
    /// another storage node is available.
    private static int open(Session session) throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        String keeper = engine.swarm().labels().getOrDefault(LABEL, "");
        RegistryView now = keeper.isEmpty() || isUnavailable(engine, keeper)
                ? assignStorageNode(engine, engine.info().swarm().nodeId())
                : new RegistryView(engine.get(Operation.REGISTRY));
        int status = printStatus(session, now);
        if (status == 0) {
            session.out().print("""

                    Images that you push on a manager run on all nodes:

                        docker build -t %1$s/app .
                        docker push %1$s/app
                        docker service create --name app %1$s/app
                    """.formatted(now.address()));
        }
        return status;
    }

    /// Returns whether the node that stores the images is missing, not ready or not a manager. Another node then
    /// starts an empty registry.
    private static boolean isUnavailable(EngineClient engine, String keeper) throws IOException {
        return NodeView.listOf(engine.list(Operation.NODE_LIST)).stream()
                .noneMatch(node -> node.id().equals(keeper)
                        && node.role().equals("manager")
                        && node.state().equals("ready"));
    }

    /// Updates the swarm label that selects the registry's storage node.
    ///
    /// @param nodeId the node that stores the images; empty to disable the registry
    /// @return the registry's state on the daemon's node
    private static RegistryView assignStorageNode(EngineClient engine, String nodeId) throws IOException {
        SwarmView swarm = engine.swarm();
        Map<String, @Nullable Object> labels = new TreeMap<>(swarm.labels());
        if (nodeId.isEmpty()) {
            labels.remove(LABEL);
        } else {
            labels.put(LABEL, nodeId);
        }
        ServiceSpecView spec = new ServiceSpecView(swarm.spec().put("Labels", labels));
        engine.post(RequestPath.of(Operation.SWARM_UPDATE).with("version", swarm.version()), spec.map());
        return new RegistryView(engine.get(RequestPath.of(Operation.REGISTRY).with("keeper", nodeId)));
    }

    /// Implements `registry status`. Returns exit code 1 if the built-in registry is disabled.
    private static int status(Session session) throws CommandFailure, IOException {
        RegistryView now = new RegistryView(session.engine().get(Operation.REGISTRY));
        if (now.keeperId().isEmpty()) {
            session.out().println("The swarm has no registry. `panal registry` on a manager opens one.");
            return 1;
        }
        return printStatus(session, now);
    }

    /// Prints the registry's address and storage node, and returns exit code 0. Throws if the registry is
    /// unreachable.
    private static int printStatus(Session session, RegistryView registry) throws CommandFailure {
        if (!registry.problem().isEmpty()) {
            throw CommandFailure.because("the registry cannot be reached on this node: " + registry.problem());
        }
        session.out()
                .println("The swarm's registry is at %s on every node. Node %s stores the images."
                        .formatted(registry.address(), storageNodeName(registry)));
        return 0;
    }

    /// Deletes the registry's images on the daemon's node, first disabling the registry if hosted there. Also
    /// works on a previous storage node.
    private static int remove(Session session) throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        RegistryView now = new RegistryView(engine.get(Operation.REGISTRY));
        boolean isOther = !now.keeperId().isEmpty()
                && !now.keeperId().equals(engine.info().swarm().nodeId());
        if (!isOther && !now.keeperId().isEmpty()) {
            assignStorageNode(engine, "");
        }
        engine.delete(Operation.REGISTRY_REMOVE);
        session.out()
                .println(
                        isOther
                                ? "Node %s stores the registry's images. Run this command there to delete them."
                                        .formatted(storageNodeName(now))
                                : "The registry is closed, and its images on this node are deleted.");
        return 0;
    }

    /// Returns the hostname, or else the ID, of the node that stores the registry's images.
    private static String storageNodeName(RegistryView registry) {
        return registry.hostname().isEmpty() ? registry.keeperId() : registry.hostname();
    }
}
