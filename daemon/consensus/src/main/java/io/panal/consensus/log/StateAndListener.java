package io.panal.consensus.log;

/// Pairs the state machine of a Raft member with the listener for the member's events.
public record StateAndListener(ReplicatedState state, ConsensusListener listener) {}
