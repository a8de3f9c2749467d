/// The agent of a node: receives orders (the desired state) from the leader and results from the host, and decides
/// the host's next actions. Start at [Agent]. This package also contains the messages between the leader and the
/// nodes: [Downward] and [Upward].
///
/// **Invariant:** applying orders is idempotent, and orders older than the current generation are ignored.
@NullMarked
package io.panal.core.agent;

import org.jspecify.annotations.NullMarked;
