package io.panal.kernel.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// Marks a test that needs certain programs, and needs root only to install the Debian packages. The test is
/// skipped for other users while a program is missing.
///
/// The test is never skipped for root, so that a package that `setup/suites.txt` lacks causes a failure.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(RequiresPrograms.Condition.class)
public @interface RequiresPrograms {
    /// Returns the required programs, as commands on the `PATH` or as absolute paths.
    String[] value();

    /// Enables a test if all required programs are installed, or if this process runs as root.
    final class Condition implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            List<String> missing =
                    AnnotationSupport.findAnnotation(context.getElement(), RequiresPrograms.class).stream()
                            .flatMap(annotation -> Stream.of(annotation.value()))
                            .filter(program -> !isInstalled(program))
                            .toList();
            return missing.isEmpty() || RequiresRoot.Condition.isRoot()
                    ? ConditionEvaluationResult.enabled("its programs are installed, or should be")
                    : ConditionEvaluationResult.disabled("it needs root to install %s: run it with sudo ./test"
                            .formatted(String.join(", ", missing)));
        }

        private static boolean isInstalled(String program) {
            return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                    .anyMatch(directory -> Files.exists(Path.of(directory).resolve(program)));
        }
    }
}
