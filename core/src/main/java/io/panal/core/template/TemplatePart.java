package io.panal.core.template;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed template: pieces of text, and actions that can be executed.
sealed interface TemplatePart {
    /// Writes this part.
    ///
    /// @return how it ended, for the surrounding block
    ControlFlow run(TemplateExecution run, @Nullable Object dot);

    /// How a block ended.
    enum ControlFlow {
        REACHED,
        BREAK,
        CONTINUE
    }

    record Text(String text) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            run.write(text);
            return ControlFlow.REACHED;
        }
    }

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

    record If(Pipeline condition, List<TemplatePart> then, List<TemplatePart> otherwise) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return run.executeBlock(GoText.isTrue(run.evaluateAndAssign(condition, dot)) ? then : otherwise, dot);
        }
    }

    record With(Pipeline value, List<TemplatePart> then, List<TemplatePart> otherwise) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            Object inside = run.evaluateAndAssign(value, dot);
            return GoText.isTrue(inside) ? run.executeBlock(then, inside) : run.executeBlock(otherwise, dot);
        }
    }

    record Range(Pipeline over, List<TemplatePart> body, List<TemplatePart> otherwise) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return run.executeRange(this, dot);
        }
    }

    record Invoke(String name, Pipeline data) implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            run.invoke(name, run.evaluateAndAssign(data, dot));
            return ControlFlow.REACHED;
        }
    }

    record Break() implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return ControlFlow.BREAK;
        }
    }

    record Continue() implements TemplatePart {
        @Override
        public ControlFlow run(TemplateExecution run, @Nullable Object dot) {
            return ControlFlow.CONTINUE;
        }
    }

    /// Calls joined by `|`, whose result may be assigned to variables.
    record Pipeline(List<String> variables, boolean declares, List<Call> calls) {}

    record Call(List<Operand> words) {}

    /// An operand of a call.
    sealed interface Operand {
        /// Its value.
        ///
        /// @param arguments the arguments of the call; only functions and fields accept any
        @Nullable
        Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments);

        /// Its name in error messages.
        String describe();

        record Dot() implements Operand {
            @Override
            public @Nullable Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return dot;
            }

            @Override
            public String describe() {
                return ".";
            }
        }

        record Literal(@Nullable Object constant) implements Operand {
            @Override
            public @Nullable Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return constant;
            }

            @Override
            public String describe() {
                return GoText.formatForOutput(constant);
            }
        }

        record Field(List<String> names) implements Operand {
            @Override
            public @Nullable Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.evaluateFieldChain(dot, names, arguments);
            }

            @Override
            public String describe() {
                return "." + String.join(".", names);
            }
        }

        record Variable(String name, List<String> names) implements Operand {
            @Override
            public @Nullable Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.evaluateFieldChain(run.variable(name), names, arguments);
            }

            @Override
            public String describe() {
                return name;
            }
        }

        record FunctionName(String name) implements Operand {
            @Override
            public @Nullable Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.callFunction(name, arguments);
            }

            @Override
            public String describe() {
                return name;
            }
        }

        record Nested(Pipeline pipeline, List<String> names) implements Operand {
            @Override
            public @Nullable Object evaluate(TemplateExecution run, @Nullable Object dot, List<@Nullable Object> arguments) {
                return run.evaluateFieldChain(run.evaluateAndAssign(pipeline, dot), names, arguments);
            }

            @Override
            public String describe() {
                return "(...)";
            }
        }
    }
}
