package io.panal.client.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.JsonObject;
import io.panal.client.view.ReleaseView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which of a stack's stored compose files belongs to the release that runs.
class StoredComposeFileTest {
    /// In a history, a letter stores a file, `+` is a release, `!` one that the swarm has rolled back, and a digit
    /// is a return to that release.
    @ParameterizedTest(name = "after {0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            a+b+      | b
            a+b+1     | a
            a+b!      | a
            a+b!c!    | a
            a+b+1+    | a
            a+b+1c    | c
            a+b+1c+   | c
            a+b+1c+3  | a
            a+b+12    | b
            a+b+1c!   | a
            a++b+2    | a
            +a+1      | none
            a+b       | b
            """)
    void theFileInEffectIsTheNewestThatNothingHasUndone(String history, String expected) {
        List<StoredComposeFile> files = new ArrayList<>();
        List<ReleaseView> releases = new ArrayList<>();
        for (int at = 0; at < history.length(); at++) {
            char event = history.charAt(at);
            String time = Instant.ofEpochSecond(at).toString();
            if (Character.isLetter(event)) {
                files.addFirst(new StoredComposeFile(files.size() + 1L, String.valueOf(event), "", time));
            } else {
                releases.addFirst(new ReleaseView(JsonObject.empty()
                        .put("Number", releases.size() + 1L)
                        .put("CreatedAt", time)
                        .put("Verdict", event == '!' ? "rolled back" : "succeeded")
                        .put("ReturnsTo", (long) Math.max(0, Character.digit(event, 10)))));
            }
        }

        assertThat(StoredComposeFile.findInEffect(files, releases)
                        .map(StoredComposeFile::text)
                        .orElse("none"))
                .isEqualTo(expected);
    }
}
