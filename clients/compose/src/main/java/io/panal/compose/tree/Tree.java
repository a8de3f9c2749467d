package io.panal.compose.tree;

/// A node of a parsed YAML file, with all descendants: a mapping, a sequence or a scalar.
public sealed interface Tree permits Mapping, Sequence, Scalar {
    /// Returns the position in the file at which this value begins.
    Place place();
}
