/// Implements the swarm's PKI: the CA, join tokens, and each node's key and certificate. Start at [Identity] for a
/// node, and at [CertificateAuthority] for the swarm.
///
/// **Invariant:** this package does not decide who may join or with which role; a node's private key never leaves
/// the node.
@NullMarked
package io.panal.consensus.identity;

import org.jspecify.annotations.NullMarked;
