/// Finds the changes of services that would separate them from their data, or split it over nodes.
///
/// [io.panal.core.manager.mounts.MountReview] compares the services of a proposal with those that run, and lists
/// the risks. The nodes then say which of these places have files, and each risk becomes an objection or is dropped.
///
/// **Invariant:** nothing here changes the cluster's state, and a node that has used a place and does not respond
/// counts as having files there.
@NullMarked
package io.panal.core.manager.mounts;

import org.jspecify.annotations.NullMarked;
