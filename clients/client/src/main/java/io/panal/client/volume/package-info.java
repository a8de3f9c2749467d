/// Lists the volumes of the Docker daemons on the swarm's servers, and requests handovers between Docker and
/// Panal.
///
/// **Invariant:** the daemons do the work, so a client that exits halfway leaves each volume complete in either
/// Docker or Panal.
@NullMarked
package io.panal.client.volume;

import org.jspecify.annotations.NullMarked;
