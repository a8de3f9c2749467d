package io.panal.client.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.view.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a service keeps the ports that the swarm has chosen for it.
class ChosenPortsTest {
    /// Each port is written as `PUBLISHED:TARGET/PROTOCOL`.
    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource(delimiter = '|', textBlock = """
            8080:80/tcp          | 8080:80/tcp               | 8080
            0:80/tcp             | 30000:80/tcp              | 30000
            0:80/tcp 8080:80/tcp | 8080:80/tcp 30000:80/tcp  | 30000 8080
            0:53/tcp 0:53/udp    | 30001:53/udp 30000:53/tcp | 30000 30001
            0:80/tcp 0:80/tcp    | 30000:80/tcp              | 30000 0
            """)
    void eachOpenEntryGetsItsOwnChosenPort(String requested, String assigned, String expected) {
        var service = ServiceView.none();
        service.make("Spec.EndpointSpec").put("Ports", toPorts(requested));
        service.make("Endpoint").put("Ports", toPorts(assigned));

        assertThat(ChosenPorts.specWithAssignedPorts(service).trees("EndpointSpec.Ports"))
                .map(port -> Long.toString(port.number("PublishedPort")))
                .containsExactly(expected.split(" "));
        assertThat(service.at("Spec.EndpointSpec.Ports")).isEqualTo(toPorts(requested));
    }

    private static List<Map<String, Object>> toPorts(String text) {
        return Stream.of(text.split(" "))
                .map(port -> port.split("[:/]"))
                .map(parts -> Map.<String, Object>of(
                        "PublishedPort",
                        Long.valueOf(parts[0]),
                        "TargetPort",
                        Long.valueOf(parts[1]),
                        "Protocol",
                        parts[2]))
                .toList();
    }
}
