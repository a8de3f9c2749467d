package io.panal.containers.lifecycle;

import java.io.IOException;

/// What a [ContainerLife] wants done, in order. Only an [Action] can fail.
sealed interface LifeEffect {
    /// Shows the record to readers, and writes it for the next daemon.
    record Store(LifeRecord record) implements LifeEffect {}

    record Tell(ContainerEvent event) implements LifeEffect {}

    record Respond(long ticket, Outcome outcome) implements LifeEffect {}

    /// Reads the streams of a process that an earlier daemon started.
    record Adopt() implements LifeEffect {}

    /// Reads the rest of an ended process's output, closes its streams and unmounts its volumes.
    record Release() implements LifeEffect {}

    /// Takes the container off its networks.
    record Disconnect() implements LifeEffect {}

    /// The last effect of its list. The next event is its [LifeEvent.Result]: [LifeEvent.Succeeded] unless said
    /// otherwise, or [LifeEvent.Failed].
    sealed interface Action extends LifeEffect {}

    /// Connects the networks, mounts the volumes and creates the task. Result: [LifeEvent.TaskCreated].
    ///
    /// @param byPolicy false if a caller waits for the start
    record CreateTask(boolean byPolicy) implements Action {}

    /// Stores the record, then lets the process run. The process may end before containerd answers.
    record StartTask(LifeRecord record) implements Action {}

    /// Fails with MISSING if there is no process.
    ///
    /// @param thaws whether a paused container is resumed afterwards, because frozen processes do not end
    record Signal(int signal, boolean thaws) implements Action {}

    record Freeze() implements Action {}

    record Thaw() implements Action {}

    /// Result: [LifeEvent.FoundRunning], [LifeEvent.FoundEnded] or [LifeEvent.FoundUnstarted].
    record InspectTask() implements Action {}

    /// @param kills whether the task may still have a process
    record DeleteTask(boolean kills) implements Action {}

    /// Deletes the container's record and files, frees its name, and tells [ContainerEvent.Removed].
    record DeleteContainer() implements Action {}

    /// Deletes the removed container's anonymous volumes.
    record DeleteVolumes() implements Action {}

    /// The answer to a request.
    sealed interface Outcome {}

    /// @param changed false if the container was already as the request wants it
    record Done(boolean changed) implements Outcome {}

    /// The answer to a wait.
    record Ended(int code) implements Outcome {}

    record Refused(IOException reason) implements Outcome {}
}
