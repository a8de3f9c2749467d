package io.panal.cli.command;

import java.util.ArrayList;
import java.util.List;

/// A command's name, arguments and description.
///
/// @param path all words, beginning with the program's name, such as `panal service ls`
/// @param operands the rest of the usage line, such as `[OPTIONS] SERVICE`
/// @param summary a description, whose first line also appears in the list of commands
/// @param aliases its other full names
/// @param options its options, one in each line, as in the help: `-q, --quiet` or `--name string`, three blanks and
/// a description; lines that begin with a blank continue the description
/// @param arity the number of arguments
public record CommandUsage(
        String path, String operands, String summary, List<String> aliases, String options, Arity arity) {
    /// The `--format` of a list.
    public static final String TABLE_FORMAT = """
            --format string   Format output using a custom template:
             'table':            Print output in table format with column headers (default)
             'table TEMPLATE':   Print output in table format using the given Go template
             'json':             Print in JSON format
             'TEMPLATE':         Print output using the given Go template.
             Refer to https://docs.docker.com/go/formatting/ for more information about formatting output with templates
            """;

    /// The `--format` of an inspection.
    public static final String INSPECT_FORMAT = """
            -f, --format string   Format output using a custom template:
             'json':             Print in JSON format
             'TEMPLATE':         Print output using the given Go template.
             Refer to https://docs.docker.com/go/formatting/ for more information about formatting output with templates
            """;

    private static final String HELP_GAP = "   ";

    /// The number of arguments.
    ///
    /// @param most `Integer.MAX_VALUE` without a limit
    /// @param optionsFirst whether options end at the first argument, because the rest belongs to another command
    public record Arity(int least, int most, boolean optionsFirst) {
        public static final Arity NONE = new Arity(0, 0, false);
        public static final Arity ANY = new Arity(0, Integer.MAX_VALUE, false);
        public static final Arity ONE = new Arity(1, 1, false);
        public static final Arity TWO = new Arity(2, 2, false);
        public static final Arity SOME = new Arity(1, Integer.MAX_VALUE, false);
    }

    /// A command without aliases.
    public static CommandUsage of(String path, String operands, String summary, String options, Arity arity) {
        return new CommandUsage(path, operands, summary, List.of(), options, arity);
    }

    /// The last word of the path.
    public String name() {
        return path.substring(path.lastIndexOf(' ') + 1);
    }

    /// The usage line.
    String line() {
        return "Usage:  " + path + (operands.isEmpty() ? "" : " " + operands);
    }

    /// The options in the order of the help.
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
