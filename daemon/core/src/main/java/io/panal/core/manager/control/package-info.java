/// Defines the commands that change the cluster state, and validates and applies the commands on the leader. Start
/// at [Command] and [Control].
///
/// A command takes these steps:
///
/// 1. The manager that receives the request builds a [Command], including all random IDs and keys. [MixedReleases]
///    rejects a command that a node with an older Panal release would not understand.
/// 2. The leader calls [Control#apply] during a turn (one turn of the reconciliation loop).
/// 3. The command of a deployer runs on a trial copy of the turn. [CommandSize] limits the size first, and the
///    result is kept only if the deployer's stacks stay within the memory quota.
/// 4. [LabelChecks] rejects newly invalid `io.panal.*` labels, and [UserControl] authorizes a deployer's command.
/// 5. The handler for the object type, such as [ServiceControl], [NodeControl], [NetworkControl], [VolumeControl]
///    or [FileControl], validates the command with classes like [ServiceChecks] and [NetworkChecks], and then
///    writes to the turn's draft. [ReleaseRestore] runs a stack rollback as a series of ordinary commands.
/// 6. [ReleaseControl] records the outcome in the stack's release history.
/// 7. The leader sends an error [Response] at once, and a successful response after the turn's batch is committed.
///    [Responses] has Docker's wording of the errors.
/// 8. If the leader changes before responding, [CommandRetries] decides whether the sender may retry the command,
///    and derives the result of the first attempt from the state.
///
/// **Invariant:** each command is validated completely before the command changes the draft.
@NullMarked
package io.panal.core.manager.control;

import org.jspecify.annotations.NullMarked;
