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

    /// `Health` of an entry of `GET /containers/json`.
    static ObjectNode summary(Container container) {
        return JsonBodies.object()
                .put(
                        "Status",
                        container.health().map(health -> health.status().apiName()).orElse("none"))
                .put(
                        "FailingStreak",
                        container.health().map(Health::failingStreak).orElse(0));
    }

    /// `State.Health`.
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

    /// `Config.Healthcheck`.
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
