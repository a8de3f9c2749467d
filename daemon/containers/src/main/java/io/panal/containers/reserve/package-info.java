/// Reserves memory and PIDs for the host, by limiting all containers together.
///
/// **Invariant:** only the limits of the containers' common parent cgroup are written, never a single container's
/// limits.
@NullMarked
package io.panal.containers.reserve;

import org.jspecify.annotations.NullMarked;
