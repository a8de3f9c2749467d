package io.panal.program.lab;

import io.panal.client.session.CommandFailure;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// Creates, shows and removes the lab's six machines, swarm and nginx service. Each step first checks the existing
/// state, so a second run is fast and completes an interrupted run.
final class Lab {
    /// The name of the lab's demo service.
    static final String SERVICE = "nginx_server";
    /// The published port of the lab's nginx service.
    static final int PORT = 8000;
    /// The number of tasks to which the lab scales the nginx service.
    static final int REPLICAS = 10;
    /// The advice printed when the lab's setup is incomplete.
    private static final String RESUME_HINT = "panal lab continues from here, panal lab rm removes the lab.";

    /// The teaching lab's directories, network and options.
    private final LabSettings site;
    /// Prints the lab's steps and commands for the student.
    private final Console console;
    /// The IP addresses of the lab's machines, by machine name.
    private final Map<String, String> addresses = new TreeMap<>();
    /// Indicates that the setup has ended, so that the shutdown hook reports no interruption.
    private volatile boolean isFinished;

    Lab(LabSettings site) {
        this.site = site;
        this.console = new Console(site.session().out(), site.session().isTerminal(), site.quiet());
    }

    /// Sets up the six-node demo swarm with nginx, skipping finished steps, and returns the exit code.
    int create() throws CommandFailure, IOException {
        console.println("Panal's lab: 3 managers and 3 workers on this host, joined into a swarm that serves nginx.");
        HostCheck.require();
        Runtime.getRuntime().addShutdownHook(new Thread(this::onShutdown, "interrupted"));
        site.shellSetupCommands().forEach(console::printCommand);
        try {
            runAllSteps();
        } catch (CommandFailure failed) {
            throw CommandFailure.withExitCode(
                    failed.exitCode(), failed.text() + "\nWhen you have solved this, " + RESUME_HINT);
        } finally {
            isFinished = true;
        }
        return 0;
    }

    /// Prints how to resume if the process is interrupted during the setup.
    private void onShutdown() {
        if (!isFinished) {
            site.session().err().println("\nInterrupted: " + RESUME_HINT);
        }
    }

    /// Creates the lab's machines, swarm and nginx service, and verifies the published port.
    private void runAllSteps() throws CommandFailure, IOException {
        makeMachines();
        String image = provideImage();
        makeSwarm();
        joinAll(LabSettings.MANAGERS.subList(1, LabSettings.MANAGERS.size()), "manager");
        joinAll(LabSettings.WORKERS, "worker");
        createService(image);
        scale();
        new PageRequests(site, addresses, console).fetchAll();
        listNodesAndTasks();
        printNextSteps();
    }

    /// Creates or starts the lab's six machines, and waits for the daemons.
    private void makeMachines() throws CommandFailure {
        console.beginStep("1. Create six machines");
        List<String> missing = new ArrayList<>();
        List<String> stopped = new ArrayList<>();
        for (String name : LabSettings.machines()) {
            String state =
                    LabCommands.machine(site, List.of("status", name)).output().strip();
            if (state.equals("Stopped")) {
                stopped.add(name);
            } else if (!state.equals("Running")) {
                missing.add(name);
            }
        }
        if (!missing.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("create", "--driver", "local"));
            words.addAll(site.options());
            words.addAll(missing);
            console.printCommand("panal machine " + String.join(" ", words));
            String _ = LabCommands.requireSuccess(LabCommands.machine(site, words), "creating the machines");
        }
        if (!stopped.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("start"));
            words.addAll(stopped);
            console.printCommand("panal machine " + String.join(" ", words));
            String _ = LabCommands.requireSuccess(LabCommands.machine(site, words), "starting the machines");
        }
        for (String name : LabSettings.machines()) {
            addresses.put(
                    name,
                    LabCommands.requireSuccess(
                                    LabCommands.machine(site, List.of("ip", name)), "asking for the address of " + name)
                            .strip());
        }
        for (String name : LabSettings.machines()) {
            new LabReadiness(() -> querySwarmState(name)).await(name);
        }
        console.printCommand("panal machine ls");
        console.printIndented(
                LabCommands.requireSuccess(LabCommands.machine(site, List.of("ls")), "listing the machines"));
        console.endStep("%d created, %d started, %d already running"
                .formatted(
                        missing.size(),
                        stopped.size(),
                        LabSettings.machines().size() - missing.size() - stopped.size()));
    }

    /// Starts the lab's registry mirror, waits until nginx is available, and returns the image name.
    private String provideImage() throws CommandFailure, IOException {
        console.beginStep("2. Get the image nginx");
        boolean _ = new RegistryProcess(site).start();
        console.printIndented(
                "the lab's registry listens on %s, also as a mirror of the public one".formatted(site.registry()));
        String image = new NginxImage(site).fetch(console::printIndented);
        console.endStep("it is available");
        return image;
    }

    private LabCommands.CommandResult dockerOnFirstManager(String... words) {
        return dockerOn(LabSettings.MANAGERS.getFirst(), words);
    }

    /// Runs a docker command against the named lab machine.
    private LabCommands.CommandResult dockerOn(String machine, String... words) {
        return LabCommands.docker(site, machine, addresses.getOrDefault(machine, ""), words);
    }

    /// Returns the IP address of the lab's first manager.
    private String firstAddress() {
        return addresses.getOrDefault(LabSettings.MANAGERS.getFirst(), "");
    }

    /// Reads a machine's `LocalNodeState` from `docker info`.
    private LabCommands.CommandResult querySwarmState(String machine) {
        return dockerOn(machine, "info", "--format", "{{.Swarm.LocalNodeState}}");
    }

    private boolean isInSwarm(String machine) {
        LabCommands.CommandResult result = querySwarmState(machine);
        return result.isSuccess() && result.output().strip().equals("active");
    }

    /// Runs `swarm init` on the first manager, or joins that machine to the other managers' existing swarm.
    private void makeSwarm() throws CommandFailure {
        console.beginStep("3. Create the swarm on the first manager");
        console.printCommand("eval $(panal machine env %s)".formatted(LabSettings.MANAGERS.getFirst()));
        console.printCommand("docker swarm init --advertise-addr " + firstAddress());
        if (isInSwarm(LabSettings.MANAGERS.getFirst())) {
            console.endStep("it already exists");
            return;
        }
        Optional<String> other =
                LabSettings.MANAGERS.stream().skip(1).filter(this::isInSwarm).findFirst();
        if (other.isPresent()) {
            // The first manager is a new machine, and the others already have a swarm.
            String token = LabCommands.requireSuccess(
                            dockerOn(other.get(), "swarm", "join-token", "-q", "manager"), "asking " + other.get())
                    .strip();
            String place = addresses.getOrDefault(other.get(), "") + ":2377";
            String _ = LabCommands.requireSuccess(
                    dockerOnFirstManager("swarm", "join", "--token", token, place), "joining again");
            console.endStep("the other managers have a swarm: joined it");
            return;
        }
        console.printIndented(LabCommands.requireSuccess(
                        dockerOnFirstManager("swarm", "init", "--advertise-addr", firstAddress()), "docker swarm init")
                .lines()
                .findFirst()
                .orElse(""));
        console.endStep("made");
    }

    /// Joins the machines to the lab's swarm as `manager` or `worker`, skipping existing members.
    private void joinAll(List<String> machines, String role) throws CommandFailure {
        console.beginStep("%s. Join the %ss".formatted(role.equals("manager") ? "4" : "5", role));
        console.printCommand("docker swarm join-token %s".formatted(role));
        String token = LabCommands.requireSuccess(
                        dockerOnFirstManager("swarm", "join-token", "-q", role), "docker swarm join-token")
                .strip();
        List<String> outside =
                machines.stream().filter(name -> !isInSwarm(name)).toList();
        for (String name : machines) {
            console.printCommand("panal machine ssh %s docker swarm join --token %s... %s:2377"
                    .formatted(name, token.substring(0, 14), firstAddress()));
        }
        if (role.equals("manager")) {
            for (String name : outside) {
                String _ = LabCommands.requireSuccess(join(name, token), "joining " + name);
            }
        } else {
            runInParallel(outside, name -> LabCommands.requireSuccess(join(name, token), "joining " + name));
        }
        console.endStep(
                "%d joined, %d already in the swarm".formatted(outside.size(), machines.size() - outside.size()));
    }

    /// Runs `docker swarm join` on the named machine.
    private LabCommands.CommandResult join(String name, String token) {
        return dockerOn(name, "swarm", "join", "--token", token, firstAddress() + ":2377");
    }

    /// An action on one of the lab's machines, which can run in parallel for several machines.
    private interface MachineAction {
        /// Runs the action on a machine, and returns the command's output.
        String runOn(String machine) throws CommandFailure;
    }

    private static void runInParallel(List<String> machines, MachineAction action) throws CommandFailure {
        try (ExecutorService scope = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<String>> futures = machines.stream()
                    .map(name -> scope.submit(() -> action.runOn(name)))
                    .toList();
            for (Future<String> future : futures) {
                String _ = future.get();
            }
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof CommandFailure failure) {
                throw failure;
            }
            throw new IllegalStateException("a step failed", failed);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CommandFailure.because(
                    "interrupted: run panal lab again to continue, or panal lab rm to remove the lab");
        }
    }

    /// Creates the lab's nginx service if missing, and waits for the first task.
    private void createService(String image) throws CommandFailure {
        console.beginStep("6. Create the service: nginx on port " + PORT);
        console.printCommand("docker service create --name %s --publish %d:80 %s".formatted(SERVICE, PORT, image));
        if (dockerOnFirstManager("service", "inspect", SERVICE).isSuccess()) {
            console.endStep("it already exists");
            return;
        }
        String _ = LabCommands.requireSuccess(
                dockerOnFirstManager(
                        "service", "create", "--detach", "--name", SERVICE, "--publish", PORT + ":80", image),
                "docker service create");
        new TaskWait(this::dockerOnFirstManager).await(SERVICE, 1);
        console.endStep("its first task is running");
    }

    /// Scales the lab's nginx service to ten replicas, and waits until all run.
    private void scale() throws CommandFailure {
        console.beginStep("7. Scale it to " + REPLICAS);
        console.printCommand("docker service scale %s=%d".formatted(SERVICE, REPLICAS));
        String _ = LabCommands.requireSuccess(
                dockerOnFirstManager("service", "scale", "--detach", SERVICE + "=" + REPLICAS), "docker service scale");
        new TaskWait(this::dockerOnFirstManager).await(SERVICE, REPLICAS);
        console.endStep(REPLICAS + " tasks run");
    }

    private void listNodesAndTasks() throws CommandFailure {
        console.beginStep("9. List nodes and tasks");
        for (List<String> words : List.of(List.of("node", "ls"), List.of("service", "ps", SERVICE))) {
            console.printCommand("docker " + String.join(" ", words));
            console.printIndented(LabCommands.requireSuccess(
                    dockerOnFirstManager(words.toArray(String[]::new)), "docker " + String.join(" ", words)));
        }
    }

    private void printNextSteps() {
        console.beginStep("The lab is ready (%s). Try:".formatted(console.formatTotalTime()));
        site.shellSetupCommands().forEach(console::printCommand);
        Stream.of(
                        "eval $(panal machine env %s)        # your docker client now talks to the first manager"
                                .formatted(LabSettings.MANAGERS.getFirst()),
                        "docker service ps %s".formatted(SERVICE),
                        "curl http://%s:%d/".formatted(firstAddress(), PORT),
                        "panal machine stop docker-swarm-worker-1     # its tasks move to other machines",
                        "panal machine ssh docker-swarm-manager-2 docker node ls",
                        "panal lab status        # panal lab rm removes everything")
                .forEach(console::printCommand);
        console.println("");
    }

    /// Prints the lab's machines, nodes and services, and returns the exit code.
    int printStatus() throws CommandFailure {
        site.session()
                .out()
                .print(LabCommands.requireSuccess(LabCommands.machine(site, List.of("ls")), "listing the machines"));
        boolean any = false;
        String reason = "";
        for (String manager : LabSettings.MANAGERS) {
            LabCommands.CommandResult ip = LabCommands.machine(site, List.of("ip", manager));
            if (ip.isSuccess()) {
                any = true;
                addresses.put(manager, ip.output().strip());
                LabCommands.CommandResult nodes = dockerOn(manager, "node", "ls");
                if (nodes.isSuccess()) {
                    site.session().out().printf("%n%s", nodes.output());
                    LabCommands.CommandResult services = dockerOn(manager, "service", "ls");
                    site.session().out().printf("%n%s", services.output());
                    return services.isSuccess() ? 0 : 1;
                }
                reason = nodes.output();
            }
        }
        if (any) {
            site.session().out().printf("%n%s%s%n", reason, RESUME_HINT);
        } else {
            site.session()
                    .out()
                    .println("This host has no running lab: panal lab creates one, or starts its machines.");
        }
        return 1;
    }

    /// Deletes the lab's machines, registry and working directory, and returns the exit code.
    int remove() throws CommandFailure, IOException {
        console.beginStep("Removing the lab");
        List<String> existing = LabCommands.requireSuccess(
                        LabCommands.machine(site, List.of("ls", "-q")), "listing the machines")
                .lines()
                .map(String::strip)
                .filter(LabSettings.machines()::contains)
                .toList();
        if (!existing.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("rm", "-f", "-y"));
            words.addAll(existing);
            console.printCommand("panal machine " + String.join(" ", words));
            String _ = LabCommands.requireSuccess(LabCommands.machine(site, words), "removing the machines");
        }
        new RegistryProcess(site).stop();
        FileTrees.delete(site.directory());
        console.endStep(existing.isEmpty() ? "there was no lab" : "%d machines removed".formatted(existing.size()));
        return 0;
    }
}
