package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// Interpolates variables in the values of a YAML tree. Keys are left unchanged.
final class Substitution {
    /// Limits the total number of characters in the interpolated values of one file.
    private static final long TOTAL_LENGTH_MAX = 32 << 20;

    /// Provides the values of the environment variables.
    private final ReadContext surroundings;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// The names of the unset variables that have already caused a warning.
    private final Set<String> reportedUnsetVariables = new LinkedHashSet<>();
    /// The number of characters in all values interpolated so far, to enforce the size limit.
    private long totalLength;
    /// Ends the interpolation as soon as the result is certain to exceed the limit, which the caller then reports.
    private final ProjectSizeBudget sizeBudget;

    Substitution(ReadContext surroundings, Diagnostics findings, ProjectSizeBudget sizeBudget) {
        this.sizeBudget = sizeBudget;
        this.surroundings = surroundings;
        this.findings = findings;
    }

    /// Returns the tree with all variables replaced; the same instance if the tree contains no variables.
    Tree interpolate(Tree tree, KeyPath trail) {
        return switch (tree) {
            case Scalar scalar -> scalar.text().indexOf('$') < 0 ? scalar : interpolate(scalar, trail);
            case Sequence sequence -> interpolate(sequence, trail);
            case Mapping mapping -> interpolate(mapping, trail);
        };
    }

    /// Replaces the variables in a mapping's values. Returns the same instance if there are no variables.
    private Tree interpolate(Mapping mapping, KeyPath trail) {
        SequencedMap<String, Mapping.Entry> replaced = new LinkedHashMap<>();
        boolean isSame = true;
        for (var entry : mapping.entries().entrySet()) {
            Tree old = entry.getValue().value();
            Tree value = interpolate(old, trail.at(entry.getKey()));
            isSame &= isSame(old, value);
            replaced.put(entry.getKey(), new Mapping.Entry(entry.getValue().place(), value));
        }
        return isSame ? mapping : new Mapping(mapping.place(), replaced);
    }

    /// Replaces the variables in a list's items. Returns the same instance if there are no variables.
    private Tree interpolate(Sequence sequence, KeyPath trail) {
        List<Tree> replaced = new ArrayList<>();
        boolean isSame = true;
        for (Tree item : sequence.items()) {
            Tree value = interpolate(item, trail.at(replaced.size()));
            isSame &= isSame(item, value);
            replaced.add(value);
        }
        return isSame ? sequence : new Sequence(sequence.place(), replaced);
    }

    /// Returns whether interpolation left a tree unchanged. An unchanged tree is the same instance, so no slow
    /// deep comparison is needed.
    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(Tree old, Tree replaced) {
        return old == replaced;
    }

    /// Replaces the variables in one value. Reports an invalid expression, and then returns the value unchanged.
    private Scalar interpolate(Scalar scalar, KeyPath trail) {
        if (totalLength > Math.min(TOTAL_LENGTH_MAX, sizeBudget.remaining())) {
            return scalar;
        }
        Variables.Source source = variableSource(scalar.place(), trail);
        Variables.Outcome outcome = surroundings.isEnabled(DockerRule.FLAT_DEFAULTS)
                ? DockerScalars.substitute(scalar.text(), source)
                : Variables.interpolate(scalar.text(), source);
        return switch (outcome) {
            case Variables.Outcome.Text(String text) -> {
                totalLength += text.length();
                if (totalLength > TOTAL_LENGTH_MAX) {
                    findings.addError(scalar.place(), trail, ComposeText.FILE_VALUES_TOO_LONG.format());
                }
                yield new Scalar(scalar.place(), text, scalar.form());
            }
            case Variables.Outcome.Invalid(String reason) -> {
                findings.addError(scalar.place(), trail, reason);
                yield scalar;
            }
        };
    }

    /// Returns a variable lookup that warns once about each unset variable.
    private Variables.Source variableSource(Place place, KeyPath trail) {
        return new Variables.Source() {
            @Override
            public Optional<String> value(String name) {
                return surroundings.variable(name);
            }

            @Override
            public void onMissing(String name) {
                if (reportedUnsetVariables.add(name)) {
                    findings.addWarning(place, trail, ComposeText.VARIABLE_COUNTS_AS_EMPTY.format(name));
                }
            }
        };
    }
}
