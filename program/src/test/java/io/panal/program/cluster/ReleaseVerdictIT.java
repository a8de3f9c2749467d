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

/// Tests the verdicts of a deployer's releases behind a real route, and what the commands print about them.
class ReleaseVerdictIT {
    private static final String FILE = """
            services:
              web:
                image: busybox
                init: true
                deploy: {labels: {io.panal.https: "shop.test:${PORT:-80}"}}
                command:
                  - sh
                  - -c
                  - |
                    echo version ${STATUS:-200}; ${START:-true}; mkdir -p /www/cgi-bin; cd /www
                    cat >cgi-bin/index.cgi <<'END'
                    #!/bin/sh
                    status=${STATUS:-200}; [ -z "$$QUERY_STRING" ] || status=${QUERY_STATUS:-200}
                    printf 'HTTP/1.0 %s Status\\r\\n\\r\\n%s' $$status $$status
                    END
                    chmod +x cgi-bin/index.cgi; exec httpd -f
            """;
    private static final String PANAL = "panal --context ana stack ";
    private static final String DEPLOY = PANAL + "deploy --read-as compose shop";

    private final MachineFixture place = MachineFixture.make();

    @TempDir
    private Path project;

    @Test
    void brokenReleasesFailAndNoRollbackReturnsToThem() throws IOException {
        Files.writeString(project.resolve("compose.yaml"), FILE);
        try (place) {
            place.create("one");
            try (var _ = ImageRegistry.start(place, "library/busybox")) {
                place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                        .requireSuccess();
                shell("""
                        panal user add ana --deploy shop --names shop.test | docker context import ana -
                        git init -q; git add .; git -c user.name=a -c user.email=a@shop.test commit -qm 'Add the shop'
                        """).requireSuccess();
                assertDryRuns();
                assertThat(shell("START='sleep 15' " + DEPLOY + " -m slow").requireSuccess())
                        .contains("does not listen on port 80 yet");
                assertFailedCommands();
                assertLateVerdict();
                assertCrashLoopFailsUnchangedDeployment();
            }
        }
    }

    private void assertDryRuns() {
        String dryRun = "echo '%s' | panal stack deploy --dry-run --read-as compose -f compose.yaml -f - shop";
        assertThat(fail(dryRun.formatted("services: {web: {ports: [\"80:80\"]}}")))
                .contains("routes need the ports 80 and 443");
        assertThat(fail("docker network create shop_default; " + dryRun.formatted("services: {}")))
                .contains("+ service shop_web", "network shop_default already exists");
        shell("docker network rm shop_default").requireSuccess();
        String external =
                dryRun.formatted("{services: {web: {volumes: [old:/old]}}, volumes: {old: {external: true}}}");
        assertThat(fail(external)).contains("external volume old is on no connected node");
        shell("docker volume create old").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(shell(external).output()).contains("+ service shop_web"));
        assertThat(shell(
                                "echo '{services: {web: {volumes: [d:/d], configs: [c]}}, volumes: {d: {}}, configs: {c: {content: a}}}' | "
                                        + DEPLOY + " --dry-run -f compose.yaml -f -")
                        .output())
                .contains("+ service shop_web")
                .doesNotContain("Warning");
    }

    private void assertFailedCommands() {
        assertRolledBack("touch new; START='sleep 15' PORT=8080 ", "listens on 80, not on the label's port 8080");
        assertRolledBack("STATUS=500 ", "500", "    version 500");
        assertRolledBack("START='echo no database; exit 3' ", "ended with status 3", "    no database");
    }

    private void assertRolledBack(String settings, String... reasons) {
        assertThat(fail(settings + DEPLOY))
                .contains("the previous version of shop_web runs again")
                .contains(reasons);
        assertThat(shell(curl()).requireSuccess()).isEqualTo("200");
    }

    private void assertLateVerdict() {
        shell("QUERY_STATUS=502 docker --context ana stack deploy -c compose.yaml shop")
                .requireSuccess();
        Eventually.untilAsserted(() -> assertThat(history()).startsWith("5 succeeded"));
        shell((curl() + "?query;").repeat(3)).requireSuccess();
        Eventually.untilAsserted(() -> assertThat(history()).startsWith("5 failed"));

        assertThat(shell(PANAL + "rollback shop").requireSuccess()).contains("to release 1");
        assertThat(fail(PANAL + "rollback shop")).contains("has no earlier release");
        assertThat(shell(curl() + "?query").requireSuccess()).isEqualTo("200");
        String commit = shell("git rev-parse --short=7 HEAD").requireSuccess();
        assertThat(history())
                .contains(
                        "6 succeeded " + commit,
                        "2 rolled back " + commit + "-dirty",
                        "1 succeeded " + commit + " Add the shop slow");
    }

    private void assertCrashLoopFailsUnchangedDeployment() {
        String deploy = "echo '{services: {worker: {image: busybox, command: sh -c \"sleep 4; exit 3\"}}}' | " + DEPLOY
                + " -f compose.yaml -f - ";
        shell(deploy + "--detach").requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(shell("panal service ps shop_worker").output().split("exit \\(3\\)"))
                        .hasSizeGreaterThan(3));

        assertThat(fail(deploy + "--timeout 20s")).contains("shop_worker").doesNotContain("Stack shop runs:");
    }

    private String curl() {
        return "curl -sk -m 5 --connect-to ::%s: https://shop.test".formatted(place.address("one"));
    }

    private String history() {
        return shell(PANAL + "history --format '{{.Release}} {{.Verdict}} {{.Commit}} {{.Subject}} {{.Message}}' shop")
                .requireSuccess();
    }

    private String fail(String script) {
        ProcessResult result = shell(script);
        assertThat(result.isSuccess()).as(result.output()).isFalse();
        return result.output();
    }

    private ProcessResult shell(String script) {
        Map<String, String> environment = new HashMap<>(place.clientEnvironment("one"));
        environment.put("PATH", place.launcher().getParent() + ":" + System.getenv("PATH"));
        return Commands.run(environment, List.of("bash", "-ec", "cd " + project + "\n" + script));
    }
}
