package io.panal.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Secret;
import io.panal.api.model.SentAlerts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/// Verifies when [AlertPlan] sends firing and resolved alerts about the swarm's problems to a receiver.
class AlertPlanTest {
    private static final Node NODE = Node.create(new Id<>("w"), Node.Role.WORKER, "10.0.0.2");
    private static final Problem NODE_DOWN =
            Problem.of(Problem.Subject.of(NODE), Condition.critical(Kind.NODES, "down", ""));
    private static final Problem DISK_FULL =
            Problem.of(Problem.Subject.of(NODE), Condition.critical(Kind.DISK, "full", ""));
    private static final Problem SERVICE_PENDING = Problem.of(
                    new Problem.Subject("service", "s", "web"), Condition.critical(Kind.SERVICES, "waits", ""))
            .withRootCause(Optional.of(NODE));

    private Receiver receiver = receiver(Map.of(Label.ALERT_FORMAT.key(), "json"));
    private AlertPlan plan = new AlertPlan(receiver, Duration.ZERO);
    private Duration now = Duration.ZERO;
    private boolean isReceiverDown;

    private static Receiver receiver(Map<String, String> labels) {
        return new Receiver(Secret.create(
                new Id<>("r"), new Secret.SecretSpec("r", labels, "eA==", Optional.empty(), Optional.empty())));
    }

    /// Advances the time with a constant list of problems, and returns the delivered messages. A message has
    /// `+cause` for each firing problem and `-cause` for each resolved problem.
    private List<String> alertsDuring(int seconds, Problem... problems) {
        List<String> arrived = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            now = now.plusSeconds(1);
            plan.next(receiver, List.of(problems), now).ifPresent(message -> {
                var body = new String(
                        message.body(receiver, new Id<>("s".repeat(25)), Instant.EPOCH), StandardCharsets.UTF_8);
                if (isReceiverDown || body.length() > 2000 || body.contains("forbidden")) {
                    plan.onDeliveryFailed(message, new AlertPlan.Failure("refused", !isReceiverDown), now);
                    return;
                }
                plan.onDelivered(message, Instant.EPOCH, now);
                arrived.add(Stream.concat(
                                message.firing().stream().map(problem -> "+" + problem.cause()),
                                message.resolved().stream().map(problem -> "-" + problem.cause()))
                        .collect(Collectors.joining()));
            });
        }
        return arrived;
    }

    @Test
    void aStoredAlertHasNoActionsWhichAnOlderManagerWouldLack() {
        alertsDuring(40, SERVICE_PENDING.withActions(RemedyAction.RESTART_SERVICE));

        assertThat(plan.state().problems()).containsExactly(SERVICE_PENDING.withoutExplanation());
    }

    @Test
    void aTransientProblemIsNotSent() {
        assertThat(alertsDuring(25, NODE_DOWN)).isEmpty();
        assertThat(alertsDuring(60)).isEmpty();
        assertThat(alertsDuring(25, NODE_DOWN)).isEmpty();
    }

    @Test
    void aLostNodeIsOneMessageAndItsReturnAnother() {
        assertThat(alertsDuring(600, NODE_DOWN, SERVICE_PENDING)).containsExactly("+down");
        assertThat(alertsDuring(5, SERVICE_PENDING)).isEmpty();
        assertThat(alertsDuring(60)).containsExactly("-down");
    }

    @Test
    void aNewLeaderSendsOnlyTheResolutionOfAnOpenAlert() {
        alertsDuring(40, NODE_DOWN);
        receiver = new Receiver(receiver.secret().withAlerts(plan.state()));
        plan = new AlertPlan(receiver, now);

        assertThat(alertsDuring(20)).isEmpty();
        assertThat(alertsDuring(100, NODE_DOWN)).isEmpty();
        assertThat(alertsDuring(20)).containsExactly("-down");
    }

    @Test
    void aNewLeaderResolvesNoRouteBeforeItHasCountedItsRequests() {
        alertsDuring(40, Problem.of(SERVICE_PENDING.object(), Condition.critical(Kind.ROUTES, "5xx", "")));
        receiver = new Receiver(receiver.secret().withAlerts(plan.state()));
        plan = new AlertPlan(receiver, now);

        assertThat(alertsDuring(110)).isEmpty();
        assertThat(alertsDuring(20)).containsExactly("-5xx");
    }

    @Test
    void aConditionStaysOpenWhileItsNodeIsDown() {
        alertsDuring(40, DISK_FULL);

        assertThat(alertsDuring(100, NODE_DOWN)).containsExactly("+down");
    }

    @Test
    void aRecoveredReceiverGetsOnlyTheProblemsStillOpen() {
        isReceiverDown = true;
        alertsDuring(100, NODE_DOWN, DISK_FULL);
        assertThat(plan.state().error()).isEqualTo("refused");
        isReceiverDown = false;

        assertThat(alertsDuring(15, DISK_FULL)).containsExactly("+full");
        assertThat(plan.state().error()).isEmpty();
    }

    @Test
    void aStuckLeaderSendsNoPing() {
        receiver = receiver(Map.of(Label.ALERT_FORMAT.key(), "ping"));

        assertThat(alertsDuring(100, NODE_DOWN)).hasSize(2);
        assertThat(alertsDuring(
                        100, Problem.of(Problem.Subject.of(NODE), Condition.critical(Kind.LEADER, "stuck", ""))))
                .isEmpty();
    }

    @Test
    void anEscalationToCriticalIsSentButADowngradeIsNot() {
        Problem filling = Problem.of(Problem.Subject.of(NODE), Condition.warning(Kind.DISK, "filling", ""));
        assertThat(alertsDuring(40, filling)).containsExactly("+filling");
        assertThat(alertsDuring(40, DISK_FULL)).containsExactly("+full");
        assertThat(alertsDuring(40, filling)).isEmpty();
        assertThat(alertsDuring(40, DISK_FULL)).isEmpty();
    }

    @Test
    void aLostNodeHidesNoServiceThatFailsLater() {
        alertsDuring(100, NODE_DOWN);
        Problem late = Problem.of(
                        SERVICE_PENDING.object(),
                        Condition.critical(Kind.SERVICES, "late", "")
                                .withSince(NODE_DOWN.since().plusSeconds(100)))
                .withRootCause(Optional.of(NODE));
        assertThat(alertsDuring(40, NODE_DOWN, late)).containsExactly("+late");
    }

    @Test
    void aDrainedNodeIsNotReportedAsRecovered() {
        alertsDuring(40, NODE_DOWN);
        assertThat(alertsDuring(40, Problem.of(NODE_DOWN.object(), Condition.note(Kind.NODES, "down", ""))))
                .containsExactly("-down (still so, but now only a note)");
    }

    /// Returns `count` problems with the same condition and distinct subjects, followed by `others`.
    private static Problem[] manyProblems(int count, Condition condition, Problem... others) {
        Stream<Problem> all = IntStream.range(0, count)
                .mapToObj(number -> Problem.of(SERVICE_PENDING.object(), condition.withSubject("n" + number)));
        return Stream.concat(all, Stream.of(others)).toArray(Problem[]::new);
    }

    @Test
    void fiftyOpenWarningsDoNotSuppressANodeFailureAndExcessWarningsAreCounted() {
        Condition late = Condition.warning(Kind.VOLUMES, "late", "");
        String count = "alerts leave out 550 of the warnings, because 50 are open";
        assertThat(String.join("", alertsDuring(60, manyProblems(50, late)))).isEqualTo("+late".repeat(50));
        assertThat(alertsDuring(60, manyProblems(600, late, NODE_DOWN))).containsExactly("+down+" + count);
        assertThat(alertsDuring(60, manyProblems(50, late, NODE_DOWN))).containsExactly("-" + count);
    }

    @Test
    void allCriticalProblemsAreSentAlthoughNotAllAreStored() {
        assertThat(String.join(
                        "", alertsDuring(200, manyProblems(600, Condition.critical(Kind.SERVICES, "fails", "")))))
                .isEqualTo("+fails".repeat(600));
        assertThat(plan.state().problems()).hasSize(500);
    }

    @Test
    void aFullListKeepsItsCriticalProblemsAndCountsTheRest() {
        List<Problem> listed = Problems.truncate(
                List.of(manyProblems(600, Condition.warning(Kind.VOLUMES, "late", ""), SERVICE_PENDING)));
        assertThat(listed).hasSize(501).contains(SERVICE_PENDING);
        assertThat(listed.getLast().cause()).contains("101 more");
    }

    @ParameterizedTest
    @CsvSource({"json,x", "json,\uD83D\uDE00", "slack,&", "alertmanager,\""})
    void aReceiverOf2000CharactersGetsEveryAlertAndTheCriticalOneFirst(String format, String character) {
        receiver = receiver(Map.of(Label.ALERT_FORMAT.key(), format));
        String text = character.repeat(1000);
        assertThat(alertsDuring(60, manyProblems(20, Condition.warning(Kind.VOLUMES, text, text), NODE_DOWN)))
                .hasSize(21)
                .startsWith("+down");
        assertThat(plan.state().error()).isEmpty();
    }

    @Test
    void aRejectedAlertBlocksNoOtherAlert() {
        Condition refused = Condition.critical(Kind.SERVICES, "forbidden", "");
        assertThat(alertsDuring(60, manyProblems(1, refused, DISK_FULL))).containsExactly("+full");
        assertThat(alertsDuring(60, manyProblems(1, refused, DISK_FULL, NODE_DOWN)))
                .containsExactly("+down");
        assertThat(plan.state().error()).isEqualTo("refused");
    }

    @Test
    void alertmanagerGetsAnOpenAlertEachMinute() {
        receiver = receiver(Map.of(Label.ALERT_FORMAT.key(), "alertmanager"));
        assertThat(alertsDuring(160, NODE_DOWN)).containsExactly("+down", "", "");
    }

    @Test
    void alertStateInThePreviousReleasesLabelsIsMigrated() {
        ObjectNode stored = (ObjectNode) Codec.JSON.tree(receiver.secret());
        stored.remove("Alerts");
        stored.withObject("/Spec/Labels")
                .put("io.panal.alert.open", "{\"Problems\":[%s]}".formatted(Codec.JSON.tree(NODE_DOWN)))
                .put("io.panal.alert.error", "refused")
                .put("io.panal.alert.delivered", "1970-01-01T00:00:00Z");
        Secret secret = Codec.JSON.bind(stored, Secret.class);
        assertThat(secret.spec().labels()).containsOnlyKeys(Label.ALERT_FORMAT.key());
        assertThat(secret.alerts()).contains(new SentAlerts(List.of(NODE_DOWN), "refused", Optional.of(Instant.EPOCH)));
        assertThat(Codec.BINARY.read(Codec.BINARY.write(secret), Secret.class)).isEqualTo(secret);
        assertThat(secret.withLabels(Map.of()).alerts()).isEmpty();
    }
}
