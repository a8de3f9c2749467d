package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks the changes of services that were acknowledged to clients, to check that the simulated cluster loses
/// none.
final class AcknowledgedWrites {
    /// The services whose creation was acknowledged to a client.
    private final TreeSet<Id<Service>> created = new TreeSet<>();
    /// The highest version of each service on which an acknowledged update was based, kept to detect lost updates.
    private final Map<Id<Service>, Long> updatedFrom = new TreeMap<>();
    /// The services that a submitted command may have removed, even without an acknowledgement.
    private final TreeSet<Id<Service>> possiblyRemoved = new TreeSet<>();
    /// The services whose removal was acknowledged to a client.
    private final TreeSet<Id<Service>> removed = new TreeSet<>();
    /// The highest cluster state version that any response has acknowledged.
    private long newestVersion;

    /// Records the services that a submitted command may remove. A removal can be committed even if no
    /// acknowledgement reaches the client.
    void recordRequest(Command command, View view) {
        if (command instanceof Command.RollBackStack back) {
            view.servicesOfStack(back.stack()).forEach(service -> possiblyRemoved.add(service.id()));
        }
        if (command instanceof Command.RemoveService(Id<Service> id, var _)) {
            possiblyRemoved.add(id);
        }
    }

    /// Records a command that succeeded, and checks that all acknowledged writes are in the state. Ignores a
    /// failed command.
    ///
    /// @param view the newest committed state
    /// @throws InvariantViolation if the state is older than the response, or lacks a write
    void recordResponse(Command command, Response response, View view) {
        if (!(response instanceof Response.Done done)) {
            return;
        }
        if (view.version() < done.version()) {
            throw new InvariantViolation("every acknowledged write is in the log: %s is missing".formatted(command));
        }
        newestVersion = Math.max(newestVersion, done.version());
        if (command instanceof Command.CreateService create) {
            created.add(create.id());
        } else if (command instanceof Command.UpdateService update) {
            updatedFrom.merge(update.id(), update.version(), Math::max);
        } else if (command instanceof Command.RemoveService(Id<Service> id, var _)) {
            removed.add(id);
        }
        check(view);
    }

    /// Accepts that a forced new cluster goes on from an older version of the state.
    void acceptRewindTo(long version) {
        newestVersion = Math.min(newestVersion, version);
    }

    /// Returns the highest state version that any response has acknowledged.
    long newestVersion() {
        return newestVersion;
    }

    /// Checks that a state reflects every acknowledged creation, update and removal of a service.
    ///
    /// @throws InvariantViolation if a write was lost
    void check(View view) {
        for (Id<Service> id : created) {
            if (!possiblyRemoved.contains(id) && view.services().find(id).isEmpty()) {
                throw new InvariantViolation("no acknowledged write is lost: service %s is missing".formatted(id));
            }
        }
        updatedFrom.forEach((id, version) -> {
            boolean isAsItWas = view.services()
                    .find(id)
                    .filter(service -> service.meta().version().index() <= version)
                    .isPresent();
            if (isAsItWas) {
                throw new InvariantViolation(
                        "no acknowledged write is lost: service %s has its old spec".formatted(id));
            }
        });
        for (Id<Service> id : removed) {
            if (view.services().find(id).isPresent()) {
                throw new InvariantViolation(
                        "no acknowledged write is lost: service %s exists again after its removal".formatted(id));
            }
        }
    }
}
