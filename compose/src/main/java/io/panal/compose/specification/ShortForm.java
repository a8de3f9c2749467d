package io.panal.compose.specification;

import io.panal.compose.tree.Place;
import io.panal.compose.tree.Tree;
import java.util.Optional;

/// A short form of a value.
///
/// @param example an example, as a user may write it
/// @param expander converts values to the long form; returns long forms unchanged
public record ShortForm(String example, Expander expander) {
    /// Converts a value to its long form.
    @FunctionalInterface
    public interface Expander {
        /// @return empty if the value is invalid; `reporter` has then received the error
        Optional<Tree> expand(Tree input, Reporter reporter);
    }

    /// Receives errors and warnings.
    public interface Reporter {
        void error(Place place, String message);

        /// For a slip that compose lets pass.
        void warn(Place place, String message);
    }
}
