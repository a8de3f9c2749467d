package io.panal.node.engine;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.core.host.RestartPolicy;
import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/// Restarts containers that have a restart policy: `docker run --restart`.
///
/// Uses dockerd's delays: 100 ms, doubled each time up to one minute, and reset after the container ran for ten
/// seconds. A failed start, for example while containerd restarts or a port is in use, is repeated with the same
/// delays.
final class ContainerRestarts {
    private static final Logger LOG = System.getLogger(ContainerRestarts.class.getName());
    private static final Duration STEADY = Duration.ofSeconds(10);

    private final Containers containers;
    private final ContainerStarts starts;
    private final RestartBackoff attempts;

    ContainerRestarts(Containers containers, ContainerStarts starts, RestartBackoff attempts) {
        this.containers = containers;
        this.starts = starts;
        this.attempts = attempts;
    }

    /// @throws Refusal with dockerd's message
    static void check(RestartPolicy policy, boolean isAutoRemoved) throws HttpRefusal {
        String name = policy.name();
        int most = policy.maximumRetryCount();
        switch (name) {
            case "", "no", "always", "unless-stopped" -> {
                if (most != 0) {
                    throw new HttpRefusal(
                            400, "maximum retry count cannot be used with restart policy '%s'".formatted(name));
                }
            }
            case "on-failure" -> {
                if (most < 0) {
                    throw new HttpRefusal(400, "maximum retry count cannot be negative");
                }
            }
            default ->
                throw new HttpRefusal(
                        400,
                        "invalid restart policy: unknown policy '%s'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'"
                                .formatted(name));
        }
        if (isAutoRemoved && !name.isEmpty() && !name.equals("no")) {
            throw new HttpRefusal(400, "can't create 'AutoRemove' container with restart policy");
        }
    }

    private static boolean isWanted(Container container, ContainerState.Exited ended, int count) {
        RestartPolicy policy = ContainerDetails.of(container).restartPolicy();
        int most = policy.maximumRetryCount();
        return switch (policy.name()) {
            case "always", "unless-stopped" -> true;
            case "on-failure" -> ended.code() != 0 && (most == 0 || count < most);
            default -> false;
        };
    }

    /// Handles a container's end: starts it again after a delay if its policy says so.
    void ended(Container container) {
        if (!(container.state() instanceof ContainerState.Exited ended)) {
            return;
        }
        RestartBackoff.Attempt last = attempts.of(container.id());
        if (ended.asked() || !isWanted(container, ended, last.count())) {
            attempts.put(container.id(), last.begun());
            return;
        }
        boolean steady = Duration.between(ended.startedAt(), ended.finishedAt()).compareTo(STEADY) >= 0;
        await(container.id(), last.next(steady));
    }

    private void await(String id, RestartBackoff.Attempt attempt) {
        attempts.put(id, attempt);
        Thread.ofVirtual().name("restart-" + id).start(() -> start(id, attempt));
    }

    /// Repeats until the container has started or should no longer run.
    private void start(String id, RestartBackoff.Attempt first) {
        try {
            Optional<RestartBackoff.Attempt> attempt = Optional.of(first);
            while (attempt.isPresent()) {
                Thread.sleep(attempt.get().pause());
                attempt = attempts.begin(id, attempt.get()).flatMap(begun -> attempt(id, begun));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return the next attempt if this one failed
    private Optional<RestartBackoff.Attempt> attempt(String id, RestartBackoff.Attempt begun) {
        try {
            var container = containers.find(id);
            if (container.isPresent()) {
                boolean _ = starts.start(container.get());
            }
            attempts.settle(id, begun);
            return Optional.empty();
        } catch (IOException refused) {
            Optional<RestartBackoff.Attempt> next =
                    isStillWanted(id, begun) ? attempts.retry(id, begun) : Optional.empty();
            if (next.isEmpty()) {
                attempts.settle(id, begun);
            }
            String then = next.map(attempt -> "next_in=" + attempt.pause()).orElse("given_up");
            LOG.log(
                    Level.WARNING,
                    () -> "could not restart the container id=%s %s reason=%s"
                            .formatted(id, then, refused.getMessage()));
            return next;
        }
    }

    private boolean isStillWanted(String id, RestartBackoff.Attempt begun) {
        return containers
                .find(id)
                .filter(container -> container.state() instanceof ContainerState.Exited ended
                        && isWanted(container, ended, begun.count()))
                .isPresent();
    }

    /// Starts the containers that run whenever the daemon does.
    void resume() {
        for (Container container : containers.list()) {
            String policy = ContainerDetails.of(container).restartPolicy().name();
            boolean wanted = container.state() instanceof ContainerState.Exited ended
                    && (policy.equals("always") || (!ended.asked() && isWanted(container, ended, 0)));
            if (wanted) {
                await(container.id(), RestartBackoff.Attempt.AT_ONCE);
            }
        }
    }
}
