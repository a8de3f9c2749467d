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
    /// @param ago how long ago each host's kernel last answered
    /// @param silence the time after which a silent host counts as dead
    static List<Id<Node>> findDead(Map<Id<Node>, Duration> ago, View view, Duration silence) {
        Map<Id<Node>, Duration> asked = new TreeMap<>(ago);
        asked.keySet()
                .removeIf(id -> view.nodes()
                        .find(id)
                        .filter(node -> node.status().state() != Node.State.DOWN)
                        .isEmpty());
        Duration recently = silence.dividedBy(2);
        boolean isHeard = asked.size() == 1 || asked.values().stream().anyMatch(each -> each.compareTo(recently) < 0);
        return asked.entrySet().stream()
                .filter(each -> isHeard && each.getValue().compareTo(silence) >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The hosts that are halfway to counting as dead.
    static List<Id<Node>> findSuspected(Map<Id<Node>, Duration> ago, Duration silence) {
        return ago.entrySet().stream()
                .filter(each -> each.getValue().compareTo(silence.dividedBy(2)) >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
