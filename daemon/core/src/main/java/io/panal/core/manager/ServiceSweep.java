package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Task;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Limits;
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
    /// The pause between chunks of the periodic full reconciliation, which leaves time for heartbeats and
    /// requests.
    private static final Duration PAUSE_BETWEEN_PARTS = Duration.ofMillis(100);

    /// Supplies the interval and chunk size of the periodic full reconciliation.
    private final Limits limits;
    /// The time at which the next chunk of services is queued for reconciliation.
    private Instant due = Instant.EPOCH;
    /// The services that the current full reconciliation has not visited yet.
    private Iterator<Id<Service>> services = Collections.emptyIterator();
    /// The remaining tasks of a service that is too large to reconcile in one turn.
    private Iterator<Task> tasks = Collections.emptyIterator();

    ServiceSweep(Limits limits) {
        this.limits = limits;
    }

    /// Makes the periodic reconciliation of all services start over immediately.
    void restart() {
        due = Instant.EPOCH;
        services = Collections.emptyIterator();
        tasks = Collections.emptyIterator();
    }

    /// Queues the next chunk of services and tasks for the periodic full reconciliation, if due.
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

    /// Returns whether the current full reconciliation still has services or tasks to visit.
    private boolean isUnderWay() {
        return tasks.hasNext() || services.hasNext();
    }

    /// Returns when the next chunk of the periodic full reconciliation is due.
    Instant wakeAt() {
        return due;
    }
}
