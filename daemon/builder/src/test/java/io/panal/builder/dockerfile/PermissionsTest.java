package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `COPY --chmod` against the results of chmod(1).
class PermissionsTest {
    @ParameterizedTest(name = "{0} on {1}, directory {2}: {3}")
    @CsvSource(delimiter = '|', textBlock = """
            ''          | 640  | false | 640
            0755        | 600  | false | 755
            +x          | 644  | false | 755
            u=rwX,go=rX | 600  | false | 644
            u=rwX,go=rX | 700  | false | 755
            u=rwX,go=rX | 600  | true  | 755
            go-w        | 666  | false | 644
            g+s,o+t     | 755  | true  | 3755
            a=          | 4755 | false | 0
            """)
    void aModeChangesAsWithChmod(String requested, String before, boolean isDirectory, String expected)
            throws Exception {
        assertThat(Permissions.of(requested).mode(Integer.parseInt(before, 8), isDirectory))
                .isEqualTo(Integer.parseInt(expected, 8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"888", "17777", "rwx", "u+x,", "u+q"})
    void anInvalidModeIsRefused(String requested) {
        assertThatThrownBy(() -> Permissions.of(requested)).hasMessageContaining("invalid chmod parameter");
    }
}
