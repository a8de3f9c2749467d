package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Config.ConfigSpec;
import io.panal.api.model.Network.NetworkSpec;
import io.panal.api.model.Secret.SecretSpec;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.FailureAction;
import io.panal.api.model.ServiceSpec.Order;
import io.panal.compose.tree.Problem;
import io.panal.compose.tree.Untranslated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/// Verifies stack plans against recorded requests of `docker stack deploy` 28.2.
///
/// Each case is a compose file, with a JSON file in the directory `wanted`. The field `docker` has the objects
/// that Docker creates, or Docker's error message. If Panal differs, `plan` has Panal's objects or `problems` the
/// locations of Panal's errors, and `why` has the reason.
class CasesTest {
    private static final Path CASES = Path.of("src", "test", "resources", "cases");

    /// The compose files of each case that merges several files, by case name.
    private static final Map<String, String[]> MULTI_FILE_CASES = Map.of(
            "file-one", new String[] {"file-one.yml", "file-two.yml"},
            "reset-first", new String[] {"reset-first.yml", "reset-second.yml"});

    static Stream<String> cases() throws IOException {
        try (Stream<Path> files = Files.list(CASES.resolve("wanted"))) {
            return files.map(file -> file.getFileName().toString().replace(".json", "")).sorted().toList().stream();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void thePlanMatchesTheRecordedExpectation(String name) throws IOException {
        JsonNode expected =
                Codec.JSON.parse(Files.readAllBytes(CASES.resolve("wanted").resolve(name + ".json")));

        Planning planning = new ProjectFolder(CASES, Map.of(), Map.of("HOME", "/root"))
                .plan("shop", MULTI_FILE_CASES.getOrDefault(name, new String[] {name + ".yml"}));

        switch (planning) {
            case Planning.Refused refused ->
                assertThat(problemLocations(refused.problems())).isEqualTo(texts(expected.path("problems")));
            case Planning.Planned planned -> {
                assertThat(problemLocations(planned.remarks())).isEqualTo(texts(expected.path("remarks")));
                assertSame(planned.plan(), expected.has("plan") ? expected.path("plan") : expected.path("docker"));
            }
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void eachMessageHasAKind(String name) {
        Planning planning = new ProjectFolder(CASES, Map.of(), Map.of("HOME", "/root"))
                .plan("shop", MULTI_FILE_CASES.getOrDefault(name, new String[] {name + ".yml"}));

        List<Problem> messages = switch (planning) {
            case Planning.Refused refused -> refused.problems();
            case Planning.Planned planned -> planned.remarks();
        };

        assertThat(Untranslated.findIn(messages)).isEmpty();
    }

    private static void assertSame(StackPlan plan, JsonNode expected) {
        assertThat(plan.networks()).isEqualTo(read(expected.path("networks"), NetworkSpec.class));
        assertThat(plan.configs()).isEqualTo(read(expected.path("configs"), ConfigSpec.class));
        assertThat(plan.secrets()).isEqualTo(read(expected.path("secrets"), SecretSpec.class));
        // Docker's client fills in `pause` and `stop-first`. Panal leaves them out, and reports them so.
        assertThat(plan.services())
                .usingRecursiveComparison()
                .withEqualsForType(
                        (mine, dockers) ->
                                mine == dockers || (mine == FailureAction.UNSET && dockers == FailureAction.PAUSE),
                        FailureAction.class)
                .withEqualsForType(
                        (mine, dockers) -> mine == dockers || (mine == Order.UNSET && dockers == Order.STOP_FIRST),
                        Order.class)
                .isEqualTo(read(expected.path("services"), ServiceSpec.class));
    }

    private static <T> List<T> read(JsonNode bodies, Class<T> type) {
        return bodies.valueStream().map(body -> Codec.JSON.bind(body, type)).toList();
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asString).toList();
    }

    private static List<String> problemLocations(List<Problem> problems) {
        return problems.stream()
                .map(problem -> problem.place() + (problem.path().isEmpty() ? "" : ": " + problem.path()))
                .map(place -> place.replace("/project/", ""))
                .toList();
    }

    /// Verifies that a case states a reason in `why` if and only if Panal's result differs from Docker's.
    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void eachDifferenceFromDockerHasAReason(String name) throws IOException {
        JsonNode expected =
                Codec.JSON.parse(Files.readAllBytes(CASES.resolve("wanted").resolve(name + ".json")));
        boolean isRefusedByOne =
                expected.has("problems") == expected.path("docker").isObject();

        assertThat(!expected.path("why").asString("").isEmpty()).isEqualTo(expected.has("plan") || isRefusedByOne);
        assertThat(expected.path("plan")).isNotEqualTo(expected.path("docker"));
    }
}
