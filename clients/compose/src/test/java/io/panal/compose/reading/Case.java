package io.panal.compose.reading;

import io.panal.compose.tree.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A golden test case for the compose parser, loaded from a file in `resources/reading`. The file begins with a
/// description and optionally a line `$ ARGUMENTS`; then each section begins with `== NAME`.
///
/// The sections `read`, `remarks` and `refused` contain the expected result. All other sections are files below
/// `/project`. A case without file sections uses the file of the same name in the folder `cases`.
record Case(
        String name,
        List<String> arguments,
        SequencedMap<String, String> files,
        SequencedMap<String, String> expected) {
    private static final Path SHARED_CASES_DIRECTORY = Path.of("src", "test", "resources", "cases");
    private static final List<String> RESULT_SECTIONS = List.of("remarks", "read", "refused");

    static Stream<Case> all() {
        Path folder = Path.of("src", "test", "resources", "reading");
        try (Stream<Path> files = java.nio.file.Files.list(folder)) {
            return files.sorted().map(Case::of).toList().stream();
        } catch (IOException exception) {
            throw new UncheckedIOException(exception);
        }
    }

    private static Case of(Path path) {
        SequencedMap<String, String> files = new LinkedHashMap<>();
        SequencedMap<String, String> expected = new LinkedHashMap<>();
        try {
            String[] parts = java.nio.file.Files.readString(path).split("(?m)^== ", -1);
            for (String part : List.of(parts).subList(1, parts.length)) {
                String section = part.substring(0, part.indexOf('\n'));
                (RESULT_SECTIONS.contains(section) ? expected : files)
                        .put(section, part.substring(part.indexOf('\n') + 1));
            }
            List<String> arguments = parts[0].lines()
                    .filter(line -> line.startsWith("$ "))
                    .flatMap(line -> Stream.of(line.substring(2).split(" ", -1)))
                    .toList();
            return new Case(path.getFileName().toString().replace(".txt", ""), arguments, files, expected);
        } catch (IOException exception) {
            throw new UncheckedIOException(exception);
        }
    }

    /// Runs the compose parser on this case, and returns the actual result in the same sections as `expected`.
    Map<String, String> outcome() {
        return switch (Projects.read(request(), (path, _) -> read(path))) {
            case ReadResult.Read(var project, var _, List<Problem> remarks, var _) ->
                remarks.isEmpty()
                        ? Map.of("read", YamlText.of(project))
                        : Map.of("remarks", lines(remarks), "read", YamlText.of(project));
            case ReadResult.Refused(List<Problem> problems) -> Map.of("refused", lines(problems));
        };
    }

    /// Runs the compose parser on this case, and returns its errors or its warnings.
    List<Problem> messages() {
        return switch (Projects.read(request(), (path, _) -> read(path))) {
            case ReadResult.Read read -> read.remarks();
            case ReadResult.Refused refused -> refused.problems();
        };
    }

    private static String lines(List<Problem> problems) {
        return problems.stream().map(problem -> problem + "\n").collect(Collectors.joining());
    }

    private Request request() {
        SequencedMap<String, String> environment = new TreeMap<>(Map.of("HOME", "/root"));
        arguments.stream()
                .filter(argument -> argument.contains("="))
                .forEach(argument -> environment.put(
                        argument.substring(0, argument.indexOf('=')), argument.substring(argument.indexOf('=') + 1)));
        List<String> named = optionValues("-f");
        boolean usesDefaultFiles = arguments.contains("--directory");
        return new Request(
                optionValues("--directory").stream().findFirst().orElse("/project"),
                named.isEmpty() && !usesDefaultFiles ? List.of(firstFileName()) : named,
                optionValues("--env-file"),
                optionValues("--profile"),
                optionValues("-p").isEmpty()
                        ? Optional.of("shop")
                        : optionValues("-p").stream()
                                .filter(name -> !name.equals("none"))
                                .findFirst(),
                environment);
    }

    private String firstFileName() {
        return files.isEmpty() ? name + ".yml" : files.firstEntry().getKey();
    }

    private List<String> optionValues(String option) {
        return Stream.iterate(0, i -> i < arguments.size() - 1, i -> i + 1)
                .filter(i -> arguments.get(i).equals(option))
                .map(i -> arguments.get(i + 1))
                .toList();
    }

    private FileSource.Result read(String path) {
        if (files.keySet().stream().anyMatch(file -> ("/project/" + file).startsWith(path + "/"))) {
            return new FileSource.Result.Unreadable("is a directory");
        }
        Optional<byte[]> bytes = files.isEmpty()
                ? readSharedFile(path)
                : Optional.ofNullable(files.get(path.replaceFirst("^/project/", "")))
                        .map(text -> text.getBytes(StandardCharsets.UTF_8));
        return bytes.<FileSource.Result>map(FileSource.Result.Content::new).orElseGet(FileSource.Result.Missing::new);
    }

    private static Optional<byte[]> readSharedFile(String path) {
        Path file = SHARED_CASES_DIRECTORY.resolve(path.replaceFirst("^/project/", ""));
        try {
            return java.nio.file.Files.isRegularFile(file)
                    ? Optional.of(java.nio.file.Files.readAllBytes(file))
                    : Optional.empty();
        } catch (IOException exception) {
            throw new UncheckedIOException(exception);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
