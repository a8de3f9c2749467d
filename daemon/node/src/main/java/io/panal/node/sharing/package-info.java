/// Shares images between the nodes of a swarm: each node fetches pieces (blobs) from other nodes, and serves local
/// pieces. Start at [SharedImages]; [SharedOrigin] fetches, and [PieceServer] serves.
///
/// **Invariant:** a node sends pieces only to nodes that the leader has authorized, and uses a piece only after
/// verifying the digest.
@NullMarked
package io.panal.node.sharing;

import org.jspecify.annotations.NullMarked;
