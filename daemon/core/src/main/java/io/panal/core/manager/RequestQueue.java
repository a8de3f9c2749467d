package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.User;
import io.panal.core.manager.ManagerEvent.Asked;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.turn.SlicePacer;
import io.panal.core.manager.turn.TimeSlice;
import io.panal.core.manager.turn.Turn;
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

/// Queues the commands that wait for the leader's next turn. Commands of administrators and nodes come first, in
/// order of arrival.
///
/// Each deployer has a token bucket of the leader's CPU time. A user's commands wait while the bucket is empty, so
/// expensive commands throttle the sender. Other users wait only for the pause of the [SlicePacer].
final class RequestQueue {
    /// Limits the commands of all busy deployers together to 1/20 of the leader's time. Most commands cause
    /// several times more work later, in reconciliation and updates to nodes.
    private static final int CPU_SHARE_DIVISOR = 20;
    /// The burst allowance in the rate limit for a deployer's commands. An idle user accumulates CPU credit for at
    /// most this period, which is enough for an ordinary deployment.
    private static final Duration BURST = Duration.ofSeconds(8);
    /// Limits how long a deployer is throttled after one CPU-intensive command.
    private static final Duration DELAY_MAX = Duration.ofSeconds(4);
    /// The time in the queue after which a deployer's command is rejected. The rejection precedes the client's
    /// timeout, which would leave the outcome unknown.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// The commands of administrators and nodes, which are never throttled.
    private final Deque<Asked> trusted = new ArrayDeque<>();
    /// The queued commands and CPU credit of each recently active deployer.
    private final Map<Id<User>, Bucket> buckets = new LinkedHashMap<>();

    /// Enforces pauses between the CPU time slices in which the leader applies deployers' commands.
    private final SlicePacer pacer = new SlicePacer();

    /// A deployer's command, with the time at which the command was queued.
    private record QueuedRequest(Asked request, Instant since) {}

    /// One deployer's command queue and token bucket of CPU time.
    private static final class Bucket {
        /// The user's commands that the leader has not applied yet, oldest first.
        private final Deque<QueuedRequest> waiting = new ArrayDeque<>();
        /// The earliest time at which the leader runs this user's next command, according to the user's CPU
        /// rate limit.
        private Instant creditAt = Instant.EPOCH;

        /// Returns when the first queued command may run; [Instant#MAX] if the queue is empty.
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

    /// Appends a command to a non-admin sender's throttled queue, or else to the unthrottled queue.
    void add(Asked request, Instant now) {
        findBucket(request)
                .ifPresentOrElse(
                        bucket -> bucket.waiting.add(new QueuedRequest(request, now)), () -> trusted.add(request));
    }

    /// Requeues a command at the head of the sender's queue, after the turn that applied the command was
    /// discarded.
    void putBack(Asked request, Instant now) {
        findBucket(request)
                .ifPresentOrElse(
                        bucket -> bucket.waiting.addFirst(new QueuedRequest(request, now)),
                        () -> trusted.addFirst(request));
    }

    /// Returns the throttled queue of a non-admin sender, creating the queue if needed; empty for administrators
    /// and nodes.
    private Optional<Bucket> findBucket(Asked request) {
        return request.command() instanceof Command.OfUser command
                ? Optional.of(buckets.computeIfAbsent(command.user(), _ -> new Bucket()))
                : Optional.empty();
    }

    /// Returns when the next queued command may run; [Instant#MAX] if no command is queued.
    Instant wakeAt() {
        return trusted.isEmpty()
                ? findEarliestDueBucket()
                        .map(Bucket::dueAt)
                        .map(pacer::earliestStart)
                        .orElse(Instant.MAX)
                : Instant.EPOCH;
    }

    /// Returns the queue of the deployer whose next command may run first.
    private Optional<Bucket> findEarliestDueBucket() {
        return buckets.isEmpty()
                ? Optional.empty()
                : buckets.values().stream().min(Comparator.comparing(Bucket::dueAt));
    }

    /// Dequeues the commands that are due, and passes each to `admission`. Stops when the Raft batch is full, or
    /// the CPU time slice for deployers is used up.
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

    /// Throttles a deployer by deducting a command's CPU time from the user's token bucket. Users who have spent
    /// over half of their bucket share one allowance, so their cost is multiplied by the number of such users.
    private void charge(Bucket bucket, Duration cost, Instant now) {
        Instant busyFrom = now.minus(BURST.dividedBy(2));
        long busy = buckets.values().stream()
                .filter(other -> other.creditAt.isAfter(busyFrom))
                .count();
        long sharers = bucket.creditAt.isAfter(busyFrom) ? busy : 1;
        Instant paidAt = Collections.max(List.of(bucket.creditAt, now.minus(BURST)))
                .plus(cost.multipliedBy(CPU_SHARE_DIVISOR * sharers));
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

    /// Returns the queued commands of all senders.
    Stream<Asked> stream() {
        return Stream.concat(
                trusted.stream(),
                buckets.values().stream()
                        .flatMap(bucket -> bucket.waiting.stream())
                        .map(QueuedRequest::request));
    }
}
