package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Continuously writes numbered rows to an application, to detect failed requests and lost rows.
final class CountingClient implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final int ROWS_MAX = 5000;

    private final Supplier<List<String>> stored;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean isClosed;

    /// Starts a background thread that writes rows until the client is closed.
    ///
    /// @param request the callback that writes the row with a number and reads the row back
    /// @param stored the callback that reads the numbers of all stored rows
    CountingClient(IntFunction<ProcessResult> request, Supplier<List<String>> stored) {
        this.stored = stored;
        thread = Thread.ofPlatform().daemon().start(() -> {
            for (int row = 1; row <= ROWS_MAX && !isClosed; row++) {
                ProcessResult ran = request.apply(row);
                boolean _ = ran.isSuccess() ? acknowledged.add(Integer.toString(row)) : failures.add(ran.output());
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        });
    }

    /// Runs an operation, waits until the application responds again, and asserts that no acknowledged row was
    /// lost.
    ///
    /// @return the errors of the requests that failed in the meantime
    List<String> failuresDuring(String name, Runnable operation) {
        awaitRows();
        failures.clear();
        int before = acknowledged.size();
        operation.run();
        awaitRows();
        List<String> rows = List.copyOf(acknowledged);
        Eventually.untilAsserted(
                () -> assertThat(stored.get()).as("the rows after " + name).containsAll(rows));
        System.out.printf(
                "%s: %d rows written, %d requests failed, no row lost%n", name, rows.size() - before, failures.size());
        return List.copyOf(failures);
    }

    List<String> acknowledgedRows() {
        return List.copyOf(acknowledged);
    }

    void awaitRows() {
        int expected = acknowledged.size() + 3;
        Eventually.untilAsserted(() -> assertThat(acknowledged.size())
                .as(() -> "rows; the last failure: "
                        + failures.reversed().stream().findFirst())
                .isGreaterThanOrEqualTo(expected));
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        thread.join();
    }
}
