/// Finds the compose project of the working directory, and the stack that a command means.
///
/// **Invariant:** all commands find the same stack as `stack deploy`.
@NullMarked
package io.panal.cli.project;

import org.jspecify.annotations.NullMarked;
