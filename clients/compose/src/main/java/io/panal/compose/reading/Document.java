package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import java.util.List;

/// One parsed YAML document of a compose file.
///
/// @param resetPaths the paths tagged `!reset` or `!override`, at which the values of earlier files are discarded
record Document(Mapping tree, List<List<String>> resetPaths) {
    Document {
        resetPaths = List.copyOf(resetPaths);
    }

    /// Returns an earlier tree without the values that this document discards through `!reset` or `!override`.
    ///
    /// @param path the path of the earlier tree within the document
    Mapping applyResets(Mapping earlier, List<String> path) {
        Mapping remainder = earlier;
        for (List<String> resetPath : resetPaths) {
            if (resetPath.size() > path.size()
                    && resetPath.subList(0, path.size()).equals(path)) {
                remainder = without(remainder, resetPath.subList(path.size(), resetPath.size()));
            }
        }
        return remainder;
    }

    /// Returns a copy of `tree` without the value at the nested keys `path`.
    private static Mapping without(Mapping tree, List<String> path) {
        String first = path.getFirst();
        if (path.size() == 1) {
            return tree.without(first);
        }
        return tree.at(first).orElse(tree) instanceof Mapping below
                        && tree.entries().containsKey(first)
                ? tree.with(first, without(below, path.subList(1, path.size())))
                : tree;
    }
}
