/// The leader gets the certificates of routes: from an ACME directory, the swarm's own authority, or a secret.
///
/// **Invariant:** an order is in the log with its key before the authority issues it, so a new leader continues it.
@NullMarked
package io.panal.proxy.certificates;

import org.jspecify.annotations.NullMarked;
