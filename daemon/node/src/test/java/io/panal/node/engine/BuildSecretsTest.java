package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.host.HostConfig;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildHistory;
import io.panal.builder.dockerfile.Builder;
import io.panal.containers.store.StoredImage;
import io.panal.core.engine.HostRequests;
import io.panal.images.archive.TarWriter;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.node.engine.build.ClassicSteps;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.BuildCommandRunner;
import io.panal.node.host.ContainerServices;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that only the `RUN` command that mounts a build secret sees the secret. Calls the builder directly,
/// because the classic build API cannot send secrets.
@Timeout(120)
@RequiresRoot
class BuildSecretsTest {
    @TempDir
    private Path directory;

    private Build build(Path agent) throws IOException {
        Path context = directory.resolve("context.tar");
        try (OutputStream out = Files.newOutputStream(context)) {
            new TarWriter(out).finish();
        }
        String dockerfile = """
                FROM busybox
                RUN --mount=type=secret,id=key,uid=5,required --mount=type=secret,id=key,env=KEY \\
                    ls -ln /run/secrets/key && cat /run/secrets/key && test "$KEY" = hidden && echo the same
                RUN --mount=type=ssh test -S $SSH_AUTH_SOCK && echo reached
                RUN ! ls /run/secrets && ! ls /run/buildkit
                """;
        var entrusted = new Build.SecretProvider() {
            @Override
            public Optional<byte[]> secret(String id) {
                return id.equals("key") ? Optional.of("hidden".getBytes(UTF_8)) : Optional.empty();
            }

            @Override
            public Optional<Path> agent(String id) {
                return Optional.of(agent);
            }
        };
        var options = new Build.Options(Map.of(), Map.of(), "", "", true, Set.of(), BuildHistory.CLASSIC);
        return new Build(dockerfile, context, Map.of(), options, entrusted);
    }

    @Test
    void secretsAndSshAgentsAreVisibleOnlyToTheMountingCommand() throws Exception {
        StringBuffer output = new StringBuffer();
        Path agent = directory.resolve("agent");
        byte[] configuration;
        try (EngineHost host = new EngineHost(new NoSwarm(), (_, _, _) -> {});
                ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(agent));
            ContainerServices parts = host.services;
            var runs = new BuildCommandRunner(
                    parts, "none", HostRequests.readTrustedPart(JsonBodies.object(), HostConfig.class));
            StoredImage image = Builder.run(
                    build(agent),
                    new Build.Environment(
                            host.containers,
                            (_, _) -> host.containers
                                    .images()
                                    .find("docker.io/library/busybox:latest")
                                    .orElseThrow(),
                            runs,
                            directory),
                    new ClassicSteps(output::append, _ -> {}));
            configuration = host.containers.images().readConfigurationJson(image);
            assertThat(BuildCommandRunner.secretsRoot(parts)).isEmptyDirectory();
        }

        assertThat(output.toString())
                .containsPattern("-r--------\\s+1 5\\s+0\\s+6 ")
                .contains("hiddenthe same\n", "reached\n");
        assertThat(configuration)
                .asString(UTF_8)
                .contains("cat /run/secrets/key")
                .doesNotContain("hidden\"", "=hidden ");
    }
}
