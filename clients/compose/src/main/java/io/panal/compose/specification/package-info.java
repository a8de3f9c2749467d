/// Describes the Compose specification as data: the type, short syntax and default of each key, and how files are
/// merged. Start at [Specification].
///
/// **Invariant:** this package does not depend on files, variables or clusters.
@NullMarked
package io.panal.compose.specification;

import org.jspecify.annotations.NullMarked;
