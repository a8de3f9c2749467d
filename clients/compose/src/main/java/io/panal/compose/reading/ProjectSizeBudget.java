package io.panal.compose.reading;

import io.panal.api.reason.EditorText;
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
    /// The overhead, in characters, that each YAML value adds to the project's estimated size.
    private static final int COST_PER_VALUE = 48;
    /// The overhead, in characters, that each word of a string adds to the project's estimated size.
    private static final int COST_PER_WORD = 8;
    /// The characters that each port of a port range adds to the project's estimated size.
    private static final int COST_PER_PORT = 8 * COST_PER_VALUE;
    /// Limits the YAML values of one file, if the project has a size limit.
    private static final int FILE_VALUES_MAX = 10_000;
    /// Matches a port range such as `8000-8010`, and captures both ends.
    private static final Pattern PORT_RANGE = Pattern.compile("([0-9]{1,5})-0*([0-9]{1,5})");

    /// Receives the error when the project becomes too large.
    private final Diagnostics findings;
    /// Indicates that a size limit applies. Without a limit, trees are not measured.
    private final boolean isLimited;
    /// The characters by which the project may still grow; negative once the limit is exceeded.
    private long remaining;

    /// Creates a size limit for one compose project. Exceeding the limit reports an error to `findings`.
    ///
    /// @param maxSize the maximum size in characters; [Long#MAX_VALUE] for no limit
    ProjectSizeBudget(long maxSize, Diagnostics findings) {
        this.findings = findings;
        this.isLimited = maxSize < Long.MAX_VALUE;
        this.remaining = maxSize;
    }

    /// Returns the number of YAML values that a file may have, with aliases expanded. Each later step copies them.
    long fileValuesMax() {
        return isLimited ? FILE_VALUES_MAX : Long.MAX_VALUE;
    }

    /// Returns the characters by which the project may still grow.
    long remaining() {
        return remaining;
    }

    private boolean isExceeded() {
        return remaining < 0;
    }

    /// Counts a YAML tree towards the compose project's size limit, and returns whether the project still fits.
    /// Reports an error for the first tree that does not fit.
    boolean tryCharge(Tree tree) {
        if (isLimited) {
            charge(tree, false);
        }
        return !isExceeded();
    }

    /// Counts a YAML tree towards the compose project's size limit, recursively.
    ///
    /// @param isPort whether the tree is below `ports`, where ranges count as expanded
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

    /// Counts `size` characters towards the compose project's size limit. Reports an error at `place` when the
    /// limit is first exceeded.
    void charge(long size, Place place) {
        if (!isExceeded()) {
            remaining -= size;
            if (isExceeded()) {
                findings.addError(place, KeyPath.of(), EditorText.EXPANSION_TOO_LARGE_FOR_PAGE.format());
            }
        }
    }

    /// Estimates a string's size in characters: the length plus an overhead per word, because a command is split
    /// into words later.
    private static long costOf(String text) {
        return text.length()
                + COST_PER_WORD * text.chars().filter(Character::isWhitespace).count();
    }

    /// Returns the largest span of any port range in `text`, such as 10 for `8000-8010`; 0 without a range.
    private static long widestPortRange(String text) {
        long most = 0;
        for (Matcher range = PORT_RANGE.matcher(text); range.find(); ) {
            most = Math.max(most, Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)));
        }
        return most;
    }
}
