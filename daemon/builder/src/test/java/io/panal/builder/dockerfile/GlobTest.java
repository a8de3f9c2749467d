package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.text.Glob;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the builder's glob patterns for paths and for replacements in variable values.
class GlobTest {
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            a*c        | abbc    | true
            a*c        | ab/c    | false
            a**c       | ab/c    | true
            **/c       | c       | true
            **/c       | a/b/c   | true
            **/c       | bc      | false
            a/**/c     | a/c     | true
            a/**/c     | a/b/b/c | true
            a/**       | a/b/c   | true
            ?          | /       | false
            ?          | 🐝      | true
            [a-c]      | b       | true
            [^a-c]     | b       | false
            a.c        | abc     | false
            """)
    void pathsMatchAsInGo(String pattern, String path, boolean fits) throws BuildException {
        assertThat(Globs.compilePath(pattern).matches(path)).isEqualTo(fits);
    }

    @Test
    void matchingEndsWhenTheBuildIsCancelled() throws BuildException {
        Glob text = Globs.compileText("a");
        Glob path = Globs.compilePath("a");
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> text.replace("b", "", true)).isInstanceOf(CancellationException.class);
            assertThatThrownBy(() -> text.trimMatch("b", true, true)).isInstanceOf(CancellationException.class);
            assertThatThrownBy(() -> path.matches("b")).isInstanceOf(CancellationException.class);
        } finally {
            boolean _ = Thread.interrupted();
        }
    }

    @Test
    void aBackslashEscapesTheNextCharacter() throws BuildException {
        assertThat(Globs.compilePath("\\*").matches("*")).isTrue();
        assertThat(Globs.compilePath("\\*").matches("a")).isFalse();
        assertThat(Globs.compilePath("[x\\]]").matches("]")).isTrue();
        assertThat(Globs.compileText("\\*").replace("a*", "X", true)).isEqualTo("aX");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[", "[a", "[]a]", "[a-]", "[-a]", "[a\\"})
    void anOpenBracketIsRefused(String pattern) {
        assertThatThrownBy(() -> Globs.compilePath(pattern)).hasMessage("syntax error in pattern: " + pattern);
    }

    @ParameterizedTest(name = "{0} in {1}")
    @CsvSource(delimiter = '|', textBlock = """
            a    | banana | bXnana | bXnXnX
            a*n  | banana | bXa    | bXa
            ?n   | banana | bXana  | bXXa
            x    | banana | banana | banana
            *    | banana | X      | X
            """)
    void firstOrAllMatchesInAValueAreReplaced(String pattern, String value, String first, String all)
            throws BuildException {
        Glob glob = Globs.compileText(pattern);

        assertThat(List.of(glob.replace(value, "X", false), glob.replace(value, "X", true)))
                .containsExactly(first, all);
    }

    /// Verifies that patterns with many stars match quickly. A regular expression would try every way to divide
    /// the characters among the stars.
    @Test
    @Timeout(20)
    void manyStarsCauseNoExponentialBacktracking() throws BuildException {
        String path = "a/".repeat(1000) + "a";
        String pattern = "**/*a*".repeat(30) + "b";
        String value = "a".repeat(100_000);

        assertThat(Globs.compilePath(pattern).matchesPathOrParent(path)).isFalse();
        assertThat(Globs.Exclusions.of(List.of(pattern)).excludes(path)).isFalse();
        assertThat(Globs.compileText("*a".repeat(30) + "b").replace(value, "", true))
                .isEqualTo(value);
        assertThat(Globs.compileText("*a".repeat(30) + "b").trimMatch(value, true, true))
                .isEqualTo(value);
    }

    @Test
    void aLongCharacterClassNeedsNoDeepStack() throws Exception {
        Glob glob = Glob.compileForPath("[" + "a".repeat(60_000) + "z]");

        assertThat(glob.matches("z")).isTrue();
        assertThat(glob.matches("b")).isFalse();
    }
}
