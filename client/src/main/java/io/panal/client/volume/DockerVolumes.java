package io.panal.client.volume;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// Lists Docker's volumes, and has Panal's daemons hand them over.
public final class DockerVolumes {
    private static final int PARALLEL_CARRIES_MAX = 8;

    private DockerVolumes() {}

    /// @param withoutDocker the host names of the nodes that find no running dockerd
    /// @param containers Docker's containers outside services, each with its node's `Hostname`
    /// @param guests Panal's containers outside services, once for each overlay, with their node's `Hostname`
    public record Listing(
            List<ListedVolume> volumes,
            List<FailedNode> failedNodes,
            List<String> withoutDocker,
            List<JsonObject> containers,
            List<JsonObject> guests) {}

    /// A node whose volumes are unknown.
    public record FailedNode(String nodeId, String hostname, String reason) {}

    /// @param nodeId empty, as the host name is, if the daemon is no manager and lists only its server
    /// @param obstacle why it could not be carried even if nothing used it; empty if it could
    public record ListedVolume(String nodeId, String hostname, String name, State state, String obstacle, List<User> users) {
        public boolean isAnonymous() {
            return name.matches("[0-9a-f]{64}");
        }
    }

    /// What Docker has under a volume's name.
    public enum State {
        FILLED,
        EMPTY,
        CARRIED,
        /// A driver or its options say where the files are.
        ELSEWHERE
    }

    /// A container of Docker.
    ///
    /// @param service empty, as the task's id is, outside a service
    /// @param target the volume's path in the container
    public record User(String container, String service, String task, String target, boolean isRunning) {}

    /// @param node an id or a host name; empty for the daemon's server
    /// @param newName the name on the other side; empty for the same
    public record Carry(String node, String name, String newName, boolean isBack) {}

    /// @param isChanged false if the volume was there already
    /// @param error empty if the volume is there now
    public record Outcome(Carry carry, boolean isChanged, String error) {}

    public static Listing list(EngineClient engine) throws IOException {
        List<JsonObject> nodes = engine.list(Operation.DOCKER_VOLUME_LIST);
        return new Listing(
                nodes.stream()
                        .flatMap(node -> node.trees("Volumes").stream().map(volume -> parseVolume(node, volume)))
                        .toList(),
                nodes.stream()
                        .filter(node -> !node.text("Error").isEmpty())
                        .map(node -> new FailedNode(node.text("NodeID"), node.text("Hostname"), node.text("Error")))
                        .toList(),
                nodes.stream()
                        .filter(node -> node.text("Error").isEmpty() && !node.isTrue("KnowsUsers"))
                        .map(node -> node.text("Hostname"))
                        .toList(),
                collectWithHostnames(nodes, "Containers"),
                collectWithHostnames(nodes, "Guests"));
    }

    private static List<JsonObject> collectWithHostnames(List<JsonObject> nodes, String field) {
        return nodes.stream()
                .flatMap(node -> node.trees(field).stream().map(entry -> entry.put("Hostname", node.text("Hostname"))))
                .toList();
    }

    private static ListedVolume parseVolume(JsonObject node, JsonObject volume) {
        return new ListedVolume(
                node.text("NodeID"),
                node.text("Hostname"),
                volume.text("Name"),
                State.valueOf(volume.text("State").toUpperCase(Locale.ROOT)),
                volume.text("Obstacle"),
                volume.trees("Users").stream()
                        .map(user -> new User(
                                user.text("Container"),
                                user.text("Service"),
                                user.text("Task"),
                                user.text("Target"),
                                user.isTrue("IsRunning")))
                        .toList());
    }

    /// Carries all in parallel. A refusal of one does not stop the others.
    ///
    /// @return in the given order
    public static List<Outcome> carry(EngineClient engine, List<Carry> carries) throws IOException {
        try (var requests = new ParallelRequests(engine, PARALLEL_CARRIES_MAX)) {
            return requests.runAll(carries.stream()
                    .<ParallelRequests.EngineCall<Outcome>>map(carry -> connection -> send(connection, carry))
                    .toList());
        }
    }

    private static Outcome send(EngineClient engine, Carry carry) throws IOException {
        RequestPath path = RequestPath.of(Operation.VOLUME_CARRY, carry.name())
                .with("node", carry.node())
                .with("as", carry.newName())
                .with("back", carry.isBack());
        try {
            return new Outcome(carry, engine.post(path, null).isTrue("IsChanged"), "");
        } catch (RefusedException refused) {
            return new Outcome(carry, false, String.valueOf(refused.getMessage()));
        }
    }
}
