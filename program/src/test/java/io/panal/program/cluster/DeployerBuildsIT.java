package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.Hashes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the grant `--build` on a real manager and worker, through the contexts of real deployers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeployerBuildsIT {
    private static final String FILE = """
            services:
              web:
                build: .
                command: sleep 9999
                stop_grace_period: 0s
                deploy:
                  placement: {constraints: [node.role==worker]}
                  resources: {limits: {cpus: "0.5", memory: 32M}}
                  update_config: {monitor: 1ms}
            """;
    private MachineFixture place;
    private ImageRegistry registry;
    private Path home;
    /// The name and digest of the image that the stack `bank` runs.
    private String bankImage;

    @BeforeAll
    void createSwarm() throws Exception {
        place = MachineFixture.make();
        place.create("--disk-size=2g", "one", "two");
        registry = ImageRegistry.start(place, "busybox");
        home = Files.createDirectory(place.storage().resolve("laptop"));
        place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                .requireSuccess();
        String token = place.panal("one", "swarm", "join-token", "-q", "worker").requireSuccess();
        place.docker("two", "swarm", "join", "--token", token, place.address("one") + ":2377")
                .requireSuccess();
        shell("docker context create root --docker host=unix://%s; docker context use root"
                        .formatted(place.socket("one")))
                .requireSuccess();
        addUser("ana", "--deploy blog,library --build --max-cpus 1 --max-memory 128M");
        addUser("otto", "--deploy bank --build");
        deploy("otto", "bank", "RUN echo private >/page").requireSuccess();
        bankImage = imageOf("bank_web");
    }

    @AfterAll
    void tearDown() {
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        Optional.ofNullable(place).ifPresent(MachineFixture::close);
    }

    @Test
    void aDeployerShipsSourceToAnotherNodeAndRollsBack() throws IOException {
        addUser("luis", "--deploy shop");
        Path page =
                Files.writeString(Files.createDirectory(home.resolve("shop")).resolve("page"), "first");
        Files.write(page.resolveSibling("large"), new byte[20 << 20]);
        String file = " -f %s shop".formatted(page.resolveSibling("compose.yaml"));
        assertThat(deploy("luis", "shop", "COPY page /").err()).contains("`panal user update luis --build`");
        assertThat(panal("luis", "stack deploy --dry-run" + file).err()).contains("`panal user update luis --build`");

        panal("root", "user update luis --build").requireSuccess();
        assertThat(panal("root", "user ls").requireSuccess()).containsPattern("luis +deploy=shop +grant=build");
        deploy("luis", "shop", "COPY page /").requireSuccess();
        assertThat(imageOf("shop_web")).startsWith("panal.internal/shop/web:latest@sha256:");
        assertThat(pageOf("shop")).isEqualTo("first");
        assertThat(deploy("luis", "shop", "COPY page /").requireSuccess()).doesNotContain("Updating");
        assertThat(panal("luis", "stack deploy --dry-run" + file).requireSuccess())
                .doesNotContain("shop_web");

        Files.writeString(page, "second");
        assertThat(deploy("luis", "shop", "COPY page /").requireSuccess()).contains("Uploaded 6B of");
        assertThat(pageOf("shop")).isEqualTo("second");
        panal("luis", "stack rollback shop").requireSuccess();
        assertThat(pageOf("shop")).isEqualTo("first");
        assertThat(panal("root", "audit --stack shop").requireSuccess())
                .containsPattern("luis +\\S+ +build\\S* +shop_web +denied")
                .containsPattern("luis +\\S+ +build +shop_web +ok");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remote=http://127.0.0.1:1/",
                "version=2",
                "networkmode=host",
                "networkmode=bank_default",
                "networkmode=none&networkmode=bridge",
                "cgroupparent=/",
                "cachefrom=[]",
                "rm=0",
                "ulimits=[]",
                "memory=0",
                "session=x",
                "Remote=x",
                "stack=bank"
            })
    void otherParametersAreTheAdministrators(String parameter) throws IOException {
        assertThat(build("ana", "blog&" + parameter, "")).endsWith("403");
    }

    @Test
    void aBuildNeedsAStackOfTheUser() throws IOException {
        assertThat(build("ana", "bank", "")).contains("--deploy bank").endsWith("403");
        assertThat(build("ana", "", "")).contains("panal stack deploy").endsWith("403");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ADD http://127.0.0.1:1/file /                                       | fetches no URL
            ADD git@127.0.0.1:a/b.git /                                         | fetches no URL
            ONBUILD ADD http://127.0.0.1:1/file /~FROM base                     | fetches no URL
            RUN --network=host true                                             | only an administrator
            ONBUILD RUN --network=host true~FROM base                           | only an administrator
            RUN --security=insecure true                                        | not supported
            RUN --device=a true                                                 | device
            RUN --mount=type=tmpfs,target=/proc/sys true                        | only an administrator
            RUN ln -s /sys /link~RUN --mount=type=tmpfs,target=/link/fs true    | only an administrator
            RUN mknod /kmsg c 1 11 && head -c 0 /kmsg                           | not permitted
            FROM panal.internal/bank/web                                        | built for another stack
            COPY --from=panal.internal/bank/web /page /                         | built for another stack
            RUN --mount=from=panal.internal/bank/web,target=/m true             | built for another stack
            FROM sha256:ab                                                      | cannot use the image ID
            """)
    void aDockerfileGetsNoMoreThanATask(String steps, String refusal) throws IOException {
        assertThat(build("ana", "blog", steps.replace('~', '\n')))
                .contains(refusal)
                .doesNotContain("Successfully");
    }

    @Test
    void anotherStacksImageRunsUnderNoName() throws IOException {
        deploy("root", "office", "RUN echo private >/page").requireSuccess();
        assertThat(imageOf("office_web")).startsWith("office-web:latest@");
        assertThat(build("ana", "blog", "FROM office-web")).contains("built for another stack");

        String id =
                shell("docker image inspect -f {{.Id}} panal.internal/bank/web").requireSuccess();
        String onManager = "--constraint node.role==manager ";
        String create =
                "docker -c ana service create -d --name blog_copy -l com.docker.stack.namespace=blog --limit-cpu 0.1 --limit-memory 8M --restart-condition none %s true";
        assertThat(shell(create.formatted("panal.internal/bank/web")).err()).contains("built for another stack");
        for (String image :
                List.of("--constraint node.role==worker " + bankImage.replace("/bank/", "/blog/"), onManager + id)) {
            shell(create.formatted(image)).requireSuccess();
            Eventually.untilAsserted(() -> assertThat(
                            panal("ana", "service ps --no-trunc blog_copy").output())
                    .contains("built for another stack"));
            panal("ana", "service rm blog_copy").requireSuccess();
        }
    }

    @Test
    void aDeployerChoosesNeitherTagNorOwner() throws IOException {
        assertThat(build("ana", "library&t=nginx&t=panal.internal/bank/web", "LABEL internal.panal.stack=bank"))
                .contains("tags are not set", "Successfully tagged panal.internal/library/web:latest");
        assertThat(shell("docker images --format {{.Repository}}")
                        .requireSuccess()
                        .lines())
                .doesNotContain("nginx", "web");
        assertThat(build("otto", "bank", "FROM panal.internal/library/web")).contains("built for another stack");
        assertThat(build("ana", "library", "FROM library-web")).contains("Successfully");
    }

    @Test
    void cachedStepsAndCacheMountsBelongToTheStack() throws IOException {
        String step = "RUN --mount=type=cache,target=/c echo >>/c/runs; echo runs=$(wc -l </c/runs)";
        assertThat(build("otto", "bank", step)).contains("runs=1");
        assertThat(build("ana", "blog", step)).contains("runs=1");
        assertThat(shell("DOCKER_BUILDKIT=0 docker build - <Dockerfile").requireSuccess())
                .contains("runs=1");
        assertThat(build("ana", "blog", step)).contains("Using cache");
        assertThat(build("ana", "blog&nocache=1", step)).contains("runs=2");
    }

    @Test
    void aCommandHasTheCapabilitiesQuotasAndNetworkOfATask() throws IOException {
        String neighbour = shell(
                        "docker run -d --name neighbour %s httpd -f -h /etc >/dev/null; docker inspect -f {{.NetworkSettings.IPAddress}} neighbour"
                                .formatted(registry.image("busybox")))
                .requireSuccess();
        String output =
                build("ana", "blog", """
                RUN <<END
                #!/bin/sh
                grep CapBnd /proc/1/status; cd /sys/fs/cgroup
                echo limits $(cat memory.max memory/memory.limit_in_bytes pids.max pids/pids.max cpu.max cpu/cpu.cfs_quota_us)
                wget -qO- http://%s/v2/; echo registry=$?
                nc -w 1 %s 80 </dev/null; echo neighbour=$?
                END
                """.formatted(registry.image("busybox").replaceFirst("/.*", ""), neighbour));

        assertThat(output).contains("00000000a80405fb", "limits 134217728 4096 100000", "registry=0", "neighbour=1");
        assertThat(shell("DOCKER_BUILDKIT=0 docker build - <Dockerfile").requireSuccess())
                .contains("neighbour=0");
    }

    /// A layer cannot contain a file with a whiteout's name, so that file must not reach the shared snapshot.
    @Test
    void aStepHasOnlyTheFilesOfItsLayer() throws IOException {
        assertThat(build("ana", "blog", "RUN touch /.wh.hidden\nRUN test ! -e /.wh.hidden"))
                .contains("Successfully");
    }

    @Test
    void aContextLeadsToNoFileOfTheHost() throws IOException {
        writeDockerfile(home, "RUN --mount=target=/m ls /m");
        shell("ln -sfn /usr/share link; tar cf context.tar --transform 's,^link$,.,' link Dockerfile")
                .requireSuccess();
        assertThat(post("ana", "blog")).contains("neither a regular file nor a directory");

        writeDockerfile(home, "RUN --mount=source=link,target=/m ls /m");
        shell("tar cf context.tar link Dockerfile").requireSuccess();
        assertThat(post("ana", "blog")).contains("not found");
    }

    @Test
    void theDaemonStartsNoDecompressorForADeployer() throws IOException {
        writeDockerfile(home, "ADD files.tgz /a\nRUN test -f /a/Dockerfile\nADD files.bz2 /b");
        shell("tar czf files.tgz Dockerfile; echo BZh9 >files.bz2; tar czf context.tar files.* Dockerfile")
                .requireSuccess();
        assertThat(post("ana", "blog")).contains("Step 4/4", "unpacks no bzip2");

        shell("cp files.bz2 context.tar").requireSuccess();
        assertThat(post("ana", "blog")).contains("unpacks no bzip2");
    }

    @Test
    void aStoredContextBelongsToItsStackAndUserAndHasALimit() throws IOException {
        addUser("rosa", "--deploy bank --build");
        assertThat(listContext("otto")).matches("200 [0-9]{3}");
        assertThat(listContext("rosa")).as("an empty listing").isEqualTo("200 6");
        assertThat(listContext("ana")).startsWith("403");

        shell("mkdir -p library; truncate -s 2049M library/large").requireSuccess();
        assertThat(deploy("ana", "library", "COPY large /").err()).contains("the limit is 2GiB");
    }

    /// Lists the stored context of the stack `bank`, and returns the response's status and size.
    private String listContext(String user) {
        return shell("""
                cd contexts/tls/%s/docker
                curl -s --noproxy '*' --cacert ca.pem --cert cert.pem --key key.pem -w '%%{http_code} %%{size_download}' \
                  -o /dev/null -d '' 'https://%s:2386/build/context?service=web&context=web&stack=bank'
                """.formatted(Hashes.hex(user), place.address("one"))).requireSuccess();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RUN --mount=type=tmpfs,target=/a/$A --mount=type=tmpfs,target=/b/$A true",
                "RUN --mount=source=$A$A,target=/m true",
                "COPY --chmod=$A$A Dockerfile /"
            })
    void flagsAreLimitedAfterExpansion(String step) throws IOException {
        assertThat(build("ana", "blog", "ARG A=" + "a".repeat(2100) + "\n" + step))
                .contains("at most 4096 characters");
    }

    @Test
    void aCacheMountCannotHideFilesFromTheLimit() throws IOException {
        String step = "RUN --mount=type=cache,target=/deep ";

        assertThat(build("ana", "blog", step + "mkdir -p /deep" + "/d".repeat(130)))
                .contains("Successfully");
        assertThat(build("ana", "blog", step + "test ! -e /deep/d")).contains("Successfully");
    }

    @Test
    void aContextAboveATenthOfTheDiskIsNotKept() throws IOException {
        addUser("mia", "--deploy bank --build");
        shell("truncate -s 210M bank/large").requireSuccess();
        ProcessResult result = deploy("mia", "bank", "RUN false\nCOPY large /");
        Files.delete(home.resolve("bank/large"));

        assertThat(result.output()).contains("non-zero code: 1");
        assertThat(listContext("mia")).as("an empty listing").isEqualTo("200 6");
    }

    @Test
    void aBuildHasLimitsOfSize() throws IOException {
        assertThat(build("ana", "blog", "USER 0\n".repeat(300))).contains("at most 300 instructions");
        assertThat(build("ana", "blog", "#\n".repeat(66_000))).contains("at most 131072 bytes");
        assertThat(build("ana", "blog", "COPY " + "a* ".repeat(1400) + "/")).contains("at most 4096 characters");
        assertThat(build("ana", "blog", "RUN false\nFROM base\nFROM base\nRUN true"))
                .contains("non-zero code: 1");
    }

    @Test
    void aBuildThatTakesAQuarterOfTheDiskIsStoppedAndItsCacheRemoved() throws IOException {
        String step = "RUN --mount=type=cache,target=/large ";
        assertThat(build("otto", "bank", "RUN echo unused")).contains("Successfully");
        assertThat(build("otto", "bank", "RUN echo latest")).contains("Successfully");

        assertThat(build("otto", "bank", step + "dd if=/dev/zero of=/large/file bs=1M count=600; sleep 60"))
                .contains("too little space");

        assertThat(build("otto", "bank", "RUN echo unused\n" + step + "test ! -e /large/file"))
                .contains("Successfully")
                .doesNotContain("Using cache");
        assertThat(shell("docker run --rm %s cat /page".formatted(bankImage.replaceFirst(".*@", "")))
                        .requireSuccess())
                .as("the image that the service needs")
                .isEqualTo("private");
    }

    @ParameterizedTest
    @CsvSource({"eva, user update eva --build=false, 403", "ivan, user rm ivan, 401"})
    void aUserHasOneBuildWhichEndsWithTheGrant(String user, String revocation, String status) throws Exception {
        addUser(user, "--deploy wiki,forum --build");
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> first = scope.submit(() -> build(user, "wiki", "RUN sleep 99"));
            Eventually.untilAsserted(() -> assertThat(buildContainers()).contains("Up"));
            assertThat(post(user, "forum")).contains("already has a build").endsWith("429");

            panal("root", revocation).requireSuccess();

            assertThat(first.get()).doesNotContain("Successfully");
        }
        Eventually.awaitEqual("the build's containers", "", this::buildContainers);
        assertThat(post(user, "wiki")).endsWith(status);
    }

    private String buildContainers() {
        return shell("docker ps -a --no-trunc | sed -n '/sleep 99[^9]/p'").requireSuccess();
    }

    private String imageOf(String service) {
        return panal("root", "service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Image}} " + service)
                .requireSuccess();
    }

    private String pageOf(String stack) {
        return shell("docker exec %s_web.1 cat /page".formatted(stack)).requireSuccess();
    }

    private void writeDockerfile(Path directory, String steps) throws IOException {
        Files.writeString(
                directory.resolve("Dockerfile"), "FROM %s AS base\n%s\n".formatted(registry.image("busybox"), steps));
    }

    private ProcessResult deploy(String user, String stack, String steps) throws IOException {
        Path project = Files.createDirectories(home.resolve(stack));
        writeDockerfile(project, steps);
        return panal(
                user,
                "stack deploy -f %s %s".formatted(Files.writeString(project.resolve("compose.yaml"), FILE), stack));
    }

    /// Builds without Panal's client, and returns the response followed by its status.
    private String build(String user, String stack, String steps) throws IOException {
        writeDockerfile(home, steps);
        shell("tar cf context.tar Dockerfile").requireSuccess();
        return post(user, stack);
    }

    private String post(String user, String stack) {
        return shell("""
                keys=contexts/tls/%s/docker
                curl -sg --noproxy '*' --cacert $keys/ca.pem --cert $keys/cert.pem --key $keys/key.pem -w '%%{http_code}' \
                  -H 'Content-Type: application/x-tar' --data-binary @context.tar 'https://%s:2386/build?service=web&stack=%s'
                """.formatted(Hashes.hex(user), place.address("one"), stack))
                .out()
                .strip();
    }

    private void addUser(String name, String options) {
        shell("panal user add %1$s %2$s >key.zip; docker context import %1$s key.zip".formatted(name, options))
                .requireSuccess();
    }

    private ProcessResult shell(String script) {
        return Commands.run(
                Map.of(
                        "DOCKER_CONFIG",
                        home.toString(),
                        "PATH",
                        place.launcher().getParent() + ":" + System.getenv("PATH")),
                List.of("env", "-u", "DOCKER_HOST", "-C", home.toString(), "bash", "-ec", script));
    }

    private ProcessResult panal(String context, String words) {
        return MachineFixture.runCliInProcess(
                Map.of("DOCKER_CONFIG", home.toString(), "DOCKER_CONTEXT", context), List.of(words.split(" ")));
    }
}
