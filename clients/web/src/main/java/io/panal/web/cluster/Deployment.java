package io.panal.web.cluster;

import io.panal.api.reason.EditorText;
import io.panal.api.reason.OutputLine;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.ServerSession;
import io.panal.client.stack.StackEditing;
import io.panal.kernel.system.BlockOutput;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Deploys a stack for the dashboard. The deployment runs in the server, and so continues when the page is closed.
public final class Deployment {
    /// The maximum length of the `stack deploy` output that is kept for the dashboard.
    private static final int OUTPUT_BYTES_MAX = 16 << 10;

    /// The longest time for which a deployment blocks other deployments while still submitting changes to the
    /// manager.
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);

    /// The background thread that deploys the stack and waits for the tasks.
    private final Thread thread;
    /// The ID of the user who deploys; empty where nobody signs in.
    private final String user;
    /// The most recent output of `stack deploy`.
    private final Tail output = new Tail();
    private final Instant startedAt = Instant.now();
    /// The deployment's phase: `changing`, `waiting`, `deployed` or `failed`.
    private String state = "changing";
    /// The error message; empty unless the deployment has failed.
    private String failure = "";
    /// The end time in ISO 8601; empty while the deployment runs.
    private String endedAt = "";
    /// The status that was returned last. The page asks each second, mostly for the same lines.
    private Progress latest = Progress.NONE;

    /// The status of a stack's deployment, for the dashboard.
    ///
    /// @param state the phase: `changing`, `waiting` for the tasks, `deployed` when all tasks run, or `failed`
    /// @param output the end of the output of `stack deploy`
    /// @param failure the error message; empty unless failed
    /// @param endedAt the end time in ISO 8601; empty while running
    /// @param outputLines the output's lines with their kinds
    /// @param failureLines the error message's lines with their kinds
    public record Progress(
            String state,
            String output,
            String failure,
            String startedAt,
            String endedAt,
            JsonNode outputLines,
            JsonNode failureLines) {
        /// The status of a stack without a deployment from the dashboard.
        public static final Progress NONE = new Progress("none", "", "", "", "", explain(""), explain(""));
    }

    /// Prepares the deployment of a validated stack through a manager. Nothing happens until [#start].
    public Deployment(DaemonAddress manager, StackEditing.AcceptedChange accepted, String user) {
        this.user = user;
        thread = Thread.ofVirtual().name("deployment").unstarted(() -> run(manager, accepted));
    }

    /// Returns whether this user has started the deployment. The output may name what other users cannot see.
    public boolean isStartedBy(String caller) {
        return user.equals(caller);
    }

    /// Starts the deployment on a background thread. May be called only once.
    public void start() {
        thread.start();
    }

    /// Stops waiting for the deployment. The swarm continues with the changes that were already submitted.
    public void stop() {
        thread.interrupt();
    }

    /// Returns the deployment's current phase and latest output.
    public synchronized Progress progress() {
        String text = output.text();
        latest = new Progress(
                state,
                text,
                failure,
                startedAt.toString(),
                endedAt,
                text.equals(latest.output()) ? latest.outputLines() : explain(text),
                failure.equals(latest.failure()) ? latest.failureLines() : explain(failure));
        return latest;
    }

    private static JsonNode explain(String text) {
        return ReasonJson.of(OutputLine.recoverMessages(text));
    }

    /// Returns whether the deployment is still submitting changes to the manager, and started less than two
    /// minutes ago.
    public synchronized boolean isChanging() {
        return state.equals("changing") && Instant.now().isBefore(startedAt.plus(CHANGE_TIMEOUT));
    }

    /// Applies a validated stack through the manager, waits for the changed services, and records the outcome.
    private void run(DaemonAddress manager, StackEditing.AcceptedChange accepted) {
        Optional<String> reason = Optional.of(EditorText.DEPLOYMENT_NOT_FOLLOWED.format());
        try (var session = new ServerSession(manager, new PrintStream(output, true, StandardCharsets.UTF_8))) {
            var stacks = new StackEditing(session);
            Set<String> changed = stacks.apply(accepted);
            markWaiting();
            stacks.await(accepted, changed);
            reason = Optional.empty();
        } catch (CommandFailure | IOException failed) {
            reason = Optional.of(String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            markEnded(reason);
        }
    }

    /// Records that all changes are submitted, and that the deployment now waits for the tasks.
    private synchronized void markWaiting() {
        state = "waiting";
    }

    /// Records the deployment's end: a success if `reason` is empty, and otherwise a failure.
    private synchronized void markEnded(Optional<String> reason) {
        state = reason.isEmpty() ? "deployed" : "failed";
        failure = reason.orElse("");
        endedAt = Instant.now().toString();
    }

    /// Keeps only the end of the written output, at most [#OUTPUT_BYTES_MAX] bytes.
    private static final class Tail extends BlockOutput {
        /// The most recent bytes of the deployment's output.
        private byte[] bytes = new byte[0];

        @Override
        public synchronized void write(byte[] more, int from, int length) {
            byte[] all = Arrays.copyOf(bytes, bytes.length + length);
            System.arraycopy(more, from, all, bytes.length, length);
            bytes = all.length > OUTPUT_BYTES_MAX
                    ? Arrays.copyOfRange(all, all.length - OUTPUT_BYTES_MAX / 2, all.length)
                    : all;
        }

        /// Returns the retained end of the deployment's output, as UTF-8 text.
        synchronized String text() {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }
}
