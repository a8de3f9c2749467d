package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.web.http.JsonRecords;
import io.panal.web.play.SessionTemplate.Member;
import io.panal.web.play.SessionView.MachineView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LessonNamesTest {
    private static final String NAMES = "manager1 manager2 worker1";

    @ParameterizedTest(name = "{1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            true  | a:worker b:manager c:manager             | b c a
            true  | a:manager b: c:                          | a manager2 worker1
            true  | manager2:manager a:manager worker1:worker | a manager2 worker1
            false | a: b: c: d:                              | a b c
            false | a:worker b:manager c:                    | b c a
            """)
    void aLessonGetsTheMachinesWithItsRoles(boolean needsSwarm, String machines, String expected) {
        Map<String, String> choices = LessonNames.choose(Map.of(), listMembers(needsSwarm), parseMachines(machines));

        assertThat(LessonNames.replace(NAMES, choices)).isEqualTo(expected);
    }

    @Test
    void aChoiceOutlastsAPromotionButNotItsMachine() {
        Map<String, String> before = Map.of("manager1", "a", "manager2", "gone", "worker1", "b");

        assertThat(LessonNames.choose(before, listMembers(true), parseMachines("a:worker b:manager c:manager")))
                .isEqualTo(Map.of("manager1", "a", "manager2", "c", "worker1", "b"));
    }

    @Test
    void onlyWholeNamesAreReplaced() {
        assertThat(LessonNames.replace("worker1 worker12 coworker1 '^worker1'", Map.of("worker1", "a")))
                .isEqualTo("a worker12 coworker1 '^a'");
    }

    @Test
    void progressThatWasStoredWithoutMachinesIsRead() {
        LessonProgress progress = JsonRecords.JSON.readValue("""
                {"name": "cluster", "step": 1, "passed": [], "begun": [0]}""", LessonProgress.class);

        assertThat(progress.machines()).isEmpty();
    }

    private static List<Member> listMembers(boolean needsSwarm) {
        return Stream.of(NAMES.split(" "))
                .map(name ->
                        new Member(name, needsSwarm ? name.replaceAll("\\d", "") : "", Map.of(), List.of(), List.of()))
                .toList();
    }

    private static List<MachineView> parseMachines(String machines) {
        return Stream.of(machines.split(" "))
                .map(machine -> machine.split(":", -1))
                .map(parts -> new MachineView(parts[0], "", "running", parts[1], false, List.of(), List.of(), ""))
                .toList();
    }
}
