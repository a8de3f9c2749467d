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

/// The lab's last exercise: build your own images, push them to a registry in the swarm, deploy a stack of three
/// services, scale and update it, and lose a machine.
///
/// Each step runs the command that a student would type, in a shell with the docker client.
final class Challenge {
    private static final String REGISTRY = "127.0.0.1:5000";
    private static final String BACKEND = "challenge_backend";
    private static final String NAME = "greetings.test";
    private static final int PORT = 8080;
    /// The last lines of a command's output; some clients print advice first.
    private static final int SHOWN = 8;
    private static final Map<String, String> GREETINGS = new TreeMap<>(
            Map.of("de", "Hallo, Welt!", "en", "Hello, world!", "es", "¡Hola, mundo!", "fr", "Bonjour, le monde !"));
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    /// Each look starts programs, which take processor time from the tasks that are awaited.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final LabSettings site;
    private final Console console;
    private final Path directory;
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

    /// Creates the lab if necessary, and runs the exercise in it.
    static int run(LabSettings site) throws CommandFailure, IOException {
        Path directory = Path.of(site.session().variable("PANAL_LAUNCHER"), "examples", "challenge");
        if (!Files.exists(directory.resolve("compose.yaml"))) {
            throw CommandFailure.because("%s does not contain the exercise's files".formatted(directory));
        }
        int _ = new Lab(site).make();
        String first = LabSettings.MANAGERS.getFirst();
        String address = LabCommands.must(
                        LabCommands.machine(site, List.of("ip", first)), "asking for the address of " + first)
                .strip();
        return new Challenge(site, directory, address).run(address);
    }

    private int run(String address) throws CommandFailure {
        console.say("");
        console.say(
                "The challenge: build and deploy a frontend, a backend and a database from %s.".formatted(directory));
        console.command("cd " + directory);
        console.command("eval $(panal machine env %s)".formatted(LabSettings.MANAGERS.getFirst()));
        makeRegistry();
        build(1);
        console.step("10. Deploy the stack");
        type("VERSION=1 docker stack deploy --compose-file compose.yaml challenge");
        greet(address, 1);
        console.step("11. Scale the backend");
        type("docker service scale --detach %s=4".formatted(BACKEND));
        until(
                "4 tasks of " + BACKEND,
                "docker service ls --filter name=%s --format '{{.Replicas}}'".formatted(BACKEND),
                said -> said.startsWith("4/4"));
        greet(address, 1);
        console.step("12. Update to a second version");
        build(2);
        type("docker service update --detach --image %s/backend:2 %s".formatted(REGISTRY, BACKEND));
        greet(address, 2);
        pullThePlug(address);
        greetByName(address);
        console.say("");
        console.say("The challenge is done (%s). Open http://%s:%d/".formatted(console.total(), address, PORT));
        console.say("For https://%s, add \"%s %1$s\" to /etc/hosts, and import `panal route ca` into your browser."
                .formatted(NAME, address));
        console.say("docker stack rm challenge removes the stack, panal lab rm the whole lab.");
        return 0;
    }

    private void makeRegistry() throws CommandFailure {
        console.step("8. Start a registry for your images, as a service");
        if (said("docker service ls --quiet --filter name=registry").isBlank()) {
            type("docker service create --detach --name registry --publish 5000:5000 registry:2");
        }
        until(
                "the registry",
                "docker service ls --filter name=registry --format '{{.Replicas}}'",
                said -> said.startsWith("1/1"));
        console.done("every node reaches it at " + REGISTRY);
    }

    private void build(int version) throws CommandFailure {
        if (version == 1) {
            console.step("9. Build and push");
            String maven = "mvn -q -B -f backend package";
            console.command(maven);
            String _ = said(maven);
            console.note("its tests pass");
        }
        String backend = "%s/backend:%d".formatted(REGISTRY, version);
        type("docker build --quiet --build-arg VERSION=%d --tag %s backend".formatted(version, backend));
        type("docker push --quiet " + backend);
        if (version == 1) {
            String frontend = REGISTRY + "/frontend:1";
            type("docker build --quiet --tag %s frontend".formatted(frontend));
            type("docker push --quiet " + frontend);
        }
    }

    /// A request to the frontend, which asks a backend, which asks the database.
    private void greet(String address, int version) throws CommandFailure {
        String url = "http://%s:%d/api/greetings".formatted(address, PORT);
        until(
                "version %d".formatted(version),
                "curl --silent --max-time 5 " + url,
                said -> said.contains("\"version\":\"%d\"".formatted(version)));
        for (Map.Entry<String, String> greeting : GREETINGS.entrySet()) {
            String line = "curl --silent --max-time 5 %s/%s".formatted(url, greeting.getKey());
            console.command(line);
            until(greeting.getValue(), line, said -> said.contains(greeting.getValue()));
            console.note(greeting.getValue());
        }
    }

    private void pullThePlug(String address) throws CommandFailure {
        console.step("13. Cut a machine's power");
        String registry = said("docker service ps --filter desired-state=running --format '{{.Node}}' registry")
                .strip();
        String victim = LabSettings.WORKERS.stream()
                .filter(worker -> !worker.equals(registry))
                .findFirst()
                .orElseThrow();
        type("panal machine kill " + victim);
        until(
                "4 tasks elsewhere",
                "docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' " + BACKEND,
                said -> !said.contains(victim)
                        && said.lines()
                                        .filter(line -> line.contains(" Running "))
                                        .count()
                                == 4);
        greet(address, 2);
        type("panal machine start " + victim);
    }

    /// The frontend's label gives it a name, and the swarm's own authority a certificate.
    private void greetByName(String address) throws CommandFailure {
        console.step("14. Reach the frontend at https://" + NAME);
        type("panal route ls");
        String line =
                "panal route ca | curl --silent --max-time 5 --cacert /dev/stdin --resolve %1$s:443:%2$s https://%1$s/api/greetings/es"
                        .formatted(NAME, address);
        String greeting = GREETINGS.getOrDefault("es", "");
        console.command(line);
        until("https://" + NAME, line, said -> said.contains(greeting));
        console.note(greeting);
    }

    private void type(String line) throws CommandFailure {
        console.command(line);
        LabCommands.CommandResult ran = sh(line);
        if (!ran.isWell()) {
            throw CommandFailure.because(
                    "%s failed:\n%s".formatted(line, ran.output().strip()));
        }
        List<String> lines = ran.output().strip().lines().toList();
        lines.subList(Math.max(0, lines.size() - SHOWN), lines.size()).forEach(console::note);
    }

    private String said(String line) throws CommandFailure {
        return LabCommands.must(sh(line), line);
    }

    private void until(String what, String line, Predicate<String> isIt) throws CommandFailure {
        Deadline deadline = Deadline.after(TIMEOUT);
        LabCommands.CommandResult ran = sh(line);
        while (!isIt.test(ran.output())) {
            if (deadline.isOver()) {
                throw CommandFailure.because("not within %d s: %s\n%s said:\n%s"
                        .formatted(TIMEOUT.toSeconds(), what, line, ran.output().strip()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            ran = sh(line);
        }
    }

    private LabCommands.CommandResult sh(String line) throws CommandFailure {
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
            throw CommandFailure.exiting(130, "interrupted: run panal lab challenge again to continue");
        }
    }
}
