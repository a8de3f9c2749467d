package io.panal.core.manager.scheduler;

import io.panal.api.model.HostCheckResults;
import io.panal.api.model.HostRequirement;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ForecastText;
import io.panal.api.reason.LeaderText;
import io.panal.api.reason.PlacementText;
import io.panal.api.reason.Reason;
import io.panal.api.request.Constraint;
import io.panal.core.store.View;
import io.panal.core.volume.PremadeVolumes;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// Explains whether each node would accept another task of a service, giving the first reason for a rejection with
/// figures.
///
/// A node with an unmet host requirement gets no volume or volume replica, and gets a task only if no other node
/// fits. The node then rejects the task as Docker does, so that the user sees the error and an update fails.
public final class NodeSuitability {
    private static final long GIB = 1L << 30;
    private static final long MIB = 1L << 20;

    /// The snapshot of the cluster state from which the nodes' loads are read.
    private final View view;
    /// The reservations and constraints of the task to be placed.
    private final PlacementRequirements need;
    /// The paths, devices, ports and networks that the service needs on a host; empty if nothing is checked.
    private final Optional<HostRequirements> requirements;
    /// The volumes that all tasks of the service need, and that no node creates by itself.
    private final List<String> premadeVolumes;

    NodeSuitability(View view, PlacementRequirements placementRequirements) {
        this.view = view;
        this.need = placementRequirements;
        this.requirements = view.services()
                .find(placementRequirements.service())
                .filter(service -> service.revision()
                        .equals(placementRequirements.revision().id()))
                .flatMap(service -> HostRequirements.of(service, view));
        this.premadeVolumes = view.services()
                .find(placementRequirements.service())
                .map(service -> PremadeVolumes.among(
                        VolumeUse.of(service, placementRequirements.revision().spec(), 1).stream()
                                .filter(use -> !use.isOfSlot())
                                .toList(),
                        service,
                        view))
                .orElse(List.of());
    }

    /// The result of checking one node for another task of a service.
    ///
    /// @param reason the reason for rejecting the task; empty if the node would accept the task
    public record NodeVerdict(Id<Node> node, Optional<String> reason) {}

    /// Creates a checker for placing a task of the service's current spec.
    static NodeSuitability forService(Service service, View view) {
        return new NodeSuitability(
                view, PlacementRequirements.of(view.revisions().require(service.revision())));
    }

    /// Returns, for each node in ID order, whether the node would accept another task of the service.
    public static List<NodeVerdict> of(Service service, View view) {
        NodeSuitability suitability = forService(service, view);
        return view.nodes().all().stream()
                .map(node -> new NodeVerdict(
                        node.id(),
                        suitability.findRejectionReason(node).or(() -> findAbsentVolume(service, node, view))))
                .toList();
    }

    /// Names a pinned volume that all tasks of a service need, and that another node has.
    private static Optional<String> findAbsentVolume(Service service, Node node, View view) {
        return VolumeUse.of(service, service.spec().taskTemplate(), 1).stream()
                .filter(use -> !use.isOfSlot())
                .flatMap(use -> view.volumeNamed(use.name()).stream())
                .flatMap(volume -> volume
                        .owner()
                        .filter(owner -> !owner.equals(node.id()))
                        .flatMap(view.nodes()::find)
                        .map(owner -> PlacementText.VOLUME_ELSEWHERE.format(volume.name(), owner.hostname()))
                        .stream())
                .findFirst();
    }

    /// Returns advice for the user on how to make an unschedulable task fit on a node.
    public static Reason suggestRemedy(Task waiting, View view) {
        PlacementRequirements need = PlacementRequirements.of(view.revisionOf(waiting));
        String service = view.services().require(waiting.serviceId()).spec().name();
        List<Node> open =
                view.nodes().all().stream().filter(Filters::acceptsTasks).toList();
        NodeRejection nearest = open.stream()
                .filter(node -> Constraint.allMatch(need.constraints(), node))
                .flatMap(node -> Candidate.of(node, need, view).refusal(need).stream())
                .max(Comparator.naturalOrder())
                .orElse(open.isEmpty() ? NodeRejection.NOT_AVAILABLE : NodeRejection.CONSTRAINTS);
        return switch (nearest) {
            case NOT_AVAILABLE -> ForecastText.INVITE_NODE.with();
            case RESOURCES -> ForecastText.RESERVE_LESS.with(service);
            case PLUGIN, PLATFORM -> ForecastText.ADD_FITTING_NODE.with();
            case CONSTRAINTS -> ForecastText.MEET_CONSTRAINTS.with();
            case HOST_PORT -> ForecastText.PUBLISH_BY_INGRESS.with();
            case DAEMON_MEMORY -> ForecastText.RAISE_HEAP.with();
            case MAX_REPLICAS -> ForecastText.RAISE_REPLICA_LIMIT.with(need.maxReplicas() + 1, service);
        };
    }

    /// Returns why a node rejects a task, as a clause that can follow "which"; empty if the node accepts the task.
    static Optional<String> rejectionClause(PlacementRequirements need, Node node, Candidate candidate, View view) {
        var suitability = new NodeSuitability(view, need);
        return candidate.refusal(need).map(refusal -> switch (refusal) {
            case NOT_AVAILABLE -> unavailabilityClause(node);
            case RESOURCES, HOST_PORT ->
                PlacementText.NO_ROOM.format(suitability.describeRejection(refusal, node, candidate));
            case PLUGIN, CONSTRAINTS, PLATFORM, MAX_REPLICAS, DAEMON_MEMORY ->
                suitability.describeRejection(refusal, node, candidate);
        });
    }

    /// Predicts why the node of a newly assigned task will reject the task, such as
    /// `NODE lacks the bind source /srv`. Returns empty if no rejection is expected.
    public static Optional<String> expectedRejection(Task task, View view) {
        if (task.status().state() != TaskState.ASSIGNED) {
            return Optional.empty();
        }
        var suitability = new NodeSuitability(view, PlacementRequirements.of(view.revisionOf(task)));
        return task.nodeId()
                .flatMap(view.nodes()::find)
                .flatMap(node -> suitability.hostObstacle(node).map(reason -> node.hostname() + " " + reason));
    }

    /// Describes a host requirement that the node is known not to meet, as a clause that can follow "which".
    Optional<String> hostObstacle(Node node) {
        return findRequirement(node, HostCheckResults::lacks)
                .or(() -> missingAddress(node))
                .or(() -> premadeVolumes.stream()
                        .filter(name -> !node.storage().volumes().containsKey(name))
                        .findFirst()
                        .map(PlacementText.PREMADE_VOLUME::format))
                .map(PlacementText.LACKS::format);
    }

    /// Describes a host requirement that the node must confirm, but has not reported on yet.
    Optional<String> pendingCheck(Node node) {
        return requirements.filter(HostRequirements::needsConfirmation).isPresent()
                ? findRequirement(node, HostCheckResults::isPending)
                : Optional.empty();
    }

    /// Describes the first host requirement for which the node's reported results match `condition`, such as
    /// missing or not yet checked.
    private Optional<String> findRequirement(Node node, BiPredicate<HostCheckResults, HostRequirement> condition) {
        if (requirements.isEmpty() || node.hostChecks().isEmpty()) {
            return Optional.empty();
        }
        HostCheckResults results = node.hostChecks().get();
        return requirements.get().forNode(node).stream()
                .filter(requirement -> condition.test(results, requirement))
                .findFirst()
                .map(HostRequirement::describe);
    }

    /// Describes a host IP address that a published port needs and the node lacks. A moving address that may fail
    /// over to the node counts as available.
    private Optional<String> missingAddress(Node node) {
        for (PortConfig port : need.revision().hostPorts()) {
            String address = port.address();
            boolean isAvailable = address.isEmpty()
                    || node.hasAddress(address)
                    || node.addressReport().hosts().anyMatch(address::equals)
                    || node.addressReport().stateOf(address).isPresent();
            if (!isAvailable) {
                return Optional.of(PlacementText.THE_ADDRESS.format(address));
            }
        }
        return Optional.empty();
    }

    /// Returns "is down", "is drained" or "is paused" for a node that accepts no tasks.
    static String unavailabilityClause(Node node) {
        if (node.status().state() != Node.State.READY) {
            return PlacementText.NODE_DOWN.format();
        }
        return node.spec().availability() == Node.Availability.DRAIN
                ? PlacementText.IS_DRAINED.format()
                : PlacementText.IS_PAUSED.format();
    }

    /// Returns why the node cannot run another task of the service; empty if the node is suitable.
    private Optional<String> findRejectionReason(Node node) {
        Candidate candidate = Candidate.of(node, need, view);
        return candidate
                .refusal(need)
                .map(refusal -> describeRejection(refusal, node, candidate))
                .or(() -> hostObstacle(node));
    }

    /// Expands the scheduler's reason for rejecting a node into a detailed phrase, such as "does not meet
    /// node.role==manager".
    private String describeRejection(NodeRejection refusal, Node node, Candidate candidate) {
        return switch (refusal) {
            case NOT_AVAILABLE -> describeAvailability(node);
            case RESOURCES ->
                ResourceShortage.find(need.reserved(), node, view.loads().of(node.id()))
                        .map(NodeSuitability::describeShortage)
                        .orElse(PlacementText.TOO_FEW_RESOURCES.format());
            case PLUGIN -> PlacementText.NO_DRIVER.format();
            case CONSTRAINTS -> describeUnmetConstraint(node);
            case PLATFORM -> describePlatformMismatch(node);
            case HOST_PORT -> describePortConflict(node);
            case DAEMON_MEMORY -> PlacementText.NO_DAEMON_MEMORY.format();
            case MAX_REPLICAS -> PlacementText.REPLICA_LIMIT.format(candidate.replicas(), need.maxReplicas());
        };
    }

    /// Returns a phrase that explains why a down, drained or paused node takes no tasks.
    private static String describeAvailability(Node node) {
        if (node.status().state() != Node.State.READY) {
            String message = node.status().message();
            if (node.isDown()) {
                return message.isEmpty()
                        ? PlacementText.NODE_DOWN.format()
                        : PlacementText.NODE_DOWN_BECAUSE.format(message);
            }
            String state = node.status().state().word();
            return message.isEmpty()
                    ? LeaderText.NODE_IN_STATE.format(state)
                    : LeaderText.NODE_IN_STATE_BECAUSE.format(state, message);
        }
        return PlacementText.NODE_UNAVAILABLE.format(node.spec().availability().word());
    }

    /// Returns a phrase such as "needs 2 CPU, has 0.5 of 4 free".
    private static String describeShortage(ResourceShortage shortage) {
        long free = Math.max(0, shortage.free());
        return switch (shortage.kind()) {
            case ResourceShortage.CPU ->
                PlacementText.TOO_LITTLE.format(
                        formatCpus(shortage.requested()), "CPU", formatCpus(free), formatCpus(shortage.capacity()));
            case ResourceShortage.MEMORY ->
                PlacementText.TOO_LITTLE_MEMORY.format(
                        formatMemory(shortage.requested()), formatMemory(free), formatMemory(shortage.capacity()));
            case String kind -> PlacementText.TOO_LITTLE.format(shortage.requested(), kind, free, shortage.capacity());
        };
    }

    private static String formatCpus(long nanoCpus) {
        return formatQuotient(nanoCpus, 1_000_000_000L);
    }

    /// Formats a size in GiB, or in MiB below 1 GiB.
    private static String formatMemory(long bytes) {
        return bytes >= GIB ? formatQuotient(bytes, GIB) + " GiB" : formatQuotient(bytes, MIB) + " MiB";
    }

    /// Formats `count / unit` with up to two decimals. Rounds down, so that insufficient free resources never look
    /// sufficient.
    private static String formatQuotient(long count, long unit) {
        return BigDecimal.valueOf(count)
                .divide(BigDecimal.valueOf(unit), 2, RoundingMode.DOWN)
                .stripTrailingZeros()
                .toPlainString();
    }

    /// Returns a phrase that names the first placement constraint that the node fails.
    private String describeUnmetConstraint(Node node) {
        return need.constraints().stream()
                .filter(constraint -> !constraint.isMetBy(node))
                .findFirst()
                .map(constraint -> PlacementText.CONSTRAINT_UNMET.format(
                        constraint.key() + (constraint.equal() ? "==" : "!=") + constraint.value()))
                .orElse(PlacementText.CONSTRAINTS_UNMET.format());
    }

    /// Returns a phrase such as "is linux/arm64, and the image is for linux/amd64".
    private String describePlatformMismatch(Node node) {
        String platform = node.description()
                .map(description -> formatPlatform(description.platform()))
                .orElse(LeaderText.UNKNOWN_PLATFORM.format());
        String requested =
                need.revision().spec().placement().map(TaskSpec.Placement::platforms).orElse(List.of()).stream()
                        .map(NodeSuitability::formatPlatform)
                        .collect(Collectors.joining(", "));
        return PlacementText.OTHER_PLATFORM.format(platform, requested);
    }

    private static String formatPlatform(TaskSpec.Platform platform) {
        return platform.os() + "/" + platform.architecture();
    }

    /// Returns a phrase that names the occupied host port on the node, and the service that uses the port.
    private String describePortConflict(Node node) {
        for (Task task : view.tasksOn(node.id())) {
            Optional<PortConfig> taken =
                    task.isAssigned() && !task.isEnded() ? findConflictingPort(hostPorts(task)) : Optional.empty();
            if (taken.isPresent()) {
                return PlacementText.PORT_TAKEN_BY.format(
                        taken.get().publishedPort() + "/"
                                + taken.get().protocol().word(),
                        view.services()
                                .find(task.serviceId())
                                .map(service -> service.spec().name())
                                .orElse(LeaderText.A_STOPPING_TASK.format()));
            }
        }
        return PlacementText.PORT_TAKEN.format();
    }

    /// Returns the ports that the task publishes in host mode.
    private List<PortConfig> hostPorts(Task task) {
        return view.revisions().require(task.origin().revision()).hostPorts();
    }

    /// Returns the first of `ports` that overlaps a host port of the task to be placed.
    private Optional<PortConfig> findConflictingPort(List<PortConfig> ports) {
        var needed = PortConfig.groupByNumber(need.revision().hostPorts());
        return ports.stream()
                .filter(port -> needed.getOrDefault(port.publishedPort(), List.of()).stream()
                        .anyMatch(port::overlaps))
                .findFirst();
    }
}
