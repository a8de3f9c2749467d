package io.panal.proxy.haproxy;

import io.panal.core.agent.NetworkOrders;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Keeps the leader informed about this node's tasks that do not listen on a route's port. Only the proxy's thread
/// may call this class.
///
/// Checks run after new orders, and repeat while a port is closed. Each has a thread, because probes block.
final class ClosedPortMonitor {
    /// The time between checks in the first minute after new orders, when a deployment may wait for the result.
    private static final Duration EARLY_INTERVAL = Duration.ofMillis(400);
    /// The time between later checks.
    private static final Duration LATE_INTERVAL = Duration.ofSeconds(2);

    private final TaskPortChecker checker;
    /// Adds the results to the node's reports.
    private final TrafficCounter traffic;
    /// Allows a single check at a time.
    private final Semaphore permit = new Semaphore(1);

    private Stopwatch sinceOrders = Stopwatch.start();
    private Deadline nextCheck = Deadline.after(Duration.ZERO);
    private boolean hasUncheckedOrders;

    ClosedPortMonitor(TaskPortChecker checker, TrafficCounter traffic) {
        this.checker = checker;
        this.traffic = traffic;
    }

    /// Requests a check, because the routes or their tasks may have changed.
    void onOrders() {
        hasUncheckedOrders = true;
        sinceOrders = Stopwatch.start();
    }

    /// Starts a check in the background if one is due.
    void checkIfDue(NetworkOrders orders) {
        if ((hasUncheckedOrders || traffic.hasClosedPorts()) && nextCheck.isOver() && permit.tryAcquire()) {
            hasUncheckedOrders = false;
            nextCheck = Deadline.after(sinceOrders.hasReached(Duration.ofMinutes(1)) ? LATE_INTERVAL : EARLY_INTERVAL);
            Thread.ofVirtual().name("closed-ports").start(() -> {
                try {
                    traffic.recordClosedPorts(checker.checkRoutePorts(orders).byTask());
                } finally {
                    permit.release();
                }
            });
        }
    }
}
