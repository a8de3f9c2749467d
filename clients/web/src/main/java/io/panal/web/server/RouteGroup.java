package io.panal.web.server;

import io.panal.http.Router;

/// A group of related HTTP endpoints of the web server.
public interface RouteGroup {
    /// Registers this group's endpoints with the router.
    void register(Router router);
}
