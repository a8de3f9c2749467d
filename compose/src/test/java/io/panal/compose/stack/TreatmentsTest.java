package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.compose.specification.Specification;
import io.panal.compose.stack.Treatment.Kind;
import io.panal.compose.tree.Problem;
import io.panal.core.codec.Codec;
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

/// The planner treats each key as the table says. Two files contain all keys.
class TreatmentsTest {
    private static final Path FOLDER = Path.of("src", "test", "resources", "keys");
    private static final String TAKEN = "every-key.yaml";
    private static final String REFUSED = "refused-keys.yaml";

    @Test
    void everyKeyOfTheSpecificationIsInTheTable() {
        assertThat(Specification.keys().keySet().stream()
                        .map(key -> key.replace("[]", ""))
                        .filter(key -> !isListed(key)))
                .isEmpty();
    }

    /// The keys inside a refused or ignored key share its treatment.
    private static boolean isListed(String key) {
        String path = "";
        for (String name : key.split("\\.", -1)) {
            path = Treatments.below(path, name);
            if (!Treatments.isPart(path)) {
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

    static Stream<Treatment> honoured() {
        return of(Kind.HONOURED);
    }

    private static Stream<Treatment> of(Kind kind) {
        return Treatments.all().stream().filter(treatment -> treatment.kind() == kind);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("honoured")
    void thePlanChangesWithoutAnHonouredKey(Treatment treatment) throws IOException {
        String text = Files.readString(FOLDER.resolve(TAKEN));
        String whole = withRemarks(plan(TAKEN, text));

        assertThat(whole).doesNotStartWith("refused");
        assertThat(KeyPosition.in(text, treatment.path()).map(line -> withRemarks(plan(TAKEN, line.removedFrom(text)))))
                .as("plans of %s, each without a %s", TAKEN, treatment.path())
                .anyMatch(without -> !without.equals(whole));
    }

    static Stream<Treatment> ignored() {
        return Stream.concat(of(Kind.IGNORED), of(Kind.NOT_NEEDED));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("ignored")
    void thePlanIsTheSameWithoutAnIgnoredKey(Treatment treatment) throws IOException {
        String text = Files.readString(FOLDER.resolve(TAKEN));

        assertThat(KeyPosition.in(text, treatment.path()).map(line -> text(plan(TAKEN, line.removedFrom(text)))))
                .isNotEmpty()
                .containsOnly(text(plan(TAKEN, text)));
    }

    @Test
    void theUserIsWarnedOfIgnoredKeys() throws IOException {
        String text = Files.readString(FOLDER.resolve(TAKEN));

        assertThat(plan(TAKEN, text))
                .isInstanceOfSatisfying(
                        Planning.Planned.class,
                        planned -> assertThat(planned.remarks().stream().map(TreatmentsTest::lineAndWords))
                                .containsAll(linesAndWords(text, Kind.IGNORED)));
    }

    @Test
    void eachRefusedKeyIsReportedWithItsLine() throws IOException {
        String text = Files.readString(FOLDER.resolve(REFUSED));

        assertThat(plan(REFUSED, text))
                .isInstanceOfSatisfying(
                        Planning.Refused.class,
                        refused -> assertThat(refused.problems().stream().map(TreatmentsTest::lineAndWords))
                                .containsAll(linesAndWords(text, Kind.REFUSED)));
    }

    private static String lineAndWords(Problem problem) {
        return problem.place().line() + " " + problem.message();
    }

    private static List<String> linesAndWords(String text, Kind kind) {
        return of(kind).map(treatment -> KeyPosition.in(text, treatment.path().replace(".others", ".hostname"))
                                .findFirst()
                                .map(line -> line.number() + " ")
                                .orElse("missing: ")
                        + treatment.words())
                .toList();
    }

    private static Planning plan(String name, String text) {
        return new ProjectFolder(FOLDER, Map.of(name, text), Map.of("KEY", "secret")).plan(name);
    }

    private static String withRemarks(Planning planning) {
        return planning instanceof Planning.Planned planned
                ? text(planned)
                        + planned.remarks().stream().map(Problem::message).toList()
                : text(planning);
    }

    /// The whole plan except lines of the file.
    private static String text(Planning planning) {
        return switch (planning) {
            case Planning.Refused refused -> "refused: " + refused.problems();
            case Planning.Planned planned -> {
                StackPlan plan = planned.plan();
                List<String> outside = plan.outside().stream()
                        .map(each -> each.kind() + " " + each.name())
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
