package io.panal.core.store;

import io.panal.api.model.Stored;
import java.util.List;

/// An aggregate over the objects of the cluster state, updated incrementally with each change, so that queries
/// need not scan all objects.
///
/// The cost of an update does not depend on the number of objects. The result equals that of a full scan.
///
/// @param <D> the implementing class
sealed interface DerivedIndex<D extends DerivedIndex<D>> permits AddressLeases, Loads, Mounts, Slots {
    /// Returns this index, updated for a list of changed cluster objects. The objects are of a single kind, and
    /// each object appears at most once in `moves`.
    <T extends Stored<T>> D after(List<ObjectChange<T>> moves);
}
