package io.panal.core.api;

import io.panal.core.access.Visibility;
import io.panal.core.model.Stored;
import io.panal.core.store.View;
import java.util.Optional;
import java.util.function.Supplier;

/// An API request together with the cluster state and the other inputs that a handler needs.
///
/// @param freshName the supplier of new IDs: 25 characters of base 36
/// @param keys the generator of keys and certificates
/// @param visibility the filter for a non-admin user; empty for an administrator
record RequestContext(
        ApiRequest request,
        View view,
        SwarmStanding.Manager standing,
        Supplier<String> freshName,
        KeyMaker keys,
        Optional<Visibility> visibility) {
    /// Returns whether the requesting user may see an object. Lets a long list skip objects that the access gate
    /// would drop anyway.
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
