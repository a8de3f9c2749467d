/// Defines the objects of the cluster state, with the names and structure of the Docker Engine API. The API's
/// JSON, the Raft log and the orders sent to nodes all use these records. Start at [Service] and [Task]; [Stored]
/// lists all kinds.
///
/// A service passes through the model as follows:
///
/// 1. A client sends a [ServiceSpec], whose [TaskSpec] and [ContainerSpec] describe the tasks. [ServiceExtensions]
///    holds the settings that Docker's specification lacks.
/// 2. [Settings] parses the `io.panal.*` labels once, according to the table [Label]. [LabelErrors] collects the
///    invalid labels.
/// 3. The leader stores a [Service]. Every stored object has an [Id], and a [Meta] with the version and timestamps
///    that the store sets.
/// 4. A [Revision] captures the task settings of a version of the spec. Each [Task] refers to a revision instead
///    of copying the spec.
/// 5. The leader gives each task addresses in the service's [Network]s, and assigns the task to a [Node]. A task
///    may use a [Secret], a [Config] or a pinned [Volume].
/// 6. The node reports a [TaskStatus], whose [TaskState] only advances.
/// 7. Labels may declare an HTTPS [Route] to the service, for which the leader obtains a [Certificate].
/// 8. Nodes report each fault as a [Condition], which users see as a [Problem].
///
/// [Cluster] holds the swarm-wide settings and the CA, [Membership] tracks a node's role change, [User] is an API
/// account, and [StackRecord] is an entry of a stack's history.
///
/// **Invariant:** this package contains only records and their parts. Methods that change a record return a copy,
/// and take times as arguments.
@NullMarked
package io.panal.api.model;

import org.jspecify.annotations.NullMarked;
