package io.panal.node.configuration;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The daemon's present settings; reloads its file while it runs.
public final class ReloadableSettings {
    private final Configuration.CommandLine commandLine;
    private volatile Configuration configuration;
    private volatile DaemonOptions options;
    private volatile DaemonLog log;

    /// Reads and checks all settings; changes nothing.
    ///
    /// @throws IOException with a message for the user
    public ReloadableSettings(Configuration.CommandLine commandLine) throws IOException {
        this.commandLine = commandLine;
        configuration = commandLine.read();
        options = DaemonOptions.of(configuration);
        log = DaemonLog.of(configuration);
    }

    /// Names of the settings that a reload changed.
    ///
    /// @param now settings that already apply
    /// @param later settings that apply after the daemon's next start
    public record Changes(List<String> now, List<String> later) {}

    public Configuration configuration() {
        return configuration;
    }

    public DaemonOptions options() {
        return options;
    }

    public DaemonLog log() {
        return log;
    }

    /// Reads the file again.
    ///
    /// @throws IOException if the file is invalid; the settings then stay as they were
    public synchronized Changes reload() throws IOException {
        Configuration read = commandLine.read();
        DaemonOptions others = DaemonOptions.of(read);
        DaemonLog otherLog = DaemonLog.of(read);
        List<String> changed = configuration.differences(read).stream()
                .filter(name ->
                        treatment(name).filter(Key.Treatment.IGNORED::equals).isEmpty())
                .toList();
        configuration = read;
        options = others;
        log = otherLog;
        return new Changes(
                changed.stream().filter(ReloadableSettings::isReloadable).toList(),
                changed.stream().filter(name -> !isReloadable(name)).toList());
    }

    private static boolean isReloadable(String name) {
        return treatment(name).filter(Key.Treatment.RELOADED::equals).isPresent();
    }

    private static Optional<Key.Treatment> treatment(String name) {
        return Keys.find(name).map(Key::treatment);
    }
}
