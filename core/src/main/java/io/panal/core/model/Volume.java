package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.setting.LabelPlace;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A named local volume that belongs to one node. Tasks that mount it run only there.
///
/// @param name unique in the swarm, and the volume's name on its node
/// @param labels the labels of the mounts that name it; kept when their services are removed
/// @param condition the volume's condition, as its owner reports it
/// @param addresses the overlay addresses that it reserves for its writers
public record Volume(
        Id<Volume> id,
        Meta meta,
        String name,
        Map<String, String> labels,
        Ownership home,
        Condition condition,
        Transfers transfers,
        Backups backups,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<SlotAddress> addresses)
        implements Stored<Volume> {

    public Volume {
        labels = Labels.of(labels, LabelPlace.VOLUME);
        addresses = List.copyOf(addresses);
    }

    /// Where the data is.
    ///
    /// @param node the owner; empty after a user has given the data up, until a task needs the volume again
    /// @param hostname the owner's host name, for messages after it was removed from the swarm
    /// @param epoch a number from 1; grows whenever other data becomes the volume. No task starts on a copy of a
    ///     lower epoch
    /// @param arrival the id of the transfer whose copy is the data of this epoch; empty if the owner creates it
    /// @param former nodes that may still have a copy of a lower epoch under the volume's name
    /// @param isRestored whether this comes from a backup of the swarm's state, so that a node may have a later
    ///   epoch
    public record Ownership(
            Optional<Id<Node>> node,
            String hostname,
            long epoch,
            String arrival,
            List<PreviousOwner> former,
            boolean isRestored) {
        /// The arrival of an epoch whose data is the copy that the owner has kept from an earlier epoch.
        public static final String FAILBACK = "failback";

        public Ownership {
            former = List.copyOf(former);
        }

        /// The next epoch. The present owner becomes a former one.
        Ownership nextEpoch(Optional<Node> owner, String transfer, boolean isMoved) {
            Optional<Id<Node>> at = owner.map(Node::id);
            List<PreviousOwner> all = Stream.concat(
                            former.stream()
                                    .map(holder -> new PreviousOwner(holder.node(), holder.isMoved() && isMoved)),
                            node.stream().map(holder -> new PreviousOwner(holder, isMoved)))
                    .filter(holder -> !at.equals(Optional.of(holder.node())))
                    .toList();
            return new Ownership(at, owner.map(Node::hostname).orElse(""), epoch + 1, transfer, all, false);
        }
    }

    /// @param isMoved whether a checked copy took over all its data, so that the node may delete its own later
    public record PreviousOwner(Id<Node> node, boolean isMoved) {}

    /// @param sizeBytes the size of its files when they were last measured
    /// @param notice what the owner still waits for; empty if nothing
    /// @param diskFault why the volume's file system takes no writes; empty if it takes them
    public record Condition(State state, long sizeBytes, String notice, Optional<DiskFault> diskFault) {
        public Condition(State state, long sizeBytes, String notice) {
            this(state, sizeBytes, notice, Optional.empty());
        }

        public Condition withDiskFault(Optional<DiskFault> next) {
            return new Condition(state, sizeBytes, notice, next);
        }
    }

    /// Says how a test write to a volume's file system has gone wrong.
    public enum DiskFault {
        FAILED,
        STALLED
    }

    /// Whether the owner has the data of the present epoch.
    public enum State {
        /// The owner has not confirmed it yet.
        EXPECTED,
        PRESENT,
        MISSING,
        /// A user has removed the volume, and the owner has not deleted its files yet.
        REMOVING
    }

    /// What a node has under a name.
    public enum Content {
        NOTHING,
        EMPTY,
        FILLED,
        /// A volume with a file system of its own.
        SHARED
    }

    /// @param last how the last move, restore or take-over ended
    /// @param standbys empty for a volume without any, which release 0.2.0 can read
    public record Transfers(Optional<Transfer> current, Optional<Outcome> last, Optional<Standbys> standbys) {}

    /// A move or a restore: the target makes a copy, which becomes the volume by one entry of the log.
    ///
    /// @param id an id that is the same for all volumes that move together
    /// @param backup the source of a restore; empty for a move
    /// @param handover present for a move to a copy that the target has already
    public record Transfer(
            String id,
            Id<Node> target,
            Optional<RestoreSource> backup,
            Phase phase,
            Progress progress,
            Optional<Handover> handover) {
        public static Transfer start(String id, Id<Node> target, Optional<RestoreSource> backup) {
            return new Transfer(id, target, backup, Phase.COPYING, Progress.NONE, Optional.empty());
        }

        public Transfer withPhase(Phase next) {
            return new Transfer(id, target, backup, next, Progress.NONE, handover);
        }

        public Transfer withProgress(Progress next) {
            return new Transfer(id, target, backup, phase, next, handover);
        }

        public Transfer withHandover(Handover next) {
            return new Transfer(id, target, backup, phase, progress, Optional.of(next));
        }

        public boolean isFailback() {
            return handover.map(Handover::cause).equals(Optional.of(Handover.Cause.FAILBACK));
        }
    }

    /// The steps of a transfer, in their order. Until its end, the owner stays the same.
    public enum Phase {
        /// The target copies while the tasks run.
        COPYING,
        /// The tasks stop.
        STOPPING,
        /// Nothing uses the volume. The target copies the rest, verifies it, and writes it to its disk.
        FINISHING
    }

    /// @param totalBytes 0 if unknown
    /// @param isDone whether the target has done its work of the present phase
    public record Progress(long doneBytes, long totalBytes, boolean isDone) {
        public static final Progress NONE = new Progress(0, 0, false);
    }

    /// Where a restore takes the data from: a snapshot in a repository of restic, or a copy that the target has.
    ///
    /// @param repository the secret with its address and password; empty for a copy
    /// @param volume the name under which it was saved, or that of the copy
    /// @param snapshot its id; empty for a copy
    /// @param isAlone whether the user has accepted that the service's other volumes stay as they are
    /// @param together all volumes of a restore that has several transfers; otherwise empty
    public record RestoreSource(
            Optional<Id<Secret>> repository, String volume, String snapshot, boolean isAlone, List<String> together) {
        public RestoreSource {
            together = List.copyOf(together);
        }
    }

    /// How a transfer or a backup has ended.
    public enum Ending {
        GOOD,
        FAILED,
        CANCELLED
    }

    /// The end of a transfer or a backup.
    ///
    /// @param error empty if it succeeded
    /// @param result the id of a transfer's target, or of a backup's snapshot
    /// @param warning what has failed after a good backup; empty if nothing
    /// @param size the size of a backup's files
    public record Outcome(
            String id, Instant at, Ending ending, String error, String result, String warning, Optional<Size> size) {
        private static final String CANCELLATION = "it was cancelled";

        /// Release 0.2.0 writes no ending, and puts the warning after the result.
        public Outcome {
            if (ending == null) {
                Ending bad = error.equals(CANCELLATION) ? Ending.CANCELLED : Ending.FAILED;
                ending = error.isEmpty() ? Ending.GOOD : bad;
            }
            int blank = result.indexOf(' ');
            if (blank >= 0) {
                warning = result.substring(blank + 1);
                result = result.substring(0, blank);
            }
        }

        public Outcome(String id, Instant at, String error, String result) {
            this(id, at, error.isEmpty() ? Ending.GOOD : Ending.FAILED, error, result, "", Optional.empty());
        }

        public static Outcome ofCancellation(String id, Instant at, String result) {
            return new Outcome(id, at, Ending.CANCELLED, CANCELLATION, result, "", Optional.empty());
        }

        public boolean isGood() {
            return ending == Ending.GOOD;
        }

        public boolean isFailed() {
            return ending == Ending.FAILED;
        }
    }

    /// @param formerBytes the size of the last plausible backup before it; 0 if there was none
    /// @param isMeant whether it was saved for its own sake, and not only beside another volume
    /// @param isDump whether it is of a dump
    public record Size(long bytes, long formerBytes, boolean isMeant, boolean isDump) {
        public boolean isSuspiciouslySmall() {
            return (bytes == 0 && isMeant) || isShrunken(bytes, formerBytes);
        }

        public static boolean isShrunken(long bytes, long plausibleBytes) {
            return bytes == 0 ? plausibleBytes > 0 : bytes < plausibleBytes / 100;
        }
    }

    /// @param current a backup, or the check of one
    /// @param settledUntil the time of day up to which scheduled backups were started; empty without a schedule
    public record Backups(
            Optional<Run> current,
            Optional<Outcome> last,
            Optional<Outcome> lastGood,
            Optional<Instant> settledUntil,
            Optional<Checks> checks) {
        static final Backups NONE =
                new Backups(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

        public Backups withRun(Run run) {
            return new Backups(Optional.of(run), last, lastGood, settledUntil, checks);
        }

        /// The size with which the current run's is compared; 0 if any size is right.
        public long plausibleBytes() {
            if (current.filter(Run::acceptsSize).isPresent()) {
                return 0;
            }
            return lastGood.flatMap(Outcome::size)
                    .map(size -> size.isSuspiciouslySmall() ? size.formerBytes() : size.bytes())
                    .orElse(0L);
        }

        /// The end of the current run.
        public Backups withRunEnded(Outcome outcome) {
            return current.flatMap(Run::check).isPresent()
                    ? withCheckEnded(outcome)
                    : new Backups(
                            Optional.empty(),
                            Optional.of(outcome),
                            outcome.isGood() ? Optional.of(outcome) : lastGood,
                            settledUntil,
                            checks);
        }

        public Backups withCheckEnded(Outcome outcome) {
            var next = new Checks(
                    Optional.of(outcome),
                    outcome.isGood() ? Optional.of(outcome) : checks.flatMap(Checks::lastGood),
                    checks.flatMap(Checks::settledUntil));
            return new Backups(Optional.empty(), last, lastGood, settledUntil, Optional.of(next));
        }

        public Backups withSettledUntil(Optional<Instant> until) {
            return new Backups(current, last, lastGood, until, checks);
        }

        public Backups withChecksSettledUntil(Optional<Instant> until) {
            return until.equals(checks.flatMap(Checks::settledUntil))
                    ? this
                    : new Backups(
                            current,
                            last,
                            lastGood,
                            settledUntil,
                            Optional.of(
                                    new Checks(checks.flatMap(Checks::last), checks.flatMap(Checks::lastGood), until)));
        }
    }

    /// How `panal volume verify` has ended; as in [Backups].
    public record Checks(Optional<Outcome> last, Optional<Outcome> lastGood, Optional<Instant> settledUntil) {}

    /// A backup that the owner is making or checking.
    ///
    /// @param id an id that is the same for all volumes that are saved together
    /// @param repository the secret with the repository's address and password
    /// @param origin the volume for which it was asked, whose labels apply to companions without their own
    /// @param acceptsSize whether the user has said that its size is right, however small
    /// @param awaitsBudget whether a disruption budget forbids its pause at present
    public record Run(
            String id,
            Id<Secret> repository,
            Instant startedAt,
            String origin,
            Optional<Check> check,
            boolean acceptsSize,
            boolean awaitsBudget) {
        public Run withAwaitsBudget(boolean awaits) {
            return new Run(id, repository, startedAt, origin, check, acceptsSize, awaits);
        }
    }

    /// @param command the command for `sh -c` in the service's container; empty for its health check
    /// @param revisions the services that may run on the restored volumes, as they were when it was judged
    /// @param partners the services that those need, in the order of their start; only for the run's origin
    /// @param gaps why services were left out; only a message, which older releases may ignore
    public record Check(
            String snapshot,
            String command,
            List<Id<Revision>> revisions,
            List<Id<Revision>> partners,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> gaps) {
        public Check {
            gaps = List.copyOf(gaps);
            partners = List.copyOf(partners);
            revisions = List.copyOf(revisions);
        }

        public boolean admits(Service service) {
            // Release 0.2.0 stored no revisions.
            return (command.isEmpty() && revisions.isEmpty()) || revisions.contains(service.revision());
        }
    }

    /// A volume that has no owner yet.
    public static Volume create(Id<Volume> id, String name, Map<String, String> labels) {
        return new Volume(
                id,
                Meta.UNSTAMPED,
                name,
                labels,
                new Ownership(Optional.empty(), "", 0, "", List.of(), false),
                new Condition(State.EXPECTED, 0, ""),
                new Transfers(Optional.empty(), Optional.empty(), Optional.empty()),
                Backups.NONE,
                List.of());
    }

    public Optional<Id<Node>> owner() {
        return home.node();
    }

    public boolean isOwnedBy(Id<Node> node) {
        return owner().filter(node::equals).isPresent();
    }

    public Optional<Transfer> transfer() {
        return transfers.current();
    }

    public Optional<Handover> handover() {
        return transfer().flatMap(Transfer::handover);
    }

    public Standbys standbys() {
        return transfers.standbys().orElse(Standbys.NONE);
    }

    public Optional<Standby> standby() {
        return standbys().current();
    }

    public Optional<Standby.Round> runningRound() {
        return standby().map(Standby::round).filter(Standby.Round::isRunning);
    }

    /// Whether a transfer needs all its tasks to be stopped.
    public boolean isHeld() {
        return transfer().filter(transfer -> transfer.phase() != Phase.COPYING).isPresent();
    }

    /// The current backup, if its method may be a pause. Only the owner knows whether it can take a snapshot.
    public Optional<Run> pausingBackup() {
        return backups.current()
                .filter(run -> run.check().isEmpty()
                        && VolumeSettings.of(this).method().stream().allMatch(VolumeSettings.Method.PAUSE::equals));
    }

    /// Whether its owner may pause its tasks at any moment.
    public boolean mayPause() {
        return pausingBackup().filter(run -> !run.awaitsBudget()).isPresent()
                || runningRound().isPresent();
    }

    /// The nodes that get orders about it: its owner, former owners, a transfer's target, and those of standbys.
    public List<Id<Node>> nodes() {
        return Stream.of(
                        owner().stream(),
                        home.former().stream().map(PreviousOwner::node),
                        transfer().stream().map(Transfer::target),
                        standbys().all().map(Standby::node))
                .flatMap(nodeIds -> nodeIds)
                .distinct()
                .toList();
    }

    /// Gives it to a node, which uses its own volume of this name, or creates an empty one.
    ///
    /// @throws IllegalStateException if it has an owner
    public Volume pinnedTo(Node node) {
        if (owner().isPresent()) {
            throw new IllegalStateException("volume %s belongs to %s".formatted(name, owner().get()));
        }
        return withNewEpoch(home.nextEpoch(Optional.of(node), "", false), 0);
    }

    /// It has no owner any more. The former one keeps its copy under another name.
    public Volume withoutOwner() {
        return withNewEpoch(home.nextEpoch(Optional.empty(), "", false), 0);
    }

    /// The copy of the present transfer becomes the volume.
    public Volume completeTransfer(Node target, Instant now) {
        Transfer done = transfer().orElseThrow();
        Ownership next = home.nextEpoch(Optional.of(target), done.id(), done.backup().isEmpty());
        return withNewEpoch(next, condition.sizeBytes())
                .withStandbys(standbys().forNewEpoch(next.node(), done.backup().isEmpty()))
                .withTransferEnded("", now);
    }

    /// The copy of its standby becomes the volume. The previous owner keeps its own under another name.
    ///
    /// @param request the id of the user's request; empty if the leader has decided
    /// @param loss the time from the copy to the last possible write
    public Volume failOverTo(Node target, String request, Duration loss, Instant now) {
        Standby used = standby().orElseThrow();
        var failover = new Standby.Failover(
                now,
                used.copy().orElseThrow().at(),
                home.hostname(),
                target.hostname(),
                request.isEmpty(),
                Optional.of(loss));
        return withNewEpoch(home.nextEpoch(Optional.of(target), used.id(), false), condition.sizeBytes())
                .withStandbys(new Standbys(
                        Optional.empty(),
                        standbys().previous(),
                        Optional.of(failover),
                        Optional.empty(),
                        Optional.empty()))
                .withTransferEnded(new Outcome(
                        request.isEmpty() ? used.id() : request,
                        now,
                        "",
                        target.id().value()));
    }

    /// Ends a handover: the standby has all writes, and becomes the volume.
    public Volume completeHandover(Node target, Instant now) {
        Standby used = standby().orElseThrow();
        Ownership next = home.nextEpoch(Optional.of(target), used.id(), true);
        return withNewEpoch(next, condition.sizeBytes())
                .withStandbys(standbys().without(used::equals).forNewEpoch(next.node(), true))
                .withTransferEnded("", now);
    }

    /// Undoes a failover: the copy that the previous owner has kept becomes the volume again.
    public Volume failBackTo(Node target, String transfer, Instant now) {
        return withNewEpoch(home.nextEpoch(Optional.of(target), Ownership.FAILBACK, false), condition.sizeBytes())
                .withTransferEnded(new Outcome(transfer, now, "", target.id().value()));
    }

    /// Ends an attempt to undo a failover. That leaves no outcome, because no user waits for one.
    ///
    /// @param next the offer that remains; empty makes the failover final
    public Volume withFailbackEnded(Optional<Standbys.Failback> next) {
        return withTransfers(new Transfers(
                        transfer().filter(transfer -> !transfer.isFailback()), transfers.last(), transfers.standbys()))
                .withStandbys(standbys().withFailback(next));
    }

    public Volume withLastWriteAt(Optional<Instant> next) {
        return withStandbys(standbys().withLastWriteAt(next));
    }

    private Volume withNewEpoch(Ownership next, long sizeBytes) {
        return withHome(next)
                .withCondition(new Condition(State.EXPECTED, sizeBytes, ""))
                .withStandbys(standbys().forNewEpoch(next.node(), false));
    }

    /// The owner's copy has a higher epoch, because the swarm's state was restored from an older backup.
    public Volume withEpochAtLeast(long epoch) {
        long latest = Math.max(epoch, home.epoch());
        return withHome(
                new Ownership(home.node(), home.hostname(), latest, home.arrival(), home.former(), home.isRestored()));
    }

    /// The swarm's state was restored from a backup, and the volume may have changed its node since.
    public Volume markStateRestored() {
        return withHome(new Ownership(home.node(), home.hostname(), home.epoch(), home.arrival(), home.former(), true));
    }

    /// After [#markStateRestored], a node has the copy of a later epoch. The present owner keeps its own under
    /// another name.
    public Volume withNewerCopyOn(Node node, long epoch) {
        return withNewEpoch(home.nextEpoch(Optional.of(node), "", false), condition.sizeBytes())
                .withEpochAtLeast(epoch)
                .markStateRestored();
    }

    /// A former owner has set its copy aside, or is no longer in the swarm.
    public Volume withoutPreviousOwner(Id<Node> node) {
        List<PreviousOwner> rest = home.former().stream()
                .filter(owner -> !owner.node().equals(node))
                .toList();
        return withHome(new Ownership(home.node(), home.hostname(), home.epoch(), home.arrival(), rest, home.isRestored()));
    }

    private Volume withHome(Ownership next) {
        return new Volume(id, meta, name, labels, next, condition, transfers, backups, addresses);
    }

    public Volume withTransfer(Transfer next) {
        return withTransfers(new Transfers(Optional.of(next), transfers.last(), transfers.standbys()));
    }

    /// @param error empty if the transfer has succeeded
    public Volume withTransferEnded(String error, Instant now) {
        Transfer over = transfer().orElseThrow();
        return withTransferEnded(new Outcome(over.id(), now, error, over.target().value()));
    }

    public Volume withTransferEnded(Outcome outcome) {
        if (!outcome.isGood() && transfer().filter(Transfer::isFailback).isPresent()) {
            return withFailbackEnded(Optional.empty());
        }
        return withTransfers(new Transfers(Optional.empty(), Optional.of(outcome), transfers.standbys()));
    }

    public Volume withStandby(Standby next) {
        return withStandbys(standbys().withCurrent(next));
    }

    public Volume withStandbys(Standbys next) {
        Optional<Standbys> stored = next.equals(Standbys.NONE) ? Optional.empty() : Optional.of(next);
        return withTransfers(new Transfers(transfers.current(), transfers.last(), stored));
    }

    private Volume withTransfers(Transfers next) {
        return new Volume(id, meta, name, labels, home, condition, next, backups, addresses);
    }

    public Volume withCondition(Condition next) {
        return new Volume(id, meta, name, labels, home, next, transfers, backups, addresses);
    }

    public Volume withBackups(Backups next) {
        return new Volume(id, meta, name, labels, home, condition, transfers, next, addresses);
    }

    public Volume withAddresses(List<SlotAddress> next) {
        return new Volume(id, meta, name, labels, home, condition, transfers, backups, next);
    }

    public Volume withLabels(Map<String, String> next) {
        return new Volume(id, meta, name, next, home, condition, transfers, backups, addresses);
    }

    @Override
    public Volume withMeta(Meta stamp) {
        return new Volume(id, stamp, name, labels, home, condition, transfers, backups, addresses);
    }
}
