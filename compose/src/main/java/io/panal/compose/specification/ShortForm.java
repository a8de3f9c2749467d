package io.panal.compose.specification;

import io.panal.compose.tree.Place;
import io.panal.compose.tree.Tree;
import java.util.Optional;

/// A short form of a value.
///
/// @param example an example, as a user may write it
/// @param writing converts values to the long form; returns long forms unchanged
public record ShortForm(String example, Expander writing) {
    /// Converts a value to its long form.
    @FunctionalInterface
    public interface Expander {
        /// @return empty if the value is invalid; `complaint` has then received the error
        Optional<Tree> longForm(Tree typed, Reporter complaint);
    }

    /// Receives errors and warnings.
    public interface Reporter {
        void at(Place place, String message);

        /// For a slip that compose lets pass.
        void remark(Place place, String message);
    }
}
