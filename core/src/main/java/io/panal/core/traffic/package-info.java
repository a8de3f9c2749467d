/// What the clients of routes get, added up over all nodes, and whether that is a failure.
///
/// **Invariant:** the figures are only in the leader's memory, and only for routes and services that exist.
@NullMarked
package io.panal.core.traffic;

import org.jspecify.annotations.NullMarked;
