package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies current Dockerfile syntax, such as here-documents and `RUN --mount`, with the stock docker client and
/// the classic build API.
@Timeout(120)
@RequiresRoot
class BuildSyntaxTest {
    private static EngineHost host;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() throws Exception {
        host = new EngineHost(new NoSwarm(), (_, _, _) -> {});
    }

    @AfterAll
    static void close() throws IOException {
        host.close();
    }

    private Path writeFile(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /// Runs `docker build` on the Dockerfile in the temporary directory, and returns stdout followed by stderr.
    private String build(String dockerfile, String... options) throws Exception {
        writeFile("Dockerfile", dockerfile);
        List<String> words = new ArrayList<>(List.of("build"));
        words.addAll(List.of(options));
        words.add(directory.toString());
        StockDocker.Outcome outcome = host.docker.run(words.toArray(String[]::new));
        return outcome.out() + outcome.err();
    }

    @Test
    void hereDocumentsAreCommandsScriptsAndFiles() throws Exception {
        String printed = build("""
                FROM busybox
                ARG WHO=world
                RUN <<EOF
                # a comment for the shell

                echo "hello $WHO"
                EOF
                RUN <<EOF
                #!/bin/cat
                a script, $WHO
                EOF
                RUN cat <<ONE - > /both && cat /both
                from the shell: $WHO
                ONE
                COPY <<EOF <<"EXACT" /to/
                filled $WHO
                EOF
                exact $WHO
                EXACT
                RUN cat /to/EOF /to/EXACT
                """);

        assertThat(printed)
                .contains("hello world\n", "#!/bin/cat\na script, $WHO\n", "from the shell: world\n")
                .contains("filled world\nexact $WHO\n", "Step 4/7 : RUN <<EOF\n", "Successfully built ");
    }

    @Test
    void aRunMountIsVisibleOnlyToItsCommand() throws Exception {
        writeFile("in/file", "of the context\n");
        String dockerfile = """
                FROM busybox AS made
                RUN mkdir /out && echo of a stage > /out/file
                FROM busybox
                RUN --mount=type=cache,target=/kept,mode=0700 cat /kept/before; echo kept > /kept/before; ls -ldn /kept
                RUN --mount=target=/context --mount=from=made,source=/out/file,target=/deep/er/file \\
                    --mount=type=tmpfs,target=/memory \\
                    cat /context/in/file /deep/er/file && grep /memory /proc/mounts && ! touch /context/new
                RUN --mount=source=in,target=/own,rw touch /own/new && ls /own
                RUN --network=none ls / && ls /sys/class/net
                """;

        assertThat(build(dockerfile, "-t", "mounts:1"))
                .contains("drwx------", "of the context\nof a stage\n", "tmpfs /memory", "file\nnew\n")
                .contains("Successfully tagged")
                .doesNotContain("\nkept\n");
        assertThat(build(dockerfile, "--no-cache")).contains("\nkept\n");
        assertThat(build(dockerfile, "-t", "mounts:1")).doesNotContain("Running in");
        assertThat(build(dockerfile, "--no-cache", "--build-arg", "BUILDKIT_CACHE_MOUNT_NS=other"))
                .doesNotContain("\nkept\n");
        assertThat(host.docker.run("run", "--rm", "mounts:1", "ls", "/").out())
                .contains("bin")
                .doesNotContain("kept", "context", "deep", "memory", "own");
        assertThat(host.docker.run("builder", "prune", "-f").out()).contains("Total");
        assertThat(build(dockerfile, "--no-cache")).doesNotContain("\nkept\n");
    }

    @Test
    void aLockedCacheBelongsToOneCommandAtATime() throws Exception {
        String dockerfile = """
                FROM busybox
                ARG NUMBER
                RUN --mount=type=cache,id=one,target=/c,sharing=locked \\
                    test ! -e /c/taken && touch /c/taken && sleep 1 && rm /c/taken
                """;
        writeFile("Dockerfile", dockerfile);
        List<Future<StockDocker.Outcome>> builds = new ArrayList<>();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 3; i++) {
                String number = "NUMBER=" + i;
                Callable<StockDocker.Outcome> buildCall =
                        () -> host.docker.run("build", "--build-arg", number, directory.toString());
                builds.add(scope.submit(buildCall));
            }
        }
        for (Future<StockDocker.Outcome> build : builds) {
            assertThat(build.get().out()).contains("Successfully built");
        }
    }

    @Test
    void stagesAfterTheTargetAreNotBuilt() throws Exception {
        String dockerfile = """
                FROM busybox AS one
                RUN echo one > /one
                FROM busybox AS two
                RUN echo two > /two
                FROM busybox AS both
                COPY --from=one /one /
                COPY --from=two /two /
                RUN cat /one /two
                FROM busybox
                RUN exit 3
                """;

        assertThat(build(dockerfile, "--target", "both"))
                .contains("Step 8/8 : RUN cat /one /two\n", "one\ntwo\n", "Successfully built");
        assertThat(build(dockerfile)).contains("returned a non-zero code: 3");
        assertThat(build(dockerfile, "--target", "none")).contains("target stage \"none\" could not be found");
    }

    @Test
    void copiedFilesCanBeSelectedAndChanged() throws Exception {
        writeFile("tree/a.txt", "a\n");
        writeFile("tree/b.md", "b\n");
        writeFile("tree/deep/c.txt", "c\n");
        writeFile("tree/deep/d.md", "d\n");
        writeFile("Dockerfile.dockerignore", "ignored\n");
        writeFile("ignored/file", "x\n");

        String printed = build("""
                FROM busybox
                COPY --exclude=**/*.md --chmod=u=rwX,go= --chown=7:8 tree /chosen
                COPY --parents tree/./deep/*.txt /parents/
                COPY . /all
                WORKDIR /existing
                COPY tree/a.txt tree/b.md .
                COPY none* /nothing/
                RUN cd /chosen && ls -ln a.txt deep/c.txt && ls /chosen /chosen/deep
                RUN echo parents: $(cd /parents && ls -d deep/*) all: $(ls /all) here: $(ls)
                """);

        assertThat(printed)
                .containsPattern("-rw-------\\s+1 7\\s+8\\s+2 .* a.txt")
                .contains("parents: deep/c.txt all: Dockerfile Dockerfile.dockerignore tree here: a.txt b.md\n")
                .doesNotContain("d.md");
    }

    @Test
    void filesFromTheWebAreAddedIfTheirChecksumMatches() throws Exception {
        byte[] content = "from afar\n".getBytes(UTF_8);
        String digest = "sha256:"
                + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content);
            exchange.close();
        });
        server.start();
        String address =
                "http://127.0.0.1:%d/far.txt".formatted(server.getAddress().getPort());
        try {
            assertThat(build("FROM busybox\nADD --checksum=%s %s /to/\nRUN cat /to/far.txt\n"
                            .formatted(digest, address)))
                    .contains("from afar\n", "Successfully built");
            assertThat(build("FROM busybox\nADD --checksum=sha256:00 %s /to/\n".formatted(address)))
                    .contains("digest mismatch " + digest);
        } finally {
            server.stop(0);
        }
    }
}
