/// Serves the Engine API for the stock Docker client. Requests about this host are handled here, and requests
/// about the cluster are passed to `core`.
///
/// Start at [Engine]. Each `...Calls` class in the subpackages handles a group of paths, and `ClusterCalls`
/// forwards all cluster paths that have no class here.
///
/// **Invariant:** converts requests to method calls and results to Docker's responses; decides nothing about the
/// cluster.
@NullMarked
package io.panal.node.engine;

import org.jspecify.annotations.NullMarked;
