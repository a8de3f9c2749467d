package io.panal.cli.command;

import java.util.ArrayList;
import java.util.List;

/// Defines a command's name, arguments, options and description.
///
/// @param path the full command, such as `panal service ls`
/// @param operands the rest of the usage line, such as `[OPTIONS] SERVICE`
/// @param summary a description, whose first line also appears in the list of commands
/// @param aliases the command's other full names
/// @param options the options, one per line as in the help: `-q, --quiet` or `--name string`, three spaces and a
///     description; a line that begins with a space continues the description
/// @param arity the allowed number of arguments
public record CommandUsage(
        String path, String operands, String summary, List<String> aliases, String options, Arity arity) {
    /// The definition and help of `--format` for list commands.
    public static final String TABLE_FORMAT = """
            --format string   Format output using a custom template:
             'table':            Print output in table format with column headers (default)
             'table TEMPLATE':   Print output in table format using the given Go template
             'json':             Print in JSON format
             'TEMPLATE':         Print output using the given Go template.
             Refer to https://docs.docker.com/go/formatting/ for more information about formatting output with templates
            """;

    /// The definition and help of `--format` for inspect commands.
    public static final String INSPECT_FORMAT = """
            -f, --format string   Format output using a custom template:
             'json':             Print in JSON format
             'TEMPLATE':         Print output using the given Go template.
             Refer to https://docs.docker.com/go/formatting/ for more information about formatting output with templates
            """;

    /// The three spaces that separate an option's name from the description in an option definition.
    private static final String HELP_GAP = "   ";

    /// The allowed number of positional arguments of a command.
    ///
    /// @param most the maximum; `Integer.MAX_VALUE` for no limit
    /// @param optionsFirst whether options end at the first argument, because the rest belongs to another command
    public record Arity(int least, int most, boolean optionsFirst) {
        /// The arity of a command without positional arguments.
        public static final Arity NONE = new Arity(0, 0, false);
        /// The arity of a command with zero or more positional arguments.
        public static final Arity ANY = new Arity(0, Integer.MAX_VALUE, false);
        /// The arity of a command with one optional positional argument.
        public static final Arity OPTIONAL = new Arity(0, 1, false);

        public static final Arity ONE = new Arity(1, 1, false);
        public static final Arity TWO = new Arity(2, 2, false);
        /// The arity of a command that needs at least one argument.
        public static final Arity SOME = new Arity(1, Integer.MAX_VALUE, false);
    }

    /// Defines a command without aliases.
    public static CommandUsage of(String path, String operands, String summary, String options, Arity arity) {
        return new CommandUsage(path, operands, summary, List.of(), options, arity);
    }

    /// Returns the last word of the command, such as `ls` for `panal service ls`.
    public String name() {
        return path.substring(path.lastIndexOf(' ') + 1);
    }

    /// Returns the `Usage:` line of the command's help.
    String line() {
        return "Usage:  " + path + (operands.isEmpty() ? "" : " " + operands);
    }

    /// Parses the option definitions, in the order of the help.
    public List<Flag> flags() {
        var flags = new ArrayList<Flag>();
        for (String line : lines(options)) {
            if (line.startsWith(" ")) {
                Flag last = flags.removeLast();
                flags.add(new Flag(last.name(), last.shorthand(), last.type(), last.help() + "\n" + line.strip()));
            } else {
                flags.add(parseFlag(line));
            }
        }
        return flags;
    }

    private static List<String> lines(String text) {
        var lines = new ArrayList<String>();
        int at = 0;
        while (at < text.length()) {
            int end = text.indexOf('\n', at);
            end = end < 0 ? text.length() : end;
            lines.add(text.substring(at, end));
            at = end + 1;
        }
        return lines;
    }

    /// Parses one option definition: optional shorthand, long name, optional value type and description.
    private static Flag parseFlag(String line) {
        int gap = line.indexOf(HELP_GAP);
        String left = gap < 0 ? line : line.substring(0, gap);
        String help = gap < 0 ? "" : line.substring(gap).stripLeading();
        String shorthand = "";
        if (!left.startsWith("--")) {
            shorthand = left.substring(1, 2);
            left = left.substring(4);
        }
        int blank = left.indexOf(' ');
        return blank < 0
                ? new Flag(left.substring(2), shorthand, "", help)
                : new Flag(left.substring(2, blank), shorthand, left.substring(blank + 1), help);
    }
}
