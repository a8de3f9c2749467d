package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A cluster's managers, of which any may answer.
public final class ManagerSelector implements AutoCloseable {
    /// A manager that is slower than this counts as gone.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final AddressSource addressSource;
    private final ExecutorService probeExecutor = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Optional<DaemonAddress> preferred = Optional.empty();

    /// The current addresses of a cluster's managers. There may be other nodes among them, which refuse.
    @FunctionalInterface
    public interface AddressSource {
        List<DaemonAddress> currentAddresses() throws IOException;
    }

    /// @param addressSource current addresses; called by several threads
    public ManagerSelector(AddressSource addressSource) {
        this.addressSource = addressSource;
    }

    /// @param manager a manager that is known to answer at present
    void prefer(Optional<DaemonAddress> manager) {
        preferred = manager;
    }

    /// A manager that answers, or the only one.
    ///
    /// @throws IOException if none answers, with an error of one of them; its message is empty if there are no
    /// managers
    public DaemonAddress select() throws IOException {
        Optional<DaemonAddress> good = preferred;
        if (good.isPresent()) {
            return good.get();
        }
        List<DaemonAddress> known = addressSource.currentAddresses();
        return known.size() == 1 ? known.getFirst() : probeAll();
    }

    /// Asks all, and returns the first that answers.
    DaemonAddress probeAll() throws IOException {
        List<DaemonAddress> known = addressSource.currentAddresses();
        if (known.isEmpty()) {
            throw new IOException("");
        }
        List<Callable<DaemonAddress>> probes = known.stream()
                .<Callable<DaemonAddress>>map(manager -> () -> ManagerConnection.probe(manager))
                .toList();
        try {
            return probeExecutor.invokeAny(probes, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException refused) {
            throw unwrapFailure(refused);
        } catch (TimeoutException _) {
            throw new IOException("no response within %d seconds".formatted(TIMEOUT.toSeconds()));
        } catch (RejectedExecutionException closed) {
            throw new IOException("the cluster is no longer watched", closed);
        } catch (InterruptedException _) {
            throw restoreInterrupt();
        }
    }

    private static IOException unwrapFailure(ExecutionException refused) {
        if (refused.getCause() instanceof IOException cause) {
            return cause;
        }
        throw new IllegalStateException(refused.getCause());
    }

    private static InterruptedIOException restoreInterrupt() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while asking a manager");
    }

    @Override
    public void close() {
        probeExecutor.shutdownNow();
    }
}
