package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a deployer reads nothing of an image that a node has pulled with another stack's login.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrivateImagesIT {
    private final MachineFixture place = MachineFixture.make();
    private Process registry;
    private String host;
    private String digest;

    @BeforeAll
    void runPrivateImage() throws IOException {
        place.create("one");
        registry = new ProcessBuilder("python3", "src/test/resources/private-registry.py", place.host(), "/bin/busybox")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        digest = registry.inputReader().readLine();
        host = place.host() + ":5000";
        run("""
                docker swarm init
                panal user add otto --deploy bank | docker context import otto -
                panal user add ana --deploy blog --build | docker context import ana -
                echo secret | docker login -u bank --password-stdin %s""".formatted(host)).requireSuccess();
        create("otto", "bank", "web", "--with-registry-auth " + host + "/private")
                .requireSuccess();
        awaitOutput("logs bank_web", "marked-page");
        run("docker logout " + host).requireSuccess();
    }

    @AfterAll
    void remove() {
        Optional.ofNullable(registry).ifPresent(Process::destroy);
        place.close();
    }

    private ProcessResult run(String script) {
        return place.runInside("one", "set -e; unset DOCKER_HOST; cd /root\n" + script);
    }

    private ProcessResult create(String user, String stack, String name, String rest) {
        return run(
                "docker -c %s service create -d --name %2$s_%3$s -l com.docker.stack.namespace=%2$s --restart-condition none --stop-grace-period 0s %4$s"
                        .formatted(user, stack, name, rest));
    }

    private void awaitOutput(String command, String text) {
        Eventually.untilAsserted(
                () -> assertThat(run("docker service " + command).output()).contains(text));
    }

    @Test
    void itsNameAndItsDigestNeedTheLogin() {
        for (String image : List.of(
                host + "/private", host + "/private@" + digest, host + "/honest@" + digest, "busybox@" + digest)) {
            assertThat(create("ana", "blog", "copy", "--no-resolve-image " + image)
                            .err())
                    .as(image)
                    .contains("user ana may not use the image");
        }
        assertThat(run("""
                mkdir blog; cd blog; printf 'FROM %s/private\\nRUN ["/busybox", "cat", "/page"]' >Dockerfile
                echo 'services: {built: {build: .}}' >compose.yaml; panal --context ana stack deploy""".formatted(host)).output())
                .contains("could not build")
                .doesNotContain("marked-page");
        run("docker -c otto service update -d --env-add A=1 bank_web").requireSuccess();
    }

    @ParameterizedTest
    @CsvSource({"by-blob, No such image", "by-diff-id, has the unpacked digest"})
    void aRegistryThatOnlyNamesItsLayerGetsNoTask(String repository, String error) {
        create("ana", "blog", repository, host + "/" + repository).requireSuccess();

        awaitOutput("ps --no-trunc blog_" + repository, error);
    }

    @Test
    void aRegistryThatHasTheSameLayerWorks() {
        create("ana", "blog", "honest", host + "/honest").requireSuccess();

        awaitOutput("logs blog_honest", "marked-page");
    }
}
