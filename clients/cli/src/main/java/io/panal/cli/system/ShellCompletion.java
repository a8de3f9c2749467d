package io.panal.cli.system;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandLine;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Flag;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Implements `panal completion`, which prints shell scripts that call this program for completion candidates.
public final class ShellCompletion {
    /// The hidden command that the completion scripts call.
    public static final String COMMAND = "__complete";

    /// The completion script that `panal completion bash` prints.
    private static final String BASH = """
            # bash completion for panal: source <(panal completion bash)
            _panal() {
                # COMP_WORDS is also split at "=" and ":", which would break --host=tcp://name:2376.
                local line="${COMP_LINE:0:COMP_POINT}" words candidate
                read -ra words <<<"$line"
                [[ $line == *" " ]] && words+=("")
                COMPREPLY=()
                while IFS= read -r candidate; do
                    COMPREPLY+=("${candidate#--*=}")
                done < <(panal __complete "${words[@]:1}" 2>/dev/null)
            }
            complete -o default -F _panal panal
            """;
    /// The completion script that `panal completion zsh` prints.
    private static final String ZSH = """
            #compdef panal
            # zsh completion for panal: source <(panal completion zsh)
            _panal() {
                local -a found
                found=("${(@f)$(panal __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}")
                compadd -- $found || _files
            }
            compdef _panal panal
            """;
    /// The completion script that `panal completion fish` prints.
    private static final String FISH = """
            # fish completion for panal: panal completion fish | source
            complete -c panal -f -a '(panal __complete (commandline -opc)[2..-1] (commandline -ct) 2>/dev/null)'
            """;

    /// The command tree from which candidates are taken. If null, completion requests fail.
    private final @Nullable CommandLine commandLine;

    /// Creates the completion commands.
    ///
    /// @param commandLine the command tree to complete; if null, completion requests exit with 1
    public ShellCompletion(@Nullable CommandLine commandLine) {
        this.commandLine = commandLine;
    }

    /// Returns the command group `panal completion`, with one subcommand per shell.
    public Subcommand group() {
        return new Subcommand.Group(
                "panal completion",
                "Generate the autocompletion script for the specified shell",
                List.of("bash", "fish", "zsh"),
                ShellCompletion::shell);
    }

    /// Returns the subcommand that prints the named shell's completion script; empty for an unsupported shell.
    private static Optional<Subcommand> shell(String name) {
        return switch (name) {
            case "bash" -> Optional.of(script(name, BASH));
            case "fish" -> Optional.of(script(name, FISH));
            case "zsh" -> Optional.of(script(name, ZSH));
            default -> Optional.empty();
        };
    }

    /// Defines the subcommand that prints `text` as a shell's completion script.
    private static Subcommand script(String shell, String text) {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal completion " + shell,
                        "",
                        "Generate the autocompletion script for " + shell,
                        "",
                        CommandUsage.Arity.NONE),
                (_, session) -> {
                    session.out().print(text);
                    return 0;
                });
    }

    /// Returns the hidden command `__complete`, which the scripts call with the words typed so far. The last word
    /// may be incomplete.
    public Subcommand completeCommand() {
        var arity = new CommandUsage.Arity(0, Integer.MAX_VALUE, true);
        CommandUsage usage = CommandUsage.of("panal __complete", "[WORD...]", "Complete a line", "", arity);
        return new Subcommand.Leaf(usage, this::printCandidates);
    }

    /// Converts the typed words into a command line that runs `__complete` with the typed global options, so that
    /// the candidates come from the daemon that `--context` or `--host` selects.
    ///
    /// @param program the definition of the global options
    /// @param typed the words after `panal`; the last word may be incomplete
    public static List<String> hoistGlobalOptions(CommandUsage program, List<String> typed) {
        List<String> complete = typed.subList(0, Math.max(0, typed.size() - 1));
        int optionWords = CommandLine.tryParse(program, complete)
                .map(globals -> complete.size() - globals.operands().size())
                .orElse(0);
        List<String> words = new ArrayList<>(typed);
        words.addAll(optionWords, List.of(COMMAND, "--"));
        return words;
    }

    /// Prints the commands, options or object names that complete the last typed word, one per line.
    private int printCandidates(Arguments arguments, Session session) {
        if (commandLine == null) {
            return 1;
        }
        List<String> words = arguments.operands();
        List<String> before = words.isEmpty() ? words : words.subList(0, words.size() - 1);
        String start = words.isEmpty() ? "" : words.getLast();
        for (String candidate : findCandidates(commandLine, before, start, session)) {
            if (candidate.startsWith(start)) {
                session.out().println(candidate);
            }
        }
        return 0;
    }

    /// Returns the words that may follow the complete words.
    ///
    /// @param start the incomplete last word
    private static List<String> findCandidates(
            CommandLine commands, List<String> before, String start, Session session) {
        boolean hasCommand = !before.isEmpty() && !before.getFirst().startsWith("-");
        Optional<CommandUsage> found = commands.findUsage(hasCommand ? before : List.of());
        if (found.isEmpty()
                || (!start.startsWith("-") && !commands.completions(before).isEmpty())) {
            return commands.completions(before);
        }
        CommandUsage usage = found.get();
        String previous = before.isEmpty() ? "" : before.getLast();
        for (Flag flag : usage.flags()) {
            String option = "--" + flag.name();
            boolean followsFlag =
                    previous.equals(option) || (!flag.shorthand().isEmpty() && previous.equals("-" + flag.shorthand()));
            if (followsFlag && !flag.isSwitch()) {
                return OperandCompletions.listOptionValues(flag.name(), session);
            }
            if (start.startsWith(option + "=")) {
                return OperandCompletions.listOptionValues(flag.name(), session).stream()
                        .map(name -> option + "=" + name)
                        .toList();
            }
        }
        if (start.startsWith("-")) {
            return usage.flags().stream().map(flag -> "--" + flag.name()).toList();
        }
        int commandWords = usage.path().split(" ", -1).length - 1;
        return CommandLine.tryParse(usage, before.subList(commandWords, before.size()))
                .map(arguments -> OperandCompletions.listOperands(arguments, session))
                .orElse(List.of());
    }
}
