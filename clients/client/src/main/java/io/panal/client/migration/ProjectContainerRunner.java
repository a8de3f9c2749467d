package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Stops and starts the containers of compose projects in Docker or Panal, respecting `depends_on`.
///
/// @param timeout the timeout of each wait for healthy containers
record ProjectContainerRunner(MigrationSwarms swarms, EngineClient engine, Duration timeout) {
    /// Sorts containers into groups in start order, so that each container depends only on earlier groups.
    /// Containers blocked by a dependency cycle form the last group.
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

    /// Returns `Panal` or `Docker`, for messages.
    private String engineName() {
        return engine.isPanal() ? "Panal" : "Docker";
    }

    /// Stops the containers in reverse dependency order, and clears the restart policies so that a reboot starts
    /// none of the containers.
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

    /// Restores the original restart policies, and starts the containers that ran before the migration, in
    /// dependency order.
    ///
    /// @param originals Docker's containers as before the migration; the containers in this engine have the same
    ///     names
    void start(List<PlainContainer> originals) throws CommandFailure, IOException {
        for (List<PlainContainer> group : orderByDependencies(originals)) {
            for (PlainContainer container : group) {
                updateRestartPolicy(container, container.json().hostConfig().restartPolicy());
                if (container.isRunning() && !inspect(container).isRunning()) {
                    awaitHealthy(
                            originals.stream().filter(container::needsHealthOf).toList(), Duration.ZERO);
                    swarms.printLine("Starting %s in %s".formatted(container.subject(), engineName()));
                    engine.post(RequestPath.of(Operation.CONTAINER_START, container.name()), null);
                }
            }
        }
    }

    /// Waits until all containers that were healthy before the migration have been continuously healthy for
    /// `period`.
    ///
    /// @throws IOException if a container has exited, or is unhealthy after the timeout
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

    /// Returns the first container whose state is worse than before the migration: previously healthy and now not,
    /// or previously starting and now stopped.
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

    /// Returns whether the container is running with the health status `starting`.
    private static boolean isStarting(PlainContainer container) {
        return container.isRunning() && container.json().state().healthStatus().equals("starting");
    }

    /// Fetches the current state of the container with the same name from this runner's daemon.
    private PlainContainer inspect(PlainContainer container) throws IOException {
        return new PlainContainer(new ContainerView(engine.get(Operation.CONTAINER_INSPECT, container.name())));
    }
}
