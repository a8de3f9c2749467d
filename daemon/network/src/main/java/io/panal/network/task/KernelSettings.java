package io.panal.network.task;

import io.panal.kernel.system.NetworkNamespace;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Reads and writes the sysctls below `/proc/sys/net` in the host's namespace.
///
/// Original values are saved in a file, so that this or a later daemon can restore the values.
public final class KernelSettings {
    /// The sysctl that sets how many seconds conntrack keeps the NAT entry of an idle, half-closed TCP connection.
    public static final Setting HALF_CLOSED_TIMEOUT =
            new Setting("netfilter/nf_conntrack_tcp_timeout_close_wait", "900");

    /// The directory of the network sysctls.
    private static final Path ROOT = Path.of("/proc/sys/net");

    /// The network namespace whose sysctls are read and written.
    private final NetworkNamespace host;
    /// Stores the values that sysctls had before Panal's changes, for restoring later.
    private final Path originalValuesFile;
    /// The expected value of each sysctl that is watched for changes, by path below `/proc/sys/net`.
    private final Map<String, String> desired = new LinkedHashMap<>();

    /// Creates an accessor for the host's network sysctls.
    ///
    /// @param originalValuesFile the file that saves the values from before any change
    public KernelSettings(NetworkNamespace host, Path originalValuesFile) {
        this.host = host;
        this.originalValuesFile = originalValuesFile;
    }

    /// A sysctl path below `/proc/sys/net` and a value, such as `ipv4/ip_forward` and `1`.
    public record Setting(String name, String value) {}

    /// Writes sysctls in the calling thread's network namespace. Skips sysctls that this kernel lacks.
    public static void writeHere(List<Setting> settings) throws IOException {
        for (Setting setting : settings) {
            Path file = ROOT.resolve(setting.name());
            if (Files.exists(file)) {
                Files.writeString(file, setting.value());
            }
        }
    }

    /// Reads a sysctl of the host, or returns empty if this kernel lacks the sysctl.
    public Optional<String> read(String name) throws IOException {
        Path file = ROOT.resolve(name);
        return host.enter(() -> Files.exists(file) ? Optional.of(readValue(file)) : Optional.<String>empty());
    }

    /// Reads the value of a sysctl file.
    ///
    /// `Files.readString` would return only the first digit: that method begins by reading one byte, and the
    /// kernel reports end of file after the first read.
    private static String readValue(Path file) throws IOException {
        return String.join("\n", Files.readAllLines(file)).strip();
    }

    /// Writes host sysctls without saving the original values. Meant for sysctls that disappear together with an
    /// interface.
    public void write(List<Setting> settings) throws IOException {
        host.enter(() -> {
            writeHere(settings);
            return settings.size();
        });
    }

    /// Writes host sysctls, and saves the original values for [#restore].
    public void writeRestorably(List<Setting> settings) throws IOException {
        host.enter(() -> {
            for (Setting setting : settings) {
                Path file = ROOT.resolve(setting.name());
                String found = Files.exists(file) ? readValue(file) : setting.value();
                if (!found.equals(setting.value())) {
                    String line = setting.name() + " " + found + "\n";
                    Files.writeString(originalValuesFile, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                    Files.writeString(file, setting.value());
                }
            }
            return settings.size();
        });
    }

    /// Sets host sysctls to the desired values, and registers the sysctls for [#hasChanged]. Skips the sysctls of
    /// missing interfaces.
    ///
    /// @param savesOriginals whether to save the original values for [#restore]
    public void reconcile(List<Setting> settings, boolean savesOriginals, Deviations findings) throws IOException {
        for (Setting setting : settings) {
            desired.put(setting.name(), setting.value());
            Optional<String> found = read(setting.name()).filter(value -> !value.equals(setting.value()));
            if (found.isPresent()
                    && findings.report(
                            "node", "setting net." + setting.name().replace('/', '.'), found.get(), setting.value())) {
                if (savesOriginals) {
                    writeRestorably(List.of(setting));
                } else {
                    write(List.of(setting));
                }
            }
        }
    }

    /// Returns the names of the sysctls that this or a previous daemon has changed and not restored.
    public Set<String> modifiedNames() throws IOException {
        return Files.exists(originalValuesFile)
                ? Files.readAllLines(originalValuesFile).stream()
                        .map(line -> line.replaceFirst(" .*", ""))
                        .collect(Collectors.toSet())
                : Set.of();
    }

    /// Excludes sysctls from [#hasChanged], and leaves the current values in place.
    public void stopWatching(List<Setting> settings) {
        settings.forEach(setting -> desired.remove(setting.name()));
    }

    /// Returns whether another program has changed any sysctl that [#reconcile] has set.
    public boolean hasChanged() throws IOException {
        return host.enter(() -> {
            for (Map.Entry<String, String> setting : desired.entrySet()) {
                if (!hasValue(setting.getKey(), setting.getValue())) {
                    return true;
                }
            }
            return false;
        });
    }

    /// Returns whether a sysctl has the given value or does not exist. Uses a single read, because an idle node
    /// runs this check every few seconds.
    private static boolean hasValue(String name, String value) throws IOException {
        try (FileInputStream file = new FileInputStream(ROOT.resolve(name).toFile())) {
            byte[] found = new byte[value.length() + 2];
            int length = Math.max(0, file.read(found));
            return new String(found, 0, length, StandardCharsets.US_ASCII)
                    .strip()
                    .equals(value);
        } catch (FileNotFoundException _) {
            return true;
        }
    }

    /// Restores the original values of all changed sysctls whose names begin with the prefix.
    public void restore(String prefix) throws IOException {
        desired.keySet().removeIf(name -> name.startsWith(prefix));
        if (!Files.exists(originalValuesFile)) {
            return;
        }
        Map<Boolean, List<String>> lines = Files.readAllLines(originalValuesFile).stream()
                .filter(line -> line.contains(" "))
                .collect(Collectors.partitioningBy(line -> line.startsWith(prefix)));
        List<Setting> found = lines.getOrDefault(true, List.of()).stream()
                .map(line -> new Setting(line.substring(0, line.indexOf(' ')), line.substring(line.indexOf(' ') + 1)))
                .toList();
        write(found.reversed());
        List<String> others = lines.getOrDefault(false, List.of());
        if (others.isEmpty()) {
            Files.delete(originalValuesFile);
        } else {
            Files.write(originalValuesFile, others);
        }
    }
}
