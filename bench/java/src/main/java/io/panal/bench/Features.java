package io.panal.bench;

import io.panal.api.codec.Codec;
import io.panal.api.model.Config;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.manager.control.Command;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;

/// Benchmarks the leader's CPU time for one service with each feature, at two replica counts.
///
/// The last column reveals superlinear work: the largest factor by which any phase's time per replica grows.
final class Features {
    private static final List<String> PHASES = List.of("create", "sweep", "update", "drain", "remove");
    /// The id of the benchmarked service.
    private static final Id<Service> WEB = new Id<>("web");

    /// The benchmarked features. Each row has a name, then JSON fields for the service, the task template and the
    /// container. A backtick stands for a quote inside a label.
    private static final String FEATURE_TABLE = """
            plain | | |
            slot volumes | | | 'Mounts': [{'Type': 'volume', 'Source': 'd{{.Task.Slot}}', 'Target': '/d'}],
            moving volumes | | | 'Mounts': [{'Type': 'volume', 'Source': 'd{{.Task.Slot}}', 'Target': '/d', 'VolumeOptions': {'Labels': {'io.panal.volume.move': 'drain'}}}],
            saved volumes | | | 'Mounts': [{'Type': 'volume', 'Source': 'd{{.Task.Slot}}', 'Target': '/d', 'VolumeOptions': {'Labels': {'io.panal.backup.to': 'key', 'io.panal.backup.schedule': '* * * * *'}}}],
            other mounts | | | 'Mounts': [{'Type': 'volume', 'Source': 'data', 'Target': '/d'}, {'Type': 'bind', 'Source': '/e', 'Target': '/e'}],
            templates | | | 'Hostname': 'w{{.Task.Slot}}', 'Env': ['N={{.Node.Hostname}}'],
            secret | | | 'Secrets': [{'SecretID': 'key', 'SecretName': 'key', 'File': {'Name': 'key', 'UID': '0', 'GID': '0'}}],
            config template | | | 'Configs': [{'ConfigID': 'text', 'ConfigName': 'text', 'File': {'Name': '/text', 'UID': '0', 'GID': '0'}}],
            health check | | | 'Healthcheck': {'Test': ['CMD', 'true']},
            overlay | | 'Networks': [{'Target': 'net'}], |
            encrypted dnsrr | 'EndpointSpec': {'Mode': 'dnsrr'}, | 'Networks': [{'Target': 'sealed'}], |
            published port | 'EndpointSpec': {'Ports': [{'TargetPort': 80, 'PublishedPort': 8080}]}, | |
            host port | 'EndpointSpec': {'Ports': [{'TargetPort': 80, 'PublishMode': 'host'}]}, | |
            route | 'Labels': {'io.panal.https': 'web.test:80'}, | |
            reservations | | 'Resources': {'Reservations': {'NanoCPUs': 1000000, 'MemoryBytes': 4194304}}, |
            placement | | 'Placement': {'Constraints': ['node.role==worker'], 'Preferences': [{'Spread': {'SpreadDescriptor': 'node.labels.zone'}}], 'MaxReplicas': 100000}, |
            start-first | | |
            dependency | 'Labels': {'io.panal.depends-on': '{`db`: {`condition`: `service_healthy`, `restart`: true}}'}, | |
            hooks | 'Labels': {'io.panal.hooks': '{`pre_start`: [{`command`: [`true`]}]}'}, | |
            job | | |
            """;

    private Features() {}

    /// Prints the leader's CPU time for each feature and lifecycle phase, at `few` and at `many` replicas.
    ///
    /// @param namePattern a regular expression that selects features by name
    static void measure(int nodes, int few, int many, String namePattern) {
        System.out.printf("ms at %d and %d replicas on %d nodes%n%-16s", few, many, nodes, "");
        PHASES.forEach(phase -> System.out.printf("%14s", phase));
        System.out.println("  growth");
        for (String line : FEATURE_TABLE.lines().toList()) {
            List<String> feature =
                    Arrays.stream(line.split("\\|", -1)).map(String::strip).toList();
            if (!feature.getFirst().matches(namePattern)) {
                continue;
            }
            int rounds = Integer.getInteger("rounds", 1);
            double[] small = bestPhaseMillis(feature, nodes, few, 5);
            double[] large = bestPhaseMillis(feature, nodes, many, rounds);
            double growth = 0;
            System.out.printf("%-16s", feature.getFirst());
            for (int phase = 0; phase < small.length; phase++) {
                System.out.printf("%7.0f%7.0f", small[phase], large[phase]);
                growth = Math.max(growth, large[phase] / many / (small[phase] / few));
            }
            System.out.printf("%8.1f%n", growth);
        }
    }

    private static double[] bestPhaseMillis(List<String> feature, int nodes, int replicas, int rounds) {
        double[] best = measureLifecycle(feature, nodes, replicas);
        for (int round = 1; round < rounds; round++) {
            double[] next = measureLifecycle(feature, nodes, replicas);
            Arrays.setAll(best, phase -> Math.min(best[phase], next[phase]));
        }
        return best;
    }

    /// Creates, idles, updates, drains and removes one service, and returns the CPU milliseconds of each of the
    /// [#PHASES].
    private static double[] measureLifecycle(List<String> feature, int nodes, int replicas) {
        Leader leader = newLeaderWithFixtures(nodes);
        IntSupplier lacking = () -> replicas - leader.view().countOf(WEB).running();
        leader.submit(new Command.CreateService(WEB, spec(feature, replicas, 1), ""));
        double created = finishPhase(leader, 5, lacking);
        double swept = finishPhase(leader, 60, lacking);
        leader.update(WEB, spec(feature, replicas, 2));
        double updated = finishPhase(leader, 20, lacking);
        Node node = leader.view().nodes().all().stream()
                .filter(candidate -> !candidate.isManager())
                .findFirst()
                .orElseThrow();
        var drain = new Node.NodeSpec("", node.spec().labels(), node.spec().role(), Node.Availability.DRAIN);
        leader.submit(new Command.UpdateNode(node.id(), node.meta().version().index(), drain));
        double drained = finishPhase(leader, 10, () -> 0);
        leader.submit(new Command.RemoveService(WEB));
        return new double[] {
            created,
            swept,
            updated,
            drained,
            finishPhase(leader, 20, () -> leader.view().tasksOf(WEB).size())
        };
    }

    /// Advances simulated time, verifies that no task is unfinished, and returns the CPU milliseconds since the
    /// previous phase.
    private static double finishPhase(Leader leader, int seconds, IntSupplier unfinished) {
        leader.advanceTime(seconds);
        if (unfinished.getAsInt() != 0) {
            throw new IllegalStateException(unfinished.getAsInt() + " tasks are not as they should be");
        }
        double millis = leader.turnMillis() + leader.commitMillis();
        leader.resetCounters();
        return millis;
    }

    private static Leader newLeaderWithFixtures(int nodes) {
        Leader leader = new Leader(new Fleet(nodes).view());
        createNetwork(leader, "ingress", 200, "'Ingress': true,");
        createNetwork(leader, "net", 204, "");
        createNetwork(leader, "sealed", 208, "'Options': {'encrypted': ''},");
        leader.submit(new Command.CreateSecret(
                new Id<>("key"), parseSingleQuotedJson("{'Name': 'key', 'Data': 'eA=='}", Secret.SecretSpec.class)));
        String text = "{'Name': 'text', 'Data': 'e3suVGFzay5TbG90fX0=', 'Templating': {'Name': 'golang'}}";
        leader.submit(new Command.CreateConfig(new Id<>("text"), parseSingleQuotedJson(text, Config.ConfigSpec.class)));
        leader.submit(new Command.CreateService(new Id<>("db"), Fleet.spec("db", 1), ""));
        leader.connect();
        finishPhase(leader, 2, () -> 0);
        return leader;
    }

    private static void createNetwork(Leader leader, String name, int octet, String extraFields) {
        String json = "{'Name': '%s', 'Driver': 'overlay', %s 'IPAM': {'Config': [{'Subnet': '10.%d.0.0/14'}]}}";
        leader.submit(new Command.CreateNetwork(
                new Id<>(name),
                parseSingleQuotedJson(json.formatted(name, extraFields, octet), Network.NetworkSpec.class)));
    }

    private static ServiceSpec spec(List<String> feature, int replicas, int imageTag) {
        String mode = feature.getFirst().equals("job")
                ? "'Mode': {'ReplicatedJob': {'MaxConcurrent': %1$d, 'TotalCompletions': %1$d}}".formatted(replicas)
                : "'Mode': {'Replicated': {'Replicas': %d}}, 'UpdateConfig': {'Parallelism': 0, 'Order': '%s'}"
                        .formatted(replicas, feature.getFirst().equals("start-first") ? "start-first" : "stop-first");
        String json = "{'Name': 'web', %s, %s 'TaskTemplate': {%s 'ContainerSpec': {%s 'Image': 'nginx:%d'}}}";
        return parseSingleQuotedJson(
                json.formatted(mode, feature.get(1), feature.get(2), feature.get(3), imageTag), ServiceSpec.class);
    }

    private static <T> T parseSingleQuotedJson(String json, Class<T> type) {
        return Codec.JSON.read(json.replace('\'', '"').replace("`", "\\\"").getBytes(StandardCharsets.UTF_8), type);
    }
}
