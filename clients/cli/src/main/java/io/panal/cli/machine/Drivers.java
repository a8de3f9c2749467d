package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.session.CommandFailure;
import io.panal.machines.host.Requirements;
import io.panal.machines.model.Driver;
import io.panal.machines.virtual.VirtualBox;
import java.util.Optional;
import java.util.Set;

/// Chooses a machine's driver. For an unknown driver the error message contains the command to type instead.
final class Drivers {
    /// The `--driver` value for QEMU virtual machines.
    private static final String QEMU = "qemu";
    /// The `--driver` value for VirtualBox virtual machines.
    private static final String VIRTUALBOX = "virtualbox";
    /// The options for CPU, memory, disk and network, which the driver `generic` rejects for an existing server.
    private static final Set<String> HARDWARE_OPTIONS =
            Set.of("cidr", "cpus", "cpu-count", "memory", "disk-size", "hostonly-cidr");

    private Drivers() {}

    /// Returns the driver name from `--driver` or `MACHINE_DRIVER`. Falls back to `local` if neither is set, or if
    /// the requested VirtualBox is not installed.
    ///
    /// @throws CommandFailure if the driver is unknown, or an option belongs to another driver
    static String choose(Arguments arguments, Session session) throws CommandFailure {
        var variable = session.variable("MACHINE_DRIVER");
        var driver = arguments.text("driver", variable.isEmpty() ? Driver.Local.NAME : variable);
        switch (driver) {
            case Driver.Local.NAME, Driver.Generic.NAME, QEMU -> validateOptions(arguments, driver);
            case VIRTUALBOX -> {
                if (Requirements.hasProgram(VirtualBox.PROGRAM)) {
                    validateOptions(arguments, driver);
                    return driver;
                }
                // Older courses use this name.
                session.err()
                        .println(
                                "VirtualBox is not installed. Panal creates a machine of namespaces instead (driver \"local\").");
                return Driver.Local.NAME;
            }
            default -> throw CommandFailure.because("""
                        Error loading driver "%1$s": Driver "%1$s" not found. Panal's machines need neither a hypervisor nor a cloud. Type
                          %2$s""".formatted(driver, suggestCommand(arguments)));
        }
        return driver;
    }

    /// Rejects options that have no effect with this driver, so that users do not rely on such options.
    private static void validateOptions(Arguments arguments, String driver) throws CommandFailure {
        for (var flag : arguments.usage().flags()) {
            if (arguments.has(flag.name())) {
                var reason = findRefusal(flag.name(), driver);
                if (reason.isPresent()) {
                    throw CommandFailure.because("--%s: %s".formatted(flag.name(), reason.get()));
                }
            }
        }
    }

    /// Returns the reason why an option does not apply to the driver; empty if the option applies.
    private static Optional<String> findRefusal(String flag, String driver) {
        var isGeneric = driver.equals(Driver.Generic.NAME);
        if (isGeneric && HARDWARE_OPTIONS.contains(flag.replaceFirst("^virtualbox-", ""))) {
            return Optional.of("the driver generic cannot change an existing server's hardware");
        }
        if (flag.startsWith("generic-") && !isGeneric) {
            return Optional.of("this option belongs to the driver generic: add --driver generic");
        }
        if (flag.equals("qemu-image") && !driver.equals(QEMU)) {
            return Optional.of("this option belongs to the driver qemu: add --driver qemu");
        }
        if (flag.equals("panal-package") && driver.equals(Driver.Local.NAME)) {
            return Optional.of("a machine of namespaces always runs this host's Panal");
        }
        return Optional.empty();
    }

    /// Returns the user's command line with the driver replaced by `local`, as a suggestion.
    private static String suggestCommand(Arguments arguments) {
        var line = new StringBuilder("panal machine create --driver ").append(Driver.Local.NAME);
        for (var flag : arguments.usage().flags()) {
            if (!flag.name().equals("driver")) {
                for (var value : arguments.all(flag.name())) {
                    line.append(" --").append(flag.name());
                    if (!flag.type().isEmpty()) {
                        line.append(' ').append(shellQuote(value));
                    }
                }
            }
        }
        arguments.operands().forEach(name -> line.append(' ').append(shellQuote(name)));
        return line.toString();
    }

    private static String shellQuote(String text) {
        return text.matches("[A-Za-z0-9_./:=@%+,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
