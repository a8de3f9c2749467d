package io.panal.images.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which variant of a multi-platform image is chosen for a requested platform.
class PlatformTest {
    @ParameterizedTest(name = "{0} takes {2} of {1}")
    @CsvSource(delimiter = '|', textBlock = """
            amd64    | amd64/v3 amd64          | amd64
            amd64/v3 | amd64 amd64/v2 amd64/v4 | amd64/v2
            arm/v7   | arm/v5 arm/v7 arm/v6    | arm/v7
            arm/v6   | arm/v7 arm64            | none
            arm64    | amd64 arm64/v8          | arm64/v8
            """)
    void theNewestCompatibleVariantIsChosen(String requested, String offered, String chosen) {
        Optional<String> best =
                linux(requested).best(List.of(offered.split(" ")), variant -> Optional.of(linux(variant)));

        assertThat(best.orElse("none")).isEqualTo(chosen);
    }

    private static Platform linux(String architecture) {
        String[] parts = (architecture + "/").split("/", -1);
        return new Platform("linux", parts[0], parts[1]);
    }
}
