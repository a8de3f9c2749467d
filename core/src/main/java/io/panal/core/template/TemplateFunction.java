package io.panal.core.template;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A function for templates.
@FunctionalInterface
public interface TemplateFunction {
    /// @throws TemplateFailure if the arguments are invalid
    @Nullable
    Object call(List<@Nullable Object> arguments);
}
