package io.panal.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AlertPlanTest {
    private static final Node NODE = Node.admitted(new Id<>("w"), Node.Role.WORKER, "10.0.0.2");
    private static final Problem DOWN =
            Problem.of(Problem.Subject.of(NODE), Condition.critical(Kind.NODES, "down", ""));
    private static final Problem FULL = Problem.of(Problem.Subject.of(NODE), Condition.critical(Kind.DISK, "full", ""));
    private static final Problem WAITS = Problem.of(
                    new Problem.Subject("service", "s", "web"), Condition.critical(Kind.SERVICES, "waits", ""))
            .following(Optional.of(NODE));

    private Receiver receiver = receiver(Map.of(Secret.ALERT_FORMAT, "json"));
    private AlertPlan plan = new AlertPlan(receiver, Duration.ZERO);
    private Duration now = Duration.ZERO;
    private boolean isDown;

    private static Receiver receiver(Map<String, String> labels) {
        return new Receiver(Secret.created(
                new Id<>("r"), new Secret.SecretSpec("r", labels, "eA==", Optional.empty(), Optional.empty())));
    }

    /// The messages that arrive while the list stays the same.
    private List<String> during(int seconds, Problem... problems) {
        List<String> arrived = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            now = now.plusSeconds(1);
            plan.next(receiver, List.of(problems), now).ifPresent(message -> {
                if (isDown) {
                    plan.failed("refused", now);
                    return;
                }
                plan.sent(message, Instant.EPOCH, now);
                arrived.add(Stream.concat(
                                message.firing().stream().map(own -> "+" + own.cause()),
                                message.resolved().stream().map(own -> "-" + own.cause()))
                        .collect(Collectors.joining()));
            });
        }
        return arrived;
    }

    @Test
    void aProblemThatPassesIsNotSent() {
        assertThat(during(25, DOWN)).isEmpty();
        assertThat(during(60)).isEmpty();
        assertThat(during(25, DOWN)).isEmpty();
    }

    @Test
    void aLostNodeIsOneMessageAndItsReturnAnother() {
        assertThat(during(600, DOWN, WAITS)).containsExactly("+down");
        assertThat(during(5, WAITS)).isEmpty();
        assertThat(during(60)).containsExactly("-down");
    }

    @Test
    void aNewLeaderSendsOnlyTheEnd() {
        during(40, DOWN);
        receiver = receiver(plan.labels(receiver));
        plan = new AlertPlan(receiver, now);

        assertThat(during(20)).isEmpty();
        assertThat(during(100, DOWN)).isEmpty();
        assertThat(during(20)).containsExactly("-down");
    }

    @Test
    void aConditionIsNotResolvedBecauseItsNodeIsSilent() {
        during(40, FULL);

        assertThat(during(100, DOWN)).containsExactly("+down");
    }

    @Test
    void aReceiverThatReturnsGetsWhatStillLasts() {
        isDown = true;
        during(100, DOWN, FULL);
        assertThat(plan.labels(receiver)).containsEntry(Receiver.ERROR, "refused");
        isDown = false;

        assertThat(during(15, FULL)).containsExactly("+full");
        assertThat(plan.labels(receiver)).doesNotContainKey(Receiver.ERROR);
    }

    @Test
    void aStuckLeaderSendsNoPing() {
        receiver = receiver(Map.of(Secret.ALERT_FORMAT, "ping"));

        assertThat(during(100, DOWN)).hasSize(2);
        assertThat(during(100, Problem.of(Problem.Subject.of(NODE), Condition.critical(Kind.LEADER, "stuck", ""))))
                .isEmpty();
    }

    @Test
    void aWarningThatBecomesCriticalIsSentAgainAndItsWayBackIsNot() {
        Problem filling = Problem.of(Problem.Subject.of(NODE), Condition.warning(Kind.DISK, "filling", ""));
        assertThat(during(40, filling)).containsExactly("+filling");
        assertThat(during(40, FULL)).containsExactly("+full");
        assertThat(during(40, filling)).isEmpty();
        assertThat(during(40, FULL)).isEmpty();
    }

    @Test
    void aLostNodeHidesNoServiceThatFailsLater() {
        during(100, DOWN);
        Problem late = Problem.of(
                        WAITS.object(),
                        Condition.critical(Kind.SERVICES, "late", "")
                                .withSince(DOWN.since().plusSeconds(100)))
                .following(Optional.of(NODE));
        assertThat(during(40, DOWN, late)).containsExactly("+late");
    }

    @Test
    void aDrainedNodeIsNotSaidToBeBack() {
        during(40, DOWN);
        assertThat(during(40, Problem.of(DOWN.object(), Condition.note(Kind.NODES, "down", ""))))
                .containsExactly("-down (still so, but now only a note)");
    }
}
