package io.panal.cli.command;

import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds and runs the command for a list of words.
public final class CommandLine {
    /// The usage line, summary and global options of the program itself.
    private final CommandUsage root;
    /// The top-level command names, grouped as in the help.
    private final Sections sections;
    /// Finds the top-level commands by name.
    private final Subcommand.Lookup lookup;

    /// The top-level command names, grouped into the sections of the help.
    ///
    /// @param titles the heading of each section
    public record Sections(List<String> titles, List<List<String>> names) {}

    /// Creates a dispatcher from the program's usage, the help sections, and the lookup for top-level commands.
    public CommandLine(CommandUsage root, Sections sections, Subcommand.Lookup lookup) {
        this.root = root;
        this.sections = sections;
        this.lookup = lookup;
    }

    /// Parses the global options before the command. The result's operands are the command's words.
    public Arguments parseGlobals(List<String> words) throws CommandFailure {
        return Arguments.read(root, words);
    }

    /// Runs the command that follows the global options, and returns the exit code. Prints the help if there is no
    /// command.
    public int run(List<String> words, Session session) throws CommandFailure, IOException {
        if (words.isEmpty()) {
            session.out().print(rootHelp());
            return 0;
        }
        if (words.getFirst().equals("help")) {
            return help(words.subList(1, words.size()), session);
        }
        String word = words.getFirst();
        Subcommand command = lookup.find(word)
                .orElseThrow(() -> DockerOnlyCommands.unknownCommandError(root.path(), words, session));
        return run(command, words.subList(1, words.size()), session);
    }

    /// Runs a command or command group with the remaining arguments, and returns the exit code.
    private int run(Subcommand command, List<String> words, Session session) throws CommandFailure, IOException {
        // Avoid a switch over types here: the first one takes as long as the rest of a short command.
        return command instanceof Subcommand.Leaf leaf
                ? runLeaf(leaf, words, session)
                : runGroup((Subcommand.Group) command, words, session);
    }

    /// Parses the arguments and runs the command, or prints the help on `--help`. Returns the exit code.
    private static int runLeaf(Subcommand.Leaf leaf, List<String> words, Session session)
            throws CommandFailure, IOException {
        if (isHelpRequested(words, leaf.usage(), session)) {
            session.out().print(Help.of(leaf.usage(), StandardStreams.width() - 1));
            return 0;
        }
        Arguments arguments = Arguments.read(leaf.usage(), words);
        arguments.checkArity();
        return leaf.action().run(arguments, session);
    }

    /// Returns whether the command's own arguments contain `--help` or `-h`, and prints a deprecation warning for
    /// `-h`.
    private static boolean isHelpRequested(List<String> words, CommandUsage usage, Session session) {
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.equals("--") || (usage.arity().optionsFirst() && !word.startsWith("-") && !isValue(words, i))) {
                return false;
            }
            if (word.equals("--help")) {
                return true;
            }
            if (word.equals("-h")) {
                session.err().println("Flag shorthand -h has been deprecated, use --help");
                return true;
            }
        }
        return false;
    }

    /// Returns whether the word at an index may be the value of the preceding option.
    private static boolean isValue(List<String> words, int at) {
        return at > 0 && words.get(at - 1).startsWith("-") && words.get(at - 1).indexOf('=') < 0;
    }

    /// Runs the group's subcommand named by the first word, or prints the group's help. Returns the exit code.
    private int runGroup(Subcommand.Group group, List<String> words, Session session)
            throws CommandFailure, IOException {
        if (words.isEmpty()) {
            // As in docker, a missing command prints nothing into a pipe.
            session.err().print(Help.of(group));
            return 0;
        }
        if (words.getFirst().equals("--help") || words.getFirst().equals("-h")) {
            session.out().print(Help.of(group));
            return 0;
        }
        if (!group.shared().isEmpty() && words.getFirst().startsWith("-")) {
            return runWithSharedOptions(group, words, session);
        }
        String word = words.getFirst();
        String tail = "\n\nUsage:  " + group.path() + "\n\nRun '" + group.path() + " --help' for more information";
        if (word.startsWith("-")) {
            String wrong = word.startsWith("--")
                    ? "unknown flag: " + word
                    : "unknown shorthand flag: '" + word.charAt(1) + "' in " + word;
            throw CommandFailure.withExitCode(125, wrong + tail);
        }
        Optional<Subcommand> found = group.lookup().find(word);
        if (found.isEmpty()) {
            throw CommandFailure.because(root.path() + ": unknown command: " + group.path() + " " + word + tail);
        }
        return run(found.get(), words.subList(1, words.size()), session);
    }

    /// Runs a subcommand that is preceded by the group's shared options, by moving the options after the
    /// subcommand.
    private int runWithSharedOptions(Subcommand.Group group, List<String> words, Session session)
            throws CommandFailure, IOException {
        var arity = new CommandUsage.Arity(0, Integer.MAX_VALUE, true);
        var usage = CommandUsage.of(group.path(), "[OPTIONS] COMMAND", group.summary(), group.shared(), arity);
        Arguments sharedArguments = Arguments.read(usage, words);
        if (sharedArguments.operands().isEmpty()) {
            return runGroup(group, List.of(), session);
        }
        List<String> moved = new ArrayList<>();
        moved.add(sharedArguments.operand(0));
        if (group.lookup().find(sharedArguments.operand(0)).orElse(null) instanceof Subcommand.Leaf leaf) {
            for (Flag flag : leaf.usage().flags()) {
                for (String value : sharedArguments.all(flag.name())) {
                    moved.add("--" + flag.name() + "=" + value);
                }
            }
        }
        moved.addAll(
                sharedArguments.operands().subList(1, sharedArguments.operands().size()));
        return runGroup(group, moved, session);
    }

    /// Implements `panal help`: prints the help of the command that the words of `topic` name.
    private int help(List<String> topic, Session session) throws CommandFailure, IOException {
        if (topic.isEmpty()) {
            session.out().print(rootHelp());
            return 0;
        }
        Optional<Subcommand> found = lookup.find(topic.getFirst());
        for (String word : topic.subList(1, topic.size())) {
            found = found.flatMap(command ->
                    command instanceof Subcommand.Group group ? group.lookup().find(word) : Optional.empty());
        }
        if (found.isEmpty()) {
            throw CommandFailure.because("unknown help topic: " + String.join(" ", topic));
        }
        return run(found.get(), List.of("--help"), session);
    }

    /// Returns the output of `panal --help`.
    public String rootHelp() {
        var out = new StringBuilder(root.line())
                .append("\n\n")
                .append(root.summary())
                .append('\n');
        for (int i = 0; i < sections.titles().size(); i++) {
            out.append('\n').append(sections.titles().get(i)).append(":\n");
            Help.appendCommands(out, sections.names().get(i), lookup);
        }
        out.append("\nGlobal Options:\n");
        Help.appendFlags(out, root.flags(), StandardStreams.width() - 1);
        return out.append("\nRun '")
                .append(root.path())
                .append(" COMMAND --help' for more information on a command.\n")
                .toString();
    }

    /// Returns the command or group that the words typed so far select.
    private Optional<Subcommand> findCommand(List<String> words) {
        Optional<Subcommand> command = lookup.find(words.getFirst());
        for (String word : words.subList(1, words.size())) {
            if (command.orElse(null) instanceof Subcommand.Group group) {
                command = group.lookup().find(word);
            }
        }
        return command;
    }

    /// Returns the argument part of the selected command's usage line; an empty string if the words select no
    /// runnable command.
    public String operands(List<String> words) {
        return !words.isEmpty() && findCommand(words).orElse(null) instanceof Subcommand.Leaf leaf
                ? leaf.usage().operands()
                : "";
    }

    /// Returns the candidates for shell completion: the subcommands of a group, or the options of a command.
    public List<String> completions(List<String> words) {
        var found = new ArrayList<String>();
        if (words.isEmpty()) {
            sections.names().forEach(found::addAll);
            return found;
        }
        switch (findCommand(words).orElse(null)) {
            case Subcommand.Group group -> found.addAll(group.names());
            case Subcommand.Leaf leaf -> leaf.usage().flags().forEach(flag -> found.add("--" + flag.name()));
            case null -> {}
        }
        return found;
    }
}
