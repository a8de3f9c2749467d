/// Runs shells in pseudo-terminals for browsers. Several browsers can share one shell.
///
/// **Invariant:** a shell keeps running while no browser is connected.
@NullMarked
package io.panal.web.terminal;

import org.jspecify.annotations.NullMarked;
