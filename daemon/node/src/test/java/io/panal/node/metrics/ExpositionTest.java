package io.panal.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.panal.kernel.time.Histogram;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Verifies that metrics are written in the Prometheus text format, and only with the declared labels.
class ExpositionTest {
    @Test
    void metricsHavePrometheusFormat() {
        var out = new Exposition();
        var times = new Histogram();
        times.observe(Duration.ofMillis(20));
        times.observe(Duration.ofMillis(300));
        times.observe(Duration.ofSeconds(20));

        out.value(Metric.ENGINE_DAEMON_ENGINE_MEMORY_BYTES, 2.5e9);
        out.value(Metric.ENGINE_DAEMON_HEALTH_CHECKS_TOTAL, 7);
        out.family(Metric.SWARM_NODE_INFO).sample(Map.of("swarm_id", "a \"b\" \\ c", "node_id", "n"), 1);
        out.family(Metric.ENGINE_DAEMON_CONTAINER_ACTIONS_SECONDS).histogram(Map.of("action", "start"), times);

        assertThat(out.text()).isEqualTo("""
                # HELP engine_daemon_engine_memory_bytes Memory of the host
                # TYPE engine_daemon_engine_memory_bytes gauge
                engine_daemon_engine_memory_bytes 2500000000
                # HELP engine_daemon_health_checks_total Health checks that were made
                # TYPE engine_daemon_health_checks_total counter
                engine_daemon_health_checks_total 7
                # HELP swarm_node_info This node in its swarm; always 1
                # TYPE swarm_node_info gauge
                swarm_node_info{node_id="n",swarm_id="a \\"b\\" \\\\ c"} 1
                # HELP engine_daemon_container_actions_seconds How long it took to create, start, commit, compare and remove containers
                # TYPE engine_daemon_container_actions_seconds histogram
                engine_daemon_container_actions_seconds_bucket{action="start",le="0.005"} 0
                engine_daemon_container_actions_seconds_bucket{action="start",le="0.01"} 0
                engine_daemon_container_actions_seconds_bucket{action="start",le="0.025"} 1
                engine_daemon_container_actions_seconds_bucket{action="start",le="0.05"} 1
                engine_daemon_container_actions_seconds_bucket{action="start",le="0.1"} 1
                engine_daemon_container_actions_seconds_bucket{action="start",le="0.25"} 1
                engine_daemon_container_actions_seconds_bucket{action="start",le="0.5"} 2
                engine_daemon_container_actions_seconds_bucket{action="start",le="1"} 2
                engine_daemon_container_actions_seconds_bucket{action="start",le="2.5"} 2
                engine_daemon_container_actions_seconds_bucket{action="start",le="5"} 2
                engine_daemon_container_actions_seconds_bucket{action="start",le="10"} 2
                engine_daemon_container_actions_seconds_bucket{action="start",le="+Inf"} 3
                engine_daemon_container_actions_seconds_sum{action="start"} 20.32
                engine_daemon_container_actions_seconds_count{action="start"} 3
                """);
    }

    @Test
    void aSampleWithUndeclaredLabelsIsRejected() {
        Exposition.Family nodes = new Exposition().family(Metric.SWARM_MANAGER_NODES);

        assertThatIllegalStateException().isThrownBy(() -> nodes.sample(Map.of("role", "worker"), 1));
    }
}
