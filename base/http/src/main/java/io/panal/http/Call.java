package io.panal.http;

import io.panal.api.request.Parameters;
import io.panal.api.request.Query;
import java.util.Map;

/// An HTTP request that the router has matched to a route, with the values parsed from the path.
///
/// @param exchange the request and the response
/// @param version the client's API version; the newest version if the path contains none
/// @param path the decoded path without the version, beginning with `/`
/// @param names the values of the route's path variables, such as `{id}`
public record Call(Exchange exchange, ApiVersion version, String path, Map<String, String> names) {
    public Call {
        names = Map.copyOf(names);
    }

    /// Returns the value of a path variable of the route, such as `id` in `/services/{id}`.
    ///
    /// @throws IllegalStateException if the route has no such variable
    public String name(String name) {
        String value = names.get(name);
        if (value == null) {
            throw new IllegalStateException("no {%s} in the route of %s".formatted(name, path));
        }
        return value;
    }

    /// Parses the query parameters into a record, and ignores parameters that do not exist in the client's API
    /// version.
    ///
    /// @throws io.panal.api.request.ApiRefusal 400 for a value of the wrong type
    public <T extends Record> T read(Class<T> type) {
        return Parameters.read(query(), type, version.minor());
    }

    /// Returns the query parameters of the request's URL.
    public Query query() {
        return exchange.query();
    }
}
