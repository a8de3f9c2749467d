package io.panal.core.api;

import io.panal.core.access.Visibility;
import io.panal.core.model.Stored;
import io.panal.core.store.View;
import java.util.Optional;
import java.util.function.Supplier;

/// A request, and everything else on which its response depends.
///
/// @param keys creates keys and certificates
/// @param freshName returns a new id: 25 characters of base 36
record RequestContext(
        ApiRequest request,
        View view,
        SwarmStanding.Manager standing,
        Supplier<String> freshName,
        KeyMaker keys,
        Optional<Visibility> visibility) {
    /// Spares a long list the work for objects that the gate would drop.
    boolean isVisible(Stored<?> object) {
        return visibility.isEmpty() || visibility.get().isVisible(object);
    }

    Query query() {
        return request.query();
    }

    ApiResult deferToHost() {
        return new ApiResult.ForHost();
    }
}
