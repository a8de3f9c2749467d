package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.reason.OutputLine;
import io.panal.api.reason.Reason;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that the page can say each line of a deployment in its user's language.
class DeploymentKindsTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            web: {image: "web:2", deploy: {replicas: 2}}                           | Stack shop runs
            db: {image: db}                                                        | Removing service shop_web
            web: {image: web, volumes: ["data:/d"]}                                | Updating service shop_web
            web: {image: missing}                                                  | could not be accessed
            web: {image: web, deploy: {mode: global}}                              | cannot change from
            web: {image: web, pid: host}                                           | To allow it
            web: {image: web, networks: [outside]}                                 | does not exist
            job: {image: crash, deploy: {mode: replicated-job}}                    | non-zero exit
            web: {image: crash}                                                    | previous version
            db: {image: crash}, app: {image: web, depends_on: [db]}                | waits for service
            db: {image: db, deploy: {placement: {constraints: [node.labels.a==b]}}} | does not meet
            """)
    void eachLineOfADeploymentHasAKind(String services, String expected) {
        swarm.images().configure("missing", new ImageBehaviour.Script.PullFails("not found"));
        swarm.images().configure("crash", new ImageBehaviour.Script.Exits(7, Duration.ofSeconds(1)));
        client.deploy("services: {web: {image: web}}");
        String others = services.contains("outside") ? "networks: {outside: {external: true}}" : "volumes: {data: {}}";

        client.deploy("services: {%s}\n%s".formatted(services, others), "--prune", "--timeout", "40s");

        String output = client.takeOutput();
        List<OutputLine> lines = OutputLine.recoverMessages(output);
        assertThat(output).contains(expected);
        assertThat(lines.stream().map(OutputLine::reason).flatMap(DeploymentKindsTest::findQuotations))
                .as(output)
                // The simulated registry and daemon give these responses.
                .isSubsetOf("not found", "page not found");
    }

    private static Stream<String> findQuotations(Reason reason) {
        return reason.isQuotation()
                ? Stream.of(reason.text())
                : reason.values().stream().flatMap(DeploymentKindsTest::findQuotations);
    }
}
