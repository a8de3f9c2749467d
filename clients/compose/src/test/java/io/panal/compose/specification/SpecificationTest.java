package io.panal.compose.specification;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Verifies the table of compose keys in [Specification]: lookup by path, and default values.
class SpecificationTest {
    @Test
    void everyKeyIsFoundByItsPath() {
        assertThat(Specification.keys())
                .containsKeys(
                        "name",
                        "services",
                        "services.*.image",
                        "services.*.ports[].target",
                        "services.*.deploy.resources.reservations.devices[].capabilities",
                        "services.*.pre_start[].volumes[].bind.selinux",
                        "jobs.*.triggers.schedule[].cron",
                        "networks.*.ipam.config[].aux_addresses",
                        "include[].path")
                .doesNotContainKeys("jobs.*.scale", "services.*.triggers");
    }

    /// Verifies that only keys with a scalar value have a default. Defaults are added after the files are merged,
    /// and only scalars can be added then.
    @Test
    void onlyScalarKeysHaveDefaults() {
        assertThat(Specification.keys().values())
                .filteredOn(key -> key.defaultValue().isPresent())
                .allMatch(key -> key.shape() instanceof KeyShape.Value);
    }
}
