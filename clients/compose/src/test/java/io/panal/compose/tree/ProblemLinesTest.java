package io.panal.compose.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies how errors and warnings about compose files are shortened for a terminal.
class ProblemLinesTest {
    private static final List<Problem> PROBLEMS = List.of(
            new Problem(new Place("/shop/compose.yaml", 1, 2), "a", "same"),
            new Problem(new Place("/shop-base/compose.yaml", 3, 4), "b", "other"),
            new Problem(new Place("/shop/db/compose.yaml", 5, 6), "c", "same"));

    @Test
    void eachErrorHasALineWithANameRelativeToTheWorkingDirectory() {
        assertThat(new ProblemLines("/shop").formatErrors(PROBLEMS))
                .containsExactly(
                        "compose.yaml:1:2: a: same",
                        "/shop-base/compose.yaml:3:4: b: other",
                        "db/compose.yaml:5:6: c: same");
    }

    @Test
    void equalWarningsShareALine() {
        assertThat(new ProblemLines("/shop").formatWarnings(PROBLEMS))
                .containsExactly(
                        "compose.yaml:1:2: a: same (and 1 more like it)", "/shop-base/compose.yaml:3:4: b: other");
    }
}
