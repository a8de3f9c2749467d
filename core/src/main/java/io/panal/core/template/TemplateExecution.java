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

/// One execution of a template.
///
/// Avoid a switch over types here: the first one takes as long as the rest of a short command.
final class TemplateExecution {

    private static final long STEP = 32;

    private final StringBuilder out = new StringBuilder();
    private final Map<String, List<TemplatePart>> definitions;
    private final Map<String, TemplateFunction> added;
    private final Mode manner;
    private Map<String, @Nullable Object> variables = new TreeMap<>();
    private final WorkBudget budget;
    private int depth;

    enum Mode {
        PLAIN,
        /// For column headers: added functions leave their text as it is.
        HEADER,
        /// Functions are paid for before they run, and a missing key is an error.
        STRICT
    }

    TemplateExecution(
            Map<String, List<TemplatePart>> definitions,
            Map<String, TemplateFunction> added,
            @Nullable Object data,
            Mode manner,
            WorkBudget budget) {
        this.budget = budget;
        this.definitions = definitions;
        this.added = added;
        this.manner = manner;
        variables.put("$", data);
    }

    private void spend(long work) {
        budget.spend(work);
    }

    @Nullable
    Object function(String name, List<@Nullable Object> arguments) {
        if (manner == Mode.STRICT) {
            charge(name, arguments);
        }
        TemplateFunction custom = added.get(name);
        if (custom == null) {
            return Functions.call(name, arguments);
        }
        return manner == Mode.HEADER ? Functions.text(arguments, arguments.size() - 1) : custom.call(arguments);
    }

    /// Pays before a call for the longest text that it can make.
    private void charge(String name, List<@Nullable Object> arguments) {
        for (Object argument : arguments) {
            spend(name.equals("index") ? STEP : STEP + GoText.printed(argument).length());
        }
        if (name.equals("join")) {
            spend((long) arguments.size() * Functions.text(arguments, 0).length());
        } else if (name.equals("printf")) {
            for (String verb : Functions.text(arguments, 0).split("%", -1)) {
                spend(Printf.widest(verb));
            }
        }
    }

    String text(List<TemplatePart> parts) {
        block(parts, variables.get("$"));
        return out.toString();
    }

    void write(String text) {
        spend(text.length());
        out.append(text);
    }

    ControlFlow block(List<TemplatePart> parts, @Nullable Object dot) {
        for (TemplatePart part : parts) {
            spend(STEP);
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
            throw TemplateFailure.unfit("template \"" + name + "\" not defined");
        }
        Map<String, @Nullable Object> outer = variables;
        variables = new TreeMap<>();
        variables.put("$", data);
        block(parts, data);
        variables = outer;
    }

    ControlFlow range(TemplatePart.Range range, @Nullable Object dot) {
        Object over = valueOnly(range.over(), dot);
        long steps = over instanceof Long count ? count : over instanceof Map<?, ?> map ? map.size() : 0;
        spend(Math.clamp(steps, 0, Integer.MAX_VALUE) * STEP);
        boolean any = false;
        for (Map.Entry<Object, @Nullable Object> entry : entries(over).entrySet()) {
            any = true;
            bind(range.over().variables(), entry);
            if (block(range.body(), entry.getValue()) == ControlFlow.BREAK) {
                break;
            }
        }
        return any ? ControlFlow.REACHED : block(range.otherwise(), dot);
    }

    private void bind(List<String> names, Map.Entry<Object, @Nullable Object> entry) {
        if (names.size() == 1) {
            variables.put(names.getFirst(), entry.getValue());
        } else if (names.size() == 2) {
            variables.put(names.getFirst(), entry.getKey());
            variables.put(names.getLast(), entry.getValue());
        }
    }

    /// The elements of a range: a map in the order of its keys, a list by index, or a number of steps.
    private static Map<Object, @Nullable Object> entries(@Nullable Object over) {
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
            throw TemplateFailure.unfit("range can't iterate over " + GoText.shown(over));
        }
        return entries;
    }

    @Nullable
    Object value(Pipeline pipeline, @Nullable Object dot) {
        Object value = valueOnly(pipeline, dot);
        for (String name : pipeline.variables()) {
            variables.put(name, value);
        }
        return value;
    }

    private @Nullable Object valueOnly(Pipeline pipeline, @Nullable Object dot) {
        Object value = null;
        boolean first = true;
        for (Call call : pipeline.calls()) {
            value = call(call, dot, first ? List.of() : wrapped(value));
            first = false;
        }
        return value;
    }

    private static List<@Nullable Object> wrapped(@Nullable Object value) {
        var list = new ArrayList<@Nullable Object>(1);
        list.add(value);
        return list;
    }

    private @Nullable Object call(Call call, @Nullable Object dot, List<@Nullable Object> piped) {
        spend(STEP * call.words().size());
        Operand first = call.words().getFirst();
        var arguments = new ArrayList<@Nullable Object>();
        for (Operand operand : call.words().subList(1, call.words().size())) {
            arguments.add(operand.value(this, dot, List.of()));
        }
        arguments.addAll(piped);
        Object value = first.value(this, dot, arguments);
        boolean takes = first instanceof Operand.FunctionName || first instanceof Operand.Field;
        if (!arguments.isEmpty() && !takes) {
            throw TemplateFailure.unfit("can't give argument to non-function " + first.shown());
        }
        return value;
    }

    @Nullable
    Object variable(String name) {
        if (!variables.containsKey(name)) {
            throw TemplateFailure.unreadable("undefined variable \"" + name + "\"");
        }
        return variables.get(name);
    }

    @Nullable
    Object chain(@Nullable Object start, List<String> names, List<@Nullable Object> arguments) {
        Object value = start;
        for (int i = 0; i < names.size(); i++) {
            boolean last = i == names.size() - 1;
            value = field(value, names.subList(0, i + 1), last ? arguments : List.of());
            if (manner == Mode.STRICT && value == Missing.VALUE) {
                throw TemplateFailure.unfit("map has no entry for key \"" + names.get(i) + "\"");
            }
        }
        return value;
    }

    private static @Nullable Object field(
            @Nullable Object holder, List<String> chain, List<@Nullable Object> arguments) {
        String name = chain.getLast();
        Object value = member(holder, chain);
        if (value instanceof TemplateFunction function) {
            return function.call(arguments);
        }
        if (!arguments.isEmpty()) {
            throw TemplateFailure.at(expression(chain), name + " has arguments but cannot be invoked as function");
        }
        return value;
    }

    private static @Nullable Object member(@Nullable Object holder, List<String> chain) {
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
