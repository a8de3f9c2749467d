package io.panal.web.lesson;

import io.panal.api.text.Utf8;
import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the files of one course, and rejects path traversal out of the courses' root through `..` or symlinks.
///
/// @param root the real path of the directory of all courses
/// @param folder the course's directory within `root`
record CourseFolder(Path root, Path folder) {
    /// The maximum size of a course's text or script file.
    private static final long TEXT_BYTES_MAX = 1 << 20;
    /// Matches the language code in a translation's file name, such as `es` or `pt-BR`.
    private static final Pattern LANGUAGE_TAG = Pattern.compile("[a-z]{2,3}(-[A-Za-z]{2,4})?");

    /// Resolves the name of an existing regular file.
    ///
    /// @param name the path relative to the course's directory
    /// @throws InvalidCourseException if the file is missing or outside the root
    Path file(String name) throws IOException {
        try {
            Path file = folder.resolve(name);
            if (!Files.isRegularFile(file)) {
                throw new InvalidCourseException("there is no file " + name);
            }
            if (!file.toRealPath().startsWith(root)) {
                throw new InvalidCourseException(name + " is outside the directory of the courses");
            }
            return file;
        } catch (InvalidPathException invalid) {
            throw new InvalidCourseException(
                    "\"%s\" is not a valid file name: %s".formatted(name, invalid.getReason()));
        }
    }

    /// Reads a course's UTF-8 file of at most 1 MiB, by a path relative to the course's directory.
    String readText(String name) throws IOException {
        Path file = file(name);
        if (Files.size(file) > TEXT_BYTES_MAX) {
            throw new InvalidCourseException("%s is longer than %d bytes".formatted(name, TEXT_BYTES_MAX));
        }
        return Utf8.decode(Files.readAllBytes(file), name, InvalidCourseException::new);
    }

    /// Reads a text file and the translations in the same directory, such as `text.es.md` for `text.md`.
    LocalizedText readLocalized(String name) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        texts.put(LocalizedText.DEFAULT_LANGUAGE, readText(name));
        Path file = file(name);
        String fileName = file.getFileName().toString();
        int dot = fileName.lastIndexOf('.') < 0 ? fileName.length() : fileName.lastIndexOf('.');
        String before = fileName.substring(0, dot) + ".";
        String after = fileName.substring(dot);
        String folderOfName = name.substring(0, name.length() - fileName.length());
        for (Path sibling : Directories.list(file.resolveSibling("."))) {
            String other = sibling.getFileName().toString();
            if (other.startsWith(before) && other.endsWith(after) && other.length() > fileName.length()) {
                String language = other.substring(before.length(), other.length() - after.length());
                if (LANGUAGE_TAG.matcher(language).matches()) {
                    texts.put(language, readText(folderOfName + other));
                }
            }
        }
        return new LocalizedText(texts);
    }

    /// Returns a file's directory, relative to the root of all courses; an empty string for the root.
    String directoryOf(String name) throws IOException {
        return root.relativize(file(name).toRealPath().resolveSibling("").normalize())
                .toString();
    }

    /// Finds the files in the course's `assets` directory that match a glob such as `*.yaml` or `app/**`.
    ///
    /// @return the files, by path relative to `assets`; empty if none match
    Map<String, Path> assets(String pattern) throws IOException {
        Path assets = folder.resolve("assets");
        Map<String, Path> found = new TreeMap<>();
        if (!Files.isDirectory(assets)) {
            return found;
        }
        var matcher = FileSystems.getDefault().getPathMatcher("glob:" + pattern);
        List<Path> all;
        try (Stream<Path> files = Files.walk(assets)) {
            all = files.filter(Files::isRegularFile).toList();
        }
        for (Path candidate : all) {
            Path name = assets.relativize(candidate);
            if (matcher.matches(name)) {
                found.put(name.toString(), file("assets/" + name));
            }
        }
        return found;
    }
}
