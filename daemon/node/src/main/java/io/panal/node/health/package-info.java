/// Checks this host's health, queries the leader for the swarm's problems, and sends alerts. Start at
/// [NodeHealth].
///
/// **Invariant:** no report waits for an actor, because a stuck actor is among the problems to report.
@NullMarked
package io.panal.node.health;

import org.jspecify.annotations.NullMarked;
