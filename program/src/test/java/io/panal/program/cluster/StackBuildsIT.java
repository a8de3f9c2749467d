package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that `panal stack deploy` builds what real compose with BuildKit builds, and that the stack then runs it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StackBuildsIT {
    private static final String DOCKER = "export DOCKER_HOST=unix:///run/docker.sock; ";
    private static final String PANAL = "export DOCKER_HOST=unix:///run/panal/docker.sock; ";
    private static final String DESCRIBE = """
            docker image inspect -f '{{with .Config}}{{.Env}} {{index . "User"}} {{index . "WorkingDir"}} {{index . "ExposedPorts"}} \
            {{index . "StopSignal"}} {{index .Labels "own"}} {{index .Labels "of.file"}}{{end}}' %1$s | sed 's/<no value>//g'
            docker run --rm --network none %1$s sh -c 'cd /out; find . | sort | while read -r file; do
                stat -c "%%N %%F %%a %%u %%g" "$file"; [ ! -f "$file" ] || md5sum <"$file"; done'
            """;
    private static final String SERVICE =
            "command: sleep 1000, networks: [host], stop_grace_period: 0s, deploy: {update_config: {monitor: 1ms}}";

    private MachineFixture place;
    private ImageRegistry registry;

    @BeforeAll
    void startBothEngines() throws IOException {
        MachineDocker docker = MachineDocker.fetch();
        place = MachineFixture.make();
        place.create("one");
        registry = ImageRegistry.start(place, "library/busybox");
        docker.start(place, "one");
        run("", "docker swarm init; docker pull -q busybox; " + DOCKER + "docker pull -q busybox");
    }

    @AfterAll
    void remove() {
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        Optional.ofNullable(place).ifPresent(MachineFixture::close);
    }

    private ProcessResult attempt(String directory, String script) {
        ProcessResult ran = place.runInside(
                "one", "set -e; %smkdir -p /root/%2$s; cd /root/%2$s; %3$s".formatted(PANAL, directory, script));
        System.out.printf("$ %s%n%s", script, ran.output());
        return ran;
    }

    private String run(String directory, String script) {
        return attempt(directory, script).requireSuccess();
    }

    private void write(String stack, String file, String text) {
        run(stack, "mkdir -p $(dirname %1$s); cat >%1$s <<'TEXT'\n%2$s\nTEXT".formatted(file, text));
    }

    private void writeServices(String stack, String services) {
        write(
                stack,
                "compose.yaml",
                "x-s: &s {%s}\nnetworks: {host: {external: true}}\nservices:\n%s"
                        .formatted(SERVICE, services.indent(2)));
    }

    private String readInTask(String service, String file) {
        return run("", "docker exec $(docker ps -qf name=%s) cat %s".formatted(service, file));
    }

    IntStream seeds() {
        int first = Integer.getInteger("panal.seed", 0);
        return IntStream.range(first, first + Integer.getInteger("panal.projects", 12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aGeneratedProjectGivesTheImageThatComposeBuilds(int seed) {
        String name = "p" + seed;
        run("", new GeneratedProject(seed).generate(name));

        ProcessResult compose = attempt(name, DOCKER + "docker compose --progress quiet build");
        ProcessResult panal = attempt(name, "panal stack deploy -q -d");

        assertThat(panal.status() == 0).as(compose.output() + panal.output()).isEqualTo(compose.status() == 0);
        if (compose.status() == 0) {
            String describe = DESCRIBE.formatted(name + "-" + name);
            assertThat(run(name, describe)).contains(name).isEqualTo(run(name, DOCKER + describe));
        }
    }

    @Test
    void servicesWithTheSameBuildShareItAndAreListedByName() {
        writeServices(
                "many",
                IntStream.rangeClosed(1, 9)
                        .mapToObj(number ->
                                "s%1$d: {<<: *s, build: ., image: many, command: [sh, -c, 'echo I am %1$d; sleep 1000']}\n"
                                        .formatted(number))
                        .collect(Collectors.joining()));
        write("many", "Dockerfile", "FROM busybox\nCOPY page /");
        write("many", "page", "page");

        assertThat(run("many", "panal stack deploy")).containsOnlyOnce("Building image");

        assertThat(readInTask("many_s1", "/page")).isEqualTo("page");
        String tasks = "stack ps --format '{{.Name}} {{.Node}}' many";
        assertThat(run("many", "panal " + tasks)).contains("many_s9.1 one").isEqualTo(run("many", "docker " + tasks));
        assertThat(run("many", "panal stack logs --no-task-ids").lines())
                .hasSize(9)
                .allMatch(line -> line.matches("many_s(\\d)\\.1@one +\\| I am \\1"));
        run("many", "panal stack rm many");
    }

    @Test
    void differentBuildsUnderOneNameAreRefused() {
        writeServices("clash", """
                one: {<<: *s, image: clash, build: .}
                two: {<<: *s, image: clash, build: {context: ., args: {V: other}}}""");
        write("clash", "Dockerfile", "FROM busybox\nARG V=base\nENV V=$V");

        ProcessResult refused = attempt("clash", "panal stack deploy");

        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains("the services one and two build different images");
        assertThat(run("clash", "panal service ls")).doesNotContain("clash");
    }

    @Test
    void aGrowingFileThatNoStepReadsIsNeitherSentNorWatched() {
        writeServices("growing", "web: {<<: *s, build: .}");
        write("growing", "Dockerfile", "FROM busybox\nCOPY src /src");
        write("growing", "src/page", "page");

        String output = run("growing", """
                mkdir data; head -c 30M /dev/urandom >data/wal
                while echo row >>data/wal; do sleep 0.01; done & trap "kill $!" EXIT
                panal stack deploy""");

        assertThat(output).doesNotContain("MB");
        assertThat(readInTask("growing_web", "/src/page")).isEqualTo("page");
    }

    @Test
    void theTriggersOfABaseImageGetTheFilesThatTheyRead() {
        run(
                "triggers",
                "printf 'FROM busybox\\nONBUILD COPY page /page' | DOCKER_BUILDKIT=0 docker build -q -t with-trigger -");
        writeServices("triggers", "web: {<<: *s, build: .}");
        run("triggers", "echo FROM with-trigger >Dockerfile; echo read >page; panal stack deploy");

        assertThat(readInTask("triggers_web", "/page")).isEqualTo("read");
    }

    @Test
    void eachWayToBuildAgainRunsTheNewCode() {
        writeServices("again", """
                app: {<<: *s, build: app, image: again-own}
                other: {<<: *s, build: {context: other, additional_contexts: {base: "service:common"}}}
                common: {<<: *s, build: base}
                """);
        write("again", "app/Dockerfile", "FROM again-common\nCOPY own /");
        write("again", "other/Dockerfile", "FROM base");
        write("again", "base/dockerfile", "FROM busybox\nCOPY base /\nRUN cat /proc/sys/kernel/random/uuid >/run-id");
        run("again", "echo 1 >app/own; echo 1 >base/base; panal stack deploy");

        run("again", "echo 2 >app/own; echo 2 >base/base; panal stack deploy");
        assertThat(readInTask("again_app", "/own /base")).isEqualTo("2\n2");
        assertThat(readInTask("again_other", "/base")).isEqualTo("2");

        String cached = readInTask("again_app", "/run-id");
        run("again", "panal stack deploy --pull");
        assertThat(readInTask("again_app", "/run-id")).isEqualTo(cached);
        run("again", "panal stack deploy --no-cache");
        assertThat(readInTask("again_app", "/run-id")).isNotEqualTo(cached);

        run(
                "again",
                "echo 3 >app/own; DOCKER_BUILDKIT=0 docker build -q -t again-own app; panal service update -q --force again_app");
        assertThat(readInTask("again_app", "/own")).isEqualTo("3");
    }

    @Test
    void aReplacedFileReachesTheTaskAndAVolumeOverNewFilesIsNamed() {
        writeServices("mounts", "web: {<<: *s, build: ., volumes: ['./app.conf:/app.conf', 'assets:/assets']}");
        write("mounts", "Dockerfile", "FROM busybox\nCOPY app.js /assets/");
        run("mounts", "echo 'volumes: {assets: }' >>compose.yaml; echo 1 | tee app.js >app.conf; panal stack deploy");

        assertThat(run("mounts", "echo 2 >new; mv new app.conf; panal stack deploy 2>&1"))
                .doesNotContain("hides");
        assertThat(readInTask("mounts_web", "/app.conf")).isEqualTo("2");
        assertThat(run("mounts", "echo 2 >app.js; panal stack deploy 2>&1")).contains("new files in /assets", "hides");
    }

    @Test
    void theClientsProxiesReachARunButNotTheImage() {
        writeServices("proxies", "web: {<<: *s, build: .}");
        write("proxies", "Dockerfile", "FROM busybox\nRUN echo $http_proxy/$HTTP_PROXY >/seen");
        write("proxies", "client/config.json", "{\"proxies\": {\"default\": {\"httpProxy\": \"http://proxy.test\"}}}");

        run("proxies", "DOCKER_CONFIG=$PWD/client panal stack deploy");

        assertThat(readInTask("proxies_web", "/seen")).isEqualTo("http://proxy.test/http://proxy.test");
        assertThat(run("", "docker history --no-trunc proxies-web; docker inspect proxies-web"))
                .doesNotContain("proxy.test");
    }

    @Test
    void aDryRunNamesTheFileOfAMistake() {
        writeServices("wrong", "web: {<<: *s, build: {dockerfile: app.Dockerfile}}");
        write("wrong", "app.Dockerfile", "FROM busybox\nRUM true");
        assertThat(run("wrong", "! panal stack deploy --dry-run 2>&1"))
                .contains("/wrong/app.Dockerfile:2")
                .doesNotContain(".panal");

        assertThat(run(
                        "wrong",
                        "echo FROM busybox | iconv -t UTF-16 >app.Dockerfile; ! panal stack deploy --dry-run 2>&1"))
                .contains("not UTF-8");
        assertThat(
                        run(
                                "wrong",
                                "printf 'FROM busybox\\nCOPY . /' >app.Dockerfile; echo .env | iconv -t UTF-16 >.dockerignore; ! panal stack deploy 2>&1"))
                .contains(".dockerignore: this is not UTF-8");
    }

    @Test
    void aLongLineOfAServiceStaysOneLine() {
        run(
                "",
                "panal service create -q --name long --network host busybox sh -c 'head -c 40000 /dev/zero | tr \"\\0\" x; echo; sleep 1000'");

        assertThat(run("", "docker service logs long").lines())
                .singleElement()
                .asString()
                .endsWith(" " + "x".repeat(40_000));
    }

    @Test
    void theExportOfANewContainerHasDockersFiles() {
        String list =
                "docker export $(docker create busybox) | tar t | grep -E '^(.dockerenv|dev/|etc/(mtab|host|resolv)|proc|sys)' | sort";

        assertThat(run("", list)).contains(".dockerenv").isEqualTo(run("", DOCKER + list));
    }

    @Test
    void theImagesOfARemovedStackGo() {
        writeServices("gone", "web: {<<: *s, build: .}");
        write("gone", "Dockerfile", "FROM busybox\nCOPY data /");
        String deploy = "head -c 20M /dev/urandom >data; panal stack deploy -q; ";
        // The last context stays in a cache, which has a limit of its own.
        String findLarge =
                "find /var/lib/panal -type f -size +19M -not -path '*/build-contexts/*' -not -path '*/raft/*' -newer compose.yaml";
        run("gone", deploy.repeat(3) + "panal stack rollback -q gone");
        assertThat(run("gone", findLarge)).isNotEmpty();
        run("gone", "panal stack rm gone");
        // find fails if a directory vanishes under it.
        Eventually.awaitEqual("the large files", "", () -> run("gone", findLarge + " 2>&1 || :"));
    }
}
