/// Aggregates the request outcomes of HTTPS routes over all nodes, and detects failing routes and updates.
///
/// **Invariant:** the statistics exist only in the leader's memory, and only for routes and services that exist.
@NullMarked
package io.panal.core.traffic;

import org.jspecify.annotations.NullMarked;
