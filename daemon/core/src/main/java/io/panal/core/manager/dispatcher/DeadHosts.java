package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Detects hosts that have lost power or network connectivity. The kernel of a live host responds even if the host
/// is busy.
final class DeadHosts {
    private DeadHosts() {}

    /// Returns the nodes, not yet marked as down, whose kernels have not responded within the timeout.
    ///
    /// If several hosts are probed and none responds, the leader has probably lost connectivity. Then no host
    /// counts as dead, and missed heartbeats decide.
    ///
    /// @param sinceLastResponse the time since each host's kernel last responded
    /// @param timeout the time after which an unresponsive host counts as dead
    static List<Id<Node>> findDead(Map<Id<Node>, Duration> sinceLastResponse, View view, Duration timeout) {
        Map<Id<Node>, Duration> probed = new TreeMap<>(sinceLastResponse);
        probed.keySet()
                .removeIf(id -> view.nodes()
                        .find(id)
                        .filter(node -> node.status().state() != Node.State.DOWN)
                        .isEmpty());
        Duration recently = timeout.dividedBy(2);
        boolean isLeaderConnected =
                probed.size() == 1 || probed.values().stream().anyMatch(age -> age.compareTo(recently) < 0);
        return probed.entrySet().stream()
                .filter(entry -> isLeaderConnected && entry.getValue().compareTo(timeout) >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the nodes whose hosts are suspected to be dead, because the host's kernel has not responded for at
    /// least half of the timeout.
    static List<Id<Node>> findSuspected(Map<Id<Node>, Duration> sinceLastResponse, Duration timeout) {
        return sinceLastResponse.entrySet().stream()
                .filter(entry -> entry.getValue().compareTo(timeout.dividedBy(2)) >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
