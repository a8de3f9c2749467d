/// Implements the HTTP/1.1 server: unix and TLS sockets, one virtual thread for each request, blocking streams,
/// and upgrades to raw streams. Start reading at [HttpServer]; [Router] finds the [Endpoint] of a request.
///
/// **Invariant:** the package has no notion of containers, services or nodes; a [Handler] decides each response.
@NullMarked
package io.panal.http;

import org.jspecify.annotations.NullMarked;
