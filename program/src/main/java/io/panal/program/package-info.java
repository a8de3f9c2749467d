/// Assembles the program `panal` from the command line, the daemon, the machines and the lab.
///
/// **Invariant:** this package connects other modules and makes no decisions.
@NullMarked
package io.panal.program;

import org.jspecify.annotations.NullMarked;
