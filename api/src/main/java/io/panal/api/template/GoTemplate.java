package io.panal.api.template;

import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A parsed Go text template, with Go's built-in functions (`printf`, `index`, `len`, `eq`, ...) and the caller's
/// custom functions.
///
/// The data consists of maps, lists, strings, numbers, booleans, nulls, [Row] and [TemplateFunction].
public final class GoTemplate {
    /// The template's source, for line and column numbers in errors.
    private final String text;
    /// The top-level nodes of the template's syntax tree.
    private final List<TemplatePart> parts;
    /// The sub-templates declared with `define` or `block`, by name.
    private final Map<String, List<TemplatePart>> definitions;
    /// The caller's template functions by name, which override Go's built-ins.
    private final Map<String, TemplateFunction> customFunctions;

    private GoTemplate(String text, Map<String, TemplateFunction> customFunctions) {
        var parser = new Parser(text, customFunctions.keySet());
        this.text = text;
        this.parts = parser.parse();
        this.definitions = parser.definitions();
        this.customFunctions = customFunctions;
    }

    /// Parses a template in Go's `text/template` syntax.
    ///
    /// @param customFunctions the custom functions, which override built-ins of the same name
    /// @throws TemplateFailure with Go's message if the template is invalid
    public static GoTemplate parse(String text, Map<String, TemplateFunction> customFunctions) {
        return new GoTemplate(text, customFunctions);
    }

    /// Parses and renders an untrusted template, with limited time and memory. A missing key is an error.
    ///
    /// @return empty if the template is invalid, does not match the data, or exceeds the budget
    public static Optional<String> renderUntrusted(
            String text, Map<String, TemplateFunction> customFunctions, Row data, WorkBudget budget) {
        try {
            budget.spend(text.length());
            return Optional.of(parse(text, customFunctions).execute(data, TemplateExecution.Mode.STRICT, budget));
        } catch (TemplateFailure | IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException _) {
            // The JDK reports invalid escapes, invalid widths and missing arguments in these ways.
            return Optional.empty();
        }
    }

    /// Renders the template with `data` as the root value, without a work limit.
    ///
    /// @throws TemplateFailure if the template does not match the data
    public String render(@Nullable Object data) {
        return execute(data, TemplateExecution.Mode.PLAIN, new WorkBudget(Long.MAX_VALUE));
    }

    /// Renders a table's header line from the column titles. Custom functions leave the titles unchanged.
    public String renderHeader(Row headers) {
        return execute(headers, TemplateExecution.Mode.HEADER, new WorkBudget(Long.MAX_VALUE));
    }

    /// Renders the template with `data` as the root value, and adds the source position to execution errors.
    private String execute(@Nullable Object data, TemplateExecution.Mode mode, WorkBudget budget) {
        try {
            return new TemplateExecution(definitions, customFunctions, data, mode, budget).render(parts);
        } catch (TemplateFailure failure) {
            throw failure.isSyntaxError() ? failure : failure.withPosition(text);
        }
    }
}
