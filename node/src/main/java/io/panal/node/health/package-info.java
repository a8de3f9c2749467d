/// Observes this host, asks the leader for the swarm's problems, and posts alerts. Start at [NodeHealth].
///
/// **Invariant:** nothing here waits for an actor before it reports, because a stuck actor is one of the things to
/// report.
@NullMarked
package io.panal.node.health;

import org.jspecify.annotations.NullMarked;
