package io.panal.core.template;

import io.panal.core.template.TemplatePart.Call;
import io.panal.core.template.TemplatePart.ControlFlow;
import io.panal.core.template.TemplatePart.Operand;
import io.panal.core.template.TemplatePart.Pipeline;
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

    /// The work, in characters, that each evaluation step takes from the budget.
    private static final long STEP_COST = 32;

    private final StringBuilder out = new StringBuilder();
    private final Map<String, List<TemplatePart>> definitions;
    private final Map<String, TemplateFunction> customFunctions;
    private final Mode mode;
    private Map<String, @Nullable Object> variables = new TreeMap<>();
    private final WorkBudget budget;
    private int depth;

    /// The mode in which a template is executed.
    enum Mode {
        PLAIN,
        /// Renders column headers: custom functions return the input text unchanged.
        HEADER,
        /// Renders untrusted templates: each function call is charged to the budget in advance, and a missing
        /// key is an error.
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

    private void spend(long work) {
        budget.spend(work);
    }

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

    String render(List<TemplatePart> parts) {
        executeBlock(parts, variables.get("$"));
        return out.toString();
    }

    void write(String text) {
        spend(text.length());
        out.append(text);
    }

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

    @Nullable
    Object evaluateAndAssign(Pipeline pipeline, @Nullable Object dot) {
        Object value = evaluate(pipeline, dot);
        for (String name : pipeline.variables()) {
            variables.put(name, value);
        }
        return value;
    }

    private @Nullable Object evaluate(Pipeline pipeline, @Nullable Object dot) {
        Object value = null;
        boolean first = true;
        for (Call call : pipeline.calls()) {
            value = call(call, dot, first ? List.of() : singletonList(value));
            first = false;
        }
        return value;
    }

    private static List<@Nullable Object> singletonList(@Nullable Object value) {
        var list = new ArrayList<@Nullable Object>(1);
        list.add(value);
        return list;
    }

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

    @Nullable
    Object variable(String name) {
        if (!variables.containsKey(name)) {
            throw TemplateFailure.syntaxError("undefined variable \"" + name + "\"");
        }
        return variables.get(name);
    }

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

    private static String expression(List<String> chain) {
        return "." + String.join(".", chain);
    }
}
