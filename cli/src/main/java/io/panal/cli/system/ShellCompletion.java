package io.panal.cli.system;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandLine;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Implements `panal completion`, which prints shell scripts that call this program for completion candidates.
public final class ShellCompletion {
    /// The completion script that `panal completion bash` prints.
    private static final String BASH = """
            # bash completion for panal: source <(panal completion bash)
            _panal() {
                local current="${COMP_WORDS[COMP_CWORD]}"
                local IFS=$'\\n'
                COMPREPLY=($(compgen -W "$(panal __complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)" -- "$current"))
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
                compadd -- $found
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

    /// Prints the commands, options or object names that complete the last typed word, one per line.
    private int printCandidates(Arguments arguments, Session session) {
        if (commandLine == null) {
            return 1;
        }
        List<String> words = arguments.operands();
        List<String> before = words.isEmpty() ? words : words.subList(0, words.size() - 1);
        String start = words.isEmpty() ? "" : words.getLast();
        List<String> names =
                start.startsWith("-") ? List.of() : OperandCompletions.of(commandLine.operands(before), session);
        for (String candidate : names.isEmpty() ? commandLine.completions(before) : names) {
            if (candidate.startsWith(start)) {
                session.out().println(candidate);
            }
        }
        return 0;
    }
}
