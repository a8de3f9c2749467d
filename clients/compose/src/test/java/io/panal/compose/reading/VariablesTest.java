package io.panal.compose.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies variable interpolation in compose files.
///
/// In all cases, the variable `SET` is `val`, `EMPTY` is empty, and `NO` is not set.
class VariablesTest {
    private static final Map<String, String> VARIABLES = Map.of("SET", "val", "EMPTY", "");

    @ParameterizedTest(name = "{0} becomes {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        $SET                          | val
        ${SET}                        | val
        a${SET}b                      | avalb
        $SET-x                        | val-x
        [$NO]                         | []
        ${NO-d}                       | d
        ${EMPTY-d}.                   | .
        ${EMPTY:-d}                   | d
        ${SET:-d}                     | val
        ${SET:+d}                     | d
        [${EMPTY:+d}]                 | []
        ${EMPTY+d}                    | d
        [${NO+d}]                     | []
        ${SET:?why}                   | val
        [${EMPTY?why}]                | []
        ${NO:-${NO:-${SET}}}          | val
        ${NO:-$SET-$SET}              | val-val
        ${NO:-a:-b}                   | a:-b
        ${NO:-{"a":{}}}               | {"a":{}}
        ${SET:-{"a":{}}}              | val
        ${NO:-a}}                     | a}
        $$SET                         | $SET
        $${SET}                       | ${SET}
        $$$$                          | $$
        ${NO:-a$$b}                   | a$b
        5$                            | 5$
        $1                            | $1
        $(SET)                        | $(SET)
        """)
    void aVariableIsReplaced(String text, String replaced) {
        assertThat(interpolate(text)).isEqualTo(new Variables.Outcome.Text(replaced));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '%', textBlock = """
        ${NO:?must be set}  | needs the variable `NO`: must be set
        ${EMPTY:?}          | needs the variable `EMPTY`
        ${NO?not ${SET}}    | needs the variable `NO`: not val
        ${}                 | `${}` is not a variable; write `$$` for a dollar sign
        ${ SET}             | `${ SET}` is not a variable; write `$$` for a dollar sign
        ${SET!}             | `${SET!}` is not a variable; write `$$` for a dollar sign
        ${SET:=a}           | `${SET:=a}` is not a variable; write `$$` for a dollar sign
        ${SET:}             | `${SET:}` is not a variable; write `$$` for a dollar sign
        ${É}                | `${É}` is not a variable; write `$$` for a dollar sign
        ${SET               | no `}` closes `${SET`
        """)
    void anInvalidInterpolationIsRejected(String text, String reason) {
        assertThat(interpolate(text)).isEqualTo(new Variables.Outcome.Invalid(reason));
    }

    private static Variables.Outcome interpolate(String text) {
        return Variables.interpolate(text, new Variables.Source() {
            @Override
            public Optional<String> value(String name) {
                return Optional.ofNullable(VARIABLES.get(name));
            }

            @Override
            public void onMissing(String name) {
                assertThat(name).isEqualTo("NO");
            }
        });
    }
}
