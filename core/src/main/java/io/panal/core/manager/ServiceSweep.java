package io.panal.core.manager;

import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Limits;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec.Mode;
import io.panal.core.model.Task;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.stream.Stream;

/// Periodically schedules every service for reconciliation, even without a change, in case an event was missed.
///
/// Each turn covers a limited number of tasks. The next part follows after a pause, in which the leader processes
/// heartbeats and requests.
final class ServiceSweep {
    private static final Duration PAUSE_BETWEEN_PARTS = Duration.ofMillis(100);

    private final Limits limits;
    private Instant due = Instant.EPOCH;
    private Iterator<Id<Service>> services = Collections.emptyIterator();
    /// The remaining tasks of a service that is too large to reconcile in one turn.
    private Iterator<Task> tasks = Collections.emptyIterator();

    ServiceSweep(Limits limits) {
        this.limits = limits;
    }

    /// Restarts the sweep with the first service at the next turn.
    void restart() {
        due = Instant.EPOCH;
        services = Collections.emptyIterator();
        tasks = Collections.emptyIterator();
    }

    /// Adds the next part of the services and tasks to the agenda, if that part is due.
    void advance(View view, Instant now, Agenda agenda) {
        if (due.isAfter(now)) {
            return;
        }
        if (!isUnderWay()) {
            services = Stream.concat(
                            view.services().all().stream().map(Service::id),
                            view.servicesWithTasks()
                                    .filter(id -> view.services().find(id).isEmpty()))
                    .toList()
                    .iterator();
        }
        for (int count = 0; isUnderWay() && count < limits.sweepTasks(); count++) {
            if (tasks.hasNext()) {
                agenda.wake(tasks.next());
                continue;
            }
            Id<Service> next = services.next();
            Collection<Task> ofService = view.tasksOf(next);
            // A job or a global service must be examined as a whole to find missing tasks.
            boolean isSplittable = view.services()
                    .find(next)
                    .filter(service -> !(service.spec().mode() instanceof Mode.Replicated))
                    .isEmpty();
            if (isSplittable && ofService.size() > limits.sweepTasks()) {
                tasks = ofService.iterator();
            } else {
                agenda.wake(next);
                count += ofService.size();
            }
        }
        due = now.plus(isUnderWay() ? PAUSE_BETWEEN_PARTS : limits.sweepInterval());
    }

    private boolean isUnderWay() {
        return tasks.hasNext() || services.hasNext();
    }

    /// Returns when the next part of the sweep is due.
    Instant wakeAt() {
        return due;
    }
}
