package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.DataText;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reviews a proposal in two steps: finds its risks and the questions for the nodes, and then turns the nodes'
/// responses into objections.
public final class MountReview {
    /// Limits the questions for one node. Further locations count as if the node had not responded.
    public static final int PROBES_MAX = 500;

    /// Stands for the ID of a service that does not exist.
    static final Id<Service> NEW_ID = new Id<>("new");

    /// Limits the warnings about one update, because each slot may have a volume.
    private static final int WARNINGS_MAX = 10;

    private final Proposal proposal;
    private final View view;
    private final List<MountRisk> risks = new ArrayList<>();
    /// The questions for each node, each with its position in the node's response.
    private final Map<Id<Node>, Map<DataProbe, Integer>> probes = new TreeMap<>();

    /// Finds the risks of a proposal.
    ///
    /// @param mayAsk whether the user may learn what the nodes have in a location
    public MountReview(Proposal proposal, Predicate<DataLocation> mayAsk, View view) {
        this.proposal = proposal;
        this.view = view;
        Map<String, ServiceMounts> present = new TreeMap<>();
        proposal.present().forEach(service -> present.put(service.spec().name(), new ServiceMounts(service)));
        Map<String, ServiceMounts> proposed = new TreeMap<>();
        for (ServiceSpec spec : proposal.services()) {
            Id<Service> id = Optional.ofNullable(present.get(spec.name()))
                    .map(known -> known.service().id())
                    .orElse(NEW_ID);
            proposed.put(spec.name(), new ServiceMounts(Service.create(id, spec, new Id<>("none"), Instant.EPOCH)));
        }
        findSplitVolumes(present, proposed);
        findLeftData(present, proposed);
        risks.stream().filter(risk -> mayAsk.test(risk.probe().location())).forEach(this::addProbes);
    }

    /// Returns the warnings for a client that has updated a service without a review, as Docker's does.
    public static List<String> warnOfLeftData(Service previous, Service next, View view) {
        if (previous.revision().equals(next.revision())) {
            return List.of();
        }
        return new MountChanges(new ServiceMounts(previous), new ServiceMounts(next), Proposal.Origin.OPTIONS, view)
                .findAll().stream()
                        // Only a node can tell whether two paths lead to the same socket.
                        .filter(left -> !MountChanges.isSocket(left.probe().location()))
                        .flatMap(left -> left.describe(DataText.LEAVES_DATA, Map.of()).stream())
                        .limit(WARNINGS_MAX)
                        .toList();
    }

    /// Returns the questions for each node.
    public Map<Id<Node>, List<DataProbe>> probes() {
        Map<Id<Node>, List<DataProbe>> lists = new TreeMap<>();
        probes.forEach((node, questions) -> lists.put(node, List.copyOf(questions.keySet())));
        return lists;
    }

    /// Returns the objections to the proposal.
    ///
    /// @param responses what each node has found, in the order of its [#probes]; lacks the nodes that have not
    ///     responded
    public List<Objection> assess(Map<Id<Node>, List<Volume.Content>> responses) {
        List<Objection> objections = new ArrayList<>();
        for (MountRisk risk : risks) {
            Map<Id<Node>, Volume.Content> contents = new TreeMap<>();
            for (Node node : risk.nodes()) {
                List<Volume.Content> response = responses.getOrDefault(node.id(), List.of());
                Integer index = probes.getOrDefault(node.id(), Map.of()).get(risk.probe());
                if (index != null && index < response.size()) {
                    contents.put(node.id(), response.get(index));
                }
            }
            risk.assess(contents).ifPresent(objections::add);
        }
        return objections.stream().distinct().toList();
    }

    private void addProbes(MountRisk risk) {
        // A name with a node's placeholder is no name, and the state knows the anonymous volumes.
        boolean isUnasked = risk.probe().location().name().contains("{{")
                || risk.probe().location().kind() == DataLocation.Kind.ANONYMOUS;
        for (Node node : isUnasked ? List.<Node>of() : risk.nodes()) {
            if (!node.isDown()) {
                Map<DataProbe, Integer> questions = probes.computeIfAbsent(node.id(), _ -> new LinkedHashMap<>());
                if (questions.size() < PROBES_MAX) {
                    questions.putIfAbsent(risk.probe(), questions.size());
                }
            }
        }
    }

    private void findLeftData(Map<String, ServiceMounts> present, Map<String, ServiceMounts> proposed) {
        Map<String, ServiceMounts> previous = new TreeMap<>(present);
        if (!proposal.stack().isEmpty()) {
            var removed = new RemovedServices(proposal, proposed.values(), view);
            present.values().stream()
                    .filter(service -> !proposed.containsKey(service.name()))
                    .flatMap(removed::findDataOf)
                    .forEach(risks::add);
            if (proposal.origin() == Proposal.Origin.FILE) {
                if (view.servicesOfStack(proposal.stack()).isEmpty()) {
                    removed.findVolumesOfRemovedStack().forEach(risks::add);
                } else {
                    previous.putAll(removed.findRemovedSinceRelease());
                }
            }
        }
        proposed.forEach((name, next) -> {
            if (previous.containsKey(name)) {
                risks.addAll(new MountChanges(previous.get(name), next, proposal.origin(), view).findAll());
                findJoinedVolumes(previous.get(name).service(), next.service()).forEach(risks::add);
            }
        });
    }

    /// Finds the volumes that the proposed services would split. A file must say what it means also for a service
    /// that runs already; other commands may go on with a split that exists or has existed.
    private void findSplitVolumes(Map<String, ServiceMounts> present, Map<String, ServiceMounts> proposed) {
        if (proposal.origin() == Proposal.Origin.ROLLBACK) {
            return;
        }
        Map<String, Long> userCounts = proposed.values().stream()
                .flatMap(service ->
                        usesOf(service.service()).map(VolumeUse::name).distinct())
                .collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting()));
        proposed.forEach((name, next) -> {
            List<String> split = Optional.ofNullable(present.get(name))
                    .map(previous -> SplitVolume.findNames(previous.service(), view))
                    .orElse(List.of());
            for (String volume : SplitVolume.findNames(
                    next.service(),
                    mounted -> userCounts.getOrDefault(mounted, 0L) > 1 || hasOtherUser(mounted, next),
                    view)) {
                if (proposal.origin() == Proposal.Origin.FILE || !split.contains(volume)) {
                    risks.add(new SplitVolume(
                            name, volume, split.contains(volume), DataNodes.allowedFor(next.service(), view)));
                }
            }
        });
    }

    private boolean hasOtherUser(String volume, ServiceMounts service) {
        return view.mounts().usersOf(volume).stream()
                .anyMatch(user -> !user.service().equals(service.service().id()));
    }

    /// Finds the volumes that a running service has on each node, and that its next version would pin.
    private Stream<JoinedVolume> findJoinedVolumes(Service previous, Service next) {
        Set<String> unpinned = usesOf(previous)
                .filter(use -> use.isWritable() && !use.isPinned())
                .map(VolumeUse::name)
                .collect(Collectors.toCollection(TreeSet::new));
        boolean isStopped = next.spec().mode() instanceof ServiceSpec.Mode.Replicated mode && mode.count() == 0;
        if (unpinned.isEmpty() || isStopped) {
            return Stream.empty();
        }
        Optional<Task> first = view.tasksOf(previous.id()).stream()
                .filter(task -> task.isLive() && task.isAssigned())
                .min(Comparator.comparingInt(task -> task.origin().slot()));
        Optional<Node> home = first.flatMap(Task::nodeId).flatMap(view.nodes()::find);
        if (home.isEmpty()) {
            return Stream.empty();
        }
        boolean isScaleToOne =
                proposal.origin() == Proposal.Origin.OPTIONS && next.spec().replicas() == 1;
        return usesOf(next)
                .filter(use -> use.isPinned() && unpinned.contains(use.name()))
                .map(VolumeUse::name)
                .filter(name -> view.volumeNamed(name).isEmpty())
                .map(name -> new JoinedVolume(
                        previous.spec().name(),
                        name,
                        first.orElseThrow().origin().slot(),
                        home.get(),
                        isScaleToOne,
                        DataNodes.of(DataLocation.ofVolume(name), previous, view)));
    }

    private static Stream<VolumeUse> usesOf(Service service) {
        return VolumeUse.of(service, service.spec().taskTemplate(), 1).stream();
    }
}
