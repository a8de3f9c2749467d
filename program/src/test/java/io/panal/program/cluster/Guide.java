package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Converts the commands of a manual page into a shell script that stops at the first command that does not behave
/// as described.
///
/// The script runs all `sh` blocks as written, in order and in a single shell. A comment after a command may state
/// an expectation:
///
/// - `refused:` and `fails:`: the command fails.
/// - `shows TEXT`: the output eventually contains the text.
/// - `once ...`: the command eventually succeeds.
///
/// Other commands must succeed immediately. A block with a `title` becomes a file of that name. A `text` block
/// directly after commands is the commands' output.
final class Guide {
    /// A script line that raises the retry timeout, for guides that wait for a database or a Java application to
    /// start.
    static final String LONGER_WAITS = "wait_seconds=150\n";

    private static final String PRELUDE = """
            set -eu
            exec 2>&1
            failed() { echo "guide: $1"; exit 1; }
            refused() { if eval "$1"; then failed "was not refused: $1"; fi; }
            until_well() {
                end=$(($(date +%s) + ${wait_seconds:-90}))
                until eval "$1"; do
                    [ "$(date +%s)" -lt "$end" ] || failed "did not come true: $2: $said"
                    command sleep 0.5
                done
                [ -z "$said" ] || echo "$said"
            }
            once() { command=$1; until_well 'said=$(eval "$command" 2>&1)' "$1"; }
            shows() { command=$2 text=$1; until_well shown "$2 says $1"; }
            shown() { said=$(eval "$command" 2>&1) || true; case $said in *"$text"*) ;; *) false ;; esac; }
            """;

    private static final String BEGIN = "=== output";
    private static final String END = "=== end";
    private static final Pattern ACTUAL_OUTPUT = Pattern.compile("(?s)" + BEGIN + "\n(.*?)" + END);
    private static final Pattern DOCUMENTED_OUTPUT =
            Pattern.compile("(```sh\n(?:(?!```).*\n)+```\n\n```text\n)((?:(?!```).*\n)*)");
    private static final Pattern TABLE_HEAD = Pattern.compile("[A-Z][A-Z ]+ {3}[A-Z ]+");
    private static final Pattern HIDDEN_EXPECTATION = Pattern.compile("<!-- test: line (\\d+) (shows .*) -->");
    private static final int SHOWN_LINES_MAX = 28;

    private Guide() {}

    /// Returns the path of a manual page.
    ///
    /// @param name the path below `docs`, such as `guides/https.md`
    static Path page(String name) {
        return Path.of("..", "docs", name);
    }

    /// Reads a manual page, and turns each test expectation in an HTML comment into a shell comment on the checked
    /// command.
    ///
    /// `<!-- test: line 2 shows TEXT -->` belongs to the second line of the next `sh` block.
    static String read(Path page) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(page));
        for (int i = 0; i < lines.size(); i++) {
            Matcher expectation = HIDDEN_EXPECTATION.matcher(lines.get(i));
            if (expectation.matches()) {
                int fence = i + lines.subList(i, lines.size()).indexOf("```sh");
                int target = fence + Integer.parseInt(expectation.group(1));
                assertThat(lines.subList(i, target + 1))
                        .as("the block after %s:%d", page, i + 1)
                        .contains("```sh")
                        .doesNotContain("```");
                lines.set(target, lines.get(target).replaceFirst(" # .*", "") + " # " + expectation.group(2));
                lines.set(i, "");
            }
        }
        return String.join("\n", lines) + "\n";
    }

    /// Returns a shell script that runs the code blocks of a manual page in the directory `home`.
    ///
    /// @param document the lines of the Markdown page
    /// @param adapter the function that adapts each command to the test environment
    static String script(List<String> document, Path home, UnaryOperator<String> adapter) {
        assertThat(document).as("read the page with Guide.read").noneMatch(HIDDEN_EXPECTATION.asMatchPredicate());
        List<String> script = new ArrayList<>(PRELUDE.lines().toList());
        script.add("cd '%s'".formatted(home));
        for (int start = 0; start < document.size(); start++) {
            String fence = document.get(start);
            if (fence.startsWith("```")) {
                int end =
                        start + 1 + document.subList(start + 1, document.size()).indexOf("```");
                List<String> lines =
                        document.subList(start + 1, end).stream().map(adapter).toList();
                boolean hasOutput =
                        end + 2 < document.size() && document.get(end + 2).equals("```text");
                script.addAll(translateBlock(fence, lines, hasOutput));
                start = end;
            }
        }
        return String.join("\n", script) + "\n";
    }

    /// Asserts that the tables in the page's output blocks have the same columns as the actual output. With
    /// `-Dpanal.rewrite=true`, writes the actual output into the page instead.
    ///
    /// @param printed the output of the page's scripts, in order
    static void compare(Path page, String printed) throws IOException {
        Iterator<List<String>> outputs = ACTUAL_OUTPUT
                .matcher(printed)
                .results()
                .map(output -> abbreviate(output.group(1)))
                .iterator();
        boolean rewrites = Boolean.getBoolean("panal.rewrite");
        String rewritten = DOCUMENTED_OUTPUT.matcher(Files.readString(page)).replaceAll(block -> {
            List<String> output = outputs.next();
            if (!rewrites) {
                assertThat(block.group(2)).as("an output in %s", page).isNotEmpty();
                assertThat(tableHeads(block.group(2).lines())).as("%s", page).isEqualTo(tableHeads(output.stream()));
            }
            return Matcher.quoteReplacement(block.group(1) + String.join("\n", output) + "\n");
        });
        if (rewrites) {
            Files.writeString(page, rewritten);
        }
    }

    private static List<String> tableHeads(Stream<String> lines) {
        return lines.filter(TABLE_HEAD.asMatchPredicate())
                .map(head -> head.replaceAll(" +", " "))
                .distinct()
                .toList();
    }

    private static List<String> abbreviate(String output) {
        List<String> lines = output.strip()
                .lines()
                .filter(line -> !line.startsWith("$ "))
                .map(String::stripTrailing)
                .dropWhile(String::isEmpty)
                .toList();
        int half = SHOWN_LINES_MAX / 2;
        return lines.size() <= SHOWN_LINES_MAX
                ? lines
                : Stream.of(lines.subList(0, half), List.of("..."), lines.subList(lines.size() - half, lines.size()))
                        .flatMap(List::stream)
                        .toList();
    }

    private static List<String> translateBlock(String fence, List<String> lines, boolean hasOutput) {
        List<String> script = new ArrayList<>();
        if (fence.contains(" title=")) {
            script.add("cat >%s <<'END_OF_FILE'".formatted(fence.replaceFirst(".* title=", "")));
            script.addAll(lines);
            script.add("END_OF_FILE");
        } else if (fence.equals("```sh")) {
            lines.stream().filter(line -> !line.isBlank()).forEach(line -> script.addAll(translateCommand(line)));
            if (hasOutput) {
                script.addFirst("echo " + BEGIN);
                script.add("echo " + END);
            }
        }
        return script;
    }

    private static List<String> translateCommand(String line) {
        int hash = line.indexOf(" # ");
        String command = hash < 0 ? line : line.substring(0, hash).stripTrailing();
        String comment = hash < 0 ? "" : line.substring(hash + 3);
        String quoted = shellQuote(command);
        String checkedCommand = command;
        if (comment.startsWith("refused:") || comment.startsWith("fails:")) {
            checkedCommand = "refused " + quoted;
        } else if (comment.startsWith("once ")) {
            checkedCommand = "once " + quoted;
        } else if (comment.startsWith("shows ")) {
            checkedCommand = "shows %s %s".formatted(shellQuote(comment.substring("shows ".length())), quoted);
        }
        // Do not print lines inside a loop; the loop prints them.
        boolean isWhole = !command.startsWith(" ") && !command.startsWith("done");
        return isWhole ? List.of("echo " + shellQuote("$ " + command), checkedCommand) : List.of(checkedCommand);
    }

    private static String shellQuote(String words) {
        return "'" + words.replace("'", "'\\''") + "'";
    }
}
