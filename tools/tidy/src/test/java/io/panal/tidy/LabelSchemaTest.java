package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Settings;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import io.panal.kernel.testing.RequiresPrograms;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the published JSON Schema for labels, by validating compose files with python-jsonschema.
@RequiresPrograms({"/usr/lib/python3/dist-packages/jsonschema", "/usr/lib/python3/dist-packages/yaml"})
class LabelSchemaTest {
    private static final String VALIDATOR = """
            import json, sys, jsonschema, yaml
            schema = json.load(open(sys.argv[1]))
            jsonschema.Draft7Validator.check_schema(schema)
            valid = jsonschema.Draft7Validator(schema).is_valid
            print(json.dumps([text for text in json.load(sys.stdin) if valid(yaml.safe_load(text))]))
            """;
    private static final Map<String, LabelPlace> FILES = Map.of(
            "services: {a: {deploy: {labels: %s}}}", LabelPlace.SERVICE,
            "services: {a: {labels: %s}}", LabelPlace.OTHER,
            "services: {a: {volumes: ['b:/b', {volume: {labels: %s}}]}}", LabelPlace.VOLUME,
            "volumes: {a: {labels: %s}, b: null}", LabelPlace.VOLUME,
            "networks: {a: {labels: %s}}", LabelPlace.OTHER,
            "secrets: {a: {labels: %s}}", LabelPlace.SECRET,
            "configs: {a: {labels: %s}}", LabelPlace.CONFIG);

    @Test
    void theExamplesAreValid() throws Exception {
        try (Stream<Path> files = Files.walk(Sources.ROOT.resolve("examples"))) {
            List<String> texts = files.filter(file -> file.toString().matches(".*/(compose|stacks/[^/]*)\\.yaml"))
                    .map(file -> String.join("\n", Sources.lines(file)))
                    .toList();

            assertThat(valid(texts)).isEqualTo(texts).anyMatch(text -> text.contains("io.panal."));
        }
    }

    @Test
    void eachLabelIsValidOnlyWithItsNameItsTypeAndInItsPlace() throws Exception {
        List<String> right = new ArrayList<>(List.of("services: {a: {deploy: {labels: {io.panal.scale.max: 3}}}}"));
        List<String> wrong = new ArrayList<>(List.of("volumes: {a: {labels: {io.panal.backup.keep: 3}}}"));
        for (Setting<?> setting : Settings.ALL) {
            String key = setting.keyFor("X-Name");
            FILES.forEach((file, place) -> {
                (setting.places().contains(place) ? right : wrong)
                        .addAll(inMapAndListSyntax(file, key, setting.type().example()));
                if (setting.places().contains(place)) {
                    right.addAll(inMapAndListSyntax(file, key, "${VARIABLE}"));
                    wrong.addAll(inMapAndListSyntax(
                            file,
                            key.replace("panal.", "panal.x"),
                            setting.type().example()));
                    (setting.type().pattern().equals(ValueType.ANYTHING) ? right : wrong)
                            .addAll(inMapAndListSyntax(file, key, "x\ty"));
                }
            });
        }

        assertThat(valid(right)).containsAll(right);
        assertThat(valid(wrong)).isEmpty();
    }

    private static List<String> inMapAndListSyntax(String file, String key, String value) {
        return Stream.of(Map.of(key, value, "team", "blue"), List.of(key + "=" + value, "team=blue"))
                .map(labels -> file.formatted(Codec.JSON.tree(labels)))
                .toList();
    }

    private static List<String> valid(List<String> texts) throws Exception {
        Path schema = Sources.ROOT.resolve("docs/reference/compose.schema.json");
        Process python = new ProcessBuilder("/usr/bin/python3", "-c", VALIDATOR, schema.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (OutputStream input = python.getOutputStream()) {
            input.write(Codec.JSON.write(texts));
        }
        byte[] output = python.getInputStream().readAllBytes();
        assertThat(python.waitFor()).isZero();
        return List.of(Codec.JSON.read(output, String[].class));
    }
}
