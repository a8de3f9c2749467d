package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.simulator.ImageBehaviour.Script;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A stack with a migration, an API and a routed web service, whose releases can fail in many ways.
final class ReleasedShop {
    private static final String FILE = """
            services:
              migrate: {image: '%s', restart: "no", environment: {V: "%d"}}
              api: {image: '%s', environment: {V: "%2$d"}}
              web:
                image: '%s'
                environment: {V: "%2$d"}
                depends_on: {migrate: {condition: service_completed_successfully}, api: {condition: service_healthy}}
                %s
                deploy:
                  labels: {io.panal.https: 'shop.test:80'}
                  %s
                  %s
            """;

    /// What is wrong with a release.
    enum Fault {
        NONE,
        MIGRATION_FAILS,
        DEPENDENCY_IS_UNHEALTHY,
        IMAGE_IS_MISSING,
        EXITS_AT_ONCE,
        EXITS_AFTER_THE_MONITOR,
        IS_UNHEALTHY,
        RESPONDS_WITH_500,
        LACKS_A_BIND_SOURCE,
        FITS_NO_NODE
    }

    private final SimulatedSwarm swarm;
    private final StackClient client;
    /// The lines of `deploy` that all releases have.
    private final String settings;

    ReleasedShop(SimulatedSwarm swarm, StackClient client, String settings) {
        this.swarm = swarm;
        this.client = client;
        this.settings = settings;
        swarm.images().configure("migration", new Script.Exits(0, Duration.ofSeconds(1)));
        swarm.images().configure("bad-migration", new Script.Exits(1, Duration.ofSeconds(1)));
        swarm.images().configure("bad-missing", new Script.PullFails("not found"));
        swarm.images().configure("bad-exit", new Script.Exits(1, Duration.ofSeconds(1)));
        swarm.images().configure("bad-late", new Script.Exits(1, Duration.ofSeconds(12)));
        swarm.images().configure("bad-500", new Script.ServerErrors());
        swarm.images()
                .configure("bad-health", new Script.HealthCheck(Optional.empty(), Optional.of(Duration.ofSeconds(6))));
        swarm.machines().forEach(machine -> machine.removePath("/missing"));
    }

    /// Deploys a version, and returns the exit status.
    int deploy(int version, Fault fault, String... options) {
        String image = switch (fault) {
            case NONE, MIGRATION_FAILS, DEPENDENCY_IS_UNHEALTHY, LACKS_A_BIND_SOURCE, FITS_NO_NODE -> "web";
            case IMAGE_IS_MISSING -> "bad-missing";
            case EXITS_AT_ONCE -> "bad-exit";
            case EXITS_AFTER_THE_MONITOR -> "bad-late";
            case IS_UNHEALTHY -> "bad-health";
            case RESPONDS_WITH_500 -> "bad-500";
        };
        return client.deploy(
                FILE.formatted(
                        fault == Fault.MIGRATION_FAILS ? "bad-migration" : "migration",
                        version,
                        fault == Fault.DEPENDENCY_IS_UNHEALTHY ? "bad-health" : "api",
                        image + ":" + version,
                        fault == Fault.LACKS_A_BIND_SOURCE ? "volumes: ['/missing:/data:ro']" : "",
                        settings,
                        fault == Fault.FITS_NO_NODE ? "resources: {reservations: {memory: 9000g}}" : ""),
                options);
    }

    /// Deploys a version, asserts the exit status, and returns the output.
    String expect(int status, int version, Fault fault, String... options) {
        client.takeOutput();
        int actual = deploy(version, fault, options);
        String output = client.takeOutput();
        assertThat(actual).as(output).isEqualTo(status);
        return output;
    }

    Service service(String name) {
        return swarm.view().serviceNamed("shop_" + name).orElseThrow();
    }

    /// Returns the tasks of a service that serve, and whose containers run.
    List<Task> serving(String name) {
        return swarm.view().tasksOf(service(name).id()).stream()
                .filter(task -> task.isDesired() && task.status().state() == TaskState.RUNNING)
                .filter(task -> swarm.runningTasks().contains(task.id()))
                .toList();
    }

    /// Returns the image of each serving task, without the digest.
    List<String> images(String name) {
        return serving(name).stream()
                .map(task -> swarm.view().revisionOf(task).imageName().replaceFirst("@.*", ""))
                .toList();
    }
}
