package io.panal.simulator;

import io.panal.core.member.KeyRotation;
import io.panal.core.member.MemberId;
import io.panal.core.store.Batch;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One entry in a manager's copy of the log.
///
/// @param term the term of the leader that wrote it
/// @param seal the key needed to read it; empty for entries of the log's implementation
record RaftEntry(long term, Content content, Optional<ManagerKeys.KeyTag> seal) {
    sealed interface Content {
        record Changes(Batch batch) implements Content {}

        /// @param previous the previous members while they change; a majority of these must agree too
        record Members(List<MemberId> members, List<MemberId> previous) implements Content {
            List<MemberId> all() {
                return Stream.concat(members.stream(), previous.stream())
                        .distinct()
                        .toList();
            }

            boolean isMajority(Predicate<MemberId> agrees) {
                return isMajorityOf(members, agrees) && (previous.isEmpty() || isMajorityOf(previous, agrees));
            }

            private static boolean isMajorityOf(List<MemberId> members, Predicate<MemberId> agrees) {
                return members.stream().filter(agrees).count() * 2 > members.size();
            }
        }

        /// @param secret the secret of the new key that the entry announces, if any
        record Keys(KeyRotation.Step step, long secret) implements Content {}

        record NoOp() implements Content {}
    }

    /// The newest entry that names members counts, committed or not.
    static Content.Members members(List<RaftEntry> log) {
        int place = indexOfMembers(log);
        return place >= 0 && log.get(place).content() instanceof Content.Members named
                ? named
                : new Content.Members(List.of(), List.of());
    }

    /// @return -1 if there is none
    static int indexOfMembers(List<RaftEntry> log) {
        for (int i = log.size() - 1; i >= 0; i--) {
            if (log.get(i).content() instanceof Content.Members) {
                return i;
            }
        }
        return -1;
    }
}
