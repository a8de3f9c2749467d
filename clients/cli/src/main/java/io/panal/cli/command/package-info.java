/// Parses commands and options and formats help, following the docker client's rules.
///
/// **Invariant:** parses command lines and prints responses, but is independent of what any command does.
@NullMarked
package io.panal.cli.command;

import org.jspecify.annotations.NullMarked;
