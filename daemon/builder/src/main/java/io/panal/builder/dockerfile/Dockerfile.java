package io.panal.builder.dockerfile;

import io.panal.api.text.Suggestions;
import io.panal.api.text.Utf8;
import io.panal.builder.dockerfile.Instruction.Document;
import io.panal.builder.dockerfile.Instruction.Location;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Parses a Dockerfile into instructions. Not thread-safe.
///
/// Source: the Dockerfile reference (docker/dockerfile 1.x). The error messages match Docker 28.5.
final class Dockerfile {
    private static final Set<String> KEYWORDS = Set.of(
            "ADD",
            "ARG",
            "CMD",
            "COPY",
            "ENTRYPOINT",
            "ENV",
            "EXPOSE",
            "FROM",
            "HEALTHCHECK",
            "LABEL",
            "MAINTAINER",
            "ONBUILD",
            "RUN",
            "SHELL",
            "STOPSIGNAL",
            "USER",
            "VOLUME",
            "WORKDIR");
    /// The instructions whose arguments may be a JSON array.
    private static final Set<String> JSON_FORM_KEYWORDS =
            Set.of("ADD", "CMD", "COPY", "ENTRYPOINT", "HEALTHCHECK", "RUN", "SHELL", "VOLUME");
    /// Matches the instructions that may have here-documents: `RUN`, `COPY` and `ADD`.
    private static final Pattern HEREDOC_INSTRUCTION =
            Pattern.compile("(ONBUILD\\s+)?(RUN|COPY|ADD)\\s.*", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private final List<String> lines;
    private final Directives directives;
    private final List<Instruction> instructions = new ArrayList<>();
    /// The 1-based first lines of instructions that continue after an empty line, for a lint warning.
    private final List<Integer> emptyContinuationLines = new ArrayList<>();
    /// Limits the memory that parsing and expanding an untrusted Dockerfile may use.
    private final TextBudget budget;
    /// The 0-based index of the next line to parse.
    private int lineIndex;

    private Dockerfile(List<String> lines, Directives directives, TextBudget budget) {
        this.budget = budget;
        this.lines = lines;
        this.directives = directives;
    }

    /// A parsed Dockerfile.
    ///
    /// @param emptyContinuationLines the 1-based lines of instructions that continue after an empty line
    record ParseResult(Directives directives, List<Instruction> instructions, List<Integer> emptyContinuationLines) {}

    static List<Instruction> parse(String text) throws BuildException {
        return read(text).instructions();
    }

    /// Parses a Dockerfile into instructions, parser directives and the line numbers for lint warnings.
    static ParseResult read(String text) throws BuildException {
        var budget = new TextBudget();
        budget.spend(text.chars().filter(character -> character == '\n').count(), text.length());
        if (text.lines().findFirst().orElse("").indexOf(0) >= 0) {
            throw new BuildException("Dockerfile, line 1: " + Utf8.ADVICE);
        }
        List<String> lines = List.of(text.replaceFirst("^\ufeff", "").split("\r?\n", -1));
        Dockerfile file = new Dockerfile(lines, Directives.of(lines), budget);
        while (file.lineIndex < lines.size()) {
            file.parseNextInstruction();
        }
        return new ParseResult(
                file.directives, List.copyOf(file.instructions), List.copyOf(file.emptyContinuationLines));
    }

    private static boolean isComment(String line) {
        return line.stripLeading().startsWith("#");
    }

    private void parseNextInstruction() throws BuildException {
        int first = lineIndex + 1;
        StringBuilder open = new StringBuilder();
        boolean goesOn = true;
        boolean gap = false;
        while (goesOn && lineIndex < lines.size()) {
            String line = lines.get(lineIndex++);
            if (isComment(line)) {
                goesOn = !open.isEmpty();
                continue;
            }
            if (line.isBlank() && !open.isEmpty()) {
                gap = true;
                continue;
            }
            String end = line.stripTrailing();
            goesOn = !end.isEmpty() && end.charAt(end.length() - 1) == directives.escape();
            line = goesOn ? end.substring(0, end.length() - 1) : line;
            open.append(open.isEmpty() ? line.stripLeading() : line);
        }
        if (gap) {
            emptyContinuationLines.add(first);
        }
        String text = open.toString().strip();
        if (!text.isEmpty()) {
            List<Document> documents = readHereDocuments(text, first);
            instructions.add(
                    parseInstruction(new Location(first, lineIndex, directives.escape()), text, documents, budget));
        }
    }

    /// Consumes the here-documents that follow the instruction `text`.
    ///
    /// @param first the instruction's line number, for errors
    private List<Document> readHereDocuments(String text, int first) throws BuildException {
        List<Document> documents = new ArrayList<>();
        if (!HEREDOC_INSTRUCTION.matcher(text).matches()) {
            return documents;
        }
        for (HereDocuments.Marker named : HereDocuments.of(text)) {
            StringBuilder content = new StringBuilder();
            while (lineIndex < lines.size() && !named.isTerminator(lines.get(lineIndex))) {
                content.append(lines.get(lineIndex++)).append('\n');
            }
            if (lineIndex == lines.size()) {
                throw new BuildException("dockerfile parse error on line %d: unterminated heredoc".formatted(first))
                        .at(new Location(first, first, directives.escape()));
            }
            lineIndex++;
            documents.add(named.toDocument(content.toString()));
        }
        return documents;
    }

    /// Parses a single instruction that does not come from a Dockerfile, and so has no line number.
    static Instruction parseInstruction(String text) throws BuildException {
        return parseInstruction(text, new TextBudget());
    }

    /// Parses a single instruction from outside a Dockerfile.
    ///
    /// @param budget the memory limit for parsed text, shared by several instructions
    static Instruction parseInstruction(String text, TextBudget budget) throws BuildException {
        return parseInstruction(Location.NONE, text, List.of(), budget);
    }

    /// Parses and validates the keyword, flags and arguments of an instruction.
    ///
    /// @param text the instruction, joined into one line
    static Instruction parseInstruction(Location place, String text, List<Document> documents, TextBudget budget)
            throws BuildException {
        budget.spend(4, text.length());
        String[] parts = text.split("\\s+", 2);
        String word = parts[0].toUpperCase(Locale.ROOT);
        String operands = parts.length == 2 ? parts[1].strip() : "";
        Instruction bare = new Instruction(place, text, word, Map.of(), operands, Optional.empty(), documents, budget);
        if (!KEYWORDS.contains(word)) {
            throw bare.parseError("unknown instruction: " + parts[0] + Suggestions.of(word, KEYWORDS));
        }
        try {
            Flags flags = Flags.of(word, bare.rest(), place.escape());
            Optional<List<String>> list =
                    JSON_FORM_KEYWORDS.contains(word) ? parseJsonArray(flags.rest()) : Optional.empty();
            budget.spend(list.map(List::size).orElse(0), 0);
            Instruction read =
                    new Instruction(place, text, word, flags.values(), flags.rest(), list, documents, budget);
            ArgumentCounts.check(read);
            return read;
        } catch (BuildException wrong) {
            throw wrong.firstLine() > 0 ? wrong : bare.parseError(String.valueOf(wrong.getMessage()));
        }
    }

    /// Parses an instruction's arguments in exec form; empty if the text is not a JSON array.
    private static Optional<List<String>> parseJsonArray(String rest) throws BuildException {
        if (!rest.startsWith("[")) {
            return Optional.empty();
        }
        JsonNode tree;
        try {
            tree = JsonMapper.shared().readTree(rest);
        } catch (JacksonException plainText) {
            return Optional.empty();
        }
        if (!tree.isArray()) {
            return Optional.empty();
        }
        if (!tree.valueStream().allMatch(JsonNode::isString)) {
            throw new BuildException("when using JSON array syntax, arrays must be comprised of strings only");
        }
        return Optional.of(tree.valueStream().map(JsonNode::asString).toList());
    }
}
