package io.panal.api.template;

import io.panal.api.template.TemplatePart.Call;
import io.panal.api.template.TemplatePart.Operand;
import io.panal.api.template.TemplatePart.Pipeline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Builds the syntax tree of a Go template from the lexer's pieces.
final class Parser {
    /// Limits the nesting in a template, to prevent a stack overflow.
    private static final int NESTING_DEPTH_MAX = 100;
    /// The pipeline `.` (the current value), used as the default argument of a `template` action.
    private static final Pipeline DOT = new Pipeline(List.of(), false, List.of(new Call(List.of(new Operand.Dot()))));

    /// The template's literal text and `{{ }}` actions, in source order.
    private final List<Lexer.Piece> pieces;
    /// The sub-templates declared so far with `define` or `block`, by name.
    private final Map<String, List<TemplatePart>> definitions = new LinkedHashMap<>();
    /// The names of the template functions allowed in addition to Go's built-ins.
    private final Set<String> customFunctions;
    /// The index of the next text segment or action to parse.
    private int position;
    /// The current nesting depth of template blocks.
    private int depth;
    /// The action, `end` or `else ...`, that ended the last parsed block; empty at the end of the text.
    private String closedBy = "";

    /// Creates a parser, and splits the template into text and actions.
    ///
    /// @param customFunctions the names of the functions available in addition to Go's built-ins
    Parser(String template, Set<String> customFunctions) {
        this.customFunctions = customFunctions;
        this.pieces = Lexer.splitPieces(template);
    }

    /// Returns the named templates that `define` and `block` actions have declared during parsing.
    Map<String, List<TemplatePart>> definitions() {
        return definitions;
    }

    /// Parses the whole Go template into a syntax tree, and rejects an unmatched `end` or `else`.
    List<TemplatePart> parse() {
        List<TemplatePart> parts = parseBlock();
        if (!closedBy.isEmpty()) {
            throw TemplateFailure.syntaxError("unexpected {{" + closedBy + "}}");
        }
        return parts;
    }

    /// Parses parts up to `end`, `else` or the end of the text, and records the terminator in [#closedBy].
    private List<TemplatePart> parseBlock() {
        var parts = new ArrayList<TemplatePart>();
        while (position < pieces.size()) {
            Lexer.Piece piece = pieces.get(position++);
            if (!piece.action()) {
                parts.add(new TemplatePart.Text(piece.text()));
                continue;
            }
            String word = firstWord(piece.text());
            if (word.equals("end") || word.equals("else")) {
                closedBy = piece.text();
                return parts;
            }
            checkDepth(++depth);
            parseAction(word, piece.text(), parts);
            depth--;
        }
        closedBy = "";
        return parts;
    }

    /// Rejects nesting deeper than 100 levels, so that a template cannot overflow the stack.
    static void checkDepth(int depth) {
        if (depth > NESTING_DEPTH_MAX) {
            throw TemplateFailure.syntaxError("nested more than " + NESTING_DEPTH_MAX + " times");
        }
    }

    /// Returns the leading letters of a template action, which may be a keyword such as `if`.
    private static String firstWord(String action) {
        int end = 0;
        while (end < action.length() && Character.isLetter(action.charAt(end))) {
            end++;
        }
        return action.substring(0, end);
    }

    /// Parses the template action `text`, whose first word is `word`, and appends any resulting syntax node to
    /// `parts`.
    private void parseAction(String word, String text, List<TemplatePart> parts) {
        String rest = text.substring(word.length());
        switch (word) {
            case "if", "with", "range" -> parts.add(parseControlStructure(word, rest));
            case "break" -> parts.add(new TemplatePart.Break());
            case "continue" -> parts.add(new TemplatePart.Continue());
            case "define" -> definitions.put(ActionParser.unquote(rest.strip()), parseBlockUntilEnd("define"));
            case "block" -> {
                TemplatePart.Invoke invoke = parseInvocation(rest);
                definitions.put(invoke.name(), parseBlockUntilEnd("block"));
                parts.add(invoke);
            }
            case "template" -> parts.add(parseInvocation(rest));
            default -> parts.add(new TemplatePart.Output(parsePipeline(text)));
        }
    }

    /// Parses the quoted name and optional argument after the keyword `template` or `block`.
    private TemplatePart.Invoke parseInvocation(String rest) {
        List<String> words = new ArrayList<>(Lexer.tokenize(rest.strip()));
        String name = ActionParser.unquote(words.removeFirst());
        String data = String.join("", words).strip();
        return new TemplatePart.Invoke(name, data.isEmpty() ? DOT : parsePipeline(data));
    }

    /// Parses a template block that must close with `{{end}}`; `keyword` names the block in errors.
    private List<TemplatePart> parseBlockUntilEnd(String keyword) {
        List<TemplatePart> parts = parseBlock();
        if (!closedBy.equals("end")) {
            throw TemplateFailure.syntaxError(
                    closedBy.isEmpty() ? "unexpected EOF" : "unexpected {{else}} in " + keyword);
        }
        closedBy = "";
        return parts;
    }

    /// Parses an `if`, `with` or `range` block, including any `else` branch.
    ///
    /// @param word the keyword
    /// @param rest the action's text after the keyword
    private TemplatePart parseControlStructure(String word, String rest) {
        if (rest.isBlank()) {
            throw TemplateFailure.syntaxError("missing value for " + word);
        }
        Pipeline pipeline = parsePipeline(rest);
        List<TemplatePart> then = parseBlock();
        String closing = closedBy;
        List<TemplatePart> otherwise = List.of();
        if (closing.startsWith("else")) {
            String more = closing.substring(4).strip();
            if (more.isEmpty()) {
                otherwise = parseBlockUntilEnd(word);
            } else {
                String next = firstWord(more);
                checkDepth(++depth);
                otherwise = List.of(parseControlStructure(next, more.substring(next.length())));
                depth--;
            }
        } else if (closing.isEmpty()) {
            throw TemplateFailure.syntaxError("unexpected EOF");
        }
        closedBy = "";
        return switch (word) {
            case "if" -> new TemplatePart.If(pipeline, then, otherwise);
            case "with" -> new TemplatePart.With(pipeline, then, otherwise);
            default -> new TemplatePart.Range(pipeline, then, otherwise);
        };
    }

    /// Parses a whole string as a Go template pipeline, and rejects trailing tokens.
    private Pipeline parsePipeline(String text) {
        var words = new ActionParser(Lexer.tokenize(text.strip()), customFunctions);
        Pipeline pipeline = words.parsePipeline();
        words.expectEnd();
        return pipeline;
    }
}
