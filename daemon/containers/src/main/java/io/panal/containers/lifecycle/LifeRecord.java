package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.RestartCount;
import java.util.Objects;

/// The persistent state of a container's [ContainerLife], visible to readers and stored in `state.json` for the
/// next daemon.
///
/// @param stopAsked whether a user has requested that the current process stop
/// @param ranBefore whether the container had a process before the current process
record LifeRecord(ContainerState state, RestartCount restarts, boolean stopAsked, boolean ranBefore) {
    /// The state of a container that was created and never started.
    static final LifeRecord NEW = new LifeRecord(new ContainerState.Created(0, ""), RestartCount.NONE, false, false);

    LifeRecord {
        // A damaged file may lack them.
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(restarts, "restarts");
    }

    LifeRecord withState(ContainerState next) {
        return new LifeRecord(next, restarts, stopAsked, ranBefore);
    }

    /// Returns the container's state for a newly started process, without a stop request or a pending restart.
    LifeRecord withNewProcess(ContainerState.Running running) {
        return new LifeRecord(running, withoutPendingRestart().restarts, false, state instanceof ContainerState.Exited);
    }

    /// Returns a copy marked as stopped by a user. Only a user, or a new daemon under the policy `always`, then
    /// starts the container.
    LifeRecord withStopRequested() {
        return switch (state) {
            case ContainerState.Created _ -> this;
            case ContainerState.Running _ -> new LifeRecord(state, restarts, true, ranBefore);
            case ContainerState.Exited exited ->
                withState(exited.withUserStop()).withoutPendingRestart();
        };
    }

    /// Returns whether the only change between two container states is a pause or an unpause.
    boolean differsOnlyInPause(LifeRecord other) {
        return state instanceof ContainerState.Running running
                && other.equals(
                        withState(new ContainerState.Running(running.startedAt(), running.pid(), !running.paused())));
    }

    LifeRecord withRestarts(RestartCount next) {
        return new LifeRecord(state, next, stopAsked, ranBefore);
    }

    /// Returns a copy with no restart scheduled, and the same restart count.
    LifeRecord withoutPendingRestart() {
        return withRestarts(new RestartCount(restarts.count(), false));
    }
}
