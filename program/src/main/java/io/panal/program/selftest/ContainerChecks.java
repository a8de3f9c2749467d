package io.panal.program.selftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.NetworkNamespace;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The self-test's checks that need only one daemon. A method that fails throws an [IOException] with the reason.
record ContainerChecks(TestNode node, CheckProgress progress) {
    /// The name of the container that [#checkRun] leaves running for later checks.
    private static final String IDLE_CONTAINER = "idle";

    /// The memory limit of the container in the OOM kill test.
    private static final long MEMORY_LIMIT_BYTES = 32L << 20;
    private static final long EXIT_CODE_OF_SIGKILL = 137;
    /// The time for which a paused container is watched for writes. A running probe writes five times in this
    /// period.
    private static final Duration PAUSE_LENGTH = Duration.ofMillis(250);

    /// Imports the test image, and verifies that a container runs and writes to a volume.
    void checkRun() throws IOException {
        node.upload("/images/create?fromSrc=-&repo=" + ProbeImage.NAME, ProbeImage.packRoot());
        Path ticks = startTicking(IDLE_CONTAINER, "bridge");
        progress.await("the container to write to its volume", () -> Files.size(ticks) > 0);
    }

    /// Starts a container that keeps appending to a file, and returns that file's path on the server.
    private Path startTicking(String name, String network) throws IOException {
        var hostConfig = Map.of("NetworkMode", network, "Binds", List.of(name + ":/out"));
        node.startContainer(name, ProbeImage.NAME, hostConfig, "tick /out/ticks");
        return node.volumes().resolve(name).resolve("_data/ticks");
    }

    /// Verifies that `docker exec` returns a command's output and exit code.
    void checkExec() throws IOException {
        expectFile(IDLE_CONTAINER, "/data/seed");
        CheckProgress.expect(
                "the command's exit code",
                7L,
                node.execute(IDLE_CONTAINER, "exit 7").exitCode());
    }

    /// Builds a Dockerfile with `COPY` and `RUN`, and verifies the resulting files.
    void checkBuild() throws IOException {
        String dockerfile = """
                FROM %s
                COPY source /copied
                RUN ["/probe", "write", "/written", "%s"]
                """.formatted(ProbeImage.NAME, ProbeImage.CONTENT);
        var context = Map.of("Dockerfile", dockerfile.getBytes(UTF_8), "source", ProbeImage.CONTENT.getBytes(UTF_8));
        node.upload("/build?t=built&networkmode=none", ProbeImage.pack(context));
        String container = node.startContainer("built", "built", Map.of(), "idle");
        expectFile(container, "/copied");
        expectFile(container, "/written");
    }

    /// Verifies that a container on the default bridge and a `RUN` step resolve a name through the host's server.
    void checkDns() throws IOException {
        String name = "outside.selftest.example.";
        try (var _ = new LoopbackNameServer(new NetworkNamespace(Path.of("/proc/%d/ns/net".formatted(node.pid()))))) {
            String address = node.execute(IDLE_CONTAINER, "resolve " + name).output();
            CheckProgress.expect("the address that a container resolves", LoopbackNameServer.RESOLVED_ADDRESS, address);
            String dockerfile = """
                    FROM %s
                    RUN ["/probe", "resolve", "%s"]
                    """.formatted(ProbeImage.NAME, name);
            node.upload("/build?t=resolved", ProbeImage.pack(Map.of("Dockerfile", dockerfile.getBytes(UTF_8))));
        }
    }

    /// Verifies that a new volume is populated with the image's files.
    void checkVolume() throws IOException {
        node.startContainer("filled", ProbeImage.NAME, Map.of("Binds", List.of("filled:/data")), "exit 0");
        String content = Files.readString(node.volumes().resolve("filled/_data/seed"));
        CheckProgress.expect("the image's file in the volume", ProbeImage.CONTENT, content);
    }

    /// Verifies `docker cp` in both directions, and `docker export`.
    void checkCopy() throws IOException {
        String container = "/containers/" + IDLE_CONTAINER;
        byte[] archive = ProbeImage.pack(Map.of("uploaded", ProbeImage.CONTENT.getBytes(UTF_8)));
        node.send("PUT", container + "/archive?path=/", archive);
        expectFile(IDLE_CONTAINER, "/uploaded");
        expectEntry(node.download(container + "/archive?path=/data"), "data/seed");
        expectEntry(node.download(container + "/export"), "uploaded");
    }

    /// Checks that the kernel kills a container at the memory limit. The probe allocates only three times the
    /// limit, which is harmless where the limit is not enforced.
    void checkMemoryLimit() throws IOException {
        var limits = Map.of("Memory", MEMORY_LIMIT_BYTES, "MemorySwap", MEMORY_LIMIT_BYTES);
        String container = "/containers/" + node.startContainer("limited", ProbeImage.NAME, limits, "allocate 96");
        long exitCode = node.post(container + "/wait", Map.of()).number("StatusCode");
        CheckProgress.expect("the exit code after 96 MiB under a limit of 32", EXIT_CODE_OF_SIGKILL, exitCode);
        progress.await(
                "the report of the OOM kill",
                () -> node.get(container + "/json").isTrue("State.OOMKilled"));
    }

    /// Verifies that a paused container stops writing, and continues after unpause.
    void checkPause() throws IOException {
        Path ticks = startTicking("paused", "none");
        progress.await("the container to write", () -> Files.size(ticks) > 0);
        node.post("/containers/paused/pause", Map.of());
        long sizeAtPause = Files.size(ticks);
        Interrupts.runOrFail(() -> Thread.sleep(PAUSE_LENGTH), "the check has timed out");
        CheckProgress.expect("the number of writes during the pause", 0L, Files.size(ticks) - sizeAtPause);
        node.post("/containers/paused/unpause", Map.of());
        progress.await("the container to write again", () -> Files.size(ticks) > sizeAtPause);
    }

    /// Fails unless a file in the container has the self-test's marker content.
    private void expectFile(String container, String path) throws IOException {
        String content = node.execute(container, "read " + path).output();
        CheckProgress.expect("the container's file " + path, ProbeImage.CONTENT, content);
    }

    /// Fails unless a tar archive has the named file with the self-test's marker content.
    private static void expectEntry(byte[] archive, String name) throws IOException {
        var tar = new TarReader(new ByteArrayInputStream(archive));
        for (Optional<TarEntry> entry = tar.next(); entry.isPresent(); entry = tar.next()) {
            if (entry.get().name().equals(name)) {
                String content = new String(tar.content().readAllBytes(), UTF_8);
                CheckProgress.expect("the archive's file " + name, ProbeImage.CONTENT, content);
                return;
            }
        }
        throw new IOException("the archive lacks the file " + name);
    }
}
