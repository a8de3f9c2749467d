package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.node.configuration.Key;
import io.panal.node.configuration.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that `docs/reference/daemon.md` matches how the daemon treats each key of `daemon.json`.
class DaemonPageTest {
    private static final String BEGIN = "| key | flag | what becomes of it |";

    @Test
    void thePageHasEveryKey() throws IOException {
        Path page = Sources.ROOT.resolve("docs/reference/daemon.md");
        Path made = Sources.ROOT.resolve("tools/tidy/target/daemon-keys.md");
        List<String> expected = Keys.ALL.stream().map(DaemonPageTest::row).toList();
        Files.write(made, expected);

        List<String> lines = Sources.lines(page);
        int begin = lines.indexOf(BEGIN) + 2;
        assertThat(lines.subList(begin, Math.min(lines.size(), begin + expected.size())))
                .as("the table in docs/reference/daemon.md; its rows are in %s", made)
                .isEqualTo(expected);
    }

    private static String row(Key key) {
        String type = key.form().flagType();
        return "| `%s` | `--%s%s` | %s |"
                .formatted(key.name(), key.flag(), type.isEmpty() ? "" : " " + type, describeTreatment(key));
    }

    private static String describeTreatment(Key key) {
        return switch (key.treatment()) {
            case HONOURED -> key.about();
            case RELOADED -> key.about() + "; **SIGHUP reads it again**";
            case IGNORED -> "ignored: " + key.about();
            case REFUSED -> "refused%s: %s".formatted(describeToleratedValues(key), key.about());
        };
    }

    private static String describeToleratedValues(Key key) {
        return key.harmless().isEmpty() ? "" : " but for `%s`".formatted(String.join("`, `", key.harmless()));
    }
}
