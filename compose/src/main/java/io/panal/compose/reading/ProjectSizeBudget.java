package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Limits what a project grows to, for a server that reads the files of its users.
///
/// A few lines can stand for gigabytes: through aliases, variables, `extends`, `env_file` and ranges of ports. So each
/// step asks here before it writes something out. The size is in characters; each value and each word adds some.
final class ProjectSizeBudget {
    private static final int COST_PER_VALUE = 16;
    private static final int COST_PER_WORD = 8;
    private static final int COST_PER_PORT = 8 * COST_PER_VALUE;
    private static final Pattern PORT_RANGE = Pattern.compile("([0-9]{1,5})-0*([0-9]{1,5})");

    private final Diagnostics findings;
    private final boolean isLimited;
    private long remaining;

    /// @param maxSize [Long#MAX_VALUE] for no limit
    ProjectSizeBudget(long maxSize, Diagnostics findings) {
        this.findings = findings;
        this.isLimited = maxSize < Long.MAX_VALUE;
        this.remaining = maxSize;
    }

    private boolean isExceeded() {
        return remaining < 0;
    }

    /// Adds a tree to the size, and reports the problem if it is the first that does not fit.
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
            case Scalar scalar -> charge(costOf(scalar.text()) + (isPort ? COST_PER_PORT * widestPortRange(scalar.text()) : 0), tree.place());
            case Sequence sequence -> sequence.items().forEach(item -> charge(item, isPort));
            case Mapping mapping ->
                mapping.entries().forEach((key, entry) -> {
                    charge(key.length(), entry.place());
                    charge(entry.value(), isPort || key.equals("ports"));
                });
        }
    }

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

    /// A command is split into its words later.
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
