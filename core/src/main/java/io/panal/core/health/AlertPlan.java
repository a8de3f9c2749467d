package io.panal.core.health;

import io.panal.core.codec.Codec;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Condition.Severity;
import io.panal.core.text.Printable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Decides what one receiver is told, and when. It lasts for one term of a leader; its time must be monotonic.
public final class AlertPlan {
    /// They are stored in a label. Further problems follow when these have ended.
    private static final int OPEN_MAX = 50;
    /// A problem that returns within this time has not ended.
    private static final Duration QUIET = Duration.ofSeconds(10);
    /// A new leader knows every node's state only after this time.
    private static final Duration SETTLING = Duration.ofSeconds(35);
    /// Alertmanager forgets an alert that is not repeated.
    static final Duration REPETITION = Duration.ofMinutes(1);

    /// A service that fails so long after its node was not in the node's message.
    private static final Duration AFTERMATH = Duration.ofSeconds(45);

    private static final Duration RETRY = Duration.ofSeconds(10);

    private final Duration began;
    private final Map<String, Problem> open = new LinkedHashMap<>();
    private final Map<String, Duration> firstSeen = new TreeMap<>();
    private final Map<String, Duration> lastSeen = new TreeMap<>();
    private final Map<String, Duration> worseSince = new TreeMap<>();
    private Optional<Duration> triedAt = Optional.empty();
    private String error;
    private String delivered;

    public AlertPlan(Receiver receiver, Duration now) {
        began = now;
        Receiver.open(receiver.secret().spec().labels()).forEach(problem -> open.put(problem.id(), problem));
        error = receiver.label(Receiver.ERROR);
        delivered = receiver.label(Receiver.DELIVERED);
    }

    /// The one message that is due. Report its fate to [#sent] or [#failed] before the next call.
    public Optional<AlertMessage> next(Receiver receiver, List<Problem> problems, Duration now) {
        List<Problem> real = problems.stream()
                .filter(problem -> problem.severity() != Severity.NOTE
                        && !problem.object().id().equals(receiver.secret().id().value()))
                .toList();
        List<Problem> causes = causes(real);
        note(real, causes, now);
        List<Problem> worse = worsened(causes, now);
        if (!error.isEmpty() && !hasPassed(RETRY, now)) {
            return Optional.empty();
        }
        if (receiver.format() == Receiver.Format.PING) {
            boolean isStuck = real.stream()
                    .anyMatch(problem -> problem.kind() == Kind.LEADER && problem.severity() == Severity.CRITICAL);
            return Optional.of(AlertMessage.EMPTY)
                    .filter(_ -> !isStuck && (!error.isEmpty() || hasPassed(receiver.period(), now)));
        }
        Stream<Problem> fresh = causes.stream()
                .filter(problem -> !open.containsKey(problem.id())
                        && now.minus(firstSeen.getOrDefault(problem.id(), now)).compareTo(receiver.period()) >= 0)
                .limit(Math.max(0, OPEN_MAX - open.size()));
        List<Problem> firing = Stream.concat(worse.stream(), fresh).toList();
        List<Problem> resolved = open.values().stream()
                .filter(problem -> now.minus(lastSeen.getOrDefault(
                                        problem.id(), began.plus(SETTLING).minus(QUIET)))
                                .compareTo(QUIET)
                        >= 0)
                .toList();
        List<Problem> lasting = open.values().stream()
                .filter(problem -> !resolved.contains(problem))
                .toList();
        boolean repeats = receiver.format() == Receiver.Format.ALERTMANAGER
                && !lasting.isEmpty()
                && (!error.isEmpty() || hasPassed(REPETITION, now));
        return firing.isEmpty() && resolved.isEmpty() && !repeats
                ? Optional.empty()
                : Optional.of(new AlertMessage(
                        firing,
                        resolved.stream()
                                .map(problem -> asEnded(problem, problems))
                                .toList(),
                        lasting,
                        real.stream()
                                .filter(problem -> !problem.follows().isEmpty())
                                .toList()));
    }

    /// Those that were sent as warnings, and have been critical for a while. The way back is no news.
    private List<Problem> worsened(List<Problem> causes, Duration now) {
        List<Problem> worse = causes.stream()
                .filter(problem -> problem.severity() == Severity.CRITICAL
                        && open.getOrDefault(problem.id(), problem).severity() == Severity.WARNING)
                .toList();
        worseSince.keySet().retainAll(worse.stream().map(Problem::id).toList());
        return worse.stream()
                .filter(problem -> now.minus(worseSince.computeIfAbsent(problem.id(), _ -> now))
                                .compareTo(QUIET)
                        >= 0)
                .toList();
    }

    /// A dead node that is drained has not come back.
    private static Problem asEnded(Problem sent, List<Problem> listed) {
        return listed.stream().anyMatch(note -> note.id().equals(sent.id()))
                ? sent.withCause(sent.cause() + " (still so, but now only a note)")
                : sent;
    }

    /// Without those that another problem of the list explains.
    private static List<Problem> causes(List<Problem> all) {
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
                                    && problem.since().isAfter(explained.plus(AFTERMATH)));
                })
                .toList();
    }

    private void note(List<Problem> all, List<Problem> causes, Duration now) {
        for (Problem problem : all) {
            // The conditions of a node that is away are unknown, not cured.
            open.values().stream()
                    .filter(sent -> sent.id().equals(problem.id())
                            || (problem.kind() == Kind.NODES
                                    && sent.object()
                                            .id()
                                            .equals(problem.object().id())))
                    .forEach(sent -> lastSeen.put(sent.id(), now));
        }
        lastSeen.entrySet()
                .removeIf(seen -> !open.containsKey(seen.getKey())
                        && now.minus(seen.getValue()).compareTo(QUIET) >= 0
                        && causes.stream().noneMatch(problem -> problem.id().equals(seen.getKey())));
        firstSeen.keySet().retainAll(lastSeen.keySet());
        for (Problem problem : causes) {
            firstSeen.putIfAbsent(problem.id(), now);
            lastSeen.put(problem.id(), now);
        }
    }

    private boolean hasPassed(Duration time, Duration now) {
        return triedAt.filter(at -> now.minus(at).compareTo(time) < 0).isEmpty();
    }

    /// @param clock the time of day
    public void sent(AlertMessage message, Instant clock, Duration now) {
        message.firing().forEach(problem -> open.put(problem.id(), problem));
        message.resolved().forEach(problem -> {
            open.remove(problem.id());
            firstSeen.remove(problem.id());
        });
        if (delivered.isEmpty()
                || !error.isEmpty()
                || !message.firing().isEmpty()
                || !message.resolved().isEmpty()) {
            delivered = clock.truncatedTo(ChronoUnit.SECONDS).toString();
        }
        error = "";
        triedAt = Optional.of(now);
    }

    public void failed(String why, Duration now) {
        error = Printable.line(why, 300);
        triedAt = Optional.of(now);
    }

    /// The labels that the receiver's secret should have.
    public Map<String, String> labels(Receiver receiver) {
        Map<String, String> labels = new TreeMap<>(receiver.secret().spec().labels());
        labels.put(
                Receiver.OPEN,
                open.isEmpty()
                        ? ""
                        : new String(
                                Codec.JSON.write(new Receiver.Open(List.copyOf(open.values()))),
                                StandardCharsets.UTF_8));
        labels.put(Receiver.ERROR, error);
        labels.put(Receiver.DELIVERED, delivered);
        labels.entrySet()
                .removeIf(label -> label.getKey().startsWith(Receiver.PREFIX)
                        && label.getValue().isEmpty());
        return labels;
    }
}
