package io.panal.web.cluster;

import io.panal.cli.client.DaemonAddress;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Deploys compose files with this host's docker client.
public final class ClientDeployment {
    private static final Logger LOG = System.getLogger(ClientDeployment.class.getName());
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");
    private static final int MOST_OUTPUT = 1 << 20;

    private final DockerClient docker;

    /// The client's result.
    ///
    /// @param status zero if the stack is deployed
    /// @param output both output streams, in their order
    public record Outcome(int status, String output) {}

    public ClientDeployment(DockerClient docker) {
        this.docker = docker;
    }

    /// @throws HttpRefusal 400 for an invalid name or file, 409 if this host has no docker client
    public Outcome deploy(DaemonAddress manager, String name, String composeFile) throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new HttpRefusal(
                    400, "a stack's name may contain only letters, digits, hyphens and underscores: " + name);
        }
        ComposeFile.check(composeFile);
        List<String> words = docker.line(manager, List.of("stack", "deploy", "--compose-file", "-", name));
        var client = new ProcessBuilder(words).redirectErrorStream(true);
        // A compose file can refer to any variable, so the client gets none of this program's.
        client.environment().keySet().retainAll(Set.of("PATH", "HOME", "DOCKER_CONFIG"));
        return run(client.start(), composeFile);
    }

    private static Outcome run(Process process, String composeFile) throws IOException {
        try (InputStream output = process.getInputStream()) {
            // The client reads all input before it prints anything.
            try (OutputStream input = process.getOutputStream()) {
                input.write(composeFile.getBytes(StandardCharsets.UTF_8));
            } catch (IOException ended) {
                LOG.log(Level.DEBUG, () -> "the docker client has ended; its output says why: " + ended.getMessage());
            }
            String text = new String(output.readNBytes(MOST_OUTPUT), StandardCharsets.UTF_8);
            output.transferTo(OutputStream.nullOutputStream());
            return new Outcome(process.waitFor(), text);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while deploying");
        } finally {
            process.destroy();
        }
    }
}
