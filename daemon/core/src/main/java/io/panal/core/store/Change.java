package io.panal.core.store;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.model.Stored;

/// A single change of the cluster state, which creates, replaces or deletes an object.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Change {
    /// Creates or replaces an object in the cluster state.
    ///
    /// @param object the complete object; the store sets the metadata when applying the change
    record Put(
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            Stored<?> object) implements Change {}

    /// Deletes an object from the cluster state.
    ///
    /// @param kind the name of a [Kind]
    record Delete(String kind, String id) implements Change {}
}
