package io.panal.core.manager;

import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Issuer;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.ProviderSettings;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeHome;
import io.panal.core.access.Stacks;
import io.panal.core.fence.Protection;
import io.panal.core.manager.allocator.Allocator;
import io.panal.core.manager.allocator.SlotAddresses;
import io.panal.core.manager.control.ClusterControl;
import io.panal.core.manager.control.Control;
import io.panal.core.manager.control.Expiries;
import io.panal.core.manager.dispatcher.Dispatcher;
import io.panal.core.manager.endpoints.WireGuardRollout;
import io.panal.core.manager.orchestrator.Dependencies;
import io.panal.core.manager.orchestrator.FencedSlots;
import io.panal.core.manager.orchestrator.ReleaseVerdicts;
import io.panal.core.manager.orchestrator.Rollouts;
import io.panal.core.manager.orchestrator.ServiceReconciler;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.Filters;
import io.panal.core.manager.scheduler.HomePlacement;
import io.panal.core.manager.scheduler.HostCheckHolds;
import io.panal.core.manager.scheduler.Scheduler;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.VolumeHolds;
import io.panal.core.manager.volumes.VolumeSteps;
import io.panal.core.route.Routes;
import io.panal.core.store.Change;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Runs the steps of a turn, one turn of the leader's reconciliation loop, in a fixed order. Each step sees the
/// changes of the earlier steps.
final class TurnSteps {
    /// The polling interval while a service waits for volumes to move off a node. Applies to services of
    /// deployers.
    private static final Duration EVACUATION_POLL = Duration.ofMillis(200);

    private TurnSteps() {}

    /// The in-memory state that the leader keeps between turns.
    record LeaderState(
            Agenda agenda,
            Rollouts rollouts,
            Dispatcher dispatcher,
            VolumeSteps volumes,
            MemberReconciler members,
            ReleaseVerdicts verdicts) {}

    /// Runs one turn of the leader's reconciliation loop. Stores the nodes' reports and the Raft membership, and
    /// then calls [#decide] for the remaining steps.
    ///
    /// @return the dispatcher's next deadline; see [Dispatcher#overdueAt]
    static Instant run(Turn turn, LeaderState state) {
        state.dispatcher().reconcile(turn);
        state.members().record(turn);
        ClusterControl.endRotation(turn);
        WireGuardRollout.reconcile(turn);
        Expiries.reconcile(turn, state.dispatcher().unclaimed());
        return decide(turn, state);
    }

    /// Reconciles volumes and services, allocates addresses, and schedules tasks. These steps follow the
    /// processing of node reports, which a [Projection] simulates.
    ///
    /// @return the dispatcher's next deadline
    static Instant decide(Turn turn, LeaderState state) {
        Agenda agenda = state.agenda();
        Dispatcher dispatcher = state.dispatcher();
        VolumeSteps volumes = state.volumes();
        turn.useUnclaimed(dispatcher.unclaimed());
        turn.useAdmission(Control::findRefusal);
        volumes.reconcile(turn, dispatcher.unclaimed());
        turn.clearSuspect();
        turn.draft().changes().forEach(change -> wake(change, turn.draft().base(), turn.view(), agenda));
        wakeUsersOfVolumes(turn, agenda);
        wakeBudgetedServices(turn, agenda);
        wakeFencedTasks(turn, agenda);
        Allocator allocator = new Allocator(turn);
        allocator.allocateNetworks();

        List<Id<Service>> examined = examineServices(turn, state);
        for (Id<Service> service : examined) {
            turn.setSuspect(new Turn.Suspect.OfService(service));
            Plan plan = allocator.allocateService(service);
            turn.apply(plan);
            plan.askAgain().ifPresent(at -> agenda.recheckAt(service, at));
        }
        state.verdicts().reconcile(turn, examined).forEach(service -> agenda.recheckAt(service, turn.now()));
        volumes.admitPauses(turn);
        volumes.pinRunning(turn, dispatcher.unclaimed());
        Set<Id<Revision>> retried = PendingTaskRetries.findDue(turn, examined, allocator);
        turn.retry(retried);
        allocator.allocateTasks();
        turn.clearSuspect();
        allocator.allocateNodes();
        allocator.deleteRemovedNetworks();
        deferPlacements(turn, agenda, examined);
        // The rest needs none of the scheduler's changes, so the draft's view need not store them.
        View allocated = turn.view();
        placeTasks(turn, state);
        agenda.placements().run(turn, service -> {
            turn.runForTasksOf(service, () -> placeTasks(turn, state));
            if (turn.hasPostponedWork()) {
                agenda.recheckAt(service, turn.now());
            }
        });
        SlotAddresses.reserveForAssignedTasks(turn, allocated);
        if (turn.hasPostponedWork()) {
            retried.forEach(revision ->
                    agenda.recheckAt(allocated.revisions().require(revision).serviceId(), turn.now()));
        }
        for (Change change : turn.draft().changes()) {
            recordChange(change, turn.draft().base(), agenda);
            if (change instanceof Change.Put(Volume volume)
                    && turn.draft().base().volumes().find(volume.id()).isEmpty()) {
                // Tasks that read the new volume may have started on other nodes.
                servicesSharing(volume.name(), allocated).forEach(service -> agenda.recheckAt(service, turn.now()));
            }
        }
        turn.recordExamined(examined, agenda);
        return dispatcher.overdueAt(allocated);
    }

    /// Reconciles the queued services. Deployers' services are throttled to a shared CPU budget, unless the
    /// current turn has changed the service.
    ///
    /// @return the reconciled services
    private static List<Id<Service>> examineServices(Turn turn, LeaderState state) {
        Agenda agenda = state.agenda();
        List<Id<Service>> examined = new ArrayList<>();
        Consumer<Agenda.Scope> examination = look -> {
            if (turn.tryWorkOn(look.service())) {
                examined.add(look.service());
                ServiceReconciler.reconcile(look, turn, agenda, state.rollouts());
            }
        };
        while (!turn.isFull() && !agenda.isIdle()) {
            Agenda.Scope look = agenda.next().orElseThrow();
            Optional<Service> deferred = findConfined(look.service(), turn.view())
                    .filter(service -> turn.hasSpentSlice() || !turn.draft().hasChangeFor(service));
            if (deferred.isPresent()) {
                agenda.markDirty(look);
                agenda.examinations().add(Stacks.of(deferred.get().spec().labels()), look.service());
            } else {
                examination.accept(look);
            }
        }
        agenda.examinations().run(turn, service -> {
            if (state.volumes().awaitsEvacuation(service, turn.view())) {
                agenda.recheckAt(service, turn.now().plus(EVACUATION_POLL));
            } else {
                examination.accept(agenda.take(service));
            }
        });
        return examined;
    }

    /// Looks up a service that is subject to the restrictions for deployers. Returns empty for an unrestricted or
    /// missing service.
    private static Optional<Service> findConfined(Id<Service> id, View view) {
        return view.services().find(id).filter(Service::isConfined);
    }

    /// Excludes deployers' pending tasks from the common scheduling pass, and queues their services for separate
    /// scheduling.
    private static void deferPlacements(Turn turn, Agenda agenda, List<Id<Service>> examined) {
        // A turn that only continues the queue must not refill the queue, or long-pending tasks would keep the
        // queue busy forever.
        boolean shouldEnqueue = !turn.draft().isEmpty()
                || !examined.isEmpty()
                || agenda.placements().isEmpty();
        View view = turn.view();
        Set<Id<Service>> deferred = new LinkedHashSet<>();
        turn.pendingTasks().stream()
                .map(Task::serviceId)
                .distinct()
                .forEach(id -> findConfined(id, view).ifPresent(service -> {
                    deferred.add(id);
                    if (shouldEnqueue) {
                        agenda.placements().add(Stacks.of(service.spec().labels()), id);
                    }
                }));
        turn.deferTasksOf(deferred);
    }

    /// Assigns pending tasks to nodes. Skips tasks that wait for a volume, a dependency, a host check, or a
    /// predecessor that may still run.
    private static void placeTasks(Turn turn, LeaderState state) {
        NavigableSet<Id<Task>> held = new TreeSet<>(VolumeHolds.findHeldTasks(turn, state.agenda()::recheckAt));
        held.addAll(Dependencies.hold(turn));
        held.addAll(HostCheckHolds.findHeldTasks(turn, state.agenda()::recheckAt));
        held.addAll(HomePlacement.findHeldTasks(turn, state.agenda()::recheckAt));
        List<Task> fenced = FencedSlots.hold(turn, held);
        Scheduler.reconcile(turn, held, state.dispatcher().unclaimed());
        turn.clearSuspect();
        FencedSlots.fenceAssigned(fenced, turn);
    }

    /// Queues all services with a disruption budget for reconciliation when a node accepts tasks again, so that
    /// replicas can spread out.
    private static void wakeBudgetedServices(Turn turn, Agenda agenda) {
        Predicate<Node> isOpen = node -> Filters.acceptsTasks(node) && !node.isImpaired();
        boolean hasReturned = turn.draft().changes().stream()
                .anyMatch(change -> change instanceof Change.Put(Node node)
                        && isOpen.test(node)
                        && turn.draft()
                                .base()
                                .nodes()
                                .find(node.id())
                                .filter(isOpen)
                                .isEmpty());
        if (hasReturned) {
            turn.view().services().all().stream()
                    .filter(service -> service.spec().maxUnavailable().isPresent())
                    .forEach(service -> agenda.recheckAt(service.id(), DisruptionBudget.retryAt(turn)));
        }
    }

    /// Queues the fenced tasks for reconciliation when the swarm gets its third manager or loses it.
    @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
    private static void wakeFencedTasks(Turn turn, Agenda agenda) {
        View view = turn.view();
        if (!view.tasksFenced().isEmpty()
                && view.nodes() != turn.draft().base().nodes()
                && Protection.allowsLeases(view)
                        != Protection.allowsLeases(turn.draft().base())) {
            view.tasksFenced().forEach(agenda::wake);
        }
    }

    /// Marks a changed task or service as dirty, without triggering a reconciliation. The service's next
    /// reconciliation examines the change.
    private static void recordChange(Change change, View before, Agenda agenda) {
        if (change instanceof Change.Delete(String kind, String id)
                && before.find(kind, id).orElse(null) instanceof Task task
                && before.services().find(task.serviceId()).isPresent()) {
            agenda.markDirty(task);
        }
        if (change instanceof Change.Put(Stored<?> object)) {
            switch (object) {
                case Service service -> agenda.markDirty(service.id());
                case Task task -> agenda.markDirty(task);
                case Cluster _,
                        Node _,
                        Network _,
                        Revision _,
                        Secret _,
                        Config _,
                        Guest _,
                        Volume _,
                        Certificate _,
                        Issuer _,
                        User _,
                        UserCredentials _,
                        ProviderSettings _,
                        VolumeHome _,
                        UserAuthority _ -> {}
            }
        }
    }

    /// Queues tasks and services for reconciliation if a mounted volume has just changed. Scans each node's tasks
    /// only once.
    private static void wakeUsersOfVolumes(Turn turn, Agenda agenda) {
        List<Volume> changed = new ArrayList<>();
        for (Change change : turn.draft().changes()) {
            if (change instanceof Change.Put(Volume volume)) {
                Optional<Volume> previous = turn.draft().base().volumes().find(volume.id());
                // Most changes affect only the volume's size or a copy's progress.
                if (previous.filter(old -> old.owner().equals(volume.owner())
                                && transferPhase(old).equals(transferPhase(volume))
                                && old.mayPause() == volume.mayPause())
                        .isEmpty()) {
                    previous.ifPresent(changed::add);
                    changed.add(volume);
                }
            }
        }
        wakeUsers(changed, turn.view(), agenda);
    }

    /// Schedules for reconciliation the tasks and services that mount these volumes.
    private static void wakeUsers(List<Volume> volumes, View view, Agenda agenda) {
        VolumeClaims.tasksMounting(volumes, view).forEach(agenda::wake);
        volumes.stream()
                .flatMap(volume -> view.mounts().usersOf(volume.name()).stream())
                .map(Mounts.User::service)
                .distinct()
                .forEach(agenda::wake);
    }

    /// Schedules for reconciliation the services that a change of an object affects.
    private static void wake(Change change, View before, View after, Agenda agenda) {
        switch (change) {
            case Change.Put(Volume _) -> {}
            case Change.Put(Stored<?> object) -> wake(object, after, agenda);
            case Change.Delete(String kind, String id) ->
                before.find(kind, id).ifPresent(previous -> wake(previous, before, agenda));
        }
    }

    /// Schedules for reconciliation the services and tasks that depend on an object.
    private static void wake(Stored<?> object, View view, Agenda agenda) {
        switch (object) {
            case Service service -> {
                agenda.wake(service.id());
                // An auth service joins the ingress network.
                Routes.affectedAuthServices(service.spec(), view).forEach(auth -> agenda.wake(auth.id()));
                // Another service that writes to the same volumes may be waiting for this service.
                view.mounts()
                        .namesOf(service.id())
                        .flatMap(name -> servicesSharing(name, view))
                        .distinct()
                        .forEach(agenda::wake);
            }
            case Task task -> agenda.wake(task);
            case Revision revision when revision.isStackHistory() -> {}
            case Revision revision -> agenda.wake(revision.serviceId());
            case Node node -> {
                view.tasksOn(node.id()).forEach(agenda::wake);
                view.globalServices().forEach(service -> agenda.wake(service.id(), node.id()));
            }
            // A service may be waiting for a subnet.
            case Network network -> {
                view.servicesIn(network).forEach(service -> agenda.wake(service.id()));
                view.tasksIn(network.id()).forEach(task -> agenda.wake(task.serviceId()));
            }
            // The limit of the task history may have changed.
            case Cluster _ -> view.services().all().forEach(service -> agenda.wake(service.id()));
            case Volume volume -> wakeUsers(List.of(volume), view, agenda);
            case Secret _,
                    Config _,
                    Guest _,
                    Certificate _,
                    Issuer _,
                    User _,
                    UserCredentials _,
                    ProviderSettings _,
                    VolumeHome _,
                    UserAuthority _ -> {}
        }
    }

    /// Returns the services that mount a volume; empty if the volume has fewer than two users.
    private static Stream<Id<Service>> servicesSharing(String volume, View view) {
        List<Mounts.User> users = view.mounts().usersOf(volume);
        return users.size() < 2 ? Stream.empty() : users.stream().map(Mounts.User::service);
    }

    /// Returns the phase of a volume's move or restore in progress, if any.
    private static Optional<Volume.Phase> transferPhase(Volume volume) {
        return volume.transfer().map(Volume.Transfer::phase);
    }
}
