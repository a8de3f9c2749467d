package io.panal.machines.ssh;

import io.panal.machines.host.Polling;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.store.MachineFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Installs and manages Panal over SSH on a server with systemd and Debian packages that is used as a machine.
///
/// @param machine the machine's stored configuration
public record Server(Ssh ssh, Machine machine, MachineFolder folder) {
    /// The remote command that runs a script from stdin as root, with sudo if needed.
    private static final List<String> ROOT_SHELL_COMMAND =
            List.of("sh", "-c", "if [ \"$(id -u)\" -eq 0 ]; then exec sh -s; else exec sudo -n sh -s; fi");
    /// The remote script that saves stdin as `panal.deb` in a new temporary directory, and prints the directory's
    /// path.
    private static final String RECEIVE_PACKAGE_SCRIPT =
            "set -e; d=$(mktemp -d /var/tmp/panal.XXXXXX); chmod 755 \"$d\"; cat >\"$d/panal.deb\"; echo \"panal:$d\"";
    /// Limits the output lines of a failed remote command that appear in the error message.
    private static final int ERROR_OUTPUT_LINES_MAX = 10;
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(5);
    /// The pause between SSH login attempts while the server boots.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// Installs Panal on the server if needed, and configures the daemon to listen with TLS.
    ///
    /// @param packageFile the Debian package to install in any case; empty to use the Panal already installed, or
    ///     else a package found on this host
    /// @param packageFinder the source of a package if none is given
    /// @param steps the callback that receives a line for each step
    public void install(String packageFile, DebianPackageFinder packageFinder, Consumer<String> steps)
            throws IOException {
        var facts = RemoteFacts.parse(
                ssh.run(List.of("sh", "-s"), RemoteFacts.PROBE_SCRIPT).output());
        facts.requireInstallable(ssh);
        var file = "";
        if (packageFile.isEmpty() && !facts.panalVersion().isEmpty()) {
            steps.accept("Panal %s is already installed on %s.".formatted(facts.panalVersion(), facts.system()));
        } else {
            var source = packageFile.isEmpty() ? packageFinder.find(facts.architecture()) : Path.of(packageFile);
            steps.accept("Copying %s (%d MB) to %s..."
                    .formatted(source, Math.ceilDiv(Files.size(source), 1_000_000), facts.system()));
            file = uploadPackage(source);
            steps.accept("Installing Panal...");
        }
        runAsRoot(
                "Panal cannot be installed at " + ssh.address(),
                new ProvisioningScripts(machine, folder).installScript(file));
    }

    /// Uploads the TLS certificates from the machine's folder, and restarts the daemon.
    public void renewCertificates() throws IOException {
        runAsRoot("the certificates cannot be renewed", new ProvisioningScripts(machine, folder).renewalScript());
    }

    /// Reboots the server, and waits until the rebooted server accepts SSH logins.
    ///
    /// The kernel's boot ID alone does not prove a reboot, because a container with systemd shares the host's boot
    /// ID.
    public void reboot() throws IOException {
        var before = readBootIdentity();
        runAsRoot("the host cannot be rebooted", "(sleep 1; exec shutdown -r now) </dev/null >/dev/null 2>&1 &");
        var deadline = System.nanoTime() + REBOOT_TIMEOUT.toNanos();
        while (true) {
            try {
                if (!readBootIdentity().equals(before)) {
                    return;
                }
            } catch (MachineFailure unreachable) {
                if (System.nanoTime() > deadline) {
                    throw unreachable;
                }
            }
            if (System.nanoTime() > deadline) {
                throw new MachineFailure(
                        "the host has accepted `shutdown -r now`, but has not rebooted: see its journal");
            }
            Polling.sleep(POLL_INTERVAL);
        }
    }

    /// Waits until the server accepts an SSH login.
    ///
    /// @param presence the check that ends the wait early if the server no longer exists
    /// @return true if a login succeeded before the timeout
    public boolean awaitLogin(Duration timeout, PresenceCheck presence) throws IOException {
        var deadline = System.nanoTime() + timeout.toNanos();
        while (presence.isPresent() && System.nanoTime() < deadline) {
            try {
                if (ssh.run(List.of("true"), "").status() == 0) {
                    return true;
                }
            } catch (MachineFailure notYet) {
                Polling.sleep(POLL_INTERVAL);
            }
        }
        return false;
    }

    /// Checks whether a server that is being waited for still exists.
    @FunctionalInterface
    public interface PresenceCheck {
        /// Returns whether the server still exists, so that further waiting makes sense.
        boolean isPresent() throws IOException;
    }

    /// Returns a string that changes with each reboot: the kernel's boot ID and the start time of PID 1.
    private String readBootIdentity() throws IOException {
        var script = "cat /proc/sys/kernel/random/boot_id; cut -d ' ' -f 22 /proc/1/stat";
        return ssh.run(List.of("sh", "-c", script), "").output();
    }

    /// Returns whether a process on the server listens on a TCP port, even if a firewall blocks the port. Searches
    /// `/proc/net/tcp` and `tcp6` for state `0A`, the kernel's code for listening.
    public boolean isListening(int port) throws IOException {
        var search = "cat /proc/net/tcp /proc/net/tcp6 | grep -q ':%04X [0-9A-F:]* 0A '".formatted(port);
        return ssh.run(List.of("sh", "-c", search), "").status() == 0;
    }

    /// Returns a string that keeps changing while systemd waits for the daemon to start, and an empty string at
    /// all other times.
    ///
    /// The daemon extends systemd's start timeout as long as the startup makes progress.
    public String readStartupProgress() throws IOException {
        var script = "[ \"$(systemctl show --property SubState --value panal.service)\" != start ] || cat /proc/uptime";
        return ssh.run(List.of("sh", "-c", script), "").output();
    }

    /// Returns the last 15 lines of the daemon's systemd journal.
    public String readLogTail() throws IOException {
        return runAsRoot("no log", "journalctl --unit panal.service --lines 15 --no-pager --output cat");
    }

    /// Runs a shell script as root on the server, and returns stdout.
    ///
    /// @param errorPrefix the start of the error message, which describes the step to the user
    /// @throws MachineFailure if the script exits with a nonzero status
    public String runAsRoot(String errorPrefix, String script) throws IOException {
        var result = ssh.run(ROOT_SHELL_COMMAND, script);
        if (result.status() != 0) {
            throw new MachineFailure(errorPrefix + ": " + describeFailure(result));
        }
        return result.output();
    }

    /// Copies a Debian package to a temporary directory on the server, and returns the remote path.
    private String uploadPackage(Path source) throws IOException {
        var result = ssh.run(List.of("sh", "-c", RECEIVE_PACKAGE_SCRIPT), source);
        for (var line : result.output().lines().toList()) {
            if (result.status() == 0 && line.startsWith("panal:/")) {
                return line.substring("panal:".length()) + "/panal.deb";
            }
        }
        throw new MachineFailure(
                "%s cannot be copied to %s: %s".formatted(source, ssh.address(), describeFailure(result)));
    }

    /// Returns the last output lines of a failed command, or the exit status if the command printed nothing.
    private static String describeFailure(CommandResult result) {
        var lines = (result.output() + result.errors()).strip().lines().toList();
        return lines.isEmpty()
                ? "status " + result.status()
                : String.join("\n  ", lines.subList(Math.max(0, lines.size() - ERROR_OUTPUT_LINES_MAX), lines.size()));
    }
}
