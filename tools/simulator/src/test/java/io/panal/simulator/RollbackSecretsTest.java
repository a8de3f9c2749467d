package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that `stack rollback` says what it changes, and undoes no rotation of a secret unless it is asked to.
class RollbackSecretsTest {
    private static final String FILE = """
            services:
              web: {image: 'web:%d', secrets: [key], environment: {PASSWORD: 'plain%1$d'}}
              %s
            secrets: {key: {environment: KEY}}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 0);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    private void deploy(int version, String key, String otherService) {
        client.environment().put("KEY", key);
        assertThat(client.deploy(FILE.formatted(version, otherService), "--prune"))
                .as(client.takeOutput())
                .isZero();
    }

    private List<String> secretsOf(String service) {
        return swarm.view().serviceNamed(service).orElseThrow().spec().taskTemplate().containerSpec().stream()
                .flatMap(container -> container.secrets().stream())
                .map(reference -> swarm.view().secrets().require(new Id<Secret>(reference.secretId())))
                .map(secret ->
                        new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void aRollbackKeepsTheRotatedSecretAlsoForAServiceThatReturns() {
        deploy(1, "leaked", "worker: {image: worker, secrets: [key]}");
        deploy(2, "fresh", "");

        String output = client.expect(0, "stack rollback shop");

        assertThat(output).contains("stays", "--with-secrets", "+ image: web:1");
        assertThat(secretsOf("shop_web")).containsExactly("fresh");
        assertThat(secretsOf("shop_worker")).containsExactly("fresh");
    }

    @Test
    void anOptionRestoresTheSecret() {
        deploy(1, "first", "");
        deploy(2, "wrong", "");

        assertThat(client.expect(0, "stack rollback --with-secrets shop")).doesNotContain("stays");

        assertThat(secretsOf("shop_web")).containsExactly("first");
    }

    @Test
    void aRollbackListsTheScalingThatItUndoesAndHidesVariables() {
        deploy(1, "key", "");
        deploy(2, "key", "");
        client.expect(0, "service scale shop_web=3");

        assertThat(client.expect(0, "stack rollback shop"))
                .contains("- deploy.replicas: 3")
                .doesNotContain("plain");
    }
}
