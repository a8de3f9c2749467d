/// Implements `panal doctor`, which finds problems of a host and the swarm, and suggests remedies.
///
/// **Invariant:** changes nothing without `--fix`.
@NullMarked
package io.panal.cli.doctor;

import org.jspecify.annotations.NullMarked;
