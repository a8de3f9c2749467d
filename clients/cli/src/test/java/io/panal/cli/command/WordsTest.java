package io.panal.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.client.session.CommandFailure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the parsing of command-line options and arguments.
class WordsTest {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service create",
            "[OPTIONS] IMAGE [COMMAND]",
            "Create",
            """
            -d, --detach   Exit immediately
            -e, --env list   Set environment variables
            --limit-memory bytes   Limit Memory
            --replicas uint   Number of tasks
            --restart-delay duration   Delay
            -q, --quiet   Suppress
            """,
            new CommandUsage.Arity(1, Integer.MAX_VALUE, true));

    @Test
    void optionsEndAtTheImage() throws CommandFailure {
        Arguments arguments = Arguments.read(USAGE, List.of("-dq", "-eA=B", "--env", "C=D", "nginx", "sh", "-c", "-d"));

        assertThat(arguments.isOn("detach")).isTrue();
        assertThat(arguments.isOn("quiet")).isTrue();
        assertThat(arguments.all("env")).containsExactly("A=B", "C=D");
        assertThat(arguments.operands()).containsExactly("nginx", "sh", "-c", "-d");
    }

    @Test
    void aSwitchMayBeTurnedOff() throws CommandFailure {
        assertThat(Arguments.read(USAGE, List.of("--detach=false", "x")).isOn("detach"))
                .isFalse();
        assertThat(Arguments.read(USAGE, List.of("--detach=false", "x")).has("detach"))
                .isTrue();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            --nope x               | unknown flag: --nope
            -z x                   | unknown shorthand flag: 'z' in -z
            --env                  | flag needs an argument: --env
            -de                    | flag needs an argument: 'e' in -de
            --replicas -1 x        | invalid argument "-1" for "--replicas" flag: strconv.ParseUint: parsing "-1": invalid syntax
            --detach=maybe x       | invalid argument "maybe" for "-d, --detach" flag: strconv.ParseBool: parsing "maybe": invalid syntax
            --restart-delay 5 x    | invalid argument "5" for "--restart-delay" flag: time: missing unit in duration "5"
            --limit-memory zz x    | invalid argument "zz" for "--limit-memory" flag: invalid size: 'zz'
            """)
    void anInvalidOptionIsRejectedWithDockersMessage(String words, String message) {
        assertThatThrownBy(() -> Arguments.read(USAGE, List.of(words.split(" "))))
                .hasMessageStartingWith(
                        message + "\n\nUsage:  panal service create [OPTIONS] IMAGE [COMMAND]\n\nRun 'panal")
                .satisfies(failure ->
                        assertThat(((CommandFailure) failure).exitCode()).isEqualTo(125));
    }
}
