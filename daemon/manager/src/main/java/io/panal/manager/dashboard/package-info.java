/// Starts, confines and ends the process of the served dashboard.
///
/// **Invariant:** that process reaches nothing but the session socket, and never outlives the daemon.
@NullMarked
package io.panal.manager.dashboard;

import org.jspecify.annotations.NullMarked;
