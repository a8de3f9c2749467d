package io.panal.core.manager.endpoints;

import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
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
