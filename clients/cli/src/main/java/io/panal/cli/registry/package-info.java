/// Implements `panal registry`, which manages the swarm's built-in image registry.
///
/// **Invariant:** a swarm label enables and disables the registry, so any Engine API client can do the same.
@NullMarked
package io.panal.cli.registry;

import org.jspecify.annotations.NullMarked;
