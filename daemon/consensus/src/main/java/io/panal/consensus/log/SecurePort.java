package io.panal.consensus.log;

import io.panal.consensus.identity.Identity;

/// Configures the managers' shared port with this node's TLS identity and the gRPC services beside the Raft log.
public record SecurePort(Identity identity, PortServices services) {}
