package io.panal.core.template;

/// A template is invalid or does not match its data; the message is Go's.
public final class TemplateFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isSyntaxError;
    private final String expression;

    private TemplateFailure(String message, boolean isSyntaxError, String expression) {
        super(message, null, false, false);
        this.isSyntaxError = isSyntaxError;
        this.expression = expression;
    }

    static TemplateFailure syntaxError(String message) {
        return new TemplateFailure("template: :1: " + message, true, "");
    }

    /// For a function whose arguments are invalid.
    public static TemplateFailure executionError(String message) {
        return new TemplateFailure(message, false, "");
    }

    /// @param expression the expression as the template has it
    static TemplateFailure at(String expression, String message) {
        return new TemplateFailure("executing \"\" at <" + expression + ">: " + message, false, expression);
    }

    /// The failure with its position in the template's text.
    TemplateFailure withPosition(String text) {
        String before = text.substring(0, Math.max(0, text.indexOf(expression)));
        int column = before.length() - before.lastIndexOf('\n') - 1;
        String place = expression.isEmpty() ? "1" : before.split("\n", -1).length + ":" + column;
        return new TemplateFailure("template: :" + place + ": " + getMessage(), false, expression);
    }

    /// Whether the template itself is invalid, independent of its data.
    public boolean isSyntaxError() {
        return isSyntaxError;
    }
}
