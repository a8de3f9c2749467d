package io.panal.bench;

import io.panal.core.manager.Manager;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeSet;

/// A leader alone with its state: every batch is committed at once, and time is given.
final class Leader {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Manager manager = new Manager();
    private final Deque<ManagerEvent> events = new ArrayDeque<>();
    private Instant now = Fleet.BEGIN.plusSeconds(1);
    private View view;
    private long requests;
    private int batches;
    private long turnNanos;
    private long commitNanos;

    Leader(View view) {
        this.view = view;
        events.add(new ManagerEvent.MembersChanged(new TreeSet<>(java.util.List.of(Fleet.MANAGER))));
        events.add(new ManagerEvent.Led(1, view, Fleet.MANAGER, new ManagerEvent.Chance(42, "a seed of the bench")));
        settle();
        forget();
    }

    View view() {
        return view;
    }

    /// Forgets what was measured so far.
    void forget() {
        batches = 0;
        turnNanos = 0;
        commitNanos = 0;
    }

    int batches() {
        return batches;
    }

    /// Processor time of the manager's own work.
    double turnMillis() {
        return turnNanos / 1e6;
    }

    /// Processor time of bringing the committed batches into the state, which each manager does.
    double commitMillis() {
        return commitNanos / 1e6;
    }

    void ask(Command command) {
        requests++;
        events.add(new ManagerEvent.Asked(requests, command));
        settle();
    }

    private void settle() {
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
        }
    }
}
