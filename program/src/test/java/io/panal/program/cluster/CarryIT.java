package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests `panal volume carry`, which hands volumes over between a real Docker and Panal, on the manager `one` and
/// the worker `two`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CarryIT {
    private static final String DOCKER_VOLUMES = "/var/lib/docker/volumes/";
    private static final String PANAL_VOLUMES = "/var/lib/panal/volumes/";
    private static final String STACK = """
            version: "3.8"
            services:
              db:
                image: %s
                command: [sh, -c, "echo panal >>/data/rows; exec sleep 100000"]
                stop_signal: SIGKILL
                volumes: ["db:/data"]
            volumes:
              db:
                labels: {io.panal.volume.standby: 5s}
            """;

    private MachineDocker docker;
    private MachineFixture place;
    private ImageRegistry registry;
    private String image;

    @BeforeAll
    void start() throws Exception {
        docker = MachineDocker.fetch();
        place = MachineFixture.make();
        place.create("one", "two");
        registry = ImageRegistry.start(place, "busybox");
        image = registry.image("busybox");
        // On the worker, `rename` has to cross two mounts of the same file system.
        runOn("two", "mkdir /var/lib/panal/.docker; mount --bind /var/lib/panal/.docker /var/lib/docker");
        docker.start(place, "one");
        docker.start(place, "two");
        panal("swarm init --advertise-addr " + place.address("one")).requireSuccess();
        String token = panal("swarm join-token -q worker").requireSuccess();
        place.panal("two", "swarm", "join", "--token", token, place.address("one") + ":2377")
                .requireSuccess();
        awaitWorker();
    }

    @AfterAll
    void remove() {
        if (registry != null) {
            registry.close();
        }
        place.close();
    }

    private ProcessResult panal(String line) {
        return place.panal("one", line.split(" "));
    }

    private String runOn(String machine, String script) {
        return place.runInside(machine, "set -e; " + script).requireSuccess();
    }

    private void awaitWorker() {
        Eventually.untilAsserted(() -> panal("volume carry --list").requireSuccess());
    }

    /// Creates Docker volumes that each contain a file `rows` with the machine's name.
    ///
    /// @param names the volume names, separated by spaces
    private void createDockerVolumes(String machine, String names) {
        runOn(
                machine,
                "for v in %s; do docker volume create $v; hostname >%s$v/_data/rows; done"
                        .formatted(names, DOCKER_VOLUMES));
    }

    /// Waits until the leader rejects a service because the volume is still in Docker on the specified servers.
    /// The probe service uses a missing image, so nothing starts while the leader still accepts the service.
    private void awaitRefusal(String volume, String servers) {
        Eventually.untilAsserted(() -> {
            ProcessResult created = panal(
                    "service create -d --name probe --mode global --no-resolve-image --mount src=%s,dst=/data %s-absent"
                            .formatted(volume, image));
            panal("service rm probe");
            assertRefused(created, "volume %s is still in Docker on %s:".formatted(volume, servers));
        });
    }

    private ProcessResult createService(String name, String options) {
        return panal(
                "service create -d --stop-signal KILL --name %s %s %s sleep 100000".formatted(name, options, image));
    }

    private void awaitTasks(String service, String text) {
        Eventually.untilAsserted(() -> assertThat(
                        panal("service ps --no-trunc --format {{.Node}}:{{.CurrentState}}:{{.Error}} " + service)
                                .requireSuccess())
                .contains(text));
    }

    private void awaitRows(String volume, String rows) {
        Eventually.awaitEqual("the rows", rows, () -> runOn("two", "xargs <" + PANAL_VOLUMES + volume + "/_data/rows"));
    }

    private static void assertRefused(ProcessResult ran, String... words) {
        assertThat(ran.err()).as(ran.line()).contains(words);
        assertThat(ran.status()).as(ran.line()).isNotZero();
    }

    @Test
    void aDatabaseKeepsItsRowsWhenCarriedToPanalBackToDockerAndAgain() throws IOException {
        String file = Files.writeString(place.storage().resolve("shop.yml"), STACK.formatted(image))
                .toString();
        Supplier<ProcessResult> deploy = () -> place.docker("one", "stack", "deploy", "-c", file, "shop");
        createDockerVolumes("one", "shop_db");
        createDockerVolumes("two", "shop_db");
        runOn("two", "docker run -d --name db --network none -v shop_db:/data " + image + " sleep 100000");
        String identity = "stat -c '%%i %%u %%a' %sshop_db/_data/{.,rows}";
        String before =
                runOn("two", "chown -R 70 " + DOCKER_VOLUMES + "shop_db/_data; " + identity.formatted(DOCKER_VOLUMES));
        awaitRefusal("shop_db", "one and two");

        assertRefused(deploy.get(), "`panal volume carry --node NODE shop_db`");
        assertThat(panal("volume carry --list shop_db").requireSuccess())
                .containsPattern("one +shop_db +Unused *\ntwo +shop_db +In use +db:/data");
        assertRefused(panal("volume carry shop_db"), "on one and two", "--node");
        assertRefused(panal("volume carry --node two shop_db"), "Docker's container db runs");
        runOn("two", "docker kill db; docker wait db");
        assertThat(panal("volume carry --node two shop_db").requireSuccess())
                .isEqualTo("Volume shop_db is now in Panal on two.");
        deploy.get().requireSuccess();
        awaitRows("shop_db", "two panal");
        assertThat(runOn("two", identity.formatted(PANAL_VOLUMES))).isEqualTo(before);
        assertRefused(place.runInside("two", "docker start db"), "no such file");
        assertThat(panal("volume carry --node two shop_db").requireSuccess()).contains("already");
        assertRefused(panal("volume carry --node one shop_db"), "Panal has volume shop_db on two");
        place.awaitStandby("one", "shop_db");

        assertRefused(panal("volume carry --back shop_db"), "runs with volume shop_db");
        panal("service scale -d shop_db=0").requireSuccess();
        Eventually.untilAsserted(() -> panal("volume carry --back shop_db").requireSuccess());
        assertThat(panal("volume ls").requireSuccess()).containsPattern("shop_db +No node");
        assertRefused(deploy.get(), "`panal volume carry --node NODE shop_db`");
        assertRefused(place.docker("two", "run", "-v", "shop_db:/data", image, "true"), "panal volume carry shop_db");
        Eventually.awaitEqual("the standby's files", "", () -> runOn("one", "ls " + PANAL_VOLUMES + ".incoming"));
        runOn("one", "test ! -e " + PANAL_VOLUMES + "shop_db");
        assertThat(panal("volume carry --back --node two shop_db").requireSuccess())
                .contains("already");
        runOn("two", "docker start db; docker exec db sh -c 'echo docker >>/data/rows'; docker rm -f db");

        panal("volume carry --node two shop_db").requireSuccess();
        deploy.get().requireSuccess();
        awaitRows("shop_db", "two panal docker panal");
        place.awaitStandby("one", "shop_db");
        panal("service rm shop_db").requireSuccess();
    }

    @Test
    void eachServerHasItsOwnVolumeOfAGlobalService() {
        createDockerVolumes("one", "logs");
        createDockerVolumes("two", "logs of-two");
        panal("volume carry --node one logs").requireSuccess();
        awaitRefusal("logs", "two");
        // Only the node knows this name.
        createService("named", "--mode global --mount src=of-{{.Node.Hostname}},dst=/data")
                .requireSuccess();
        awaitTasks("named", "`panal volume carry of-two`");
        runOn("two", "test ! -e " + PANAL_VOLUMES + "of-two");

        place.panal("two", "volume", "carry", "logs", "of-two").requireSuccess();
        awaitTasks("named", "two:Running");
        awaitRows("of-two", "two");
        createService("logs", "--mode global --mount src=logs,dst=/data").requireSuccess();
        panal("service rm named logs").requireSuccess();
    }

    @Test
    void aTaskThatIsScheduledLaterWaitsForTheCarry() {
        createDockerVolumes("two", "queue");
        awaitRefusal("queue", "two");
        createService("queue", "--constraint node.labels.open==yes --mount src=queue,dst=/data")
                .requireSuccess();
        panal("node update --label-add open=yes one").requireSuccess();
        awaitTasks("queue", "`panal volume carry --node two queue`");
        assertThat(panal("volume ls -q").requireSuccess()).doesNotContain("queue");

        panal("volume carry queue").requireSuccess();
        panal("node update --label-add open=yes two").requireSuccess();
        awaitTasks("queue", "two:Running");
        awaitRows("queue", "two");
        panal("service rm queue").requireSuccess();
    }

    @Test
    void aLabelLetsAVolumeBeginEmptyAndThenNeitherSideIsOverwritten() {
        createDockerVolumes("two", "cache");
        awaitRefusal("cache", "two");
        createService(
                        "cache",
                        "--constraint node.hostname==two --mount src=cache,dst=/data,volume-label=io.panal.volume.ignore-docker=true")
                .requireSuccess();
        awaitTasks("cache", "two:Running");
        panal("service rm cache").requireSuccess();
        runOn("two", "echo panal >>" + PANAL_VOLUMES + "cache/_data/rows");

        assertRefused(panal("volume carry cache"), "nothing is overwritten");
        Eventually.untilAsserted(() -> assertRefused(panal("volume carry --back cache"), "nothing is overwritten"));
        assertThat(runOn("two", "cat {%s,%s}cache/_data/rows".formatted(DOCKER_VOLUMES, PANAL_VOLUMES)))
                .isEqualTo("two\npanal");
    }

    @Test
    void anAnonymousVolumeGetsAName() {
        String name = runOn("two", """
                docker run --name forgotten --network none -v /data %s sh -c 'echo row >/data/rows'
                docker inspect -f '{{(index .Mounts 0).Name}}' forgotten""".formatted(image));
        assertThat(panal("volume carry --list").requireSuccess()).containsPattern(name + " +Unused +forgotten:/data");

        panal("volume carry --as found " + name).requireSuccess();
        assertThat(panal("volume carry --as found " + name).requireSuccess()).contains("already");
        assertRefused(panal("volume carry --as other " + name), "Docker has no files");
        assertRefused(panal("volume carry --as ../up " + name), "no name for a volume");
        assertThat(place.docker("two", "run", "--name", "reader", "-v", "found:/data", image, "cat", "/data/rows")
                        .requireSuccess())
                .isEqualTo("row");
        panal("volume carry --back --node two found").requireSuccess();
        assertThat(place.docker("two", "start", "reader").status()).isNotZero();
        runOn("two", "test ! -e " + PANAL_VOLUMES + "found/_data");
        assertThat(runOn("two", "docker volume prune -f >&2; cat " + DOCKER_VOLUMES + "found/_data/rows"))
                .isEqualTo("row");
    }

    @Test
    void aVolumeThatCannotBeRenamedIsLeftInPlace() {
        createDockerVolumes("two", "far bound");
        runOn("two", """
                docker volume create -o type=tmpfs -o device=tmpfs share
                docker run -d --name user --network none -v share:/share -v %1$sbound/_data:/data %3$s sleep 100000
                docker exec user touch /share/file
                mkdir -p %2$sfar; mount -t tmpfs tmpfs %2$sfar""".formatted(DOCKER_VOLUMES, PANAL_VOLUMES, image));

        assertRefused(
                panal("volume carry far bound absent"), "different file systems", "has it mounted", "has no files");
        assertThat(panal("volume carry --list").output()).contains("Warning: far on two", "Nothing to carry");
        createService("share", "--constraint node.hostname==two --mount src=share,dst=/data")
                .requireSuccess();
        awaitTasks("share", "two:Running");
        panal("service rm share").requireSuccess();
        runOn("two", "docker rm -f user; cat " + DOCKER_VOLUMES + "{far,bound}/_data/rows");
        assertRefused(panal("volume carry share"), "nothing to carry");
    }

    @Test
    void twoConcurrentCommandsCompleteACarryInterruptedByADaemonKill() throws Exception {
        String names = IntStream.range(0, 20).mapToObj(i -> "many" + i).collect(Collectors.joining(" "));
        createDockerVolumes("two", names);
        String killer = """
                daemon=$(grep -lx java /proc/[0-9]*/comm | cut -d/ -f3 | sort -n | head -1)
                touch /run/armed
                until [ -e %smany0/docker ]; do sleep 0.002; done
                kill -KILL $daemon""".formatted(PANAL_VOLUMES);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> killed = threads.submit(() -> runOn("two", killer));
            Eventually.untilAsserted(() -> runOn("two", "test -e /run/armed"));
            assertRefused(panal("volume carry --node two " + names), "could not carry");
            killed.get();
            awaitWorker();

            for (String side : List.of(PANAL_VOLUMES, DOCKER_VOLUMES)) {
                String line = "volume carry --node two " + (side.equals(DOCKER_VOLUMES) ? "--back " : "") + names;
                Future<ProcessResult> rival = threads.submit(() -> panal(line));
                String output =
                        panal(line).requireSuccess() + "\n" + rival.get().requireSuccess();
                assertThat(output.lines().filter(outputLine -> outputLine.contains("is now")))
                        .isNotEmpty()
                        .doesNotHaveDuplicates();
                assertThat(runOn("two", "cat " + side + "many*/_data/rows").lines())
                        .hasSize(20)
                        .containsOnly("two");
            }
        }
    }

    @Test
    void aHungOrStoppedDockerBlocksNoDeployment() throws Exception {
        createDockerVolumes("one", "late");
        runOn("one", "kill -STOP $(cat /run/docker.pid)");
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<ProcessResult> carry = threads.submit(() -> panal("volume carry --node one late"));
            createService("fresh", "--constraint node.hostname==one --mount src=fresh,dst=/data")
                    .requireSuccess();
            awaitTasks("fresh", "one:Running");
            assertRefused(carry.get(), "Docker does not respond");
        } finally {
            runOn("one", "kill -CONT $(cat /run/docker.pid)");
        }
        runOn("one", docker.script() + " stop");
        try {
            awaitRefusal("late", "one");
            panal("volume carry late").requireSuccess();
            assertRefused(panal("volume carry --back late"), "start it first");
        } finally {
            docker.start(place, "one");
        }
        runOn("one", "test ! -e " + DOCKER_VOLUMES + "late/_data");
        panal("volume carry --back --node self late").requireSuccess();
        assertThat(runOn("one", "cat " + DOCKER_VOLUMES + "late/_data/rows")).isEqualTo("one");
    }
}
