package io.panal.api.template;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An executable node in the syntax tree of a Go template: literal text or an action.
sealed interface TemplatePart {
    /// Executes this part with `dot` as the current value, and appends any output.
    ///
    /// @return the control flow for the enclosing block
    ControlFlow run(TemplateExecution run, @Nullable Object dot);

    /// The way in which a template block has ended: normally, by `break` or by `continue`.
    enum ControlFlow {
        /// The template block ran to the end normally.
        REACHED,
        /// The template block was left by `{{break}}`.
        BREAK,
        /// The template block was left by `{{continue}}`.
        CONTINUE
    }

    /// Literal text between actions, copied to the output.
    record Text(String text) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            run.write(text);
            return ControlFlow.REACHED;
        }
    }

    /// An action that evaluates a pipeline and prints the result, unless the result is assigned to a variable.
    record Output(Pipeline pipeline) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            Object value = run.evaluateAndAssign(pipeline, dot);
            if (pipeline.variables().isEmpty()) {
                run.write(GoText.formatForOutput(value));
            }
            return ControlFlow.REACHED;
        }
    }

    /// The action `{{if}}`, with an optional `else` branch.
    record If(Pipeline condition, List<TemplatePart> then, List<TemplatePart> otherwise) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return run.executeBlock(GoText.isTrue(run.evaluateAndAssign(condition, dot)) ? then : otherwise, dot);
        }
    }

    /// The action `{{with}}`, which sets dot to a non-empty value, and otherwise runs the `else` branch.
    record With(Pipeline value, List<TemplatePart> then, List<TemplatePart> otherwise) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            Object inside = run.evaluateAndAssign(value, dot);
            return GoText.isTrue(inside) ? run.executeBlock(then, inside) : run.executeBlock(otherwise, dot);
        }
    }

    /// The loop action `{{range}}`, whose `else` branch runs if there are no elements.
    record Range(Pipeline over, List<TemplatePart> body, List<TemplatePart> otherwise) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return run.executeRange(this, dot);
        }
    }

    /// The action `{{template}}`, which executes a named template.
    record Invoke(String name, Pipeline data) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            run.invoke(name, run.evaluateAndAssign(data, dot));
            return ControlFlow.REACHED;
        }
    }

    /// The action `{{break}}`, which exits the innermost `range`.
    record Break() implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return ControlFlow.BREAK;
        }
    }

    /// The action `{{continue}}`, which skips to the next iteration of the innermost `range`.
    record Continue() implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return ControlFlow.CONTINUE;
        }
    }

    /// Calls joined by `|`, whose result may be assigned to variables.
    record Pipeline(List<String> variables, boolean declares, List<Call> calls) {}

    /// A single command in a pipeline: a function or value, followed by any arguments.
    record Call(List<Operand> words) {}

    /// An expression within a template command: dot, a literal, a field, a variable, a function name or a nested
    /// pipeline.
    sealed interface Operand {
        /// Evaluates the operand with `dot` as the current value.
        ///
        /// @param arguments the arguments of the call; only functions and fields accept any
        @Nullable
        Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments);

        /// Returns the operand's text for error messages.
        String describe();

        /// The operand `.`, which is the template's current value.
        record Dot() implements Operand {
            @Override
            public @Nullable Object evaluate(
                    TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return dot;
            }

            @Override
            public String describe() {
                return ".";
            }
        }

        /// A constant operand: a string, a number, a boolean or `nil`.
        record Literal(@Nullable Object constant) implements Operand {
            @Override
            public @Nullable Object evaluate(
                    TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return constant;
            }

            @Override
            public String describe() {
                return GoText.formatForOutput(constant);
            }
        }

        /// A chain of field accesses on the current value, such as `.Spec.Name`.
        record Field(List<String> names) implements Operand {
            @Override
            public @Nullable Object evaluate(
                    TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.evaluateFieldChain(dot, names, arguments);
            }

            @Override
            public String describe() {
                return "." + String.join(".", names);
            }
        }

        /// A template variable with optional field accesses, such as `$task.Name`.
        record Variable(String name, List<String> names) implements Operand {
            @Override
            public @Nullable Object evaluate(
                    TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.evaluateFieldChain(run.variable(name), names, arguments);
            }

            @Override
            public String describe() {
                return name;
            }
        }

        /// The name of a built-in or custom function to call.
        record FunctionName(String name) implements Operand {
            @Override
            public @Nullable Object evaluate(
                    TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.callFunction(name, arguments);
            }

            @Override
            public String describe() {
                return name;
            }
        }

        /// A parenthesized pipeline with optional field accesses, such as `(index .Ports 0).Name`.
        record Nested(Pipeline pipeline, List<String> names) implements Operand {
            @Override
            public @Nullable Object evaluate(
                    TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.evaluateFieldChain(run.evaluateAndAssign(pipeline, dot), names, arguments);
            }

            @Override
            public String describe() {
                return "(...)";
            }
        }
    }
}
