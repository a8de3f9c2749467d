package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the consistency of the project's Markdown documents: links, indexes, translations and referenced tests.
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("!?\\[[^\\]]*\\]\\(([^)\\s]+)(?: \"[^\"]*\")?\\)");
    private static final Pattern EXTERNAL_URL = Pattern.compile("[a-z]+:.*");
    private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))(?:\\.(\\w+))?`");
    private static final Pattern TITLE = Pattern.compile("\\\\\"([^\"\\\\]+)\\\\\" in the manual");
    private static final Path MANUAL = Sources.ROOT.resolve("docs");
    private static final Pattern HEADING = Pattern.compile("#{1,6} +(.*)");

    @Test
    void noLinkIsBroken() {
        List<String> broken = new ArrayList<>();
        for (Path document : Sources.filesEndingWith(".md")) {
            List<String> lines = blankCodeBlocks(Sources.lines(document));
            for (int i = 0; i < lines.size(); i++) {
                Matcher links = LINK.matcher(lines.get(i).replaceAll("`[^`]*`", ""));
                while (links.find()) {
                    if (!isValidLink(document, links.group(1))) {
                        broken.add(Sources.formatLocation(document, i) + " " + links.group(1));
                    }
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theTestsThatTheSecurityPageNamesExist() {
        List<Path> sources = Sources.filesEndingWith(".java");
        String page = String.join("\n", Sources.lines(Sources.ROOT.resolve("docs/reference/security.md")));

        assertThat(TEST.matcher(page).results()).isNotEmpty().allSatisfy(named -> {
            String declared = named.group(2) == null ? "class " + named.group(1) : "void " + named.group(2) + "(";
            assertThat(sources.stream()
                            .filter(source -> source.endsWith(named.group(1) + ".java"))
                            .anyMatch(
                                    source -> Sources.lines(source).stream().anyMatch(line -> line.contains(declared))))
                    .as(named.group())
                    .isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"findings", "docs/decisions"})
    void anIndexListsEveryEntry(String name) {
        Path index = Sources.ROOT.resolve(name).resolve("README.md");
        List<String> listed = LINK.matcher(String.join("\n", Sources.lines(index)))
                .results()
                .map(link -> link.group(1))
                .toList();
        List<String> entries = Sources.filesEndingWith("").stream()
                .filter(file -> file.getParent().equals(index.getParent()) && !file.equals(index))
                .map(file -> file.getFileName().toString())
                .toList();

        assertThat(entries).isNotEmpty();
        assertThat(listed).containsAll(entries);
    }

    /// Verifies that every command on a Spanish page also appears on some English page. Tests run only the English
    /// pages' commands, and a Spanish page's subject may span several English pages.
    @Test
    void aTranslationHasOnlyCommandsOfTheEnglishPages() {
        List<String> english = pages("start|guides|reference").stream()
                .flatMap(page -> commands(page).stream())
                .toList();

        assertThat(pages("es"))
                .isNotEmpty()
                .allSatisfy(page -> assertThat(commands(page))
                        .as(page.toString())
                        .filteredOn(command -> !english.contains(command))
                        .isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"lab.md", "first-application.md"})
    void aFullTranslationHasExactlyTheCommandsOfTheEnglishPage(String name) {
        assertThat(commands(MANUAL.resolve("es", name))).isEqualTo(commands(MANUAL.resolve("start", name)));
    }

    @Test
    void theFirstResponseTakesAtMostEightCommands() {
        assertThat(commands(MANUAL.resolve("start/first-application.md")).subList(0, 8))
                .noneMatch(command -> command.matches(".*[;&|].*"))
                .anyMatch(command -> command.matches("curl .*https://.*"));
    }

    @Test
    void aTestRunsEachPageWithCommandsMarkedSh() {
        String tests = text(Sources.filesEndingWith("IT.java"));

        assertThat(pages("start|guides|concepts|reference"))
                .filteredOn(page -> Sources.lines(page).contains("```sh"))
                .map(page -> '"' + MANUAL.relativize(page).toString() + '"')
                .isNotEmpty()
                .filteredOn(name -> !tests.contains(name))
                .isEmpty();
    }

    @Test
    void expectationsOfTestsAreHiddenFromTheReader() {
        assertThat(pages("start|guides|concepts|reference|es"))
                .flatMap(Sources::lines)
                .filteredOn(line -> line.contains(" # shows "))
                .isEmpty();
    }

    @Test
    void theMenuHasEveryPage() {
        String menu = text(Sources.filesEndingWith("mkdocs.yml"));

        assertThat(pages("start|guides|concepts|reference|internals|es"))
                .map(page -> " " + MANUAL.relativize(page))
                .filteredOn(name -> !menu.contains(name))
                .isEmpty();
    }

    @Test
    void aTitleThatAMessageNamesExists() {
        String manual = text(pages("start|guides|reference"));

        assertThat(TITLE.matcher(text(Sources.filesEndingWith(".java"))).results())
                .map(title -> "# " + title.group(1) + "\n")
                .isNotEmpty()
                .filteredOn(heading -> !manual.contains(heading))
                .isEmpty();
    }

    /// Verifies that the guides' prose has at most 120 columns. Command output and the reference's tables cannot
    /// be wrapped, and are exempt.
    @Test
    void theGuidesHaveAtMost120Columns() {
        assertThat(pages("start|guides|concepts"))
                .flatMap(page -> blankCodeBlocks(Sources.lines(page)))
                .filteredOn(line -> line.length() > 120)
                .isEmpty();
    }

    private static List<Path> pages(String sections) {
        return Sources.filesEndingWith(".md").stream()
                .filter(page -> MANUAL.relativize(page.getParent()).toString().matches(sections))
                .toList();
    }

    private static String text(List<Path> files) {
        return files.stream().flatMap(file -> Sources.lines(file).stream()).collect(Collectors.joining("\n"));
    }

    private static List<String> commands(Path document) {
        List<String> commands = new ArrayList<>();
        boolean isCode = false;
        for (String line : Sources.lines(document)) {
            if (line.startsWith("```")) {
                isCode = line.equals("```sh") || line.equals("```bash");
            } else if (isCode) {
                commands.add(line.replaceFirst(" # .*", "").stripTrailing());
            }
        }
        return commands;
    }

    private static boolean isValidLink(Path document, String link) {
        if (EXTERNAL_URL.matcher(link).matches()) {
            return true;
        }
        int hash = link.indexOf('#');
        String file = hash < 0 ? link : link.substring(0, hash);
        Path target = file.isEmpty() ? document : document.resolveSibling(file).normalize();
        if (!Sources.exists(target)) {
            return false;
        }
        boolean isDocument = target.toString().endsWith(".md");
        return hash < 0 || !isDocument || headings(target).contains(link.substring(hash + 1));
    }

    private static List<String> headings(Path document) {
        return blankCodeBlocks(Sources.lines(document)).stream()
                .map(HEADING::matcher)
                .filter(Matcher::matches)
                .map(heading -> anchor(heading.group(1)))
                .toList();
    }

    /// Returns the URL fragment that common Markdown renderers generate for a heading.
    private static String anchor(String heading) {
        return heading.strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    /// Returns the Markdown lines with each line of a code block replaced by an empty line.
    private static List<String> blankCodeBlocks(List<String> lines) {
        List<String> prose = new ArrayList<>();
        boolean isCode = false;
        for (String line : lines) {
            boolean isFence = line.strip().startsWith("```");
            prose.add(isCode || isFence ? "" : line);
            isCode = isFence != isCode;
        }
        return prose;
    }
}
