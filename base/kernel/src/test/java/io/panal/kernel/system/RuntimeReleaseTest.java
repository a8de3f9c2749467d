package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeReleaseTest {
    private static final String FIXES = "CVE-2026-47766 CVE-2026-88264 CVE-2026-88265 CVE-2026-115521 CVE-2026-133553";

    @ParameterizedTest(name = "crun {0}: {1}")
    @CsvSource({"0.17, 5", "1.8.1, 5", "1.27.1, 5", "1.28, 4", "1.30.1, 2", "1.31, 1", "1.32, 0", "1.320, 0"})
    void aVersionHasTheAdvisoriesOfLaterReleases(String version, int unfixed) {
        assertThat(crun(version).listUnfixed("")).hasSize(unfixed);
    }

    @ParameterizedTest(name = "crun {0} with the changelog of {1}: {2}")
    @CsvSource({"1.21, 1.21-1+deb13u2, 0", "1.21, 2:1.21-1, 0", "1.8, 1.21-1, 5", "1.2, 1.21-1, 5", "1.8, 1.8.1-1, 5"})
    void aDistributionsFixesCountOnlyForItsOwnProgram(String version, String packaged, int unfixed) {
        String changelog = "crun (%s) trixie-security; urgency=high\n\n  * %s\n".formatted(packaged, FIXES);

        assertThat(crun(version).listUnfixed(changelog)).hasSize(unfixed);
    }

    private static RuntimeRelease crun(String version) {
        return RuntimeRelease.parse("crun version %s\ncommit: 0\n".formatted(version))
                .orElseThrow();
    }
}
