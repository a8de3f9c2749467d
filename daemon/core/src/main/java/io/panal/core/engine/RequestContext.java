package io.panal.core.engine;

import io.panal.api.model.Stored;
import io.panal.api.request.Query;
import io.panal.core.access.Visibility;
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
    /// Returns whether the requesting user may see an object. Long lists use this check to skip hidden objects
    /// before the response is filtered.
    boolean isVisible(Stored<?> object) {
        return visibility.isEmpty() || visibility.get().isVisible(object);
    }

    /// Returns the request's URL query parameters.
    Query query() {
        return request.query();
    }

    /// Returns the result that passes this request from the cluster API to the host's local API.
    ApiResult deferToHost() {
        return new ApiResult.ForHost();
    }
}
