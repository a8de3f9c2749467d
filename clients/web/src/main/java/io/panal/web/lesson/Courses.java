package io.panal.web.lesson;

import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Discovers and loads the playground's courses from directories. Courses are reread on each request, so that
/// authors see changes immediately.
///
/// A directory with an `index.json` is a course. Other directories are searched recursively, so a root may be a
/// whole repository. If two courses have the same name, the course in the later root wins.
public final class Courses {
    /// The deepest directory level whose subdirectories are searched for courses.
    private static final int SEARCH_DEPTH_MAX = 4;
    /// The name of the optional file that sets the display order of a directory's courses.
    private static final String ORDER_FILE = "structure.json";
    /// The file extensions of the pictures that may be served from a course's directory.
    private static final Set<String> IMAGE_EXTENSIONS = Set.of("png", "jpg", "jpeg", "gif", "webp", "svg");

    /// The directories that are searched for courses. A later directory wins a name conflict.
    private final List<Path> roots;

    /// Creates a catalog of the courses below `directories`.
    ///
    /// @throws InvalidCourseException if a path is not a directory
    public Courses(List<Path> directories) throws IOException {
        List<Path> real = new ArrayList<>();
        for (Path directory : directories) {
            if (!Files.isDirectory(directory)) {
                throw new InvalidCourseException("%s is not a directory of courses".formatted(directory));
            }
            real.add(directory.toRealPath());
        }
        this.roots = List.copyOf(real);
    }

    /// A discovered course, either parsed or with a parse error.
    ///
    /// @param problem the error message; empty if the course is valid
    public record CatalogEntry(String name, Optional<LessonCourse> course, String problem) {}

    /// Loads all courses, including the invalid courses, in the order of `structure.json` and otherwise by name.
    public List<CatalogEntry> all() throws IOException {
        List<CatalogEntry> all = new ArrayList<>();
        for (Map.Entry<String, CourseFolder> entry : folders().entrySet()) {
            all.add(read(entry.getKey(), entry.getValue()));
        }
        return all;
    }

    /// Parses a course, and returns a catalog entry with either the course or the validation error.
    private static CatalogEntry read(String name, CourseFolder folder) throws IOException {
        try {
            return new CatalogEntry(name, Optional.of(CourseReader.read(folder, name)), "");
        } catch (InvalidCourseException problem) {
            return new CatalogEntry(name, Optional.empty(), String.valueOf(problem.getMessage()));
        }
    }

    /// Loads the course with this name; empty if there is none.
    ///
    /// @throws InvalidCourseException if the course is invalid
    public Optional<LessonCourse> course(String name) throws IOException {
        CourseFolder folder = folders().get(name);
        return folder == null ? Optional.empty() : Optional.of(CourseReader.read(folder, name));
    }

    /// Resolves an image file that a course's text refers to.
    ///
    /// @param relativePath the path relative to the root of all courses, which begins with
    ///     [LessonCourse.Step#folder]
    /// @return the file; empty if missing or not an image
    public Optional<Path> picture(String course, String relativePath) throws IOException {
        CourseFolder folder = folders().get(course);
        String extension =
                relativePath.substring(relativePath.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        if (folder == null || !IMAGE_EXTENSIONS.contains(extension)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new CourseFolder(folder.root(), folder.root()).file(relativePath));
        } catch (InvalidCourseException _) {
            return Optional.empty();
        }
    }

    /// Searches all roots, and returns each course's directory by course name.
    private Map<String, CourseFolder> folders() throws IOException {
        Map<String, CourseFolder> folders = new LinkedHashMap<>();
        for (Path root : roots) {
            findCourses(root, root, folders);
        }
        return folders;
    }

    /// Searches recursively for directories with an `index.json`, and adds each to `folders` by course name.
    private static void findCourses(Path root, Path directory, Map<String, CourseFolder> folders) throws IOException {
        if (Files.isRegularFile(directory.resolve(CourseReader.INDEX))) {
            Path named = directory.equals(root) ? root.getFileName() : root.relativize(directory);
            folders.put(String.valueOf(named).replace('/', '.'), new CourseFolder(root, directory));
        } else if (root.relativize(directory).getNameCount() <= SEARCH_DEPTH_MAX) {
            for (Path subdirectory : orderedSubdirectories(directory)) {
                findCourses(root, subdirectory, folders);
            }
        }
    }

    /// Returns the non-hidden subdirectories: first the entries of `structure.json`, then the rest by name.
    private static List<Path> orderedSubdirectories(Path directory) throws IOException {
        List<Path> ordered = new ArrayList<>();
        Path structure = directory.resolve(ORDER_FILE);
        List<Path> subdirectories = Directories.list(directory).stream()
                .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                .filter(entry -> !entry.getFileName().toString().startsWith("."))
                .sorted()
                .toList();
        if (Files.isRegularFile(structure)) {
            for (String item : readOrderFile(structure)) {
                subdirectories.stream()
                        .filter(entry -> entry.getFileName().toString().equals(item))
                        .forEach(ordered::add);
            }
        }
        subdirectories.stream().filter(entry -> !ordered.contains(entry)).forEach(ordered::add);
        return ordered;
    }

    /// Returns the directory names that a `structure.json` lists; an empty list if the file is not valid JSON.
    private static List<String> readOrderFile(Path structure) throws IOException {
        try {
            List<String> items = new ArrayList<>();
            for (JsonNode item :
                    JsonMapper.shared().readTree(Files.readAllBytes(structure)).path("items")) {
                items.add(
                        item.isString() ? item.stringValue() : item.path("path").asString(""));
            }
            return items;
        } catch (JacksonException _) {
            return List.of();
        }
    }
}
