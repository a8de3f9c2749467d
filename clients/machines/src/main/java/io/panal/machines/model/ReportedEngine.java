package io.panal.machines.model;

/// The version and swarm status that a machine's engine reports.
///
/// @param swarmRole the node's role, `manager` or `worker`; empty outside a swarm
/// @param warning the engine's warning; empty if there is none
public record ReportedEngine(String version, String swarmRole, String warning) {}
