package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests what `panal stack deploy` uploads for a build, and that a failed upload leaves the old release serving.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ContextUploadIT {
    private static final String MACHINE = "one";
    private static final String CONTEXTS = "/var/lib/panal/build-contexts";
    /// A size that exceeds the sockets' buffers, so that the client still sends while the relay holds.
    private static final int LARGE_BYTES = 30_000_000;
    /// A size above that of a deployment's requests, and below that of the file `data`.
    private static final int REQUESTS_BYTES_MAX = 100_000;
    private static final String COMPOSE_FILE = """
            services:
              web: &web
                build: .
                command: httpd -f -p 8000 -h /www
                networks: [host]
                stop_grace_period: 0s
                deploy: {update_config: {monitor: 1ms}}
              %s
            networks: {host: {external: true}}
            """;

    private final MachineFixture place = MachineFixture.make();
    private final Random random = new Random(1);
    private ImageRegistry registry;
    private UploadRelay relay;
    private Path project;

    @BeforeAll
    void createSwarm() throws IOException {
        place.create("--disk-size=1g", MACHINE);
        registry = ImageRegistry.start(place, "busybox");
        runInside("docker swarm init");
    }

    @AfterAll
    void removeSwarm() throws Exception {
        try (place) {
            registry.close();
        }
    }

    @BeforeEach
    void deployFirstRelease(@TempDir Path directory) throws IOException {
        project = directory;
        relay = new UploadRelay(place.socket(MACHINE));
        write("compose.yaml", COMPOSE_FILE.formatted(""));
        write("Dockerfile", "FROM %s\nCOPY . /www\n".formatted(registry.image("busybox")));
        write(".dockerignore", ".dockerignore\nDockerfile\ncompose.yaml\n*.log\n");
        write("page", "first");
        writeRandom("data", 1_000_000);
        deploy().requireSuccess();
        assertThat(relay.takeUploadedBytes()).isGreaterThan(1_000_000);
    }

    @AfterEach
    void closeRelay() throws IOException {
        relay.close();
    }

    @Test
    void onlyNewContentsAreUploaded() throws IOException {
        String tasks = listTasks();
        write("ignored.log", "private");
        runInProject("touch data");
        assertThat(deploy().requireSuccess()).contains("Uploaded 0B of");
        assertThat(listTasks()).isEqualTo(tasks);

        runInProject("cp -p page old.log; printf again >page; touch -r old.log page; mkdir deep; mv data deep/moved;"
                + "chmod 751 deep/*; ln -s page link; touch empty");
        assertThat(deploy().requireSuccess()).contains("Uploaded 5B of");
        assertImageHasProject();

        runInProject("rm empty; ln -sfn deep link; cp deep/* copy; rm -r deep; echo file >deep; chmod 600 page");
        deploy().requireSuccess();
        assertImageHasProject();
        assertThat(relay.takeUploadedBytes()).isLessThan(REQUESTS_BYTES_MAX);
    }

    @Test
    void twoServicesWithOneContextUploadItOnce() throws IOException {
        write("compose.yaml", COMPOSE_FILE.formatted("worker: {<<: *web, command: sleep 1000}"));
        writeRandom("data", 1_000_000);

        assertThat(deploy().requireSuccess()).contains("2 services");

        assertThat(relay.takeUploadedBytes()).isBetween(1_000_000L, 1_000_000L + REQUESTS_BYTES_MAX);
    }

    @Test
    void aContextThatChangesDuringItsUploadIsNotDeployed() throws Exception {
        String tasks = listTasks();
        prepareLargeRelease();
        relay.holdAfter(1_000_000);
        Future<ProcessResult> deployment = startDeployment();

        runInProject("printf x | dd of=data conv=notrunc");
        relay.resume();

        assertRefused(deployment.get(), "data changed while the build context was being uploaded");
        assertFirstReleaseServes(tasks);
    }

    @Test
    void aKilledClientLeavesNothingBehind() throws Exception {
        String tasks = listTasks();
        prepareLargeRelease();
        relay.holdAfter(10_000_000);
        Process client = new ProcessBuilder(launch(deployCommand(relay.host()))).start();
        try {
            relay.awaitHeld();
            Eventually.untilAsserted(() -> assertThat(measureContexts()).isGreaterThan(9_000_000));
        } finally {
            client.destroyForcibly().waitFor();
        }
        relay.resume();

        assertFirstReleaseServes(tasks);
        deploy().requireSuccess();
        assertImageHasProject();
    }

    @Test
    void aFullDiskIsReportedBeforeAndDuringTheUpload() throws Exception {
        String tasks = listTasks();
        prepareLargeRelease();
        relay.holdAfter(10_000_000);
        Future<ProcessResult> deployment = startDeployment();
        try {
            runInside("cd /var/lib/panal; fallocate -l $(($(stat -f -c '%f * %S' .) - 22000000)) ballast");
            relay.resume();

            assertRefused(deployment.get(), "the server's disk is full");
            assertRefused(deploy(), "the server's disk is too full for the build context");
            assertFirstReleaseServes(tasks);
        } finally {
            runInside("rm /var/lib/panal/ballast");
        }
        deploy().requireSuccess();
        assertImageHasProject();
    }

    @Test
    void aDeploymentIsCorrectAlthoughAnotherReplacesItsStoredContext(@TempDir Path copy) throws Exception {
        write("page", "second");
        runInProject("cp -a . %1$s; cd %1$s; echo other >data; echo other >page".formatted(copy));
        relay.holdBefore("/build?");
        Future<ProcessResult> deployment = startDeployment();

        MachineFixture.runCliInProcess(
                        Map.of("DOCKER_HOST", "unix://" + place.socket(MACHINE)),
                        List.of("stack", "deploy", "-f", copy + "/compose.yaml", "shop"))
                .requireSuccess();
        relay.resume();

        assertThat(deployment.get().requireSuccess()).contains("Uploaded 1MB of");
        assertImageHasProject();
    }

    @Test
    void aDaemonWithoutStoredContextsGetsAnArchive() throws IOException {
        relay.replace("/build/context", "/build/unknown");
        write("page", "second");

        deploy().requireSuccess();

        assertThat(relay.takeUploadedBytes()).isGreaterThan(1_000_000);
        assertImageHasProject();
    }

    @Test
    void aClientWithoutOpenSslUploadsWithChaCha(@TempDir Path libraries) throws IOException {
        Files.createFile(libraries.resolve("libcrypto.so.3"));
        writeRandom("data", 2_200_000);
        Map<String, String> environment = new HashMap<>(place.tlsEnvironment(MACHINE));
        environment.put("LD_LIBRARY_PATH", libraries.toString());
        environment.put("JDK_JAVA_OPTIONS", "-Djavax.net.debug=ssl");

        ProcessResult result = Commands.run(environment, launch(deployCommand(environment.get("DOCKER_HOST"))));

        result.requireSuccess();
        assertThat(result.err()).containsPattern("\"cipher suite\" *: \"TLS_CHACHA20");
        assertImageHasProject();
        place.docker(MACHINE, "builder", "prune", "-f").requireSuccess();
    }

    @Test
    void aContextGoesWithAPruneAndWithItsStack() {
        place.docker(MACHINE, "builder", "prune", "-f").requireSuccess();
        assertThat(runInside("ls " + CONTEXTS)).isEmpty();
        assertThat(deploy().requireSuccess()).contains("Uploaded 1MB of");

        place.panal(MACHINE, "stack", "rm", "shop").requireSuccess();

        Eventually.untilAsserted(() -> assertThat(runInside("ls " + CONTEXTS)).isEmpty());
    }

    private void prepareLargeRelease() throws IOException {
        write("page", "second");
        writeRandom("data", LARGE_BYTES);
    }

    private static void assertRefused(ProcessResult result, String reason) {
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("the stack is unchanged", reason);
    }

    /// Asserts that the same tasks serve the first page, and that the failed upload takes no space.
    private void assertFirstReleaseServes(String tasks) {
        Eventually.untilAsserted(() -> assertThat(measureContexts()).isLessThan(2_000_000));
        assertThat(listTasks()).isEqualTo(tasks);
        assertThat(runInProject("exec 3<>/dev/tcp/%s/8000; printf 'GET /page HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3"
                        .formatted(place.address(MACHINE))))
                .endsWith("first");
    }

    /// Asserts that the task has the project's files, with their modes, link targets and contents.
    private void assertImageHasProject() {
        String describe = "for f in $(find * %s); do stat -c '%%n %%f' $f; readlink $f || [ -d $f ] || md5sum $f; done";
        String inImage = place.docker(MACHINE, "exec", "-w", "/www", "shop_web.1", "sh", "-c", describe.formatted(""))
                .requireSuccess();
        String inProject = runInProject(describe.formatted("! -name Dockerfile ! -name '*.yaml' ! -name '*.log'"));
        assertThat(inImage.lines())
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(inProject.lines().toList());
    }

    private long measureContexts() {
        return Long.parseLong(runInside("du -sb %s | cut -f1".formatted(CONTEXTS)));
    }

    private String listTasks() {
        return place.panal(MACHINE, "service", "ps", "-q", "-f", "desired-state=running", "shop_web")
                .requireSuccess();
    }

    /// Starts a deployment, and returns when the relay holds it.
    private Future<ProcessResult> startDeployment() throws InterruptedException {
        var deployment = new FutureTask<>(this::deploy);
        Thread.ofPlatform().daemon().start(deployment);
        relay.awaitHeld();
        return deployment;
    }

    private ProcessResult deploy() {
        return MachineFixture.runCliInProcess(Map.of(), deployCommand(relay.host()));
    }

    private List<String> deployCommand(String host) {
        return List.of("-H", host, "stack", "deploy", "--prune", "-f", project + "/compose.yaml", "shop");
    }

    private List<String> launch(List<String> words) {
        return Stream.concat(Stream.of(place.launcher().toString()), words.stream())
                .toList();
    }

    private String runInside(String script) {
        return place.runInside(MACHINE, script).requireSuccess();
    }

    private String runInProject(String script) {
        return Commands.run(Map.of(), List.of("bash", "-ec", "cd " + project + "; " + script))
                .requireSuccess();
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(project.resolve(name), text);
    }

    private void writeRandom(String name, int sizeBytes) throws IOException {
        byte[] bytes = new byte[sizeBytes];
        random.nextBytes(bytes);
        Files.write(project.resolve(name), bytes);
    }
}
