package io.panal.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.ServiceSpec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.JsonShape;
import io.panal.api.request.Query;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Verifies that [JsonShape] matches a JSON body to a record type as Go's decoder does. The expected messages come
/// from dockerd 20.10.24, except for the type names.
class JsonShapeTest {
    private static JsonNode normalizeServiceSpec(String body) {
        return JsonShape.validate(Codec.JSON.parse(body.getBytes(StandardCharsets.UTF_8)), ServiceSpec.class)
                .tree();
    }

    @Test
    void fieldNamesAreCaseInsensitive() {
        // The Python SDK writes the mode in lower-case letters.
        assertThat(normalizeServiceSpec("{\"name\":\"a\",\"Mode\":{\"replicated\":{\"REPLICAS\":2}}}")
                        .toString())
                .isEqualTo("{\"Name\":\"a\",\"Mode\":{\"Replicated\":{\"Replicas\":2}}}");
        assertThat(normalizeServiceSpec("{\"tasktemplate\":{\"containerspec\":{\"dnsconfig\":{\"nameservers\":[]}}}}")
                        .toString())
                .isEqualTo("{\"TaskTemplate\":{\"ContainerSpec\":{\"DNSConfig\":{\"Nameservers\":[]}}}}");
    }

    @Test
    void mapKeysKeepTheirCase() {
        String body = "{\"Labels\":{\"name\":\"x\",\"Name\":\"y\"}}";

        assertThat(normalizeServiceSpec(body).toString()).isEqualTo(body);
    }

    @Test
    void aServicesUnknownFieldsGetWarningsInTheResponse() {
        String body = """
                {"name":"low","Mode":{"mode":"REPLICATED","Replicated":{"Replicas":2}},
                "TaskTemplate":{"ContainerSpec":{"Image":"web"},"Resources":{"Reservation":{"MemoryBytes":9}}}}""";
        var request = new ApiRequest("POST", "/services/create", Query.parse(""), body, "");

        var submit = (ApiResult.Submit)
                new ClusterApi(() -> "id", new FakeKeys()).handle(request, Swarm.viewWithoutService(), Swarm.STANDING);

        ServiceSpec spec = ((Command.CreateService) submit.command()).spec();
        assertThat(spec.mode()).isEqualTo(new ServiceSpec.Mode.Replicated(Optional.of(2L)));
        assertThat(spec.taskTemplate().resources().orElseThrow().reservations()).isEmpty();
        assertThat(submit.toHttpResult(new Response.Done("id", 1, List.of()))
                        .body()
                        .orElseThrow()
                        .path("Warnings")
                        .valueStream()
                        .map(JsonNode::asString))
                .containsExactly(
                        "Mode.mode is ignored: this request has no such field.",
                        "TaskTemplate.Resources.Reservation is ignored: this request has no such field.");
    }

    @Test
    void nullIsAcceptedAsAnUnsetValue() {
        assertThat(normalizeServiceSpec("null").toString()).isEqualTo("{}");
        assertThat(normalizeServiceSpec("{\"Name\":null,\"Mode\":null}").toString())
                .isEqualTo("{\"Name\":null,\"Mode\":null}");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            []                                            | array into Go value of type swarm.ServiceSpec
            {"Name":5}                                    | number into Go struct field ServiceSpec.Name of type string
            {"Mode":"x"}                                  | string into Go struct field ServiceSpec.Mode of type swarm.Mode
            {"Mode":{"Replicated":{"Replicas":-1}}}       | number -1 into Go struct field ReplicatedService.Mode.Replicated.Replicas of type uint64
            {"Mode":{"Replicated":{"Replicas":"3"}}}      | string into Go struct field ReplicatedService.Mode.Replicated.Replicas of type uint64
            {"Mode":{"Replicated":{"Replicas":1.5}}}      | number 1.5 into Go struct field ReplicatedService.Mode.Replicated.Replicas of type uint64
            {"UpdateConfig":{"Parallelism":-1}}           | number -1 into Go struct field UpdateConfig.UpdateConfig.Parallelism of type uint64
            {"EndpointSpec":{"Ports":[{"TargetPort":-1}]}} | number -1 into Go struct field PortConfig.EndpointSpec.Ports.TargetPort of type uint32
            {"TaskTemplate":{"ContainerSpec":{"Env":"a"}}} | string into Go struct field ContainerSpec.TaskTemplate.ContainerSpec.Env of type []string
            {"Labels":{"a":1}}                            | number into Go struct field ServiceSpec.Labels of type string
            """)
    void refusesAValueOfAnotherType(String body, String message) {
        assertThatThrownBy(() -> normalizeServiceSpec(body))
                .isInstanceOfSatisfying(
                        ApiRefusal.class,
                        refusal -> assertThat(refusal.status() + " " + refusal.message())
                                .isEqualTo("400 json: cannot unmarshal " + message));
    }

    @Test
    void aNegativeNumberIsAcceptedInASignedField() {
        String body = "{\"UpdateConfig\":{\"Delay\":-1}}";

        assertThat(normalizeServiceSpec(body).toString()).isEqualTo(body);
    }
}
