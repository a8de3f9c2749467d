package io.panal.program.lab;

import io.panal.client.session.CommandFailure;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Runs the lab's final exercise: builds images, pushes the images to a registry in the swarm, deploys a stack of
/// three services, scales and updates the stack, and kills a machine.
///
/// Each step runs the command that a student would type, in a shell with the docker client.
final class Challenge {
    /// The address at which every lab node reaches the exercise's registry service.
    private static final String REGISTRY = "127.0.0.1:5000";
    /// The name of the backend service in the lab's example stack.
    private static final String BACKEND = "challenge_backend";
    /// The command that shows why a task of the exercise does not run.
    private static final String LIST_TASKS = "docker service ps --no-trunc $(docker service ls --quiet)";
    /// The hostname under which the lab's example stack is served over HTTPS.
    private static final String ROUTE_HOSTNAME = "greetings.test";
    /// The published HTTP port of the lab's example stack.
    private static final int PORT = 8080;
    /// The number of lines printed from the end of a command's output. Some clients print advice first.
    private static final int OUTPUT_TAIL_LINES = 8;
    /// The responses expected from the lab's example application, by language code.
    private static final Map<String, String> GREETINGS = new TreeMap<>(
            Map.of("de", "Hallo, Welt!", "en", "Hello, world!", "es", "¡Hola, mundo!", "fr", "Bonjour, le monde !"));
    /// The longest wait for each expected state in the lab exercise.
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    /// The time between status checks while the lab exercise waits for tasks. The interval is long because each
    /// check starts programs that compete with the tasks for CPU time.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// The teaching lab's directories, network and options.
    private final LabSettings site;
    /// Prints the exercise's steps and commands for the student.
    private final Console console;
    /// The example application's source directory, in which the commands run.
    private final Path directory;
    /// The variables that point the docker client at the lab's first manager.
    private final Map<String, String> environment;

    private Challenge(LabSettings site, Path directory, String manager) {
        this.site = site;
        this.console = new Console(site.session().out(), site.session().isTerminal(), site.quiet());
        this.directory = directory;
        this.environment = Map.of(
                "DOCKER_HOST",
                "tcp://%s:2376".formatted(manager),
                "DOCKER_TLS_VERIFY",
                "1",
                "DOCKER_CERT_PATH",
                site.storage()
                        .resolve("machines")
                        .resolve(LabSettings.MANAGERS.getFirst())
                        .toString(),
                "MACHINE_STORAGE_PATH",
                site.storage().toString());
    }

    /// Creates the lab if necessary, runs the exercise, and returns the exit code.
    static int run(LabSettings site) throws CommandFailure, IOException {
        Path directory = Path.of(site.session().variable("PANAL_LAUNCHER"), "examples", "challenge");
        if (!Files.exists(directory.resolve("compose.yaml"))) {
            throw CommandFailure.because("%s does not contain the exercise's files".formatted(directory));
        }
        int _ = new Lab(site).create();
        String first = LabSettings.MANAGERS.getFirst();
        String address = LabCommands.requireSuccess(
                        LabCommands.machine(site, List.of("ip", first)), "asking for the address of " + first)
                .strip();
        return new Challenge(site, directory, address).run(address);
    }

    /// Builds, deploys, scales and updates the lab's example stack, and returns the exit code.
    ///
    /// @param address the first manager's IP address
    private int run(String address) throws CommandFailure {
        console.println("");
        console.println(
                "The challenge: build and deploy a frontend, a backend and a database from %s.".formatted(directory));
        console.printCommand("cd " + directory);
        console.printCommand("eval $(panal machine env %s)".formatted(LabSettings.MANAGERS.getFirst()));
        startRegistry();
        buildAndPush(1);
        console.beginStep("10. Deploy the stack");
        runAndPrint("VERSION=1 docker stack deploy --compose-file compose.yaml challenge");
        verifyGreetings(address, 1);
        console.beginStep("11. Scale the backend");
        runAndPrint("docker service scale --detach %s=4".formatted(BACKEND));
        pollUntil(
                "4 tasks of " + BACKEND,
                "docker service ls --filter name=%s --format '{{.Replicas}}'".formatted(BACKEND),
                output -> output.startsWith("4/4"));
        verifyGreetings(address, 1);
        console.beginStep("12. Update to a second version");
        buildAndPush(2);
        runAndPrint("docker service update --detach --image %s/backend:2 %s".formatted(REGISTRY, BACKEND));
        verifyGreetings(address, 2);
        killWorkerAndVerify(address);
        verifyHttpsRoute(address);
        console.println("");
        console.println(
                "The challenge is done (%s). Open http://%s:%d/".formatted(console.formatTotalTime(), address, PORT));
        console.println("For https://%s, add \"%s %1$s\" to /etc/hosts, and import `panal route ca` into your browser."
                .formatted(ROUTE_HOSTNAME, address));
        console.println(
                "The short way needs no registry: panal stack deploy builds and deploys. See \"Your first application\" in the manual.");
        console.println("docker stack rm challenge removes the stack, panal lab rm the whole lab.");
        return 0;
    }

    /// Creates a registry service in the lab's swarm if missing, and waits until the service runs.
    private void startRegistry() throws CommandFailure {
        console.beginStep("8. Start a registry for your images, as a service");
        if (outputOf("docker service ls --quiet --filter name=registry").isBlank()) {
            runAndPrint("docker service create --detach --name registry --publish 5000:5000 registry:2");
        }
        pollUntil(
                "the registry",
                "docker service ls --filter name=registry --format '{{.Replicas}}'",
                output -> output.startsWith("1/1"));
        console.endStep("every node reaches it at " + REGISTRY);
    }

    /// Builds and pushes a version of the example backend image, and for version 1 the frontend too.
    private void buildAndPush(int version) throws CommandFailure {
        if (version == 1) {
            console.beginStep("9. Build and push");
            String maven = "mvn -q -B -f backend package";
            console.printCommand(maven);
            String _ = outputOf(maven);
            console.printIndented("its tests pass");
        }
        String backend = "%s/backend:%d".formatted(REGISTRY, version);
        runAndPrint("docker build --quiet --build-arg VERSION=%d --tag %s backend".formatted(version, backend));
        runAndPrint("docker push --quiet " + backend);
        if (version == 1) {
            String frontend = REGISTRY + "/frontend:1";
            runAndPrint("docker build --quiet --tag %s frontend".formatted(frontend));
            runAndPrint("docker push --quiet " + frontend);
        }
    }

    /// Waits until the example stack serves a version, and requests each greeting. A request passes through the
    /// frontend, a backend and the database.
    private void verifyGreetings(String address, int version) throws CommandFailure {
        String url = "http://%s:%d/api/greetings".formatted(address, PORT);
        pollUntil(
                "version %d".formatted(version),
                "curl --silent --max-time 5 " + url,
                output -> output.contains("\"version\":\"%d\"".formatted(version)));
        for (Map.Entry<String, String> greeting : GREETINGS.entrySet()) {
            String line = "curl --silent --max-time 5 %s/%s".formatted(url, greeting.getKey());
            console.printCommand(line);
            pollUntil(greeting.getValue(), line, output -> output.contains(greeting.getValue()));
            console.printIndented(greeting.getValue());
        }
    }

    /// Kills a worker machine, verifies that the example stack recovers, and restarts the machine.
    private void killWorkerAndVerify(String address) throws CommandFailure {
        console.beginStep("13. Cut a machine's power");
        String registry = outputOf("docker service ps --filter desired-state=running --format '{{.Node}}' registry")
                .strip();
        String victim = LabSettings.WORKERS.stream()
                .filter(worker -> !worker.equals(registry))
                .findFirst()
                .orElseThrow();
        runAndPrint("panal machine kill " + victim);
        pollUntil(
                "4 tasks elsewhere",
                "docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' " + BACKEND,
                output -> !output.contains(victim)
                        && output.lines()
                                        .filter(line -> line.contains(" Running "))
                                        .count()
                                == 4);
        verifyGreetings(address, 2);
        runAndPrint("panal machine start " + victim);
    }

    /// Requests a greeting over HTTPS by hostname. The frontend's label defines the hostname, and the swarm's own
    /// CA issues the certificate.
    private void verifyHttpsRoute(String address) throws CommandFailure {
        console.beginStep("14. Reach the frontend at https://" + ROUTE_HOSTNAME);
        runAndPrint("panal route ls");
        String line =
                "panal route ca | curl --silent --max-time 5 --cacert /dev/stdin --resolve %1$s:443:%2$s https://%1$s/api/greetings/es"
                        .formatted(ROUTE_HOSTNAME, address);
        String greeting = GREETINGS.getOrDefault("es", "");
        console.printCommand(line);
        pollUntil("https://" + ROUTE_HOSTNAME, line, output -> output.contains(greeting));
        console.printIndented(greeting);
    }

    /// Prints and runs a shell command, and shows the end of the output. Fails on a nonzero exit code.
    private void runAndPrint(String line) throws CommandFailure {
        console.printCommand(line);
        LabCommands.CommandResult result = runShell(line);
        if (!result.isSuccess()) {
            throw CommandFailure.because(
                    "%s failed:\n%s".formatted(line, result.output().strip()));
        }
        List<String> lines = result.output().strip().lines().toList();
        lines.subList(Math.max(0, lines.size() - OUTPUT_TAIL_LINES), lines.size())
                .forEach(console::printIndented);
    }

    /// Runs a shell command silently and returns the output. Fails on a nonzero exit code.
    private String outputOf(String line) throws CommandFailure {
        return LabCommands.requireSuccess(runShell(line), line);
    }

    /// Repeats a shell command until the output matches, and fails on timeout with the tasks' states.
    private void pollUntil(String description, String line, Predicate<String> matches) throws CommandFailure {
        Deadline deadline = Deadline.after(TIMEOUT);
        LabCommands.CommandResult result = runShell(line);
        while (!matches.test(result.output())) {
            if (deadline.isOver()) {
                throw CommandFailure.because("not within %d s: %s\n%s said:\n%s\n%s"
                        .formatted(
                                TIMEOUT.toSeconds(),
                                description,
                                line,
                                result.output().strip(),
                                runShell(LIST_TASKS).output().strip()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            result = runShell(line);
        }
    }

    /// Runs a command with `sh -c`, with the docker client pointed at the lab's first manager.
    private LabCommands.CommandResult runShell(String line) throws CommandFailure {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", line)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile());
        builder.environment().putAll(environment);
        builder.environment().merge("PATH", site.home().toString(), (path, home) -> path + ":" + home);
        try {
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new LabCommands.CommandResult(process.waitFor(), output);
        } catch (IOException failed) {
            throw CommandFailure.because(line + ": " + failed.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CommandFailure.withExitCode(130, "interrupted: run panal lab challenge again to continue");
        }
    }
}
