package io.panal.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.host.BuildParameters;
import io.panal.api.host.ImageParameters;
import io.panal.api.host.PlatformSpec;
import io.panal.api.request.Parameters;
import io.panal.api.request.Query;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the query parameters of the Engine API are parsed into records.
class ParametersTest {
    private static final int NEWEST_API_MINOR = 52;
    private static final String ENCODED_ARM64_PLATFORM = "%7B%22os%22:%22linux%22,%22architecture%22:%22arm64%22%7D";

    private static <T extends Record> T read(String query, Class<T> type, int minor) {
        return Parameters.read(Query.parse(query), type, minor);
    }

    @Test
    void eachParameterIsParsedByItsType() {
        BuildParameters.Order order = read(
                "t=a&t=b&q=1&nocache=0&memory=64&buildargs=%7B%22A%22:%22b%22,%22C%22:null%7D&cachefrom=%5B%22x%22%5D&bogus=1",
                BuildParameters.Order.class, NEWEST_API_MINOR);

        assertThat(order.result().tags()).containsExactly("a", "b");
        assertThat(order.result().quiet()).isTrue();
        assertThat(order.source().nocache()).isFalse();
        assertThat(order.source().buildargs()).isEqualTo(Map.of("A", Optional.of("b"), "C", Optional.empty()));
        assertThat(order.source().cachefrom()).containsExactly("x");
        assertThat(order.commands().room().memory()).isEqualTo(64);
    }

    @Test
    void aRepeatedNameCountsEachTimeForAListAndOnceOtherwise() {
        BuildParameters.Order order = read(
                "extrahosts=a:192.0.2.1&extrahosts=b:192.0.2.2&t=&t=app&target=first&target=second",
                BuildParameters.Order.class,
                NEWEST_API_MINOR);

        assertThat(order.commands().extrahosts()).containsExactly("a:192.0.2.1", "b:192.0.2.2");
        assertThat(order.result().tags()).containsExactly("app");
        assertThat(order.source().target()).isEqualTo("first");
    }

    /// Verifies that an invalid query parameter is rejected with the same message as in Docker 28.5.
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            shmsize=x           | strconv.ParseInt: parsing "x": invalid syntax
            ulimits=x           | error reading ulimit settings: invalid character 'x' looking for beginning of value
            buildargs=x         | error reading build args: invalid character 'x' looking for beginning of value
            buildargs=%5B1%5D   | error reading build args: json: cannot unmarshal array into Go value of type map[string]string
            labels=%7B%22a%22:1%7D | error reading labels: json: cannot unmarshal number into Go value of type string
            cachefrom=x         | error reading cache-from: invalid character 'x' looking for beginning of value
            """)
    void anInvalidValueIsRejectedWithDockersMessage(String query, String refusal) {
        assertThatThrownBy(() -> read(query, BuildParameters.Order.class, NEWEST_API_MINOR))
                .hasMessage(refusal);
    }

    @ParameterizedTest(name = "1.{0}: {1}")
    @CsvSource({"47, false", "48, true", "52, true"})
    void aParameterOfANewerApiVersionIsIgnored(int minor, boolean isAccepted) {
        var parameters = read("platform=" + ENCODED_ARM64_PLATFORM, ImageParameters.History.class, minor);

        assertThat(parameters.platform())
                .isEqualTo(isAccepted ? Optional.of(new PlatformSpec("linux", "arm64", "")) : Optional.empty());
    }
}
