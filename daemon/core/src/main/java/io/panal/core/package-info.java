/// Makes all decisions about the cluster. Start at [Actor], then at `manager/Leadership` for the leader's
/// decisions, `agent/Agent` for a node's, and `api/ClusterApi` for requests. `model` and `store` contain the
/// cluster's state.
///
/// **Invariant:** no code in `core` does IO, reads a clock, generates random numbers, starts threads or logs.
/// Callers pass in times, new names and random values, and carry out the effects that core returns.
@NullMarked
package io.panal.core;

import org.jspecify.annotations.NullMarked;
