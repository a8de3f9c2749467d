package io.panal.node.engine.containers;

import io.panal.api.codec.Codec;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.Health;
import io.panal.containers.plan.HealthPlan;
import io.panal.node.engine.formats.JsonBodies;
import java.time.Duration;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a container's health check and health status to the JSON of the Engine API.
final class ContainerHealth {
    private ContainerHealth() {}

    /// Returns the text that `docker ps` appends to a container's status, such as ` (healthy)`; empty without a
    /// health check.
    static String statusSuffix(Container container) {
        return container
                .health()
                .map(Health::status)
                .map(status -> switch (status) {
                    case STARTING -> " (health: starting)";
                    case HEALTHY, UNHEALTHY -> " (%s)".formatted(status.apiName());
                })
                .orElse("");
    }

    /// Returns the `Health` object of an entry of `GET /containers/json`: the status and the number of consecutive
    /// failures.
    static ObjectNode summary(Container container) {
        return JsonBodies.object()
                .put(
                        "Status",
                        container
                                .health()
                                .map(health -> health.status().apiName())
                                .orElse("none"))
                .put(
                        "FailingStreak",
                        container.health().map(Health::failingStreak).orElse(0));
    }

    /// Returns `State.Health` of an inspected container: the status, the number of consecutive failures and the
    /// log of recent probes.
    static ObjectNode toJson(Health health) {
        ObjectNode node = JsonBodies.object();
        node.put("Status", health.status().apiName());
        node.put("FailingStreak", health.failingStreak());
        ArrayNode log = node.putArray("Log");
        for (Health.Probe probe : health.log()) {
            ObjectNode entry = log.addObject();
            entry.put("Start", probe.start().toString());
            entry.put("End", probe.end().toString());
            entry.put("ExitCode", probe.code());
            entry.put("Output", probe.output());
        }
        return node;
    }

    /// Returns `Config.Healthcheck` of an inspected container, without the settings that are zero.
    static ObjectNode toJson(HealthPlan plan) {
        ObjectNode node = JsonBodies.object();
        node.set("Test", Codec.JSON.tree(plan.test()));
        putNanosUnlessZero(node, "Interval", plan.interval());
        putNanosUnlessZero(node, "Timeout", plan.timeout());
        putNanosUnlessZero(node, "StartPeriod", plan.startPeriod());
        putNanosUnlessZero(node, "StartInterval", plan.startInterval());
        if (plan.retries() != 0) {
            node.put("Retries", plan.retries());
        }
        return node;
    }

    private static void putNanosUnlessZero(ObjectNode node, String key, Duration duration) {
        if (!duration.isZero()) {
            node.put(key, duration.toNanos());
        }
    }
}
