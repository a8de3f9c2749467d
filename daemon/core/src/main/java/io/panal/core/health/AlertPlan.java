package io.panal.core.health;

import io.panal.api.model.AlertFormat;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Problem;
import io.panal.api.model.SentAlerts;
import io.panal.api.reason.SwarmText;
import io.panal.api.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which alerts to send to a receiver, and when. An instance lasts for a leader's term, and needs a
/// monotonic clock.
public final class AlertPlan {
    /// Limits how many unresolved warnings are sent to one alert receiver. Further warnings are only counted, and
    /// are sent as earlier warnings resolve.
    private static final int WARNINGS_MAX = 50;
    /// The maximum number of alerts that are recorded as already sent, because the record must fit into one Raft
    /// log entry. A new leader resends the alerts beyond this limit.
    private static final int STORED_MAX = 500;

    /// The time for which a problem must stay absent before being reported as resolved.
    private static final Duration RESOLVE_DELAY = Duration.ofSeconds(10);
    /// The time for which a new leader does not resolve the previous leader's alerts. The new leader needs this
    /// long to learn every node's state.
    private static final Duration SETTLING_TIME = Duration.ofSeconds(35);
    /// The time that a new leader waits before resolving a previous leader's alerts about HTTPS routes. Longer
    /// than for other alerts, because a new leader counts requests from zero, and a quiet route has few requests.
    private static final Duration ROUTE_SETTLING_TIME = Duration.ofMinutes(2);
    /// The interval at which open alerts are resent to Alertmanager, which expires alerts that are not repeated.
    static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

    /// The time window in which a service's failure counts as a consequence of a node's problem, and gets no
    /// separate alert. Measured from the node's problem.
    private static final Duration CONSEQUENCE_WINDOW = Duration.ofSeconds(45);

    /// The pause after a failed alert delivery.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /// The monotonic time at which this leader became responsible for sending alerts to this alert receiver.
    private final Duration startedAt;
    /// The problems that were sent to the receiver and are not resolved yet, by problem ID.
    private final Map<String, Problem> openAlerts = new LinkedHashMap<>();
    /// The monotonic time at which each problem appeared, by problem ID; used to delay the alert.
    private final Map<String, Duration> firstSeen = new TreeMap<>();
    /// The monotonic time at which each problem was last present, by problem ID; used to resolve the alert.
    private final Map<String, Duration> lastSeen = new TreeMap<>();
    /// Tracks the problems that became critical after an alert had reported them as warnings. Maps each problem ID
    /// to the monotonic time of the escalation.
    private final Map<String, Duration> criticalSince = new TreeMap<>();
    /// The monotonic time of each open alert's latest delivery, by problem ID.
    private final Map<String, Duration> sentAt = new TreeMap<>();
    /// The monotonic time at which the receiver last rejected each alert, by problem ID.
    private final Map<String, Duration> refusedAt = new TreeMap<>();
    /// The monotonic time of the latest webhook request, successful or not.
    private Optional<Duration> lastAttemptAt = Optional.empty();
    /// The error of the latest webhook request; an empty string after a success.
    private String lastDeliveryError;
    /// The wall clock time of the latest successful delivery, not counting routine pings and repeats.
    private Optional<Instant> deliveredAt;

    /// A failed delivery of an alert message.
    ///
    /// @param isRefusal whether the receiver may have rejected the content, so that a different message could
    ///     succeed
    public record Failure(String reason, boolean isRefusal) {}

    /// Resumes from the receiver's persisted alert state, so that a new leader does not resend open alerts.
    ///
    /// @param now a reading of the monotonic clock
    public AlertPlan(Receiver receiver, Duration now) {
        startedAt = now;
        receiver.sentAlerts().problems().forEach(problem -> openAlerts.put(problem.id(), problem));
        lastDeliveryError = receiver.sentAlerts().error();
        deliveredAt = receiver.sentAlerts().deliveredAt();
    }

    /// Returns the most urgent message that is due, if any. The caller must report the outcome to [#onDelivered]
    /// or [#onDeliveryFailed] before the next call.
    public Optional<AlertMessage> next(Receiver receiver, List<Problem> problems, Duration now) {
        // Sent alerts are stored, also while the swarm has managers that know no actions or explanations.
        List<Problem> real = problems.stream()
                .filter(problem -> problem.severity() != Severity.NOTE
                        && !problem.object().id().equals(receiver.secret().id().value()))
                .map(problem -> problem.withoutActions().withoutExplanation())
                .toList();
        List<Problem> causes = limitWarnings(rootCauses(real));
        updateSeenTimes(real, causes, now);
        List<Problem> worse = findEscalations(causes, now);
        if (!lastDeliveryError.isEmpty() && !hasElapsedSinceAttempt(RETRY_DELAY, now)) {
            return Optional.empty();
        }
        if (receiver.format() == AlertFormat.PING) {
            boolean isStuck = real.stream()
                    .anyMatch(problem -> problem.kind() == Kind.LEADER && problem.severity() == Severity.CRITICAL);
            boolean isDue = !lastDeliveryError.isEmpty() || hasElapsedSinceAttempt(receiver.period(), now);
            return isDue && !isStuck ? Optional.of(AlertMessage.EMPTY) : Optional.empty();
        }
        Stream<Problem> fresh = causes.stream()
                .filter(problem -> !openAlerts.containsKey(problem.id())
                        && now.minus(firstSeen.getOrDefault(problem.id(), now)).compareTo(receiver.period()) >= 0);
        List<Problem> consequences =
                real.stream().filter(problem -> !problem.follows().isEmpty()).toList();
        List<AlertMessage> due = new ArrayList<>();
        for (Problem problem : Stream.concat(worse.stream(), fresh)
                .sorted(Comparator.comparing(Problem::severity))
                .toList()) {
            List<Problem> replaced =
                    Optional.ofNullable(openAlerts.get(problem.id())).stream().toList();
            due.add(new AlertMessage(List.of(problem), List.of(), replaced, consequences));
        }
        List<AlertMessage> repetitions = new ArrayList<>();
        for (Problem problem : openAlerts.values()) {
            Duration settling = problem.kind() == Kind.ROUTES ? ROUTE_SETTLING_TIME : SETTLING_TIME;
            Duration seenAt =
                    lastSeen.getOrDefault(problem.id(), startedAt.plus(settling).minus(RESOLVE_DELAY));
            Duration age = now.minus(sentAt.getOrDefault(problem.id(), startedAt.minus(REPEAT_INTERVAL)));
            if (now.minus(seenAt).compareTo(RESOLVE_DELAY) >= 0) {
                due.add(new AlertMessage(List.of(), List.of(asResolved(problem, problems)), List.of(), consequences));
            } else if (receiver.format() == AlertFormat.ALERTMANAGER && age.compareTo(REPEAT_INTERVAL) >= 0) {
                repetitions.add(new AlertMessage(List.of(), List.of(), List.of(problem), consequences));
            }
        }
        repetitions.sort(Comparator.comparing(part -> sentAt.getOrDefault(problemId(part), startedAt)));
        due.addAll(repetitions);
        return combineParts(due, receiver);
    }

    /// Batches as many due alerts as fit into one webhook message. Previously rejected alerts are sent last,
    /// individually and round-robin.
    ///
    /// @param parts the due messages, each about a single problem
    private Optional<AlertMessage> combineParts(List<AlertMessage> parts, Receiver receiver) {
        refusedAt
                .keySet()
                .retainAll(parts.stream().map(AlertPlan::problemId).collect(Collectors.toCollection(TreeSet::new)));
        List<AlertMessage> untried = parts.stream()
                .filter(part -> !refusedAt.containsKey(problemId(part)))
                .toList();
        if (untried.isEmpty()) {
            return parts.stream().min(Comparator.comparing(part -> refusedAt.getOrDefault(problemId(part), startedAt)));
        }
        AlertMessage message = untried.getFirst();
        for (int at = 1; at < untried.size() && message.plus(untried.get(at)).fits(receiver); at++) {
            message = message.plus(untried.get(at));
        }
        return Optional.of(message);
    }

    /// Returns the ID of the only problem in a single-alert message.
    private static String problemId(AlertMessage part) {
        return part.problems().getFirst().id();
    }

    /// Limits the number of warning alerts that are open at once. The excess warnings are replaced by a single
    /// warning that states how many were left out.
    private List<Problem> limitWarnings(List<Problem> causes) {
        Problem rest = Problem.of(Problem.Subject.SWARM, Condition.warning(Kind.ALERTS, "", "see `panal doctor`"));
        long warnings = openAlerts.values().stream()
                .filter(problem ->
                        problem.severity() == Severity.WARNING && !problem.id().equals(rest.id()))
                .count();
        List<Problem> kept = new ArrayList<>();
        for (Problem problem : causes) {
            if (problem.severity() == Severity.CRITICAL || openAlerts.containsKey(problem.id())) {
                kept.add(problem);
            } else if (warnings < WARNINGS_MAX) {
                kept.add(problem);
                warnings++;
            }
        }
        int leftOut = causes.size() - kept.size();
        if (leftOut > 0) {
            kept.add(rest.withCause(SwarmText.ALERTS_LEFT_OUT.with(leftOut, WARNINGS_MAX))
                    .withoutExplanation());
        }
        return kept;
    }

    /// Returns the problems that need another alert, because the severity has risen from warning to critical and
    /// has stayed there for a while. A drop back to a warning causes no alert.
    private List<Problem> findEscalations(List<Problem> causes, Duration now) {
        List<Problem> worse = causes.stream()
                .filter(problem -> problem.severity() == Severity.CRITICAL
                        && openAlerts.getOrDefault(problem.id(), problem).severity() == Severity.WARNING)
                .toList();
        criticalSince.keySet().retainAll(worse.stream().map(Problem::id).toList());
        return worse.stream()
                .filter(problem -> now.minus(criticalSince.computeIfAbsent(problem.id(), _ -> now))
                                .compareTo(RESOLVE_DELAY)
                        >= 0)
                .toList();
    }

    /// Returns the problem to include in a "resolved" alert. Adds a remark if the problem still exists and was
    /// only downgraded to an informational note, as for a dead node that was drained.
    private static Problem asResolved(Problem sent, List<Problem> listed) {
        return listed.stream().anyMatch(note -> note.id().equals(sent.id()))
                ? sent.withCause(SwarmText.NOW_A_NOTE.with(sent.cause())).withoutExplanation()
                : sent;
    }

    /// Returns the problems that no other problem in the list explains.
    private static List<Problem> rootCauses(List<Problem> all) {
        Map<String, Instant> named = new TreeMap<>();
        all.stream()
                .filter(problem -> problem.follows().isEmpty())
                .forEach(problem -> named.merge(
                        problem.object().id(), problem.since(), (one, other) -> one.isAfter(other) ? one : other));
        return all.stream()
                .filter(problem -> {
                    Instant explained = problem.follows().isEmpty() ? null : named.get(problem.follows());
                    return explained == null
                            || (problem.kind() == Kind.SERVICES
                                    && problem.since().isAfter(explained.plus(CONSEQUENCE_WINDOW)));
                })
                .toList();
    }

    /// Updates the times at which each problem was first and last observed.
    private void updateSeenTimes(List<Problem> all, List<Problem> causes, Duration now) {
        for (Problem problem : all) {
            if (openAlerts.containsKey(problem.id())) {
                lastSeen.put(problem.id(), now);
            }
            if (problem.kind() == Kind.NODES) {
                // The conditions of an unreachable node are unknown, not resolved.
                openAlerts.values().stream()
                        .filter(sent ->
                                sent.object().id().equals(problem.object().id()))
                        .forEach(sent -> lastSeen.put(sent.id(), now));
            }
        }
        for (Problem problem : causes) {
            firstSeen.putIfAbsent(problem.id(), now);
            lastSeen.put(problem.id(), now);
        }
        lastSeen.entrySet()
                .removeIf(seen -> !openAlerts.containsKey(seen.getKey())
                        && now.minus(seen.getValue()).compareTo(RESOLVE_DELAY) >= 0);
        firstSeen.keySet().retainAll(lastSeen.keySet());
    }

    /// Returns whether `time` has passed since the last webhook request; true before the first request.
    private boolean hasElapsedSinceAttempt(Duration time, Duration now) {
        return lastAttemptAt.filter(at -> now.minus(at).compareTo(time) < 0).isEmpty();
    }

    /// Records a successful delivery: opens the firing alerts, closes the resolved alerts, and clears the error.
    ///
    /// @param clock the wall clock time
    /// @param now a reading of the monotonic clock
    public void onDelivered(AlertMessage message, Instant clock, Duration now) {
        message.firing().forEach(problem -> openAlerts.put(problem.id(), problem));
        message.resolved().forEach(problem -> {
            openAlerts.remove(problem.id());
            firstSeen.remove(problem.id());
        });
        message.problems().forEach(problem -> sentAt.put(problem.id(), now));
        sentAt.keySet().retainAll(openAlerts.keySet());
        if (deliveredAt.isEmpty()
                || !lastDeliveryError.isEmpty()
                || !message.firing().isEmpty()
                || !message.resolved().isEmpty()) {
            deliveredAt = Optional.of(clock.truncatedTo(ChronoUnit.SECONDS));
        }
        lastDeliveryError = "";
        lastAttemptAt = Optional.of(now);
    }

    /// Records that an alert could not be delivered, so that the next attempt waits for the retry delay. If the
    /// receiver rejected the alert, the alert's problems are later sent separately.
    public void onDeliveryFailed(AlertMessage message, Failure failure, Duration now) {
        if (failure.isRefusal()) {
            message.problems().forEach(problem -> refusedAt.put(problem.id(), now));
        }
        lastDeliveryError = Printable.line(failure.reason(), 300);
        lastAttemptAt = Optional.of(now);
    }

    /// Returns the open alerts and the delivery status to persist for the next leader.
    public SentAlerts state() {
        return new SentAlerts(openAlerts.values().stream().limit(STORED_MAX).toList(), lastDeliveryError, deliveredAt);
    }
}
