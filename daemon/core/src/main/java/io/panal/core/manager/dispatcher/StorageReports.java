package io.panal.core.manager.dispatcher;

import io.panal.api.codec.Feature;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.NodeStorage;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Keeps each node's latest report of its [NodeStorage] until the cluster state has it. A report waits while a
/// node runs a release that could not read it.
final class StorageReports {
    private final NavigableMap<Id<Node>, NodeStorage> pending = new TreeMap<>();

    /// Queues a node's report, replacing the previous one.
    void add(Id<Node> node, NodeStorage storage) {
        pending.put(node, storage);
    }

    /// Drops a node's report.
    void drop(Id<Node> node) {
        pending.remove(node);
    }

    /// Writes the reports that differ from the committed state.
    void reconcile(Turn turn) {
        View committed = turn.draft().base();
        pending.entrySet()
                .removeIf(report -> committed
                        .nodes()
                        .find(report.getKey())
                        .map(Node::storage)
                        .filter(stored -> !stored.withReport(report.getValue()).equals(stored))
                        .isEmpty());
        if (pending.isEmpty() || !turn.view().supports(Feature.STORAGE_REPORTS)) {
            return;
        }
        View view = turn.view();
        for (var report : pending.entrySet()) {
            if (!turn.isFull()) {
                view.nodes()
                        .find(report.getKey())
                        .ifPresent(
                                node -> turn.put(node.withStorage(node.storage().withReport(report.getValue()))));
            }
        }
    }
}
