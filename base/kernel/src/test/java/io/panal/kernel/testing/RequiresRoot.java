package io.panal.kernel.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Marks a test that only root can run. The test gets the tag `root`, and is skipped with that reason for other
/// users.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("root")
@ExtendWith(RequiresRoot.Condition.class)
public @interface RequiresRoot {
    /// Enables a test if this process runs as root.
    final class Condition implements ExecutionCondition {
        static boolean isRoot() {
            return System.getProperty("user.name").equals("root");
        }

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return isRoot()
                    ? ConditionEvaluationResult.enabled("it runs as root")
                    : ConditionEvaluationResult.disabled("it needs root: run it with sudo ./test");
        }
    }
}
