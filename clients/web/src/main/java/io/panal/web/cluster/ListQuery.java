package io.panal.web.cluster;

import io.panal.api.request.Operation;
import io.panal.client.engine.RequestPath;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A query for a list of the Engine API, or for a filtered part of a list.
sealed interface ListQuery {
    /// Returns the kind of objects that the query lists.
    PicturePart part();

    /// Queries all nodes, services, tasks or networks, without a filter.
    record All(PicturePart part) implements ListQuery {}

    /// Queries some services, or their tasks. The tasks of a service are read together, so that an ended task is
    /// never seen without the replacement.
    record OfServices(PicturePart part, Set<String> services) implements ListQuery {
        public OfServices {
            services = Set.copyOf(services);
        }
    }

    /// Queries the manager nodes, because no event reports a new leader or a lost quorum. A response also proves
    /// that the manager is up to date.
    record ManagerNodes() implements ListQuery {
        @Override
        public PicturePart part() {
            return PicturePart.NODES;
        }
    }

    /// Returns the Engine API path for this query, with the filters.
    default RequestPath path() {
        RequestPath list = RequestPath.of(
                switch (part()) {
                    case NODES -> Operation.NODE_LIST;
                    case SERVICES -> Operation.SERVICE_LIST;
                    case TASKS -> Operation.TASK_LIST;
                    case NETWORKS -> Operation.NETWORK_LIST;
                });
        if (part() == PicturePart.SERVICES) {
            list = list.with("condition", true);
        }
        return switch (this) {
            case All _ -> list;
            case OfServices(PicturePart part, Set<String> services) ->
                list.filters(Map.of(part == PicturePart.TASKS ? "service" : "id", services));
            case ManagerNodes _ -> list.filters(Map.of("role", List.of("manager")));
        };
    }
}
