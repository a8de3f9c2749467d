package io.panal.core.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Membership;
import io.panal.api.model.Membership.LogId;
import io.panal.api.model.Membership.Phase;
import io.panal.api.model.Node;
import io.panal.core.member.MembershipAction.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the next step that a node takes towards the desired role. Each case lists the differences from a
/// settled manager with the log `n.1` of generation 2.
class NodeReconcilerTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final String SETTLED_MANAGER =
            "intent=NONE phase=VOTER generation=2 proven=0 dismissed=- session=OPEN address=SAME role=MANAGER age=1 locked=false seat=true log=n.1/2 room=true member=LISTED resting=- ";

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            age=1                                                        | NOTHING
            phase=JOINING role=WORKER seat=false log=- member=CLOSED     | GET_MANAGER_CERTIFICATE
            phase=JOINING seat=false log=- member=CLOSED                 | CREATE_LOG
            phase=JOINING seat=false log=- member=CLOSED room=false      | ROOM
            phase=JOINING member=UNLISTED                                | ASK_FOR_VOTE
            phase=LEAVING member=CLOSED                                  | OPEN_LOG
            phase=WORKER                                                 | DISMISSAL
            phase=WORKER dismissed=n.1/2                                 | CLOSE_LOG
            phase=WORKER role=WORKER member=CLOSED dismissed=n.1/2       | ERASE_LOG
            phase=WORKER role=WORKER member=CLOSED dismissed=n.0/2       | DISMISSAL
            phase=WORKER role=WORKER member=CLOSED dismissed=n.1/1       | DISMISSAL
            phase=JOINING member=CLOSED dismissed=n.1/2                  | ERASE_LOG
            phase=WORKER log=- member=CLOSED seat=false locked=true      | UNLOCK_KEYS
            phase=WORKER generation=1                                    | NOTHING
            phase=WORKER generation=3 member=CLOSED                      | KEEP_FORMER_LOG
            phase=- proven=3 member=CLOSED                               | KEEP_FORMER_LOG
            proven=2                                                     | NOTHING
            member=FULL_DISK room=false                                  | ROOM
            member=FULL_DISK                                             | OPEN_LOG
            member=DAMAGED phase=- session=LOST                          | QUORUM
            member=DAMAGED                                               | REPLACE_LOG
            address=CHANGED                                              | FOLLOW_ADDRESS
            address=CHANGED member=CLOSED phase=- session=STOPPED        | START_AGENT
            address=GONE member=CLOSED phase=- session=SEEKING           | IDENTITY
            address=GONE member=CLOSED phase=- session=LOST              | OPEN_LOG
            session=REFUSED                                              | STAY_OUT
            age=70                                                       | RENEW_CERTIFICATE
            age=70 member=FAILED resting=OPEN_LOG                        | RENEW_CERTIFICATE
            age=100                                                      | ISSUE_CERTIFICATE
            age=-100                                                     | ISSUE_CERTIFICATE
            age=100 phase=- role=WORKER seat=false log=- member=CLOSED   | TOKEN
            intent=FORCE_NEW member=CLOSED role=WORKER                   | OPEN_LOG
            intent=FORCE_NEW proven=3                                    | REMOVE_OTHERS
            intent=LEAD_ALONE                                            | TAKE_OVER
            """)
    void returnsTheNextStepOrTheReasonForWaiting(String differences, String expected) {
        Map<String, String> is = new TreeMap<>();
        Stream.of((SETTLED_MANAGER + differences).split(" "))
                .map(pair -> pair.split("="))
                .forEach(pair -> is.put(pair[0], pair[1]));
        Instant issued = NOW.minus(Duration.ofDays(Long.parseLong(is.get("age"))));
        var validity =
                new NodeFacts.Validity(issued, issued.plus(Duration.ofDays(60)), issued.plus(Duration.ofDays(90)));
        var member = NodeFacts.Member.valueOf(is.get("member"));
        Optional<LogId> log = parseLogId(is.get("log"));
        var facts = new NodeFacts(
                parseOptional(is.get("phase"))
                        .map(phase -> new Membership.Orders(
                                Phase.valueOf(phase),
                                Long.parseLong(is.get("generation")),
                                parseLogId(is.get("dismissed")))),
                Long.parseLong(is.get("proven")),
                NodeFacts.Session.valueOf(is.get("session")),
                NodeFacts.Address.valueOf(is.get("address")),
                new NodeFacts.Keys(
                        Node.Role.valueOf(is.get("role")),
                        validity,
                        false,
                        false,
                        is.get("locked").equals("true"),
                        member.isRunning()),
                new NodeFacts.Disk(
                        is.get("seat").equals("true"),
                        false,
                        log.isPresent(),
                        log,
                        is.get("room").equals("true")),
                member);
        Set<Step> resting =
                parseOptional(is.get("resting")).map(Step::valueOf).map(Set::of).orElse(Set.of());

        assertThat(NodeReconciler.next(Intent.valueOf(is.get("intent")), Optional.of(facts), resting, NOW))
                .hasToString(expected);
    }

    private static Optional<String> parseOptional(String text) {
        return text.equals("-") ? Optional.empty() : Optional.of(text);
    }

    private static Optional<LogId> parseLogId(String text) {
        return parseOptional(text)
                .map(log -> log.split("/"))
                .map(parts -> new LogId(parts[0], Long.parseLong(parts[1])));
    }

    @Test
    void newOrdersEndTheBackoffAfterAFailure() {
        var pauses = new StepBackoff();
        pauses.recordFailure(Step.RENEW_CERTIFICATE, "no leader", NOW);

        assertThat(pauses.pausedSteps(Optional.empty(), NOW)).containsExactly(Step.RENEW_CERTIFICATE);
        assertThat(pauses.pausedSteps(Optional.of(new Membership.Orders(Phase.JOINING, 1, Optional.empty())), NOW))
                .isEmpty();
    }
}
