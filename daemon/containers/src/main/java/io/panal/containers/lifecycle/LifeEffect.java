package io.panal.containers.lifecycle;

import java.io.IOException;

/// A side effect that a container's state machine, [ContainerLife], requests. Effects are executed in order, and
/// only an [Action] can fail.
sealed interface LifeEffect {
    /// Publishes the container's new state to readers, and persists the state for the next daemon.
    record Store(LifeRecord record) implements LifeEffect {}

    /// Publishes a container event to the listener.
    record Tell(ContainerEvent event) implements LifeEffect {}

    /// Completes the pending request with the given ticket.
    record Respond(long ticket, Outcome outcome) implements LifeEffect {}

    /// Reattaches to the streams of a running process that a previous daemon started.
    record Adopt() implements LifeEffect {}

    /// Drains an exited process's output, closes the streams and unmounts the volumes.
    record Release() implements LifeEffect {}

    /// Disconnects the container from all networks.
    record Disconnect() implements LifeEffect {}

    /// An operation on a container whose success or failure is reported back to the state machine. An action is
    /// always last in a list of effects. The next event is the action's [LifeEvent.Result]: [LifeEvent.Succeeded]
    /// unless documented otherwise, or [LifeEvent.Failed].
    sealed interface Action extends LifeEffect {}

    /// Connects the networks, mounts the volumes and creates the containerd task. The result is
    /// [LifeEvent.TaskCreated].
    ///
    /// @param byPolicy whether the restart policy causes the start; false if a caller waits
    record CreateTask(boolean byPolicy) implements Action {}

    /// Stores the running state, then starts the task's process. The process may exit before containerd responds.
    record StartTask(LifeRecord record) implements Action {}

    /// Sends a signal to the container's main process. Fails with MISSING if there is no process.
    ///
    /// @param thaws whether a paused container is resumed afterwards, because frozen processes cannot exit
    record Signal(int signal, boolean thaws) implements Action {}

    /// Pauses the container by freezing all processes.
    record Freeze() implements Action {}

    /// Resumes the processes of a paused container.
    record Thaw() implements Action {}

    /// Queries containerd for the task's state. The result is [LifeEvent.FoundRunning], [LifeEvent.FoundEnded] or
    /// [LifeEvent.FoundUnstarted].
    record InspectTask() implements Action {}

    /// Deletes the container's containerd task and pipes.
    ///
    /// @param kills whether to send SIGKILL first, because the task may still have a process
    record DeleteTask(boolean kills) implements Action {}

    /// Deletes the container's record and files, frees the name, and publishes [ContainerEvent.Removed].
    record DeleteContainer() implements Action {}

    /// Deletes the removed container's anonymous volumes.
    record DeleteVolumes() implements Action {}

    /// The response to a lifecycle request about a container.
    sealed interface Outcome {}

    /// The request has succeeded.
    ///
    /// @param changed whether anything changed; false if the container was already in the requested state
    record Done(boolean changed) implements Outcome {}

    /// The response to a wait request, with the container's exit code.
    record Ended(int code) implements Outcome {}

    /// The request has failed, with the exception to throw to the caller.
    record Refused(IOException reason) implements Outcome {}
}
