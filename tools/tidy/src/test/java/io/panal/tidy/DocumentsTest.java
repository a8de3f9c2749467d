package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the consistency of the project's Markdown documents: links, indexes, translations, the tests that they
/// name, and the pages that code names.
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("!?\\[[^\\]]*\\]\\(([^)\\s]+)(?: \"[^\"]*\")?\\)");
    private static final Pattern EXTERNAL_URL = Pattern.compile("[a-z]+:.*");
    private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))(?:[.#](\\w+))?`");
    /// A message's reference to the manual. Without a quoted title before these words, the first group is missing.
    private static final Pattern TITLE = Pattern.compile("(?:\"([^\"\\\\]+)\\\\?\" )?(?:in the|en el) manual\\b");
    /// The path of a document in the source tree, with an optional anchor.
    private static final Pattern SOURCE_PATH = Pattern.compile(
            "(?<![\\w/-])(?:\\.\\./)*((?:(?:docs|design)/(?:\\w+/)?[\\w-]+|\\.github/CONTRIBUTING)\\.md(?:#[\\w-]+)?)");
    /// The path of a page in the installed manual, with an optional anchor.
    private static final Pattern INSTALLED_PATH = Pattern.compile("doc/panal/manual/([\\w/-]+)\\.html(#[\\w-]+|)");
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
    void theTestsThatDocumentsNameExist() {
        List<Path> sources = Sources.filesEndingWith(".java");

        assertThat(TEST.matcher(text(Sources.filesEndingWith(".md"))).results())
                .isNotEmpty()
                .allSatisfy(named -> {
                    String declared =
                            named.group(2) == null ? "class " + named.group(1) : "void " + named.group(2) + "(";
                    assertThat(sources.stream()
                                    .filter(source -> source.endsWith(named.group(1) + ".java"))
                                    .anyMatch(source ->
                                            Sources.lines(source).stream().anyMatch(line -> line.contains(declared))))
                            .as(named.group())
                            .isTrue();
                });
    }

    @Test
    void theIndexOfTheDesignListsEveryPage() {
        Path index = Sources.ROOT.resolve("design/README.md");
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

        assertThat(pages(".*"))
                .map(page -> " " + MANUAL.relativize(page))
                .filteredOn(name -> !menu.contains(name))
                .isEmpty();
    }

    /// Verifies each title that code names. A message must name one, on the same line, so that this test sees it.
    @Test
    void aTitleThatAMessageNamesExists() {
        List<String> titles = pages("start|guides|reference|es").stream()
                .flatMap(page -> headings(page).stream())
                .toList();
        List<Mention> mentions = findInCode(TITLE).stream()
                .filter(mention -> mention.match().group(1) != null || !mention.isComment())
                .toList();

        assertThat(mentions)
                .isNotEmpty()
                .filteredOn(mention -> !titles.contains(mention.match().group(1)))
                .isEmpty();
    }

    /// Verifies the paths in messages, comments and scripts. A line with `Source:` cites another project's file.
    @Test
    void aDocumentThatCodeNamesExists() {
        assertThat(findInCode(SOURCE_PATH))
                .isNotEmpty()
                .filteredOn(mention -> !mention.line().contains("Source:"))
                .filteredOn(mention -> !isValidLink(
                        Sources.ROOT.resolve("README.md"), mention.match().group(1)))
                .isEmpty();
    }

    @Test
    void anInstalledPageThatCodeNamesExists() {
        assertThat(findInCode(INSTALLED_PATH))
                .isNotEmpty()
                .filteredOn(mention -> !isValidLink(
                        MANUAL.resolve("index.md"),
                        mention.match().group(1) + ".md" + mention.match().group(2)))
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

    /// A place where code refers to a document.
    private record Mention(String location, String line, MatchResult match) {
        boolean isComment() {
            return line.strip().matches("(//|/?\\*|#).*");
        }

        @Override
        public String toString() {
            return location + " " + match.group();
        }
    }

    /// Searches all files but the documents: the program, the web page, scripts, tests and examples.
    private static List<Mention> findInCode(Pattern pattern) {
        List<Mention> mentions = new ArrayList<>();
        for (Path file : Sources.codeFiles()) {
            List<String> lines = Sources.lines(file);
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i);
                if (line.contains("manual") || line.contains(".md")) {
                    String location = Sources.formatLocation(file, i);
                    pattern.matcher(line).results().forEach(match -> mentions.add(new Mention(location, line, match)));
                }
            }
        }
        return mentions;
    }

    private static List<Path> pages(String sections) {
        return Sources.filesEndingWith(".md").stream()
                .filter(page -> page.startsWith(MANUAL))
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
        return hash < 0 || !isDocument || anchors(target).contains(link.substring(hash + 1));
    }

    private static List<String> anchors(Path document) {
        return headings(document).stream().map(DocumentsTest::anchor).toList();
    }

    private static List<String> headings(Path document) {
        return blankCodeBlocks(Sources.lines(document)).stream()
                .map(HEADING::matcher)
                .filter(Matcher::matches)
                .map(heading -> heading.group(1))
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
