package io.panal.client.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.Redaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests what a preview shows of a change, and what it hides.
class DifferencesTest {
    @ParameterizedTest(name = "{0} to {1}, hiding {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'Env':['A=1']          | 'Env':['A=1']          | NONE      | ``
            'Env':['A=1','B=2']    | 'Env':['A=1','B=3']    | NONE      | - environment: B=2; + environment: B=3
            'Env':['PASS=old']     | 'Env':['PASS=new']     | VARIABLES | - environment: PASS=(hidden); + environment: PASS=(hidden)
            'Env':[]               | 'Env':['TOKEN']        | VARIABLES | + environment: (hidden)
            'User':'ana'           | 'User':'bea'           | VARIABLES | - user: ana; + user: bea
            'User':'ana'           | 'User':'bea'           | TEXTS     | - user: (hidden); + user: (hidden)
            'Labels':{}            | 'Labels':{'key':'abc'} | VARIABLES | + labels.key: (hidden)
            'Image':'a:1@sha256:1' | 'Image':'a:2@sha256:2' | TEXTS     | - image: a:1; + image: a:2
            """)
    void aChangeShowsNoValueThatMayBeAPassword(String before, String after, Redaction.Level redaction, String expected)
            throws IOException {
        String spec = "{'TaskTemplate':{'ContainerSpec':{%s}}}";

        List<String> lines =
                Differences.ofServices(parse(spec.formatted(before)), parse(spec.formatted(after)), redaction);

        assertThat(String.join("; ", lines)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} to {1}")
    @CsvSource(delimiter = '|', textBlock = """
            a b c | a x c | NONE      | - b; + x
            a a   | a a a | NONE      | + a
            a b   | b     | NONE      | - a
            a     | b     | VARIABLES | ~ content: (hidden)
            """)
    void aConfigShowsOnlyItsChangedLines(String before, String after, Redaction.Level redaction, String expected) {
        assertThat(String.join("; ", Differences.ofContents(toLines(before), toLines(after), redaction)))
                .isEqualTo(expected);
    }

    @Test
    void aLongChangeIsCut() {
        assertThat(Differences.ofContents(new byte[0], toLines("line ".repeat(100)), Redaction.NONE))
                .hasSize(41)
                .endsWith("  and 60 more lines");
    }

    private static byte[] toLines(String words) {
        return words.replace(' ', '\n').getBytes(StandardCharsets.UTF_8);
    }

    private static JsonObject parse(String json) throws IOException {
        return JsonObject.of(Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }
}
