/// Implements `panal dashboard serve`, `status` and `stop`.
///
/// **Invariant:** the daemon decides whether the dashboard is served; these commands print its messages.
@NullMarked
package io.panal.cli.dashboard;

import org.jspecify.annotations.NullMarked;
