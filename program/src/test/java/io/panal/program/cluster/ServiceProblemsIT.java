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
import org.junit.jupiter.params.provider.FieldSource;

/// Tests that `panal doctor` finds failures of services. All services are broken concurrently, because most
/// failures take minutes to be reported.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceProblemsIT {
    private static final List<BrokenService> ROWS = List.of(
            new BrokenService(
                    "unready",
                    "--health-cmd='test -e /state/unready' --health-interval=1s --health-start-period=1h",
                    "exec sleep 9999",
                    "health check.*no task is ready .critical",
                    "0 of 1 tasks"),
            new BrokenService(
                    "hung",
                    "--mode=replicated-job --label='io.panal.schedule={\"cron\":\"* * * * *\"}'",
                    "test -e /state/hung || exec sleep 9999",
                    "its last run has not ended",
                    "hung"),
            new BrokenService(
                    "ends",
                    "",
                    "echo last words; sleep 70; test ! -e /state/ends || exec sleep 9999",
                    "again and again: status 0 after",
                    "last words"),
            new BrokenService(
                    "crashes",
                    "",
                    "echo last words; sleep 70; test -e /state/crashes && exec sleep 9999",
                    "again and again: task: non-zero exit",
                    "last words"));

    private final MachineFixture place = MachineFixture.make();
    private ImageRegistry registry;

    /// A service that fails in a specific way, with the expected problem report.
    ///
    /// @param script the container's script, which works once the file `/state/SERVICE` exists
    /// @param cause a regex for the problem's line
    /// @param remedyOutput the expected output of the remedy's first command
    private record BrokenService(String service, String options, String script, String cause, String remedyOutput) {
        @Override
        public String toString() {
            return service;
        }
    }

    @BeforeAll
    void breakAll() throws IOException {
        place.create("one", "two");
        registry = ImageRegistry.start(place, "busybox");
        run("mkdir /var/state; docker swarm init");
        place.runInside("two", run("docker swarm join-token worker | grep docker"))
                .requireSuccess();
        for (BrokenService row : ROWS) {
            create(row.service(), "one --mount=type=bind,src=/var/state,dst=/state " + row.options(), row.script());
        }
    }

    @AfterAll
    void tearDown() {
        try (place) {
            Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        }
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("ROWS")
    void aBrokenServiceIsReportedAndClearedByTheRemedy(BrokenService row) {
        String start = "WRONG  services: service " + row.service();
        String doctorOutput = Eventually.awaitMatch(
                row.cause(),
                this::doctor,
                text -> text.lines().anyMatch(line -> line.matches(start + ".*" + row.cause() + ".*")));
        String command = doctorOutput.substring(doctorOutput.indexOf(start)).split("`", 3)[1];

        assertThat(run(command.contains("update") ? "touch /var/state/%s; %s -d".formatted(row, command) : command))
                .contains(row.remedyOutput());
        run("touch /var/state/" + row);
        if (command.contains("logs")) {
            // Deploys the fixed program.
            run("docker service update -d --force " + row);
        }

        Eventually.untilAsserted(
                () -> assertThat(doctor()).contains("ok     leader").doesNotContain(start));
    }

    @Test
    void aDeadNodesEffectsAreGroupedUnderTheNodeAndRatedByClientImpact() {
        for (String name : List.of("db", "unused")) {
            create(name, "two --mount=src=%s,dst=/data".formatted(name), "touch /data/row; exec sleep 9999");
            Eventually.untilAsserted(() -> assertThat(run("docker service ps --format {{.CurrentState}} " + name))
                    .contains("Running"));
        }
        run("docker service rm unused");

        place.machine("kill", "two").requireSuccess();

        Eventually.untilAsserted(() -> assertThat(doctor())
                .containsSubsequence(
                        "\nWRONG  nodes: node two is down",
                        "   WRONG  services: service db",
                        "no task is ready (critical",
                        "   note   volumes: volume unused",
                        "#nodes"));
        place.machine("start", "two").requireSuccess();
        Eventually.untilAsserted(() ->
                assertThat(doctor()).contains("ok     nodes", "ok     volumes").doesNotContain("service db"));
    }

    /// Creates a service that runs the script on a specific node.
    ///
    /// @param options the node's name, followed by further flags of `service create`
    private void create(String name, String options, String script) {
        run("docker service create -d --stop-signal=KILL --name=%s --constraint=node.hostname==%s %s sh -c '%s'"
                .formatted(name, options, registry.image("busybox"), script));
    }

    private String doctor() {
        return MachineFixture.runCliInProcess(place.tlsEnvironment("one"), List.of("doctor"))
                .output();
    }

    private String run(String script) {
        return place.runInside("one", script).requireSuccess();
    }
}
