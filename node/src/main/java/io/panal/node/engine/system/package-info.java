/// Routes about the daemon itself: version, facts, events, disk usage, metrics.
///
/// **Invariant:** changes nothing.
@NullMarked
package io.panal.node.engine.system;

import org.jspecify.annotations.NullMarked;
