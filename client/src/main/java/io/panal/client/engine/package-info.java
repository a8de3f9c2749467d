/// A small HTTP client for the Docker Engine API.
///
/// **Invariant:** sends one request at a time; knows paths, JSON and errors, but not their meaning.
@NullMarked
package io.panal.client.engine;

import org.jspecify.annotations.NullMarked;
