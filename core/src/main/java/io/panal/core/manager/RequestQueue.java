package io.panal.core.manager;

import io.panal.core.manager.ManagerEvent.Asked;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.turn.SlicePacer;
import io.panal.core.manager.turn.TimeSlice;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.User;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The commands that wait for a turn. Those of administrators and nodes come first, in the order of their arrival.
///
/// Each deployer has a token bucket of the leader's CPU time. Its commands wait while the bucket is empty, so costly
/// commands slow down their sender. Other deployers wait only for the pause of the [SlicePacer].
final class RequestQueue {
    /// The admissions of all busy deployers together get one part in so many of the leader's time. Most commands
    /// cause some times more work in the steps and orders that follow.
    private static final int CPU_SHARE_DIVISOR = 20;
    /// A deployer that has been idle starts with the credit of this period, enough for an ordinary deployment.
    private static final Duration BURST = Duration.ofSeconds(8);
    /// One command's cost delays the next command at most so long.
    private static final Duration DELAY_MAX = Duration.ofSeconds(4);
    /// A deployer's command is refused after this wait, before its client gives up and cannot learn the outcome.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Deque<Asked> trusted = new ArrayDeque<>();
    private final Map<Id<User>, Bucket> buckets = new LinkedHashMap<>();

    private final SlicePacer pacer = new SlicePacer();

    private record QueuedRequest(Asked request, Instant since) {}

    private static final class Bucket {
        private final Deque<QueuedRequest> waiting = new ArrayDeque<>();
        /// The time from which the deployer has credit again.
        private Instant creditAt = Instant.EPOCH;

        Instant dueAt() {
            return waiting.isEmpty()
                    ? Instant.MAX
                    : Collections.max(List.of(creditAt, waiting.getFirst().since()));
        }
    }

    /// Returns how many commands of the same sender are waiting; administrators and nodes count as one sender.
    int countAhead(Asked request) {
        return findBucket(request).map(bucket -> bucket.waiting.size()).orElseGet(trusted::size);
    }

    void add(Asked request, Instant now) {
        findBucket(request)
                .ifPresentOrElse(bucket -> bucket.waiting.add(new QueuedRequest(request, now)), () -> trusted.add(request));
    }

    /// Puts a command back at the head of its sender's queue, because its turn was discarded.
    void putBack(Asked request, Instant now) {
        findBucket(request)
                .ifPresentOrElse(
                        bucket -> bucket.waiting.addFirst(new QueuedRequest(request, now)), () -> trusted.addFirst(request));
    }

    private Optional<Bucket> findBucket(Asked request) {
        return request.command() instanceof Command.OfUser command
                ? Optional.of(buckets.computeIfAbsent(command.user(), _ -> new Bucket()))
                : Optional.empty();
    }

    /// Returns when the next command may be admitted; [Instant#MAX] if none waits.
    Instant wakeAt() {
        return trusted.isEmpty()
                ? findEarliestDueBucket().map(Bucket::dueAt).map(pacer::earliestStart).orElse(Instant.MAX)
                : Instant.EPOCH;
    }

    private Optional<Bucket> findEarliestDueBucket() {
        return buckets.isEmpty()
                ? Optional.empty()
                : buckets.values().stream().min(Comparator.comparing(Bucket::dueAt));
    }

    /// Passes the commands that are due to `admission`, until the turn is full or its slice is over.
    void admit(Turn turn, Consumer<Asked> admission) {
        Instant now = turn.now();
        if (!trusted.isEmpty()) {
            turn.markAwaited();
        }

        while (!trusted.isEmpty() && !turn.isFull()) {
            admission.accept(trusted.remove());
        }
        buckets.values()
                .removeIf(bucket ->
                        bucket.waiting.isEmpty() && bucket.creditAt.plus(BURST).isBefore(now));
        if (wakeAt().isAfter(now) || pacer.yieldsTo(turn)) {
            return;
        }
        TimeSlice slice = turn.newSlice();
        while (!turn.isFull() && !slice.isOver()) {
            Optional<Bucket> next = buckets.values().stream()
                    .filter(bucket -> !bucket.dueAt().isAfter(now))
                    .min(Comparator.comparing(bucket -> bucket.creditAt));
            if (next.isEmpty()) {
                break;
            }
            charge(
                    next.get(),
                    slice.run(() -> admission.accept(next.get().waiting.remove().request())),
                    now);
        }
        pacer.pauseAfter(slice, now);
    }

    private void charge(Bucket bucket, Duration cost, Instant now) {
        Instant busyFrom = now.minus(BURST.dividedBy(2));
        long busy = buckets.values().stream()
                .filter(other -> other.creditAt.isAfter(busyFrom))
                .count();
        long sharers = bucket.creditAt.isAfter(busyFrom) ? busy : 1;
        Instant paidAt =
                Collections.max(List.of(bucket.creditAt, now.minus(BURST))).plus(cost.multipliedBy(CPU_SHARE_DIVISOR * sharers));
        bucket.creditAt = Collections.min(List.of(paidAt, now.plus(DELAY_MAX)));
    }

    /// Removes and returns the deployers' commands that have waited too long.
    List<Asked> takeExpired(Instant now) {
        List<Asked> expired = new ArrayList<>();
        for (Bucket bucket : buckets.values()) {
            while (!bucket.waiting.isEmpty()
                    && bucket.waiting.getFirst().since().plus(TIMEOUT).isBefore(now)) {
                expired.add(bucket.waiting.remove().request());
            }
        }
        return expired;
    }

    /// Returns all waiting commands.
    Stream<Asked> stream() {
        return Stream.concat(
                trusted.stream(),
                buckets.values().stream()
                        .flatMap(bucket -> bucket.waiting.stream())
                        .map(QueuedRequest::request));
    }
}
