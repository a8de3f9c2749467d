package io.panal.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies when a node concludes from the responses of neighbouring nodes that a network partition has isolated
/// the node.
class IsolationRuleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HAS_LEADER SILENT   | false | true
            SILENT SILENT       | true  | true
            SILENT SILENT       | false | false
            SILENT              | true  | false
            SILENT SILENT ALIVE | true  | false
            ALIVE ALIVE         | true  | false
            """)
    void losingOnlyTheLeaderDoesNotCountAsIsolation(String neighbours, boolean hasGuards, boolean isCutOff) {
        var responses = Stream.of(neighbours.split(" "))
                .map(PartitionCheck.Neighbour::valueOf)
                .toList();
        assertThat(PartitionCheck.isCutOff(responses, hasGuards)).isEqualTo(isCutOff);
    }
}
