package io.panal.node.work;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.api.model.Label;
import io.panal.api.reason.UpdateText;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Assignment;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// Tries a task that has no health check with a `GET`, until it responds without a 5xx or its time is over.
record TaskProbe(AgentEffect.Probe effect, Containers containers) {
    /// The time for which a task may respond with an error, as it does while its database restarts.
    private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(30);
    /// The time for which a task may not respond, or say that it is not ready.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration PAUSE_MIN = Duration.ofMillis(20);
    private static final Duration PAUSE_MAX = Duration.ofMillis(500);
    /// The pause after a response with a 5xx.
    private static final Duration ERROR_PAUSE = Duration.ofSeconds(2);

    private static final int REQUEST_TIMEOUT_MILLIS = 20_000;
    /// The statuses of a web server whose application has not started yet.
    private static final List<Integer> NOT_READY = List.of(502, 503, 504);

    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] [0-9]{3}");
    private static final int STATUS_LINE_BYTES = 12;

    /// Returns the result, after up to two minutes.
    AgentEvent.Probed run() throws InterruptedException {
        var sinceStart = Stopwatch.start();
        Optional<Stopwatch> sinceError = Optional.empty();
        for (Duration pause = PAUSE_MIN;
                needsProbe();
                pause = Collections.min(List.of(pause.multipliedBy(2), PAUSE_MAX))) {
            String failure;
            try {
                OptionalInt status = fetchStatus();
                if (status.isEmpty() || status.getAsInt() < 500) {
                    return new AgentEvent.Probed(effect.task(), status.isPresent(), Optional.empty());
                }
                failure = UpdateText.PROBE_GETS_STATUS.format(status.getAsInt());
                if (!NOT_READY.contains(status.getAsInt())) {
                    sinceError = sinceError.or(() -> Optional.of(Stopwatch.start()));
                }
                pause = ERROR_PAUSE;
            } catch (IOException silent) {
                failure = UpdateText.PROBE_GETS_NOTHING.format(silent.getMessage());
            }
            if (sinceStart.hasReached(START_TIMEOUT)
                    || sinceError
                            .filter(watch -> watch.hasReached(ERROR_TIMEOUT))
                            .isPresent()) {
                return new AgentEvent.Probed(effect.task(), false, Optional.of(describe(failure)));
            }
            Thread.sleep(pause);
        }
        return new AgentEvent.Probed(effect.task(), false, Optional.empty());
    }

    /// Returns whether the task runs, and has no health check.
    private boolean needsProbe() {
        Optional<Container> container = containers.find(effect.containerId());
        return container.isPresent()
                && container.get().state().isRunning()
                && container.get().health().isEmpty();
    }

    private String describe(String failure) {
        return UpdateText.PROBE_FAILS.format(
                effect.request().path(), effect.request().port(), failure, Label.UPDATE_PROBE.key());
    }

    /// Sends the request, and returns the status; empty if the task speaks another protocol, such as gRPC.
    ///
    /// The JDK's client refuses to send another `Host` than that of its address.
    private OptionalInt fetchStatus() throws IOException {
        Assignment.Probe request = effect.request();
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(request.ip(), request.port()), REQUEST_TIMEOUT_MILLIS);
            socket.setSoTimeout(REQUEST_TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write(("GET " + request.path() + " HTTP/1.1\r\nHost: " + request.host()
                                    + "\r\nUser-Agent: panal-probe\r\nAccept: */*\r\nX-Forwarded-Proto: https\r\n"
                                    + "Connection: close\r\n\r\n")
                            .getBytes(ISO_8859_1));
            String start = new String(socket.getInputStream().readNBytes(STATUS_LINE_BYTES), ISO_8859_1);
            return STATUS_LINE.matcher(start).matches()
                    ? OptionalInt.of(Integer.parseInt(start.substring(STATUS_LINE_BYTES - 3)))
                    : OptionalInt.empty();
        }
    }
}
