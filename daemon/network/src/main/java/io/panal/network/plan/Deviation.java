package io.panal.network.plan;

/// A difference between the desired and the actual network configuration of a node.
///
/// @param where the owner: `node`, `network NAME` or `task ID`
/// @param what the affected object, such as `interface vx0` or `nftables table inet panal`
/// @param found the actual state, such as `missing`
/// @param wanted the desired state, such as `present`
public record Deviation(String where, String what, String found, String wanted) {}
