package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that Panal's CLI and the stock Docker client produce the same output and exit code against the same
/// daemon.
///
/// The program name differs on purpose.
@OnSharedCluster
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandLineIT {
    /// The help line of `swarm invite`. This constant and the next five describe commands that Docker lacks.
    private static final String INVITE =
            "  invite      Print a command that installs Panal on a fresh host and joins it\n";

    private static final String WHAT_IF =
            "  what-if     Say what happens if a node dies now, or list the single points of failure\n";

    private static final String REBALANCE =
            "  rebalance   Spread tasks over the nodes again, within each service's update rules\n";
    private static final String BACKUP = "  backup      Back up the swarm's state and its built images with restic\n";
    private static final String RESTORE =
            "  recover     Remove all nodes that are not ready, and restore their volumes on the others\n"
                    + "  restore     Restore a lost swarm from the repository that FILE describes\n";
    private static final String WHY =
            "  why         Say why tasks of a service do not run, node by node, and how it scales\n";

    private static final String MANAGER = "manager-1";
    private static final String SERVICE = "beside";
    private static final String GLOBAL_SERVICE = "beside-all";

    /// The major version of the Docker client whose output was recorded.
    private static final int RECORDED_CLIENT_VERSION = 28;

    /// A regex for the spaces between command arguments, excluding spaces inside `{{…}}` templates.
    private static final String ARGUMENT_SEPARATOR = " (?![^{]*}})";

    private final Cluster cluster;
    private final MachineFixture place;
    private final boolean isOldClient;

    CommandLineIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
        this.isOldClient = isOldClient();
    }

    @BeforeAll
    void createServices() {
        String image = cluster.image("busybox");
        String script = "echo one; echo two >&2; exec sleep 100000";
        String create =
                "service create -d --name %s --replicas 2 --label a=b --env A=1 --env B=2 --hostname h-{{.Task.Slot}}"
                        + " --mount type=tmpfs,target=/t --constraint node.role==worker --limit-memory 64m --reserve-cpu 0.1"
                        + " --restart-delay 7s --update-delay 2s --update-parallelism 2 --rollback-monitor 3s --host h:10.1.1.1"
                        + " --stop-grace-period 1s --health-cmd true --health-interval 5s --publish %d:80 %s sh -c";
        cluster.docker(words(create.formatted(SERVICE, cluster.allocatePort(), image), script))
                .requireSuccess();
        cluster.docker(words(
                        "service create -d --mode global --name %s %s sh -c".formatted(GLOBAL_SERVICE, image), script))
                .requireSuccess();
        cluster.awaitRunning(SERVICE, 2);
        cluster.awaitRunning(GLOBAL_SERVICE, Cluster.MACHINES.size());
        place.panal(MANAGER, "service", "update", "-d", "--env-add", "C=3", SERVICE)
                .requireSuccess();
        Eventually.awaitEqual(
                "the update of " + SERVICE,
                "completed",
                () -> cluster.docker("service", "inspect", "--format", "{{.UpdateStatus.State}}", SERVICE)
                        .out()
                        .strip());
        cluster.awaitRunning(SERVICE, 2);
    }

    @AfterAll
    void remove() {
        cluster.removeService(SERVICE);
        cluster.removeService(GLOBAL_SERVICE);
    }

    private static String[] words(String line, String... more) {
        String[] first = line.split(ARGUMENT_SEPARATOR);
        return Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new);
    }

    /// Verifies that both clients print the same output for read-only commands. `node ps` with two nodes is
    /// omitted: Docker's client requests the first node's tasks twice, whereas Panal shows each task once.
    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "node ls",
                "node ls -q",
                "node ls --format json",
                "node ls --format {{.ID}}:{{.Self}}:{{.Hostname}}:{{.TLSStatus}}",
                "node ls --filter role=worker --filter name=worker",
                "node inspect self",
                "node inspect manager-1 worker-1",
                "node inspect --pretty self",
                "node inspect --format {{json .Description.Engine}} worker-2",
                "node inspect --format {{.Status.Addr}} manager-1 manager-2",
                "node ps",
                "node ps --no-trunc worker-1",
                "node ps -q worker-1",
                "node ps --format {{.Name}}:{{.Node}}:{{.DesiredState}} worker-1",
                "service ls",
                "service ls -q",
                "service ls --format json",
                "service ls --filter mode=global",
                "service ls --filter label=a=b --format {{.Name}}:{{.Replicas}}:{{.Ports}}",
                "service ps beside",
                "service ps beside beside-all",
                "service ps --no-trunc beside",
                "service ps --no-resolve beside",
                "service ps -q --filter desired-state=running beside",
                "service ps --format json beside",
                "service inspect beside",
                "service inspect beside beside-all",
                "service inspect --pretty beside",
                "service inspect --pretty beside-all",
                "service inspect --format {{json .Spec.TaskTemplate}} beside",
                "service inspect --format {{.UpdateStatus.Message}} beside",
                "service inspect --format json beside-all",
                "service logs --raw --tail 1 --timestamps beside-all",
                "swarm ca",
                "swarm join-token -q worker",
                "swarm join-token -q manager",
                "swarm join-token worker",
                "swarm unlock-key",
                "network ls --filter scope=swarm",
                "network inspect ingress",
                "stack ls",
            })
    void bothClientsPrintTheSameOutput(String line) {
        assertSameResult(words(line));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "node",
                "service",
                "swarm",
                "service nonsense",
                "service ls --nonsense",
                "service ls more",
                "service ls --filter bad=x",
                "service ls --format {{.Nonsense}}",
                "service inspect",
                "service inspect nobodys",
                "service inspect beside nobodys",
                "service inspect --format {{.Nonsense}} beside",
                "service inspect --format {{.Spec.Name} beside",
                "service inspect --pretty --format json beside",
                "service ps",
                "service ps nobodys",
                "service ps beside nobodys",
                "service rm nobodys",
                "service scale",
                "service scale beside",
                "service scale beside=many",
                "service scale beside-all=3",
                "service logs",
                "service logs nobodys",
                "service create",
                "service create --replicas x image",
                "service create --mode odd image",
                "service create --mode global --replicas 2 image",
                "service create --mount type=bind image",
                "service update",
                "service update nobodys",
                "service rollback nobodys",
                "node inspect",
                "node inspect nobody",
                "node ls --filter role=x",
                "node update --availability sleepy worker-1",
                "node update --role x worker-1",
                "node rm worker-1",
                "node rm nobody",
                "swarm init more",
                "swarm init",
                "swarm join",
                "swarm join manager-1:2377",
                "swarm join-token boss",
                "swarm leave",
                "swarm unlock",
            })
    void bothClientsPrintTheSameError(String line) {
        assertSameResult(words(line));
    }

    /// Asserts that both clients produce the same output and exit code. Retries, because the output contains ages
    /// in seconds that may change between the two commands.
    ///
    /// Clients older than the recorded version have different wording and columns, so then only success or failure
    /// is compared.
    private void assertSameResult(String... words) {
        Eventually.untilAsserted(() -> {
            ProcessResult docker = place.docker(MANAGER, words);
            ProcessResult panal = place.panal(MANAGER, words);
            if (isOldClient) {
                assertThat(panal.isSuccess()).isEqualTo(docker.isSuccess());
                return;
            }
            assertThat(panal.out()).isEqualTo(toPanalOutput(docker.out()));
            assertThat(panal.err()).isEqualTo(toPanalOutput(docker.err()));
            assertThat(panal.status()).isEqualTo(docker.status());
        });
    }

    private boolean isOldClient() {
        String version = place.docker(MANAGER, "version", "--format", "{{.Client.Version}}")
                .requireSuccess();
        return Integer.parseInt(version.strip().replaceAll("\\..*", "")) < RECORDED_CLIENT_VERSION;
    }

    /// Converts Docker's output to the output expected from Panal: replaces the program name, and adds the help
    /// lines of Panal's extra commands.
    private static String toPanalOutput(String text) {
        return text.replace("  join        Join a swarm", INVITE + "  join        Join a swarm")
                .replace("  rm          Remove one or more nodes", REBALANCE + "  rm          Remove one or more nodes")
                .replace("  update      Update a node\n", "  update      Update a node\n" + WHAT_IF)
                .replace("  ca          Display", BACKUP + "  ca          Display")
                .replace("  unlock      Unlock", RESTORE + "  unlock      Unlock")
                .replace("  update      Update a service\n", "  update      Update a service\n" + WHY)
                .lines()
                .map(line -> line.contains("Error response from daemon")
                        ? line
                        : line.replaceAll("docker(?=: | swarm| service| node)", "panal"))
                .reduce("", (all, line) -> all + line + "\n");
    }

    @ParameterizedTest(name = "{0} is completed to {1}")
    @CsvSource({
        "service rm bes, beside beside-all",
        "node inspect work, worker-1 worker-2",
        "--context=default node inspect work, worker-1 worker-2",
        "service ps --no-t, --no-trunc",
        "swarm join-token man, manager",
        "service cr, create"
    })
    void shellCompletionOffersTheSwarmsObjects(String begun, String completed) {
        String script = """
                panal() { "$0" "$@"; }
                eval "$(panal completion bash)"
                COMP_LINE=$1 COMP_POINT=${#1} _panal
                printf '%s\\n' "${COMPREPLY[@]}"
                """;
        List<String> words = List.of("bash", "-c", script, place.launcher().toString(), "panal " + begun);
        assertThat(Commands.run(place.clientEnvironment(MANAGER), words)
                        .requireSuccess()
                        .lines())
                .containsExactlyInAnyOrder(completed.split(" "));
    }

    @Test
    void exitsQuietlyOnABrokenPipe() {
        ProcessResult ran = Commands.run(
                place.clientEnvironment(MANAGER),
                List.of(
                        "bash",
                        "-c",
                        "'%s' service logs -f %s | true; echo ${PIPESTATUS[0]}"
                                .formatted(place.launcher(), GLOBAL_SERVICE)));

        assertThat(ran.out().lines().toList()).containsExactly("141");
        assertThat(ran.err()).doesNotContain("Exception", "\tat ");
    }

    @Test
    void pruneRemovesUnusedOverlayNetworks() {
        cluster.docker("network", "create", "-d", "overlay", "--label", "prune=me", "unused")
                .requireSuccess();
        cluster.docker("network", "create", "-d", "overlay", "kept").requireSuccess();

        assertThat(cluster.docker("network", "prune", "-f", "--filter", "label=prune")
                        .requireSuccess())
                .isEqualTo("Deleted Networks:\nunused");
        assertThat(cluster.docker("network", "rm", "kept").requireSuccess()).isEqualTo("kept");
    }

    /// Verifies that the service remains after `service create` is interrupted. The client only displays progress;
    /// the operation continues in the background.
    @Test
    void anInterruptedCreateLeavesTheService() {
        String name = "left-alone";
        try {
            ProcessResult ran = Commands.run(
                    place.clientEnvironment(MANAGER),
                    List.of(
                            "timeout",
                            "-s",
                            "INT",
                            "10",
                            place.launcher().toString(),
                            "service",
                            "create",
                            "--name",
                            name,
                            "--constraint",
                            "node.labels.none==such",
                            cluster.image("busybox")));

            assertThat(ran.out()).contains("Operation continuing in background.", "panal service ps");
            assertThat(ran.err()).doesNotContain("Exception", "\tat ");
            assertThat(cluster.docker("service", "ls", "-q", "--filter", "name=" + name)
                            .requireSuccess())
                    .isNotEmpty();
        } finally {
            cluster.removeService(name);
        }
    }
}
