package io.panal.core.agent;

/// Limits the aliases and host names of a deployer's service in one network, because a deployer may choose any.
///
/// @param stack the stack whose tasks resolve these names
/// @param ownsNetwork whether the network belongs to that stack
public record NameScope(String stack, boolean ownsNetwork) {}
