/// Computes the desired network configuration of all nodes: addresses, load-balanced services, ports and DNS
/// names. Start at [Endpoints]; [Mesh] describes one network.
///
/// **Invariant:** the result depends only on the cluster state. Earlier results are only a cache.
@NullMarked
package io.panal.core.manager.endpoints;

import org.jspecify.annotations.NullMarked;
