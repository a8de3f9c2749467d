package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.Machines;
import io.panal.machines.model.Driver;
import io.panal.machines.model.EngineOptions;
import io.panal.machines.model.Hypervisor;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineSubnet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// Implements `machine create`, which creates one or several machines with docker-machine's options.
final class CreateCommand implements Subcommand.Action {
    /// The default network of new machines, written as the host's address in that network.
    private static final String DEFAULT_CIDR = "192.168.66.1/24";
    /// The default network of VirtualBox machines, within the range 192.168.56.0/21 that VirtualBox allows by
    /// default.
    private static final String VIRTUALBOX_CIDR = "192.168.59.1/24";

    /// The daemon flags that `--engine-opt` accepts.
    private static final List<String> ENGINE_FLAGS = List.of("insecure-registry", "label", "registry-mirror");

    /// The definitions and help of the main options of `machine create`.
    private static final String OWN_OPTIONS = """
            --cidr string                         Network of the machines, given as the host's address in it (default that of existing machines, else "192.168.66.1/24")
            --cpus string                         Number of cores the machine may use, such as 2 or 0.5 (default all)
            --disk-size string                    Size of the machine's disk in MB, or with a unit (default shared with the host)
            -d, --driver string                   Driver to create machine with [$MACHINE_DRIVER] (default "local")
            --engine-env list                     Specify environment variables to set in the engine
            --engine-insecure-registry list       Specify insecure registries to allow with the created engine
            --engine-label list                   Specify labels for the created engine
            --engine-registry-mirror list         Specify registry mirrors to use with the created engine (default the lab's, on this host)
            --engine-opt list                     Specify arbitrary flags to include with the created engine in the form flag=value
            --memory string                       Memory the machine may use in MB, or with a unit such as 512m or 2g (default all)
            --panal-package string                Drivers generic and qemu: Debian package of Panal to install (default the installed one, else one found on this host)
            --qemu-image string                   Driver qemu: disk image with cloud-init (default a new disk with Debian 12)
            --tls-san list                        Support extra SANs for TLS certs
            """;
    /// The definitions of docker-machine's `--virtualbox-*` options, accepted as aliases.
    private static final String VIRTUALBOX_OPTIONS = """
            --virtualbox-cpu-count string         Another name of --cpus (-1 for all)
            --virtualbox-disk-size string         Another name of --disk-size
            --virtualbox-hostonly-cidr string     Another name of --cidr
            --virtualbox-memory string            Another name of --memory
            """;

    /// The advice to run `machine env`, printed before the name of each created machine.
    private static final String HINT = "To see how to connect your Docker Client to the Docker Engine running on this"
            + " machine, run: panal machine env ";

    private CreateCommand() {}

    /// Returns the command `machine create`.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage(
                        "create",
                        "[OPTIONS] NAME [NAME...]",
                        "Create a machine",
                        OWN_OPTIONS + GenericOptions.OPTIONS + VIRTUALBOX_OPTIONS + UnusedFlags.OPTIONS,
                        Arity.ANY),
                new CreateCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.operands().isEmpty()) {
            throw CommandFailure.because("Error: No machine name specified");
        }
        var driver = Drivers.choose(arguments, session);
        for (var warning : UnusedFlags.warnings(arguments)) {
            session.err().println(warning);
        }
        List<MachinePlan> plans;
        try {
            validateEngineOptions(arguments.all("engine-opt"));
            var settings = new Settings(arguments, session);
            plans = driver.equals(Driver.Generic.NAME)
                    ? List.of(GenericOptions.plan(arguments, settings))
                    : plans(driver, arguments, settings);
        } catch (MachineFailure wrong) {
            throw CommandFailure.because("Error creating machine: " + wrong.getMessage());
        }
        var machines = Storages.open(arguments, session);
        var progress = ParallelActions.progressPrinter(session.out(), plans.size());
        machines.create(plans, (name, step) -> {
            progress.report(name, step);
            if (step.equals(Machines.UP)) {
                progress.report(name, HINT + name);
            }
        });
        return 0;
    }

    /// Rejects unsupported `--engine-opt` flags, which would put the new machine's daemon into a crash loop.
    private static void validateEngineOptions(List<String> flags) throws CommandFailure {
        for (String flag : flags) {
            String name = flag.split("=", 2)[0];
            if (!ENGINE_FLAGS.contains(name)) {
                throw CommandFailure.because("--engine-opt %s: a machine's engine supports only %s"
                        .formatted(name, String.join(", ", ENGINE_FLAGS)));
            }
        }
    }

    /// Returns the specification of each local or virtual machine to create: resource limits, subnet and engine
    /// options.
    private static List<MachinePlan> plans(String driver, Arguments arguments, Settings settings) throws IOException {
        var limits = MachineLimits.parse(
                        settings.text("cpus", "virtualbox-cpu-count", "VIRTUALBOX_CPU_COUNT", ""),
                        settings.text("memory", "virtualbox-memory", "VIRTUALBOX_MEMORY_SIZE", ""),
                        settings.text("disk-size", "virtualbox-disk-size", "VIRTUALBOX_DISK_SIZE", ""))
                .validateCpus(Runtime.getRuntime().availableProcessors());
        var cidr = settings.text("cidr", "virtualbox-hostonly-cidr", "VIRTUALBOX_HOSTONLY_CIDR", "");
        var subnet = cidr.isEmpty()
                ? defaultSubnet(driver, Storages.open(arguments, settings.session()))
                : MachineSubnet.parse(cidr);
        var engine = new EngineOptions(
                arguments.all("engine-opt"),
                arguments.all("engine-env"),
                arguments.all("engine-insecure-registry"),
                arguments.all("engine-label"),
                // The address of the lab's registry. Without a lab nobody listens there, and the daemon uses the
                // public registry.
                arguments.has("engine-registry-mirror")
                        ? arguments.all("engine-registry-mirror")
                        : List.of("http://%s:5000".formatted(subnet.gateway())),
                "");
        var made = driver.equals(Driver.Local.NAME)
                ? new Driver.Local(subnet, limits)
                : new Driver.Virtual(
                        Hypervisor.of(driver).orElseThrow(),
                        subnet,
                        limits,
                        GenericOptions.resolveReadableFile("qemu-image", arguments.text("qemu-image")),
                        GenericOptions.resolveReadableFile("panal-package", arguments.text("panal-package")));
        var plans = new ArrayList<MachinePlan>();
        for (var name : new LinkedHashSet<>(arguments.operands())) {
            plans.add(new MachinePlan(MachineName.of(name), made, engine, arguments.all("tls-san")));
        }
        return plans;
    }

    /// Returns the network for new machines without `--cidr`: the subnet that all existing machines share, or else
    /// a fixed default. VirtualBox always gets a fixed default.
    private static MachineSubnet defaultSubnet(String driver, Machines machines) throws IOException {
        if (driver.equals(Hypervisor.VIRTUALBOX.driverName())) {
            return MachineSubnet.parse(VIRTUALBOX_CIDR);
        }
        var subnets = machines.subnets();
        return subnets.size() == 1 ? subnets.iterator().next() : MachineSubnet.parse(DEFAULT_CIDR);
    }

    /// Reads settings from options, falling back to docker-machine's environment variables.
    record Settings(Arguments arguments, Session session) {
        /// Returns the first value that is set, among the option, the option's alias, the environment variable
        /// and the default.
        String text(String flag, String alias, String variable, String defaultValue) {
            return arguments.has(flag) ? arguments.text(flag) : text(alias, variable, defaultValue);
        }

        /// Returns the value of the option, else of the environment variable, else the default.
        String text(String flag, String variable, String defaultValue) {
            var fromEnvironment = session.variable(variable);
            return arguments.text(flag, fromEnvironment.isEmpty() ? defaultValue : fromEnvironment);
        }
    }
}
