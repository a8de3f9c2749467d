package io.panal.client.migration;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Stops and starts the containers of compose projects in either engine, in the order of their `depends_on`.
///
/// @param timeout the limit of each wait
record ProjectContainerRunner(MigrationSwarms swarms, EngineClient engine, Duration timeout) {
    /// Groups containers so that each depends only on those of earlier groups.
    static List<List<PlainContainer>> orderByDependencies(List<PlainContainer> containers) {
        List<List<PlainContainer>> groups = new ArrayList<>();
        List<PlainContainer> waiting = new ArrayList<>(containers);
        while (!waiting.isEmpty()) {
            List<PlainContainer> ready = waiting.stream()
                    .filter(container -> waiting.stream().noneMatch(container::dependsOn))
                    .toList();
            // Containers from different versions of a file may form a cycle.
            groups.add(ready.isEmpty() ? List.copyOf(waiting) : ready);
            waiting.removeAll(groups.getLast());
        }
        return groups;
    }

    private String engineName() {
        return engine.isPanal() ? "Panal" : "Docker";
    }

    /// Stops the containers, and clears their restart policies so that a reboot does not start them.
    void stop(List<PlainContainer> containers) throws IOException {
        for (List<PlainContainer> group : orderByDependencies(containers).reversed()) {
            List<ParallelRequests.EngineCall<JsonObject>> stops = new ArrayList<>();
            for (PlainContainer container : group) {
                if (inspect(container).isRunning()) {
                    swarms.printLine("Stopping %s in %s".formatted(container.subject(), engineName()));
                }
                updateRestartPolicy(container, JsonObject.empty().put("Name", "no"));
                stops.add(
                        connection -> connection.post(RequestPath.of(Operation.CONTAINER_STOP, container.id()), null));
            }
            try (var requests = new ParallelRequests(engine, stops.size())) {
                requests.runAll(stops);
            }
        }
    }

    private void updateRestartPolicy(PlainContainer container, JsonObject policy) throws IOException {
        engine.post(
                RequestPath.of(Operation.CONTAINER_UPDATE, container.name()), Map.of("RestartPolicy", policy.map()));
    }

    /// Starts the containers that ran before the move, with their restart policies.
    ///
    /// @param originals Docker's containers before the move; this engine's have the same names
    void start(List<PlainContainer> originals) throws CommandFailure, IOException {
        for (List<PlainContainer> group : orderByDependencies(originals)) {
            for (PlainContainer container : group) {
                updateRestartPolicy(container, container.json().tree("HostConfig.RestartPolicy"));
                if (container.isRunning() && !inspect(container).isRunning()) {
                    awaitHealthy(
                            originals.stream().filter(container::needsHealthOf).toList(), Duration.ZERO);
                    swarms.printLine("Starting %s in %s".formatted(container.subject(), engineName()));
                    engine.post(RequestPath.of(Operation.CONTAINER_START, container.name()), null);
                }
            }
        }
    }

    /// Waits until the containers that were healthy before the move have been healthy for a period.
    void awaitHealthy(List<PlainContainer> originals, Duration period) throws CommandFailure, IOException {
        Duration began = swarms.session().monotonicTime();
        Duration healthySince = began;
        while (true) {
            Optional<PlainContainer> unhealthy = findUnhealthy(originals);
            if (unhealthy.isPresent()) {
                PlainContainer container = unhealthy.get();
                healthySince = swarms.session().monotonicTime();
                if (!container.isRunning() || swarms.hasPassed(began, timeout)) {
                    throw new IOException("%s %s in %s: see `docker %slogs %s`"
                            .formatted(
                                    container.subject(),
                                    container.isRunning() ? "is not healthy" : "has exited",
                                    engineName(),
                                    engine.isPanal() ? "-H unix://" + ServicePlan.PANAL_SOCKET + " " : "",
                                    container.name()));
                }
            } else if (swarms.hasPassed(healthySince, period)) {
                return;
            }
            swarms.pause();
        }
    }

    private Optional<PlainContainer> findUnhealthy(List<PlainContainer> originals) throws IOException {
        for (PlainContainer original : originals) {
            PlainContainer current = inspect(original);
            boolean hasFailed =
                    original.isHealthy() ? !current.isHealthy() : isStarting(original) && !current.isRunning();
            if (hasFailed) {
                return Optional.of(current);
            }
        }
        return Optional.empty();
    }

    private static boolean isStarting(PlainContainer container) {
        return container.isRunning()
                && container.json().text("State.Health.Status").equals("starting");
    }

    private PlainContainer inspect(PlainContainer container) throws IOException {
        return new PlainContainer(engine.get(Operation.CONTAINER_INSPECT, container.name()));
    }
}
