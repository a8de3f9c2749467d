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
    private volatile String note = "";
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
        return note;
    }

    /// Empty before the first step, and without work.
    Optional<SessionStep> step() {
        return step;
    }

    void reportStep(SessionStep next) {
        step = Optional.of(next);
        note = next.text();
    }

    /// Whether the last work failed, and may be tried again.
    boolean canRetry() {
        return state.isEmpty() && retry.isPresent();
    }

    /// @throws HttpRefusal 409 unless the last work failed
    synchronized void retry() throws HttpRefusal {
        BackgroundOperation again = retry.orElseThrow(
                () -> new HttpRefusal(409, "there is nothing to try again: no work of this session has failed"));
        start(again, again);
    }

    /// Reports work of an earlier process that has not succeeded.
    synchronized void restoreFailure(String reason, BackgroundOperation again) {
        note = reason;
        retry = Optional.of(again);
    }

    /// @param again does the same after the errand has failed at any point
    /// @throws HttpRefusal 409 if other work is in progress
    synchronized void start(BackgroundOperation errand, BackgroundOperation again) throws HttpRefusal {
        if (!state.isEmpty()) {
            throw new HttpRefusal(409, "this session is being changed: %s".formatted(note));
        }
        state = "making";
        note = "";
        retry = Optional.empty();
        worker = Thread.ofVirtual().name("session").start(() -> run(errand, again));
    }

    private void run(BackgroundOperation errand, BackgroundOperation again) {
        try {
            errand.run();
            note = "";
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "session not created reason=" + failed.getMessage());
            note = String.valueOf(failed.getMessage());
            retry = Optional.of(again);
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
        String told = "";
        while (!state.isEmpty()) {
            String now = note;
            if (!now.equals(told)) {
                told = now;
                notes.accept(now);
            }
            Thread.sleep(POLL_INTERVAL);
        }
        if (!note.isEmpty()) {
            throw new IOException(note);
        }
    }
}
