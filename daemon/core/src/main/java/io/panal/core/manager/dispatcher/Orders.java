package io.panal.core.manager.dispatcher;

import io.panal.api.model.Cluster;
import io.panal.api.model.Deployment;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.HostChecklist;
import io.panal.core.agent.LogRetention;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.expansion.TaskPayloads;
import io.panal.core.manager.endpoints.Endpoints;
import io.panal.core.manager.orchestrator.PreStartHooks;
import io.panal.core.manager.orchestrator.UpdatePrePulls;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.sharing.SubstitutedImages;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.PremadeVolumes;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Computes a node's orders, the complete desired state for that node, from the cluster state.
final class Orders {
    /// The interval between a node's heartbeats, unless the swarm's spec sets an interval.
    private static final Duration DEFAULT_HEARTBEAT = Duration.ofSeconds(5);

    /// The minimum heartbeat period, which overrides a user's setting. A shorter period would keep all nodes busy,
    /// and brief delays would mark nodes as down.
    private static final Duration HEARTBEAT_PERIOD_MIN = Duration.ofMillis(500);

    private Orders() {}

    /// Returns the swarm's configured or default heartbeat interval, but at least [#HEARTBEAT_PERIOD_MIN].
    static Duration heartbeatPeriod(View view) {
        return view.cluster()
                .map(Cluster::spec)
                .flatMap(spec -> spec.dispatcher().heartbeatPeriod())
                .filter(period -> period.isPositive())
                .map(period -> period.compareTo(HEARTBEAT_PERIOD_MIN) < 0 ? HEARTBEAT_PERIOD_MIN : period)
                .orElse(DEFAULT_HEARTBEAT);
    }

    /// The inputs that are the same for every node's desired state, computed once per cluster state.
    ///
    /// @param managers the addresses of the managers
    /// @param generation the newest generation of the Raft log
    record SharedInputs(
            View view,
            PreStartHooks preparation,
            List<String> managers,
            Duration heartbeat,
            Assignments.Trust trust,
            long generation,
            Quarantine quarantine,
            Optional<LogRetention> logs) {
        /// Extracts the settings that all nodes receive, such as manager addresses and the CA, from the
        /// cluster state.
        static SharedInputs of(View view, Quarantine quarantine) {
            return new SharedInputs(
                    view,
                    new PreStartHooks(view),
                    view.nodesWithManagerAddress().stream()
                            .flatMap(other -> other.managerAddress().stream())
                            .collect(Collectors.toUnmodifiableList()),
                    Orders.heartbeatPeriod(view),
                    view.cluster().map(Cluster::authority).map(Orders::trust).orElse(Assignments.Trust.UNCHANGED),
                    view.nodesWithRaftLog().stream()
                            .flatMap(node -> node.membership().member().stream())
                            .mapToLong(Membership.LogId::generation)
                            .max()
                            .orElse(0),
                    quarantine,
                    view.cluster().map(cluster -> LogRetention.of(cluster.spec().labels())));
        }
    }

    /// Assembles the complete desired state that the leader sends to a node. The sequence number (generation) is
    /// 0, and is set on sending.
    static Assignments of(
            Node node,
            SharedInputs common,
            Endpoints endpoints,
            TaskOrders tasks,
            List<VolumeOrder> volumes,
            HostChecklist checklist) {
        return new Assignments(
                0,
                tasks.assignments(),
                volumes,
                endpoints.ordersFor(node, tasks.networks(), common.view()),
                common.managers(),
                common.heartbeat(),
                node.actsAsManager() ? Node.Role.MANAGER : Node.Role.WORKER,
                common.trust(),
                Optional.of(new Membership.Orders(
                        node.membership().phase(),
                        common.generation(),
                        node.membership().dismissed())),
                common.logs(),
                Optional.of(checklist),
                AnonymousVolumes.servicesOn(node.id(), common.view()),
                ReconnectTimes.backoffMax(common.view().nodes().size()));
    }

    /// Returns the CA certificate and the desired issuer key that nodes must trust.
    private static Assignments.Trust trust(Cluster.RootCa ca) {
        return new Assignments.Trust(ca.caCertificate(), ca.desiredTlsInfo().certIssuerPublicKey());
    }

    /// Returns everything that a node needs to run one task. After an exception, marks the task's service to be
    /// skipped (quarantined), and returns empty.
    static Optional<Assignment> assignment(Task task, TaskState desired, SharedInputs common) {
        return common.quarantine()
                .attempt(task.serviceId(), () -> Optional.of(computeAssignment(task, desired, common)));
    }

    /// Collects everything that a node needs to run a task: spec, networks, secrets, configs, registry credentials
    /// and volumes.
    private static Assignment computeAssignment(Task task, TaskState desired, SharedInputs common) {
        View view = common.view();
        Revision revision = view.revisionOf(task);
        Optional<Service> service = view.services().find(task.serviceId());
        return new Assignment(
                task.id(),
                task.origin().slot(),
                desired,
                new Assignment.ServiceIdentity(
                        task.serviceId(),
                        service.map(owner -> owner.spec().name())
                                .orElse(task.serviceId().value()),
                        service.map(owner -> owner.spec().labels()).orElse(Map.of()),
                        service.flatMap(Service::deployment)
                                .filter(Deployment::isConfined)
                                .isPresent(),
                        // Only a task that has no container yet needs an image.
                        task.status().containerStatus().isPresent()
                                ? ""
                                : SubstitutedImages.findKeptDigest(task, view).orElse(""),
                        PremadeVolumes.neverPlain(task, view)),
                revision.spec(),
                common.preparation().extensionsFor(task),
                revision.hostPorts(),
                task.networksAttachments(),
                task.networksAttachments().stream()
                        .anyMatch(attachment -> view.networks()
                                .find(attachment.network())
                                .filter(network -> network.spec().ingress())
                                .isPresent()),
                task.networksAttachments().stream()
                        .anyMatch(attachment -> view.networks()
                                .find(attachment.network())
                                .filter(network -> network.spec().driver().equals("host"))
                                .isPresent()),
                task.isLive() ? TaskPayloads.of(task, revision, view) : Map.of(),
                revision.registryAuth(),
                revision.managerDigest(),
                volumeClaims(task, view),
                service.flatMap(owner -> UpdatePrePulls.findRequiredPull(task, owner, view)),
                task.isEnded()
                        ? 0
                        : task.fence()
                                .map(fence -> fence.needsLease() ? fence.number() : Assignment.HELD)
                                .orElse(0L),
                AnonymousVolumes.areKeptBy(task, view)
                        ? service.map(owner -> new Assignment.Inheritance(
                                AnonymousVolumes.generationOf(owner, view), task.isDesired()))
                        : Optional.empty(),
                service.flatMap(owner -> TaskProbes.of(task, owner, view)));
    }

    /// Returns the node-pinned volumes that a task mounts, each with whether the task needs exclusive access.
    private static List<Assignment.Claim> volumeClaims(Task task, View view) {
        return view.volumes().size() == 0
                ? List.of()
                : VolumeClaims.pinningUses(task, view).stream()
                        .filter(use -> view.volumeNamed(use.name()).isPresent())
                        .map(use -> new Assignment.Claim(use.name(), use.isExclusive()))
                        .toList();
    }

    /// Returns the desired task state to send to the node. Nodes do not distinguish jobs from other services, so a
    /// task that should complete is ordered to run. An ended task is never started again.
    static TaskState desiredStateForNode(Task task) {
        if (task.desiredState() == TaskState.COMPLETE) {
            return task.isEnded() ? TaskState.SHUTDOWN : TaskState.RUNNING;
        }
        return task.isEnded() && task.isDesired() ? TaskState.SHUTDOWN : task.desiredState();
    }
}
