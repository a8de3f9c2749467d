package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that the web page has a message for each setup step of a playground session.
class SessionStepTest {
    @ParameterizedTest
    @EnumSource
    void thePageHasAMessageForEachStep(SessionStep.Kind kind) {
        SessionStep step = kind.of("worker1", "nginx");

        assertThat(step.text()).doesNotContain("%");
        assertThat(Path.of("page", "src", "session", "words.js"))
                .content()
                .contains("'session.step.%s'".formatted(step.kind()));
    }
}
