package io.panal.gate;

import io.panal.api.model.Credential;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/// Limits the work that browsers cause at this manager and at the leader before they have signed in. Thread-safe.
///
/// A token that this manager knows is never charged, so no flood locks out a valid link or session.
public final class AnonymousBudget {
    /// The shortest time between two queries to the leader for all such browsers together.
    private static final Duration QUERY_INTERVAL = Duration.ofMillis(50);

    private final Gate.State state;
    private final RateLimiter perAddress;
    private final RateLimiter overall;
    /// The few requests that each address may make even while the overall budget is used up.
    private final RateLimiter reserve;
    /// Admits one query to the leader at a time.
    private final ReentrantLock queryLock = new ReentrantLock(true);

    /// The number of queries to the leader that have begun.
    private volatile long begunQueries;
    /// The last query that has ended.
    private volatile LeaderQuery lastQuery = new LeaderQuery(0, Optional.empty());
    /// The earliest time of the next query.
    private Deadline nextQuery = Deadline.after(Duration.ZERO);

    /// The result of a query to the leader; without a failure, the local state was current when the query began.
    private record LeaderQuery(long number, Optional<String> failure) {}

    AnonymousBudget(Gate.State state, LongSupplier nanoClock) {
        this.state = state;
        perAddress = new RateLimiter(120, Duration.ofMillis(500), nanoClock);
        overall = new RateLimiter(1000, Duration.ofMillis(10), nanoClock);
        reserve = new RateLimiter(6, Duration.ofSeconds(30), nanoClock);
    }

    /// Charges one request to an IPv4 address or an IPv6 /64 prefix.
    ///
    /// @throws HttpRefusal 429 if the budget is used up
    void charge(String source) throws HttpRefusal {
        if (!perAddress.tryAcquire(source) || !(overall.tryAcquire("") || reserve.tryAcquire(source))) {
            throw new HttpRefusal(429, "too many attempts to sign in: try again in a minute");
        }
    }

    /// Returns a cluster state in which to look up the current caller's token. A token that is unknown here may be
    /// newer than this manager's state, so the caller is then charged, and gets the leader's state.
    public View fetchViewFor(Class<? extends Credential> type, String tokenHash) throws IOException {
        View local = requireLocalView();
        if (local.signIns().findValidCredential(type, tokenHash, Instant.now()).isPresent()) {
            return local;
        }
        charge(Caller.current().source());
        return fetchView();
    }

    /// Returns a cluster state with every change that was acknowledged before the call. Concurrent callers share
    /// one query to the leader.
    ///
    /// @throws HttpRefusal 503 if no leader responds
    public View fetchView() throws IOException {
        long begunBefore = begunQueries;
        long endedBefore = lastQuery.number();
        try {
            queryLock.lockInterruptibly();
            try {
                // A success counts only if it began after this call. A failure has taken long enough.
                if (lastQuery.number() <= (lastQuery.failure().isEmpty() ? begunBefore : endedBefore)) {
                    lastQuery = queryLeader();
                }
                Optional<String> failure = lastQuery.failure();
                if (failure.isPresent()) {
                    throw new HttpRefusal(503, failure.get());
                }
            } finally {
                queryLock.unlock();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the leader");
        }
        return requireLocalView();
    }

    private LeaderQuery queryLeader() throws IOException, InterruptedException {
        Thread.sleep(nextQuery.remaining());
        nextQuery = Deadline.after(QUERY_INTERVAL);
        long number = begunQueries + 1;
        begunQueries = number;
        try {
            View _ = state.view();
            return new LeaderQuery(number, Optional.empty());
        } catch (HttpRefusal _) {
            // A client that disconnects must not fail the requests of others.
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return new LeaderQuery(
                    number,
                    Optional.of(
                            "the swarm has no leader, so nobody can sign in: more than half of the managers must be online"));
        }
    }

    private View requireLocalView() throws HttpRefusal {
        return state.localView().orElseThrow(() -> new HttpRefusal(503, "this node is not a manager"));
    }
}
