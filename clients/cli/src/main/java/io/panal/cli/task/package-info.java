/// The commands that lead into a stack's application: `run`, `forward` and `cp`.
///
/// **Invariant:** what a command starts for its user ends with the command, unless the user detaches it.
@NullMarked
package io.panal.cli.task;

import org.jspecify.annotations.NullMarked;
