/// Invites hosts without Panal into the swarm. A host that presents an invitation's secret receives a script and
/// the package from which this manager was installed, and then joins. Start at [Invitations].
///
/// **Invariant:** no secret is accepted after expiry, and no secret is logged.
@NullMarked
package io.panal.node.invitation;

import org.jspecify.annotations.NullMarked;
