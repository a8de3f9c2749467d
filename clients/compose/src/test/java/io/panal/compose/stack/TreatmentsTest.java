package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.reason.KeyText;
import io.panal.compose.specification.Specification;
import io.panal.compose.stack.Treatment.Kind;
import io.panal.compose.tree.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies that the planner honours, ignores or rejects each compose key as [Treatments] specifies. Two compose
/// files together contain all keys.
class TreatmentsTest {
    private static final Path FOLDER = Path.of("src", "test", "resources", "keys");
    private static final String ACCEPTED_KEYS_FILE = "every-key.yaml";
    private static final String REFUSED_KEYS_FILE = "refused-keys.yaml";

    @Test
    void everyKeyOfTheSpecificationIsInTheTable() {
        assertThat(Specification.keys().keySet().stream()
                        .map(key -> key.replace("[]", ""))
                        .filter(key -> !hasTreatment(key)))
                .isEmpty();
    }

    @Test
    void theTableUsesEachKindOfKeyText() {
        assertThat(Treatments.all())
                .extracting(Treatment::explanation)
                .containsAll(Stream.of(KeyText.values()).map(KeyText::format).toList());
    }

    /// Returns whether [Treatments] covers a compose key. A key nested in a rejected or ignored key inherits the
    /// parent's treatment.
    private static boolean hasTreatment(String key) {
        String path = "";
        for (String name : key.split("\\.", -1)) {
            path = Treatments.childPath(path, name);
            if (!Treatments.hasNestedKeys(path)) {
                return Treatments.of(path).isPresent();
            }
        }
        return true;
    }

    @Test
    void everyKeyOfTheTableIsInTheSpecification() {
        List<String> known = Specification.keys().keySet().stream()
                .map(key -> key.replace("[]", ""))
                .toList();
        assertThat(Treatments.all().stream().map(Treatment::path).filter(path -> !path.endsWith(".others")))
                .isSubsetOf(known)
                .doesNotHaveDuplicates();
    }

    static Stream<Treatment> honouredKeys() {
        return treatmentsOfKind(Kind.HONOURED);
    }

    private static Stream<Treatment> treatmentsOfKind(Kind kind) {
        return Treatments.all().stream().filter(treatment -> treatment.kind() == kind);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("honouredKeys")
    void thePlanChangesWithoutAnHonouredKey(Treatment treatment) throws IOException {
        String text = Files.readString(FOLDER.resolve(ACCEPTED_KEYS_FILE));
        String whole = describeWithRemarks(plan(ACCEPTED_KEYS_FILE, text));

        assertThat(whole).doesNotStartWith("refused");
        assertThat(KeyPosition.findAll(text, treatment.path())
                        .map(line -> describeWithRemarks(plan(ACCEPTED_KEYS_FILE, line.removeFrom(text)))))
                .as("plans of %s, each without a %s", ACCEPTED_KEYS_FILE, treatment.path())
                .anyMatch(without -> !without.equals(whole));
    }

    static Stream<Treatment> ignoredKeys() {
        return Stream.concat(treatmentsOfKind(Kind.IGNORED), treatmentsOfKind(Kind.NOT_NEEDED));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("ignoredKeys")
    void thePlanIsTheSameWithoutAnIgnoredKey(Treatment treatment) throws IOException {
        String text = Files.readString(FOLDER.resolve(ACCEPTED_KEYS_FILE));

        assertThat(KeyPosition.findAll(text, treatment.path())
                        .map(line -> describe(plan(ACCEPTED_KEYS_FILE, line.removeFrom(text)))))
                .isNotEmpty()
                .containsOnly(describe(plan(ACCEPTED_KEYS_FILE, text)));
    }

    @Test
    void theUserIsWarnedOfIgnoredKeys() throws IOException {
        String text = Files.readString(FOLDER.resolve(ACCEPTED_KEYS_FILE));

        assertThat(plan(ACCEPTED_KEYS_FILE, text))
                .isInstanceOfSatisfying(
                        Planning.Planned.class,
                        planned -> assertThat(planned.remarks().stream().map(TreatmentsTest::lineAndMessage))
                                .containsAll(expectedLinesAndMessages(text, Kind.IGNORED)));
    }

    @Test
    void eachRefusedKeyIsReportedWithItsLine() throws IOException {
        String text = Files.readString(FOLDER.resolve(REFUSED_KEYS_FILE));

        assertThat(plan(REFUSED_KEYS_FILE, text))
                .isInstanceOfSatisfying(
                        Planning.Refused.class,
                        refused -> assertThat(refused.problems().stream().map(TreatmentsTest::lineAndMessage))
                                .containsAll(expectedLinesAndMessages(text, Kind.REFUSED)));
    }

    private static String lineAndMessage(Problem problem) {
        return problem.place().line() + " " + problem.message();
    }

    private static List<String> expectedLinesAndMessages(String text, Kind kind) {
        return treatmentsOfKind(kind)
                .map(treatment -> KeyPosition.findAll(text, treatment.path().replace(".others", ".hostname"))
                                .findFirst()
                                .map(line -> line.number() + " ")
                                .orElse("missing: ")
                        + treatment.explanation())
                .toList();
    }

    private static Planning plan(String name, String text) {
        return new ProjectFolder(FOLDER, Map.of(name, text), Map.of("KEY", "secret")).plan(name);
    }

    private static String describeWithRemarks(Planning planning) {
        return planning instanceof Planning.Planned planned
                ? describe(planned)
                        + planned.remarks().stream().map(Problem::message).toList()
                : describe(planning);
    }

    /// Returns the whole plan as a string for comparisons, without line numbers of the compose file, or the
    /// problems if the file was rejected.
    private static String describe(Planning planning) {
        return switch (planning) {
            case Planning.Refused refused -> "refused: " + refused.problems();
            case Planning.Planned planned -> {
                StackPlan plan = planned.plan();
                List<String> outside = plan.externals().stream()
                        .map(external -> external.kind() + " " + external.name())
                        .toList();
                yield outside
                        + new String(
                                Codec.JSON.write(List.of(
                                        plan.name(), plan.networks(), plan.configs(), plan.secrets(), plan.services())),
                                StandardCharsets.UTF_8);
            }
        };
    }
}
