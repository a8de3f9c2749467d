package io.panal.web.server;

import io.panal.api.reason.RefusalText;
import io.panal.http.Call;
import io.panal.http.Endpoint;
import io.panal.http.HttpRefusal;
import io.panal.kernel.listener.Budget;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Stopwatch;
import io.panal.web.logs.MergedLogs;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;

/// Limits the memory that signed-in users' open requests hold in the served dashboard, and knows since when no
/// such request is open. When the memory is used up, the user who holds the most loses a request.
final class UserRequests {
    /// The estimated memory that all open requests may hold together.
    private static final int TOTAL_BYTES_MAX = 14 << 20;
    /// Limits the requests of one user for which this process parses the daemon's responses at once.
    private static final int COMPUTED_PER_USER_MAX = 3;

    private final Budget memory = new Budget(TOTAL_BYTES_MAX);
    /// The users with open requests, by ID.
    private final Map<String, Account> accounts = new HashMap<>();
    /// Measures the time since the last request ended, or else since the start.
    private Stopwatch sinceLastRequest = Stopwatch.start();

    /// The open requests of one user.
    private static final class Account {
        final Semaphore permits = new Semaphore(COMPUTED_PER_USER_MAX, true);
        /// Limits the logs that are read at once. An eviction alone would come after their threads have started.
        final Semaphore logPermits = new Semaphore(MergedLogs.SOURCES_MAX);

        int openRequests;
    }

    /// Serves a user's request within the limits. A request that is no stream waits for the user's earlier ones.
    ///
    /// @param route the method and the path pattern, as the router names them
    void serve(String user, String route, Call call, Endpoint endpoint) throws IOException {
        OptionalInt streamBytes = estimateStreamBytes(route, call);
        Account account = enter(user);
        try (var _ = reserveLogs(account, route.endsWith("/logs") ? countLogs(call) : 0);
                var _ = memory.take(user, streamBytes.orElse(32 << 10), call.exchange()::disconnect)) {
            if (streamBytes.isPresent()) {
                endpoint.respond(call);
                return;
            }
            Interrupts.runOrFail(account.permits::acquire, "interrupted while the user's other requests ran");
            try {
                endpoint.respond(call);
            } finally {
                account.permits.release();
            }
        } finally {
            leave(user, account);
        }
    }

    /// Counts something that outlives its request, such as a shell, like an open request of the user.
    ///
    /// @param end the action that ends it when the memory is used up; must not block
    /// @return the action to run once when it has ended
    Runnable hold(String user, int bytes, Runnable end) {
        Account account = enter(user);
        Budget.Share share = memory.take(user, bytes, end);
        return () -> {
            share.close();
            leave(user, account);
        };
    }

    /// Returns the size of the buffers of a request that may stay open; empty for any other request.
    private static OptionalInt estimateStreamBytes(String route, Call call) {
        if (route.endsWith("/logs")) {
            return OptionalInt.of((512 + 64 * Math.min(countLogs(call), 128)) << 10);
        }
        if (route.contains("/terminals/")) {
            return OptionalInt.of(400 << 10);
        }
        return route.endsWith("/live") || route.contains("/engine/") ? OptionalInt.of(160 << 10) : OptionalInt.empty();
    }

    private static int countLogs(Call call) {
        return call.query().all("service").size() + call.query().all("task").size();
    }

    /// Counts logs against the user's limit until the result is closed, or fails with 429.
    private static Closeable reserveLogs(Account account, int count) throws HttpRefusal {
        if (!account.logPermits.tryAcquire(count)) {
            throw new HttpRefusal(429, RefusalText.TOO_MANY_LOGS.format(MergedLogs.SOURCES_MAX));
        }
        return () -> account.logPermits.release(count);
    }

    private synchronized Account enter(String user) {
        Account account = accounts.computeIfAbsent(user, _ -> new Account());
        account.openRequests++;
        return account;
    }

    private synchronized void leave(String user, Account account) {
        sinceLastRequest = Stopwatch.start();
        if (--account.openRequests == 0) {
            accounts.remove(user);
        }
    }

    /// Returns for how long no signed-in browser has been connected.
    synchronized Duration idleTime() {
        return accounts.isEmpty() ? sinceLastRequest.elapsed() : Duration.ZERO;
    }
}
