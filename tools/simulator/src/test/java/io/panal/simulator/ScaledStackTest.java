package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Tests deploying a stack with an autoscaled service on a simulated swarm.
class ScaledStackTest {
    @Test
    void deployingZeroReplicasExplainsHowToStopAnAutoscaledService() {
        SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 1);
        var client = new StackClient(swarm, swarm.machines().getFirst());
        String file =
                "services: {web: {image: web, deploy: {replicas: %d, labels: [io.panal.scale.max=3, io.panal.scale.cpu=1]}}}";
        assertThat(client.deploy(file.formatted(1))).isZero();

        assertThat(client.deploy(file.formatted(0))).isZero();
        assertThat(client.takeOutput()).contains("does not stop it: `panal service scale shop_web=0`");

        client.expect(0, "service scale -d shop_web=0");
        assertThat(client.deploy(file.formatted(0))).isZero();
        assertThat(client.takeOutput()).doesNotContain("does not stop it");
    }

    @Test
    void aCpuTargetThatNoTaskCanReachIsRefusedWithOneThatWorks() {
        SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 1);
        var client = new StackClient(swarm, swarm.machines().getFirst());
        String file =
                "services: {web: {image: web, deploy: {resources: {limits: {cpus: '0.25'}}, labels: [io.panal.scale.max=3, io.panal.scale.cpu=%s]}}}";

        assertThat(client.deploy(file.formatted("0.7"))).isOne();
        assertThat(client.takeOutput()).contains("would never scale up", "set it to 0.175");
        assertThat(client.deploy(file.formatted("0.175"))).isZero();
    }
}
