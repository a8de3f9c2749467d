package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which proxy variables a build's commands get without an `ARG`.
class BuildVariablesTest {
    @ParameterizedTest(name = "{0} with {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            BUILDKIT | OTHER      | HTTP_PROXY=proxy http_proxy=proxy
            BUILDKIT | HTTP_PROXY | HTTP_PROXY=proxy http_proxy=proxy
            CLASSIC  | OTHER      | HTTP_PROXY=proxy
            CLASSIC  | HTTP_PROXY | ''
            """)
    void onlyProxiesPassUndeclared(BuildHistory builder, String imageVariable, String expected) {
        var variables = new BuildVariables(Map.of("HTTP_PROXY", "proxy", "PASSWORD", "secret"), Map.of(), builder);
        Map<String, String> environment = Map.of(imageVariable, "image");

        assertThat(String.join(" ", variables.proxies(environment))).isEqualTo(expected);
        assertThat(variables.variables(environment)).isEqualTo(environment);
    }
}
