package io.panal.web.lesson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.web.lesson.Courses.CatalogEntry;
import io.panal.web.lesson.LessonCourse.Asset;
import io.panal.web.lesson.LessonCourse.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests loading playground courses, including courses in Killercoda's and Katacoda's formats.
class CoursesTest {
    private static final String PLAIN = """
            {"title": "Plain", "details": {"steps": [{"text": "step.md"}]}, "backend": {"imageid": "ubuntu"}}
            """;

    @TempDir
    private Path root;

    private CourseFiles files() {
        return new CourseFiles(root);
    }

    @Test
    void aKillercodaCourseLoadsUnmodified() throws IOException {
        files().write("pods/index.json", """
                {
                  "title": "First steps",
                  "description": "Make a file, and remove it",
                  "details": {
                    "intro": {"text": "intro.md", "background": "setup.sh", "foreground": "wait.sh"},
                    "steps": [
                      {"title": "Make it", "text": "step1/text.md", "verify": "step1/verify.sh"},
                      {"text": "step2/text.md"}
                    ],
                    "finish": {"text": "finish.md"},
                    "assets": {"host01": [{"file": "*.sh", "target": "/usr/local/bin", "chmod": "+x"}]}
                  },
                  "backend": {"imageid": "ubuntu"},
                  "interface": {"layout": "ide"}
                }
                """)
                .write("pods/intro.md", "Welcome")
                .write("pods/setup.sh", "touch /tmp/set-up");
        files().write("pods/wait.sh", "echo waiting").write("pods/step1/text.md", "`touch a`{{exec}}");
        files().write("pods/step1/verify.sh", "#!/bin/bash\n[ -f a ]").write("pods/step2/text.md", "`rm a`{{exec}}");
        files().write("pods/finish.md", "Bye")
                .write("pods/assets/hello.sh", "echo hello")
                .write("pods/assets/a.txt", "");

        LessonCourse course = files().read("pods");

        assertThat(course.steps())
                .extracting(step -> step.title().inLanguage("en"))
                .containsExactly("First steps", "Make it", "Step 2", "First steps");
        assertThat(course.steps().get(1).text().inLanguage("en")).isEqualTo("`touch a`{{exec}}");
        assertThat(course.steps()).extracting(Step::folder).containsExactly("pods", "pods/step1", "pods/step2", "pods");
        assertThat(course.steps())
                .extracting(step -> step.scripts().verify().isPresent())
                .containsExactly(false, true, false, false);
        assertThat(course.assets()).extracting(Asset::target).containsExactly("/usr/local/bin/hello.sh");
        assertThat(course.template()).isEqualTo("1-machine-without-swarm");
    }

    @Test
    void katacodasScriptKeysAreAccepted() throws IOException {
        files().write("old/index.json", """
                {"title": "Old", "details": {"intro": {"text": "a.md", "courseData": "b.sh", "code": "c.sh"}}}
                """)
                .write("old/a.md", "")
                .write("old/b.sh", "true")
                .write("old/c.sh", "true");

        var scripts = files().read("old").steps().getFirst().scripts();

        assertThat(scripts.background()).isPresent();
        assertThat(scripts.foreground()).isPresent();
    }

    @Test
    void aTranslationIsLoadedFromASiblingFile() throws IOException {
        files().write("plain/index.json", PLAIN.replace("\"title\"", "\"titles\": {\"es\": \"Sencillo\"}, \"title\""))
                .write("plain/step.md", "Hello")
                .write("plain/step.es.md", "Hola")
                .write("plain/step.backup.md", "Old");

        LessonCourse course = files().read("plain");

        assertThat(course.title().inLanguage("es")).isEqualTo("Sencillo");
        assertThat(course.steps().getFirst().text().byLanguage()).containsOnlyKeys("en", "es");
        assertThat(course.steps().getFirst().text().inLanguage("fr")).isEqualTo("Hello");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"title": "A",}                                             | index.json is not JSON
            []                                                          | index.json is not an object
            {"details": {}}                                             | index.json has no title
            {"title": 7}                                                | title is not a text
            {"title": "A", "details": {"steps": [{}]}}                  | details.steps[0] has no text
            {"title": "A", "details": {"steps": [{"text": "b.md"}]}}    | there is no file b.md
            {"title": "A", "details": {"steps": [{"text": "../../secret.md"}]}} | is outside the directory of the courses
            {"title": "A", "details": {"steps": [{"text": "/etc/passwd"}]}} | is outside the directory of the courses
            {"title": "A", "details": {"steps": [{"text": "link.md"}]}} | is outside the directory of the courses
            {"title": "A", "details": {"assets": {"host01": [{"file": "x"}]}}} | there is no assets/x
            {"title": "A", "details": {"assets": {"client": []}}}       | there is no "client"
            {"title": "A", "backend": {"imageid": "kubernetes-kubeadm-1node"}} | it needs "kubernetes-kubeadm-1node"
            """)
    void aBrokenCourseSaysWhatIsWrong(String index, String message, @TempDir Path outside) throws IOException {
        Path secret = Files.writeString(outside.resolve("secret.md"), "secret");
        Path courses = Files.createDirectories(outside.resolve("courses"));
        new CourseFiles(courses).write("broken/index.json", index).write("whole/index.json", PLAIN);
        new CourseFiles(courses).write("whole/step.md", "");
        Files.createSymbolicLink(courses.resolve("broken/link.md"), secret);

        List<CatalogEntry> found = new Courses(List.of(courses)).all();

        assertThat(found).extracting(CatalogEntry::name).containsExactly("broken", "whole");
        assertThat(found.getFirst().problem()).contains(message);
        assertThat(found.getLast().problem()).isEmpty();
    }

    @Test
    void aRepositoryOfCoursesIsSearchedAndKeepsItsOrder() throws IOException {
        for (String course : List.of("a", "b", "group/c")) {
            files().write(course + "/index.json", PLAIN).write(course + "/step.md", "");
        }
        files().write("structure.json", "{\"items\": [{\"path\": \"group\"}, \"b\"]}");

        assertThat(new Courses(List.of(root)).all())
                .extracting(CatalogEntry::name)
                .containsExactly("group.c", "b", "a");
    }

    @Test
    void onlyImagesBelowTheCourseDirectoryAreServed() throws IOException {
        files().write("a/index.json", PLAIN)
                .write("a/step.md", "")
                .write("assets/logo.png", "")
                .write("a/x.sh", "");
        Courses courses = new Courses(List.of(root));

        assertThat(courses.picture("a", "assets/logo.png")).isPresent();
        assertThat(courses.picture("a", "a/x.sh")).isEmpty();
        assertThat(courses.picture("a", "../logo.png")).isEmpty();
        assertThat(courses.picture("b", "assets/logo.png")).isEmpty();
    }

    @Test
    void aMissingDirectoryIsReported() {
        assertThatThrownBy(() -> new Courses(List.of(root.resolve("none"))))
                .isInstanceOf(InvalidCourseException.class)
                .hasMessageContaining("is not a directory of courses");
    }
}
