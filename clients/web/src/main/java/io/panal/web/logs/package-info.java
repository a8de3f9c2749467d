/// Streams the logs of services and tasks to the dashboard page.
///
/// **Invariant:** buffered output never exceeds a fixed size, and a response with missing lines reports the gap.
@NullMarked
package io.panal.web.logs;

import org.jspecify.annotations.NullMarked;
