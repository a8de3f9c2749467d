package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.http.HttpRefusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the parsing, validation and storage of playground session templates.
class SessionTemplateTest {
    private static final String PLAIN = """
            name: mine
            title: {en: Mine, es: Mía}
            machines:
              - {name: manager1, role: manager, labels: {zone: east, since: "08"}}
              - name: worker1
                role: worker
                run: ["echo no"]
            """;

    @TempDir
    Path directory;

    @Test
    void theFirstTemplateHasThreeManagersAndTwoWorkers() throws IOException {
        SessionTemplate first = new Templates(directory).all().getFirst().template();

        assertThat(first.title()).containsEntry("en", "3 Managers and 2 Workers");
        assertThat(first.machines()).hasSize(5);
        assertThat(first.managerCount()).isEqualTo(3);
    }

    @Test
    void yamlValuesAreKeptVerbatim() throws IOException {
        SessionTemplate template = Templates.parse(PLAIN).validate(5);

        assertThat(template.machines().getFirst().labels()).isEqualTo(Map.of("zone", "east", "since", "08"));
        assertThat(template.machines().getLast().run()).containsExactly("echo no");
    }

    @Test
    void aCustomTemplateIsKeptUntilRemoved() throws IOException {
        var templates = new Templates(directory);
        templates.save(Templates.parse(PLAIN));

        assertThat(templates.requireByName("mine")).isEqualTo(Templates.parse(PLAIN));

        templates.remove("mine");
        assertThatThrownBy(() -> templates.requireByName("mine")).hasMessageContaining("there is no template \"mine\"");
    }

    @Test
    void aTemplateNameWithPathTraversalIsRejected() {
        var templates = new Templates(directory.resolve("templates"));
        SessionTemplate elsewhere = new SessionTemplate(
                "../mine",
                Map.of(),
                List.of(SessionTemplate.Member.plain("a", "")),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Map.of(),
                List.of());

        assertThatThrownBy(() -> templates.save(elsewhere)).isInstanceOf(HttpRefusal.class);
        assertThat(directory.resolve("mine.yaml")).doesNotExist();
    }

    @Test
    void invalidFilesDoNotAffectOtherTemplates() throws IOException {
        var templates = new Templates(directory);
        templates.save(Templates.parse(PLAIN));
        Files.writeString(directory.resolve("broken.yaml"), "a: [");
        Files.write(directory.resolve("letters.yaml"), new byte[] {(byte) 0xff});
        Files.writeString(directory.resolve("other.yaml"), "{name: ../../etc/passwd, machines: [{name: a}]}");
        Files.writeString(directory.resolve("double.yaml"), PLAIN);

        assertThat(templates.all().stream().filter(Templates.Entry::isCustom)).hasSize(1);
        assertThatThrownBy(() -> templates.remove("../../etc/passwd")).isInstanceOf(HttpRefusal.class);
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            name: mine                                                                    | has no machines
            name: ../mine                                                                 | lower-case letters, digits and hyphens
            {name: a, machines: [{name: w, role: worker}]}                                | needs a manager
            {name: a, machines: [{name: w, role: boss}]}                                  | manager, worker or empty
            {name: a, machines: [{name: w}, {name: w}]}                                   | two machines are called
            {name: a, machines: [{name: a b}]}                                            | Invalid hostname
            {name: a, machines: [{name: a}, {name: b}, {name: c}]}                        | more machines than a session may have
            {name: a, machine: [{name: a}]}                                               | machine
            [a, b                                                                         | invalid template
            ''                                                                            | this template is empty
            {name: a, machines: &all [*all]}                                              | invalid template
            'null'                                                                        | this template is empty
            """)
    void anInvalidTemplateIsRejectedWithTheReason(String yaml, String reason) {
        assertThatThrownBy(() -> Templates.parse(yaml).validate(2))
                .isInstanceOf(HttpRefusal.class)
                .hasMessageContaining(reason);
    }
}
