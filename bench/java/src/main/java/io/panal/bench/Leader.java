package io.panal.bench;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.Volume;
import io.panal.api.model.Voters;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.Downward;
import io.panal.core.agent.LastOrders;
import io.panal.core.agent.Report;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.agent.VolumeReports;
import io.panal.core.manager.Manager;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Drives a leading [Manager] for benchmarks, and measures the CPU time. Every batch is committed immediately, and
/// time is simulated.
final class Leader {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Manager manager = new Manager();
    private final Deque<ManagerEvent> events = new ArrayDeque<>();
    private final Map<Id<Node>, LastOrders> sessions = new LinkedHashMap<>();
    private Instant now = Fleet.START_TIME.plusSeconds(1);
    private View view;
    private long requests;
    private int batches;
    private long turnNanos;
    private long commitNanos;

    Leader(View view) {
        this.view = view;
        events.add(new ManagerEvent.MembersSeen(Voters.of(List.of(Fleet.MANAGER))));
        events.add(new ManagerEvent.Led(1, view, Fleet.MANAGER, 42));
        runUntilIdle();
        resetCounters();
    }

    View view() {
        return view;
    }

    /// Resets the batch count and the measured CPU times to zero.
    void resetCounters() {
        batches = 0;
        turnNanos = 0;
        commitNanos = 0;
    }

    int batches() {
        return batches;
    }

    /// Returns the CPU time that the leader has spent on events and orders since the last reset, in milliseconds.
    double turnMillis() {
        return turnNanos / 1e6;
    }

    /// Returns the CPU time spent applying committed batches to the state since the last reset, in milliseconds.
    /// Every manager has this cost.
    double commitMillis() {
        return commitNanos / 1e6;
    }

    void submit(Command command) {
        requests++;
        events.add(new ManagerEvent.Asked(requests, command));
        runUntilIdle();
    }

    /// Opens a session for each node. The simulated nodes then acknowledge orders, and report each new task as
    /// running.
    void connect() {
        for (Node node : view.nodes().all()) {
            sessions.put(node.id(), new LastOrders());
            events.add(new ManagerEvent.SessionOpened(
                    node.id(),
                    node.id().value(),
                    node.description().orElseThrow(),
                    node.status().addr()));
        }
        runUntilIdle();
    }

    /// Advances the simulated clock second by second, so that delayed orders are sent. The nodes' heartbeats are
    /// not measured.
    void advanceTime(int seconds) {
        for (int i = 0; i < seconds; i++) {
            for (Id<Node> node : sessions.keySet()) {
                manager.on(new ManagerEvent.HeartbeatReceived(node, node.value()), now)
                        .forEach(this::perform);
            }
            now = now.plusSeconds(1);
            runUntilIdle();
        }
    }

    /// Simulates a node that acknowledges the orders, and reports each changed task in the desired state.
    private void simulateNode(ManagerEffect.Assign order) {
        long begin = THREADS.getCurrentThreadCpuTime();
        Downward message = sessions.get(order.node()).encode(order.session(), order.assignments());
        turnNanos += THREADS.getCurrentThreadCpuTime() - begin;
        List<Assignment> changedTasks = message instanceof Downward.Changes delta
                ? delta.changes().tasks().put()
                : order.assignments().tasks();
        events.add(new ManagerEvent.Connected(
                order.node(), order.session(), order.assignments().generation()));
        confirmVolumes(order);
        if (!changedTasks.isEmpty()) {
            events.add(new ManagerEvent.Reported(
                    order.node(),
                    order.session(),
                    changedTasks.stream().map(this::reportInDesiredState).toList()));
        }
    }

    private void confirmVolumes(ManagerEffect.Assign order) {
        List<VolumeOrder> volumes = order.assignments().volumes();
        if (volumes.stream()
                .anyMatch(volume -> volume.role() instanceof VolumeOrder.Own ownership
                        && ownership.state() == Volume.State.EXPECTED)) {
            List<VolumeReports.Report> reports = volumes.stream()
                    .map(volume -> new VolumeReports.Report(
                            volume.volume(), volume.epoch(), new VolumeReports.Kept(volume.epoch(), 0, "")))
                    .toList();
            events.add(new ManagerEvent.VolumesReported(
                    order.node(), order.session(), new VolumeReports(reports, Map.of())));
        }
    }

    private Report reportInDesiredState(Assignment order) {
        TaskState state = order.desired().compareTo(TaskState.RUNNING) > 0 ? TaskState.SHUTDOWN : order.desired();
        return new Report(order.task(), TaskStatus.of(now, state, "done"));
    }

    void update(Id<Service> id, ServiceSpec spec) {
        submit(new Command.UpdateService(
                id, view.services().require(id).meta().version().index(), spec, false, ""));
    }

    void reportCompleted(Task task) {
        Id<Node> node = task.nodeId().orElseThrow();
        Report report = new Report(task.id(), TaskStatus.of(now, TaskState.COMPLETE, "finished"));
        events.add(new ManagerEvent.Reported(node, node.value(), List.of(report)));
        runUntilIdle();
    }

    private void runUntilIdle() {
        while (true) {
            while (!events.isEmpty()) {
                ManagerEvent event = events.remove();
                long begin = THREADS.getCurrentThreadCpuTime();
                var effects = manager.on(event, now);
                turnNanos += THREADS.getCurrentThreadCpuTime() - begin;
                effects.forEach(this::perform);
            }
            if (manager.wakeAt().filter(at -> !at.isAfter(now)).isEmpty()) {
                return;
            }
            events.add(new ManagerEvent.Woken());
        }
    }

    private void perform(ManagerEffect effect) {
        if (effect instanceof ManagerEffect.Propose(long _, long number, var batch)) {
            long begin = THREADS.getCurrentThreadCpuTime();
            view = view.after(batch);
            commitNanos += THREADS.getCurrentThreadCpuTime() - begin;
            batches++;
            events.add(new ManagerEvent.Committed(number, view));
        } else if (effect instanceof ManagerEffect.Assign order) {
            simulateNode(order);
        } else if (effect instanceof ManagerEffect.Reply(long _, Response response)
                && !(response instanceof Response.Done)) {
            throw new IllegalStateException("refused: " + response);
        }
    }
}
