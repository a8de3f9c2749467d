/// Implements `panal machine`: docker-machine's commands, options, tables and messages for this host's machines.
///
/// **Invariant:** only parses and prints; the module `machines` does the work.
@NullMarked
package io.panal.cli.machine;

import org.jspecify.annotations.NullMarked;
