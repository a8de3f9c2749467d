/// The volumes that Docker has on the swarm's servers.
///
/// **Invariant:** The daemons do the work, so a client that ends halfway leaves each volume whole on one side.
@NullMarked
package io.panal.client.volume;

import org.jspecify.annotations.NullMarked;
