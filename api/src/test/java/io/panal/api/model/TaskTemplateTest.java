package io.panal.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the expansion of Go templates in service specs, including the resource limits for untrusted templates.
class TaskTemplateTest {
    /// Returns a new [TaskTemplate] for each call, because all expansions of an instance share a budget.
    private static TaskTemplate newTemplate() {
        return TaskTemplate.forValidation(Map.of("zone", "east"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '¦', textBlock = """
            {{ index .Service.Labels "zone" }}_db                          ¦ east_db
            a{{index .Service.Labels "missing"}}b                          ¦ ab
            a {{- .Service.Labels.zone -}} b                               ¦ aeastb
            {{index .Service.Labels "zone" | printf "%s-%q" "a"}}          ¦ a-"east"
            {{if eq .Service.Labels.zone "west"}}1{{else}}2{{end}}         ¦ 2
            {{join "." "a" .Service.Labels.zone (slice .Task.ID 0 3)}}     ¦ a.east.111
            {{range $name, $value := .Service.Labels}}{{$name}}{{end}}     ¦ zone
            {{`{{.Name}}`}} {{"{{"}}{{/* nothing */}}                      ¦ {{.Name}} {{
            """)
    void supportsGoTemplateSyntax(String text, String expanded) {
        assertThat(newTemplate().expand(text)).contains(expanded);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{.Task.Slott}}", "{{.Service.Labels.missing}}", "{{json .}}", "{{.Task.ID", "{{end}}"})
    void refusesWhatSwarmRefuses(String text) {
        assertThat(newTemplate().expand(text)).isEmpty();
    }

    @Test
    void aPinnedVolumeGetsTheLabelsOfItsSlot() {
        String spec = """
                {"Name": "db", "Mode": {"Replicated": {}}, "TaskTemplate": {"ContainerSpec": {"Image": "db", "Mounts": [
                  {"Type": "volume", "Source": "data", "Target": "/d",
                   "VolumeOptions": {"Labels": {"of": "{{.Service.Name}}.{{.Task.Slot}}"}}}]}}}""";
        Service service = Service.create(
                new Id<>("s"),
                Codec.JSON.read(spec.getBytes(StandardCharsets.UTF_8), ServiceSpec.class),
                new Id<>("r"),
                Instant.EPOCH);

        assertThat(VolumeUse.all(service)).extracting(VolumeUse::labels).containsExactly(Map.of("of", "db.1"));
    }

    @Test
    void aTemplateCannotExhaustAManagersResources() {
        List<String> greedy = List.of(
                "{{range 2000000000}}{{end}}",
                "{{$a := \"a\"}}{{range 60}}{{$a = print $a $a}}{{end}}",
                "{{printf \"%2000000000s\" \"a\"}}",
                "{{define \"a\"}}{{template \"a\"}}{{end}}{{template \"a\"}}",
                "{{" + "(".repeat(50_000) + "}}",
                "{{if 1}}".repeat(50_000));

        assertThat(greedy).allMatch(text -> newTemplate().expand(text).isEmpty());
    }

    @Test
    void randomTokenSequencesNeverThrow() {
        List<String> words = List.of(
                ("{{ }} }}{{ }}{{ ( ) | := $ $a , . .Task .Task.ID .Service.Labels 1 -1 1.5 nil true '' \"%d%c%f\""
                                + " \"\\\\q\" if else end range with define template block index slice printf join eq lt len - /*")
                        .split(" ", -1));
        var random = new Random(1);
        int valid = 0;
        for (int i = 0; i < 20_000; i++) {
            List<String> chosen = random.ints(1 + random.nextInt(4), 0, words.size())
                    .mapToObj(words::get)
                    .toList();
            valid +=
                    newTemplate().expand("{{" + String.join(" ", chosen) + "}}").isPresent() ? 1 : 0;
        }

        assertThat(valid).isBetween(1, 10_000);
    }
}
