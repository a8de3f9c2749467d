package io.panal.cli.command;

import io.panal.client.engine.RefusedException;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /// Parses the options and positional arguments of a command line that is still being typed.
    ///
    /// @return empty if an option is invalid or lacks its value
    public static Optional<Arguments> tryParse(CommandUsage usage, List<String> words) {
        try {
            return Optional.of(Arguments.read(usage, words));
        } catch (CommandFailure _) {
            return Optional.empty();
        }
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
                .orElseThrow(() ->
                        DockerOnlyCommands.unknownCommandError(root.path(), words, suggestCommands(word), session));
        return run(command, words.subList(1, words.size()), session);
    }

    /// Returns the full commands that an unknown first word may mean: subcommands of that name, or else the most
    /// similar command.
    private List<String> suggestCommands(String word) {
        List<String> names = completions(List.of());
        List<String> subcommands = new ArrayList<>();
        List<String> exact = new ArrayList<>();
        // Stacks come first, because most everyday commands are theirs.
        for (String name : Stream.concat(Stream.of("stack", "service"), names.stream())
                .distinct()
                .toList()) {
            if (lookup.find(name).orElse(null) instanceof Subcommand.Group group) {
                subcommands.addAll(group.names());
                group.lookup().find(word).ifPresent(command -> exact.add(group.path() + " " + command.name()));
            }
        }
        if (!exact.isEmpty() || DockerOnlyCommands.contains(word)) {
            return exact;
        }
        return Hints.findSimilar(word, names)
                .map(name -> List.of(root.path() + " " + name))
                .or(() -> Hints.findSimilar(word, subcommands).map(this::suggestCommands))
                .orElse(List.of());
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
        try {
            return leaf.action().run(arguments, session);
        } catch (CommandFailure failure) {
            throw CommandFailure.withExitCode(failure.exitCode(), Hints.addSimilarObjects(failure.text(), session));
        } catch (RefusedException refusal) {
            throw CommandFailure.because(Hints.addSimilarObjects(String.valueOf(refusal.getMessage()), session));
        }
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
        boolean namesCommand = !words.isEmpty() && !words.getFirst().startsWith("-");
        if (group.plain().isPresent()
                && !namesCommand
                && !words.equals(List.of("--help"))
                && !words.equals(List.of("-h"))) {
            return runLeaf(group.plain().get(), words, session);
        }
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
            String hint =
                    Hints.format(Hints.findSimilar(word, group.names()).map(name -> group.path() + " " + name).stream()
                            .toList());
            throw CommandFailure.because(root.path() + ": unknown command: " + group.path() + " " + word + hint + tail);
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
                .append("\n\n")
                .append(Examples.EVERYDAY);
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
                if (group.plain().isPresent() && word.startsWith("-")) {
                    return Optional.of(group.plain().get());
                }
                command = group.lookup().find(word);
            }
        }
        return command;
    }

    /// Returns the definition of the command that the words select: the program's for no words, and empty for a
    /// group that needs a subcommand, or an unknown command.
    public Optional<CommandUsage> findUsage(List<String> words) {
        if (words.isEmpty()) {
            return Optional.of(root);
        }
        return findCommand(words)
                .flatMap(command -> command instanceof Subcommand.Leaf leaf
                        ? Optional.of(leaf)
                        : ((Subcommand.Group) command).plain())
                .map(Subcommand.Leaf::usage);
    }

    /// Returns the names of the commands that may follow the words: the top-level commands, or those of a group.
    public List<String> completions(List<String> words) {
        var found = new ArrayList<String>();
        if (words.isEmpty()) {
            sections.names().forEach(found::addAll);
            return found;
        }
        if (findCommand(words).orElse(null) instanceof Subcommand.Group group) {
            found.addAll(group.names());
        }
        return found;
    }
}
