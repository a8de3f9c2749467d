package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Command;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the serialization of records to JSON and to the binary format of the Raft log.
class CodecTest {
    /// The request body that the docker client 28.2.2 sends for `service create` with many flags (shortened).
    private static final String SERVICE_CREATE_REQUEST = """
            {"Name":"web","Labels":{},"TaskTemplate":{"ContainerSpec":{"Image":"web:1","Args":["sleep","1000"],"Init":false,\
            "TTY":true,"Mounts":[{"Type":"tmpfs","Target":"/s","TmpfsOptions":{"SizeBytes":1048576,"Mode":1016}}],\
            "StopGracePeriod":5000000000,"DNSConfig":{"Nameservers":["1.1.1.1"]},\
            "Secrets":[{"File":{"Name":"sec","UID":"1000","GID":"1000","Mode":256},"SecretID":"s1","SecretName":"pre_s"}]},\
            "Resources":{"Limits":{"NanoCPUs":500000000,"Pids":100},"Reservations":{}},\
            "RestartPolicy":{"Condition":"on-failure","Delay":3000000000,"MaxAttempts":4},\
            "Placement":{"Constraints":["node.role==worker"],"Preferences":[{"Spread":{"SpreadDescriptor":"node.labels.rack"}}],\
            "Platforms":[{"Architecture":"amd64","OS":"linux"}]},"ForceUpdate":0},"Mode":{"Replicated":{"Replicas":3}},\
            "UpdateConfig":{"Parallelism":2,"FailureAction":"rollback","MaxFailureRatio":0,"Order":"start-first"},\
            "EndpointSpec":{"Mode":"vip","Ports":[{"Protocol":"tcp","TargetPort":80,"PublishedPort":8000,"PublishMode":"ingress"}]}}""";

    @Test
    void aSpecSurvivesAJsonRoundTrip() {
        ServiceSpec spec = Codec.JSON.read(bytes(SERVICE_CREATE_REQUEST), ServiceSpec.class);

        assertThat(Codec.JSON.parse(Codec.JSON.write(spec))).isEqualTo(Codec.JSON.parse(bytes(SERVICE_CREATE_REQUEST)));
    }

    @Test
    void aCommandSurvivesABinaryRoundTrip() {
        ServiceSpec spec = Codec.JSON.read(bytes(SERVICE_CREATE_REQUEST), ServiceSpec.class);
        Command command = new Command.CreateService(new Id<>("abc"), spec, "");

        assertThat(Codec.BINARY.read(Codec.BINARY.write(command), Command.class))
                .isEqualTo(command);
    }

    @Test
    void onlyARecordsComponentsAreStored() {
        var origin = new Task.Origin(new Id<>("service"), 1, new Id<>("revision"), 0);
        Task task = Task.create(new Id<>("task"), origin, TaskState.RUNNING, Instant.EPOCH);

        assertThat(Codec.BINARY.parse(Codec.BINARY.write(task)).propertyNames())
                .containsExactly("ID", "Meta", "Origin", "DesiredState", "Pace", "Status");
    }

    @Test
    void absentAndNullFieldsAreReadAsEmpty() {
        ServiceSpec spec = Codec.JSON.read(
                bytes(
                        "{\"Name\":null,\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\",\"Env\":null}},\"Networks\":null}"),
                ServiceSpec.class);

        assertThat(spec.name()).isEmpty();
        assertThat(spec.labels()).isEmpty();
        assertThat(spec.networks()).isEmpty();
        assertThat(spec.mode()).isEqualTo(ServiceSpec.Mode.REPLICATED_ONCE);
        assertThat(spec.taskTemplate().containerSpec().orElseThrow().grace()).isEqualTo(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @CsvSource({
        "2026-11-22T18:58:28.986060730Z, 2026-11-22T18:58:28.98606073Z",
        "2026-11-22T18:58:28.100Z, 2026-11-22T18:58:28.1Z",
        "2026-11-22T18:58:28Z, 2026-11-22T18:58:28Z",
        "2026-11-22T18:58:20Z, 2026-11-22T18:58:20Z",
        "0001-01-01T00:00:00Z, 0001-01-01T00:00:00Z"
    })
    void aTimestampHasNoTrailingZerosAsInGo(Instant at, String written) {
        assertThat(Codec.JSON.tree(at).asString()).isEqualTo(written);
        assertThat(Codec.JSON.read(Codec.JSON.write(at), Instant.class)).isEqualTo(at);
    }

    @Test
    void aPortDefaultsToTcpAndIngress() {
        PortConfig port = Codec.JSON.read(bytes("{\"TargetPort\":80}"), PortConfig.class);

        assertThat(port.protocol()).isEqualTo(PortConfig.Protocol.TCP);
        assertThat(port.publishMode()).isEqualTo(PortConfig.PublishMode.INGRESS);
    }

    @Test
    void malformedInputThrowsADedicatedException() {
        assertThatThrownBy(() -> Codec.JSON.read(bytes("{\"Name\":"), ServiceSpec.class))
                .isInstanceOf(Codec.Malformed.class);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Verifies that an unpaired surrogate is serialized as U+FFFD instead of causing an error, because a leader
    /// that cannot serialize a batch stops.
    @Test
    void anUnpairedSurrogateIsStoredAsTheReplacementCharacter() {
        for (String form : List.of("%s", "a%sb", "x".repeat(9000) + "%s")) {
            for (char half : List.of(Character.MIN_HIGH_SURROGATE, Character.MIN_LOW_SURROGATE)) {
                byte[] stored = Codec.BINARY.write(List.of(form.formatted(half)));

                assertThat(Codec.BINARY.read(stored, String[].class)).containsExactly(form.formatted("\uFFFD"));
            }
        }
    }
}
