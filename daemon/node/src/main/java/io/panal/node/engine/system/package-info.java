/// Serves the Engine API's routes about the daemon: version, info, events, disk usage and metrics.
///
/// **Invariant:** these routes change no state.
@NullMarked
package io.panal.node.engine.system;

import org.jspecify.annotations.NullMarked;
