/// Measures durations and deadlines with the monotonic clock, and detects jumps of the host's wall clock. Start
/// reading at [Deadline].
///
/// **Invariant:** setting the wall clock makes no wait longer or shorter.
@NullMarked
package io.panal.kernel.time;

import org.jspecify.annotations.NullMarked;
