/// Implements `panal network`, for the networks of the swarm and of the host.
///
/// **Invariant:** requests and prints networks, but contains no networking logic.
@NullMarked
package io.panal.cli.network;

import org.jspecify.annotations.NullMarked;
