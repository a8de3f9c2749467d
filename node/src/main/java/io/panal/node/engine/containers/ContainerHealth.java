package io.panal.node.engine.containers;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.Health;
import io.panal.containers.plan.HealthPlan;
import io.panal.core.codec.Codec;
import io.panal.node.engine.formats.JsonBodies;
import java.time.Duration;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts health checks to the Engine API.
final class ContainerHealth {
    private ContainerHealth() {}

    /// The text that `docker ps` appends to a container's status.
    static String suffix(Container container) {
        return container
                .health()
                .map(Health::status)
                .map(status -> switch (status) {
                    case STARTING -> " (health: starting)";
                    case HEALTHY, UNHEALTHY -> " (%s)".formatted(status.word());
                })
                .orElse("");
    }

    /// `Health` of an entry of `GET /containers/json`.
    static ObjectNode summary(Container container) {
        return JsonBodies.object()
                .put(
                        "Status",
                        container.health().map(health -> health.status().word()).orElse("none"))
                .put(
                        "FailingStreak",
                        container.health().map(Health::failingStreak).orElse(0));
    }

    /// `State.Health`.
    static ObjectNode shown(Health health) {
        ObjectNode node = JsonBodies.object();
        node.put("Status", health.status().word());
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

    /// `Config.Healthcheck`.
    static ObjectNode shown(HealthPlan plan) {
        ObjectNode node = JsonBodies.object();
        node.set("Test", Codec.JSON.tree(plan.test()));
        span(node, "Interval", plan.interval());
        span(node, "Timeout", plan.timeout());
        span(node, "StartPeriod", plan.startPeriod());
        span(node, "StartInterval", plan.startInterval());
        if (plan.retries() != 0) {
            node.put("Retries", plan.retries());
        }
        return node;
    }

    private static void span(ObjectNode node, String key, Duration span) {
        if (!span.isZero()) {
            node.put(key, span.toNanos());
        }
    }
}
