package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.FileTemplate;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskTemplate;
import io.panal.api.model.TemplateOutline;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the expansion of Go templates in a task's configs and secrets.
class FileTemplateTest {
    private static final TaskSpec SPEC = Codec.JSON.read("""
            {"ContainerSpec": {"Image": "web:1", "Env": ["COLOUR=blue=green", "EMPTY="],
              "Secrets": [{"SecretID": "s1", "SecretName": "db-3", "File": {"Name": "db", "Mode": 292}}],
              "Configs": [{"ConfigID": "c1", "ConfigName": "motto", "File": {"Name": "/etc/motto", "Mode": 292}}]}}""".getBytes(StandardCharsets.UTF_8), TaskSpec.class);
    private static final Map<String, String> FILES =
            Map.of("s1", encodeBase64("hunter2"), "c1", encodeBase64("festina lente"));

    private static String encodeBase64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String expand(String text) {
        ContainerSpec container = SPEC.containerSpec().orElseThrow();
        var order = new Assignment(
                new Id<>("t1"),
                3,
                TaskState.RUNNING,
                new Assignment.ServiceIdentity(new Id<>("w1"), "web", Map.of("tier", "front")),
                SPEC,
                List.of(),
                List.of(),
                false,
                false,
                FILES,
                "");
        var here = new Node.Description(
                "bee",
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(0, 0, List.of()),
                new Node.Engine("28", Map.of(), List.of()),
                new Node.TlsInfo("", "", ""),
                List.of());
        var template = new FileTemplate(order.template(new Id<>("n1"), here), container, FILES);
        return new String(
                Base64.getDecoder()
                        .decode(template.expand(encodeBase64(text), 1000).orElseThrow()),
                StandardCharsets.UTF_8);
    }

    @Test
    void placeholdersExpandToTheTasksServiceSlotAndNode() {
        assertThat(expand("{{.Service.Name}}.{{ .Task.Slot }} on {{.Node.Hostname}}, {{.Service.Labels.tier}}\n"))
                .isEqualTo("web.3 on bee, front\n");
    }

    @Test
    void aQuotedStringExpandsLiterally() {
        assertThat(expand("{{\"{{\"}}json .}} of {{.Service.Name}}")).isEqualTo("{{json .}} of web");
    }

    @Test
    void functionsReadTheServicesVariablesAndItsOtherFilesByTheirTargets() {
        assertThat(expand("{{env \"COLOUR\"}}|{{env `EMPTY`}}|{{ secret \"db\" }}|{{config \"/etc/motto\"}}"))
                .isEqualTo("blue=green||hunter2|festina lente");
        assertThat(expand("{{secret \"of another\"}}.")).isEqualTo(".");
        assertThat(findMissing(
                        encodeBase64("{{secret \"db\"}} {{env \"NONE\"}} {{secret \"of another\"}}"),
                        SPEC.containerSpec().orElseThrow()))
                .contains("secret of another");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{if true}}", "{{.Node.Colour}}", "{{env COLOUR}}", "{{ .Task.ID"})
    void anUnknownPlaceholderIsDetected(String text) {
        assertThat(FileTemplate.findUnsupportedPlaceholder(encodeBase64("a " + text)))
                .isPresent();
        assertThat(FileTemplate.findUnsupportedPlaceholder(
                        encodeBase64("{{.Task.ID}} {{.Service.Labels.any}} {{env \"A\"}} } {")))
                .isEmpty();
    }

    private static Optional<String> findMissing(String data, ContainerSpec container) {
        return new FileTemplate(TaskTemplate.forValidation(Map.of()), container, Map.of())
                .findMissing(TemplateOutline.parse(data));
    }
}
