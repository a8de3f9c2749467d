package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies that the example stacks in `examples/stacks` are planned without errors or remarks.
class ExamplesTest {
    private static final Path STACKS = Path.of("../..", "examples", "stacks");

    /// The environment variables that the example compose files require.
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "GRAFANA_PASSWORD", "a",
            "DATABASE_PASSWORD", "b",
            "CATALOGUE_PASSWORD", "c",
            "BLOG_PASSWORD", "d",
            "FORGE_PASSWORD", "e",
            "MAIL", "somebody@example.org");

    static Stream<Path> stacks() throws IOException {
        try (Stream<Path> files = Files.list(STACKS)) {
            return files.filter(file -> file.toString().endsWith(".yaml")).sorted().toList().stream();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("stacks")
    void isPlannedWithoutARemark(Path stack) {
        Planning planning = new ProjectFolder(STACKS, Map.of(), ENVIRONMENT)
                .plan(stack.getFileName().toString());

        assertThat(planning).isInstanceOfSatisfying(Planning.Planned.class, planned -> {
            assertThat(planned.remarks()).isEmpty();
            assertThat(planned.plan().services()).isNotEmpty();
        });
    }
}
