/// Obtains the TLS certificates of routes on the leader: from an ACME CA, from the swarm's own CA, or from a
/// secret.
///
/// **Invariant:** an ACME order is stored in the Raft log with the key before the CA issues the certificate, so a
/// new leader can continue the order.
@NullMarked
package io.panal.proxy.certificates;

import org.jspecify.annotations.NullMarked;
