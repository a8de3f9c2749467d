/// Runs core's actors: one thread and one mailbox each. Start at [ActorLoop].
///
/// **Invariant:** only its own thread calls an actor; carrying out effects never blocks that thread;
/// a mailbox has a limit, and an actor never goes on after it has lost an event.
@NullMarked
package io.panal.consensus.actor;

import org.jspecify.annotations.NullMarked;
