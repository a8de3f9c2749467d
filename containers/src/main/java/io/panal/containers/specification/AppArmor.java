package io.panal.containers.specification;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Panal's AppArmor profile for containers, on hosts that have AppArmor.
///
/// It refuses the kernel's cryptography (`AF_ALG`) to 32-bit programs too, which no filter for system calls can
/// do.
public final class AppArmor {
    /// The profile of containers that do not choose another.
    static final String PROFILE = "panal-default";

    private static final System.Logger LOG = System.getLogger(AppArmor.class.getName());
    private static final Path SWITCH = Path.of("/sys/module/apparmor/parameters/enabled");
    private static final Path RULES_VERSION = Path.of("/etc/apparmor.d/abi/3.0");
    private static final Path LOADED = Path.of("/sys/kernel/security/apparmor/profiles");

    /// Static, because a kernel has one set of profiles.
    private static volatile boolean wasLoaded;

    private AppArmor() {}

    /// The profile's rules, in the form of apparmor_parser(8).
    ///
    /// @param versioned whether to name the version of the rules' language. Parsers before 3.0 do not know that
    ///     statement; without it, parsers after 4.0 do not apply `network` to unix sockets
    static String text(boolean versioned) {
        try (var in = AppArmor.class.getResourceAsStream("apparmor.txt")) {
            var rules = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return versioned ? "abi <abi/3.0>,\n" + rules : rules;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot read the resource apparmor.txt", failed);
        }
    }

    /// Loads the profile again if somebody has unloaded it, as `aa-remove-unknown` does. runc starts no process
    /// with
    /// a profile that the kernel lacks.
    public static void restore() throws IOException {
        if (wasLoaded && Files.readAllLines(LOADED).stream().noneMatch(line -> line.startsWith(PROFILE + " ("))) {
            LOG.log(Level.WARNING, "the AppArmor profile was unloaded; restart running containers to confine them");
            var _ = load();
        }
    }

    /// Loads the profile into the kernel, where it replaces that of an earlier daemon.
    ///
    /// @return whether containers can use the profile
    public static boolean load() throws IOException {
        if (!Files.exists(SWITCH) || !Files.readString(SWITCH).startsWith("Y")) {
            return false;
        }
        var file = Files.createTempFile("panal-apparmor-", "");
        try {
            Files.writeString(file, text(Files.exists(RULES_VERSION)));
            var parser = new ProcessBuilder("apparmor_parser", "--replace", "--skip-cache", file.toString());
            parser.environment().merge("PATH", "/usr/sbin:/sbin", (path, more) -> path + ":" + more);
            var process = parser.redirectErrorStream(true).start();
            var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.waitFor() == 0) {
                wasLoaded = Files.isReadable(LOADED);
                return true;
            }
            LOG.log(Level.WARNING, "containers run without an AppArmor profile: apparmor_parser refused it: " + said);
        } catch (IOException missing) {
            LOG.log(
                    Level.WARNING,
                    () -> "containers run without an AppArmor profile: apt-get install apparmor; reason="
                            + missing.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            Files.delete(file);
        }
        return false;
    }
}
