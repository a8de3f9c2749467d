package io.panal.web.lesson;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A lesson's script, split into blocks of shell commands and fault injections.
///
/// The directives for Panal are comments to a shell:
///
/// - `#panal: on worker1` runs the following commands in that machine instead of the session's first machine.
/// - `#panal: fault kill worker1` cuts the machine's power; the API has other kinds of faults.
/// - `#panal: mend kill worker1` undoes the fault.
public record Script(List<Part> parts) {
    /// Matches a `#panal:` line of a lesson's script, which selects a machine, or injects or repairs a fault.
    private static final Pattern DIRECTIVE =
            Pattern.compile("#panal: +(?:on +(\\S+)|(fault|mend) +(\\S+) +(\\S+))\\s*");

    public Script {
        parts = List.copyOf(parts);
    }

    /// One action of a lesson's script: a block of shell commands, or a fault.
    public sealed interface Part {
        /// A block of shell commands to run in one machine.
        ///
        /// @param machine the machine's name; empty for the session's first machine
        record Commands(String machine, String text) implements Part {}

        /// A directive that injects or repairs a fault of a machine.
        ///
        /// @param isRepair whether the fault is repaired rather than injected
        record Fault(String machine, String kind, boolean isRepair) implements Part {}
    }

    /// Splits a lesson's shell script at the `#panal:` directives, into command blocks and fault injections.
    static Script parse(String text) throws InvalidCourseException {
        List<Part> parts = new ArrayList<>();
        StringBuilder commands = new StringBuilder();
        String machine = "";
        for (String line : text.lines().toList()) {
            Matcher directive = DIRECTIVE.matcher(line);
            if (directive.matches()) {
                flushCommands(parts, machine, commands);
                if (directive.group(1) == null) {
                    parts.add(new Part.Fault(
                            directive.group(4),
                            directive.group(3),
                            directive.group(2).equals("mend")));
                } else {
                    machine = directive.group(1);
                }
            } else if (line.startsWith("#panal:")) {
                throw new InvalidCourseException(
                        "unknown instruction \"%s\": use on MACHINE, fault KIND MACHINE or mend KIND MACHINE"
                                .formatted(line.strip()));
            } else {
                commands.append(line).append('\n');
            }
        }
        flushCommands(parts, machine, commands);
        return new Script(parts);
    }

    /// Appends the buffered shell lines to `parts` as a command block for a machine, and clears the buffer. Skips
    /// a buffer with only comments and blank lines.
    private static void flushCommands(List<Part> parts, String machine, StringBuilder commands) {
        boolean isSilent = commands.toString().lines().allMatch(line -> line.isBlank() || line.startsWith("#"));
        if (!isSilent) {
            parts.add(new Part.Commands(machine, commands.toString()));
        }
        commands.setLength(0);
    }
}
