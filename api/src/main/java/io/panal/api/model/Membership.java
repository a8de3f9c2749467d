package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.text.Printable;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// A node's status in the managers' Raft group, as observed and written by the leader only.
///
/// @param member the identity under which the node votes in Raft; each new copy of the log has a new identity
/// @param reachable whether that member responds to the leader's Raft messages
/// @param dismissed the node's most recently removed Raft identity, which will never vote again
/// @param report the node's own report; empty until the node connects
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record Membership(
        Phase phase, Optional<LogId> member, boolean reachable, Optional<LogId> dismissed, Optional<Report> report) {
    /// The length to which ids and addresses in an untrusted node's report are truncated.
    private static final int NAME_CHARACTERS_MAX = 100;
    /// The length to which the error message in an untrusted node's report is truncated.
    private static final int PROBLEM_CHARACTERS_MAX = 1000;

    /// The progress of a node's promotion or demotion towards the role in the node's spec.
    public enum Phase {
        /// The node is a worker, with no promotion or demotion in progress.
        WORKER,
        /// The node should be a manager, and has no Raft vote yet.
        JOINING,
        /// The node is a manager, and has a Raft vote.
        VOTER,
        /// The node should be a worker, and may still have a Raft vote.
        LEAVING;

        /// Returns whether the node is or should become a voting Raft member.
        public boolean shouldBeVoter() {
            return this == JOINING || this == VOTER;
        }
    }

    /// Identifies a node's copy of the Raft log.
    ///
    /// @param member the member id `NODE.n`, never reused for another copy
    /// @param generation the log's generation, from 1, which `--force-new-cluster` and a restore increase
    public record LogId(String member, long generation) {
        public LogId {
            member = Printable.line(member, NAME_CHARACTERS_MAX);
        }
    }

    /// A node's report to the leader on membership and host health. The node is untrusted, so the strings are
    /// truncated.
    ///
    /// @param host an id that differs between two hosts running at the same time, even with cloned disks
    /// @param log the Raft log on the node's disk
    /// @param managerAddress the manager's `host:port`; empty without a log
    /// @param problem the reason why the node cannot assume the desired role, for a user; empty if there is none
    /// @param conditions the faults that the node has found on the host
    /// @param pullsEarly whether the node pulls an update's images while the old tasks run
    /// @param addresses the status of moving addresses; empty until the node reports it
    /// @param hostChecks the results for host requirements; empty before release 0.4.0. Older managers may drop
    ///     the field, because each session repeats the results
    /// @param heapBytes the daemon's heap limit; 0 before release 0.4.0, and older managers may drop this field
    ///     too
    /// @param wireGuard the node's key and tunnels; empty before release 0.5.0, and older managers may drop it too
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public record Report(
            String host,
            Optional<Instant> certificateEnd,
            Optional<LogId> log,
            String managerAddress,
            String problem,
            List<Condition> conditions,
            boolean pullsEarly,
            Optional<AddressReport> addresses,
            Optional<HostCheckResults> hostChecks,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long heapBytes,
            Optional<WireGuardReport> wireGuard) {

        /// Creates a report without address status, host checks or heap limit.
        public Report(
                String host,
                Optional<Instant> certificateEnd,
                Optional<LogId> log,
                String managerAddress,
                String problem,
                List<Condition> conditions) {
            this(
                    host,
                    certificateEnd,
                    log,
                    managerAddress,
                    problem,
                    conditions,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    0,
                    Optional.empty());
        }

        /// Creates a report with membership details only, and no health conditions.
        public Report(
                String host,
                Optional<Instant> certificateEnd,
                Optional<LogId> log,
                String managerAddress,
                String problem) {
            this(host, certificateEnd, log, managerAddress, problem, List.of());
        }

        /// Returns a copy with another list of the host's faults.
        public Report withConditions(List<Condition> next) {
            return new Report(
                    host,
                    certificateEnd,
                    log,
                    managerAddress,
                    problem,
                    next,
                    pullsEarly,
                    addresses,
                    hostChecks,
                    heapBytes,
                    wireGuard);
        }

        /// Returns a copy with the status of the node's moving addresses.
        public Report withAddresses(AddressReport next) {
            return new Report(
                    host,
                    certificateEnd,
                    log,
                    managerAddress,
                    problem,
                    conditions,
                    pullsEarly,
                    Optional.of(next),
                    hostChecks,
                    heapBytes,
                    wireGuard);
        }

        /// Returns a copy with the results of checking the tasks' host requirements.
        public Report withHostChecks(HostCheckResults next) {
            return new Report(
                    host,
                    certificateEnd,
                    log,
                    managerAddress,
                    problem,
                    conditions,
                    pullsEarly,
                    addresses,
                    Optional.of(next),
                    heapBytes,
                    wireGuard);
        }

        /// Returns a copy with the daemon's heap limit, in bytes.
        public Report withHeapBytes(long next) {
            return new Report(
                    host,
                    certificateEnd,
                    log,
                    managerAddress,
                    problem,
                    conditions,
                    pullsEarly,
                    addresses,
                    hostChecks,
                    next,
                    wireGuard);
        }

        /// Returns a copy with the node's WireGuard key and the state of its tunnels.
        public Report withWireGuard(WireGuardReport next) {
            return new Report(
                    host,
                    certificateEnd,
                    log,
                    managerAddress,
                    problem,
                    conditions,
                    pullsEarly,
                    addresses,
                    hostChecks,
                    heapBytes,
                    Optional.of(next));
        }

        public Report {
            conditions = List.copyOf(conditions).stream()
                    .sorted(Comparator.comparing(Condition::severity))
                    .limit(Condition.PER_NODE_MAX)
                    .toList();
            host = Printable.line(host, NAME_CHARACTERS_MAX);
            managerAddress = Printable.line(managerAddress, NAME_CHARACTERS_MAX);
            problem = Printable.line(problem, PROBLEM_CHARACTERS_MAX);
        }
    }

    /// The leader's instructions to a node about the node's membership in the Raft group.
    ///
    /// @param generation the generation of the leader's Raft log, which counts the swarm's recreations
    /// @param dismissed the Raft log that the node must erase. The dismissal is committed and final, and so valid
    ///     even from a deposed leader
    public record Orders(Phase phase, long generation, Optional<LogId> dismissed) {}

    /// Returns whether the node currently has a Raft vote, which a node being demoted may still have.
    public boolean hasVote() {
        return phase == Phase.VOTER || member.isPresent();
    }

    /// Returns a copy with the node's latest report on the Raft log and host health.
    Membership withReport(Optional<Report> next) {
        return new Membership(phase, member, reachable, dismissed, next);
    }
}
