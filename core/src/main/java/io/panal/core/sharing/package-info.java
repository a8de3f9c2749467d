/// Decides from which node or registry each node of the swarm fetches the pieces of an image. Start at
/// [ImageDistribution].
///
/// **Invariant:** nodes only get sources for images of their own tasks. Nothing here is stored: a new leader asks
/// the nodes again.
@NullMarked
package io.panal.core.sharing;

import org.jspecify.annotations.NullMarked;
