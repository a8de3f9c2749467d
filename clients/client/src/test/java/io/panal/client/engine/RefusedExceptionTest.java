package io.panal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedExceptionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            port '80' is already in use by service 'web' (x1) as an ingress port                   | web
            port '80' is already in use by service 'web' (x1) as a host-published port             | web
            routes need the ports 80 and 443, and service 'web' publishes 443: remove that port first | web
            route a.test/api is already in use by service 'api'                                    | api
            network n1 is in use by service x1                                                     |
            """)
    void aConflictNamesTheServiceThatHasThePortOrRoute(String sentence, @Nullable String holder) {
        var refused = new RefusedException(400, "rpc error: code = InvalidArgument desc = " + sentence);

        assertThat(refused.portHolder()).isEqualTo(Optional.ofNullable(holder));
    }
}
