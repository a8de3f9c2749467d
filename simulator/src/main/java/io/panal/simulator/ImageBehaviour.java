package io.panal.simulator;

import io.panal.core.text.ImageNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// How simulated images behave. By default an image runs until it is stopped.
public final class ImageBehaviour {
    private final Map<String, Script> scripts = new TreeMap<>();

    /// How one image behaves.
    public sealed interface Script {
        /// @param reason the registry's message
        record PullFails(String reason) implements Script {}

        record Exits(int code, Duration after) implements Script {}

        /// Has a health check.
        ///
        /// @param healthyAfter time from its start until it is healthy; empty if it never is
        /// @param unhealthyAfter time from its start until it becomes unhealthy; empty if it stays healthy
        record HealthCheck(Optional<Duration> healthyAfter, Optional<Duration> unhealthyAfter) implements Script {}
    }

    /// @param name the name without tag
    public void configure(String name, Script script) {
        scripts.put(name, script);
    }

    public void reset(String name) {
        scripts.remove(name);
    }

    /// The reason why an image is not available; empty if it is.
    ///
    /// @param reference the image's name with tag and digest, as in a task
    Optional<String> pullErrorOf(String reference) {
        return Optional.ofNullable(scripts.get(ImageNames.repository(reference)))
                .flatMap(script -> script instanceof Script.PullFails(String reason) ? Optional.of(reason) : Optional.empty());
    }

    /// When and how its process ends; empty if it keeps running.
    Optional<Script.Exits> exitOf(String reference) {
        return Optional.ofNullable(scripts.get(ImageNames.repository(reference)))
                .flatMap(script -> script instanceof Script.Exits exits ? Optional.of(exits) : Optional.empty());
    }

    /// The results of its health check; empty without one.
    Optional<Script.HealthCheck> healthOf(String reference) {
        return Optional.ofNullable(scripts.get(ImageNames.repository(reference)))
                .flatMap(script -> script instanceof Script.HealthCheck checked ? Optional.of(checked) : Optional.empty());
    }

    /// The same digest for the same reference, and different ones for different references.
    static String digest(String reference) {
        String part = UUID.nameUUIDFromBytes(reference.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
        return "sha256:" + part + part;
    }
}
