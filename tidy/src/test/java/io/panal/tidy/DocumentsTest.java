package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The documents hold together.
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("!?\\[[^\\]]*\\]\\(([^)\\s]+)(?: \"[^\"]*\")?\\)");
    private static final Pattern ELSEWHERE = Pattern.compile("[a-z]+:.*");
    private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))(?:\\.(\\w+))?`");
    private static final Pattern HEADING = Pattern.compile("#{1,6} +(.*)");

    @Test
    void everyLinkLeadsSomewhere() {
        List<String> broken = new ArrayList<>();
        for (Path document : Sources.ending(".md")) {
            List<String> lines = prose(Sources.lines(document));
            for (int i = 0; i < lines.size(); i++) {
                Matcher links = LINK.matcher(lines.get(i).replaceAll("`[^`]*`", ""));
                while (links.find()) {
                    if (!leadsSomewhere(document, links.group(1))) {
                        broken.add(Sources.place(document, i) + " " + links.group(1));
                    }
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theTestsThatTheSecurityPageNamesExist() {
        List<Path> sources = Sources.ending(".java");
        String page = String.join("\n", Sources.lines(Sources.ROOT.resolve("docs/security.md")));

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
        List<String> entries = Sources.ending("").stream()
                .filter(file -> file.getParent().equals(index.getParent()) && !file.equals(index))
                .map(file -> file.getFileName().toString())
                .toList();

        assertThat(entries).isNotEmpty();
        assertThat(listed).containsAll(entries);
    }

    /// A page and its translation tell the same commands; what is said beside them is each language's own.
    @Test
    void everyTranslationHasTheSameCommands() {
        List<Path> translated = Sources.ending(".md").stream()
                .filter(document -> document.getParent().endsWith(Path.of("docs", "es")))
                .toList();
        assertThat(translated).isNotEmpty();
        for (Path document : translated) {
            // Some have a name in their own language.
            String name = document.getFileName().toString().replace("reto.md", "challenge.md");
            Path original = document.getParent().getParent().resolve(name);
            assertThat(commands(document)).as(document.toString()).isEqualTo(commands(original));
        }
    }

    private static List<String> commands(Path document) {
        List<String> commands = new ArrayList<>();
        boolean isCode = false;
        for (String line : Sources.lines(document)) {
            if (line.startsWith("```")) {
                isCode = line.equals("```sh");
            } else if (isCode) {
                commands.add(line.replaceFirst(" # .*", "").stripTrailing());
            }
        }
        return commands;
    }

    private static boolean leadsSomewhere(Path document, String link) {
        if (ELSEWHERE.matcher(link).matches()) {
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
        return prose(Sources.lines(document)).stream()
                .map(HEADING::matcher)
                .filter(Matcher::matches)
                .map(heading -> anchor(heading.group(1)))
                .toList();
    }

    /// As the common renderers name a heading.
    private static String anchor(String heading) {
        return heading.strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    /// The same lines with those of code blocks emptied.
    private static List<String> prose(List<String> lines) {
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
