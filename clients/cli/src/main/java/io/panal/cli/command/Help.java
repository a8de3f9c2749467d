package io.panal.cli.command;

import io.panal.client.session.StandardStreams;
import java.util.List;

/// Formats help texts like the docker client.
public final class Help {
    private Help() {}

    /// Returns a command's help, with option descriptions wrapped at `width` columns.
    public static String of(CommandUsage usage, int width) {
        var out = new StringBuilder(usage.line())
                .append("\n\n")
                .append(usage.summary())
                .append('\n');
        if (!usage.aliases().isEmpty()) {
            out.append("\nAliases:\n  ")
                    .append(String.join(", ", usage.aliases()))
                    .append('\n');
        }
        List<String> examples = Examples.find(usage.path());
        if (!examples.isEmpty()) {
            out.append("\nExamples:\n  ").append(String.join("\n  ", examples)).append('\n');
        }
        List<Flag> flags = usage.flags();
        if (!flags.isEmpty()) {
            out.append("\nOptions:\n");
            appendFlags(out, flags, width);
        }
        return out.toString();
    }

    /// Returns the help of a command group, with the list of subcommands.
    static String of(Subcommand.Group group) {
        var out = new StringBuilder(
                        group.plain().isPresent()
                                ? of(group.plain().get().usage(), StandardStreams.width() - 1)
                                : "Usage:  " + group.path() + " COMMAND\n\n" + group.summary() + "\n")
                .append("\nCommands:\n");
        appendCommands(out, group.names(), group.lookup());
        return out.append("\nRun '")
                .append(group.path())
                .append(" COMMAND --help' for more information on a command.\n")
                .toString();
    }

    /// Appends one aligned help line per command, with the name and summary.
    static void appendCommands(StringBuilder out, List<String> names, Subcommand.Lookup lookup) {
        int widest = 11;
        for (String name : names) {
            widest = Math.max(widest, name.length() + 1);
        }
        for (String name : names) {
            String summary = lookup.find(name).map(Subcommand::summary).orElse("");
            out.append("  ").append(name).repeat(' ', widest - name.length() + 1);
            out.append(summary).append('\n');
        }
    }

    /// Appends the aligned help of the options, wrapped at `width` columns.
    static void appendFlags(StringBuilder out, List<Flag> flags, int width) {
        int widest = 0;
        for (Flag flag : flags) {
            widest = Math.max(widest, flag.helpLabel().length());
        }
        for (Flag flag : flags) {
            String label = flag.helpLabel();
            out.append(label).repeat(' ', widest - label.length() + 3);
            out.append(wrap(widest + 3, width, flag.help())).append('\n');
        }
    }

    /// Wraps an option's description by the rules of pflag, the library that docker uses.
    private static String wrap(int indentation, int width, String text) {
        int indent = indentation;
        int room = width - indent;
        var out = new StringBuilder();
        if (room < 24) {
            indent = 16;
            room = width - indent;
            out.append('\n').repeat(' ', indent);
        }
        String margin = "\n" + " ".repeat(indent);
        if (room < 24) {
            return text.replace("\n", margin);
        }
        int slop = 5;
        int most = room - slop;
        String rest = text;
        boolean first = true;
        while (first || !rest.isEmpty()) {
            int cut = findLineBreak(rest, most, slop);
            String line = cut < 0 ? rest : rest.substring(0, cut);
            rest = cut < 0 ? "" : rest.substring(cut + 1);
            out.append(first ? "" : margin).append(line.replace("\n", margin));
            first = false;
        }
        return out.toString();
    }

    /// Returns the index at which to wrap a string that is longer than `maxLength`; negative if the string may
    /// stay on one line.
    private static int findLineBreak(String text, int maxLength, int slop) {
        if (maxLength + slop > text.length()) {
            return -1;
        }
        int blank = maxLength - 1;
        while (blank > 0 && " \t\n".indexOf(text.charAt(blank)) < 0) {
            blank--;
        }
        if (blank <= 0) {
            return -1;
        }
        int feed = text.lastIndexOf('\n', maxLength - 1);
        return feed > 0 && feed < blank ? feed : blank;
    }
}
