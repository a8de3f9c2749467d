package io.panal.containers.forwarding;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Formats log lines for syslog: by RFC 3164, by RFC 5424, or in the format of local programs.
///
/// @param format the format's name: rfc3164, rfc5424, rfc5424micro, or empty for the local format
/// @param facility the syslog facility, 0 to 23
record SyslogFormat(String format, int facility, String host, String tag) {
    /// The valid values of the log option `syslog-format`; empty selects the local format.
    private static final List<String> FORMATS = List.of("", "rfc3164", "rfc5424", "rfc5424micro");
    /// The names of the syslog facilities, indexed by facility number.
    private static final List<String> FACILITIES = List.of(
            "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp");
    private static final int FACILITY_LOCAL0 = 16;
    private static final int SEVERITY_ERROR = 3;
    private static final int SEVERITY_INFORMATIONAL = 6;
    private static final String DEFAULT_ADDRESS = "unixgram:///dev/log";

    private static final DateTimeFormatter RFC_3164_TIMESTAMP =
            DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());
    /// The timestamp format for `rfc5424`, in whole seconds.
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX").withZone(ZoneId.systemDefault());
    /// The timestamp format for `rfc5424micro`.
    private static final DateTimeFormatter MICROSECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSXXX").withZone(ZoneId.systemDefault());

    /// Creates a container's syslog formatter from the options `syslog-format` and `syslog-facility`.
    static SyslogFormat of(Map<String, String> options, LogSource sender) {
        return new SyslogFormat(
                options.getOrDefault("syslog-format", ""),
                parseFacility(options.getOrDefault("syslog-facility", "daemon")),
                HostName.read(),
                sender.tag());
    }

    /// Parses the log option `syslog-address`; by default `/dev/log`.
    static ReceiverConnection.Address address(Map<String, String> options) {
        return ReceiverConnection.Address.parse(options.getOrDefault("syslog-address", DEFAULT_ADDRESS), 514);
    }

    /// Returns an error message for an invalid syslog format or facility.
    ///
    /// @throws IllegalArgumentException if the address is malformed
    static Optional<String> findOptionError(Map<String, String> options) {
        if (!FORMATS.contains(options.getOrDefault("syslog-format", ""))) {
            return Optional.of("Invalid syslog format");
        }
        if (parseFacility(options.getOrDefault("syslog-facility", "daemon")) < 0) {
            return Optional.of("invalid syslog facility");
        }
        var _ = address(options);
        return Optional.empty();
    }

    /// Parses a syslog facility's name or number. Returns -1 if the facility is unknown.
    private static int parseFacility(String name) {
        if (name.matches("local[0-7]")) {
            return FACILITY_LOCAL0 + name.charAt(5) - '0';
        }
        return name.matches("[0-9]|1[0-9]|2[0-3]") ? Integer.parseInt(name) : FACILITIES.indexOf(name);
    }

    /// Formats a container's output line as a syslog message, with the severity `err` for stderr and `info` for
    /// stdout.
    String formatLine(Receiver.Line line) {
        int priority = 8 * facility + (line.isError() ? SEVERITY_ERROR : SEVERITY_INFORMATIONAL);
        long pid = ProcessHandle.current().pid();
        return switch (format) {
            case "rfc3164" ->
                "<%d>%s %s %s[%d]: %s\n"
                        .formatted(priority, RFC_3164_TIMESTAMP.format(line.time()), host, tag, pid, line.text());
            case "rfc5424", "rfc5424micro" ->
                "<%d>1 %s %s %s %d %s - %s\n"
                        .formatted(
                                priority,
                                (format.equals("rfc5424") ? SECONDS : MICROSECONDS).format(line.time()),
                                host,
                                tag,
                                pid,
                                tag,
                                line.text());
            default ->
                "<%d>%s %s[%d]: %s\n"
                        .formatted(priority, RFC_3164_TIMESTAMP.format(line.time()), tag, pid, line.text());
        };
    }
}
