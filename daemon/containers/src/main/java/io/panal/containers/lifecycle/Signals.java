package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Parses signal names and numbers, as kill(1) and Docker do.
public final class Signals {
    /// The number of SIGKILL.
    public static final int KILL = 9;

    /// The signal names, indexed by signal number on x86-64 and ARM. Source: signal(7).
    private static final List<String> NAMES = List.of(
            "", "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE",
            "ALRM", "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ", "VTALRM",
            "PROF", "WINCH", "IO", "PWR", "SYS");

    /// The standard signal name for each alias, such as `CHLD` for `CLD`.
    private static final Map<String, String> SYNONYMS = Map.of("CLD", "CHLD", "IOT", "ABRT", "POLL", "IO");
    /// The highest Linux signal number, `SIGRTMAX`.
    private static final int SIGNAL_MAX = 64;
    /// The number of `SIGRTMIN`.
    private static final int FIRST_REALTIME = 34;

    private Signals() {}

    /// Returns the number of a signal such as `SIGTERM`, `term`, `15`, `RTMIN+3` or `RTMAX-1`.
    ///
    /// @throws ContainersException INVALID for an unknown signal, with Docker's message
    public static int parse(String text) throws ContainersException {
        if (text.matches("[-+]?[0-9]{1,9}") && Integer.parseInt(text) != 0) {
            int number = Integer.parseInt(text);
            if (number < 0 || number > SIGNAL_MAX) {
                throw ContainersException.invalid("the linux daemon does not support signal " + number);
            }
            return number;
        }
        var name = text.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        if (name.matches("RTMIN(\\+([1-9]|1[0-5]))?|RTMAX(-([1-9]|1[0-4]))?")) {
            int offset = name.length() > 5 ? Integer.parseInt(name.substring(5)) : 0;
            return (name.startsWith("RTMIN") ? FIRST_REALTIME : SIGNAL_MAX) + offset;
        }
        int number = NAMES.indexOf(SYNONYMS.getOrDefault(name, name));
        if (number <= 0) {
            throw invalid(text);
        }
        return number;
    }

    /// Creates Docker's error for an unknown signal name.
    private static ContainersException invalid(String text) {
        return ContainersException.invalid("invalid signal: " + text);
    }
}
