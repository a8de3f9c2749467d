/// Represents a compose file as a tree in which each value has a source position, so that errors can name a line.
/// Start at [Tree].
///
/// **Invariant:** values are immutable, and scalars keep the exact text from the file.
@NullMarked
package io.panal.compose.tree;

import org.jspecify.annotations.NullMarked;
