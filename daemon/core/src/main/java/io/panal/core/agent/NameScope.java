package io.panal.core.agent;

/// Restricts who resolves the DNS aliases and hostnames of a deployer's service, because that user may choose any
/// name.
///
/// @param stack the stack whose tasks resolve these names
/// @param ownsNetwork whether the network belongs to that stack
public record NameScope(String stack, boolean ownsNetwork) {}
