package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the on-disk storage of playground sessions.
class SessionStoreTest {
    @TempDir
    Path directory;

    private SessionStore sessions;
    private SessionRecord first;

    @BeforeEach
    void setUp() throws IOException {
        sessions = new SessionStore(directory);
        first = sessions.add("first", Optional.empty(), Instant.EPOCH, Instant.MAX);
    }

    @Test
    void anUnreadableRecordDoesNotAffectOtherSessions() throws IOException {
        SessionRecord broken = sessions.add("broken", Optional.empty(), Instant.EPOCH, Instant.MAX);
        Files.writeString(sessions.folder(broken.number()).resolve("session.json"), "{");

        assertThat(sessions.all()).containsExactly(first);
        assertThat(sessions.add("next", Optional.empty(), Instant.EPOCH, Instant.MAX)
                        .number())
                .isNotEqualTo(broken.number());
    }

    @Test
    void aRecordOfTheFirstReleaseIsRead() throws IOException {
        Files.writeString(sessions.folder(first.number()).resolve("session.json"), """
                {"key":"k","number":1,"name":"old","createdAt":"2026-12-26T10:00:00Z","endsAt":"2026-12-26T14:00:00Z",
                 "faults":{},"lesson":{"name":"lab","step":1,"passed":[0],"begun":[0,1]},"invited":true}
                """);

        SessionRecord old = sessions.all().getFirst();

        assertThat(old.student()).isEmpty();
        assertThat(old.lesson().orElseThrow().passed()).containsExactly(0);
        assertThat(old.lesson().orElseThrow().check()).isEmpty();
    }

    @Test
    void aRemovedSessionCannotBeSavedAgain() throws IOException {
        sessions.remove(first);

        assertThatThrownBy(() -> sessions.save(first)).isInstanceOf(HttpRefusal.class);
        assertThat(sessions.all()).isEmpty();
    }

    @Test
    void aSessionWithMachinesCannotBeRemoved() throws IOException {
        Path machine = sessions.folder(first.number()).resolve("host/machines/a");
        Files.createDirectories(machine);

        assertThatThrownBy(() -> sessions.remove(first)).isInstanceOf(IOException.class);
        assertThat(sessions.all()).containsExactly(first);
    }

    @Test
    void theNumberOfAPartiallyRemovedSessionIsReused() throws IOException {
        Files.delete(sessions.folder(first.number()).resolve("session.json"));

        assertThat(sessions.add("next", Optional.empty(), Instant.EPOCH, Instant.MAX)
                        .number())
                .isEqualTo(first.number());
    }
}
