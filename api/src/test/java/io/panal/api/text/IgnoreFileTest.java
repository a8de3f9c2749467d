package io.panal.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the lines of a `.dockerignore` file are parsed into patterns.
class IgnoreFileTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            node_modules        | node_modules
            /build/             | build
            ' ./a//b/../c '     | a/c
            !docs/*.md          | !docs/*.md
            '! /docs'           | !docs
            **/*.class          | **/*.class
            ../up               | ../up
            /../up              | up
            .                   | .
            """)
    void aPatternIsNormalizedLikeAPath(String line, String pattern) {
        assertThat(IgnoreFile.patterns(line)).containsExactly(pattern);
    }

    @ParameterizedTest
    @CsvSource({"'# a comment'", "'   '", "''"})
    void linesWithoutAPatternAreIgnored(String line) {
        assertThat(IgnoreFile.patterns("\ufeff" + line + "\nkept\n")).containsExactly("kept");
    }
}
