package io.panal.api.template;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A custom function or method that a Go template can call.
@FunctionalInterface
public interface TemplateFunction {
    /// Computes the function's result. A piped value is the last argument.
    ///
    /// @throws TemplateFailure if the arguments are invalid
    @Nullable
    Object call(List<@Nullable Object> arguments);
}
