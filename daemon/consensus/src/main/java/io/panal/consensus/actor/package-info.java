/// Runs core's actors, each with one thread and one mailbox. Start at [ActorLoop].
///
/// **Invariant:** an actor is called only from the actor's own thread; executing effects never blocks that thread;
/// each mailbox is bounded, and an actor never continues after losing an event.
@NullMarked
package io.panal.consensus.actor;

import org.jspecify.annotations.NullMarked;
