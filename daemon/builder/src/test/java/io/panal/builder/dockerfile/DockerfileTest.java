package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests Dockerfile parsing, variable expansion, stage planning, lint checks and input limits.
class DockerfileTest {
    @Test
    void linesAreContinuedAndCommentsLeftOut() throws BuildException {
        List<Instruction> read = Dockerfile.parse("""
                # a comment
                FROM  busybox   AS one

                RUN echo a \\
                    # in between

                    && echo b
                copy --chown=1:2 --from=one a b /c/
                CMD ["x", "y z"]
                CMD [not json
                """);

        assertThat(read).extracting(Instruction::keyword).containsExactly("FROM", "RUN", "COPY", "CMD", "CMD");
        assertThat(read).extracting(Instruction::line).containsExactly(2, 4, 8, 9, 10);
        assertThat(read.get(1).rest()).isEqualTo("echo a     && echo b");
        assertThat(read.get(2).flags()).containsEntry("chown", List.of("1:2")).containsEntry("from", List.of("one"));
        assertThat(read.get(2).rest()).isEqualTo("a b /c/");
        assertThat(read.get(3).jsonArguments()).contains(List.of("x", "y z"));
        assertThat(read.get(4).jsonArguments()).isEmpty();
    }

    @Test
    void theEscapeCharacterCanBeChosen() throws BuildException {
        assertThat(Dockerfile.parse("# escape=`\nFROM a\nRUN dir c:\\ `\n  d\n")
                        .get(1)
                        .rest())
                .isEqualTo("dir c:\\   d");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            FETCH x                       | unknown instruction: FETCH
            RUNN x                        | unknown instruction: RUNN (did you mean RUN?)
            COPY --form=red a b           | unknown flag: --form (did you mean from?)
            COPY --link=x a b             | expecting boolean value for flag --link, not: x
            COPY --from a b               | missing a value on flag: --from
            COPY --from=a --from=b a b    | duplicate flag specified: --from
            RUN --mount=type=foo x        | unsupported mount type "foo"
            RUN --mount=type=cache,foo=1 x | unexpected key 'foo' in 'foo=1' (did you mean from?)
            RUN --network=moon x          | invalid network mode "moon"
            RUN --security=insecure x     | --security=insecure is not supported
            ENV                           | ENV requires at least one argument
            WORKDIR                       | WORKDIR requires exactly one argument
            COPY a                        | COPY requires at least two arguments, but only one was provided
            COPY a <<EOF                  | unterminated heredoc
            CMD --x                       | unknown flag: --x
            CMD [1]                       | arrays must be comprised of strings only
            ONBUILD FROM x                | FROM isn't allowed as an ONBUILD trigger
            SHELL x                       | SHELL requires the arguments to be in JSON form
            HEALTHCHECK x                 | Unknown type "X" in HEALTHCHECK (try CMD)
            # syntax=some/other:1         | syntax some/other:1 is not supported
            # escape=x                    | invalid escape token 'x' does not match
            """)
    void aSyntaxErrorIsReportedWithItsLine(String text, String reason) {
        assertThatThrownBy(() -> Dockerfile.parse(text))
                .hasMessageStartingWith("dockerfile parse error on line 1: ")
                .hasMessageContaining(reason);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a  b c                  | a,b,c
            "a b" c                 | a b,c
            'a $X' "$X"             | a $X,one
            $X-${X}y ${Y:-two}      | one-oney,two
            ${X:+three}${Y:+four}   | three
            \\$X a\\ b              | $X,a b
            ${Y:-${X}}              | one
            ${E-two}${E:-three}     | three
            ${P#*/} ${P##*/}        | b/c.tar.gz,c.tar.gz
            ${P%.*} ${P%%.*}        | a/b/c.tar,a/b/c
            ${P/a/z} ${P//[a]/z}    | z/b/c.tar.gz,a/b/c.tar.gz
            ${P//\\//-}             | a-b-c.tar.gz
            "a\\b\\"c"              | a\\b"c
            """)
    void wordsAreSplitAndVariablesFilledIn(String text, String words) throws BuildException {
        Map<String, String> variables = Map.of("X", "one", "E", "", "P", "a/b/c.tar.gz");

        assertThat(WordSplitter.split(text, variables, '\\', new TextBudget())).containsExactly(words.split(","));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            ${Y?must be given} | Y: must be given
            ${Y:?}             | Y: is not allowed to be unset
            ${E:?}             | E: is not allowed to be empty
            ${X                | syntax error: missing '}'
            ${}                | syntax error: bad substitution
            ${X^}              | unsupported modifier (^) in substitution
            "x                 | unexpected end of statement while looking for matching double-quote
            """)
    void aWrongVariableIsRefused(String text, String reason) {
        assertThatThrownBy(() -> WordSplitter.expand(text, Map.of("X", "one", "E", ""), '\\', new TextBudget()))
                .hasMessage(reason);
    }

    @Test
    void hereDocumentsBelongToTheirInstruction() throws BuildException {
        List<Instruction> read = Dockerfile.parse("""
                FROM busybox
                RUN <<EOF
                # no comment

                echo a \\
                EOF
                COPY <<-"ONE" <<TWO /to/
                \t$X
                \tONE
                $X
                TWO
                RUN echo "<<EOF"
                """);

        assertThat(read).extracting(Instruction::line).containsExactly(1, 2, 7, 12);
        assertThat(read.get(1).documents())
                .containsExactly(new Instruction.Document("EOF", true, "# no comment\n\necho a \\\n"));
        assertThat(read.get(2).documents())
                .containsExactly(
                        new Instruction.Document("ONE", false, "$X\n"), new Instruction.Document("TWO", true, "$X\n"));
    }

    private static BuildPlan plan(String text, String target) throws BuildException {
        var options =
                new Build.Options(Map.of("BASE", "given"), Map.of(), target, "", true, Set.of(), BuildHistory.BUILDKIT);
        return BuildPlan.of(Dockerfile.parse(text), options);
    }

    @Test
    void stagesThatAreNotNeededAreLeftOut() throws BuildException {
        String text = """
                ARG BASE=busybox
                ARG TAG=${BASE}-${TARGETARCH}
                FROM $BASE:$TAG AS one
                FROM one AS two
                FROM busybox AS three
                RUN --mount=from=one,target=/x ls
                FROM busybox
                COPY --from=two a /
                """;

        assertThat(plan(text, "").needed()).containsExactly(0, 1, 3);
        assertThat(plan(text, "Three").needed()).containsExactly(0, 2);
        assertThat(plan(text, "0").needed()).containsExactly(0);
        assertThat(plan(text, "").stages().getFirst().base())
                .isEqualTo("given:given-" + BuildPlatform.NATIVE.architecture());
        assertThatThrownBy(() -> plan(text, "four")).hasMessage("target stage \"four\" could not be found");
        assertThatThrownBy(() -> plan("FROM a\nCOPY --from=1 a /\n", "")).hasMessage("invalid stage index 1");
        assertThatThrownBy(() -> plan("RUN x\n", "")).hasMessage("no build stage in current context");
    }

    @ParameterizedTest(name = "{0} of {1} is {2}")
    @CsvSource({"755, 644, 755", "u=rwX, 644, 644", "a+X, 744, 755", "go-r, 644, 600", "u=rwx;g=rx;o=, 777, 750"})
    void modesAreChangedAsByChmod(String expected, String before, String after) throws BuildException {
        int mode = Permissions.of(expected.replace(';', ',')).mode(Integer.parseInt(before, 8), false);

        assertThat(Integer.toOctalString(mode)).isEqualTo(after);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            *.txt          | a.txt    | true
            *.txt          | d/a.txt  | false
            **/*.txt       | a.txt    | true
            **/*.txt       | d/e/a.txt | true
            d              | d/e/a    | true
            d !d/e         | d/e/a    | false
            d !d/e         | d/f      | true
            [a-c]?         | b1       | true
            """)
    void exclusionPatternsExcludeFiles(String patterns, String path, boolean out) throws BuildException {
        assertThat(Globs.Exclusions.of(List.of(patterns.split(" "))).excludes(path))
                .isEqualTo(out);
    }

    @Test
    void lintViolationsAreReported() throws BuildException {
        String text = """
                # check=skip=MaintainerDeprecated;error=true
                FROM busybox AS one
                MAINTAINER me
                run true \\

                  && false
                CMD true
                """;
        List<String> warnings = new ArrayList<>();
        Build.ProgressListener listener = new Build.ProgressListener() {
            @Override
            public Build.Step onStepStarted(Build.Heading heading) {
                throw new IllegalStateException("no step is made: " + heading);
            }

            @Override
            public void warn(String rule, String words, int line) {
                warnings.add(rule + " " + line);
            }
        };
        Dockerfile.ParseResult read = Dockerfile.read(text);

        assertThatThrownBy(() -> Checks.of(read, plan(text, "")).report(listener))
                .hasMessageStartingWith("lint violation found for rules: ConsistentInstructionCasing, JSONArgs");
        assertThat(warnings)
                .containsExactly("NoEmptyContinuation 4", "ConsistentInstructionCasing 4", "JSONArgsRecommended 7");
    }

    @Test
    void exponentialVariableExpansionIsRejected() {
        assertThatThrownBy(() -> {
                    String value = "a";
                    for (int i = 0; i < 40; i++) {
                        value = WordSplitter.expand("$A$A", Map.of("A", value), '\\', new TextBudget());
                    }
                })
                .hasMessageContaining("too long");
        assertThatThrownBy(() -> WordSplitter.expand(
                        "${A//a/%s}".formatted("b".repeat(5000)),
                        Map.of("A", "a".repeat(1_000_000)),
                        '\\',
                        new TextBudget()))
                .hasMessageContaining("too long");
    }

    @Test
    void theLimitForVariablesHoldsForAllLinesTogether() throws BuildException {
        String start = "ARG A=%s\nARG B=%s\n".formatted("a".repeat(1000), "$A".repeat(100));

        assertThat(plan(start + "ARG C=$B\n".repeat(30) + "FROM a", "")
                        .arguments()
                        .get("C"))
                .hasSize(100_000);
        assertThatThrownBy(() -> plan(start + "ARG C=$B\n".repeat(50) + "FROM a", ""))
                .hasMessageContaining("too long");
    }

    @Test
    void nestedTriggersAndLongPatternsAreRefused() {
        assertThatThrownBy(() -> Dockerfile.parse("ONBUILD ".repeat(100_000) + "USER a"))
                .hasMessageContaining("too long");
        assertThatThrownBy(
                        () -> WordSplitter.expand("${A#$A}", Map.of("A", "a".repeat(70_000)), '\\', new TextBudget()))
                .hasMessageContaining("a pattern is too long");
    }

    @Test
    void variablesNestAtMostAHundredDeep() throws BuildException {
        String nested = "${A:-".repeat(100) + "x" + "}".repeat(100);

        assertThat(WordSplitter.expand(nested + nested, Map.of(), '\\', new TextBudget()))
                .isEqualTo("xx");
        assertThatThrownBy(() -> WordSplitter.expand("\"${A:-" + nested + "}\"", Map.of(), '\\', new TextBudget()))
                .hasMessageContaining("nested more than 100");
    }

    @Test
    void theWorkingDirectoryCountsTowardsTheLengthOfAMountTarget() {
        var mount = new RunMounts.MountSpec("tmpfs", Map.of("target", "b"));

        assertThatThrownBy(() -> mount.target("/a".repeat(2048), "")).hasMessageContaining("at most 4096");
    }

    @Test
    void manyShortLinesAreRefused() {
        assertThatThrownBy(() -> Dockerfile.parse("USER a\n".repeat(30_000))).hasMessageContaining("too long");
        assertThatThrownBy(() -> Globs.Exclusions.of(Collections.nCopies(40_000, "a")))
                .hasMessageContaining("too long");
    }
}
