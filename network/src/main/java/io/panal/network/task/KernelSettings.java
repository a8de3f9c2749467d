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

/// Reads and writes kernel settings below `/proc/sys/net` of the host's namespace.
///
/// Original values are stored in a file, so that this or a later daemon can restore them.
public final class KernelSettings {
    /// The seconds for which conntrack keeps the address translation of a silent, half-closed connection.
    public static final Setting HALF_CLOSED_TIMEOUT =
            new Setting("netfilter/nf_conntrack_tcp_timeout_close_wait", "900");

    private static final Path ROOT = Path.of("/proc/sys/net");

    private final NetworkNamespace host;
    private final Path originalValuesFile;
    private final Map<String, String> desired = new LinkedHashMap<>();

    /// @param originalValuesFile file for the original values
    public KernelSettings(NetworkNamespace host, Path originalValuesFile) {
        this.host = host;
        this.originalValuesFile = originalValuesFile;
    }

    /// A setting, such as `ipv4/ip_forward` with `1`.
    public record Setting(String name, String value) {}

    /// Writes settings in the calling thread's namespace. Settings that this kernel lacks are ignored.
    public static void writeHere(List<Setting> settings) throws IOException {
        for (Setting setting : settings) {
            Path file = ROOT.resolve(setting.name());
            if (Files.exists(file)) {
                Files.writeString(file, setting.value());
            }
        }
    }

    /// Reads a setting of the host; empty if this kernel lacks it.
    public Optional<String> read(String name) throws IOException {
        Path file = ROOT.resolve(name);
        return host.enter(() -> Files.exists(file) ? Optional.of(readValue(file)) : Optional.<String>empty());
    }

    /// Reads a setting's file. `Files.readString` would return only the first digit, because it begins by reading
    /// one byte, and the kernel ends the file after the first read.
    private static String readValue(Path file) throws IOException {
        return String.join("\n", Files.readAllLines(file)).strip();
    }

    /// Writes settings that disappear with their interface, and therefore need not be restored.
    public void write(List<Setting> settings) throws IOException {
        host.enter(() -> {
            writeHere(settings);
            return settings.size();
        });
    }

    /// Writes settings, and stores their original values for [#restore].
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

    /// Makes settings of the host match, and remembers them for [#hasChanged]. Settings of missing interfaces are
    /// ignored.
    ///
    /// @param savesOriginals whether to store the original values for [#restore]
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

    /// The names of the settings that this or an earlier daemon has changed and not restored.
    public Set<String> modifiedNames() throws IOException {
        return Files.exists(originalValuesFile)
                ? Files.readAllLines(originalValuesFile).stream()
                        .map(line -> line.replaceFirst(" .*", ""))
                        .collect(Collectors.toSet())
                : Set.of();
    }

    /// Stops checking settings. Their values remain.
    public void stopWatching(List<Setting> settings) {
        settings.forEach(setting -> desired.remove(setting.name()));
    }

    /// Whether another program has changed one of the matched settings.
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

    /// Compares a setting by a single read, because an idle node does this every few seconds. True for a missing
    /// setting.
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

    /// Restores the original values of all settings whose names begin with a prefix.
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
