package io.panal.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.host.CreateContainer;
import io.panal.api.host.HostConfig;
import io.panal.core.engine.HostRequests;
import org.junit.jupiter.api.Test;

/// Tests which options of a container create request are rejected, and which cause only a warning.
class UnsupportedCombinationsTest {
    private static CreateContainer body(String text) {
        return HostRequests.readContainerCreate(text.replace('\'', '"'), 47).body();
    }

    @Test
    void anUnknownStopSignalIsRefused() {
        assertThatThrownBy(() -> UnsupportedCombinations.validate(body("{'StopSignal':'FOO'}")))
                .hasMessageContaining("invalid signal: FOO");
    }

    @Test
    void aContainerCanBeRecreatedFromTheOutputOfInspect() throws Exception {
        String again = """
                {'MacAddress':'02:42:ac:11:00:02','HostConfig':{},
                'NetworkingConfig':{'EndpointsConfig':{'bridge':{'MacAddress':'02:42:ac:11:00:02'}}}}""";

        assertThatCode(() -> UnsupportedCombinations.validate(body(again))).doesNotThrowAnyException();
        assertThatThrownBy(() -> UnsupportedCombinations.validate(body("{'MacAddress':'01:00:00:00:00:07'}")))
                .hasMessageContaining("invalid MAC address 01:00:00:00:00:07");
    }

    @Test
    void portsInTheHostsNetworkAreOmittedWithAWarning() {
        HostConfig host = body("{'HostConfig':{'NetworkMode':'host','PortBindings':{'80/tcp':[]}}}")
                .hostConfig();

        assertThat(UnsupportedCombinations.warnings(host))
                .containsExactly("Published ports are discarded when using host network mode");
    }
}
