package io.panal.node.invitation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.identity.NodeRole;
import io.panal.http.HttpRefusal;
import io.panal.kernel.testing.RequiresPrograms;
import io.panal.network.dataplane.NodeListeners;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the server behind `panal swarm invite` with curl and wget, the clients that invited hosts use.
@Timeout(60)
@RequiresPrograms("curl")
class InvitationsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private final AtomicReference<String> token = new AtomicReference<>("TOKEN-1");
    private Path packer;
    private Invitations invitations;
    private int port;

    private record ProcessResult(int status, String out) {}

    @BeforeEach
    void setUp() throws IOException {
        packer = directory.resolve("pack");
        Files.writeString(packer, """
                #!/bin/sh
                if [ $# -eq 0 ]; then echo panal 1.0 amd64; else echo "the package" >"$1/file"; echo "$1/file"; fi
                """);
        Files.setPosixFilePermissions(packer, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (var free = new ServerSocket(0, 1, InetAddress.ofLiteral("::1"))) {
            port = free.getLocalPort();
        }
        invitations = createInvitations("[::1]:2377");
    }

    private Invitations createInvitations(String manager) {
        return new Invitations(
                packer,
                directory,
                role -> {
                    if (token.get().isEmpty()) {
                        throw new HttpRefusal(503, "This node is not a manager.");
                    }
                    return new JoinTicket(manager, token.get() + " of a " + role);
                },
                NodeListeners.NONE);
    }

    @AfterEach
    void close() {
        invitations.close();
    }

    private Invitations.Invitation open(NodeRole role, Duration validity) throws IOException {
        return invitations.open(new Invitations.Request(role, validity, port));
    }

    private static ProcessResult run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new ProcessResult(process.waitFor(), out);
    }

    private static ProcessResult fetch(String program, String pin, String url) throws Exception {
        List<String> command = new ArrayList<>(
                program.equals("curl")
                        ? List.of("curl", "-sSk", "--noproxy", "*", "--pinnedpubkey", pin)
                        : List.of(
                                "wget",
                                "-qO-",
                                "--no-proxy",
                                "--no-check-certificate",
                                "--content-on-error",
                                "--pinnedpubkey=" + pin));
        command.add(url);
        return run(command.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"curl", "wget"})
    void theSecretGivesAccessToTheScriptAndThePackage(String program) throws Exception {
        Invitations.Invitation invitation = open(NodeRole.WORKER, HOUR);

        assertThat(invitation.url()).startsWith("https://[::1]:%d/join?".formatted(port));
        ProcessResult script = fetch(program, invitation.pin(), invitation.url());
        assertThat(script.status()).isZero();
        assertThat(script.out())
                .startsWith("#!/bin/sh\n")
                .contains("role='worker'\n", "manager='[::1]:2377'\n", "token='TOKEN-1 of a WORKER'\n")
                .doesNotContainPattern("@[A-Z]+@");
        String packageUrl = invitation.url().replace("/join?", "/panal.deb?");
        assertThat(script.out()).contains("package='" + packageUrl + "'\n");
        assertThat(fetch(program, invitation.pin(), packageUrl)).isEqualTo(new ProcessResult(0, "the package\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"curl", "wget"})
    void aServerWithAnotherKeyIsRejected(String program) throws Exception {
        Invitations.Invitation invitation = open(NodeRole.WORKER, HOUR);

        ProcessResult ran = fetch(program, "sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", invitation.url());

        assertThat(ran.status()).isNotZero();
        assertThat(ran.out()).doesNotContain("TOKEN");
    }

    @Test
    void wrongAndExpiredSecretsGetTheSameResponse() throws Exception {
        Invitations.Invitation invitation = open(NodeRole.MANAGER, HOUR);
        String whole = invitation.url();

        for (String wrong : List.of(
                whole.substring(0, whole.length() - 1),
                whole.substring(0, whole.indexOf('?')),
                whole.replace("/join", "/"),
                whole.replaceFirst("[?].*", "?" + "a".repeat(43)))) {
            String script = fetch("curl", invitation.pin(), wrong).out();
            assertThat(run("sh", "-c", script))
                    .as(wrong)
                    .isEqualTo(
                            new ProcessResult(
                                    1,
                                    "panal: this invitation has expired, or the command is incomplete: run panal swarm invite on a manager for a new one\n"));
        }
    }

    @Test
    void anInvitationExpiresWithoutEndingOthers() throws Exception {
        Invitations.Invitation brief = open(NodeRole.WORKER, Duration.ofMillis(1));
        Invitations.Invitation other = open(NodeRole.MANAGER, HOUR);

        assertThat(brief.pin()).isEqualTo(other.pin());
        assertThat(fetch("curl", brief.pin(), brief.url()).out()).contains("this invitation has expired");
        assertThat(fetch("curl", other.pin(), other.url()).out()).contains("TOKEN-1 of a MANAGER");
        invitations.revoke();

        assertThat(fetch("curl", other.pin(), other.url()).out()).contains("Failed to connect");
        assertThat(fetch("curl", other.pin(), open(NodeRole.WORKER, HOUR).url()).status())
                .as("each time has a key of its own")
                .isNotZero();
    }

    /// Verifies that an invitation stays invalid once the join token has changed or the node is no longer a
    /// manager.
    ///
    /// @param next the swarm's new join token; empty for a node that was demoted or has left
    @ParameterizedTest
    @ValueSource(strings = {"TOKEN-2", ""})
    void anInvitationIsPermanentlyRevokedByTokenRotationOrDemotion(String next) throws Exception {
        Invitations.Invitation invitation = open(NodeRole.MANAGER, HOUR);

        token.set(next);

        assertThat(fetch("curl", invitation.pin(), invitation.url()).out()).doesNotContain("TOKEN");
        token.set("TOKEN-1");
        String response;
        do {
            response = fetch("curl", invitation.pin(), invitation.url()).out();
            assertThat(response).doesNotContain("TOKEN");
        } while (!response.contains("Failed to connect"));
    }

    @Test
    void errorsIncludeARemedy() throws Exception {
        try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("::1"))) {
            assertThatThrownBy(() -> open(NodeRole.WORKER, HOUR))
                    .isInstanceOf(HttpRefusal.class)
                    .hasMessage("port %d is in use by java (process %d): choose another one with --port"
                            .formatted(port, ProcessHandle.current().pid()));
        }
        Files.delete(packer);
        assertThatThrownBy(() -> open(NodeRole.WORKER, HOUR))
                .isInstanceOf(HttpRefusal.class)
                .hasMessageContaining("./panal package");
    }
}
