package io.panal.core.store;

import io.panal.core.model.Id;
import java.util.List;
import org.pcollections.OrderedPSet;

/// The ids of the objects that users removed last. Immutable.
///
/// A late or repeated request to create an object may arrive after the object was created and removed. This list
/// shows that the request was already carried out.
final class RecentlyRemovedIds {
    /// Far more than users remove while a request can still arrive.
    static final int IDS_MAX = 1_000;

    static final RecentlyRemovedIds NONE = new RecentlyRemovedIds(OrderedPSet.empty());
    private static final List<Kind<?>> KINDS = List.of(Kind.SERVICE, Kind.NETWORK, Kind.SECRET, Kind.CONFIG);

    /// The latest id is the last one.
    private final OrderedPSet<String> ids;

    private RecentlyRemovedIds(OrderedPSet<String> ids) {
        this.ids = ids;
    }

    static RecentlyRemovedIds of(List<String> ids) {
        return new RecentlyRemovedIds(OrderedPSet.from(ids));
    }

    List<String> ids() {
        return List.copyOf(ids);
    }

    boolean contains(Id<?> id) {
        return ids.contains(id.value());
    }

    RecentlyRemovedIds with(Kind<?> kind, Id<?> id) {
        if (!KINDS.contains(kind)) {
            return this;
        }
        OrderedPSet<String> more = ids.plus(id.value());
        return new RecentlyRemovedIds(more.size() > IDS_MAX ? more.minus(more.iterator().next()) : more);
    }
}
