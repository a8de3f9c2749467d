package io.panal.machines;

import io.panal.machines.model.EngineOptions;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.model.SiteLimits;
import io.panal.machines.model.StepProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A set of real local machines for a single test, with a dedicated temporary storage directory and network.
/// Closing the lab removes all machines.
final class Lab implements AutoCloseable {
    final Path storage;
    final MachineSite site;
    final Machines machines;
    final MachineSubnet subnet;

    private Lab(Path storage, MachineSite site, Machines machines, MachineSubnet subnet) {
        this.storage = storage;
        this.site = site;
        this.machines = machines;
        this.subnet = subnet;
    }

    /// Creates an empty lab whose machines run the [StandInDaemon].
    ///
    /// @param network the host's address and prefix length, such as `10.231.7.1/24`; must differ between tests
    ///     that may run concurrently
    static Lab open(String network) throws IOException {
        return open(network, daemonCommand());
    }

    static Lab open(String network, List<String> daemon) throws IOException {
        return open(network, daemon, SiteLimits.none());
    }

    static Lab open(String network, SiteLimits limits) throws IOException {
        return open(network, daemonCommand(), limits);
    }

    private static Lab open(String network, List<String> daemon, SiteLimits limits) throws IOException {
        var storage = createTempDirectory();
        var site = new MachineSite(
                storage,
                daemon,
                List.of(Path.of(System.getProperty("java.home")), testClassesDirectory()),
                Map.of("JAVA_HOME", System.getProperty("java.home")),
                limits);
        return new Lab(storage, site, Machines.at(site), MachineSubnet.parse(network));
    }

    /// Creates a directory in `/var/tmp`, which `setup/clean-run` finds by the test run's name.
    ///
    /// The directory is not in `/tmp`, because a machine's private `/tmp` would hide the storage even if the
    /// isolation under test failed.
    static Path createTempDirectory() throws IOException {
        var run = System.getenv().getOrDefault("PANAL_TEST_RUN", "");
        return Files.createTempDirectory(Path.of("/var/tmp"), "panal-machines-test-" + run);
    }

    private static List<String> daemonCommand() {
        return List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xshare:auto",
                "-cp",
                testClassesDirectory().toString(),
                StandInDaemon.class.getName());
    }

    static Path testClassesDirectory() {
        return Path.of(StandInDaemon.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
    }

    MachineName create(String name) throws IOException {
        return create(name, MachineLimits.none());
    }

    MachineName create(String name, MachineLimits limits) throws IOException {
        var plan = new MachinePlan(MachineName.of(name), subnet, limits, EngineOptions.none(), List.of());
        return machines.create(plan, StepProgress.silent()).name();
    }

    String shell(MachineName machine, String command) throws IOException {
        var result = machines.execute(machine, List.of("/bin/sh", "-c", command));
        return (result.output() + result.errors()).strip();
    }

    @Override
    public void close() throws IOException {
        for (var name : machines.names()) {
            machines.remove(name);
        }
        Files.deleteIfExists(storage);
        LeakChecks.assertNoCgroups(site.key());
    }
}
