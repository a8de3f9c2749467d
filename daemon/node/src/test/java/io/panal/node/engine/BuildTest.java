package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies classic image builds, and `docker cp`, `commit`, `export` and `import`, with the stock docker client.
@Timeout(120)
@RequiresRoot
class BuildTest {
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

    private StockDocker.Outcome docker(String... words) throws Exception {
        return host.docker.run(words);
    }

    private Path writeFile(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private StockDocker.Outcome build(String dockerfile, String... options) throws Exception {
        writeFile("Dockerfile", dockerfile);
        String[] words = new String[options.length + 2];
        words[0] = "build";
        System.arraycopy(options, 0, words, 1, options.length);
        words[words.length - 1] = directory.toString();
        return docker(words);
    }

    @Test
    void noLineShowsThePasswordOfAUrl() throws Exception {
        var failed = build("FROM busybox\nADD http://ana:hunter2@127.0.0.1:1/a.tar /\n");

        assertThat(failed.out() + failed.err()).contains("xxxxx@127.0.0.1:1").doesNotContain("hunter2");
    }

    @Test
    void anInvalidFileNameIsReportedAsADockerfileError() throws Exception {
        for (String line : List.of("WORKDIR a\0", "COPY a\0 /", "COPY [\"Dockerfile\", \"\\ud800\"]")) {
            assertThat(build("FROM busybox\n" + line).err()).contains("Dockerfile:2");
        }
    }

    @Test
    void aBuildsLimitsApplyToItsCommands() throws Exception {
        String asks = "FROM busybox\nRUN grep Cpus_allowed_list /proc/self/status && cat /etc/hosts && ulimit -n\n";

        assertThat(build(asks, "--cpuset-cpus", "0", "--add-host", "far:1.2.3.4", "--ulimit", "nofile=1000:2000")
                        .out())
                .contains("Cpus_allowed_list:\t0\n", "1.2.3.4\tfar", "\n1000\n");
        assertThat(build(asks, "--security-opt", "seccomp=unconfined").err())
                .contains("security options are not supported on linux");
        assertThat(build(asks, "--memory", "1m").err()).contains("Minimum memory limit allowed is 6MB");
    }

    @Test
    void aSecondBuildUsesTheCachedSteps() throws Exception {
        writeFile("pages/index.html", "a page\n");
        writeFile("pages/deep/more.txt", "more\n");
        String dockerfile = """
                # the first stage is only taken from
                FROM busybox AS made
                RUN mkdir /out && echo built > /out/file && ln -s out /link
                FROM busybox
                ARG GREETING=hello
                ENV WHO="the world" \\
                    HOW=loud
                WORKDIR /srv/www
                COPY pages/ .
                COPY --from=made --chown=7:8 /link/file /srv/
                RUN echo "$GREETING $WHO" > greeting
                EXPOSE 80
                HEALTHCHECK --interval=5s CMD true
                LABEL of=test
                CMD ["cat", "greeting", "index.html", "deep/more.txt", "/srv/file"]
                """;

        String unnamed =
                docker("images", "--quiet", "--filter", "dangling=true").out();
        StockDocker.Outcome first = build(dockerfile, "-t", "made:1", "--build-arg", "GREETING=hi");

        assertThat(first.out() + first.err())
                .contains("Step 9/13 : RUN echo \"$GREETING $WHO\" > greeting", "Successfully tagged made:1")
                .contains(" ---> Running in ");
        assertThat(docker("run", "--rm", "made:1").out()).isEqualTo("hi the world\na page\nmore\nbuilt\n");
        assertThat(docker("run", "--rm", "made:1", "ls", "-ln", "/srv/file").out())
                .containsPattern("^-rw-r--r--\\s+1\\s+7\\s+8\\s");
        assertThat(docker("image", "inspect", "made:1", "--format", "{{json .Config}}")
                        .out())
                .contains("\"WorkingDir\":\"/srv/www\"", "\"ExposedPorts\":{\"80/tcp\":{}}", "\"of\":\"test\"")
                .contains("\"Healthcheck\":{\"Test\":[\"CMD-SHELL\",\"true\"],\"Interval\":5000000000}");
        assertThat(docker("images", "--quiet", "--filter", "dangling=true").out())
                .as("steps are not listed as images")
                .isEqualTo(unnamed);

        StockDocker.Outcome again = build(dockerfile, "-t", "made:1", "--build-arg", "GREETING=hi");
        assertThat(again.out()).contains(" ---> Using cache").doesNotContain(" ---> Running in ");
        writeFile("pages/index.html", "another page\n");
        assertThat(build(dockerfile, "-t", "made:2").out()).contains(" ---> Running in ");
        assertThat(docker("run", "--rm", "made:2").out()).startsWith("hello the world\nanother page\n");
    }

    @Test
    void theOutputMarksStandardErrorAndEachCachedStep() throws Exception {
        String dockerfile = "FROM busybox\nENV SEEN=once\nRUN echo $SEEN >&2\nLABEL last=1\n";

        assertThat(build(dockerfile, "-t", "marked").out())
                .contains("\033[91monce\n\033[0m")
                .doesNotContain("Using cache");

        assertThat(build(dockerfile, "--cache-from", "marked").out().lines())
                .filteredOn(" ---> Using cache"::equals)
                .hasSize(3);
        assertThat(build(dockerfile, "--cache-from", "absent").out())
                .contains("Running in")
                .doesNotContain("Using cache");
    }

    @Test
    void aStepThatFailsEndsTheBuildWithItsReason() throws Exception {
        assertThat(build("FROM busybox\nRUN echo before && exit 7\n", "--force-rm")
                        .err())
                .contains("The command '/bin/sh -c echo before && exit 7' returned a non-zero code: 7");
        assertThat(build("FROM busybox\nCOPY nope /\n").err())
                .contains("COPY failed: file not found in build context or excluded by .dockerignore: stat nope");
        assertThat(build("FROM busybox\nFETCH x\n").err())
                .contains("dockerfile parse error on line 2: unknown instruction: FETCH");
        assertThat(docker("ps", "-aq").out()).isEmpty();
    }

    @Test
    void intermediateContainersStayUnlessTheClientRequestsRemoval() throws Exception {
        String fails = "FROM busybox\nRUN echo one > /one\nRUN echo two > /two && false\n";
        build(fails, "--rm=false");
        List<String> both = docker("ps", "-aq").out().lines().toList();
        assertThat(both).hasSize(2);
        assertThat(docker("cp", both.getFirst() + ":/two", "-").out()).contains("two\n");
        assertThat(docker("cp", both.getLast() + ":/one", "-").out()).contains("one\n");
        assertThat(docker("rm", both.getFirst(), both.getLast()).code()).isZero();

        build(fails, "--no-cache");
        String failed = docker("ps", "-aq").out().strip();
        assertThat(docker("commit", failed).out()).startsWith("sha256:");
        assertThat(docker("rm", failed).code()).isZero();
    }

    @Test
    void theClassicBuilderRunsEveryStageBeforeTheTarget() throws Exception {
        writeFile("dockerfile", "FROM busybox AS tests\nRUN exit 3\nFROM busybox\nLABEL a=b\n");

        assertThat(docker("build", "--force-rm", directory.toString()).err()).contains("non-zero code: 3");
    }

    @Test
    void aQuietBuildPrintsOnlyTheImageAndAFailedOneItsOutput() throws Exception {
        StockDocker.Outcome quiet = build("FROM busybox\nRUN echo aloud\n", "-q", "-t", "quiet:1");

        assertThat(quiet.out().strip())
                .isEqualTo(docker("image", "inspect", "quiet:1", "--format", "{{.Id}}")
                        .out()
                        .strip());
        StockDocker.Outcome failed = build("FROM busybox\nRUN echo aloud && exit 7\n", "-q", "--force-rm");
        assertThat(failed.out()).isEmpty();
        assertThat(failed.err()).contains("aloud\n", "returned a non-zero code: 7");
    }

    @Test
    void aCopyIntoALinkedDirectoryKeepsTheLink() throws Exception {
        writeFile("tool", "tool\n");

        build("FROM busybox\nRUN mkdir /real && ln -s real /linked\nCOPY tool /linked/tool\n", "-t", "linked:1");

        assertThat(docker("run", "--rm", "linked:1", "sh", "-c", "readlink /linked; cat /real/tool")
                        .out())
                .isEqualTo("real\ntool\n");
    }

    @Test
    void filesAreCopiedIntoContainersAndOutOfThem() throws Exception {
        writeFile("in/one.txt", "one\n");
        docker("create", "--name", "box", "-v", "boxes:/data", "busybox", "sleep", "100");

        assertThat(docker("cp", directory.resolve("in").toString(), "box:/data").err())
                .doesNotContain("rror");
        docker("start", "box");
        assertThat(docker("exec", "box", "cat", "/data/in/one.txt").out()).isEqualTo("one\n");
        docker("exec", "box", "sh", "-c", "ln -s / /tmp/up; ln -s /etc/passwd /tmp/users; echo two > /two.txt");
        docker("cp", "box:/two.txt", directory.resolve("two.txt").toString());
        assertThat(directory.resolve("two.txt")).hasContent("two\n");
        docker("cp", directory.resolve("two.txt").toString(), "box:/tmp/up/");
        assertThat(docker("cp", "box:/no/such", directory.toString()).err())
                .containsAnyOf(
                        "Could not find the file /no/such in container box",
                        // Clients before 23 replace our message for a 404 by their own.
                        "No such container:path: box:/no/such");
        docker("cp", "-L", "box:/tmp/users", directory.resolve("users").toString());
        assertThat(directory.resolve("users"))
                .hasContent(docker("exec", "box", "cat", "/etc/passwd").out());
        docker("rm", "-f", "box");
    }

    private void shell(String script) throws Exception {
        Process process = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .inheritIO()
                .start();
        assertThat(process.waitFor()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cat", "gzip", "bzip2", "xz", "zstd -q"})
    void smallArchivesAreUnpackedWithAnyCompression(String program) throws Exception {
        shell("echo small >small.txt; tar -c small.txt | %s >archive; rm small.txt".formatted(program));
        docker("create", "--name", "packed", "busybox", "cat", "/tmp/small.txt");

        assertThat(host.docker.runWithStdin(Files.readAllBytes(directory.resolve("archive")), "cp", "-", "packed:/tmp"))
                .isEqualTo(new StockDocker.Outcome(0, "", ""));
        assertThat(docker("start", "-a", "packed").out()).isEqualTo("small\n");
        build("FROM busybox\nADD archive /to/\n", "-t", "added:1");
        assertThat(docker("run", "--rm", "added:1", "cat", "/to/small.txt").out())
                .isEqualTo("small\n");
        docker("rm", "packed");
    }

    @Test
    void aFileThatIsNoArchiveIsRefused() throws Exception {
        docker("create", "--name", "empty", "busybox", "ls", "/tmp");

        StockDocker.Outcome refused = host.docker.runWithStdin("no archive\n".getBytes(UTF_8), "cp", "-", "empty:/tmp");

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("unexpected EOF");
        docker("rm", "empty");
    }

    /// Verifies that a Latin-1 file name, as from an old host, keeps the same bytes in builds, volumes,
    /// `docker cp` and exports. The test prints the bytes with `od`.
    @Test
    void fileNamesThatAreNotUtf8StayUnchanged() throws Exception {
        String bytes = "printf %s * | od -An -tx1";
        String latin = " 63 61 66 e9\n";
        shell("mkdir in; echo 1 >in/$(printf 'caf\\351')");

        build("FROM busybox\nCOPY in /in\nVOLUME /in\nWORKDIR /in\nCMD " + bytes, "-t", "latin:1");
        docker("create", "--name", "latin", "-w", "/tmp/in", "latin:1", "sh", "-c", bytes);
        docker("cp", directory.resolve("in").toString(), "latin:/tmp/");
        docker("cp", "latin:/tmp/in", directory.resolve("out").toString());
        docker("export", "-o", directory.resolve("export.tar").toString(), "latin");

        assertThat(docker("run", "--rm", "latin:1").out()).as("a new volume").isEqualTo(latin);
        assertThat(docker("start", "-a", "latin").out()).as("docker cp").isEqualTo(latin);
        shell("test -f out/$(printf 'caf\\351')");
        shell("tar --quoting-style=escape -tf export.tar | grep -Fx >/dev/null 'tmp/in/caf\\351'");
        docker("rm", "-v", "latin");
    }

    @Test
    void aContainerIsCommittedExportedAndImported() throws Exception {
        docker("run", "--name", "source", "busybox", "sh", "-c", "echo kept > /kept.txt; rm /bin/wget");

        assertThat(docker("commit", "-m", "a message", "-c", "CMD [\"cat\", \"/kept.txt\"]", "source", "kept:1")
                        .out())
                .startsWith("sha256:");
        assertThat(docker("run", "--rm", "kept:1").out()).isEqualTo("kept\n");
        assertThat(docker("run", "--rm", "kept:1", "ls", "/bin/wget").code()).isEqualTo(1);
        Path archive = directory.resolve("files.tar");
        docker("export", "-o", archive.toString(), "source");
        docker("import", "-c", "CMD [\"cat\", \"/kept.txt\"]", archive.toString(), "imported:1");
        assertThat(docker("run", "--rm", "imported:1").out()).isEqualTo("kept\n");
        docker("rm", "source");
    }
}
