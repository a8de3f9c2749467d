/// Implements the replicated Raft log on Apache Ratis. Start at [Consensus], which represents this manager as a
/// member of the log.
///
/// The life of a member and of an entry:
///
/// 1. [Consensus] creates, joins or reopens a log. [LogDiskSpace] checks the free space, [LogCheck] validates
///    existing files, and [KeyRing] loads the [DataKeys].
/// 2. Ratis opens the managers' port. [PortGuard] limits untrusted clients, [SharedPort] authorizes Raft calls,
///    and [MemberNames] resolves members through the [AddressBook].
/// 3. [Elections] probes a silent leader and starts elections. [MemberWatch] reports changes of leader and members
///    to the [ConsensusListener].
/// 4. On the leader, [Consensus#submit] wraps an entry in a [Proposal], and [Submissions] passes the proposal to
///    Ratis.
/// 5. [RatisStateMachine] encrypts the entry. Ratis appends the entry, and a [CheckedSender] replicates the log to
///    each follower.
/// 6. After the commit, [RatisStateMachine] on each member decrypts the entry and applies the entry to the
///    [ReplicatedState]. The submitter receives a [Submission].
/// 7. [Snapshots] compacts the log according to the [Retention]; [SealedOutput] encrypts the snapshot files.
///
/// Beside this flow, [MemberChanges] adds and removes members, [KeyProposals] rotates the data keys, and
/// [Generation] recreates the log from a single manager.
///
/// **Invariant:** the only Ratis type outside this package is the builder of the shared port's server; this
/// package does not interpret entries.
@NullMarked
package io.panal.consensus.log;

import org.jspecify.annotations.NullMarked;
