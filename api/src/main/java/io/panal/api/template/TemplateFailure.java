package io.panal.api.template;

/// Signals that a Go template is invalid or does not match the data, with Go's error message.
public final class TemplateFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Indicates that the template is invalid regardless of the data.
    private final boolean isSyntaxError;
    /// The failing expression as written in the template; empty if unknown.
    private final String expression;

    private TemplateFailure(String message, boolean isSyntaxError, String expression) {
        super(message, null, false, false);
        this.isSyntaxError = isSyntaxError;
        this.expression = expression;
    }

    /// Creates the failure for a template that cannot be parsed, with Go's message prefix.
    static TemplateFailure syntaxError(String message) {
        return new TemplateFailure("template: :1: " + message, true, "");
    }

    /// Creates a failure of a template's execution, such as invalid arguments to a function.
    public static TemplateFailure executionError(String message) {
        return new TemplateFailure(message, false, "");
    }

    /// Creates an execution failure that names the failing expression, in Go's format.
    ///
    /// @param expression the expression as written in the template
    static TemplateFailure at(String expression, String message) {
        return new TemplateFailure("executing \"\" at <" + expression + ">: " + message, false, expression);
    }

    /// Returns a failure whose message starts with the line and column of the expression in the template's source
    /// `text`.
    TemplateFailure withPosition(String text) {
        String before = text.substring(0, Math.max(0, text.indexOf(expression)));
        int column = before.length() - before.lastIndexOf('\n') - 1;
        String place = expression.isEmpty() ? "1" : before.split("\n", -1).length + ":" + column;
        return new TemplateFailure("template: :" + place + ": " + getMessage(), false, expression);
    }

    /// Returns whether the template is invalid regardless of the data.
    public boolean isSyntaxError() {
        return isSyntaxError;
    }
}
