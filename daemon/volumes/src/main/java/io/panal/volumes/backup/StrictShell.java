package io.panal.volumes.backup;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds the arguments that run a user's shell command in a container so that it fails if any part fails.
///
/// Plain `sh -c` reports only the status of a list's or a pipeline's last command, so `pg_dump | gzip` would succeed
/// with half a dump. The options `-e` and `pipefail` prevent that, but the dash of Debian 12 lacks `pipefail`.
final class StrictShell {
    /// The status of a command that was writing to a pipe whose reader had ended.
    static final int EXIT_BROKEN_PIPE = 141;

    /// Runs the command `$1` with the first shell that has `pipefail`, or else its rewritten form `$2`. The options
    /// of bash make `echo` and braces behave as in dash.
    private static final String CHOOSE_SHELL = """
            (set -o pipefail) 2>/dev/null && exec sh -e -o pipefail -c "$1"
            command -v bash >/dev/null && exec bash +B -O xpg_echo -e -o pipefail -c "$1"
            [ -n "$2" ] && exec sh -e -c "$2"
            echo "this image has no shell with pipefail, so half a pipeline would pass: add bash, or use no pipe here" >&2
            exit 2""";

    /// Makes the main shell of a rewritten command exit when a stage reports a failure.
    private static final String ON_STAGE_FAILURE = "trap 'exit 1' USR1; trap 'exit 141' USR2; ";
    /// Opens a stage of a pipeline that reports its failure to the main shell before it closes the pipe.
    private static final String STAGE_START =
            " { trap 'case $? in 0) ;; 141) kill -s USR2 $$;; *) kill -s USR1 $$;; esac' EXIT; ";

    /// Matches a command that only starts another shell with a quoted script.
    private static final Pattern NESTED_SHELL = Pattern.compile(
            "\\s*(?:(?:/usr)?/bin/)?(sh|ash|dash|bash) +-c +(?:'([^']*)'|\"([^\"\\\\`$]*|[^\"\\\\`']*)\")\\s*");

    /// Matches an operator, or a word with its quoted parts.
    private static final Pattern TOKEN = Pattern.compile(
            "\\|\\||&&|<<|[<>][&|]?|[|&;()\\n]"
                    + "|(?:'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|\\$\\{[^}]*+}|\\\\.|[^\\s|&;()<>])++",
            Pattern.DOTALL);

    /// The tokens of the constructs in which [#rewritePipelines] cannot find the start of a stage.
    private static final Set<String> COMPOUND_TOKENS = Set.of("if", "for", "while", "until", "case", "!", "<<");

    private StrictShell() {}

    /// Returns the program and the arguments that run `command`.
    static List<String> arguments(String command) {
        Matcher nested = NESTED_SHELL.matcher(command);
        if (nested.matches()) {
            String script = nested.group(2) == null ? nested.group(3) : nested.group(2);
            return nested.group(1).equals("bash")
                    ? List.of("sh", "-c", "exec bash -e -o pipefail -c \"$1\"", "sh", script)
                    : arguments(script);
        }
        return command.replace("||", "").contains("|")
                ? List.of(
                        "sh",
                        "-c",
                        CHOOSE_SHELL,
                        "sh",
                        command,
                        rewritePipelines(command).orElse(""))
                : List.of("sh", "-e", "-c", command);
    }

    /// Rewrites a command for a shell without `pipefail`, so that each stage before a pipe reports its failure.
    ///
    /// @return empty if the command has a pipeline and more than lists, groups and simple commands
    private static Optional<String> rewritePipelines(String command) {
        var rewritten = new StringBuilder();
        Deque<Integer> outerStarts = new ArrayDeque<>();
        int start = 0;
        int copied = 0;
        boolean hasPipe = false;
        boolean isUnderstood = true;
        for (Matcher tokens = TOKEN.matcher(command); tokens.find(); copied = tokens.end()) {
            String token = tokens.group();
            if (token.equals("|")) {
                rewritten.insert(start, STAGE_START).append("; }");
                hasPipe = true;
            }
            rewritten.append(command, copied, tokens.end());
            switch (token) {
                case "(", "{" -> {
                    outerStarts.push(start);
                    start = rewritten.length();
                }
                case ")", "}" -> start = outerStarts.isEmpty() ? start : outerStarts.pop();
                case "|", "||", "&&", "&", ";", "\n" -> start = rewritten.length();
                default -> isUnderstood &= !COMPOUND_TOKENS.contains(token) && !token.startsWith("#");
            }
        }
        if (!hasPipe) {
            return Optional.of(command);
        }
        return isUnderstood ? Optional.of(ON_STAGE_FAILURE + rewritten) : Optional.empty();
    }
}
