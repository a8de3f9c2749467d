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

/// A server with systemd and Debian packages that is used as a machine.
///
/// @param machine the machine's record
public record Server(Ssh ssh, Machine machine, MachineFolder folder) {
    private static final List<String> ROOT_SHELL_COMMAND =
            List.of("sh", "-c", "if [ \"$(id -u)\" -eq 0 ]; then exec sh -s; else exec sudo -n sh -s; fi");
    private static final String RECEIVE_PACKAGE_SCRIPT =
            "set -e; d=$(mktemp -d /var/tmp/panal.XXXXXX); chmod 755 \"$d\"; cat >\"$d/panal.deb\"; echo \"panal:$d\"";
    private static final int ERROR_OUTPUT_LINES_MAX = 10;
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// Installs Panal unless it is installed, and makes its daemon listen with TLS.
    ///
    /// @param packageFile a package that is always installed; empty to use the installed Panal, or a package found
    ///     on this host
    /// @param packageFinder finds a package
    /// @param steps gets one line for each step
    public void install(String packageFile, DebianPackageFinder packageFinder, Consumer<String> steps) throws IOException {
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
        runAsRoot("Panal cannot be installed at " + ssh.address(), new ProvisioningScripts(machine, folder).installScript(file));
    }

    /// Replaces the daemon's certificates.
    public void renewCertificates() throws IOException {
        runAsRoot("the certificates cannot be renewed", new ProvisioningScripts(machine, folder).renewalScript());
    }

    /// Reboots the server, and returns when it is ready again.
    ///
    /// The kernel's boot id does not show this: containers with systemd share it with their host.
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
            Polling.sleep(POLL_INTERVAL);
        }
    }

    /// Waits until the server accepts a login.
    ///
    /// @param presence whether the server still exists, so that waiting makes sense
    /// @return whether it accepted one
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

    /// Tells whether the server exists.
    @FunctionalInterface
    public interface PresenceCheck {
        boolean isPresent() throws IOException;
    }

    private String readBootIdentity() throws IOException {
        var script = "cat /proc/sys/kernel/random/boot_id; cut -d ' ' -f 22 /proc/1/stat";
        return ssh.run(List.of("sh", "-c", script), "").output();
    }

    /// Whether a program on the server listens on a port, even if a firewall closes it. `0A` is the kernel's code
    /// for listening.
    public boolean isListening(int port) throws IOException {
        var search = "cat /proc/net/tcp /proc/net/tcp6 | grep -q ':%04X [0-9A-F:]* 0A '".formatted(port);
        return ssh.run(List.of("sh", "-c", search), "").status() == 0;
    }

    /// A text that changes as long as systemd waits for the daemon's start, which the daemon extends while it makes
    /// progress; empty at all other times.
    public String readStartupProgress() throws IOException {
        var script =
                "[ \"$(systemctl show --property SubState --value panal.service)\" != start ] || cat /proc/uptime";
        return ssh.run(List.of("sh", "-c", script), "").output();
    }

    /// The last lines of the daemon's log.
    public String readLogTail() throws IOException {
        return runAsRoot("no log", "journalctl --unit panal.service --lines 15 --no-pager --output cat");
    }

    /// Runs a script as root.
    ///
    /// @param errorPrefix describes the step to the user
    public String runAsRoot(String errorPrefix, String script) throws IOException {
        var result = ssh.run(ROOT_SHELL_COMMAND, script);
        if (result.status() != 0) {
            throw new MachineFailure(errorPrefix + ": " + describeFailure(result));
        }
        return result.output();
    }

    private String uploadPackage(Path source) throws IOException {
        var result = ssh.run(List.of("sh", "-c", RECEIVE_PACKAGE_SCRIPT), source);
        for (var line : result.output().lines().toList()) {
            if (result.status() == 0 && line.startsWith("panal:/")) {
                return line.substring("panal:".length()) + "/panal.deb";
            }
        }
        throw new MachineFailure("%s cannot be copied to %s: %s".formatted(source, ssh.address(), describeFailure(result)));
    }

    private static String describeFailure(CommandResult result) {
        var lines = (result.output() + result.errors()).strip().lines().toList();
        return lines.isEmpty()
                ? "status " + result.status()
                : String.join("\n  ", lines.subList(Math.max(0, lines.size() - ERROR_OUTPUT_LINES_MAX), lines.size()));
    }
}
