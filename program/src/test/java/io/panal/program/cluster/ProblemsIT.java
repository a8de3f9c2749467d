package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that health reporting finds subtle failures. Each failure must be reported with the cause, and must
/// disappear with the printed remedy.
///
/// The managers are `one` (the leader), `two` and `three`; the worker `small` has 1 GB of memory.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProblemsIT {
    private static final String SLEEP = "exec sleep 9999";
    private static final String IS_LOOP = "findmnt -no SOURCE -T /var/lib/panal | grep -q ^/dev/loop && ";
    private static final String DAEMON = "$(pgrep -f '^[^ ]*java .*Main daemon')";

    /// A script that suspends the daemon's `manager` thread until the script's process exits, using ptrace(2) with
    /// `PTRACE_SEIZE` and `PTRACE_INTERRUPT`.
    private static final String SUSPEND_MANAGER_THREAD = """
            thread=$(grep -lx manager /proc/%s/task/*/comm | cut -d/ -f5)
            setsid python3 -c "import ctypes, signal; [ctypes.CDLL(None).ptrace(r, $thread, 0, 0) for r in (0x4206, 0x4207)]; signal.pause()" >/dev/null 2>&1 &
            """.formatted(DAEMON);

    /// A script that moves the machine's interface into a masquerading gateway. The format arguments are the
    /// machine's address and the host's address.
    private static final String NAT = """
            set -e; ip netns add gateway; ip link set eth0 netns gateway
            ip link add eth0 type veth peer name inner netns gateway
            ip address add 172.31.9.2/24 dev eth0; ip link set eth0 up
            ip netns exec gateway sh -ec 'ip address add 172.31.9.1/24 dev inner; ip address add %s/24 dev eth0; ip link set inner up; ip link set eth0 up
                ip route add default via %s; echo 1 >/proc/sys/net/ipv4/ip_forward
                nft "table ip nat { chain out { type nat hook postrouting priority 100; oifname eth0 masquerade; }; chain in { type nat hook prerouting priority -100; }; }"'
            ip route add default via 172.31.9.1
            """;

    /// A script that starts a DNS server that responds to every query with NXDOMAIN. The format argument is the
    /// listen address.
    private static final String NXDOMAIN_SERVER = """
            setsid perl -MIO::Socket -e '$s = IO::Socket::INET->new(LocalAddr => "%s:53", Proto => "udp");
                while ($s->recv($q, 512)) { substr($q, 2, 2) = pack("n", 0x8183); $s->send($q) }' >/dev/null 2>&1 &
            """;

    private static final String SPIN = "for n in $(seq $((3 * $(nproc)))); do while :; do :; done & done; ";

    private final MachineFixture place = MachineFixture.make();
    private ImageRegistry registry;

    /// A fault to inject, with the expected problem report and the remedy.
    ///
    /// @param expectedProblem the text that `doctor` on `two` must print; no node other than the node in this text
    ///     may be blamed
    /// @param remedy the callback that checks the fault's effects and repairs the fault, given the first command
    ///     of the printed remedy
    private record FaultCase(String expectedProblem, Runnable fault, Consumer<String> remedy) {
        @Override
        public String toString() {
            return expectedProblem;
        }
    }

    @BeforeAll
    void join() throws IOException {
        place.create("one", "two");
        place.create("--disk-size=512m", "three");
        place.create("--memory=1g", "small");
        registry = ImageRegistry.start(place, "busybox");
        run("one", "docker swarm init");
        join("two", "manager");
        join("three", "manager");
        join("small", "worker");
    }

    @AfterAll
    void tearDown() {
        try (place) {
            Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        }
    }

    Stream<FaultCase> rows() {
        return Stream.of(
                new FaultCase(
                        "runtime: node small: containerd does not respond",
                        () -> run("small", "pkill -STOP -x containerd"),
                        this::repairContainerd),
                new FaultCase(
                        "leader: node one: a turn of the leader takes more than",
                        () -> run("one", SUSPEND_MANAGER_THREAD),
                        _ -> {
                            run(
                                    "one",
                                    "grep -q 'work is late worker=manager' /var/log/panal.log; found=$?; pkill python3; exit $found");
                        }),
                new FaultCase(
                        "memory: node small: out of memory: the kernel has killed",
                        () -> createOnSmallWorker(
                                "hog",
                                "for n in $(seq 20); do dd if=/dev/zero bs=48M count=1 | sleep 9999 & done; " + SLEEP),
                        this::repairMemoryShortage),
                new FaultCase(
                        "processes: node small: processes have run out",
                        this::useUpProcesses,
                        command -> run("one", command + " -d")),
                new FaultCase(
                        "runtime: node small: the shim of container held.1",
                        () -> suspendShim("held"),
                        command -> run("small", command)),
                new FaultCase(
                        "runtime: node small: the shim of container dead.1",
                        () -> run("small", "kill -9 " + suspendShim("dead")),
                        _ -> Eventually.untilAsserted(() -> assertThat(panalOutput("one", "service ps dead"))
                                .contains("Failed", "Running"))),
                new FaultCase(
                        "disk: node three: the disk of /var/lib/panal is full",
                        () -> place.runInside("three", "cat /dev/zero >/var/lib/panal/ballast"),
                        this::repairFullDisk),
                new FaultCase("disk: node three: the disk of /var/lib/panal is frozen", this::freezeDisk, command -> {
                    ProcessResult local =
                            MachineFixture.runCliInProcess(place.clientEnvironment("three"), List.of("doctor"));
                    assertThat(local.output()).contains("is frozen").doesNotContain("does not have a leader");
                    run("three", command);
                }),
                new FaultCase(
                        "processes: node small: tasks wait for CPU time", this::starveTasks, this::repairCpuStarvation),
                new FaultCase(
                        "networks: node small: tasks cannot resolve outside names: no response comes from the DNS server 127.0.0.9",
                        this::silenceDnsServer,
                        file -> run(
                                "small",
                                NXDOMAIN_SERVER.formatted("127.0.0.10") + "echo nameserver 127.0.0.10 >" + file)),
                new FaultCase("peers: node small: it is behind NAT", this::joinBehindNat, this::repairNat));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void aFaultIsReportedAndClearedByThePrintedRemedy(FaultCase row) {
        awaitHealth();
        String daemon = run("small", "echo " + DAEMON);

        row.fault().run();
        Stopwatch sinceFault = Stopwatch.start();
        String doctorOutput = Eventually.awaitMatch(
                row.expectedProblem(), () -> doctor("two"), text -> text.contains(row.expectedProblem()));
        Duration detectionTime = sinceFault.elapsed();
        String node = row.expectedProblem().split(":", 3)[1];
        // A busy host may delay any daemon's turn, and is then named as the cause.
        assertThat(doctorOutput
                        .lines()
                        .filter(line -> !line.matches(".*which it shares with others.*\\(critical.*"))
                        .filter(line -> line.matches("WRONG +\\w+: node .*") && !line.contains("takes more than")))
                .allMatch(line -> line.contains(node));
        assertThat(doctorOutput).doesNotContain("--force");

        row.remedy()
                .accept(doctorOutput.substring(doctorOutput.indexOf(row.expectedProblem()))
                        .split("`", 3)[1]);
        Stopwatch sinceRepair = Stopwatch.start();
        awaitHealth();
        System.out.printf(
                "named after %d s, gone after %d s: %s%n",
                detectionTime.toSeconds(), sinceRepair.elapsed().toSeconds(), row);
        assertThat(run("small", "echo " + DAEMON)).as("the daemon has survived").isEqualTo(daemon);
    }

    @AfterEach
    void removeServices() {
        place.runInside("three", IS_LOOP + "fsfreeze --unfreeze /var/lib/panal");
        panalOutput("one", "service ls -q").lines().forEach(id -> panalOutput("one", "service rm " + id));
    }

    private void repairContainerd(String command) {
        assertThat(doctor("small")).contains("WRONG  runtime: node small: containerd does not respond");
        assertThat(get("small", "/healthz")).contains("HTTP/1.1 503", "containerd does not respond");
        assertThat(get("one", "/healthz")).contains("HTTP/1.1 200", "node small: containerd does not respond");
        assertThat(get("one", "/metrics"))
                .contains("panal_problem_since_seconds{follows=\"\",kind=\"runtime\",object=\"node/small\"");
        create("spread", "--replicas=4", SLEEP);
        assertThat(panalOutput("one", "service ps spread --format {{.Node}}").lines())
                .hasSize(4)
                .doesNotContain("small", "");
        assertThat(panalOutput("one", "service why spread"))
                .contains("Problem: node small: containerd does not respond");
        run("small", command);
    }

    @Test
    void theOomKillerPrefersTasksToTheDaemon() {
        assumeTrue(
                Commands.run("sh", "-c", "echo -500 >/proc/self/oom_score_adj").isSuccess(),
                "this host withholds CAP_SYS_RESOURCE, so no daemon can protect itself from the OOM killer");
        createOnSmallWorker("plain", SLEEP);

        String scores = "cat /proc/%s/oom_score_adj /proc/$(pgrep -n -x sleep)/oom_score_adj".formatted(DAEMON);
        Eventually.untilAsserted(() -> assertThat(run("small", scores)).isEqualTo("-500\n0"));
    }

    private void repairMemoryShortage(String command) {
        create("greedy", "--limit-memory=8m --restart-condition=none", "exec dd if=/dev/zero of=/dev/null bs=99M");
        Eventually.untilAsserted(
                () -> assertThat(panalOutput("one", "service ps greedy")).contains("out of memory"));
        panalOutput("one", "service rm greedy");
        run("one", command + " -d");
        Eventually.untilAsserted(() -> assertThat(panalOutput("one", "service ps --no-trunc hog"))
                .contains("killed after its grace period (1s)"));
    }

    private void useUpProcesses() {
        limitProcesses("700");
        Eventually.untilAsserted(
                () -> run("small", "test $(cat /sys/fs/cgroup/{pids/,}panal/pids.max 2>/dev/null) -lt 700"));
        createOnSmallWorker("forks", "sh -c 'while :; do sleep 9999 & done'; " + SLEEP);
    }

    /// Sets the PID limit of the machine `small`. Runs on the host, because the machine may be unable to start a
    /// shell.
    private void limitProcesses(String limit) {
        Commands.run(
                        "bash",
                        "-c",
                        "for f in /sys/fs/cgroup/{pids/,}%s/small/pids.max; do [ ! -e $f ] || echo %s >$f; done"
                                .formatted(place.key(), limit))
                .requireSuccess();
    }

    /// Verifies that a service's container is removed even when no PID is left to start runc. The PID limit drops
    /// so suddenly that the daemon has no reserve.
    @Test
    void aServiceIsRemovedAlsoIfRuncCannotStart() {
        createOnSmallWorker("last", "for n in $(seq 300); do sleep 9999 & done; echo full; " + SLEEP);
        Eventually.untilAsserted(
                () -> assertThat(panalOutput("one", "service logs last")).contains("full"));
        try {
            limitProcesses("$(cat ${f%max}current)");

            panalOutput("one", "service rm last");

            Eventually.awaitEqual(
                    "its containers",
                    "",
                    () -> place.docker("small", "ps", "-q", "-f", "name=last").requireSuccess());
        } finally {
            limitProcesses("4000");
        }
    }

    /// Creates a service on `small`, and suspends the containerd shim of the service's healthy container.
    ///
    /// @return the PID of the container's process
    private String suspendShim(String service) {
        create(
                service,
                "--constraint=node.hostname==small --health-cmd=true --health-interval=2s --restart-delay=1s",
                SLEEP);
        String container = Eventually.awaitMatch(
                "a healthy task",
                () -> run("small", "docker ps -q --filter health=healthy --filter name=" + service),
                id -> !id.isEmpty());
        String process = run("small", "docker inspect -f {{.State.Pid}} " + container);
        run("small", "kill -STOP $(ps -o ppid= %s)".formatted(process));
        return process;
    }

    private void repairFullDisk(String command) {
        Eventually.untilAsserted(() -> assertThat(doctor("one"))
                .contains("manager three runs, but does not vote: the disk of")
                .doesNotContain("firewalls"));
        assertThat(doctor("three")).contains("is full").doesNotContain("force-new-cluster", "ok     quorum");
        assertThat(run("three", command)).contains("ballast");
        run("three", "rm /var/lib/panal/ballast");
    }

    /// Freezes the data disk of `three`, and creates tasks on that node. The new tasks block more daemon threads
    /// than a small host has CPUs.
    private void freezeDisk() {
        run("three", IS_LOOP + "fsfreeze --freeze /var/lib/panal");
        create("late", "--constraint=node.hostname==three --replicas=4", SLEEP);
    }

    private void starveTasks() {
        createOnSmallWorker("spin", SPIN + SLEEP);
    }

    private void repairCpuStarvation(String command) {
        assertThat(command).matches("docker service update --limit-cpu [0-9.]+ spin");
        if (Commands.run("cat", "/proc/pressure/cpu").isSuccess()) {
            assertThat(get("small", "/metrics")).contains("panal_pressure_waiting_seconds_total{resource=\"cpu\"}");
        }
        run("one", command + " -d");
    }

    private void silenceDnsServer() {
        run(
                "small",
                NXDOMAIN_SERVER.formatted("127.0.0.9")
                        + "echo $! >/run/names.pid; echo nameserver 127.0.0.9 >/etc/resolv.conf");
        createOnSmallWorker("asks", "until nslookup example.org 2>&1 | grep NXDOMAIN; do sleep 1; done; " + SLEEP);
        Eventually.untilAsserted(
                () -> assertThat(panalOutput("one", "service logs asks")).contains("NXDOMAIN"));
        run("small", "kill -STOP $(cat /run/names.pid)");
    }

    /// Verifies that task problems that only the node can detect are reported and cleared: a full disk, a wrong
    /// port, CPU throttling and a failing health check. The faults run concurrently, because each takes half a
    /// minute.
    @Test
    void taskProblemsDetectedByANodeAreReportedAndCleared() {
        String small = "--constraint=node.hostname==small ";
        run("small", "mkdir -p /mnt/disk; mount -t tmpfs -o size=1m disk /mnt/disk");
        create("fills", small + "--mount=type=bind,src=/mnt/disk,dst=/d", "cat /dev/zero >/d/ballast; " + SLEEP);
        create("deaf", small + "--publish=8081:80", "exec httpd -f -p 81");
        create("tight", small + "--limit-cpu=0.02", "httpd; while :; do :; done");
        create("warms", small + "--health-cmd=/ready --health-start-period=1h --health-interval=2s", SLEEP);

        Eventually.untilAsserted(() -> assertThat(doctor("two"))
                .contains(
                        "WRONG  volumes: node small: the disk of /mnt/disk, to which a container may write, is 100 % full",
                        "WRONG  services: service deaf: on small, task deaf.1 listens on 81, not on the target port 80",
                        "WRONG  services: service tight: on small, a task waits for CPU time at its own limit",
                        "`docker service update --limit-cpu 1 tight`")
                .containsPattern(
                        "service warms: a task is not ready on small: its health check fails: .*/ready: not found"));
        assertThat(panalOutput("one", "service why warms")).contains("warms.1: starting, its health check fails");

        run("small", "rm /mnt/disk/ballast; mount -o remount,ro /mnt/disk");
        Eventually.untilAsserted(() -> assertThat(doctor("two")).contains("has become read-only"));
        run("small", "mount -o remount,rw /mnt/disk; docker exec $(docker ps -qf name=deaf) httpd");
        run("one", "docker service update -d --limit-cpu 1 tight; docker service update -d --health-cmd true warms");
        awaitHealth();
    }

    private void joinBehindNat() {
        run("small", "docker swarm leave");
        run("one", "docker node rm small");
        run("small", NAT.formatted(place.address("small"), place.host()));
        // The peers probe the private address that the node advertises. This route keeps their packets on the
        // machines' bridge, where nothing responds; the default route would send them into the host's own network.
        Stream.of("one", "two", "three").forEach(peer -> run(peer, "ip route replace 172.31.9.2 dev eth0"));
        join("small", "worker");
    }

    private void repairNat(String command) {
        assertThat(panalOutput("one", "network doctor")).contains("behind NAT");
        run(
                "small",
                "ip netns exec gateway nft 'add rule nat in iifname eth0 meta l4proto { tcp, udp } th dport { 4789, 7946 } dnat to 172.31.9.2'");
        run(
                "small",
                command.replace("<token>", panalOutput("one", "swarm join-token -q worker"))
                        .replace("<manager>", place.address("one")));
        create("web", "--constraint=node.hostname==small --publish=8080:80", "echo here >/index.html; exec httpd -f");
        Eventually.awaitEqual(
                "the mesh",
                "here",
                () -> place.runInside("one", "curl -s -m 2 127.0.0.1:8080")
                        .out()
                        .strip());
    }

    @Test
    void aGlobalServiceWithoutANodeIsNotDeployed() {
        String file =
                "services: {all: {image: '%s', deploy: {mode: global, placement: {constraints: [node.labels.gpu==yes]}}}}"
                        .formatted(registry.image("busybox"));

        ProcessResult deployment = place.runInside("one", "echo \"%s\" | panal stack deploy -c - none".formatted(file));

        assertThatThrownBy(deployment::requireSuccess)
                .hasMessageContainingAll("no node suits it", "node one does not meet node.labels.gpu==yes");
    }

    private void awaitHealth() {
        Eventually.untilAsserted(
                () -> assertThat(doctor("two")).contains("ok     services").doesNotContain("WRONG"));
    }

    /// Returns the output of `panal doctor` for a machine, without the installation checks, which would describe
    /// the test host.
    private String doctor(String machine) {
        var settings = machine.equals("small") ? place.clientEnvironment(machine) : place.tlsEnvironment(machine);
        return MachineFixture.runCliInProcess(settings, List.of("doctor")).output();
    }

    private String get(String machine, String path) {
        return run(machine, "curl -si --unix-socket /run/docker.sock http://x" + path);
    }

    private void createOnSmallWorker(String name, String script) {
        create(name, "--constraint=node.hostname==small", script);
    }

    private void create(String name, String options, String script) {
        String words = "service create -d --stop-grace-period=1s --name=%s %s %s sh -c"
                .formatted(name, options, registry.image("busybox"));
        place.docker(
                        "one",
                        Stream.concat(Stream.of(words.split(" ")), Stream.of(script))
                                .toArray(String[]::new))
                .requireSuccess();
    }

    private void join(String machine, String role) {
        run(machine, panalOutput("one", "swarm join-token " + role).replaceFirst("(?s).*panal ", "panal "));
    }

    private String run(String machine, String script) {
        return place.runInside(machine, script).requireSuccess();
    }

    private String panalOutput(String machine, String words) {
        return place.panal(machine, words.split(" ")).output().strip();
    }
}
