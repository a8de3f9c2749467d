package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Voters;
import io.panal.core.ClockJumps;
import io.panal.core.manager.allocator.Allocator;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Control;
import io.panal.core.manager.control.MixedReleases;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.orchestrator.OutdatedTasks;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.LogEntries;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Instant;
import java.util.Optional;

/// Applies commands with the leader's checks to a cluster state that is never committed. Runs on any manager, and
/// so lacks the nodes' reports about local volumes; see [Command.CheckVolumes].
public final class DryRun {
    private final IdGenerator ids = new IdGenerator(0);
    private final Instant now;
    private View view;

    /// Starts from the state `view`.
    public DryRun(View view, Instant now) {
        this.view = view;
        this.now = now;
    }

    /// Returns the state after the accepted commands.
    public View view() {
        return view;
    }

    /// Returns the response that the leader would send, and keeps the changes for the next command.
    public Response apply(Command command) {
        var turn = new Turn(view, new Moment(now, ClockJumps.NONE), ids, Limits.DEFAULT);
        Response response = MixedReleases.checkSupported(command, view)
                .orElseGet(() -> Control.apply(command, turn, Voters.UNKNOWN, new UnclaimedVolumes()));
        if (response instanceof Response.Done done) {
            var allocator = new Allocator(turn);
            allocator.allocateNetworks();
            turn.view().services().find(new Id<>(done.id())).ifPresent(service -> {
                beginUpdate(service, turn);
                turn.apply(allocator.allocateService(service.id()));
            });
            if (!LogEntries.fits(turn.draft().changes(), 0, view)) {
                return Responses.tooLarge(new OversizedBatch(turn.draft().batch(), view).describe());
            }
            view = turn.view();
        }
        return response;
    }

    /// Marks a service with outdated tasks as updating, which reserves its previous routes for a rollback.
    private void beginUpdate(Service service, Turn turn) {
        var outdated = new OutdatedTasks(turn.view(), service);
        if (view.tasksOf(service.id()).stream().anyMatch(task -> task.isDesired() && outdated.isOutdated(task))) {
            turn.put(service.withUpdateStatus(
                    new Service.UpdateStatus(Service.UpdateState.UPDATING, Optional.of(now), Optional.empty(), "")));
        }
    }
}
