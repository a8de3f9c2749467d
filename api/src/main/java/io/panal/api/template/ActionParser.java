package io.panal.api.template;

import io.panal.api.template.TemplatePart.Call;
import io.panal.api.template.TemplatePart.Operand;
import io.panal.api.template.TemplatePart.Pipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Parses the tokens of a Go template action (the content of `{{ }}`) into a pipeline.
final class ActionParser {
    /// The tokens of the Go template action being parsed.
    private final List<String> tokens;
    /// The names of the template functions allowed in addition to Go's built-ins.
    private final Set<String> customFunctions;
    /// The index of the next token to parse.
    private int position;
    /// The current nesting depth of parentheses.
    private int depth;

    /// Creates a parser for the tokens of a single action.
    ///
    /// @param customFunctions the names of the functions available in addition to Go's built-ins
    ActionParser(List<String> tokens, Set<String> customFunctions) {
        this.customFunctions = customFunctions;
        this.tokens = tokens;
    }

    /// Throws a syntax error if any tokens remain unparsed.
    void expectEnd() {
        if (position < tokens.size()) {
            throw TemplateFailure.syntaxError("unexpected \"" + tokens.get(position) + "\" in command");
        }
    }

    /// Parses a Go template pipeline, with an optional leading assignment such as `$x :=`.
    Pipeline parsePipeline() {
        var variables = new ArrayList<String>();
        int start = position;
        boolean declares = false;
        boolean assigns = false;
        while (peek().startsWith("$")) {
            variables.add(take());
            skipBlank();
            String next = peek();
            if (next.equals(":=") || next.equals("=")) {
                declares = next.equals(":=");
                assigns = true;
                position++;
                break;
            }
            if (!next.equals(",")) {
                break;
            }
            position++;
            skipBlank();
        }
        if (!assigns) {
            variables.clear();
            position = start;
        }
        return new Pipeline(List.copyOf(variables), declares, parseCalls());
    }

    /// Parses the pipe-separated commands of a Go template pipeline.
    private List<Call> parseCalls() {
        var calls = new ArrayList<Call>();
        while (true) {
            var operands = new ArrayList<Operand>();
            skipBlank();
            while (position < tokens.size() && !peek().equals("|") && !peek().equals(")")) {
                operands.add(parseOperand());
                skipBlank();
            }
            if (operands.isEmpty()) {
                throw TemplateFailure.syntaxError("missing value for command");
            }
            calls.add(new Call(List.copyOf(operands)));
            if (!peek().equals("|")) {
                return List.copyOf(calls);
            }
            position++;
        }
    }

    /// Parses the next literal, field, variable, function name or parenthesized pipeline.
    private Operand parseOperand() {
        String word = take();
        char first = word.charAt(0);
        if (first == '(') {
            Parser.checkDepth(++depth);
            Pipeline inside = parsePipeline();
            depth--;
            if (!peek().equals(")")) {
                throw TemplateFailure.syntaxError("unclosed left paren");
            }
            position++;
            return new Operand.Nested(inside, parseFieldChain());
        }
        if (first == '.') {
            if (word.length() == 1) {
                return new Operand.Dot();
            }
            position--;
            return new Operand.Field(parseFieldChain());
        }
        if (first == '$') {
            return new Operand.Variable(word, parseFieldChain());
        }
        return parseLiteralOrFunction(word, first);
    }

    /// Parses a token as a constant or a defined function's name; `first` is the token's first character.
    private Operand parseLiteralOrFunction(String word, char first) {
        if (first == '"' || first == '`' || first == '\'') {
            return first == '\''
                    ? new Operand.Literal((long) unquote(word).codePointAt(0))
                    : new Operand.Literal(unquote(word));
        }
        if (Character.isDigit(first) || first == '-' || first == '+') {
            return new Operand.Literal(parseNumber(word));
        }
        return switch (word) {
            case "true" -> new Operand.Literal(true);
            case "false" -> new Operand.Literal(false);
            case "nil" -> new Operand.Literal(null);
            default -> {
                if (!Functions.isBuiltIn(word) && !customFunctions.contains(word)) {
                    throw TemplateFailure.syntaxError("function \"" + word + "\" not defined");
                }
                yield new Operand.FunctionName(word);
            }
        };
    }

    /// Parses a numeric literal as a `Double` if there is a decimal point, and otherwise as a `Long`.
    private static Object parseNumber(String word) {
        try {
            if (word.indexOf('.') >= 0) {
                return Double.valueOf(word);
            }
            return Long.decode(word);
        } catch (NumberFormatException _) {
            throw TemplateFailure.syntaxError("bad number syntax: \"" + word + "\"");
        }
    }

    /// Consumes field accesses such as `.Spec.Name`, and returns the field names.
    private List<String> parseFieldChain() {
        var names = new ArrayList<String>();
        while (peek().startsWith(".") && peek().length() > 1) {
            names.add(take().substring(1));
        }
        return List.copyOf(names);
    }

    /// Returns the next token without advancing; an empty string at the end.
    private String peek() {
        return position < tokens.size() ? tokens.get(position) : "";
    }

    /// Consumes and returns the next token.
    private String take() {
        return tokens.get(position++);
    }

    /// Consumes the next token if that token is whitespace.
    private void skipBlank() {
        if (peek().equals(" ")) {
            position++;
        }
    }

    /// Returns the value of a quoted Go string, with escapes resolved unless the string is in backticks.
    static String unquote(String word) {
        if (word.length() < 2 || "\"`'".indexOf(word.charAt(0)) < 0) {
            throw TemplateFailure.syntaxError("unexpected \"" + word + "\"");
        }
        String inside = word.substring(1, word.length() - 1);
        return word.charAt(0) == '`' || inside.indexOf('\\') < 0 ? inside : inside.translateEscapes();
    }
}
