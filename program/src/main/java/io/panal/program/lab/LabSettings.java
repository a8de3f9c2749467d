package io.panal.program.lab;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.session.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The directories, network and options of a lab.
///
/// @param home the directory of the installed program
/// @param storage the directory of the lab's machines
/// @param cidr the machines' network, written as this host's address in that network
/// @param options the options of `panal machine create`
record LabSettings(Path home, Path storage, String cidr, List<String> options, boolean quiet, Session session) {
    /// The names of the lab's three manager machines.
    static final List<String> MANAGERS = IntStream.rangeClosed(1, 3)
            .mapToObj(i -> "docker-swarm-manager-" + i)
            .toList();
    /// The names of the lab's three worker machines.
    static final List<String> WORKERS = IntStream.rangeClosed(1, 3)
            .mapToObj(i -> "docker-swarm-worker-" + i)
            .toList();
    static final int REGISTRY_PORT = 5000;
    /// The directory of the images built from Debian's packages, which outlives the lab.
    static final Path CACHE = Path.of("/var/cache/panal/images");
    /// The directory of the lab's machines unless `--storage-path` or `MACHINE_STORAGE_PATH` is set.
    static final String DEFAULT_STORAGE = "/var/lib/panal-machines";
    /// The default network of the lab's machines, written as this host's address in that network.
    static final String DEFAULT_CIDR = "192.168.66.1/24";

    /// Reads the lab's settings from the flags, the environment and any existing machines.
    static LabSettings of(Arguments arguments, Session session) throws CommandFailure {
        String home = session.variable("PANAL_HOME");
        if (home.isEmpty()) {
            throw CommandFailure.because("PANAL_HOME is not set: start this program with its launcher, panal");
        }
        String storage = arguments.text("storage-path", session.variable("MACHINE_STORAGE_PATH"));
        List<String> options = Stream.of("cidr", "cpus", "memory")
                .filter(arguments::has)
                .flatMap(option -> Stream.of("--" + option, arguments.text(option)))
                .toList();
        LabSettings requested = new LabSettings(
                Path.of(home),
                Path.of(storage.isEmpty() ? DEFAULT_STORAGE : storage),
                arguments.text("cidr", DEFAULT_CIDR),
                options,
                arguments.isOn("quiet"),
                session);
        return arguments.has("cidr") ? requested : requested.withExistingCidr();
    }

    /// Returns the settings with the network of the existing machines, so that users need not repeat `--cidr`.
    private LabSettings withExistingCidr() {
        for (String name : machines()) {
            LabCommands.CommandResult result =
                    LabCommands.machine(this, List.of("inspect", "-f", "{{.Driver.HostOnlyCIDR}}", name));
            String known = result.output().strip();
            if (result.isSuccess() && !known.equals(cidr)) {
                List<String> updatedOptions = new ArrayList<>(options);
                updatedOptions.addAll(List.of("--cidr", known));
                return new LabSettings(home, storage, known, updatedOptions, quiet, session);
            }
            if (result.isSuccess()) {
                return this;
            }
        }
        return this;
    }

    /// Returns the names of all six lab machines, managers first.
    static List<String> machines() {
        return Stream.concat(MANAGERS.stream(), WORKERS.stream()).toList();
    }

    /// Returns this host's IP address in the machines' network.
    String address() {
        int slash = cidr.indexOf('/');
        return slash < 0 ? cidr : cidr.substring(0, slash);
    }

    /// Returns the `host:port` of the lab's registry mirror.
    String registry() {
        return address() + ":" + REGISTRY_PORT;
    }

    /// Returns the URL of the lab's registry, for use as a mirror of Docker Hub.
    String mirror() {
        return "http://" + registry();
    }

    /// Returns the commands, such as `export PATH`, that a user's shell needs before the lab's printed commands
    /// work.
    List<String> shellSetupCommands() {
        List<String> lines = new ArrayList<>();
        if (!session.variable("SUDO_USER").isEmpty()) {
            // Only root can use the machines and their keys.
            lines.add("sudo -s");
        }
        boolean onPath = Stream.of(session.variable("PATH").split(":", -1))
                .anyMatch(place -> !place.isEmpty() && Files.isExecutable(Path.of(place, "panal")));
        if (!onPath) {
            // The launcher's path stays the same when the program is built again.
            String launcher = session.variable("PANAL_LAUNCHER");
            lines.add("export PATH=\"%s:$PATH\"".formatted(launcher.isEmpty() ? home : launcher));
        }
        if (!storage.toString().equals(DEFAULT_STORAGE)
                && !storage.toString().equals(session.variable("MACHINE_STORAGE_PATH"))) {
            lines.add("export MACHINE_STORAGE_PATH=" + storage);
        }
        return lines;
    }

    /// Returns the lab's working directory, which is deleted with the lab.
    Path directory() {
        return storage.resolveSibling(storage.getFileName() + "-lab");
    }
}
