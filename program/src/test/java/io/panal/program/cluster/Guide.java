package io.panal.program.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Converts a guide's commands into one script, which stops at the first command that does not behave as described.
///
/// The script runs all blocks marked `sh` as written, in order and in one shell. The comment after a command may
/// say what to expect: `refused:` means that it fails, `shows TEXT` that its output contains the text before long,
/// and `once ...` that it succeeds before long. Other commands must succeed at once.
/// A block with a `title` becomes the file of that name.
final class Guide {
    private static final String PRELUDE = """
            set -eu
            failed() { echo "guide: $1" >&2; exit 1; }
            refused() { if eval "$1"; then failed "was not refused: $1"; fi; }
            until_well() {
                end=$(($(date +%s) + 90))
                until eval "$1"; do
                    [ "$(date +%s)" -lt "$end" ] || failed "did not come true: $2"
                    command sleep 0.3
                done
            }
            once() { until_well "$1" "$1"; }
            shows() { command=$2 text=$1; until_well shown "$2 says $1"; }
            shown() { said=$(eval "$command" 2>&1) || true; echo "$said"; case $said in *"$text"*) ;; *) false ;; esac; }
            """;

    private Guide() {}

    /// @param document a page in Markdown
    /// @param adapted changes each command for the place where it runs
    static String script(List<String> document, Path home, UnaryOperator<String> adapted) {
        List<String> script = new ArrayList<>(PRELUDE.lines().toList());
        script.add("cd '%s'".formatted(home));
        boolean isCode = false;
        boolean isFile = false;
        for (String line : document) {
            if (line.startsWith("```")) {
                isCode = line.equals("```sh");
                if (isFile) {
                    script.add("END_OF_FILE");
                }
                isFile = line.contains(" title=");
                if (isFile) {
                    script.add("cat >%s <<'END_OF_FILE'".formatted(line.replaceFirst(".* title=", "")));
                }
            } else if (isFile) {
                script.add(adapted.apply(line));
            } else if (isCode && !line.isBlank()) {
                script.addAll(told(adapted.apply(line)));
            }
        }
        return String.join("\n", script) + "\n";
    }

    private static List<String> told(String line) {
        int hash = line.indexOf(" # ");
        String command = hash < 0 ? line : line.substring(0, hash).stripTrailing();
        String comment = hash < 0 ? "" : line.substring(hash + 3);
        String quoted = quoted(command);
        String told = comment.startsWith("refused:")
                ? "refused " + quoted
                : comment.startsWith("once ")
                        ? "once " + quoted
                        : comment.startsWith("shows ")
                                ? "shows %s %s".formatted(quoted(comment.substring("shows ".length())), quoted)
                                : command;
        // Do not print lines inside a loop; the loop prints them.
        boolean isWhole = !command.startsWith(" ") && !command.startsWith("done");
        return isWhole ? List.of("echo " + quoted("+ " + command), told) : List.of(told);
    }

    private static String quoted(String words) {
        return "'" + words.replace("'", "'\\''") + "'";
    }
}
