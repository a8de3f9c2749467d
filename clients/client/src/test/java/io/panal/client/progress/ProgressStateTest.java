package io.panal.client.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests when a service counts as done or permanently failed, given the tasks and the update status.
class ProgressStateTest {
    private static JsonObject parseJson(String json) throws IOException {
        return JsonObject.of(Json.read(json.getBytes(StandardCharsets.UTF_8)));
    }

    /// Builds task objects from a comma-separated description.
    ///
    /// @param words the slot, node, desired state and actual state of each task, oldest first
    private static List<JsonObject> tasks(String words) throws IOException {
        List<JsonObject> tasks = new ArrayList<>();
        for (String task : words.isBlank() ? new String[0] : words.strip().split(", *", -1)) {
            String[] parts = task.split(" ", -1);
            tasks.add(parseJson(
                    "{\"Slot\": %s, \"NodeID\": \"%s\", \"DesiredState\": \"%s\", \"CreatedAt\": \"2026-01-01T00:00:%02dZ\", "
                                    .formatted(parts[0], parts[1], parts[2], tasks.size())
                            + "\"Status\": {\"State\": \"%s\"}, \"JobIteration\": {\"Index\": 1}}"
                                    .formatted(parts[3])));
        }
        return tasks;
    }

    @ParameterizedTest(name = "{0} with {1}: {2} of {3}, {4}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"Replicated": {"Replicas": 2}} | 1 a running running, 2 b running starting     | 1 | 2 | false | false
            {"Replicated": {"Replicas": 2}} | 1 a running running, 2 a running running      | 2 | 2 | true  | false
            {"Replicated": {"Replicas": 1}} | 1 gone running running                        | 0 | 1 | false | false
            {"Replicated": {"Replicas": 0}} | ``                                            | 0 | 0 | true  | false
            {"Replicated": {"Replicas": 1}} | 1 a shutdown failed, 1 b ready ready          | 0 | 1 | false | false
            {"Replicated": {"Replicas": 1}} | 1 a shutdown complete                         | 1 | 1 | true  | false
            {"Replicated": {"Replicas": 1}} | 1 a shutdown failed                           | 0 | 1 | false | true
            {"Replicated": {"Replicas": 1}} | 1 a shutdown complete, 1 a ready ready        | 0 | 1 | false | false
            {"Replicated": {"Replicas": 1}} | 1 a shutdown complete, 1 a shutdown complete, 1 a ready ready | 0 | 1 | false | true
            {"Global": {}}                  | 0 a running running, 0 b running preparing    | 1 | 2 | false | false
            {"ReplicatedJob": {"TotalCompletions": 2}} | 1 a complete complete, 2 a complete running | 1 | 2 | false | false
            {"ReplicatedJob": {"TotalCompletions": 1}} | 1 a complete failed                | 0 | 1 | false | true
            {"ReplicatedJob": {"TotalCompletions": 1}} | 0 a shutdown failed, 0 b complete running | 0 | 1 | false | false
            {"ReplicatedJob": {"TotalCompletions": 0}} | ``                                 | 0 | 0 | true  | false
            """)
    void aServiceIsDoneWhenAllDesiredTasksRunOrHaveFinished(
            String mode, String tasks, long running, long desired, boolean isDone, boolean hasFailed)
            throws IOException {
        JsonObject service = parseJson(
                "{\"Spec\": {\"Mode\": %s}, \"JobStatus\": {\"JobIteration\": {\"Index\": 1}}}".formatted(mode));

        ProgressState progress = progressOf(service, tasks(tasks), Set.of("a", "b"));

        assertThat(progress.running()).isEqualTo(running);
        assertThat(progress.desired()).isEqualTo(desired);
        assertThat(progress.isDone()).isEqualTo(isDone);
        assertThat(!progress.failure().isEmpty()).isEqualTo(hasFailed);
    }

    @ParameterizedTest(name = "{0}, {1}, {2}: {3}")
    @CsvSource(delimiter = '|', textBlock = """
            io.panal.update.max-5xx | paused    | 1 a running running   | paused: reason
            io.panal.update.max-5xx | completed | 1 a running running   | ''
            other                   | paused    | 1 a running running   | ''
            other                   | paused    | 1 a shutdown rejected | paused: reason
            """)
    void aPausedUpdateFailsIfTasksAreMissingOrA5xxLimitIsSet(String label, String state, String tasks, String failure)
            throws IOException {
        JsonObject service = parseJson("""
                {"Spec": {"Labels": {"%s": "10%%"}}, "UpdateStatus": {"State": "%s", "Message": "reason"}}
                """.formatted(label, state));

        assertThat(progressOf(service, tasks(tasks), Set.of("a")).failure()).isEqualTo(failure);
    }

    @ParameterizedTest(name = "{0}, {1} task of {2}: {3}")
    @CsvSource(textBlock = """
            updating,  failed,   09:00, false
            updating,  failed,   10:00, true
            updating,  rejected, 10:00, false
            completed, rejected, 09:00, true
            """)
    void aRejectedTaskOrOneOfAnEarlierAttemptIsLeftToTheUpdate(String state, String end, String created, boolean isLost)
            throws IOException {
        JsonObject service = parseJson("""
                {"UpdateStatus": {"State": "%s", "StartedAt": "2026-01-01T10:00:00Z"}}
                """.formatted(state));
        JsonObject task = parseJson("""
                {"CreatedAt": "2026-01-01T%s:00Z", "DesiredState": "shutdown", "Status": {"State": "%s"}}
                """.formatted(created, end));

        assertThat(!progressOf(service, List.of(task), Set.of()).failure().isEmpty())
                .isEqualTo(isLost);
    }

    private static ProgressState progressOf(JsonObject service, List<JsonObject> tasks, Set<String> active) {
        if (!service.has("JobStatus")) {
            tasks.forEach(task -> task.map().remove("JobIteration"));
        }
        var docker = DockerConditions.ofActiveNodes(active, Instant.EPOCH);
        var view = new ServiceView(service);
        List<TaskView> listed = TaskView.listOf(tasks);
        return ProgressState.of(docker.derive(view, listed, _ -> true).current(), view, listed);
    }
}
