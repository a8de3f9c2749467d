package io.panal.web.server;

import io.panal.http.Router;

/// Calls for one subject.
public interface RouteGroup {
    void register(Router router);
}
