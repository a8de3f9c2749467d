package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that this release reads the data that previous releases have written.
///
/// Each release's data is recorded with `setup/record-release.sh`, which shows the data's content. If a test
/// fails, change the code: a release's data is never recorded again. The data of an unsupported release
/// stays, because an upgrade does not rewrite the log, the containers and the files that a swarm began with.
class PreviousReleaseTest {
    private static final Path RESOURCES = Path.of("src", "test", "resources");

    /// Shell commands that create a veth pair in the manager's network namespace. The worker later takes over the
    /// peer end.
    private static final String MANAGER_NETWORK_SETUP =
            "ip link add cable type veth peer name end && ip link set cable up"
                    + " && ip address add 10.254.254.1/24 dev cable";

    private static final String WORKER_NETWORK_SETUP =
            "%s ip link set end netns $$ && ip link set end up && ip address add 10.254.254.2/24 dev end";

    @TempDir
    private Path place;

    static List<String> releases() throws IOException {
        try (Stream<Path> files = Files.list(RESOURCES)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("data-of-"))
                    .map(name -> name.replaceAll("data-of-|\\.tar\\.xz", ""))
                    .sorted()
                    .toList();
        }
    }

    /// Verifies that every field that a previous release stored still has the same name and type. Deserialization
    /// skips unknown fields, so a renamed field would be lost silently.
    @ParameterizedTest(name = "of {0}")
    @MethodSource("releases")
    void everyStoredFieldKeepsItsNameAndType(String release) throws Exception {
        extract(release, place, "forms.txt");
        Set<String> lost = new TreeSet<>(Files.readAllLines(place.resolve("forms.txt")));
        assertThat(lost).isNotEmpty();

        lost.removeAll(StoredForms.all());
        // This field only recorded which worker may read the snapshots of release 0.1.0.
        lost.removeIf(field -> field.contains("<Volume>.Backups.Disclosure"));
        // Only a leader of release 0.2.0 read these flags, and nothing stores them.
        lost.removeIf(field -> field.contains("<Hello>.Keeps"));

        assertThat(lost).as("written by %s, and no longer read", release).isEmpty();
    }

    @ParameterizedTest(name = "of {0}")
    @MethodSource("releases")
    void aSwarmOfAPreviousReleaseIsRestoredUnchanged(String release) throws Exception {
        try (var manager = start(release, "manager", MANAGER_NETWORK_SETUP)) {
            await(manager, () -> runCli(manager, "service ls"), "web");
            try (var worker = start(
                    release,
                    "worker",
                    WORKER_NETWORK_SETUP.formatted(String.join(" ", manager.networkNamespacePrefix())))) {
                try {
                    assertObjects(manager);
                    assertContainers(worker);
                    // The worker connects with its certificate, and starts a task with secret, config and volume.
                    await(worker, () -> runCli(manager, "service logs --raw web"), "hiddena=1start start");
                    assertThat(runCli(manager, "service update --detach --no-resolve-image --label-add a=b web"))
                            .isEqualTo("web\n");
                } finally {
                    // Simulates a host shutdown, so that the worker stops all containers.
                    Files.createFile(place.resolve("worker/run/host-stopping"));
                    worker.signal("TERM");
                    var _ = worker.awaitExitCode();
                }
            }
        }
    }

    private static void assertObjects(DaemonProcess manager) {
        assertThat(runCli(manager, "service ls --format {{.Name}},{{.Mode}},{{.Ports}}"))
                .contains("each,global", "once,replicated job", "web,replicated,*:8080->80/tcp");
        assertThat(
                        runCli(
                                manager,
                                "service inspect web -f {{.Spec.Labels}}{{.Spec.TaskTemplate.ContainerSpec.Env}}{{.PreviousSpec.Name}}"))
                .isEqualTo("map[team:blue][A=1]web\n");
        assertThat(runCli(manager, "network inspect inner -f {{.IPAM.Config}}")).contains("10.30.0.0/24");
        assertThat(runCli(manager, "node inspect self -f {{.Spec.Labels}}")).isEqualTo("map[rack:7]\n");
        assertThat(runCli(manager, "volume ls")).contains("pinned");
    }

    private static void assertContainers(DaemonProcess worker) throws Exception {
        await(worker, () -> runCli(worker, "version"), "Server");
        assertThat(worker.get("/volumes/notes")).contains("\"team\":\"red\"");
        assertThat(worker.get("/networks/own")).contains("\"team\":\"red\"", "10.31.0.0/24");
        assertThat(worker.get("/containers/ended/json")).contains("\"ExitCode\":3", "\"Memory\":67108864");
        assertThat(worker.send("POST", "/containers/ended/start", "")).startsWith("HTTP/1.1 204");
        assertThat(worker.send("POST", "/containers/ended/wait", "")).contains("\"StatusCode\":3");
        assertThat(worker.get("/containers/ended/logs?stdout=1"))
                .contains("2 image written noted", "2 image written written noted noted");
        await(worker, () -> worker.get("/containers/always/json"), "\"Running\":true");
        assertThat(worker.get("/containers/always/json"))
                .contains("\"IPAddress\":\"10.31.0.9\"", "\"HostPort\":\"8081\"");
    }

    private static String runCli(DaemonProcess daemon, String words) {
        return daemon.runCli(daemon.socket(), words.split(" "));
    }

    private static void await(DaemonProcess daemon, Supplier<String> response, String part) throws Exception {
        boolean _ = DaemonProcess.awaitCondition(() -> response.get().contains(part));
        assertThat(response.get()).as(daemon.readLog()).contains(part);
    }

    /// Starts a daemon on the data that a release recorded for the role. Container records contain the daemon's
    /// paths, so the data is mounted at the original location.
    private DaemonProcess start(String release, String role, String network) throws Exception {
        extract(release, place, role);
        String script = "%s && mount --bind %s /mnt && exec \"$@\"".formatted(network, place.resolve(role));
        return new DaemonProcess(
                place.resolve(role),
                Map.of(),
                List.of("sh", "-c", script, "sh"),
                List.of("--data-root", "/mnt/data", "--exec-root", "/mnt/run"));
    }

    /// Extracts the swarm state of a release's manager into the data root `place/data`.
    static void unpack(String release, Path place) throws IOException, InterruptedException {
        extract(release, place, "--strip-components=1", "manager/data/swarm");
    }

    private static void extract(String release, Path into, String... what) throws IOException, InterruptedException {
        Path archive = RESOURCES.resolve("data-of-%s.tar.xz".formatted(release));
        List<String> words = new ArrayList<>(
                List.of("tar", "--xattrs", "--xattrs-include=*", "-C", into.toString(), "-xJf", archive.toString()));
        words.addAll(List.of(what));
        assertThat(new ProcessBuilder(words).inheritIO().start().waitFor()).isZero();
    }
}
