package io.panal.client.migration;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.volume.DockerVolumes;
import io.panal.client.volume.DockerVolumes.Carry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The clients for Docker and Panal on the same server during a migration. To migrate stacks, the server must be a
/// manager in both swarms; compose projects need no swarm.
///
/// @param session the session with Panal
/// @param configuration the directory with the docker client's registry credentials
public record MigrationSwarms(
        ClientSession session, EngineClient panal, EngineClient docker, DaemonAddress dockerAddress, Path configuration)
        implements AutoCloseable {
    /// The delay between polls while a migration waits for tasks or containers.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// Connects to Docker's daemon at `address` and to the session's Panal daemon.
    ///
    /// @throws CommandFailure unless the first daemon is Docker and the second is Panal
    public static MigrationSwarms open(ClientSession session, DaemonAddress address, Path configuration)
            throws CommandFailure, IOException {
        var docker = new EngineClient(() -> new HttpConnection(address), "");
        docker.info();
        if (docker.isPanal()) {
            docker.close();
            throw CommandFailure.because(
                    "%s is Panal, not Docker: name Docker's socket with --from".formatted(address.name()));
        }
        EngineClient panal = session.engine();
        panal.info();
        if (!panal.isPanal()) {
            docker.close();
            throw CommandFailure.because(
                    "this client talks to Docker instead of Panal: start Panal, and unset DOCKER_HOST");
        }
        return new MigrationSwarms(session, panal, docker, address, configuration);
    }

    /// Returns whether this server is a manager of Docker's swarm.
    public boolean hasDockerSwarm() throws IOException {
        return isManager(docker);
    }

    /// Checks that this server is a manager of Panal's swarm, which is required for migrating stacks but not
    /// compose projects.
    ///
    /// @throws CommandFailure if the server is not a manager
    public void requirePanalSwarm() throws CommandFailure, IOException {
        if (!isManager(panal)) {
            throw CommandFailure.because("this server is no manager of a Panal swarm: create one beside Docker's with\n"
                    + "panal swarm init --advertise-addr ADDRESS --listen-addr 0.0.0.0:2387 --data-path-port 4889");
        }
    }

    static boolean isManager(EngineClient engine) throws IOException {
        return engine.info().swarm().isManager();
    }

    /// Prints a progress line to stdout, and flushes immediately.
    void printLine(String line) {
        session.out().println(line);
        session.out().flush();
    }

    /// Sleeps for one poll interval.
    ///
    /// @throws CommandFailure if the thread is interrupted
    void pause() throws CommandFailure {
        try {
            session.pause(POLL_INTERVAL);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CommandFailure.because("interrupted");
        }
    }

    /// Returns whether `period` has elapsed after `since`, a reading of the session's monotonic clock.
    boolean hasPassed(Duration since, Duration period) {
        return session.monotonicTime().minus(since).compareTo(period) >= 0;
    }

    /// Returns the HTTP header with the stored credentials for an image's registry.
    String registryAuthHeader(String image) throws IOException {
        return RegistryLogin.header(configuration, image);
    }

    /// Hands volumes over between Docker and Panal, and prints a line for each volume that changed owner.
    ///
    /// @return an error message for each volume that failed; empty on success
    List<String> carry(List<Carry> carries) throws IOException {
        List<String> failures = new ArrayList<>();
        for (DockerVolumes.Outcome outcome :
                DockerVolumes.carry(panal, carries.stream().distinct().toList())) {
            Carry carry = outcome.carry();
            String volume = "volume %s on %s"
                    .formatted(
                            carry.newName().isEmpty() ? carry.name() : carry.newName(),
                            carry.node().isEmpty() ? "this server" : carry.node());
            if (!outcome.error().isEmpty()) {
                failures.add(volume + ": " + outcome.error());
            } else if (outcome.isChanged()) {
                printLine("Carried %s to %s".formatted(volume, carry.isBack() ? "Docker" : "Panal"));
            }
        }
        return failures;
    }

    @Override
    public void close() throws IOException {
        docker.close();
    }
}
