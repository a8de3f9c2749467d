package io.panal.compose.stack;

import io.panal.compose.tree.Problem;
import java.util.List;

/// The result of planning a stack from a compose project: the plan, or the errors.
public sealed interface Planning {
    /// A successfully planned stack.
    ///
    /// @param remarks the warnings, in file order
    record Planned(StackPlan plan, List<Problem> remarks) implements Planning {
        public Planned {
            remarks = List.copyOf(remarks);
        }
    }

    /// The result for a project that cannot be deployed as a stack.
    ///
    /// @param problems all errors, in file order; never empty
    record Refused(List<Problem> problems) implements Planning {
        public Refused {
            problems = List.copyOf(problems);
        }
    }
}
