/// Implements the cluster half of the Docker Engine API: converts a request to a response, or to a command for the
/// leader. Start at [ClusterApi#handle]. A request takes these steps:
///
/// 1. The daemon passes an [ApiRequest], a view (the immutable cluster state) and the node's [SwarmStanding] to
///    [ClusterApi].
/// 2. [ClusterApi] matches the method and path against the route table, [io.panal.api.request.Operation]. Host
///    routes yield [ApiResult.ForHost], and cluster routes fail with 503 on a node that is not a manager.
/// 3. The handler class for the group of paths, such as [ServiceCalls] or [NodeCalls], receives the request as a
///    [RequestContext].
/// 4. [io.panal.api.request.Query] and [Filters] parse the parameters. [Bodies] parses the JSON body, with
/// [io.panal.api.request.SyntaxErrors], [io.panal.api.request.FieldNames] and [io.panal.api.request.JsonShape]
/// reproducing the behaviour and messages of Go's `encoding/json`. 5. [Lookup] resolves names, IDs and ID prefixes
/// to stored objects. For a service, [ServiceSpecJson] converts the spec to the model, and
/// [io.panal.api.request.ServiceRules] validates the spec as swarmkit does. 6. A read is served from the view:
/// [ApiJson] serializes the objects in Docker's format, and lists are streamed lazily as [ApiResult.StreamedList].
/// 7. A write returns [ApiResult.Submit] with a command. The daemon sends the command to the leader, and
///    [ApiResult.Submit#toHttpResult] maps the leader's response to an HTTP status.
/// 8. Any handler may throw [io.panal.api.request.ApiRefusal], which [ClusterApi] converts to an error response.
///
/// Outside this flow, [HostRequests], [io.panal.api.request.Parameters] and [OlderVersions] parse requests for the
/// host's own routes. [ClusterEvents] derives `docker events` from committed batches, and [ChangedFields] summarizes
/// a command for the audit log.
///
/// **Invariant:** this package reads the cluster state, but only the leader changes the state.
@NullMarked
package io.panal.core.engine;

import org.jspecify.annotations.NullMarked;
