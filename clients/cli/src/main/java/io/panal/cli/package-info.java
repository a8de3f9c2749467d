/// Implements the command line: docker's commands, options and tables on top of a daemon's Engine API.
///
/// **Invariant:** has no state, and reaches the cluster only through the Engine API.
@NullMarked
package io.panal.cli;

import org.jspecify.annotations.NullMarked;
