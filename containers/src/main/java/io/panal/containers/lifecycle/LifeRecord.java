package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.RestartCount;
import java.util.Objects;

/// The part of a [ContainerLife] that readers see and that the next daemon finds in the file `state.json`.
///
/// @param stopAsked whether a user has asked the present process to end
/// @param ranBefore whether the container had a process before the present one
record LifeRecord(ContainerState state, RestartCount restarts, boolean stopAsked, boolean ranBefore) {
    static final LifeRecord NEW = new LifeRecord(new ContainerState.Created(0, ""), RestartCount.NONE, false, false);

    LifeRecord {
        // A damaged file may lack them.
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(restarts, "restarts");
    }

    LifeRecord withState(ContainerState next) {
        return new LifeRecord(next, restarts, stopAsked, ranBefore);
    }

    /// The record of a new process.
    LifeRecord withNewProcess(ContainerState.Running running) {
        return new LifeRecord(running, withoutPendingRestart().restarts, false, state instanceof ContainerState.Exited);
    }

    /// After this, only a user or the policy `always` of a new daemon starts the container.
    LifeRecord withStopRequested() {
        return switch (state) {
            case ContainerState.Created _ -> this;
            case ContainerState.Running _ -> new LifeRecord(state, restarts, true, ranBefore);
            case ContainerState.Exited exited -> withState(exited.withUserStop()).withoutPendingRestart();
        };
    }

    boolean differsOnlyInPause(LifeRecord other) {
        return state instanceof ContainerState.Running running
                && other.equals(withState(new ContainerState.Running(running.startedAt(), running.pid(), !running.paused())));
    }

    LifeRecord withRestarts(RestartCount next) {
        return new LifeRecord(state, next, stopAsked, ranBefore);
    }

    LifeRecord withoutPendingRestart() {
        return withRestarts(new RestartCount(restarts.count(), false));
    }
}
