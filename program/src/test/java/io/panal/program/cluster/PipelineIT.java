package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the manual's CI pipeline with the key of a deployer.
class PipelineIT {
    private static final String FILE = """
            services:
              %s:
                image: busybox
                command: sh -c '%s'
                environment: {WORD: private-value}
                stop_grace_period: 0s
                deploy: {update_config: {failure_action: rollback, monitor: 2s}, rollback_config: {monitor: 1s}}
            """;

    private final MachineFixture place = MachineFixture.make();

    @TempDir
    private Path home;

    @Test
    void aBadReleaseFailsThePipelineAndTheStackRollsBack() throws IOException {
        String pipeline = "SHOP_KEY=$(base64 -w0 pipeline.zip)\n"
                + Files.readString(Guide.page("start/production.md")).replaceFirst("(?s).*?(PANAL_KEY=.*?)```.*", "$1");
        try (place) {
            place.create("one");
            try (var _ = ImageRegistry.start(place, "library/busybox")) {
                place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                        .requireSuccess();
                shell("""
                        panal user add pipeline --deploy shop >pipeline.zip
                        panal context import shop pipeline.zip
                        panal user add vera --view shop | docker context import vera -
                        panal user add otto --deploy other | docker context import otto -
                        """).requireSuccess();
                writeComposeFile("web", "sleep 900");
                shell(pipeline).requireSuccess();
                writeComposeFile("web", "exit 3");
                ProcessResult bad = shell(pipeline);
                assertThat(bad.isSuccess()).isFalse();
                assertThat(bad.output()).contains("shop_web", "rolled back");
                writeComposeFile("web", "sleep 901");
                shell(pipeline).requireSuccess();
                writeComposeFile("renamed", "sleep 900");
                shell("docker stack deploy --prune --detach=false -c compose.yaml shop")
                        .requireSuccess();

                assertStackRollback();
            }
        }
    }

    private void assertStackRollback() {
        assertThat(shell("panal --context vera stack rollback shop").err()).contains("may only view");
        assertThat(shell("panal --context otto stack rollback shop").err()).contains("no recorded release");
        assertThat(shell("panal --context otto stack history shop").err()).contains("no recorded release");
        assertThat(shell("panal --context shop stack rollback shop").requireSuccess())
                .contains("to release 3", "Removing service shop_renamed", "Creating service shop_web");
        assertThat(shell("panal --context vera stack history shop").requireSuccess())
                .containsPattern(
                        "5 .* pipeline +succeeded.*\n4 .* unix:root +succeeded.*shop_web removed.*\n3 .*succeeded.*\n2 .*rolled back.*exit \\(3\\)")
                .doesNotContain("private-value");
        assertThat(shell("docker stack rm shop; panal stack history shop").err())
                .contains("no recorded release");
    }

    private void writeComposeFile(String service, String command) throws IOException {
        Files.writeString(home.resolve("compose.yaml"), FILE.formatted(service, command));
    }

    private ProcessResult shell(String script) {
        Map<String, String> environment = new HashMap<>(place.clientEnvironment("one"));
        environment.put("PATH", place.launcher().getParent() + ":" + System.getenv("PATH"));
        return Commands.run(environment, List.of("bash", "-ec", "cd " + home + "\n" + script));
    }
}
