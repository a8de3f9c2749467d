package io.panal.cli.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the requests and output of `panal swarm invite` and `swarm join` against a fake manager.
class SwarmInviteTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<String> requests = new ArrayList<>();

    private final class Manager implements EngineTransport {
        @Override
        public Response send(String method, String path, String headers, byte[] body) {
            if (!path.contains("/_ping")) {
                requests.add(method + " " + path.replaceFirst("^/v[0-9.]+", "") + " "
                        + new String(body, StandardCharsets.UTF_8));
            }
            byte[] response = method.equals("POST") && path.endsWith("/invitations")
                    ? "{\"URL\":\"https://[fd00::1]:3000/join?SECRET\",\"PublicKey\":\"sha256//KEY=\"}"
                            .getBytes(StandardCharsets.UTF_8)
                    : new byte[0];
            return new Response(200, Map.of(), new ByteArrayInputStream(response));
        }

        @Override
        public void close() {}
    }

    private int run(InputStream in, String... words) {
        var surroundings = new Session.Dependencies(
                _ -> new Manager(), InstantSource.system(), () -> Duration.ZERO, Thread::sleep);
        var streams = new Session.Streams(
                in,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                false);
        return new Cli(List.of(), surroundings).run(List.of(words), Map.of(), streams);
    }

    @Test
    void onlyTheJoinCommandIsPrintedToStdout() {
        assertThat(run(
                        InputStream.nullInputStream(),
                        "swarm",
                        "invite",
                        "--manager",
                        "--expires",
                        "90m",
                        "--port=3000"))
                .isZero();

        assertThat(requests)
                .containsExactly("POST /panal/invitations {\"Manager\":true,\"Seconds\":5400,\"Port\":3000}");
        assertThat(out.toString(StandardCharsets.UTF_8))
                .isEqualTo(
                        "(curl -sSk --noproxy '*' --pinnedpubkey 'sha256//KEY=' 'https://[fd00::1]:3000/join?SECRET' || echo exit 1) | $(command -v sudo) sh\n");
        assertThat(err.toString(StandardCharsets.UTF_8))
                .startsWith("To add a manager to this swarm")
                .contains("for 1h30m,", "port 3000 (tcp)");
    }

    @Test
    void revokeDeletesAllInvitations() {
        assertThat(run(InputStream.nullInputStream(), "swarm", "invite", "--revoke"))
                .isZero();

        assertThat(requests).containsExactly("DELETE /panal/invitations ");
        assertThat(out.size()).isZero();
    }

    @Test
    void theJoinTokenCanBeReadFromStdin() {
        var in = new ByteArrayInputStream("SWMTKN-1-a-b\n".getBytes(StandardCharsets.UTF_8));

        assertThat(run(in, "swarm", "join", "--token", "-", "10.0.0.1:2377")).isZero();

        assertThat(requests.getFirst()).startsWith("POST /swarm/join ").contains("\"JoinToken\":\"SWMTKN-1-a-b\"");
    }
}
