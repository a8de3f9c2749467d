package io.panal.core.manager.dispatcher;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds hosts without power or network connection: the kernel of a living host answers even if the host is busy.
final class DeadHosts {
    private DeadHosts() {}

    /// If several hosts were asked and none answers any more, this host has probably lost its own connection. Then
    /// no host counts as dead, and missed heartbeats decide.
    ///
    /// @param sinceLastResponse how long ago each host's kernel last answered
    /// @param timeout the time after which a silent host counts as dead
    static List<Id<Node>> findDead(Map<Id<Node>, Duration> sinceLastResponse, View view, Duration timeout) {
        Map<Id<Node>, Duration> probed = new TreeMap<>(sinceLastResponse);
        probed.keySet()
                .removeIf(id -> view.nodes()
                        .find(id)
                        .filter(node -> node.status().state() != Node.State.DOWN)
                        .isEmpty());
        Duration recently = timeout.dividedBy(2);
        boolean isLeaderConnected = probed.size() == 1 || probed.values().stream().anyMatch(age -> age.compareTo(recently) < 0);
        return probed.entrySet().stream()
                .filter(entry -> isLeaderConnected && entry.getValue().compareTo(timeout) >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The hosts that are halfway to counting as dead.
    static List<Id<Node>> findSuspected(Map<Id<Node>, Duration> sinceLastResponse, Duration timeout) {
        return sinceLastResponse.entrySet().stream()
                .filter(entry -> entry.getValue().compareTo(timeout.dividedBy(2)) >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
