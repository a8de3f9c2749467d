package io.panal.web.play;

import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// A session's work in a separate thread, one task at a time.
final class SessionOperationRunner {
    private static final Logger LOG = System.getLogger(SessionOperationRunner.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final String CLOSING = "closing";

    private volatile String state = "";
    private volatile String statusMessage = "";
    private volatile Optional<SessionStep> step = Optional.empty();
    /// What to do instead of the last work, if that failed.
    private volatile Optional<BackgroundOperation> retry = Optional.empty();
    /// The current or last work.
    private Thread worker = Thread.ofVirtual().unstarted(() -> {});

    /// `making`, `closing`, or empty without work.
    String state() {
        return state;
    }

    boolean isClosing() {
        return state.equals(CLOSING);
    }

    /// The current step, or why the work failed.
    String statusMessage() {
        return statusMessage;
    }

    /// Empty before the first step, and without work.
    Optional<SessionStep> step() {
        return step;
    }

    void reportStep(SessionStep next) {
        step = Optional.of(next);
        statusMessage = next.text();
    }

    /// Whether the last work failed, and may be tried again.
    boolean canRetry() {
        return state.isEmpty() && retry.isPresent();
    }

    /// @throws HttpRefusal 409 unless the last work failed
    synchronized void retry() throws HttpRefusal {
        BackgroundOperation retryOperation = retry.orElseThrow(
                () -> new HttpRefusal(409, "there is nothing to try again: no work of this session has failed"));
        start(retryOperation, retryOperation);
    }

    /// Reports work of an earlier process that has not succeeded.
    synchronized void restoreFailure(String reason, BackgroundOperation retryOperation) {
        statusMessage = reason;
        retry = Optional.of(retryOperation);
    }

    /// @param retryOperation does the same after the errand has failed at any point
    /// @throws HttpRefusal 409 if other work is in progress
    synchronized void start(BackgroundOperation operation, BackgroundOperation retryOperation) throws HttpRefusal {
        if (!state.isEmpty()) {
            throw new HttpRefusal(409, "this session is being changed: %s".formatted(statusMessage));
        }
        state = "making";
        statusMessage = "";
        retry = Optional.empty();
        worker = Thread.ofVirtual().name("session").start(() -> run(operation, retryOperation));
    }

    private void run(BackgroundOperation operation, BackgroundOperation retryOperation) {
        try {
            operation.run();
            statusMessage = "";
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "session not created reason=" + failed.getMessage());
            statusMessage = String.valueOf(failed.getMessage());
            retry = Optional.of(retryOperation);
        } finally {
            onOperationEnd();
        }
    }

    /// A closing session stays closing.
    private synchronized void onOperationEnd() {
        step = Optional.empty();
        if (!isClosing()) {
            state = "";
        }
    }

    /// Starts no new work from now on.
    ///
    /// @return the thread of the current work, if any
    synchronized Thread close() {
        state = CLOSING;
        return worker;
    }

    /// Waits until no work is in progress.
    ///
    /// @param notes gets the progress
    /// @throws IOException if the work failed
    void await(Consumer<String> notes) throws IOException, InterruptedException {
        String lastMessage = "";
        while (!state.isEmpty()) {
            String message = statusMessage;
            if (!message.equals(lastMessage)) {
                lastMessage = message;
                notes.accept(message);
            }
            Thread.sleep(POLL_INTERVAL);
        }
        if (!statusMessage.isEmpty()) {
            throw new IOException(statusMessage);
        }
    }
}
