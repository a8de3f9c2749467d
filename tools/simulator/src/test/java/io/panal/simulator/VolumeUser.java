package io.panal.simulator;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/// A test driver that builds and submits commands for services with volumes in a simulated swarm, and queries the
/// results.
record VolumeUser(SimulatedSwarm swarm) {
    static final Id<Network> NETWORK = new Id<>("backend");

    /// A task template fragment for [#spec] that attaches the service to the network of [#createNetwork].
    static final String IN_NETWORK = "\"Networks\": [{\"Target\": \"backend\"}]";

    /// Builds the spec of a replicated service that mounts volumes.
    ///
    /// @param taskFields further JSON fields of the task template; may be empty
    /// @param mounts the volumes, each as `NAME` or `NAME,LABEL=VALUE,...`
    static ServiceSpec spec(String name, String image, int replicas, String taskFields, String... mounts) {
        List<Object> all = new ArrayList<>();
        for (String mount : mounts) {
            List<String> parts = List.of(mount.split(","));
            Map<String, String> labels = parts.stream()
                    .skip(1)
                    .map(pair -> pair.split("=", 2))
                    .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
            all.add(Map.of(
                    "Type",
                    "volume",
                    "Source",
                    parts.getFirst(),
                    "Target",
                    "/" + all.size(),
                    "VolumeOptions",
                    Map.of("Labels", labels)));
        }
        String json = """
                {"Name": "%s", "Mode": {"Replicated": {"Replicas": %d}},
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s", "Mounts": %s} %s},
                 "UpdateConfig": {"Order": "start-first", "FailureAction": "continue", "Monitor": 1000000000},
                 "EndpointSpec": {"Ports": [{"TargetPort": 80}]}}
                """.formatted(
                        name, replicas, image, Codec.JSON.tree(all), taskFields.isEmpty() ? "" : "," + taskFields);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    /// Returns a copy of the spec with a disruption budget of `limit` unavailable tasks, and an update monitor
    /// period of three seconds. A spec with zero replicas becomes global.
    static ServiceSpec withBudget(ServiceSpec spec, int limit, String order, int parallelism) {
        var tree = (ObjectNode) Codec.JSON.tree(spec);
        tree.remove("EndpointSpec");
        tree.putObject("Labels").put("io.panal.max-unavailable", Integer.toString(limit));
        tree.putObject("UpdateConfig")
                .put("Order", order)
                .put("Parallelism", parallelism)
                .put("FailureAction", "rollback")
                .put("Monitor", 3_000_000_000L);
        if (spec.replicas() == 0) {
            tree.putObject("Mode").putObject("Global");
        }
        return Codec.JSON.read(tree.toString().getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    /// Returns the command that creates the service, or updates an existing service of the same name.
    Command deployCommand(ServiceSpec spec) {
        return swarm.view()
                .serviceNamed(spec.name())
                .<Command>map(known -> new Command.UpdateService(
                        known.id(), known.meta().version().index(), spec, false, ""))
                .orElseGet(
                        () -> new Command.CreateService(new Id<>(swarm.world().freshName()), spec, ""));
    }

    Command availabilityCommand(SimulatedMachine machine, Node.Availability availability) {
        Node node = swarm.view().nodes().require(machine.id());
        return new Command.UpdateNode(
                node.id(),
                node.meta().version().index(),
                new Node.NodeSpec("", Map.of(), node.spec().role(), availability));
    }

    Command moveCommand(String volume, SimulatedMachine to) {
        return new Command.ChangeVolume(
                volume, new VolumeRequest.Move(swarm.world().freshName(), to.id(), false));
    }

    Command forget(Volume volume) {
        swarm.volumeInvariants().acceptDataLoss(volume.name());
        return new Command.ChangeVolume(
                volume.name(), new VolumeRequest.Forget(volume.home().epoch()));
    }

    /// Submits a command to the first manager, advances virtual time by 30 seconds, and returns the response.
    Response submit(Command command) {
        Response response = swarm.await(swarm.managers().getFirst(), command);
        swarm.world().advance(Duration.ofSeconds(30));
        return response;
    }

    Volume volume(String name) {
        return swarm.view().volumeNamed(name).orElseThrow();
    }

    SimulatedMachine ownerOf(String name) {
        return swarm.machines().stream()
                .filter(machine -> volume(name).isOwnedBy(machine.id()))
                .findFirst()
                .orElseThrow();
    }

    List<Task> liveTasks(String service) {
        return swarm
                .view()
                .tasksOf(swarm.view().serviceNamed(service).orElseThrow().id())
                .stream()
                .filter(Task::isLive)
                .toList();
    }

    /// Returns for each live task of the service the node's host name, or the reason for waiting if the task is
    /// not running.
    List<String> placements(String service) {
        return liveTasks(service).stream()
                .map(task -> swarm.runningTasks().contains(task.id())
                        ? swarm.view()
                                .nodes()
                                .require(task.nodeId().orElseThrow())
                                .hostname()
                        : task.status().err())
                .toList();
    }

    /// Creates the dual-stack overlay network `back` with the IPv4 subnet.
    void createNetwork(String ipv4Subnet) {
        String json = """
                {"Name": "back", "Driver": "overlay", "EnableIPv6": true,
                 "IPAM": {"Config": [{"Subnet": "%s"}, {"Subnet": "fd09::/64"}]}}
                """.formatted(ipv4Subnet);
        submit(new Command.CreateNetwork(
                NETWORK, Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), Network.NetworkSpec.class)));
    }

    /// Creates the secret `s3`, which backup labels name as the repository.
    void createRepository() {
        var spec = new Secret.SecretSpec("s3", Map.of(), "eA==", Optional.empty(), Optional.empty());
        submit(new Command.CreateSecret(new Id<>("secret"), spec));
    }

    List<Problem> problems() {
        return Problems.of(new Observation(
                swarm.view(), swarm.machines().getFirst().id(), swarm.world().now(), Duration.ZERO));
    }
}
