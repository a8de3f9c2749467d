package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Enforces the coding rules that can be checked only in source text, not in bytecode.
class SourcesTest {
    private static final Pattern UNFINISHED = Pattern.compile("\\b([T]ODO|[F]IXME|X[X]X)\\b(?!.*#\\d+)");
    private static final Pattern PAUSE = Pattern.compile("\\bThread\\.sl[e]ep\\(");
    private static final Pattern LOOP = Pattern.compile("^\\s*(\\} )?(while|for|do)\\b.*");
    /// Matches an empty catch block, also across lines, because the formatter puts the closing brace on a separate
    /// line. A block with an explanatory comment does not match.
    private static final Pattern EMPTY_CATCH = Pattern.compile("catch \\([^)]*\\) \\{\\s*\\}");
    private static final Pattern SKIPPED = Pattern.compile("@[D]isabled\\b");
    private static final Pattern ASSUMPTION = Pattern.compile("\\bassum[e](True|False|That)\\([^;]*;");
    private static final Pattern THROWS = Pattern.compile("/// @throws (?:\\w+\\.)*(\\w+)");
    private static final Pattern OWN_AS_NAME = Pattern.compile("\\b(own|OWN)\\b");
    private static final Pattern STORY_NAME = Pattern.compile("(?<![.:])\\b(said|told|asked|shown|given|each)\\b");
    private static final Pattern TAG_WITHOUT_SUMMARY = Pattern.compile("(?m)^(?! *///).*\\n */// @");
    private static final Pattern FILTER_AS_IF = Pattern.compile("\\.(filter|takeWhile|dropWhile)\\(\\s*_\\s*->");

    /// Matches Java text blocks, string literals, character literals and comments.
    private static final Pattern LITERAL_OR_COMMENT =
            Pattern.compile("(?s)\"{3}.*?(?<!\\\\)\"{3}|\"(?:[^\"\\\\]++|\\\\.)*+\"|'\\\\?.'|//[^\\n]*|/\\*.*?\\*/");

    private static final int LOOP_LOOKBACK_LINES = 10;
    private static final Pattern CLASS = Pattern.compile("\\bio\\.panal(\\.[a-z]\\w*)+\\.[A-Z]\\w*");
    /// Matches the names of classes that the build generates from BuildKit's and containerd's protocol
    /// definitions.
    private static final Pattern GENERATED = Pattern.compile("io\\.panal\\.(buildkit|containerd)\\..*");

    @Test
    void everyPackageDocumentsItsInvariant() {
        List<String> silent = new ArrayList<>();
        for (Path source : Sources.filesEndingWith(".java")) {
            if (source.toString().contains("/src/main/java/")) {
                Path description = source.resolveSibling("package-info.java");
                if (!Sources.exists(description)
                        || Sources.lines(description).stream()
                                .noneMatch(line -> line.startsWith("/// **Invariant:**"))) {
                    silent.add(Sources.ROOT.relativize(source.getParent()).toString());
                }
            }
        }
        assertThat(silent).isEmpty();
    }

    @Test
    void nothingUnfinishedIsLeftWithoutAnIssue() {
        assertThat(linesWith(UNFINISHED, "")).isEmpty();
    }

    @Test
    void noTestDependsOnTheOneBefore() {
        assertThat(linesWith(Pattern.compile("^ *@Test(Method|Class)Order"), "/src/test/java/"))
                .isEmpty();
    }

    @Test
    void noFailureIsSwallowed() {
        assertThat(EMPTY_CATCH.matcher("} catch (IOException _) {\n        }\n").find())
                .isTrue();
        List<String> swallowed = new ArrayList<>();
        for (Path source : Sources.filesEndingWith(".java")) {
            String text = String.join("\n", Sources.lines(source));
            EMPTY_CATCH
                    .matcher(text)
                    .results()
                    .map(found -> text.substring(0, found.start()).lines().count())
                    .forEach(line -> swallowed.add(Sources.ROOT.relativize(source) + ":" + line));
        }
        assertThat(swallowed).isEmpty();
    }

    /// Verifies that every fully qualified Panal class name in sources, scripts and documents exists. The compiler
    /// does not check main classes in scripts, or classes that tests load by name.
    @Test
    void everyClassNamedInAStringOrScriptExists() {
        Set<String> classes = Sources.filesEndingWith(".java").stream()
                .map(source -> source.toString().replaceFirst(".*/java/", "").replaceFirst("\\.java$", ""))
                .map(path -> path.replace('/', '.'))
                .collect(Collectors.toSet());
        List<String> unknown = new ArrayList<>();
        for (String end : List.of(".java", ".sh", ".py", ".md", ".xml")) {
            for (Path source : Sources.filesEndingWith(end)) {
                List<String> lines = Sources.lines(source);
                for (int i = 0; i < lines.size(); i++) {
                    String place = Sources.formatLocation(source, i);
                    CLASS.matcher(lines.get(i))
                            .results()
                            .map(MatchResult::group)
                            .filter(named -> !classes.contains(named) && !named.endsWith(".NAME"))
                            .filter(named -> !GENERATED.matcher(named).matches())
                            .forEach(named -> unknown.add(place + " " + named));
                }
            }
        }
        assertThat(classes).contains(SourcesTest.class.getName());
        assertThat(unknown).isEmpty();
    }

    /// Verifies that every throws tag in a doc comment names an existing exception class. Error Prone's
    /// InvalidThrows ignores unresolvable names.
    @Test
    void everyExceptionInAThrowsTagExists() {
        Set<String> known = Code.MAIN.stream()
                .flatMap(type -> Stream.concat(
                        Stream.of(type),
                        type.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass)))
                .filter(type -> type.isAssignableTo(Throwable.class))
                .map(JavaClass::getSimpleName)
                .collect(Collectors.toSet());
        List<String> tags = linesWith(THROWS, "/src/main/java/");

        assertThat(tags).isNotEmpty();
        assertThat(tags)
                .filteredOn(line -> THROWS.matcher(line).results().noneMatch(tag -> known.contains(tag.group(1))))
                .isEmpty();
    }

    @Test
    void aTestIsSkippedOnlyWhereTheKernelOrTheHostCannotRunIt() {
        assertThat(linesWith(SKIPPED, "/src/test/java/")).isEmpty();
        assertThat(Sources.filesEndingWith(".java").stream()
                        .flatMap(source -> ASSUMPTION
                                .matcher(String.join("\n", Sources.lines(source)))
                                .results())
                        .map(assumption -> assumption.group()))
                .as("the reason begins with \"this kernel\" or \"this host\"")
                .allMatch(assumption -> assumption.contains("\"this kernel") || assumption.contains("\"this host"));
    }

    /// Verifies that tests sleep only inside a polling loop. A sleep without a condition only guesses how long an
    /// operation takes.
    @Test
    void testsSleepOnlyInPollingLoops() {
        List<String> guesses = new ArrayList<>();
        for (Path source : Sources.filesEndingWith(".java")) {
            List<String> lines = Sources.lines(source);
            for (int i = 0; i < lines.size() && source.toString().contains("/src/test/java/"); i++) {
                boolean isPolling = lines.subList(Math.max(0, i - LOOP_LOOKBACK_LINES), i).stream()
                        .anyMatch(line -> LOOP.matcher(line).matches());
                if (PAUSE.matcher(lines.get(i)).find() && !isPolling) {
                    guesses.add(Sources.formatLocation(source, i));
                }
            }
        }
        assertThat(guesses).isEmpty();
    }

    @Test
    void nothingIsCalledOwn() {
        String sample = """
                // its own name
                say("its \\"own\\" name", owner, ownName);
                find('"', own -> true, "");
                get("http://host", own());
                """;
        assertThat(codeLinesWith(OWN_AS_NAME, sample)).containsExactly(2, 3);
        assertThat(codeWith(OWN_AS_NAME)).as("name each thing for what it is").isEmpty();
    }

    @Test
    void aVariableIsNamedForTheThingThatItHolds() {
        assertThat(codeWith(STORY_NAME).stream().map(place -> place.replaceAll(".*/|:.*", "")))
                .as("only these records have such a component, whose name is stored")
                .containsOnly("ContainerState.java", "LocalNetwork.java", "EndpointSettings.java");
    }

    @Test
    void aDocCommentBeginsWithASummary() {
        assertThat("}\n    /// @return the name").containsPattern(TAG_WITHOUT_SUMMARY);
        assertThat(Sources.filesEndingWith(".java"))
                .filteredOn(source -> TAG_WITHOUT_SUMMARY
                        .matcher(String.join("\n", Sources.lines(source)))
                        .find())
                .isEmpty();
    }

    @Test
    void noFilterIgnoresItsArgument() {
        String sample = """
                port.filter(number -> number > 0).map(_ -> name);
                port.filter(_ -> isOpen);
                port.filter(
                        _ -> isOpen);
                """;
        assertThat(codeLinesWith(FILTER_AS_IF, sample)).containsExactly(1, 2);
        assertThat(codeWith(FILTER_AS_IF)).as("write `if` or `?:`").isEmpty();
    }

    private static List<String> codeWith(Pattern pattern) {
        return Sources.filesEndingWith(".java").stream()
                .flatMap(source -> codeLinesWith(pattern, String.join("\n", Sources.lines(source))).stream()
                        .map(index -> Sources.formatLocation(source, index)))
                .toList();
    }

    /// Returns the zero-based indexes of the lines on which a match of the pattern begins, ignoring comments and
    /// literals.
    private static List<Integer> codeLinesWith(Pattern pattern, String text) {
        String code = LITERAL_OR_COMMENT
                .matcher(text)
                .replaceAll(prose -> prose.group().replaceAll("[^\\n]+", " "));
        return pattern.matcher(code)
                .results()
                .map(found -> (int) code.substring(0, found.start() + 1).lines().count() - 1)
                .toList();
    }

    private static List<String> linesWith(Pattern pattern, String where) {
        List<String> found = new ArrayList<>();
        for (Path source : Sources.filesEndingWith(".java")) {
            List<String> lines = Sources.lines(source);
            for (int i = 0; i < lines.size(); i++) {
                if (source.toString().contains(where)
                        && pattern.matcher(lines.get(i)).find()) {
                    found.add(Sources.formatLocation(source, i) + " "
                            + lines.get(i).strip());
                }
            }
        }
        return found;
    }
}
