package io.panal.node.configuration;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Configures the daemon's log on stderr, with a line for each event.
///
/// @param level the lowest level that is written
/// @param isJson whether each line is an object with `time`, `level` and `msg`, like dockerd's `--log-format json`
public record DaemonLog(Level level, boolean isJson) {
    private static final Logger ROOT_LOGGER = Logger.getLogger("");
    /// The parent of all Panal loggers. Kept in a field, because the logging framework discards unreferenced
    /// loggers.
    private static final Logger PANAL_LOGGER = Logger.getLogger("io.panal");

    /// The path of this process's stderr, inspected to detect systemd's journal.
    private static final Path STDERR = Path.of("/proc/self/fd/2");

    /// Parses the settings `log-level`, `log-format` and `debug`.
    ///
    /// @throws IOException if the level or the format is unknown
    static DaemonLog of(Configuration configuration) throws IOException {
        String named = configuration.text("log-level").orElse("info");
        Level level = switch (named) {
            case "debug", "trace" -> Level.FINE;
            case "info" -> Level.INFO;
            case "warn" -> Level.WARNING;
            case "error", "fatal" -> Level.SEVERE;
            default ->
                throw new IOException(
                        "invalid logging level: %s: use debug, info, warn, error and fatal".formatted(named));
        };
        String format = configuration.text("log-format").orElse("text");
        if (!format.equals("text") && !format.equals("json")) {
            throw new IOException("invalid log format: %s: use text or json".formatted(format));
        }
        return new DaemonLog(configuration.isOn("debug", false) ? Level.FINE : level, format.equals("json"));
    }

    /// Installs this log level and format for the whole process. Libraries never log below INFO.
    public void apply() {
        for (Handler handler : ROOT_LOGGER.getHandlers()) {
            ROOT_LOGGER.removeHandler(handler);
        }
        Handler handler = new ConsoleHandler();
        handler.setLevel(Level.ALL);
        handler.setFormatter(isJson ? new JsonFormatter() : isJournal() ? new JournalFormatter() : new TextFormatter());
        ROOT_LOGGER.addHandler(handler);
        ROOT_LOGGER.setLevel(level.intValue() < Level.INFO.intValue() ? Level.INFO : level);
        PANAL_LOGGER.setLevel(level);
    }

    /// Returns whether stderr is connected to systemd's journal, which adds timestamps. Source: systemd.exec(5).
    private static boolean isJournal() {
        String named = System.getenv().getOrDefault("JOURNAL_STREAM", "");
        try {
            return !named.isEmpty()
                    && named.equals("%s:%s"
                            .formatted(Files.getAttribute(STDERR, "unix:dev"), Files.getAttribute(STDERR, "unix:ino")));
        } catch (IOException _) {
            return false;
        }
    }

    /// Maps a Java log level to `error`, `warn`, `info` or `debug`.
    private static String levelName(Level level) {
        int value = level.intValue();
        return value >= Level.SEVERE.intValue()
                ? "error"
                : value >= Level.WARNING.intValue() ? "warn" : value >= Level.INFO.intValue() ? "info" : "debug";
    }

    private static String messageWithStackTrace(LogRecord record, Formatter formatter) {
        String message = formatter.formatMessage(record);
        if (record.getThrown() == null) {
            return message;
        }
        var trace = new StringWriter();
        record.getThrown().printStackTrace(new PrintWriter(trace, true));
        return message + "\n" + trace.toString().stripTrailing();
    }

    /// Formats log records as plain lines, such as `2026-01-31T12:00:00.123Z info daemon ready took=PT0.9S`.
    private static final class TextFormatter extends Formatter {
        @Override
        public String format(LogRecord record) {
            Instant time = record.getInstant().truncatedTo(ChronoUnit.MILLIS);
            return "%-24s %-5s %s%n".formatted(time, levelName(record.getLevel()), messageWithStackTrace(record, this));
        }
    }

    /// Formats log records for systemd's journal, prefixing each line with the priority for `journalctl -p`.
    /// Source: sd-daemon(3).
    private static final class JournalFormatter extends Formatter {
        @Override
        public String format(LogRecord record) {
            int priority = switch (levelName(record.getLevel())) {
                case "error" -> 3;
                case "warn" -> 4;
                case "info" -> 6;
                default -> 7;
            };
            String begin = "<" + priority + ">";
            return begin + messageWithStackTrace(record, this).replace("\n", "\n" + begin) + "\n";
        }
    }

    /// Formats each log record as a line of JSON with `level`, `msg` and `time`.
    private static final class JsonFormatter extends Formatter {
        @Override
        public String format(LogRecord record) {
            ObjectNode line = JsonMapper.shared().createObjectNode();
            line.put("level", levelName(record.getLevel()));
            line.put("msg", messageWithStackTrace(record, this));
            line.put("time", record.getInstant().toString());
            return line + "\n";
        }
    }
}
