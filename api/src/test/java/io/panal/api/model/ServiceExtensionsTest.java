package io.panal.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.ServiceExtensions.Condition;
import io.panal.api.model.ServiceExtensions.Dependency;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.ServiceExtensions.Missed;
import io.panal.api.model.ServiceExtensions.Overlap;
import io.panal.api.model.ServiceExtensions.Schedule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that [ServiceExtensions], the service options that Docker's spec lacks, are written to labels and
/// parsed from labels.
class ServiceExtensionsTest {
    @Test
    void extensionsSurviveARoundTripThroughLabels() {
        var host = new ServiceHostOptions(
                true,
                List.of(new ServiceHostOptions.Device("/dev/kvm", "/dev/kvm", "rwm")),
                List.of(new ServiceHostOptions.DeviceRequest("", -1, List.of(), List.of(List.of("gpu")), Map.of())),
                List.of("c 13:* rmw"),
                "host",
                "none",
                "",
                64 << 20);
        var extensions = new ServiceExtensions(
                Map.of("shop_db", new Dependency(Condition.SERVICE_HEALTHY, Optional.of(true), false)),
                new Hooks(
                        List.of(new Hook(List.of("migrate"), "", false, "/app", List.of("A=1"), "tool:2", true)),
                        List.of(),
                        List.of(new Hook(List.of("sh", "-c", "flush"), "root", true, "", List.of(), "", false))),
                Optional.of(new Schedule(
                        "0 3 * * *", "Europe/Madrid", Optional.of(Overlap.FORBID), Optional.of(Missed.RUN_ONCE))),
                host);

        Map<String, String> labels = extensions.labels();

        assertThat(Settings.ofService(labels).extensions()).isEqualTo(extensions);
        assertThat(labels)
                .containsEntry(
                        "io.panal.depends-on",
                        "{\"shop_db\":{\"condition\":\"service_healthy\",\"required\":true,\"restart\":false}}")
                .containsEntry(
                        "io.panal.schedule",
                        "{\"cron\":\"0 3 * * *\",\"time_zone\":\"Europe/Madrid\",\"overlap\":\"forbid\",\"missed\":\"run-once\"}")
                .containsEntry(
                        "io.panal.host",
                        "{\"Privileged\":true,"
                                + "\"Devices\":[{\"PathOnHost\":\"/dev/kvm\",\"PathInContainer\":\"/dev/kvm\",\"CgroupPermissions\":\"rwm\"}],"
                                + "\"DeviceRequests\":[{\"Count\":-1,\"Capabilities\":[[\"gpu\"]]}],"
                                + "\"DeviceCgroupRules\":[\"c 13:* rmw\"],"
                                + "\"PidMode\":\"host\",\"IpcMode\":\"none\",\"ShmSize\":67108864}");
    }

    @Test
    void aServiceOfTheStockClientHasNoExtensions() {
        assertThat(Settings.ofService(Map.of("com.docker.stack.namespace", "shop"))
                        .extensions())
                .isEqualTo(ServiceExtensions.NONE);
        assertThat(ServiceExtensions.NONE.labels()).isEmpty();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            io.panal.colour     | red                                 | io.panal.colour: it is not known
            io.panal.depends-on | {"db":                              | label io.panal.depends-on: write a JSON object
            io.panal.depends-on | []                                  | label io.panal.depends-on: write a JSON object
            io.panal.depends-on | {"db":{"condition":"running"}}      | "running" is not one of service_started, service_healthy
            io.panal.depends-on | {"db":{}}                           | a service has no "condition"
            io.panal.depends-on | {"db":3}                            | "db" has a value of the wrong type
            io.panal.schedule   | {"cron":"@daily","overlap":"maybe"} | "maybe" is not one of allow, forbid, replace
            io.panal.schedule   | {"cron":"@daily","zone":"UTC"}      | "zone" is unknown
            io.panal.hooks      | {"pre_start":[{"cmd":["a"]}]}       | "cmd" is unknown
            io.panal.host       | {"Privileged":"yes"}                | "Privileged" has a value of the wrong type
            io.panal.host       | {"Binds":["/:/host"]}               | "Binds" is unknown
            """)
    void aLabelWithUnknownOrInvalidContentIsRejected(String label, String text, String reason) {
        assertThat(Settings.ofService(Map.of(label, text)).errors().getFirst().message())
                .contains(reason);
    }

    /// Verifies that an invalid label yields an error value while the other labels still apply. A stored spec may
    /// predate the current validation, and a leader that cannot parse a spec would stop.
    @Test
    void anInvalidLabelIsAnErrorAndTheOtherLabelsStillApply() {
        Map<String, String> labels =
                Map.of("io.panal.team", "blue", "io.panal.hooks", "{", "io.panal.schedule", "{\"cron\":\"@daily\"}");

        assertThat(Settings.ofService(labels)
                        .extensions()
                        .schedule()
                        .orElseThrow()
                        .cron())
                .isEqualTo("@daily");
        assertThat(Settings.ofService(labels).extensions().hooks()).isEqualTo(Hooks.NONE);
        assertThat(Settings.ofService(labels).errors()).hasSize(2);
    }
}
