/// Runs shells in pseudo-terminals for browsers. Several browsers can share one shell.
///
/// **Invariant:** a lost connection to a browser ends no shell.
@NullMarked
package io.panal.web.terminal;

import org.jspecify.annotations.NullMarked;
