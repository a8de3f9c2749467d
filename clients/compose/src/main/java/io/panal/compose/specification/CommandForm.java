package io.panal.compose.specification;

import io.panal.api.reason.ComposeText;
import io.panal.api.text.ShellWords;
import io.panal.compose.specification.ShortForm.Reporter;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Optional;

/// Parses the short syntax of a command: splits a string into words as a shell does, but expands nothing.
final class CommandForm {

    private CommandForm() {}

    /// Splits a command string into a list of shell words, and leaves other values unchanged. Reports an unclosed
    /// quote and returns empty.
    static Optional<Tree> split(Tree input, Reporter reporter) {
        if (!(input instanceof Scalar line) || line.isNull()) {
            return Optional.of(input);
        }
        Optional<List<String>> words = ShellWords.split(line.text());
        if (words.isEmpty()) {
            reporter.error(line.place(), ComposeText.OPEN_QUOTE.format());
        }
        return words.map(all -> new Sequence(
                line.place(),
                all.stream()
                        .<Tree>map(word -> Scalar.ofString(line.place(), word))
                        .toList()));
    }
}
