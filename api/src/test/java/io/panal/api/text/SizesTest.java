package io.panal.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that byte sizes are parsed and formatted as in Docker.
class SizesTest {
    /// Verifies the parser against the results of Docker 28.5 for `docker create --shm-size`. An empty column
    /// means that the value is rejected.
    @ParameterizedTest(name = "{0} is {1} bytes")
    @CsvSource(delimiter = '|', textBlock = """
            64       | 64
            64b      | 64
            1k       | 1024
            1kib     | 1024
            10KB     | 10240
            .5k      | 512
            1.k      | 1024
            +1k      | 1024
            1e3      | 1000
            1.5 GiB  | 1610612736
            1p       | 1125899906842624
            ''       |
            m        |
            -1       |
            1x       |
            1Ki      |
            1ib      |
            1  k     |
            ' 1k'    |
            1.2.3m   |
            9000000p |
            """)
    void unitsArePowersOf1024(String text, @Nullable Long bytes) {
        assertThat(Sizes.parse(text).orElse(null)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"0, 0B, 0B", "1000, 1000B, 1kB", "4260000, 4.063MiB, 4.26MB", "1073741824, 1GiB, 1.07GB"})
    void sizesAreWrittenWithFewDigits(long bytes, String binary, String decimal) {
        assertThat(Sizes.binary(bytes)).isEqualTo(binary);
        assertThat(Sizes.decimal(bytes)).isEqualTo(decimal);
    }
}
