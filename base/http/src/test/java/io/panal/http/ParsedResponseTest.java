package io.panal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Verifies that [ParsedResponse] makes the already received chunks of an HTTP body available without blocking.
class ParsedResponseTest {
    @Test
    void chunksThatArrivedTogetherAreAvailableWithoutBlocking() throws IOException {
        String sent = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\none\r\n5\r\nthree\r\n";
        try (var response = new ParsedResponse(() -> Optional.of(sent.getBytes(StandardCharsets.US_ASCII)), "GET")) {
            response.skipNBytes(3);
            assertThat(response.available()).isEqualTo(5);

            response.skipNBytes(5);
            assertThat(response.available()).isZero();
        }
    }
}
