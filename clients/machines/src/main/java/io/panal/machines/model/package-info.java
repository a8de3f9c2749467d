/// Defines the value types that describe a machine: name, network, limits and state.
///
/// **Invariant:** no IO; all values can be compared and printed.
@NullMarked
package io.panal.machines.model;

import org.jspecify.annotations.NullMarked;
