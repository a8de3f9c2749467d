package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how Panal reads the messages of versions of restic, and of servers, that this host may not have.
class ResticWarningsTest {
    @ParameterizedTest(name = "restic {0}")
    @CsvSource(delimiter = '|', textBlock = """
            0.14         | could not load snapshot 0123abcd: load(<snapshot/0123abcd99>): invalid data returned
            0.16 to 0.19 | Ignoring "0123abcd99887766": failed to load snapshot 0123abcd: invalid data returned
            """)
    void anUnreadableSnapshotIsNoticedAlsoBeforeManyOtherLines(String version, String warning) throws Exception {
        try (ResticProcess restic = print(warning + "\nanother line".repeat(100))) {
            assertThat(restic.unreadableSnapshots()).as(version).containsExactly("0123abcd");
        }
    }

    @Test
    void aRepeatedRequestDoesNotSpoilALiveBackup() throws Exception {
        try (ResticProcess restic = print("""
                Save(<data/bab97b811c>) returned error, retrying after 791ms: client.PutObject: 503 Slow Down
                Save(<data/bab97b811c>) operation successful after 1 retries
                error: lstat _data/gone: no such file or directory
                """)) {
            assertThat(restic.hasOnlyVanishedFileErrors()).isTrue();
        }
        try (ResticProcess restic = print("error: read _data/file: input/output error")) {
            assertThat(restic.hasOnlyVanishedFileErrors()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DENIED | Fatal: unable to open config file: Stat: 401 Unauthorized
            FULL   | Save(<lock/0123abcd99>) returned error, retrying after 1s: client.PutObject: storage cap exceeded
            SILENT | ssh: connect to host h port 23: Connection refused;Fatal: unable to start the sftp session
            SILENT | Connection to h closed by remote host.;Fatal: unable to save snapshot: ssh command exited
            BUSY   | Connection closed by 192.0.2.1 port 23;Fatal: unable to start the sftp session
            """)
    void aFailureIsClassified(ResticFailure kind, String lines) {
        assertThat(ResticFailure.classify(lines.replace(';', '\n'))).isEqualTo(kind);
    }

    /// Returns an exited process that has written the text to stderr.
    private static ResticProcess print(String text) throws Exception {
        var process = new ResticProcess(List.of("sh", "-c", "printf %s \"$0\" >&2", text), Map.of(), Path.of("/"), 1);
        assertThat(process.await(Duration.ofMinutes(1))).isTrue();
        return process;
    }
}
