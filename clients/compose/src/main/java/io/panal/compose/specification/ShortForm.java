package io.panal.compose.specification;

import io.panal.compose.tree.Place;
import io.panal.compose.tree.Tree;
import java.util.Optional;

/// A short syntax of a compose value, with the conversion to the long syntax.
///
/// @param example an example as a user may write it
/// @param expander the function that converts a value to the long syntax, and returns a value in the long syntax
///     unchanged
public record ShortForm(String example, Expander expander) {
    /// Converts a compose value from the short syntax to the long syntax.
    @FunctionalInterface
    public interface Expander {
        /// Returns the value in the long syntax; empty if the value is invalid, after the error was reported.
        Optional<Tree> expand(Tree input, Reporter reporter);
    }

    /// Receives the errors and warnings found while a short syntax is parsed.
    public interface Reporter {
        /// Reports an invalid value at a position in the compose file.
        void error(Place place, String message);

        /// Reports a warning about a mistake that Compose tolerates.
        void warn(Place place, String message);
    }
}
