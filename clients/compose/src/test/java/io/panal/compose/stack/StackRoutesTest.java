package io.panal.compose.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the `x-ports` routes of a compose service become the label `io.panal.https`, or an error with a
/// line number.
class StackRoutesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            x-ports: ['a.test:80/https', 'c.test:81']                       | io.panal.https=a.test:80, c.test:81
            x-ports: [a.test:80], deploy: {labels: [io.panal.https=c.test:1]} | io.panal.https=c.test:1, a.test:80
            x-ports: ['8080:80']                                            | a: {com.docker.stack.image=x, com.docker.stack.namespace=s}
            x-ports: ['a.test:80/http']                                     | is not supported: write NAME:PORT/https
            x-ports: ['a b.test:80/https']                                  | is no host name
            x-ports: ['b.test:80/https']                                    | service a already has the route b.test
            labels: [io.panal.https=a.test:80]                              | it has no effect here: give it to a service
            deploy: {labels: [io.panal.https=a.test]}                       | is no route
            deploy: {labels: [io.panal.https: a.test:80]}                   | write `- NAME=VALUE`
            deploy: {labels: {io.panal.https: *.a.test:80}}                 | begins with `*` needs quotes
            """)
    void routesBecomeTheLabelOrAnErrorWithItsLine(String keys, String expected) {
        String yaml = "services: {a: {image: x, %s}, b: {image: x, x-ports: [b.test:80]}}".formatted(keys);

        String result = switch (new ProjectFolder(Path.of("nowhere"), Map.of("compose.yaml", yaml), Map.of())
                .plan("s", "compose.yaml")) {
            case Planning.Refused refused -> refused.problems().toString();
            case Planning.Planned planned ->
                "a: " + planned.plan().services().getFirst().labels();
        };

        assertThat(result).contains(expected);
    }
}
