package io.panal.simulator;

import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
import io.panal.core.member.MembershipChange;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Voters;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A manager's work as leader of the log: it writes entries, and commits those that a majority has.
final class LeaderState {
    private static final Duration HEARTBEAT = Duration.ofMillis(2_500);
    private static final Duration ROLL_CALL_TIMEOUT = Duration.ofSeconds(4);

    private final RaftGroup all;
    private final Replica replica;
    private final Followers followers;
    private final Reconfiguration replacement;
    private final CommitCallbacks awaited = new CommitCallbacks();
    private Instant beat = World.BEGINNING;
    private int first;
    private boolean isReady;

    LeaderState(RaftGroup all, Replica replica) {
        this.all = all;
        this.replica = replica;
        this.replacement = new Reconfiguration(all, replica);
        this.followers = new Followers(all, replica);
    }

    Followers followers() {
        return followers;
    }

    Reconfiguration replacement() {
        return replacement;
    }

    /// Whether it has applied all entries of former leaders.
    boolean isReady() {
        return isReady;
    }

    void begin() {
        followers.forget();
        first = replica.copy().length();
        // A change of members that a former leader began ends with its leadership, as in Ratis.
        write(replica.copy().members());
        beat = replica.now();
        followers.send(true);
    }

    /// @param next the next leader, if this manager knows it
    void end(Optional<Id<Node>> next) {
        isReady = false;
        replica.manager().deposed();
        followers.forget();
        awaited.lose();
        replacement.end(next);
    }

    /// The process has ended, so no callback runs.
    void forget() {
        isReady = false;
        awaited.forget();
        followers.forget();
        replacement.forget();
    }

    /// @return false if it has lost the majority
    boolean goesOn() {
        if (!replica.isMajority(member -> member.equals(replica.id()) || followers.isAnswering(member))) {
            return false;
        }
        if (!beat.plus(HEARTBEAT).isAfter(replica.now())) {
            beat = replica.now();
            followers.send(true);
        }
        return true;
    }

    void write(RaftEntry.Content content) {
        boolean isOwn = isReady && !(content instanceof RaftEntry.Content.Members);
        replica.copy()
                .add(new RaftEntry(
                        replica.term(),
                        content,
                        isOwn ? Optional.of(replica.sealing().keys().seal()) : Optional.empty()));
        int written = replica.copy().length();
        long inTerm = replica.term();
        replica.whenWritten(() -> {
            if (replica.leads(inTerm)) {
                followers.has(replica.id(), written);
                commit();
            }
        });
        followers.send(false);
    }

    void commit() {
        int majority = replica.copy().committed();
        for (int length = replica.copy().committed() + 1;
                length <= replica.copy().length();
                length++) {
            int desired = length;
            majority = replica.isMajority(member -> followers.matched(member) >= desired) ? length : majority;
        }
        if (majority > replica.copy().committed() && replica.copy().termOf(majority) == replica.term()) {
            replica.copy().commit(majority);
            followers.send(false);
        }
    }

    /// An entry with members was applied.
    void named(RaftEntry.Content.Members members) {
        replacement.applied(members);
    }

    void applied(int length) {
        awaited.applied(length);
    }

    void look() {
        if (replica.role() == Role.LEADER && !isReady && replica.copy().applied() > first) {
            isReady = true;
            replica.manager().led(replica.term());
        }
    }

    void propose(long inTerm, long number, Batch changes) {
        SimulatedManagerRole manager = replica.manager();
        Runnable lost = () -> replica.later(
                Replica.TICK, () -> manager.hear(new ManagerEvent.Abandoned(number, "the lead was lost")));
        if (!isReady || !replica.leads(inTerm)) {
            lost.run();
            return;
        }
        awaited.add(
                replica.copy().length() + 1,
                () -> manager.hear(new ManagerEvent.Committed(number, manager.view())),
                lost);
        write(new RaftEntry.Content.Changes(changes));
    }

    /// Replaces the data keys.
    ///
    /// @param over runs when this is done, or the leadership is lost
    void propose(RaftEntry.Content.Keys step, Runnable over) {
        awaited.add(replica.copy().length() + 1, over, over);
        write(step);
    }

    /// @param answered gets whether this manager still leads, with everything that was acknowledged before
    void confirm(Consumer<Boolean> answered) {
        if (!isReady) {
            answered.accept(false);
            return;
        }
        awaited.add(replica.copy().length() + 1, () -> answered.accept(true), () -> answered.accept(false));
        write(new RaftEntry.Content.NoOp());
    }

    /// Transfers the leadership to the member with the most entries.
    void handOver(Predicate<Id<Node>> isEligible) {
        replica.members().stream()
                .filter(member -> !member.equals(replica.id()) && isEligible.test(member.node()))
                .max((one, other) -> Integer.compare(followers.matched(one), followers.matched(other)))
                .map(MemberId::node)
                .flatMap(all::of)
                .filter(next -> all.network()
                        .reaches(replica.manager().machine(), next.manager().machine()))
                .ifPresent(next -> all.world()
                        .after(all.network().delay(), () -> next.standing().stand(true)));
    }

    Voters voters() {
        if (replica.role() != Role.LEADER) {
            return Voters.UNKNOWN;
        }
        Map<Id<Node>, String> members = new TreeMap<>();
        replica.copy().members().members().forEach(member -> members.put(member.node(), member.toString()));
        return new Voters(
                1,
                members,
                nodes(member -> member.equals(replica.id()) || followers.isReachable(member)),
                replica.copy().isSettled() && replacement.staged().isEmpty());
    }

    private Set<Id<Node>> nodes(Predicate<MemberId> counts) {
        return replica.members().stream().filter(counts).map(MemberId::node).collect(Collectors.toSet());
    }

    void change(ManagerEffect.OfMembers order) {
        Consumer<MembershipChange.Event> ended =
                outcome -> respond(new ManagerEvent.ChangeEnded(outcome instanceof MembershipChange.Done));
        switch (order) {
            case ManagerEffect.CallRoll(List<Id<Node>> members) -> {
                confirm(_ -> {});
                callRoll(members, replica.copy().length(), replica.now().plus(ROLL_CALL_TIMEOUT));
            }
            case ManagerEffect.AddMember add ->
                replacement.make(MembershipChange.adding(MemberId.parse(add.member())), ended);
            case ManagerEffect.RemoveMember(Id<Node> node) -> replacement.make(MembershipChange.removing(node), ended);
            case ManagerEffect.HandOver(Id<Node> to) -> {
                handOver(to::equals);
                respond(new ManagerEvent.ChangeEnded(false));
            }
        }
    }

    private void callRoll(List<Id<Node>> members, int length, Instant end) {
        Set<Id<Node>> present = nodes(member -> followers.matched(member) >= length);
        if (Voters.isMajority(present, members) || !isReady || end.isBefore(replica.now())) {
            respond(new ManagerEvent.RollCalled(present));
        } else {
            replica.later(Replica.TICK, () -> callRoll(members, length, end));
        }
    }

    private void respond(ManagerEvent event) {
        replica.later(Duration.ZERO, () -> {
            replica.manager().observe();
            replica.manager().hear(event);
        });
    }
}
