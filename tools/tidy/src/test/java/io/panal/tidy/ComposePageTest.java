package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.compose.stack.Treatment;
import io.panal.compose.stack.Treatments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Tests that `docs/reference/compose.md` matches how the stack planner treats each compose key.
class ComposePageTest {
    private static final String SERVICE = "services.*.";
    private static final String HEAD = """
            # Compose files: every key

            `panal stack deploy` reads files of the current [compose specification](https://github.com/compose-spec/compose-spec). This page lists every key and
            what a stack does with it:

            - **refused**: the service would not work as you expect, so the command prints the line of the key and what to write instead, and deploys nothing.
            - **ignored**: the key has no effect on a swarm, and the command prints a warning.
            - **not needed**: a stack always does what the key asks for.
            - All other keys work as described. Keys that begin with `x-` are yours, but for uncloud's routes in `x-ports` and for [`x-panal-platform`](stacks.md#export).

            [Stacks](stacks.md) explains how a file is deployed.
            """;

    @Test
    void theComposePageMatchesTheTreatmentTable() throws IOException {
        Path page = Sources.ROOT.resolve("docs/reference/compose.md");
        Path made = Sources.ROOT.resolve("tools/tidy/target/compose.md");
        Files.write(made, page());

        assertThat(Sources.exists(page) ? Sources.lines(page) : List.of())
                .as("docs/reference/compose.md; to renew it: cp %s %s", made, page)
                .isEqualTo(page());
    }

    private static List<String> page() {
        List<String> lines = new ArrayList<>(HEAD.lines().toList());
        lines.addAll(List.of("", "## Top-level keys", "", "| key | |", "|---|---|"));
        lines.addAll(rows(false));
        lines.addAll(List.of("", "## Keys of services and jobs", "", "| key | |", "|---|---|"));
        lines.addAll(rows(true));
        return lines;
    }

    /// Returns the Markdown table rows for the service keys or the top-level keys. Keys with the same treatment
    /// share a row.
    private static List<String> rows(boolean ofServices) {
        Map<String, String> keys = new LinkedHashMap<>();
        Treatments.all().stream()
                .filter(treatment -> treatment.path().startsWith(SERVICE) == ofServices)
                .forEach(treatment ->
                        keys.merge(describe(treatment), key(treatment), (before, key) -> before + ", " + key));
        return keys.entrySet().stream()
                .map(row -> "| %s | %s |".formatted(row.getValue(), row.getKey()))
                .toList();
    }

    private static String key(Treatment treatment) {
        String path =
                treatment.path().startsWith(SERVICE) ? treatment.path().substring(SERVICE.length()) : treatment.path();
        return path.endsWith(".others")
                ? "all other keys of `%s`".formatted(path.replace(".others", ""))
                : "`" + path + "`";
    }

    private static String describe(Treatment treatment) {
        String defaults =
                treatment.defaultValues().stream().map("`%s`"::formatted).collect(Collectors.joining(", "));
        String but = defaults.isEmpty() ? "" : " but for " + defaults;
        return switch (treatment.kind()) {
            case HONOURED -> treatment.explanation();
            case NOT_NEEDED -> "**not needed**: " + treatment.explanation();
            case IGNORED -> "**ignored**%s: %s".formatted(but, treatment.explanation());
            case REFUSED -> "**refused**%s: %s".formatted(but, treatment.explanation());
        };
    }
}
