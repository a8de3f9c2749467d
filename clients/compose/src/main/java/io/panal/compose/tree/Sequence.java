package io.panal.compose.tree;

import java.util.List;

/// An immutable YAML sequence, with the source position of the list.
public record Sequence(Place place, List<Tree> items) implements Tree {
    public Sequence {
        items = List.copyOf(items);
    }
}
