package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies builds with the stock docker client and the buildx plugin, which uses BuildKit's protocol.
@Timeout(180)
@RequiresRoot
class BuildkitTest {
    private static EngineHost host;
    private static StockDocker docker;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() throws Exception {
        host = new EngineHost(new NoSwarm(), (_, _, _) -> {});
        docker = StockDocker.withBuildx("unix://" + host.socket());
    }

    @AfterAll
    static void close() throws IOException {
        host.close();
    }

    private Path writeFile(String name, String text) throws IOException {
        Path file = directory.resolve("context").resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private StockDocker.Outcome build(String dockerfile, String... options) throws Exception {
        writeFile("Dockerfile", dockerfile);
        List<String> words = new ArrayList<>(List.of("build", "--progress", "plain"));
        words.addAll(List.of(options));
        words.add(directory.resolve("context").toString());
        return docker.run(words.toArray(String[]::new));
    }

    @Test
    void noLineShowsThePasswordOfAUrl() throws Exception {
        for (String password : List.of("hunter2", "hunter2/x", "x@hunter2")) {
            String url = "http://ana:%s@127.0.0.1:1/a.tar".formatted(password);
            for (var failed : List.of(build("FROM busybox as a\nADD " + url + " /\n"), docker.run("build", url))) {
                assertThat(failed.out() + failed.err())
                        .contains("xxxxx@127.0.0.1:1")
                        .doesNotContain("hunter2");
            }
        }
    }

    @Test
    void aSecondBuildOfADirectoryUsesTheCachedSteps() throws Exception {
        writeFile("pages/index.html", "a page\n");
        writeFile("secret.txt", "not for the image\n");
        writeFile(".dockerignore", "# what stays here\nsecret.*\n");
        String dockerfile = """
                # syntax=docker/dockerfile:1
                FROM busybox
                ARG GREETING=hello
                WORKDIR /srv
                COPY . .
                RUN echo "$GREETING" > greeting
                CMD ["sh", "-c", "cat greeting pages/index.html; ls"]
                """;

        StockDocker.Outcome first =
                build(dockerfile, "-t", "kit:1", "--build-arg", "GREETING=hi", "--label", "of=test");

        assertThat(first.err()).contains("load build context", "RUN echo", "naming to docker.io/library/kit:1");
        assertThat(first.code()).isZero();
        assertThat(docker.run("run", "--rm", "kit:1").out()).isEqualTo("hi\na page\nDockerfile\ngreeting\npages\n");
        assertThat(docker.run("image", "inspect", "kit:1", "--format", "{{json .Config.Labels}}")
                        .out())
                .contains("\"of\":\"test\"");
        assertThat(build(dockerfile, "-t", "kit:1", "--build-arg", "GREETING=hi", "--label", "of=test")
                        .err())
                .containsPattern("CACHED\\n|CACHED \\[");
        writeFile("pages/index.html", "another page\n");
        build(dockerfile, "-t", "kit:2");
        assertThat(docker.run("run", "--rm", "kit:2").out()).startsWith("hello\nanother page\n");
    }

    @Test
    void concurrentIdenticalBuildsAllSucceed() throws Exception {
        writeFile("Dockerfile", "FROM busybox\nRUN head -c 8 /dev/urandom | md5sum >/a\nRUN cp /a /b\nRUN cmp /a /b\n");
        String context = directory.resolve("context").toString();
        Callable<StockDocker.Outcome> build = () -> docker.run("build", "--no-cache", "-t", "twice", context);

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var built : threads.invokeAll(Collections.nCopies(4, build))) {
                assertThat(built.get().code()).as(built.get().err()).isZero();
            }
        }

        assertThat(docker.run("run", "--rm", "twice", "sh", "-c", "cmp /a /b").code())
                .isZero();
    }

    @Test
    void aStepThatFailsShowsItsOutputItsLineAndItsCode() throws Exception {
        StockDocker.Outcome failed = build("FROM busybox\nRUN echo before && exit 7\n", "-t", "never:1");

        assertThat(failed.code()).isNotZero();
        assertThat(failed.err())
                .contains("before", ">>> RUN echo before && exit 7")
                .contains("process \"/bin/sh -c echo before && exit 7\" did not complete successfully: exit code: 7");
        assertThat(docker.run("ps", "-aq").out()).isEmpty();
        assertThat(docker.run("images", "-q", "never").out()).isEmpty();
    }

    @Test
    void theImagesIdIsPrintedAndWritten() throws Exception {
        Path id = directory.resolve("id");
        Path facts = directory.resolve("facts");

        StockDocker.Outcome quiet = build(
                "FROM busybox\nCMD true\n",
                "--progress",
                "auto",
                "-q",
                "-t",
                "id:1",
                "--iidfile",
                id.toString(),
                "--metadata-file",
                facts.toString());

        String known = docker.run("image", "inspect", "id:1", "--format", "{{.Id}}")
                .out()
                .strip();
        assertThat(quiet.out().strip()).isEqualTo(known);
        assertThat(id).hasContent(known);
        assertThat(facts).content().contains("\"containerimage.config.digest\": \"%s\"".formatted(known));
    }

    @Test
    void anImagesFilesCanBeExportedToTheClient() throws Exception {
        writeFile("deep/file.txt", "a file\n");
        String dockerfile = "FROM scratch\nCOPY deep /out\n";
        Path archive = directory.resolve("files.tar");
        Path image = directory.resolve("image.tar");

        assertThat(build(dockerfile, "-o", directory.resolve("files").toString())
                        .code())
                .isZero();
        assertThat(directory.resolve("files/out/file.txt")).hasContent("a file\n");
        assertThat(build(dockerfile, "-o", "type=tar,dest=" + archive).code()).isZero();
        assertThat(archive).isNotEmptyFile();
        assertThat(build(dockerfile, "-t", "kept:3", "-o", "type=docker,dest=" + image)
                        .code())
                .isZero();
        assertThat(docker.run("load", "-i", image.toString()).out()).contains("Loaded image: kept:3");
    }

    @Test
    void aBuildUsesItsClientsSecretsAndOtherDirectories() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "a secret\n");
        Path other = Files.createDirectories(directory.resolve("other"));
        Files.writeString(other.resolve("file.txt"), "from elsewhere\n");

        StockDocker.Outcome built =
                build("""
                FROM busybox AS first
                RUN --mount=type=secret,id=token wc -c < /run/secrets/token > /length
                FROM busybox
                COPY --from=first /length /
                COPY --from=beside file.txt /
                CMD cat /length /file.txt; ls -A /run/secrets
                """, "--secret", "id=token,src=" + secret, "--build-context", "beside=" + other, "-t", "lent:1");

        assertThat(built.code()).as(built.err()).isZero();
        assertThat(docker.run("run", "--rm", "lent:1").out()).isEqualTo("9\nfrom elsewhere\n");
    }

    @Test
    void aDockerfileFromStdinNeedsNoContext() throws Exception {
        byte[] dockerfile = "FROM busybox\nCMD echo piped\n".getBytes(UTF_8);

        assertThat(docker.runWithStdin(dockerfile, "build", "-t", "piped:1", "-")
                        .code())
                .isZero();
        assertThat(docker.run("run", "--rm", "piped:1").out()).isEqualTo("piped\n");
    }

    @Test
    void anUnsupportedOptionIsRefusedByName() throws Exception {
        String dockerfile = "FROM busybox\n";

        assertThat(build("# syntax=example.com/own:1\n" + dockerfile).err()).contains("example.com/own:1");
        assertThat(build(dockerfile, "--cache-to", "type=registry,ref=example.com/cache")
                        .err())
                .contains("--cache-to type=registry is not supported");
    }

    @Test
    void aBuildEndsWhenItsClientDisconnects() throws Exception {
        writeFile("Dockerfile", "FROM busybox\nRUN sleep 1000\n");
        Thread client = Thread.ofVirtual().start(() -> {
            try {
                docker.run("build", directory.resolve("context").toString());
            } catch (IOException | InterruptedException over) {
                Thread.currentThread().interrupt();
            }
        });
        awaitContainers(1);

        ProcessHandle.current().descendants().filter(BuildkitTest::isBuild).forEach(ProcessHandle::destroyForcibly);

        awaitContainers(0);
        client.join();
    }

    private static boolean isBuild(ProcessHandle process) {
        return process.info().arguments().map(List::of).orElse(List.of()).contains("build");
    }

    private static void awaitContainers(int count) throws Exception {
        Instant deadline = Instant.now().plusSeconds(60);
        while (docker.run("ps", "-q").out().lines().count() != count) {
            assertThat(Instant.now()).isBefore(deadline);
        }
    }

    @Test
    void buildxListsThisHostAsItsBuilder() throws Exception {
        build("FROM busybox\nRUN echo kept\n");

        assertThat(docker.run("buildx", "ls").out()).contains("default", "docker", "running");
        assertThat(docker.run("buildx", "du").out()).contains("RECLAIMABLE");
        assertThat(docker.run("builder", "prune", "-f").out()).contains("Total");
        assertThat(docker.run("buildx", "du").out()).doesNotContain("sha256:");
    }

    @Test
    void aDockerfileGetsTheHostNetworkOnlyWithTheEntitlement() throws Exception {
        String dockerfile = """
                FROM busybox
                RUN --network=host ls /sys/class/net
                """;

        StockDocker.Outcome refused = build(dockerfile);
        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains("network.host is not allowed");

        StockDocker.Outcome allowed = build(dockerfile, "--allow", "network.host");
        assertThat(allowed.code()).as(allowed.err()).isZero();
    }
}
