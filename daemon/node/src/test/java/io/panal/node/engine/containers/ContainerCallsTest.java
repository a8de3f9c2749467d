package io.panal.node.engine.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the parsing of the `limit` parameter of the container list.
class ContainerCallsTest {
    @Test
    void aLimitRestrictsTheNumberOfContainers() throws Exception {
        assertThat(ContainerCalls.parseLimit("3")).isEqualTo(3);
        assertThat(ContainerCalls.parseLimit("")).isZero();
        assertThat(ContainerCalls.parseLimit("-1")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"many", "1.5", "1 2"})
    void aLimitThatIsNoNumberIsRefusedWithDockersMessage(String limit) {
        assertThatThrownBy(() -> ContainerCalls.parseLimit(limit))
                .hasMessage("strconv.Atoi: parsing \"%s\": invalid syntax".formatted(limit));
    }
}
