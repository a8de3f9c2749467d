/// Coordinates peer-to-peer image distribution: decides from which node or registry each node fetches the pieces
/// (layers, configurations, manifests) of an image. Start at [ImageDistribution].
///
/// **Invariant:** a node gets sources only for the images of its own tasks. Nothing here is stored: a new leader
/// queries the nodes again.
@NullMarked
package io.panal.core.sharing;

import org.jspecify.annotations.NullMarked;
