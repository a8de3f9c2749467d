package io.panal.simulator;

import io.panal.core.member.KeyRotation;
import io.panal.core.member.MemberId;
import io.panal.core.store.Batch;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// An entry in a simulated manager's Raft log.
///
/// @param term the term of the leader that wrote the entry
/// @param seal the data key with which the entry is encrypted; empty for Raft's internal entries
record RaftEntry(long term, Content content, Optional<ManagerKeys.KeyTag> seal) {
    /// The payload of a simulated Raft log entry.
    sealed interface Content {
        /// A log payload with a batch of changes to the cluster state.
        record Changes(Batch batch) implements Content {}

        /// A log payload that sets the Raft membership.
        ///
        /// @param previous the previous members during a change (joint consensus), of which a majority must
        ///     agree too; otherwise empty
        record Members(List<MemberId> members, List<MemberId> previous) implements Content {
            /// Returns the current and the previous members, without duplicates.
            List<MemberId> all() {
                return Stream.concat(members.stream(), previous.stream())
                        .distinct()
                        .toList();
            }

            /// Returns whether a majority of the Raft members agrees, and during joint consensus also a
            /// majority of the previous members.
            boolean isMajority(Predicate<MemberId> agrees) {
                return isMajorityOf(members, agrees) && (previous.isEmpty() || isMajorityOf(previous, agrees));
            }

            private static boolean isMajorityOf(List<MemberId> members, Predicate<MemberId> agrees) {
                return members.stream().filter(agrees).count() * 2 > members.size();
            }
        }

        /// A log payload with a step in the rotation of the log's encryption key.
        ///
        /// @param secret the secret of the new key that the entry announces, if any
        record Keys(KeyRotation.Step step, long secret) implements Content {}

        /// An empty log payload, which a leader commits to confirm its leadership.
        record NoOp() implements Content {}
    }

    /// Returns the membership from the log's newest membership entry, committed or not. Without such an entry, the
    /// membership is empty.
    static Content.Members members(List<RaftEntry> log) {
        int place = indexOfMembers(log);
        return place >= 0 && log.get(place).content() instanceof Content.Members named
                ? named
                : new Content.Members(List.of(), List.of());
    }

    /// Returns the zero-based index of the log's newest membership entry, or -1 if there is none.
    static int indexOfMembers(List<RaftEntry> log) {
        for (int i = log.size() - 1; i >= 0; i--) {
            if (log.get(i).content() instanceof Content.Members) {
                return i;
            }
        }
        return -1;
    }
}
