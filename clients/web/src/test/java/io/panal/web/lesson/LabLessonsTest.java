package io.panal.web.lesson;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.web.lesson.Courses.CatalogEntry;
import io.panal.web.lesson.LessonCourse.Step;
import io.panal.web.play.Templates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the lessons in `examples/lessons` are well-formed. The module `program` runs the lessons' checks on
/// real machines.
class LabLessonsTest {
    private static final Pattern CODE = Pattern.compile("```(?s:.*?)```\\{\\{.*?}}|\\{\\{fault.*?}}|\\{\\{mend.*?}}");
    /// Matches fenced code blocks and inline code in Markdown.
    private static final Pattern MARKDOWN_CODE = Pattern.compile("```\\w*\\n((?s:.*?))```|`([^`\\n]+)`");

    private static List<LessonCourse> lessons() throws IOException {
        List<CatalogEntry> all = new Courses(List.of(Path.of("../..", "examples", "lessons"))).all();
        assertThat(all).extracting(CatalogEntry::problem).containsOnly("");
        return all.stream().map(found -> found.course().orElseThrow()).toList();
    }

    @Test
    void lessonsAreListedInOrder() throws IOException {
        assertThat(lessons())
                .extracting(LessonCourse::name)
                .containsExactly("cluster", "services", "managing", "challenge", "scaling", "what-if");
    }

    @Test
    void bothLanguagesRunTheSameCommands() throws IOException {
        for (LessonCourse lesson : lessons()) {
            assertThat(lesson.title().byLanguage()).containsOnlyKeys("en", "es");
            for (Step step : lesson.steps()) {
                assertThat(step.title().byLanguage()).containsOnlyKeys("en", "es");
                assertThat(commands(step.text().byLanguage().getOrDefault("es", "missing")))
                        .as(lesson.name() + ": " + step.title().inLanguage("en"))
                        .isEqualTo(commands(step.text().inLanguage("en")));
            }
        }
    }

    private static List<String> commands(String text) {
        return CODE.matcher(text).results().map(MatchResult::group).toList();
    }

    /// Verifies that history expansion changes no command of a lesson. A student's shell is interactive, and
    /// expands `!` to earlier commands even inside double quotes. `history -p` performs only the expansion, and
    /// runs nothing.
    @Test
    void noCommandIsAlteredByBashHistoryExpansion() throws Exception {
        List<String> commands = lessons().stream()
                .flatMap(lesson -> lesson.steps().stream())
                .flatMap(step -> Stream.concat(Stream.of(step.text()), step.hint().stream()))
                .flatMap(text -> text.byLanguage().values().stream())
                .flatMap(text -> MARKDOWN_CODE.matcher(text).results())
                .map(found -> found.group(found.group(1) == null ? 2 : 1))
                .flatMap(String::lines)
                .toList();
        assertThat(commands).anyMatch(line -> line.contains("Ciao"));
        var line = new ArrayList<>(List.of("bash", "-c", "set -o history -H; history -p -- \"$@\"", "bash"));
        line.addAll(commands);
        var builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().put("HISTFILE", "/dev/null");

        String read = new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(read.lines()).containsExactlyElementsOf(commands);
    }

    @Test
    void everyCheckedStepHasAHintAndASolution() throws IOException {
        for (LessonCourse lesson : lessons()) {
            for (Step step : lesson.steps()) {
                if (step.scripts().verify().isPresent()) {
                    assertThat(step.scripts().solution()).isPresent();
                    assertThat(step.hint().orElseThrow().byLanguage()).containsOnlyKeys("en", "es");
                }
            }
        }
    }

    @Test
    void everyLessonHasATemplateWithFiveMachines(@TempDir Path none) throws IOException {
        Templates templates = new Templates(none);
        for (LessonCourse lesson : lessons()) {
            assertThat(templates.requireByName(lesson.template()).machines()).hasSize(5);
        }
    }
}
