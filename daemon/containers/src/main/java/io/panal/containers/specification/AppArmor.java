package io.panal.containers.specification;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Loads and monitors Panal's default AppArmor profile for containers, on hosts that have AppArmor.
///
/// The profile denies the kernel's crypto API (`AF_ALG`) even to 32-bit programs, which a seccomp filter cannot
/// do.
public final class AppArmor {
    /// The name of the default AppArmor profile for containers.
    static final String PROFILE = "panal-default";

    private static final System.Logger LOG = System.getLogger(AppArmor.class.getName());
    /// The kernel parameter that reads `Y` if AppArmor is enabled.
    private static final Path ENABLED_FILE = Path.of("/sys/module/apparmor/parameters/enabled");
    /// The program that loads profiles; its presence shows that the AppArmor package is installed.
    private static final Path PARSER = Path.of("/sbin/apparmor_parser");
    /// A file whose presence shows that apparmor_parser supports the `abi` statement.
    private static final Path ABI_FILE = Path.of("/etc/apparmor.d/abi/3.0");
    /// The kernel's list of loaded profiles, one per line.
    private static final Path LOADED_PROFILES_FILE = Path.of("/sys/kernel/security/apparmor/profiles");

    /// Records whether this daemon has loaded the profile and can read the kernel's profile list. Static, because
    /// a kernel has a single set of profiles.
    private static volatile boolean wasLoaded;

    /// The reason why the default profile could not be loaded, as reported to the user; empty after a successful
    /// load.
    private static volatile Optional<Condition> loadFailure = Optional.empty();

    private AppArmor() {}

    /// Returns the profile's rules in the syntax of apparmor_parser(8).
    ///
    /// @param versioned whether to prepend the `abi` statement. Parsers before 3.0 do not support the statement;
    ///     without the statement, parsers after 4.0 do not apply `network` to unix sockets
    static String profileText(boolean versioned) {
        try (var in = AppArmor.class.getResourceAsStream("apparmor.txt")) {
            var rules = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return versioned ? "abi <abi/3.0>,\n" + rules : rules;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read the resource apparmor.txt", failed);
        }
    }

    /// Reloads the profile if a tool such as `aa-remove-unknown` has unloaded it. runc cannot start a process with
    /// a profile that the kernel lacks.
    public static void reloadIfMissing() throws IOException {
        if (wasLoaded
                && Files.readAllLines(LOADED_PROFILES_FILE).stream()
                        .noneMatch(line -> line.startsWith(PROFILE + " ("))) {
            LOG.log(Level.WARNING, "the AppArmor profile was unloaded; restart running containers to confine them");
            var _ = load();
        }
    }

    /// Reports this node's AppArmor problem, if any: a failed load of the default profile, or else containers that
    /// run unconfined by mistake.
    ///
    /// A host that is itself a container, such as a local machine, cannot load profiles, and reports nothing.
    public static List<Condition> findConditions(List<Container> containers, HostFeatures host) {
        if (!Files.exists(LOADED_PROFILES_FILE)) {
            return List.of();
        }
        return loadFailure
                .or(() -> findUnconfined(containers, host))
                .map(found -> found.withSubject("apparmor"))
                .stream()
                .toList();
    }

    /// Returns a warning if any running container should have the default profile, but is unconfined.
    private static Optional<Condition> findUnconfined(List<Container> containers, HostFeatures host) {
        List<String> names = containers.stream()
                .filter(container -> RuntimeSpecification.appArmorProfile(
                                container.plan().host(), host)
                        .equals(Optional.of(PROFILE)))
                .filter(container ->
                        container.state() instanceof ContainerState.Running running && isUnconfined(running))
                .map(container -> container.plan().name())
                .toList();
        return names.stream()
                .findFirst()
                .map(first -> Condition.warning(
                        Kind.RUNTIME,
                        names.size() > 1
                                ? RuntimeText.MANY_UNCONFINED.format(first, names.size() - 1)
                                : RuntimeText.UNCONFINED.format(first),
                        Remedy.REPLACE_UNCONFINED.text()));
    }

    /// Returns whether a container's main process has neither an active nor a pending AppArmor profile.
    private static boolean isUnconfined(ContainerState.Running running) {
        Path attributes = Path.of("/proc", Integer.toString(running.pid()), "attr/apparmor");
        try {
            return Files.readString(attributes.resolve("current")).contains("unconfined") && !awaitsProfile(attributes);
        } catch (IOException _) {
            // The process has just ended.
            return false;
        }
    }

    /// Returns whether a process will get the default AppArmor profile at its next exec. This is true of runc's
    /// init before the container's command starts.
    private static boolean awaitsProfile(Path attributes) {
        try {
            return Files.readString(attributes.resolve("exec")).startsWith(PROFILE);
        } catch (IOException _) {
            // The kernel refuses the read if no profile is pending.
            return false;
        }
    }

    /// Loads the profile into the kernel, replacing the profile of a previous daemon.
    ///
    /// @return whether containers can use the profile
    public static boolean load() throws IOException {
        if (!Files.exists(ENABLED_FILE) || !Files.readString(ENABLED_FILE).startsWith("Y")) {
            return false;
        }
        var file = Files.createTempFile("panal-apparmor-", "");
        try {
            Files.writeString(file, profileText(Files.exists(ABI_FILE)));
            var parser = new ProcessBuilder("apparmor_parser", "--replace", "--skip-cache", file.toString());
            parser.environment().merge("PATH", "/usr/sbin:/sbin", (path, more) -> path + ":" + more);
            var process = parser.redirectErrorStream(true).start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.waitFor() == 0) {
                wasLoaded = Files.isReadable(LOADED_PROFILES_FILE);
                loadFailure = Optional.empty();
                return true;
            }
            LOG.log(Level.WARNING, "containers run without an AppArmor profile: apparmor_parser refused it: " + output);
            loadFailure = Optional.of(Condition.warning(
                    Kind.RUNTIME, RuntimeText.PARSER_FAILED.format(output), Remedy.REPAIR_APPARMOR.text()));
        } catch (IOException missing) {
            LOG.log(
                    Level.WARNING,
                    () -> "containers run without an AppArmor profile: apt-get install apparmor; reason="
                            + missing.getMessage());
            String cause = RuntimeText.PARSER_MISSING.format(missing.getMessage());
            // An administrator may have left the package out on purpose.
            loadFailure = Optional.of(
                    Files.exists(PARSER)
                            ? Condition.warning(Kind.RUNTIME, cause, Remedy.REPAIR_APPARMOR.text())
                            : Condition.note(Kind.RUNTIME, cause, Remedy.REPAIR_APPARMOR.text()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            Files.delete(file);
        }
        return false;
    }
}
