package io.panal.core.manager.orchestrator;

import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec.Mode;
import io.panal.core.model.Task;
import io.panal.core.store.View;
import java.util.List;
import java.util.NavigableMap;

/// Runs all steps of a turn for one service, in their order.
///
/// For a replicated service, only the changed slots are examined. During an update or a rebalance all are, because its
/// progress depends on all of them. Tasks are grouped into slots again only after a step that changed the state.
public final class Services {
    private final Id<Service> id;
    private final Turn turn;
    private final Agenda agenda;
    private final boolean isRebalancing;
    private Agenda.Look look;
    private View sorted;
    private List<Task> tasks;
    private NavigableMap<Slot.Key, Slot> slots;

    private Services(Agenda.Look look, Turn turn, Agenda agenda) {
        this.id = look.service();
        this.turn = turn;
        this.agenda = agenda;
        Service service = turn.view().services().require(id);
        this.isRebalancing = service.rebalanceUnderWay().isPresent();
        this.look = isAskedInParts(service) && !isRebalancing ? look : look.widened();
        this.sorted = turn.view();
        this.tasks = tasks(this.look, sorted);
        this.slots = Slot.of(tasks);
    }

    private static boolean isAskedInParts(Service service) {
        return service.spec().mode() instanceof Mode.Replicated && !Updater.isUnderWay(service);
    }

    public static void reconcile(Agenda.Look look, Turn turn, Agenda agenda) {
        Id<Service> id = look.service();
        if (turn.view().services().find(id).isEmpty()) {
            Plan.Builder end = turn.plan();
            Replicated.close(tasks(look, turn.view()), end);
            Plan ending = end.plan();
            turn.apply(ending);
            ending.askAgain().ifPresent(at -> {
                agenda.note(id);
                agenda.askAgain(id, at);
            });
            turn.apply(Reaper.revisions(id, turn));
            return;
        }
        new Services(look, turn, agenda).reconciled();
    }

    private interface Step {
        Plan reconcile(Service service, NavigableMap<Slot.Key, Slot> slots);
    }

    private void reconciled() {
        step((service, _) -> Schedules.reconcile(service, turn));
        step((service, present) -> each(present, (restarts, slot, plan) -> restarts.settle(service, slot, plan)));
        step(this::counted);
        widen();
        if (isRebalancing) {
            step((service, present) -> again(Rebalancer.reconcile(service, present.values(), turn)));
        }
        step(this::updated);
        Dependencies.followers(turn.view().services().require(id), turn).forEach(agenda::wake);
        step((service, present) -> each(present, (restarts, slot, plan) -> restarts.promote(service, slot, plan)));
        step((service, now) -> again(Reaper.reconcile(service.id(), tasks, now.values(), turn)));
        step((service, _) -> Reaper.revisions(service.id(), turn));
    }

    private void step(Step step) {
        if (sorted != turn.view()) {
            sort();
        }
        Plan plan = step.reconcile(turn.view().services().require(id), slots);
        turn.apply(plan);
        plan.askAgain().ifPresent(at -> agenda.askAgain(id, at));
    }

    private void sort() {
        sorted = turn.view();
        tasks = tasks(look, sorted);
        slots = Slot.of(tasks);
    }

    private static List<Task> tasks(Agenda.Look look, View view) {
        return look.whole()
                ? List.copyOf(view.tasksOf(look.service()))
                : look.slots().stream()
                        .flatMap(slot -> view.tasksIn(look.service(), slot, "").stream())
                        .toList();
    }

    /// If one slot is outdated, an update starts, which needs all slots.
    private void widen() {
        Service service = turn.view().services().require(id);
        if (!look.whole() && Updater.isDue(service, slots.values(), turn)) {
            look = look.widened();
            sort();
        }
    }

    private interface Care {
        void take(Restarts restarts, Slot slot, Plan.Builder plan);
    }

    /// If one slot must be examined again later, the others need not be.
    private Plan each(NavigableMap<Slot.Key, Slot> present, Care care) {
        Plan.Builder plan = turn.plan();
        Restarts restarts = new Restarts(turn.view(), turn);
        for (Slot slot : present.values()) {
            int asked = plan.asked();
            care.take(restarts, slot, plan);
            if (plan.asked() > asked) {
                agenda.note(id, slot.key().number());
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
            case Mode.Replicated replicated -> Replicated.reconcile(service, replicated.count(), turn);
            case Mode.Global _ -> Global.reconcile(service, present, turn, new Restarts(turn.view(), turn));
            case Mode.ReplicatedJob job -> Jobs.replicated(service, job, turn);
            case Mode.GlobalJob _ -> Jobs.global(service, turn, new Restarts(turn.view(), turn));
        };
    }

    private Plan updated(Service service, NavigableMap<Slot.Key, Slot> present) {
        return switch (service.spec().mode()) {
            case Mode.Replicated _ -> again(Updater.reconcile(service, present.values(), turn));
            case Mode.Global _ -> Updater.reconcile(service, Global.open(service, present, turn.view()), turn);
            // Jobs are not updated; they run again.
            case Mode.ReplicatedJob _, Mode.GlobalJob _ -> Plan.NOTHING;
        };
    }
}
