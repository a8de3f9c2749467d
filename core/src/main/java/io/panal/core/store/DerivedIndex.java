package io.panal.core.store;

import io.panal.core.model.Stored;
import java.util.List;

/// Values calculated from the objects of the state, and updated with each change, so that queries need not search
/// all objects.
///
/// The cost of an update does not depend on the number of objects. The result is the same as that of a search.
///
/// @param <D> the implementing class
sealed interface DerivedIndex<D extends DerivedIndex<D>> permits AddressLeases, Loads, Mounts, Slots {
    /// Returns the values after changes of objects of one kind; each object changes once.
    <T extends Stored<T>> D after(List<ObjectChange<T>> moves);
}
