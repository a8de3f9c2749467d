/// The Engine API, as used by the stock docker client: requests about this host are answered here, and requests about
/// the cluster go to core. Start at [Engine]; each class `...Calls` in the packages below answers one group
/// of paths. `ClusterCalls` passes on every path of the cluster that has no class here.
///
/// **Invariant:** converts requests to calls and results to Docker's answers; decides nothing about the cluster.
@NullMarked
package io.panal.node.engine;

import org.jspecify.annotations.NullMarked;
