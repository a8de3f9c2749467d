package io.panal.web.cluster;

import io.panal.client.json.JsonObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.Set;

/// A task as the Engine API lists it.
///
/// @param since when it got its state
record ListedTask(JsonObject json, Instant createdAt, Instant since) {
    static final Comparator<ListedTask> NEWEST_FIRST = Comparator.comparing(ListedTask::createdAt)
            .thenComparing(ListedTask::id)
            .reversed();

    private static final Set<String> TERMINAL_STATES = Set.of("complete", "shutdown", "failed", "rejected", "remove", "orphaned");
    private static final Set<String> UNDESIRED_STATES = Set.of("shutdown", "remove", "orphaned");

    static ListedTask of(JsonObject json) {
        return new ListedTask(json, time(json, "CreatedAt"), time(json, "Status.Timestamp"));
    }

    static Instant time(JsonObject object, String path) {
        return object.text(path).isEmpty() ? Instant.EPOCH : Instant.parse(object.text(path));
    }

    String id() {
        return json.text("ID");
    }

    String service() {
        return json.text("ServiceID");
    }

    String node() {
        return json.text("NodeID");
    }

    String error() {
        return json.text("Status.Err");
    }

    boolean hasState(String state) {
        return json.text("Status.State").equals(state);
    }

    boolean hasEnded() {
        return TERMINAL_STATES.contains(json.text("Status.State"));
    }

    boolean hasFailed() {
        return hasState("failed") || hasState("rejected");
    }

    /// Whether nobody stopped it.
    boolean hasEndedByItself() {
        return hasFailed() || hasState("complete");
    }

    /// Whether it holds its slot: the leader has neither replaced it nor given it up.
    boolean isDesired() {
        return !UNDESIRED_STATES.contains(json.text("DesiredState"));
    }

    /// Whether no node accepts it, or it waits for another service.
    boolean isBlocked() {
        return isDesired() && hasState("pending") && !error().isEmpty();
    }

    /// The exit status, if its container has ended by itself.
    OptionalLong exitCode() {
        return hasEndedByItself()
                        && !json.text("Status.ContainerStatus.ContainerID").isEmpty()
                ? OptionalLong.of(json.number("Status.ContainerStatus.ExitCode"))
                : OptionalLong.empty();
    }
}
