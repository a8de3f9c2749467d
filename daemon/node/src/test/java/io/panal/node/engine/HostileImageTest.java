package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.host.CreateContainer;
import io.panal.containers.lifecycle.FileArchive;
import io.panal.containers.plan.Owner;
import io.panal.core.engine.HostRequests;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarWriter;
import io.panal.node.host.ContainerCreation;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that an untrusted image cannot reach the host's files through symlinks and paths, and cannot exhaust
/// the daemon's resources.
@Timeout(300)
class HostileImageTest extends SharedEngineFixture {
    private static String dockerOrFail(String... arguments) throws Exception {
        StockDocker.Outcome outcome = host.docker.run(arguments);
        assertThat(outcome.code()).as(outcome.toString()).isZero();
        return outcome.out().strip();
    }

    private static String buildImage(String steps) throws Exception {
        Path context = Files.createTempDirectory(host.directory, "context");
        Files.writeString(context.resolve("Dockerfile"), "FROM busybox\n" + steps);
        return dockerOrFail("build", "-q", context.toString());
    }

    /// Creates a container, and returns the sorted relative paths of the files in the container's only volume.
    ///
    /// @param create the arguments of the docker command that creates the container
    private static List<String> filesInNewVolume(String... create) throws Exception {
        Path volume = Path.of(dockerOrFail("inspect", "-f", "{{(index .Mounts 0).Source}}", dockerOrFail(create)));
        try (var files = Files.walk(volume)) {
            return files.skip(1)
                    .map(file -> volume.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    /// Verifies that a new volume is populated from the image, even if the volume's path has symlinks or `..`. The
    /// host and the image both have the directory, each with a different file.
    @ParameterizedTest(name = "VOLUME {0}/directory")
    @CsvSource({"/absolute", "/relative", "/../../../../../../../../../..", "/"})
    void aVolumeGetsTheFilesOfTheImageAndNoneOfTheHost(String pathPrefix) throws Exception {
        Path directory = Files.createDirectories(host.directory.resolve("private"));
        Files.writeString(directory.resolve("of-host"), "marker");
        String links = """
                RUN ln -s / /absolute && ln -s ../../../../../../../../../.. /relative
                RUN mkdir -p %1$s && touch %1$s/of-image
                """.formatted(directory);

        assertThat(filesInNewVolume("create", buildImage(links + "VOLUME " + pathPrefix + directory)))
                .containsExactly("of-image");
        assertThat(filesInNewVolume(
                        "create",
                        "-v",
                        "named" + pathPrefix.length() + ":" + pathPrefix + directory,
                        buildImage(links)))
                .containsExactly("of-image");
    }

    @Test
    void aVolumeIsPopulatedFromTheMergedLayers() throws Exception {
        String image = buildImage("""
                RUN mkdir -p /data/replaced && touch /data/replaced/old /data/deleted && ln -s /etc /data/link
                RUN rm -r /data/replaced /data/deleted && mkdir /data/replaced && touch /data/replaced/new
                VOLUME /data
                """);

        assertThat(filesInNewVolume("create", image)).containsExactly("link", "replaced", "replaced/new");
    }

    @Test
    void errorsThatQuoteUntrustedTextContainNoEscapeSequences() throws Exception {
        Path context = Files.createTempDirectory(host.directory, "context");
        Files.writeString(context.resolve("Dockerfile"), "FROM busybox\nCOPY --from=busybox /a\033c /\n");

        assertThat(host.docker
                        .run("run", "--network", "none", "--user", "a\033c", "busybox", "true")
                        .toString())
                .contains("a?c");
        assertThat(host.docker.run("build", "-q", context.toString()).toString())
                .contains("a?c");
    }

    private static String startContainer(String image, String... options) throws Exception {
        List<String> words = new ArrayList<>(List.of("run", "-d", "--network", "none"));
        words.addAll(List.of(options));
        words.addAll(List.of(image, "sleep", "1000"));
        return dockerOrFail(words.toArray(String[]::new));
    }

    @Test
    void aNumericUserIsAUidEvenIfTheImageHasSuchAName() throws Exception {
        String image = buildImage("""
                RUN mkdir -p /etc && echo 1000:x:0:0::/:/bin/sh >/etc/passwd && echo 1000:x:0: >/etc/group
                COPY --chown=1000:1000 Dockerfile /copied
                """);
        String container = startContainer(image, "--user", "1000:1000");

        assertThat(dockerOrFail("exec", container, "sh", "-c", "echo $(id -u) $(id -g) $(stat -c %u:%g /copied)"))
                .isEqualTo("1000 1000 1000:1000");
        assertThat(dockerOrFail("exec", "--user", "1000", container, "id", "-u"))
                .isEqualTo("1000");
    }

    /// Verifies that a symlinked `/etc/passwd` is resolved inside the image. The host and the image both have the
    /// target file, each with a different UID for the user.
    @Test
    void usersComeFromTheImageAndNeverFromTheHost() throws Exception {
        Path both = Files.createDirectories(host.directory.resolve("accounts"));
        Files.writeString(both.resolve("passwd"), "marker:x:666:666\n");
        String image = buildImage("""
                RUN mkdir -p /etc %1$s && echo marker:x:7:7 >%1$s/passwd && ln -sf %1$s/passwd /etc/passwd
                COPY --chown=marker Dockerfile /copied
                """.formatted(both));

        String container = startContainer(image, "--user", "marker");

        assertThat(entry(container, "/copied").owner().user()).isEqualTo(7);
        assertThat(dockerOrFail("exec", container, "id", "-u")).isEqualTo("7");
        assertThat(dockerOrFail("exec", "--user", "marker", container, "id", "-u"))
                .isEqualTo("7");
    }

    private static TarEntry entry(String container, String path) throws Exception {
        return host.containers.files().accessFiles(container, () -> FileArchive.entry(Path.of(path), path));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"mknod /etc/passwd c 1 5", "ln -s /proc/kmsg /etc/passwd", "ln -s passwd /etc/passwd"})
    void usersAreReadOnlyFromARegularFileInTheContainer(String replace) throws Exception {
        String container = startContainer("busybox");
        dockerOrFail("exec", container, "sh", "-c", "rm -f /etc/passwd && " + replace);

        assertThat(host.docker
                        .run("exec", "--user", "marker", container, "true")
                        .toString())
                .contains("unable to find user marker");
    }

    @Test
    void aNamedPipeAsEtcGroupIsRejectedImmediately() throws Exception {
        String image = buildImage("RUN mkdir -p /etc && rm -f /etc/group && mkfifo /etc/group");

        assertThat(host.docker.run("create", image, "true").toString()).contains("/etc/group is a named pipe");
    }

    @Test
    void aHugePasswdFileIsRejected() throws Exception {
        String container = startContainer("busybox");
        dockerOrFail("exec", container, "dd", "if=/dev/null", "of=/etc/passwd", "bs=1M", "seek=1024");

        assertThat(host.docker
                        .run("exec", "--user", "marker", container, "true")
                        .toString())
                .contains("/etc/passwd is larger than 1 MiB");
    }

    @Test
    void aUserInMoreGroupsThanLinuxAllowsIsRefused() throws Exception {
        String container = startContainer("busybox");
        dockerOrFail(
                "exec", container, "sh", "-c", "echo a:x:5:5 >/etc/passwd; seq 70000 | sed 's/.*/g::&:a/' >/etc/group");

        assertThat(host.docker.run("exec", "--user", "a", container, "true").toString())
                .contains("user a is in more than 65536 groups");
    }

    @Test
    void anImageWithTooManyVolumesIsRejectedWithoutCreatingAny() throws Exception {
        String image = buildImage(
                "VOLUME" + IntStream.range(0, 257).mapToObj(" /v%d"::formatted).collect(Collectors.joining()));
        String before = dockerOrFail("volume", "ls", "-q");

        assertThat(host.docker.run("create", image).toString()).contains("may ask for at most 256");
        assertThat(dockerOrFail("volume", "ls", "-q")).isEqualTo(before);
    }

    @Test
    void anImageWithTooManyLabelsIsRejected() throws Exception {
        String image = buildImage(
                "LABEL" + IntStream.range(0, 1025).mapToObj(" l%d=x"::formatted).collect(Collectors.joining()));

        assertThat(host.docker.run("create", image).toString()).contains("may have at most 1024");
    }

    @Test
    void topRefusesCommandLinesThatWouldFillTheMemory() throws Exception {
        String container = startContainer("busybox");
        dockerOrFail("exec", container, "sh", "-c", """
                long=$(printf %0100000d 0)
                for i in $(seq 30); do sh -c "touch /began$i; sleep 1000; true" $long >/dev/null 2>&1 & done
                until [ $(ls / | grep -c began) = 30 ]; do sleep 0.1; done
                """);

        assertThat(host.docker.run("top", container, "-efww").toString()).contains("exceeds 2 MiB");
        assertThat(dockerOrFail("top", container, "-eo", "pid,comm").lines()).hasSizeGreaterThan(30);
        dockerOrFail("rm", "-f", container);
    }

    @Test
    void aVolumeIsMeasuredAndRemovedWhateverItContains() throws Exception {
        Path marker = Files.writeString(
                Files.createDirectories(host.directory.resolve("kept")).resolve("marker"), "x");
        String fill = """
                cd /v && ln -s %s link && mkfifo fifo && touch $(printf 'caf\\351') && name=$(printf %%0200d 0)
                for i in $(seq 30); do mkdir top && { [ ! -e $name ] || mv $name top/; } && mv top $name; done
                """.formatted(marker.getParent());
        dockerOrFail("run", "--rm", "--network", "none", "-v", "odd:/v", "busybox", "sh", "-ec", fill);
        Path data = Path.of(dockerOrFail("volume", "inspect", "-f", "{{.Mountpoint}}", "odd"));

        assertThat(dockerOrFail("system", "df", "-v")).containsPattern("odd\\s+0\\s+0B");
        dockerOrFail("volume", "rm", "odd");

        assertThat(data.getParent()).doesNotExist();
        assertThat(marker).exists();
    }

    @Test
    void aChangeBelowASymlinkOfTheImageRevealsNothingAboutTheHost() throws Exception {
        Path ofHost = Files.createDirectories(host.directory.resolve("probed"));
        Files.createFile(ofHost.resolve("marker"));
        String container = startContainer(buildImage("RUN ln -s %s /link".formatted(ofHost)));
        dockerOrFail("exec", container, "sh", "-c", "rm /link && mkdir /link && touch /link/marker");

        assertThat(dockerOrFail("diff", container).lines()).contains("A /link/marker");
    }

    @Test
    void devIsAlwaysADirectory() throws Exception {
        var archive = new ByteArrayOutputStream();
        var tar = new TarWriter(archive);
        tar.add(TarEntry.file("dev", 0644, TarEntry.Owner.ROOT, Instant.EPOCH, 0));
        tar.finish();
        assertThat(host.docker
                        .runWithStdin(archive.toByteArray(), "import", "-", "odd-dev")
                        .code())
                .isZero();

        assertThat(entry(dockerOrFail("create", "odd-dev", "none"), "/dev").kind())
                .isEqualTo(TarEntry.Kind.DIRECTORY);
    }

    @Test
    void copiesKeepTheCapabilitiesOfPrograms() throws Exception {
        // `setcap cap_net_raw+ep`, as the kernel stores it.
        String capabilities = FileNames.text(HexFormat.of().parseHex("0100000200200000" + "00".repeat(12)));
        var archive = new ByteArrayOutputStream();
        var tar = new TarWriter(archive);
        tar.add(TarEntry.file("ping", 0755, TarEntry.Owner.ROOT, Instant.EPOCH, 0)
                .withCapabilities(capabilities));
        tar.finish();
        assertThat(host.docker
                        .runWithStdin(archive.toByteArray(), "import", "-", "capable")
                        .code())
                .isZero();

        String container = dockerOrFail("create", buildImage("""
                COPY --from=capable /ping /ping
                COPY --from=capable /ping /data/
                VOLUME /data
                """), "none");

        assertThat(entry(container, "/ping").capabilities()).isEqualTo(capabilities);
        assertThat(entry(container, "/data/ping").capabilities()).isEqualTo(capabilities);
    }

    @Test
    void aBuildFollowsADanglingLinkInsideTheImage() throws Exception {
        Path missing = host.directory.resolve("missing");
        String image = buildImage("""
                RUN ln -s %1$s/one /one && ln -s ../../..%1$s/two /two
                WORKDIR /one
                COPY Dockerfile /two/
                WORKDIR /two/below
                """.formatted(missing));

        assertThat(dockerOrFail(
                                "run",
                                "--rm",
                                "--network",
                                "none",
                                image,
                                "sh",
                                "-c",
                                "pwd -P; ls -d /one/ ../Dockerfile")
                        .lines())
                .containsExactlyInAnyOrder(missing + "/two/below", "/one/", "../Dockerfile");
        assertThat(missing).doesNotExist();
    }

    @Test
    void execAndHealthChecksAreAsConfinedAsTheirContainer() throws Exception {
        String look = "cd /proc/%s; grep -E '^(Cap|NoNewPrivs|Seccomp|Groups)' status; cat limits oom_score_adj cgroup";
        String container = startContainer(
                "busybox",
                "--security-opt",
                "no-new-privileges",
                "--cap-drop",
                "CHOWN",
                "--ulimit",
                "msgqueue=100:200",
                "--oom-score-adj",
                "300",
                "--group-add",
                "77",
                "--health-interval",
                "100ms",
                "--health-cmd",
                look.formatted("self"));
        String first = dockerOrFail("exec", container, "sh", "-c", look.formatted("1"));
        host.awaitOutput("healthy", "inspect", "-f", "{{.State.Health.Status}}", container);

        assertThat(first).containsPattern("NoNewPrivs:\\s+1").containsPattern("Groups:.* 77");
        assertThat(dockerOrFail("exec", container, "sh", "-c", look.formatted("self")))
                .isEqualTo(first);
        assertThat(dockerOrFail("exec", "--user", "0", container, "sh", "-c", look.formatted("self")))
                .isEqualTo(first);
        assertThat(dockerOrFail("inspect", "-f", "{{(index .State.Health.Log 0).Output}}", container))
                .isEqualTo(first);
        dockerOrFail("rm", "-f", container);
    }

    /// Verifies that a build limits the total size of the expanded instructions. Each repeated line is short, but
    /// copies or expands to a long value.
    @ParameterizedTest(name = "{0}")
    @CsvSource({"ARG C=$B", "LABEL c=$B", "CMD c", "EXPOSE 1-65535", "FROM big AS big"})
    void aBuildFailsBeforeExpandedInstructionsExhaustTheMemory(String line) {
        String start = """
                FROM scratch AS big
                ENV A=%s
                ENV B=%s
                SHELL ["%s"]
                """.formatted("a".repeat(1000), "$A".repeat(100), "s".repeat(100_000));

        assertThatThrownBy(() -> buildImage(start + (line + "\n").repeat(50)))
                .hasMessageContaining("characters together");
    }

    @Test
    void oneAddUnpacksAtMostAHundredArchives() throws Exception {
        Path context = Files.createTempDirectory(host.directory, "context");
        Files.writeString(context.resolve("Dockerfile"), "FROM scratch\nADD *.tar /");
        for (int i = 0; i <= 100; i++) {
            try (var out = Files.newOutputStream(context.resolve(i + ".tar"))) {
                var tar = new TarWriter(out);
                tar.add(TarEntry.directory("a/", 0755, TarEntry.Owner.ROOT, Instant.EPOCH));
                tar.finish();
            }
        }

        assertThat(host.docker.run("build", "-q", context.toString()).toString())
                .contains("at most 100 archives");
    }

    /// Builds an image, and creates a container with the confinement of a deployer and an empty volume at
    /// `target`.
    ///
    /// @param steps the Dockerfile instructions, separated by semicolons
    /// @return the container's ID
    private static String createDeployersContainer(String steps, String target) throws Exception {
        String image = buildImage(steps.replace("; ", "\n"));
        String id = ContainerCreation.newId();
        String request = """
                {"Image":"%s","Cmd":["sh","-c","while read a place b; do echo $place; done </proc/mounts"],
                 "NetworkingConfig":{},
                 "HostConfig":{"NetworkMode":"none","Mounts":[{"Type":"volume","Source":"v%s","Target":"%s"}]}}
                """.formatted(image, id, target);
        var _ = new ContainerCreation(host.services)
                .create(
                        HostRequests.read(request, CreateContainer.class).body(),
                        new ContainerCreation.Prepared(
                                id,
                                id,
                                new Owner.Trial(true, ""),
                                image,
                                Optional.empty(),
                                Optional.empty(),
                                List.of()));
        return id;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            RUN ln -s /dev /data                                    | /data        | leads to /dev
            RUN mkdir /a && ln -s ../b /a/c && ln -s ./dev /b       | /a/c/marker  | leads to /dev
            VOLUME /dev/marker                                      | /data        | leads to /dev
            RUN ln -s /dev/marker /link; VOLUME /link               | /data        | leads to /dev
            RUN ln -s data /data                                    | /data        | more than 255
            """)
    void aDeployerCannotMountOverKernelFileSystems(String steps, String target, String reason) throws Exception {
        String id = createDeployersContainer(steps, target);

        assertThatThrownBy(() -> host.containers.start(id)).hasMessageContaining(reason);
    }

    @Test
    void aSymlinkAddedToAVolumeAfterTheCreationIsCheckedToo() throws Exception {
        String id = createDeployersContainer("VOLUME /data", "/data/inner");
        String outer = dockerOrFail(
                "inspect", "-f", "{{range .Mounts}}{{if eq .Destination \"/data\"}}{{.Source}}{{end}}{{end}}", id);
        Files.createSymbolicLink(Path.of(outer, "inner"), Path.of("/dev/marker"));

        assertThatThrownBy(() -> host.containers.start(id)).hasMessageContaining("leads to /dev");
    }

    @Test
    void aDeployersMountFollowsHarmlessSymlinksAndPrecedesKernelMounts() throws Exception {
        String id = createDeployersContainer("RUN mkdir /real && ln -s real /data; VOLUME /dev/shm", "/data/dev");

        assertThat(host.containers.start(id)).isTrue();
        assertThat(host.containers.await(id)).isZero();
        assertThat(dockerOrFail("logs", id).lines())
                .containsSubsequence("/real/dev", "/proc", "/dev", "/dev/shm", "/dev/shm");
    }
}
