package io.panal.api.template;

import io.panal.api.template.TemplatePart.Call;
import io.panal.api.template.TemplatePart.ControlFlow;
import io.panal.api.template.TemplatePart.Operand;
import io.panal.api.template.TemplatePart.Pipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of a single execution of a Go template: output, variables and work budget.
///
/// Avoid pattern switches over types here: linking the first such switch takes as long as the rest of a short
/// command.
final class TemplateExecution {

    /// The cost of a template evaluation step, counted as characters against the limit on a template's total work.
    private static final long STEP_COST = 32;

    /// The template's rendered output so far.
    private final StringBuilder out = new StringBuilder();
    /// The sub-templates declared with `define` or `block`, by name.
    private final Map<String, List<TemplatePart>> definitions;
    /// The caller's template functions by name, which override Go's built-ins.
    private final Map<String, TemplateFunction> customFunctions;
    /// Selects normal rendering, table headers, or strict handling of an untrusted template.
    private final Mode mode;
    /// The values of the template variables, by name including the `$`.
    private Map<String, @Nullable Object> variables = new TreeMap<>();
    /// Limits the characters that the template may still read and write.
    private final WorkBudget budget;
    /// The current nesting of blocks and template calls, limited to prevent a stack overflow.
    private int depth;

    /// Selects how a Go template is rendered: normally, as column headers, or with strict checks for an untrusted
    /// template.
    enum Mode {
        /// Renders a trusted template normally; a missing map key prints `<no value>`.
        PLAIN,
        /// Renders column headers: custom functions return the input text unchanged.
        HEADER,
        /// Renders untrusted templates: each function call counts against the work limit before running, and a
        /// missing key is an error.
        STRICT
    }

    TemplateExecution(
            Map<String, List<TemplatePart>> definitions,
            Map<String, TemplateFunction> customFunctions,
            @Nullable Object data,
            Mode mode,
            WorkBudget budget) {
        this.budget = budget;
        this.definitions = definitions;
        this.customFunctions = customFunctions;
        this.mode = mode;
        variables.put("$", data);
    }

    /// Counts `work` characters against the template's work limit, and throws if the limit is exceeded.
    private void spend(long work) {
        budget.spend(work);
    }

    /// Calls a custom or built-in template function. For table headers, custom functions just return the last
    /// argument.
    @Nullable
    Object callFunction(String name, List<@Nullable Object> arguments) {
        if (mode == Mode.STRICT) {
            charge(name, arguments);
        }
        TemplateFunction custom = customFunctions.get(name);
        if (custom == null) {
            return Functions.call(name, arguments);
        }
        return mode == Mode.HEADER ? Functions.stringArgument(arguments, arguments.size() - 1) : custom.call(arguments);
    }

    /// Charges the work budget, before a function call, for the longest string that the call can produce.
    private void charge(String name, List<@Nullable Object> arguments) {
        for (Object argument : arguments) {
            spend(
                    name.equals("index")
                            ? STEP_COST
                            : STEP_COST + GoText.format(argument).length());
        }
        if (name.equals("join")) {
            spend((long) arguments.size()
                    * Functions.stringArgument(arguments, 0).length());
        } else if (name.equals("printf")) {
            for (String verb : Functions.stringArgument(arguments, 0).split("%", -1)) {
                spend(Printf.maxPadding(verb));
            }
        }
    }

    /// Executes a parsed template on the root data, and returns the output.
    String render(List<TemplatePart> parts) {
        executeBlock(parts, variables.get("$"));
        return out.toString();
    }

    /// Appends text to the template's output, and counts the length against the work limit.
    void write(String text) {
        spend(text.length());
        out.append(text);
    }

    /// Executes template parts in order with `dot` as the current value, and stops early at `break` or `continue`.
    ControlFlow executeBlock(List<TemplatePart> parts, @Nullable Object dot) {
        for (TemplatePart part : parts) {
            spend(STEP_COST);
            Parser.checkDepth(++depth);
            ControlFlow end = part.run(this, dot);
            depth--;
            if (end != ControlFlow.REACHED) {
                return end;
            }
        }
        return ControlFlow.REACHED;
    }

    /// Executes the named sub-template on `data`, with a fresh variable scope.
    void invoke(String name, @Nullable Object data) {
        List<TemplatePart> parts = definitions.get(name);
        if (parts == null) {
            throw TemplateFailure.executionError("template \"" + name + "\" not defined");
        }
        Map<String, @Nullable Object> outer = variables;
        variables = new TreeMap<>();
        variables.put("$", data);
        executeBlock(parts, data);
        variables = outer;
    }

    /// Executes a `{{range}}` loop, or the `else` branch if there are no elements.
    ControlFlow executeRange(TemplatePart.Range range, @Nullable Object dot) {
        Object over = evaluate(range.over(), dot);
        long steps = over instanceof Long count ? count : over instanceof Map<?, ?> map ? map.size() : 0;
        spend(Math.clamp(steps, 0, Integer.MAX_VALUE) * STEP_COST);
        boolean any = false;
        for (Map.Entry<Object, @Nullable Object> entry : rangeEntries(over).entrySet()) {
            any = true;
            bindLoopVariables(range.over().variables(), entry);
            if (executeBlock(range.body(), entry.getValue()) == ControlFlow.BREAK) {
                break;
            }
        }
        return any ? ControlFlow.REACHED : executeBlock(range.otherwise(), dot);
    }

    /// Assigns the current element, or the key and the element, to the variables of a `{{range}}` loop.
    private void bindLoopVariables(List<String> names, Map.Entry<Object, @Nullable Object> entry) {
        if (names.size() == 1) {
            variables.put(names.getFirst(), entry.getValue());
        } else if (names.size() == 2) {
            variables.put(names.getFirst(), entry.getKey());
            variables.put(names.getLast(), entry.getValue());
        }
    }

    /// Returns the entries that `range` iterates over: a map's entries by key, a list's elements by index, or the
    /// integers below a number.
    private static Map<Object, @Nullable Object> rangeEntries(@Nullable Object over) {
        var entries = new TreeMap<Object, @Nullable Object>();
        if (over instanceof Map<?, ?> map) {
            map.forEach((key, value) -> entries.put(String.valueOf(key), value));
        } else if (over instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                entries.put((long) i, list.get(i));
            }
        } else if (over instanceof Long count) {
            for (long i = 0; i < count; i++) {
                entries.put(i, i);
            }
        } else if (over != null && over != Missing.VALUE) {
            throw TemplateFailure.executionError("range can't iterate over " + GoText.formatForOutput(over));
        }
        return entries;
    }

    /// Evaluates a template pipeline, stores the result in any variables that the pipeline assigns, and returns
    /// the result.
    @Nullable
    Object evaluateAndAssign(Pipeline pipeline, @Nullable Object dot) {
        Object value = evaluate(pipeline, dot);
        for (String name : pipeline.variables()) {
            variables.put(name, value);
        }
        return value;
    }

    /// Evaluates a template pipeline, passing each command's result to the next command. `dot` is the current
    /// value.
    private @Nullable Object evaluate(Pipeline pipeline, @Nullable Object dot) {
        Object value = null;
        boolean first = true;
        for (Call call : pipeline.calls()) {
            value = call(call, dot, first ? List.of() : singletonList(value));
            first = false;
        }
        return value;
    }

    /// Returns a list with a single element, which may be null.
    private static List<@Nullable Object> singletonList(@Nullable Object value) {
        var list = new ArrayList<@Nullable Object>(1);
        list.add(value);
        return list;
    }

    /// Evaluates a single command of a template pipeline.
    ///
    /// @param piped the previous command's result, if any, which becomes the last argument
    private @Nullable Object call(Call call, @Nullable Object dot, List<@Nullable Object> piped) {
        spend(STEP_COST * call.words().size());
        Operand first = call.words().getFirst();
        var arguments = new ArrayList<@Nullable Object>();
        for (Operand operand : call.words().subList(1, call.words().size())) {
            arguments.add(operand.evaluate(this, dot, List.of()));
        }
        arguments.addAll(piped);
        Object value = first.evaluate(this, dot, arguments);
        boolean takes = first instanceof Operand.FunctionName || first instanceof Operand.Field;
        if (!arguments.isEmpty() && !takes) {
            throw TemplateFailure.executionError("can't give argument to non-function " + first.describe());
        }
        return value;
    }

    /// Returns the value of a template variable such as `$x`; throws if the variable is undefined.
    @Nullable
    Object variable(String name) {
        if (!variables.containsKey(name)) {
            throw TemplateFailure.syntaxError("undefined variable \"" + name + "\"");
        }
        return variables.get(name);
    }

    /// Follows a field path such as `.Spec.Name` from `start`. If the last field is a method, calls the method
    /// with `arguments`.
    @Nullable
    Object evaluateFieldChain(@Nullable Object start, List<String> names, List<@Nullable Object> arguments) {
        Object value = start;
        for (int i = 0; i < names.size(); i++) {
            boolean last = i == names.size() - 1;
            value = evaluateField(value, names.subList(0, i + 1), last ? arguments : List.of());
            if (mode == Mode.STRICT && value == Missing.VALUE) {
                throw TemplateFailure.executionError("map has no entry for key \"" + names.get(i) + "\"");
            }
        }
        return value;
    }

    /// Reads the field named last in `chain` from the object `holder`. If the field is a method, calls the method
    /// with `arguments`.
    private static @Nullable Object evaluateField(
            @Nullable Object holder, List<String> chain, List<@Nullable Object> arguments) {
        String name = chain.getLast();
        Object value = lookUpField(holder, chain);
        if (value instanceof TemplateFunction function) {
            return function.call(arguments);
        }
        if (!arguments.isEmpty()) {
            throw TemplateFailure.at(expression(chain), name + " has arguments but cannot be invoked as function");
        }
        return value;
    }

    /// Returns the field named last in `chain` from a struct or map. Earlier names appear only in error messages.
    private static @Nullable Object lookUpField(@Nullable Object holder, List<String> chain) {
        String name = chain.getLast();
        if (holder instanceof Row row && row.fields().containsKey(name)) {
            return row.fields().get(name);
        }
        if (holder instanceof Map<?, ?> map) {
            return map.containsKey(name) ? map.get(name) : Missing.VALUE;
        }
        if (holder == null || holder == Missing.VALUE) {
            throw TemplateFailure.at(expression(chain), "nil pointer evaluating interface {}." + name);
        }
        throw TemplateFailure.at(
                expression(chain), "can't evaluate field " + name + " in type " + GoText.typeOf(holder));
    }

    /// Formats field names as a path such as `.Spec.Name`, for error messages.
    private static String expression(List<String> chain) {
        return "." + String.join(".", chain);
    }
}
