package io.panal.core.manager.orchestrator;

import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec.Mode;
import io.panal.core.model.Task;
import io.panal.core.store.Change;
import io.panal.core.store.Table;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/// Runs all steps of a turn for one service, in their order.
///
/// Only the changed slots are examined, and during an update those that its [Rollout] names. A rebalance and
/// a job with a schedule need all of them. Tasks are grouped into slots again only after a step that changed
/// the state.
public final class ServiceReconciler {
    private final Id<Service> id;
    private final Turn turn;
    private final Agenda agenda;
    private final Rollouts rollouts;
    private final boolean isRebalancing;

    /// Present if an update is in progress, and not all slots are examined.
    private Optional<Rollout> rollout;

    private Agenda.Scope look;
    private View sorted;
    private List<Task> tasks;
    private NavigableMap<Slot.Key, Slot> slots;

    private ServiceReconciler(Agenda.Scope look, Turn turn, Agenda agenda, Rollouts rollouts) {
        this.id = look.service();
        this.turn = turn;
        this.agenda = agenda;
        this.rollouts = rollouts;
        Service service = turn.view().services().require(id);
        this.isRebalancing = service.rebalanceUnderWay().isPresent();
        boolean isInParts = !look.whole()
                && !isRebalancing
                && service.spec().extensions().schedule().isEmpty();
        // Tasks that follow another service become outdated without a change of their own.
        var taken = rollouts.take(id);
        boolean continues =
                taken.isPresent() && isInParts && Updater.isUnderWay(service) && !Dependencies.follows(service);
        this.rollout = continues ? taken : Optional.empty();
        this.look = isInParts && (rollout.isPresent() || !Updater.isUnderWay(service)) ? look : look.widened();
        this.sorted = turn.view();
        this.tasks = tasks(this.look, sorted);
        this.slots = Slot.of(tasks);
    }

    public static void reconcile(Agenda.Scope look, Turn turn, Agenda agenda, Rollouts rollouts) {
        Id<Service> id = look.service();
        if (turn.view().services().find(id).isEmpty()) {
            var _ = rollouts.take(id);
            turn.apply(orphaned(tasks(look, turn.view()), turn));
            Plan.Builder end = turn.plan();
            ReplicatedOrchestrator.close(tasks(look, turn.view()), end);
            Plan ending = end.plan();
            turn.apply(ending);
            ending.askAgain().ifPresent(at -> {
                agenda.note(id);
                agenda.askAgain(id, at);
            });
            turn.apply(Reaper.revisions(id, turn));
            return;
        }
        new ServiceReconciler(look, turn, agenda, rollouts).reconciled();
    }

    private interface Step {
        Plan reconcile(Service service, NavigableMap<Slot.Key, Slot> slots);
    }

    private void reconciled() {
        step((_, _) -> again(orphaned(tasks, turn)));
        step((service, _) -> again(FencedSlots.reconcile(service, tasks, turn)));
        step((service, _) -> Schedules.reconcile(service, turn));
        step((service, present) -> {
            var budget = DisruptionBudget.of(service, turn);
            return each(present, (restarts, slot, plan) -> restarts.settle(service, slot, budget, plan));
        });
        step(this::counted);
        widen();
        if (isRebalancing) {
            step((service, present) -> again(Rebalancer.reconcile(service, present.values(), turn)));
        }
        step(this::updated);
        step((service, _) -> Rebalancer.spreadMembers(service, turn));
        Dependencies.followers(turn.view().services().require(id), turn).forEach(agenda::wake);
        step((service, present) -> each(present, (restarts, slot, plan) -> restarts.promote(service, slot, plan)));
        step((service, now) -> again(Reaper.reconcile(service.id(), tasks, now.values(), turn)));
        step((service, _) -> Reaper.revisions(service.id(), turn));
    }

    /// The tasks of a deleted node for which the turn of its deletion had no room.
    private static Plan orphaned(List<Task> tasks, Turn turn) {
        Plan.Builder plan = turn.plan();
        Table<Node> nodes = turn.view().nodes();
        for (Task task : tasks) {
            if (!task.isEnded()
                    && !task.isLeased()
                    && task.nodeId().filter(node -> nodes.find(node).isEmpty()).isPresent()
                    && plan.hasRoom()) {
                plan.put(task.orphaned(turn.now()));
            }
        }
        return plan.plan();
    }

    private void step(Step step) {
        if (sorted != turn.view()) {
            sort();
        }
        Plan plan = step.reconcile(turn.view().services().require(id), slots);
        if (rollout.isPresent()) {
            plan.changes().forEach(this::include);
        }
        turn.apply(plan);
        plan.askAgain().ifPresent(at -> agenda.askAgain(id, at));
    }

    /// Later steps of an update see what earlier ones have changed, and all slots if the update has ended.
    private void include(Change change) {
        if (change instanceof Change.Put(Task task)) {
            look.add(task);
        } else if (change instanceof Change.Put(Service _)) {
            look = look.widened();
        } else if (change instanceof Change.Delete(String kind, String gone)
                && sorted.find(kind, gone).orElse(null) instanceof Task task) {
            look.add(task);
        }
    }

    private void sort() {
        sorted = turn.view();
        tasks = tasks(look, sorted);
        slots = Slot.of(tasks);
    }

    private static List<Task> tasks(Agenda.Scope look, View view) {
        if (look.whole()) {
            return List.copyOf(view.tasksOf(look.service()));
        }
        List<Task> tasks = new ArrayList<>();
        keys(look).forEach(key -> tasks.addAll(view.tasksIn(look.service(), key.number(), key.node())));
        return tasks;
    }

    private static Stream<Slot.Key> keys(Agenda.Scope look) {
        return Stream.concat(
                look.nodes().stream().map(node -> new Slot.Key(Task.Origin.GLOBAL, node.value(), 0)),
                look.slots().stream().map(Slot.Key::of));
    }

    /// The nodes for which a global service is examined, in the order of their ids.
    private Collection<Node> nodes() {
        Table<Node> all = turn.view().nodes();
        return look.whole()
                ? all.all()
                : look.nodes().stream().flatMap(node -> all.find(node).stream()).toList();
    }

    /// If one slot is outdated, an update starts, which needs all slots.
    private void widen() {
        Service service = turn.view().services().require(id);
        if (!look.whole() && !Jobs.isJob(service) && Updater.isDue(service, updatable(service, slots), turn)) {
            look = look.widened();
            sort();
        }
    }

    private interface SlotAction {
        void take(Restarts restarts, Slot slot, Plan.Builder plan);
    }

    /// If one slot must be examined again later, the others need not be.
    private Plan each(NavigableMap<Slot.Key, Slot> present, SlotAction care) {
        Plan.Builder plan = turn.plan();
        Restarts restarts = new Restarts(turn.view(), turn);
        for (Slot slot : present.values()) {
            int asked = plan.asked();
            care.take(restarts, slot, plan);
            if (plan.asked() > asked) {
                agenda.note(slot.newest());
            }
        }
        return plan.plan();
    }

    /// If a plan must be computed again later, all slots that it used must be examined again.
    private Plan again(Plan plan) {
        if (plan.askAgain().isPresent()) {
            agenda.note(look);
        }
        return plan;
    }

    private Plan counted(Service service, NavigableMap<Slot.Key, Slot> present) {
        return switch (service.spec().mode()) {
            case Mode.Replicated replicated -> ReplicatedOrchestrator.reconcile(service, replicated.count(), turn);
            case Mode.Global _ -> again(GlobalOrchestrator.reconcile(service, present, nodes(), turn));
            case Mode.ReplicatedJob job ->
                again(look.whole() ? Jobs.replicated(service, job, turn) : Jobs.continued(service, job, turn));
            case Mode.GlobalJob _ -> again(Jobs.global(service, tasks, nodes(), turn));
        };
    }

    private Plan updated(Service service, NavigableMap<Slot.Key, Slot> present) {
        // Jobs are not updated; they run again.
        if (Jobs.isJob(service)) {
            return Plan.NOTHING;
        }
        if (!Updater.isUnderWay(service)) {
            return again(Updater.reconcile(service, updatable(service, present), new Rollout(), turn));
        }
        Rollout others = rollout.orElseGet(Rollout::new);
        if (rollout.isPresent()) {
            keys(look).forEach(others::take);
            others.takeNext(Updater.reach(service, turn)).forEach(this::include);
            sort();
        }
        Plan plan = Updater.reconcile(service, updatable(service, slots), others, turn);
        rollouts.keep(id, others);
        return plan;
    }

    private void include(Slot.Key key) {
        if (key.isNode()) {
            look.nodes().add(new Id<>(key.node()));
        } else {
            look.slots().add(key.number());
        }
    }

    private Collection<Slot> updatable(Service service, NavigableMap<Slot.Key, Slot> present) {
        return service.spec().mode() instanceof Mode.Global
                ? GlobalOrchestrator.open(service, present, nodes(), turn.view())
                : present.values();
    }
}
