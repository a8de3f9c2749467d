package io.panal.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the short, the fully qualified and the table forms of image names.
class ImageNamesTest {
    /// Verifies the familiar and the fully qualified form of an image name. Docker 28.5 shows the second column
    /// after `docker tag` with the name in the first column.
    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource(delimiter = '|', textBlock = """
            web                         | web:latest                | docker.io/library/web
            library/web:1               | web:1                     | docker.io/library/web:1
            docker.io/web               | web:latest                | docker.io/library/web
            index.docker.io/library/web | web:latest                | docker.io/library/web
            docker.io/library/a/web     | library/a/web:latest      | docker.io/library/a/web
            docker.io/team/web          | team/web:latest           | docker.io/team/web
            localhost/web               | localhost/web:latest      | localhost/web
            Host/web                    | Host/web:latest           | Host/web
            host:5000/web               | host:5000/web:latest      | host:5000/web
            a.example/library/web:1     | a.example/library/web:1   | a.example/library/web:1
            """)
    void aNameHasAShortAndAFullForm(String name, String familiar, String full) {
        assertThat(ImageNames.withDefaultTag(ImageNames.familiar(name))).isEqualTo(familiar);
        assertThat(ImageNames.full(name)).isEqualTo(full);
    }

    @ParameterizedTest
    @CsvSource({
        "web:1@sha256:12, web:1, web",
        "web@sha256:12, web@sha256:12, web",
        "host:5000/web, host:5000/web, host:5000/web"
    })
    void tablesShowADigestOnlyWithoutATag(String name, String expected, String repository) {
        assertThat(ImageNames.displayName(name)).isEqualTo(expected);
        assertThat(ImageNames.repository(name)).isEqualTo(repository);
    }
}
