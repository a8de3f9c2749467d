package io.panal.core.manager.endpoints;

import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import java.util.LinkedHashSet;
import java.util.Set;

/// The IDs of the objects that were changed, added or removed in one network. The sets are mutable, for collecting
/// the changes.
///
/// A changed node must come with the node's tasks and guests (standalone containers), and a changed service with
/// the service's tasks.
public record NetworkChanges(
        Set<Id<Node>> nodes, Set<Id<Task>> tasks, Set<Id<Guest>> guests, Set<Id<Service>> services) {
    public NetworkChanges() {
        this(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }
}
