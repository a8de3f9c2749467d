package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which settings of a backup repository are accepted. A semicolon stands for a line's end.
class RepositoryTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            RESTIC_PASSWORD=hush                                      | lacks RESTIC_REPOSITORY
            RESTIC_REPOSITORY=/b                                      | lacks RESTIC_PASSWORD
            RESTIC_REPOSITORY=/b;RESTIC_PASSWORD="hush"               | RESTIC_PASSWORD in the file is in quotes
            RESTIC_REPOSITORY=/b;RESTIC_PASSWORD_COMMAND=hush         | line 2 of the file is not KEY=VALUE with a known key
            RESTIC_REPOSITORY=backups;RESTIC_PASSWORD=hush            | is not supported
            RESTIC_REPOSITORY=s3:https://a:hush@h/b;RESTIC_PASSWORD=p | is not supported
            RESTIC_REPOSITORY=s3:https://h/b;RESTIC_PASSWORD=hush     | lacks AWS_ACCESS_KEY_ID
            RESTIC_REPOSITORY=sftp:u@h:b;RESTIC_PASSWORD=hush         | lacks SFTP_PRIVATE_KEY
            RESTIC_REPOSITORY=sftp:u@h:b;RESTIC_PASSWORD=p;SFTP_PRIVATE_KEY=hush | lacks the server's key
            """)
    void aRefusalNamesTheCauseButNoValue(String settings, String expected) {
        assertThatThrownBy(() -> Repository.of("the file", settings.replace(';', '\n')))
                .hasMessageContaining(expected)
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void aVolumesPasswordIsStrongWhateverTheLineEnds(String end) throws IOException {
        var shared = Repository.of(
                "the file", String.join(end, "# mine", "RESTIC_REPOSITORY=/b", "", "RESTIC_PASSWORD=hush", ""));

        assertThat(shared.isDirectory()).isTrue();
        assertThat(shared.hasWeakPassword()).isTrue();
        assertThat(shared.derive("volumes/db").hasWeakPassword()).isFalse();
    }
}
