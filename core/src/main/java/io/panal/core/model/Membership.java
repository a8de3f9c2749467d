package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.text.Printable;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// A node's place among the managers, as the leader has observed it. Only the leader writes it.
///
/// @param member the node's log that has a vote
/// @param reachable whether that member answers the leader's Raft messages
/// @param dismissed the node's last log that will never vote again
/// @param report empty until the node connects
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record Membership(
        Phase phase, Optional<LogId> member, boolean reachable, Optional<LogId> dismissed, Optional<Report> report) {
    private static final int NAME_CHARACTERS_MAX = 100;
    private static final int PROBLEM_CHARACTERS_MAX = 1000;

    /// How far the node has come towards the role in its spec.
    public enum Phase {
        WORKER,
        /// It should be a manager, and has no vote yet.
        JOINING,
        VOTER,
        /// It should be a worker, and may still have a vote.
        LEAVING;

        public boolean shouldBeVoter() {
            return this == JOINING || this == VOTER;
        }
    }

    /// Names one copy of the log.
    ///
    /// @param member `NODE.n`; never used for a second copy
    /// @param generation the generation's number, from 1; a forced new swarm and a restore raise it
    public record LogId(String member, long generation) {
        public LogId {
            member = Printable.line(member, NAME_CHARACTERS_MAX);
        }
    }

    /// What a node says about itself. It may be hostile, so its texts are cut.
    ///
    /// @param host differs between two hosts that run at once, also if one has a copy of the other's disk
    /// @param log the log on its disk
    /// @param managerAddress host:port; empty without a log
    /// @param problem what keeps it from its role, for a user; empty if nothing does
    /// @param conditions what it finds wrong with its host
    /// @param pullsEarly whether it pulls the images of an update beside the old tasks; release 0.2.0 does not
    /// @param addresses empty from release 0.2.0
    /// @param hostChecks empty before release 0.3.1. Older managers may drop it, because each session repeats it
    /// @param heapBytes the limit of its daemon's heap; 0 before release 0.3.1, and older managers may drop it too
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
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long heapBytes) {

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
                    0);
        }

        public Report(
                String host,
                Optional<Instant> certificateEnd,
                Optional<LogId> log,
                String managerAddress,
                String problem) {
            this(host, certificateEnd, log, managerAddress, problem, List.of());
        }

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
                    heapBytes);
        }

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
                    heapBytes);
        }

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
                    heapBytes);
        }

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
                    next);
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

    /// What the leader tells a node about its role.
    ///
    /// @param generation the generation of the leader's log
    /// @param dismissed the node erases this log. That is committed and final, so even a deposed leader may say it
    public record Orders(Phase phase, long generation, Optional<LogId> dismissed) {}

    public boolean hasVote() {
        return phase == Phase.VOTER || member.isPresent();
    }

    Membership withReport(Optional<Report> next) {
        return new Membership(phase, member, reachable, dismissed, next);
    }
}
