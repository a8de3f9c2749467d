package io.panal.simulator;

import io.panal.api.text.ImageNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Configures how the containers of each image behave in a simulation. By default a container runs until stopped.
public final class ImageBehaviour {
    /// The scripted behaviour of simulated images, by image name without a tag.
    private final Map<String, Script> scripts = new TreeMap<>();
    /// The duration of an update's pre-pull on slow machines, by machine name.
    private final Map<String, Duration> pullTimes = new TreeMap<>();

    /// The scripted behaviour of a simulated image: a failing pull, an exit, or a health check.
    public sealed interface Script {
        /// Makes the pull of the image fail.
        ///
        /// @param reason the registry's error message
        record PullFails(String reason) implements Script {}

        /// Makes each container of the image exit.
        ///
        /// @param code the exit code
        /// @param after the time from the container's start to the exit
        record Exits(int code, Duration after) implements Script {}

        /// Makes each container of the image run, and respond to each request with 500.
        record ServerErrors() implements Script {}

        /// Gives the image a health check with scripted results.
        ///
        /// @param healthyAfter the time from the start until a container is healthy; empty for never
        /// @param unhealthyAfter the time from the start until a container becomes unhealthy; empty for never
        record HealthCheck(Optional<Duration> healthyAfter, Optional<Duration> unhealthyAfter) implements Script {}
    }

    /// Sets the behaviour of all tags of an image.
    ///
    /// @param name the image's name without a tag
    public void configure(String name, Script script) {
        scripts.put(name, script);
    }

    /// Sets how long a machine needs to pull the images of an update.
    void setPullTime(String machine, Duration time) {
        pullTimes.put(machine, time);
    }

    /// Returns how long a machine needs to pull the images of an update.
    Duration pullTimeOf(String machine) {
        return pullTimes.getOrDefault(machine, Duration.ofMillis(100));
    }

    /// Restores the default behaviour of an image: containers run until stopped.
    ///
    /// @param name the image's name without a tag
    public void reset(String name) {
        scripts.remove(name);
    }

    /// Returns the registry's error message for an image, or empty if the pull succeeds.
    ///
    /// @param reference the image's name with tag and digest, as in a task
    Optional<String> pullErrorOf(String reference) {
        return Optional.ofNullable(scripts.get(ImageNames.repository(reference)))
                .flatMap(script ->
                        script instanceof Script.PullFails(String reason) ? Optional.of(reason) : Optional.empty());
    }

    /// Returns when and with which code an image's container exits, or empty if the container keeps running.
    Optional<Script.Exits> exitOf(String reference) {
        return Optional.ofNullable(scripts.get(ImageNames.repository(reference)))
                .flatMap(script -> script instanceof Script.Exits exits ? Optional.of(exits) : Optional.empty());
    }

    /// Returns whether an image's containers respond only with 500.
    boolean hasServerErrors(String reference) {
        return scripts.get(ImageNames.repository(reference)) instanceof Script.ServerErrors;
    }

    /// Returns the scripted results of an image's health check, or empty if the image has no health check.
    Optional<Script.HealthCheck> healthOf(String reference) {
        return Optional.ofNullable(scripts.get(ImageNames.repository(reference)))
                .flatMap(script ->
                        script instanceof Script.HealthCheck checked ? Optional.of(checked) : Optional.empty());
    }

    /// Returns a fake `sha256:` digest that is the same for equal image references, and differs for different
    /// references.
    static String digest(String reference) {
        String part = UUID.nameUUIDFromBytes(reference.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
        return "sha256:" + part + part;
    }
}
