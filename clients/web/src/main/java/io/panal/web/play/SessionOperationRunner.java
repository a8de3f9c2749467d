package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.api.reason.RequestText;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs a playground session's background operations one at a time, and tracks progress, failure and retry.
final class SessionOperationRunner {
    private static final Logger LOG = System.getLogger(SessionOperationRunner.class.getName());
    /// The time between progress checks while a caller waits for a session's background action.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    /// The state of a playground session that is being deleted, and accepts no more actions.
    private static final String CLOSING = "closing";

    /// The playground session's activity: `making` during a background action, `closing`, or empty while idle.
    private volatile String state = "";
    /// The current progress message, or the error of the last background action; otherwise empty.
    private volatile String statusMessage = "";
    /// The current progress step, such as creating a machine; empty while idle.
    private volatile Optional<SessionStep> step = Optional.empty();
    /// The action to run when the user retries a failed change of the playground session; empty without a failure.
    private volatile Optional<BackgroundOperation> retry = Optional.empty();
    /// The thread of the playground session's current or last background action.
    private Thread worker = Thread.ofVirtual().unstarted(() -> {});

    /// Returns the playground session's current activity: `making` while a background operation runs, `closing`
    /// after [#close], and otherwise an empty string.
    String state() {
        return state;
    }

    /// Returns whether the playground session is being deleted.
    boolean isClosing() {
        return state.equals(CLOSING);
    }

    /// Returns the current step in English, or the error of the failed operation; otherwise an empty string.
    String statusMessage() {
        return statusMessage;
    }

    /// Returns the running operation's current step; empty before the first step, and while idle.
    Optional<SessionStep> step() {
        return step;
    }

    /// Sets the progress step that browsers show for the session's background action.
    void reportStep(SessionStep next) {
        step = Optional.of(next);
        statusMessage = next.text();
    }

    /// Returns whether the last operation failed and can be retried now.
    boolean canRetry() {
        return state.isEmpty() && retry.isPresent();
    }

    /// Starts the retry of the failed operation in the background.
    ///
    /// @throws HttpRefusal 409 unless the last operation failed
    synchronized void retry() throws HttpRefusal {
        BackgroundOperation retryOperation =
                retry.orElseThrow(() -> new HttpRefusal(409, RequestText.NOTHING_TO_RETRY.format()));
        start(retryOperation, retryOperation);
    }

    /// Records an unsuccessful operation of a previous server process, so that the user can retry.
    synchronized void restoreFailure(String reason, BackgroundOperation retryOperation) {
        statusMessage = reason;
        retry = Optional.of(retryOperation);
    }

    /// Starts an operation on a new virtual thread.
    ///
    /// @param retryOperation an operation that achieves the same result after a failure at any point
    /// @throws HttpRefusal 409 if another operation is running
    synchronized void start(BackgroundOperation operation, BackgroundOperation retryOperation) throws HttpRefusal {
        if (!state.isEmpty()) {
            throw new HttpRefusal(409, RefusalText.SESSION_BUSY.format(statusMessage));
        }
        state = "making";
        statusMessage = "";
        retry = Optional.empty();
        worker = Thread.ofVirtual().name("session").start(() -> run(operation, retryOperation));
    }

    /// Executes a playground session's background action. After a failure, stores the error and offers
    /// `retryOperation` to the user.
    private void run(BackgroundOperation operation, BackgroundOperation retryOperation) {
        // The operation counts as failed until it returns, so that an unchecked exception is no success.
        retry = Optional.of(retryOperation);
        try {
            operation.run();
            statusMessage = "";
            retry = Optional.empty();
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "session not created reason=" + failed.getMessage());
            statusMessage = String.valueOf(failed.getMessage());
        } finally {
            onOperationEnd();
        }
    }

    /// Handles the end of a playground session's background operation: clears the progress, and marks the session
    /// as idle unless the session is closing.
    private synchronized void onOperationEnd() {
        step = Optional.empty();
        if (!isClosing()) {
            state = "";
        }
    }

    /// Marks the session as closing, which rejects all further operations.
    ///
    /// @return the thread of the current or last operation, for the caller to join
    synchronized Thread close() {
        state = CLOSING;
        return worker;
    }

    /// Blocks until no operation is running.
    ///
    /// @param notes a callback for each new progress message
    /// @throws IOException if the operation failed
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
        if (retry.isPresent()) {
            throw new IOException(statusMessage);
        }
    }
}
