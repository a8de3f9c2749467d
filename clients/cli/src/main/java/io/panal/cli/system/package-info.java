/// Implements the commands that show information about the program and the daemon, and shell completion.
///
/// **Invariant:** changes nothing.
@NullMarked
package io.panal.cli.system;

import org.jspecify.annotations.NullMarked;
