package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.migration.MigrationSwarms;
import io.panal.client.migration.MoveRequest;
import io.panal.client.migration.MoveToDocker;
import io.panal.client.migration.MoveToPanal;
import io.panal.client.migration.ProjectImport;
import io.panal.client.migration.ProjectMoveToDocker;
import io.panal.client.migration.ProjectMoveToPanal;
import io.panal.client.migration.SwarmImport;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;

/// Implements `panal import` and `panal stack move`, which migrate from a Docker swarm on the same servers.
public final class MigrationCommands {
    private static final String DOCKER_SOCKET = "unix:///run/docker.sock";
    /// The definition and help of `--from`, which selects Docker's socket.
    private static final String FROM_OPTION =
            "--from string   Socket of Docker's manager (default \"%s\")\n".formatted(DOCKER_SOCKET);
    /// The lock file that prevents concurrent migrations from or to Docker on this server.
    private static final Path LOCK = Path.of("/run/panal-migration.lock");

    private MigrationCommands() {}

    /// The work of `panal import` or `panal stack move`, which runs while this server's migration lock is held.
    private interface MigrationAction {
        /// Runs the migration with open connections to Docker's and Panal's swarm.
        void run(MigrationSwarms swarms) throws CommandFailure, IOException;
    }

    /// Returns the command `panal import`, which copies networks, secrets and images from Docker's swarm.
    public static Subcommand importCommand() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal import",
                        "[OPTIONS]",
                        "Copy what Docker's stacks or compose projects need",
                        "--dry-run   Only print the plan\n" + FROM_OPTION,
                        CommandUsage.Arity.NONE),
                (arguments, session) ->
                        runWithLock(arguments, session, swarms -> importAll(swarms, arguments.isOn("dry-run"))));
    }

    /// Runs `panal import` for Docker's swarm if this server is a Docker manager, and otherwise for the local
    /// compose projects.
    private static void importAll(MigrationSwarms swarms, boolean isDry) throws CommandFailure, IOException {
        if (swarms.hasDockerSwarm()) {
            swarms.requirePanalSwarm();
            SwarmImport.run(swarms, isDry);
        } else {
            ProjectImport.run(swarms, isDry);
        }
    }

    /// Returns the command `stack move`, which migrates stacks from Docker to Panal, or back.
    static Subcommand moveCommand() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal stack move",
                        "[OPTIONS] STACK [STACK...]",
                        "Move stacks or compose projects from Docker, or back",
                        """
                        --back   Move them back to Docker, with the data written meanwhile
                        --force   Cut off neighbours that stay behind, or leave sites without a proxy; with --back, also drop changes to their services
                        %s--stop-only   Only stop them in Docker and free their ports, to move by hand
                        --timeout duration   Give up waiting after this time (default 10m)
                        --without list   Stop this service in Docker, but do not start it in Panal
                        """.formatted(FROM_OPTION),
                        CommandUsage.Arity.SOME),
                MigrationCommands::move);
    }

    /// Implements `stack move`: migrates stacks or compose projects from Docker to Panal, or back with `--back`.
    private static int move(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.isOn("back") && (arguments.isOn("stop-only") || arguments.has("without"))) {
            throw CommandFailure.because("--back starts all services in Docker: leave out --stop-only and --without");
        }
        var request = new MoveRequest(
                Set.copyOf(arguments.operands()),
                Set.copyOf(arguments.all("without")),
                arguments.isOn("force"),
                StackDeploy.timeout(arguments));
        return runWithLock(arguments, session, swarms -> {
            if (ProjectMoveToPanal.namesProjects(swarms, request)) {
                moveProjects(arguments, swarms, request);
                return;
            }
            swarms.requirePanalSwarm();
            if (arguments.isOn("back")) {
                new MoveToDocker(swarms, request).run();
            } else if (arguments.isOn("stop-only")) {
                new MoveToPanal(swarms, request).stopOnly();
            } else {
                new MoveToPanal(swarms, request).run();
            }
        });
    }

    /// Runs `panal stack move` for compose projects, in either direction. Rejects the options that apply only to
    /// stacks.
    private static void moveProjects(Arguments arguments, MigrationSwarms swarms, MoveRequest request)
            throws CommandFailure, IOException {
        if (arguments.isOn("stop-only") || arguments.has("without")) {
            throw CommandFailure.because(
                    "--stop-only and --without are for stacks: use `docker compose stop`; a stopped container does not start in Panal");
        }
        if (arguments.isOn("back")) {
            new ProjectMoveToDocker(swarms, request).run();
        } else {
            new ProjectMoveToPanal(swarms, request).run();
        }
    }

    /// Connects to Docker and Panal, and runs a migration under the server's lock file. Fails if another migration
    /// is running.
    private static int runWithLock(Arguments arguments, Session session, MigrationAction action)
            throws CommandFailure, IOException {
        if (!Files.isWritable(LOCK.resolveSibling("."))) {
            throw CommandFailure.because(
                    "run this as root, on a manager of both swarms or on the compose project's server");
        }
        DaemonAddress docker = DaemonAddress.parse(arguments.text("from", DOCKER_SOCKET), Optional.empty());
        try (MigrationSwarms swarms = MigrationSwarms.open(session, docker, session.configuration());
                var lock = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw CommandFailure.because("another import or move runs on this server: wait for its end");
            }
            action.run(swarms);
        }
        return 0;
    }
}
