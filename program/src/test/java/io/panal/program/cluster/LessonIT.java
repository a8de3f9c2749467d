package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.machines.model.MachineLimits;
import io.panal.web.lesson.CourseRunner;
import io.panal.web.lesson.CourseRunner.Verdict;
import io.panal.web.lesson.Courses;
import io.panal.web.lesson.LessonCourse;
import io.panal.web.lesson.LessonCourse.Scripts;
import io.panal.web.lesson.LessonCourse.Step;
import io.panal.web.lesson.MachineShell;
import io.panal.web.lesson.Script.Part;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import io.panal.web.play.RegistryMirror;
import io.panal.web.play.SessionLimits;
import io.panal.web.server.LessonMachines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the lab's lessons on real machines: each step's check fails before the solution and passes afterwards,
/// and the commands offered in the step's text and hint succeed.
///
/// Covers the lessons that the web page's tests (`clients/web/page/test/lesson.test.mjs`) do not solve by
/// clicking. The lessons share the same machines, as for a student who keeps the machines between lessons.
class LessonIT {
    /// The lessons to test. For example, `-Dpanal.lessons=what-if` selects a single lesson.
    private static final List<String> LESSONS =
            List.of(System.getProperty("panal.lessons", "managing,challenge,scaling,what-if")
                    .split(","));

    private static final String REMOVE_ALL_SERVICES = "docker service ls -q | xargs -r docker service rm";
    private static final Pattern OFFERED_COMMANDS = Pattern.compile("```\\w*\n([^`]*)```\\{\\{exec (\\w+)}}");
    /// Matches the flags and quotes that a step's solution adds to a command from the lesson's text.
    private static final Pattern SOLUTION_EXTRAS =
            Pattern.compile(" --detach| --quiet| --update-parallelism \\d+| \\|\\| exit|\"");

    @Test
    void eachCheckFailsBeforeItsStepAndPassesAfterwards() throws Exception {
        Path home = Distribution.launcher().getParent();
        Path directory = Scratch.createDirectory("lesson-");
        var allowance = new SessionLimits(5, Duration.ofHours(1), MachineLimits.none(), MachineLimits.none(), 1);
        var playground = new Playground(directory, home, allowance, InstantSource.system());
        var courses = new Courses(List.of(Path.of("..", "examples", "lessons")));
        try (var mirror = new RegistryMirror(directory.resolve("images"), ImageRegistry.CACHE)) {
            playground.attachMirror(mirror);
            PlaySession session = playground.add("lessons");
            try {
                LessonCourse first = courses.course(LESSONS.getFirst()).orElseThrow();
                session.setup().setUp(playground.templates().requireByName(first.template()));
                session.await(_ -> {});
                for (String lesson : LESSONS) {
                    runLesson(courses.course(lesson).orElseThrow(), session);
                    assertThat(session.shell()
                                    .run(session.manager(), REMOVE_ALL_SERVICES)
                                    .status())
                            .isZero();
                }
            } finally {
                playground.close(session);
            }
        }
        Commands.run("rm", "-r", directory.toString()).requireSuccess();
    }

    private static void runLesson(LessonCourse lesson, PlaySession session) throws IOException {
        var tutor = new CourseRunner(lesson, new LessonMachines(session));
        tutor.copyAssets();
        for (int step = 0; step < lesson.steps().size(); step++) {
            Scripts scripts = lesson.steps().get(step).scripts();
            String name = "%s: %s"
                    .formatted(lesson.name(), lesson.steps().get(step).title().inLanguage("en"));
            if (scripts.verify().isPresent()) {
                Verdict before = tutor.verify(step, "en");
                assertThat(before.passed()).as("before " + name).isFalse();
                assertThat(before.message()).as("before " + name).isNotEmpty();
            }
            tutor.solve(step);
            assertThat(tutor.verify(step, "en")).as("after " + name).isEqualTo(new Verdict(true, ""));
            runOffered(lesson.steps().get(step), new LessonMachines(session));
        }
    }

    /// Runs the commands of a step's text and hint, except for the lines that the step's solution has just run.
    private static void runOffered(Step step, MachineShell shell) throws IOException {
        List<String> solved = step.scripts().solution().stream()
                .flatMap(script -> script.parts().stream())
                .flatMap(part ->
                        part instanceof Part.Commands commands ? commands.text().lines() : Stream.empty())
                .map(LessonIT::normalizeCommand)
                .toList();
        Matcher offered = OFFERED_COMMANDS.matcher(step.text().inLanguage("en")
                + step.hint().map(hint -> hint.inLanguage("en")).orElse(""));
        while (offered.find()) {
            String commands = offered.group(1)
                    .lines()
                    .filter(line -> !solved.contains(normalizeCommand(line)))
                    .collect(Collectors.joining("\n"));
            MachineShell.ScriptResult ran = shell.run(offered.group(2), "set -e\n" + commands);
            assertThat(ran.status()).as("%s: %s", commands, ran.output()).isZero();
        }
    }

    private static String normalizeCommand(String command) {
        return SOLUTION_EXTRAS.matcher(command).replaceAll("");
    }
}
