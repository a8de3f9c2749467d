package io.panal.node.configuration;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Holds the daemon's current settings, and reloads the configuration file at runtime.
public final class ReloadableSettings {
    /// The daemon's flags, which each reload merges with the configuration file.
    private final Configuration.CommandLine commandLine;
    /// The raw settings of the last successful load.
    private volatile Configuration configuration;
    /// The validated settings of the last successful load.
    private volatile DaemonOptions options;
    /// The configured log level and format.
    private volatile DaemonLog log;

    /// Reads and validates all settings, without applying any.
    ///
    /// @throws IOException if a setting is invalid, with a message for the user
    public ReloadableSettings(Configuration.CommandLine commandLine) throws IOException {
        this.commandLine = commandLine;
        configuration = commandLine.read();
        options = DaemonOptions.of(configuration);
        log = DaemonLog.of(configuration);
    }

    /// The names of the settings that a reload changed.
    ///
    /// @param now the settings that apply immediately
    /// @param later the settings that apply after the next daemon restart
    public record Changes(List<String> now, List<String> later) {}

    /// Returns the raw settings of the last successful load.
    public Configuration configuration() {
        return configuration;
    }

    /// Returns the validated daemon options of the last successful load.
    public DaemonOptions options() {
        return options;
    }

    /// Returns the log level and format of the last successful load.
    public DaemonLog log() {
        return log;
    }

    /// Rereads the configuration file, and returns the names of the changed settings.
    ///
    /// @throws IOException if the file is invalid; the previous settings then remain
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

    /// Returns whether a change of the named setting applies without a daemon restart.
    private static boolean isReloadable(String name) {
        return treatment(name).filter(Key.Treatment.RELOADED::equals).isPresent();
    }

    /// Returns how the daemon handles the named setting, such as reloading or ignoring; empty for an unknown name.
    private static Optional<Key.Treatment> treatment(String name) {
        return Keys.find(name).map(Key::treatment);
    }
}
