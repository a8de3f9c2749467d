/// Decides how many tasks each service has, and of which revision: replicas, restarts, rolling updates and jobs.
/// Start at [ServiceReconciler]; [Updater] handles updates, and [Restarts] replaces tasks that have ended.
///
/// **Invariant:** decisions depend only on the cluster state and the time. This package does not choose nodes.
@NullMarked
package io.panal.core.manager.orchestrator;

import org.jspecify.annotations.NullMarked;
