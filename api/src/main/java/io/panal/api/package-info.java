/// The vocabulary that the daemon and its clients share: the records of requests and responses, states, settings and
/// reasons.
///
/// **Invariant:** nothing here knows the cluster's state, or does IO.
@NullMarked
package io.panal.api;

import org.jspecify.annotations.NullMarked;
