/// The swarm's certificates: its authority, join tokens, and each node's key and certificate. Start at [Identity]
/// for a node, [CertificateAuthority] for the swarm.
///
/// **Invariant:** does not decide who may join or with which role; a private key never leaves its node.
@NullMarked
package io.panal.consensus.identity;

import org.jspecify.annotations.NullMarked;
