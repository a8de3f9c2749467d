package io.panal.web.lesson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.web.lesson.CourseRunner.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how [CourseRunner] runs the check and solution scripts of a lesson step.
class CourseRunnerTest {
    @TempDir
    private Path root;

    /// Fakes two machines: records each command, and returns the exit status and output that the test has set.
    private static final class RecordingShell implements MachineShell {
        private final List<String> commands = new ArrayList<>();
        private int status;
        private String output = "";

        @Override
        public List<String> machines() {
            return List.of("one", "two");
        }

        @Override
        public ScriptResult run(String machine, String script) {
            commands.add(machine + ": " + script.strip());
            return new ScriptResult(status, output);
        }

        @Override
        public void injectOrRepairFault(String machine, String kind, boolean isRepair) {
            commands.add("%s %s %s".formatted(isRepair ? "mend" : "fault", kind, machine));
        }
    }

    private LessonCourse course(String verify, String solution) throws IOException {
        return new CourseFiles(root)
                .write("a/index.json", """
                        {"title": "A", "details": {"steps": [{"text": "t.md", "verify": "v.sh", "solution": "s.sh"}]}}
                        """)
                .write("a/t.md", "")
                .write("a/v.sh", verify)
                .write("a/s.sh", solution)
                .read("a");
    }

    @Test
    void aScriptRunsOnTheMachinesThatItsDirectivesName() throws IOException {
        RecordingShell machines = new RecordingShell();
        machines.output = "TOKEN\n";

        new CourseRunner(course("true", """
                #!/bin/bash
                #panal: on two
                join {{KEY = one: token -q}}
                #panal: fault kill two
                #panal: mend kill two
                """), machines).solve(0);

        assertThat(machines.commands)
                .containsExactly("one: token -q", "two: join TOKEN", "fault kill two", "mend kill two");
    }

    @Test
    void aChecksOutputIsLocalized() throws IOException {
        RecordingShell machines = new RecordingShell();
        machines.status = 1;
        machines.output = "en: Not yet.\nes: Todavía no.\n3 of 5\n";
        CourseRunner tutor = new CourseRunner(course("check", "true"), machines);

        assertThat(tutor.verify(0, "es")).isEqualTo(new Verdict(false, "Todavía no.\n3 of 5"));
        assertThat(tutor.verify(0, "en")).isEqualTo(new Verdict(false, "Not yet.\n3 of 5"));
    }

    @Test
    void aFailingSolutionIsReported() throws IOException {
        RecordingShell machines = new RecordingShell();
        machines.status = 1;
        machines.output = "no such service\n";
        CourseRunner tutor = new CourseRunner(course("true", "docker service rm web"), machines);

        assertThatThrownBy(() -> tutor.solve(0)).hasMessageContaining("no such service");
    }

    @Test
    void anUnknownDirectiveIsReported() {
        assertThatThrownBy(() -> course("#panal: explode two", "true"))
                .hasMessageContaining("v.sh")
                .hasMessageContaining("unknown instruction");
    }
}
