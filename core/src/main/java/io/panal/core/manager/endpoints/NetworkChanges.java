package io.panal.core.manager.endpoints;

import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import java.util.LinkedHashSet;
import java.util.Set;

/// The objects that have changed, come or gone in one network. Whoever collects them adds to the sets.
///
/// A changed node touches its tasks and guests, and a changed service its tasks.
public record NetworkChanges(Set<Id<Node>> nodes, Set<Id<Task>> tasks, Set<Id<Guest>> guests, Set<Id<Service>> services) {
    public NetworkChanges() {
        this(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }
}
