package io.panal.images.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Verifies the parsing of a registry's `WWW-Authenticate` header.
class LoginChallengeTest {
    @Test
    void aLongValueIsRead() {
        String scope = "a".repeat(8000);

        assertThat(LoginChallenge.parse(List.of("Bearer realm=\"x\\\"y\",scope=\"%s\"".formatted(scope))))
                .containsExactly(new LoginChallenge("bearer", Map.of("realm", "x\"y", "scope", scope)));
    }
}
