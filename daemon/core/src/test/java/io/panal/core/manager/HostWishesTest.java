package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.MANAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceHostOptions;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskExtensions;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the host options and hooks of services, and that a service gets access to the host only if the swarm's
/// administrator allows the access.
class HostWishesTest {
    private final FakeCluster cluster = FakeCluster.of(0);

    private static ServiceSpec specWithLabel(String label, String json) {
        String spec = """
                {"Name": "web", "Labels": {"io.panal.%s": %s}, "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}}}
                """.formatted(label, Codec.JSON.tree(json));
        return Codec.JSON.read(spec.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private void allow(String subjects) {
        Cluster now = cluster.view.cluster().orElseThrow();
        Cluster.ClusterSpec spec = now.spec();
        cluster.submit(new Command.UpdateCluster(
                now.meta().version().index(),
                new Cluster.ClusterSpec(
                        spec.name(),
                        Map.of("io.panal.allow", subjects),
                        spec.orchestration(),
                        spec.raft(),
                        spec.dispatcher(),
                        spec.caConfig(),
                        spec.taskDefaults(),
                        spec.encryptionConfig()),
                new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty())));
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            host  | {"Privileged":true}                                    | pid            | pid,privileged
            host  | {"Devices":[{"PathOnHost":"/dev/kvm"}]}                |                | devices
            host  | {"DeviceRequests":[{"Count":-1}],"PidMode":"host"}     | devices        | devices,pid
            host  | {"IpcMode":"host","DeviceCgroupRules":["c 1:3 rwm"]}   | pid,privileged | devices,ipc,pid,privileged
            hooks | {"post_start":[{"command":["a"],"privileged":true}]}   |                | privileged
            """)
    void aDisallowedOptionIsRejectedWithTheCommandThatAllowsIt(String label, String json, String allowed, String line) {
        allow(allowed == null ? "" : allowed);
        assertThat(cluster.tryCreate(specWithLabel(label, json)))
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused -> assertThat(refused.why()).endsWith("type: panal swarm update --allow " + line));

        allow(line);
        assertThat(cluster.tryCreate(specWithLabel(label, json))).isInstanceOf(Response.Done.class);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            host  | {"PidMode":"container:db"}                  | PidMode "container:db" is not available for services
            host  | {"IpcMode":"container:db"}                  | IpcMode "container:db" is not available for services
            host  | {"NetworkMode":"host"}                      | use a network, such as "host"
            host  | {"ShmSize":-1}                              | ShmSize cannot be negative
            host  | {"Devices":[null]}                          | contains null
            hooks | {"pre_stop":[{"command":["\\ud800"]}]}      | text that is not valid Unicode
            hooks | {"pre_start":[{}]}                          | a hook has no command
            hooks | {"pre_stop":[{"command":["a"],"image":"b"}]} | only pre_start has image
            """)
    void anOptionUnsupportedForServicesIsRejected(String label, String json, String reason) {
        assertThat(cluster.tryCreate(specWithLabel(label, json)))
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused -> assertThat(refused.why()).contains(reason));
    }

    @Test
    void hostOptionsReachTheNodeAndAChangeReplacesTheTask() {
        Id<Service> web = cluster.create(specWithLabel("host", "{\"ShmSize\":1048576}"));
        cluster.settle();
        assertThat(hostOptionsOfTheOnlyTask().shmSize()).isEqualTo(1 << 20);

        cluster.update(web, specWithLabel("host", "{\"ShmSize\":2097152}"));
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.runningTasks(web)).hasSize(1);
        assertThat(hostOptionsOfTheOnlyTask().shmSize()).isEqualTo(2 << 20);
    }

    /// Verifies that only the first task gets the `pre_start` hooks that run once per service, and that the other
    /// tasks wait for the first task. An image named `slow` never starts, which makes the waiting observable.
    @Test
    void perServicePreStartHooksRunInTheFirstTaskWhileTheOthersWait() {
        FakeCluster three = FakeCluster.of(2);
        String hooks = "{\"pre_start\":[{\"command\":[\"migrate\"]},{\"command\":[\"chown\"],\"per_replica\":true}]}";
        Id<Service> web = three.create(specWithHooks("slow:1", hooks));
        three.advance(Duration.ofSeconds(3));
        assertThat(three.liveTasks(web)).hasSize(3).filteredOn(Task::isAssigned).hasSize(1);
        assertThat(three.liveTasks(web))
                .filteredOn(task -> !task.isAssigned())
                .allMatch(task -> task.status().err().equals("waits for the pre_start commands of its service"));

        three.update(web, specWithHooks("web:1", hooks));
        three.advance(Duration.ofSeconds(30));
        assertThat(three.runningTasks(web)).hasSize(3);
        assertThat(three.nodes.values().stream()
                        .flatMap(node -> node.lastOrders.orElseThrow().tasks().stream())
                        .filter(order -> order.desired() == TaskState.RUNNING)
                        .flatMap(order -> order.extensions().stream())
                        .map(extensions -> extensions.hooks().preStart().size()))
                .containsExactlyInAnyOrder(2, 1, 1);
    }

    private static ServiceSpec specWithHooks(String image, String hooks) {
        String spec = """
                {"Name": "web", "Labels": {"io.panal.hooks": %s}, "Mode": {"Replicated": {"Replicas": 3}},
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}}}
                """.formatted(Codec.JSON.tree(hooks), image);
        return Codec.JSON.read(spec.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private ServiceHostOptions hostOptionsOfTheOnlyTask() {
        return cluster.nodes.get(MANAGER).lastOrders.orElseThrow().tasks().stream()
                .filter(order -> order.desired() == TaskState.RUNNING)
                .flatMap(order -> order.extensions().stream())
                .map(TaskExtensions::host)
                .reduce((one, other) -> {
                    throw new IllegalStateException("two tasks run");
                })
                .orElseThrow();
    }
}
