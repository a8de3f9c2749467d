package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the client's archive on a [Laptop] with a deployer's key. Native calls are denied, because a Mac lacks
/// those of Linux.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientIT {
    private final MachineFixture place = MachineFixture.make();
    private Laptop laptop;
    private ImageRegistry registry;

    @BeforeAll
    void deploy() throws IOException {
        Path archives = Distribution.client();
        place.create("one");
        registry = ImageRegistry.start(place, "library/busybox");
        place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                .requireSuccess();
        laptop = Laptop.create(place.storage().resolve("laptop"), archives, place.address("one"));
        runAsRoot("%s -H unix://%s user add luis --deploy shop >luis.zip"
                .formatted(place.launcher(), place.socket("one")));
        laptop.runWithClient("""
                tar -xzf Downloads/panal-client_*.tar.gz
                cp -a panal-client 'moved client'
                sed -i s/--enable-native-access=ALL-UNNAMED/--illegal-native-access=deny/ panal-client/panal
                panal context import luis luis.zip
                echo 'services: {web: {image: busybox, command: [sh, -c, "echo hello; exec sleep 999"]}}' >compose.yaml
                panal -c luis stack deploy shop
                """);
    }

    @AfterAll
    void remove() {
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        place.close();
    }

    /// Runs a script with this host's programs, such as docker, on the laptop's files.
    private String runAsRoot(String script) {
        return Commands.run(
                        "env",
                        "-u",
                        "DOCKER_HOST",
                        "-C",
                        laptop.home().toString(),
                        "DOCKER_CONFIG=.docker",
                        "sh",
                        "-ec",
                        script)
                .requireSuccess();
    }

    @Test
    void theClientReadsLogsWithoutRootJavaOrDocker() {
        assertThat(laptop.run("java -version || docker --version || test -w /etc")
                        .isSuccess())
                .isFalse();
        assertThat(laptop.runWithClient("panal -c luis service logs shop_web")).contains("hello");
    }

    @Test
    void theClassCacheWorksInAnyDirectoryAndThroughALink() {
        // In this mode, Java does not start with a cache that it cannot use.
        assertThat(
                        laptop.runWithClient(
                                "ln -s 'moved client/panal' link; JDK_JAVA_OPTIONS='-XX:AOTMode=on -XX:+PrintCommandLineFlags' ./link -c luis whoami"))
                .contains("client.aot", "deploy=shop");
    }

    @Test
    void execPassesBinaryStreamsOptionsAndTheExitCode() {
        assertThat(laptop.runWithClient("""
                head -c 5000000 /dev/urandom >data
                panal -c luis exec -i shop_web.1 cat <data | cmp - data
                B=2 panal -c luis exec -e A=1 -e B -u 12 -w /tmp shop_web.1 sh -c 'echo $A $B $(id -u) $PWD; echo late >&2; exit 3' 2>err || echo $?
                cat err
                yes | panal -c luis exec -i shop_web.1 head -n 1
                panal -c luis exec -d shop_web.1 touch /tmp/detached
                panal -c luis exec shop_web.1 sh -c 'until ls /tmp/detached; do sleep 0.1; done'
                panal -c luis exec -it shop_web.1 sh 2>&1 || echo $?
                """).lines())
                .containsExactly(
                        "1 2 12 /tmp",
                        "3",
                        "late",
                        "y",
                        "/tmp/detached",
                        "the input device is not a TTY: leave out -t",
                        "1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"terminal", "dashboard"})
    void aShellFollowsTheWindowAndReportsItsExitCode(String way) {
        assertThat(laptop.runWithClient("python3 laptop.py %s luis".formatted(way)))
                .contains("resized");
    }

    @Test
    void bothClientsReadTheContextsOfTheOther() {
        runAsRoot(
                "docker context export luis luis.tar; docker context import stock luis.zip; docker context use stock");
        assertThat(laptop.runWithClient("""
                panal context ls
                panal whoami
                panal context create remote --description Rented --docker host=ssh://root@example.com
                panal context import --use exported - <luis.tar
                panal context rm stock
                """)).contains("stock *", "deploy=shop");
        assertThat(runAsRoot("docker context ls; docker service ls"))
                .contains("exported *", "Rented", "ssh://root@example.com", "shop_web")
                .doesNotContain("stock");
    }

    @Test
    void aKeyInTheEnvironmentNeedsNoImportAndLeavesNoFile() {
        assertThat(laptop.runWithClient("""
                mkdir temporary
                JDK_JAVA_OPTIONS=-Djava.io.tmpdir=temporary DOCKER_HOST=unix:///absent PANAL_KEY=$(base64 luis.zip) panal whoami
                rmdir temporary
                """)).contains("deploy=shop");
    }
}
