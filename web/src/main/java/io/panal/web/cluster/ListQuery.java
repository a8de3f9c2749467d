package io.panal.web.cluster;

import io.panal.client.engine.RequestPath;
import io.panal.core.access.Operation;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A request for a list of the Engine API, or for a part of it.
sealed interface ListQuery {
    PicturePart part();

    record All(PicturePart part) implements ListQuery {}

    /// Some services, or their tasks. The tasks of a service are read together, so that an ended one is never seen
    /// without its replacement.
    record OfServices(PicturePart part, Set<String> services) implements ListQuery {
        public OfServices {
            services = Set.copyOf(services);
        }
    }

    /// No event reports a new leader or a lost quorum. An answer also proves that the manager is up to date.
    record ManagerNodes() implements ListQuery {
        @Override
        public PicturePart part() {
            return PicturePart.NODES;
        }
    }

    default RequestPath path() {
        RequestPath list = RequestPath.of(
                switch (part()) {
                    case NODES -> Operation.NODE_LIST;
                    case SERVICES -> Operation.SERVICE_LIST;
                    case TASKS -> Operation.TASK_LIST;
                    case NETWORKS -> Operation.NETWORK_LIST;
                });
        return switch (this) {
            case All _ -> list;
            case OfServices(PicturePart part, Set<String> services) ->
                list.filters(Map.of(part == PicturePart.TASKS ? "service" : "id", services));
            case ManagerNodes _ -> list.filters(Map.of("role", List.of("manager")));
        };
    }
}
