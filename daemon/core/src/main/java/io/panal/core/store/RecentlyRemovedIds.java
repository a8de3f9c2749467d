package io.panal.core.store;

import io.panal.api.model.Id;
import java.util.List;
import org.pcollections.OrderedPSet;

/// The ids of the most recently removed services, networks, secrets and configs (tombstones). Immutable.
///
/// A late or retried create request may arrive after the object was created and removed. These ids show that the
/// request was already executed.
final class RecentlyRemovedIds {
    /// Limits the remembered ids, to far more than users remove while a late request can still arrive.
    static final int IDS_MAX = 1_000;

    /// The initial state, with no removed id recorded.
    static final RecentlyRemovedIds NONE = new RecentlyRemovedIds(OrderedPSet.empty());
    /// The kinds of objects whose ids are remembered after removal.
    private static final List<Kind<?>> KINDS = List.of(Kind.SERVICE, Kind.NETWORK, Kind.SECRET, Kind.CONFIG);

    /// The ids in order of removal, oldest first.
    private final OrderedPSet<String> ids;

    private RecentlyRemovedIds(OrderedPSet<String> ids) {
        this.ids = ids;
    }

    /// Restores the set from a list of removed ids, oldest first.
    static RecentlyRemovedIds of(List<String> ids) {
        return new RecentlyRemovedIds(OrderedPSet.from(ids));
    }

    /// Returns the removed objects' ids, oldest first.
    List<String> ids() {
        return List.copyOf(ids);
    }

    boolean contains(Id<?> id) {
        return ids.contains(id.value());
    }

    /// Returns a copy with a removed object's id added, evicting the oldest id if full. Ignores kinds that are not
    /// tracked.
    RecentlyRemovedIds with(Kind<?> kind, Id<?> id) {
        if (!KINDS.contains(kind)) {
            return this;
        }
        OrderedPSet<String> more = ids.plus(id.value());
        return new RecentlyRemovedIds(
                more.size() > IDS_MAX ? more.minus(more.iterator().next()) : more);
    }
}
