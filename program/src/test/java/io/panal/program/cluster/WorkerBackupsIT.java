package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a worker makes, checks, prunes and restores backups, and never has the key of their server; and
/// that a deployer restores from these servers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WorkerBackupsIT {
    /// Makes the keys, prints the host's, and runs Dropbear on the address `$0` with a home directory of its own.
    private static final String DROPBEAR = """
            ssh-keygen -q -t ed25519 -N '' -f key
            dropbearkey -t ed25519 -f host 2>/dev/null | grep ^ssh-
            mkdir -m 700 home home/.ssh
            cp key.pub home/.ssh/authorized_keys
            mount --bind home ~root
            exec dropbear -F -E -s -r host -P pid -p "$0:2222" 2>log
            """;
    /// Collects what the worker's processes and key files hold.
    private static final String WATCH =
            "touch /root/watching; while [ -e /root/watching ]; do cat /proc/[0-9]*/environ /run/panal/backups/*/* || :; sleep 0.1; done >/root/seen 2>/dev/null </dev/null &";

    private final MachineFixture place = MachineFixture.make();
    private final List<Process> servers = new ArrayList<>();
    private final Map<String, Server> serversByName = new HashMap<>();
    private ImageRegistry registry;

    @BeforeAll
    void createSwarm() throws IOException {
        place.create("one", "two");
        registry = ImageRegistry.start(place, "library/busybox");
        run("one", "docker swarm init --advertise-addr " + place.address("one"));
        run(
                "two",
                "docker swarm join --token %s %s:2377"
                        .formatted(run("one", "docker swarm join-token -q worker"), place.address("one")));
    }

    @AfterAll
    void remove() {
        servers.forEach(Process::destroy);
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        place.close();
    }

    private String run(String machine, String script) {
        return place.runInside(machine, "set -e\n" + script).requireSuccess();
    }

    /// A repository's settings, and a text that only their key has.
    private record Server(String settings, String key) {}

    private Process start(Path directory, String... words) throws IOException {
        servers.add(new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
        return servers.getLast();
    }

    private Server startS3() throws IOException {
        Process s3 = start(
                Path.of("."),
                "../setup/s3-server",
                place.storage().resolve("s3").toString(),
                place.host());
        String settings = Files.readString(Path.of(s3.inputReader().readLine()));
        return new Server(
                settings,
                settings.lines()
                        .filter(line -> line.startsWith("AWS_SECRET"))
                        .findFirst()
                        .orElseThrow());
    }

    private Server startSftp() throws IOException {
        Path directory = Files.createDirectory(place.storage().resolve("sftp"));
        String hostKey = start(directory, "unshare", "--mount", "sh", "-ec", DROPBEAR, place.host())
                .inputReader()
                .readLine();
        Eventually.untilAsserted(
                () -> assertThat(directory.resolve("log")).content().contains("Not backgrounding"));
        return new Server(
                """
                RESTIC_REPOSITORY=sftp://root@%s:2222/new/backups
                RESTIC_PASSWORD=a password that is long enough
                SFTP_HOST_KEY=%s
                SFTP_PRIVATE_KEY=%s
                """.formatted(
                                place.host(),
                                hostKey,
                                Base64.getEncoder().encodeToString(Files.readAllBytes(directory.resolve("key")))),
                "PRIVATE KEY-----");
    }

    /// Returns the server `s3` or `sftp`. The first call starts it, and creates the secret of that name.
    private Server server(String name) throws IOException {
        Server server = serversByName.get(name);
        if (server == null) {
            server = name.equals("s3") ? startS3() : startSftp();
            serversByName.put(name, server);
            Path file = Files.writeString(place.storage().resolve(name + ".env"), server.settings());
            place.docker("one", "secret", "create", name, file.toString()).requireSuccess();
        }
        return server;
    }

    /// The volume `STACK_sso_db` first belongs to the stack `STACK_sso`, and then to the deployer's `STACK`.
    @ParameterizedTest
    @ValueSource(strings = {"s3", "sftp"})
    void aDeployerRestoresOnlyTheSnapshotsOfItsStack(String name) throws IOException {
        Server _ = server(name);
        String volume = name + "_sso_db";
        String create = """
                 service create -q --name %1$s -l %2$s --constraint node.role==worker --stop-grace-period 0s --mount \
                src=%1$s,dst=/data,volume-label=%2$s,volume-label=io.panal.backup.to=%3$s busybox sleep 9999""";
        String stackLabel = "com.docker.stack.namespace=" + name;
        String inTask = "docker exec $(docker ps -qf name=^%s.1) sh -c ".formatted(volume);
        run("one", "panal" + create.formatted(volume, stackLabel + "_sso", name));
        run("two", inTask + "'echo theirs >/data/rows'");
        String foreign = run(
                "one",
                "panal volume backup %1$s >&2; panal volume snapshots %1$s | tail -1 | cut -c -8".formatted(volume));
        run("one", "panal service rm " + volume);
        Eventually.untilAsserted(
                () -> place.panal("one", "volume", "rm", volume).requireSuccess());
        Eventually.untilAsserted(() ->
                assertThat(place.panal("one", "volume", "ls").requireSuccess()).doesNotContain(volume));
        run(
                "one",
                "panal user add %1$s --deploy %1$s --backup-to %1$s --grant volume-labels >key.zip; panal context import %1$s key.zip"
                        .formatted(name));
        String deployer = "panal -c " + name;
        run("one", deployer + create.formatted(volume, stackLabel, name));
        run("two", inTask + "'echo ours >/data/rows'");
        run("one", deployer + " volume backup " + volume);
        run("two", inTask + "'echo lost >/data/rows'");

        run("one", deployer + " stack restore " + name);
        run("one", deployer + " volume restore --as %s_copy %s".formatted(name, volume));

        assertThat(run("two", inTask + "'cat /data/rows'")).isEqualTo("ours");
        String copyNode = run("one", deployer + " volume ls | awk '$1 == \"%s_copy\" {print $2}'".formatted(name));
        assertThat(run(copyNode, "cat $(docker volume inspect -f {{.Mountpoint}} %s_copy)/rows".formatted(name)))
                .isEqualTo("ours");
        assertThat(run("one", deployer + " volume snapshots " + volume))
                .doesNotContain(foreign)
                .hasLineCount(2);
        assertThat(run("one", "panal volume snapshots " + volume)).contains(foreign);
        Map.of(
                        volume + " " + foreign,
                        "has no snapshot " + foreign,
                        "--as %s_other %s %s".formatted(name, volume, foreign),
                        "has no snapshot " + foreign,
                        "--as other " + volume,
                        "Names in this stack begin with",
                        "--from %s %s".formatted(name, volume),
                        "only an administrator may name a repository")
                .forEach((words, reason) -> assertThat(place.runInside("one", deployer + " volume restore " + words)
                                .err())
                        .contains(reason));
        assertThat(run("one", "panal audit --user %1$s --stack %1$s".formatted(name)))
                .containsPattern("volume.restore +%s +ok".formatted(volume));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3", "sftp"})
    void aWorkerNeedsNoKey(String name) throws IOException {
        Server server = server(name);
        run("one", """
                panal service create -q --name %1$s --constraint node.role==worker --stop-grace-period 0s --mount \
                src=%1$s,dst=/data,volume-label=io.panal.backup.to=%1$s,volume-label=io.panal.backup.keep=last=1 busybox sleep 9999""".formatted(name));
        String inTask = "docker exec $(docker ps -qf name=^%s.1) sh -c ".formatted(name);
        run("two", WATCH);
        run("two", inTask + "'head -c 40000000 /dev/urandom >/data/rows'");
        run("one", "panal volume backup " + name);
        String checksum = run("two", inTask + "'head -c 30000000 /dev/urandom >/data/rows; md5sum /data/rows'");
        run("one", "panal volume backup %1$s; panal volume verify --command 'test -s /data/rows' %1$s".formatted(name));
        run("two", inTask + "'echo lost >/data/rows'");

        run("one", "panal volume restore " + name);

        Eventually.untilAsserted(() -> assertThat(
                        place.runInside("two", inTask + "'md5sum /data/rows'").out())
                .contains(checksum));
        assertThat(run("one", "panal volume snapshots " + name).lines())
                .as("a heading and one snapshot")
                .hasSize(2);
        assertThat(run("two", "rm /root/watching; tr '\\0' '\\n' </root/seen | sort -u"))
                .contains("RESTIC_PASSWORD=")
                .doesNotContain(server.key());
    }
}
