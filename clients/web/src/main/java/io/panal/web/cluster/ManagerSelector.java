package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.RefusedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Selects a responding manager from the addresses of a cluster's managers.
public final class ManagerSelector implements AutoCloseable {
    /// The time after which a manager that has not responded to a probe counts as unreachable.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// Supplies the current addresses of the daemons that may be managers.
    private final AddressSource addressSource;
    /// Runs the parallel test requests that find a responding manager.
    private final ExecutorService probeExecutor = Executors.newVirtualThreadPerTaskExecutor();
    /// A manager that is known to respond, and is selected without probing.
    private volatile Optional<DaemonAddress> preferred = Optional.empty();

    /// Supplies the addresses of a cluster's managers. The list may include other nodes, which reject the
    /// requests.
    @FunctionalInterface
    public interface AddressSource {
        /// Returns the addresses of the daemons that may be managers at present.
        List<DaemonAddress> currentAddresses() throws IOException;
    }

    /// Creates a selector without a preferred manager.
    ///
    /// @param addressSource the source of the current addresses, which must be thread-safe
    public ManagerSelector(AddressSource addressSource) {
        this.addressSource = addressSource;
    }

    /// Sets the manager that [#select] returns without probing.
    ///
    /// @param manager a manager that is known to respond at present; empty to clear the preference
    void prefer(Optional<DaemonAddress> manager) {
        preferred = manager;
    }

    /// Returns the preferred manager, the only manager, or else the first manager that responds to a probe.
    ///
    /// @throws IOException with a manager's error if none responds; the message is empty if there are no managers
    public DaemonAddress select() throws IOException {
        Optional<DaemonAddress> good = preferred;
        if (good.isPresent()) {
            return good.get();
        }
        List<DaemonAddress> known = addressSource.currentAddresses();
        return known.size() == 1 ? known.getFirst() : probeAll();
    }

    /// Probes all managers in parallel, and returns the first manager that responds.
    DaemonAddress probeAll() throws IOException {
        List<DaemonAddress> known = addressSource.currentAddresses();
        if (known.isEmpty()) {
            throw new IOException("");
        }
        Queue<IOException> failures = new ConcurrentLinkedQueue<>();
        List<Callable<DaemonAddress>> probes = known.stream()
                .<Callable<DaemonAddress>>map(manager -> () -> {
                    try {
                        return ManagerConnection.probe(manager);
                    } catch (IOException failure) {
                        failures.add(failure);
                        throw failure;
                    }
                })
                .toList();
        try {
            return probeExecutor.invokeAny(probes, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException refused) {
            // A manager's refusal says what is wrong, and a worker's only that it is no manager.
            throw failures.stream()
                    .filter(failure -> failure instanceof RefusedException
                            && !String.valueOf(failure.getMessage()).contains("not a swarm manager"))
                    .findFirst()
                    .orElseGet(() -> unwrapFailure(refused));
        } catch (TimeoutException _) {
            throw new IOException("no response within %d seconds".formatted(TIMEOUT.toSeconds()));
        } catch (RejectedExecutionException closed) {
            throw new IOException("the cluster is no longer watched", closed);
        } catch (InterruptedException _) {
            throw restoreInterrupt();
        }
    }

    /// Returns the `IOException` behind a failed manager probe, and rethrows any other cause as a bug.
    private static IOException unwrapFailure(ExecutionException refused) {
        if (refused.getCause() instanceof IOException cause) {
            return cause;
        }
        throw new IllegalStateException(refused.getCause());
    }

    /// Restores the thread's interrupt flag, and returns the exception to throw.
    private static InterruptedIOException restoreInterrupt() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while asking a manager");
    }

    @Override
    public void close() {
        probeExecutor.shutdownNow();
    }
}
