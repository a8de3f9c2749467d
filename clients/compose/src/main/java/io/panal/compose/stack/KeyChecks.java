package io.panal.compose.stack;

import io.panal.api.reason.PlanText;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Problem;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Optional;

/// Reports the keys of a compose project that a stack rejects, ignores or does not recognize, according to
/// [Treatments].
final class KeyChecks {
    /// The unquoted values that switch a compose feature off, for keys without a declared default. An unsupported
    /// key with such a value is accepted silently.
    private static final List<String> NO_OP_VALUES = List.of("false", "0");

    /// Collects the errors and warnings for the user.
    private final PlanDiagnostics findings;

    private KeyChecks(PlanDiagnostics findings) {
        this.findings = findings;
    }

    /// Reports each key of the compose project that a stack rejects, ignores or does not recognize.
    static void run(ProjectPart root) {
        new KeyChecks(root.findings()).checkTree(root.mapping(), "", "");
    }

    /// Reports the unsupported and unknown compose keys in a subtree, recursively.
    ///
    /// @param tablePath the subtree's path in the table of [Treatments]
    /// @param path the subtree's path in the compose file
    private void checkTree(Tree tree, String tablePath, String path) {
        switch (tree) {
            case Scalar _ -> {}
            case Sequence sequence -> {
                for (int i = 0; i < sequence.items().size(); i++) {
                    checkTree(sequence.items().get(i), tablePath, "%s[%d]".formatted(path, i));
                }
            }
            case Mapping mapping ->
                mapping.entries().forEach((name, entry) -> {
                    String below = path.isEmpty() ? name : path + "." + name;
                    if (!name.startsWith("x-")) {
                        checkEntry(entry, Treatments.childPath(tablePath, name), below);
                    } else if (name.matches("(?i)x-panal([.].*)?")
                            || (name.startsWith("x-panal-") && !path.isEmpty() && !isPlatformKey(tablePath, name))) {
                        findings.addWarning(new Problem(entry.place(), below, PlanText.EXTENSION_NOT_READ.format()));
                    }
                });
        }
    }

    /// Returns whether the key is a service's `x-panal-platform`, which exported compose files use instead of
    /// `platform`.
    private static boolean isPlatformKey(String above, String name) {
        return name.equals(StackPlan.PLATFORM_KEY)
                && Treatments.childPath(above, "platform").equals("services.*.platform");
    }

    /// Reports one compose key if rejected, ignored or unknown, and then checks the nested keys.
    private void checkEntry(Mapping.Entry entry, String key, String path) {
        Optional<Treatment> treatment = Treatments.of(key);
        treatment
                .filter(rule -> hasNonDefaultValue(entry.value(), rule))
                .ifPresent(rule -> report(rule.kind(), new Problem(entry.place(), path, rule.explanation())));
        if (Treatments.hasNestedKeys(key)) {
            checkTree(entry.value(), key, path);
        } else if (treatment.isEmpty()) {
            findings.addError(new Problem(entry.place(), path, PlanText.UNKNOWN_COMPOSE_KEY.format()));
        }
    }

    /// Records an error for a rejected key and a warning for an ignored key.
    private void report(Treatment.Kind kind, Problem problem) {
        switch (kind) {
            case REFUSED -> findings.addError(problem);
            case IGNORED -> findings.addWarning(problem);
            case HONOURED, NOT_NEEDED -> {}
        }
    }

    /// Returns whether a compose key is set to the value that a stack uses anyway, so that the key need not be
    /// reported.
    private static boolean isDefaultValue(Scalar scalar, Treatment treatment) {
        return treatment.defaultValues().isEmpty()
                ? scalar.form() == Scalar.Form.PLAIN && NO_OP_VALUES.contains(scalar.text())
                : treatment.defaultValues().contains(scalar.text());
    }

    /// Returns whether a compose key's value requests anything: the value is not empty, and differs from what a
    /// stack does by default.
    private static boolean hasNonDefaultValue(Tree value, Treatment treatment) {
        return switch (value) {
            case Scalar scalar -> !scalar.text().isEmpty() && !isDefaultValue(scalar, treatment);
            case Sequence sequence -> !sequence.items().isEmpty();
            case Mapping mapping -> !mapping.entries().isEmpty();
        };
    }
}
