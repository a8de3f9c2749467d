/// Connects nodes by gRPC with mutual TLS, and transports messages as plain bytes. Start at [NodeLink] for a
/// node's side and at [LinkServer] for a manager's side.
///
/// **Invariant:** this package does not interpret the content of messages; a peer's identity comes only from the
/// peer's certificate.
@NullMarked
package io.panal.consensus.link;

import org.jspecify.annotations.NullMarked;
