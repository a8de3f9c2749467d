package io.panal.core.manager.scheduler;

import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.store.Load;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import java.util.Optional;

/// Decides whether a new task can only run on the node of its predecessor.
public final class Succession {
    private Succession() {}

    /// Whether a task that found no node would fit on its predecessor's node if the predecessor stopped.
    ///
    /// Only for tasks that need the same port of the node as the predecessor, because two tasks can never share
    /// one. Other resources may become free later, and the old task serves until then.
    public static boolean needsPlaceOf(Task predecessor, Task waiting, View view) {
        Need need = Need.of(view.revisions().require(waiting.origin().revision()));
        Optional<Node> node = predecessor.nodeId().flatMap(at -> view.nodes().find(at));
        Reservation held =
                Reservation.of(view.revisions().require(predecessor.origin().revision()));
        if (node.isEmpty() || !need.reserved().needsPortOf(held.ports())) {
            return false;
        }
        Load load = view.loads().of(node.get().id());
        int replicas = view.loads().share(need.service(), node.get().id());
        boolean isThere = predecessor.isAssigned() && !predecessor.isEnded();
        int desired = isThere && predecessor.isDesired() ? 1 : 0;
        Load without = isThere ? load.moved(held, -1, -desired) : load;
        return new Candidate(node.get(), without, 0, replicas - desired)
                .refusal(need)
                .isEmpty();
    }
}
