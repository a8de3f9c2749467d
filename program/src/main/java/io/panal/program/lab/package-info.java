/// Implements `panal lab`: a teaching swarm of three managers and three workers on this host, which serves nginx.
/// Each step prints the command that a user would type.
///
/// **Invariant:** the lab has no effect beyond the printed commands; a second run performs only the missing steps.
@NullMarked
package io.panal.program.lab;

import org.jspecify.annotations.NullMarked;
