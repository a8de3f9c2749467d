/// A small HTTP client for the Docker Engine API.
///
/// **Invariant:** each connection sends one request at a time. The package handles paths, JSON and errors, but
/// does not interpret the objects.
@NullMarked
package io.panal.client.engine;

import org.jspecify.annotations.NullMarked;
