package io.panal.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `panal doctor --fix` against a fake daemon that adds a firewall rule once permitted.
class DoctorFixTest {
    @TempDir
    Path root;

    private boolean hasRule;

    private final class Daemon implements EngineTransport {
        @Override
        public Response send(String method, String path, String headers, byte[] body) {
            String response = "{\"DockerRootDir\":\"/var/lib/panal\"}";
            if (path.contains("/repair") && !hasRule && Files.exists(root.resolve("etc/panal/open-firewall"))) {
                hasRule = true;
                response = "{\"Nodes\":[{\"Differences\":[{\"What\":\"a rule\",\"Found\":\"missing\"}]}]}";
            }
            return new Response(200, Map.of(), new ByteArrayInputStream(response.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public void close() {}
    }

    private String runDoctorFix(String daemon) {
        var host = new InspectedHost(root, _ -> InspectedHost.Outcome.MISSING, (_, _) -> true);
        var usage = CommandUsage.of("panal examine", "", "", "--fix   Fix\n--json   JSON\n", CommandUsage.Arity.NONE);
        var printed = new ByteArrayOutputStream();
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        var surroundings =
                new Session.Dependencies(_ -> new Daemon(), InstantSource.system(), () -> Duration.ZERO, Thread::sleep);
        new Cli(List.of(new Subcommand.Leaf(usage, new DoctorCommand(host))), surroundings)
                .run(
                        List.of("-H", daemon, "examine", "--fix"),
                        Map.of(),
                        new Session.Streams(InputStream.nullInputStream(), out, out, false));
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void fixReportsChangesAndIsIdempotent() {
        assertThat(runDoctorFix("unix:///run/docker.sock"))
                .contains("fixed  created ", "fixed  a rule (found: missing)");
        assertThat(runDoctorFix("unix:///run/docker.sock"))
                .contains("ok     networks")
                .doesNotContain("fixed");
    }

    @Test
    void refusesForAnotherHostsDaemon() {
        assertThat(runDoctorFix("tcp://192.0.2.1:2375")).contains("run it on the node itself");
        assertThat(root).isEmptyDirectory();
    }
}
