package io.panal.web.lesson;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Writes the files of playground courses below a test directory, and loads the courses.
record CourseFiles(Path root) {
    CourseFiles write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.resolveSibling("."));
        Files.writeString(file, text);
        return this;
    }

    LessonCourse read(String name) throws IOException {
        return new Courses(List.of(root)).course(name).orElseThrow();
    }
}
