package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which Linux kernel versions are rejected, and which versions get a warning.
class KernelVersionTest {
    @ParameterizedTest
    @CsvSource({
        "4.18.0-553.el8_10.x86_64, true, true",
        "5.9.16, true, true",
        "5.10.0-32-amd64, false, true",
        "6.0.19, false, true",
        "6.1.0-47-cloud-amd64, false, false",
        "6.12.100+deb12-amd64, false, false",
        "7.0-rc1, false, false"
    })
    void anOldKernelIsRefusedAndAnUntestedOneGetsAWarning(String release, boolean isRefused, boolean isUntested) {
        assertThat(new KernelVersion(release).findRefusal().isPresent()).isEqualTo(isRefused);
        assertThat(new KernelVersion(release).findWarning().isPresent()).isEqualTo(isUntested);
    }
}
