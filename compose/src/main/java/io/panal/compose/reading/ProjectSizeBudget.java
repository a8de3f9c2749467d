package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Limits the expanded size of a compose project, for a server that parses untrusted files.
///
/// A few lines can expand to gigabytes through aliases, variables, `extends`, `env_file` and port ranges, so each
/// step charges this budget before expanding. The size is counted in characters, plus an overhead for each value
/// and each word.
final class ProjectSizeBudget {
    private static final int COST_PER_VALUE = 16;
    private static final int COST_PER_WORD = 8;
    private static final int COST_PER_PORT = 8 * COST_PER_VALUE;
    private static final Pattern PORT_RANGE = Pattern.compile("([0-9]{1,5})-0*([0-9]{1,5})");

    private final Diagnostics findings;
    private final boolean isLimited;
    private long remaining;

    /// Creates a budget that reports an error to `findings` when exceeded.
    ///
    /// @param maxSize the maximum size in characters; [Long#MAX_VALUE] for no limit
    ProjectSizeBudget(long maxSize, Diagnostics findings) {
        this.findings = findings;
        this.isLimited = maxSize < Long.MAX_VALUE;
        this.remaining = maxSize;
    }

    private boolean isExceeded() {
        return remaining < 0;
    }

    /// Charges a tree's size to the budget, and returns whether the budget still suffices. Reports an error for
    /// the first tree that does not fit.
    boolean tryCharge(Tree tree) {
        if (isLimited) {
            charge(tree, false);
        }
        return !isExceeded();
    }

    private void charge(Tree tree, boolean isPort) {
        if (isExceeded()) {
            return;
        }
        charge(COST_PER_VALUE, tree.place());
        switch (tree) {
            case Scalar scalar ->
                charge(
                        costOf(scalar.text()) + (isPort ? COST_PER_PORT * widestPortRange(scalar.text()) : 0),
                        tree.place());
            case Sequence sequence -> sequence.items().forEach(item -> charge(item, isPort));
            case Mapping mapping ->
                mapping.entries().forEach((key, entry) -> {
                    charge(key.length(), entry.place());
                    charge(entry.value(), isPort || key.equals("ports"));
                });
        }
    }

    /// Deducts `size` characters from the budget, and reports an error at `place` when the budget is first
    /// exceeded.
    void charge(long size, Place place) {
        if (!isExceeded()) {
            remaining -= size;
            if (isExceeded()) {
                findings.addError(
                        place,
                        KeyPath.of(),
                        "the file is too large for the page once its aliases, variables, `extends` and ranges of"
                                + " ports are written out: use `panal stack deploy`");
            }
        }
    }

    /// Returns the cost of a string: the length plus an overhead per word, because a command is split into words
    /// later.
    private static long costOf(String text) {
        return text.length()
                + COST_PER_WORD * text.chars().filter(Character::isWhitespace).count();
    }

    private static long widestPortRange(String text) {
        long most = 0;
        for (Matcher range = PORT_RANGE.matcher(text); range.find(); ) {
            most = Math.max(most, Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)));
        }
        return most;
    }
}
