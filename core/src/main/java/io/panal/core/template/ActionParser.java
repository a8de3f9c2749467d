package io.panal.core.template;

import io.panal.core.template.TemplatePart.Call;
import io.panal.core.template.TemplatePart.Operand;
import io.panal.core.template.TemplatePart.Pipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Parses the tokens of one action.
final class ActionParser {
    private final List<String> words;
    private final Set<String> added;
    private int at;
    private int depth;

    /// @param added names of functions besides Go's
    ActionParser(List<String> words, Set<String> added) {
        this.added = added;
        this.words = words;
    }

    void expectEnd() {
        if (at < words.size()) {
            throw TemplateFailure.syntaxError("unexpected \"" + words.get(at) + "\" in command");
        }
    }

    Pipeline parsePipeline() {
        var variables = new ArrayList<String>();
        int start = at;
        boolean declares = false;
        boolean assigns = false;
        while (peek().startsWith("$")) {
            variables.add(take());
            skipBlank();
            String next = peek();
            if (next.equals(":=") || next.equals("=")) {
                declares = next.equals(":=");
                assigns = true;
                at++;
                break;
            }
            if (!next.equals(",")) {
                break;
            }
            at++;
            skipBlank();
        }
        if (!assigns) {
            variables.clear();
            at = start;
        }
        return new Pipeline(List.copyOf(variables), declares, parseCalls());
    }

    private List<Call> parseCalls() {
        var calls = new ArrayList<Call>();
        while (true) {
            var operands = new ArrayList<Operand>();
            skipBlank();
            while (at < words.size() && !peek().equals("|") && !peek().equals(")")) {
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
            at++;
        }
    }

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
            at++;
            return new Operand.Nested(inside, parseFieldChain());
        }
        if (first == '.') {
            if (word.length() == 1) {
                return new Operand.Dot();
            }
            at--;
            return new Operand.Field(parseFieldChain());
        }
        if (first == '$') {
            return new Operand.Variable(word, parseFieldChain());
        }
        return parseLiteralOrFunction(word, first);
    }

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
                if (!Functions.isBuiltIn(word) && !added.contains(word)) {
                    throw TemplateFailure.syntaxError("function \"" + word + "\" not defined");
                }
                yield new Operand.FunctionName(word);
            }
        };
    }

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

    private List<String> parseFieldChain() {
        var names = new ArrayList<String>();
        while (peek().startsWith(".") && peek().length() > 1) {
            names.add(take().substring(1));
        }
        return List.copyOf(names);
    }

    private String peek() {
        return at < words.size() ? words.get(at) : "";
    }

    private String take() {
        return words.get(at++);
    }

    private void skipBlank() {
        if (peek().equals(" ")) {
            at++;
        }
    }

    /// The value of a quoted Go string.
    static String unquote(String word) {
        if (word.length() < 2 || "\"`'".indexOf(word.charAt(0)) < 0) {
            throw TemplateFailure.syntaxError("unexpected \"" + word + "\"");
        }
        String inside = word.substring(1, word.length() - 1);
        return word.charAt(0) == '`' || inside.indexOf('\\') < 0 ? inside : inside.translateEscapes();
    }
}
