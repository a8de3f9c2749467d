package io.panal.web.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.condition.ServiceCondition;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.DockerConditions;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the rules of a service's condition, as the dashboard applies them to a Docker swarm's lists.
class ServiceHealthTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final DownNodes DOWN = new DownNodes(Set.of("down", "drained"), Set.of("down"));

    /// Verifies that a service's health and counts follow from the tasks. Each task is written as
    /// `SLOT@NODE STATE/DESIRED CREATED SINCE`, with times in seconds before now, followed by optional attributes.
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            all run                      | 1            | healthy 1/1            | 1@a running/running 900 899
            none is wanted               | 0            | stopped 0/0            |
            it waits for a request       | 0 scaled     | asleep 0/0             |
            a user has scaled it to zero | 0 stopped    | stopped 0/0            |
            the first start              | 1            | starting 0/1           | 1@a preparing/running 3 2
            no node fits                 | 1            | waiting 0/1            | 1@ pending/running 3 2 error
            one failure, not made good   | 1            | degraded 0/1 1         | 1@a ready/ready 2 1, 1@a failed/shutdown 3600 2
            one failure, made good       | 1            | healthy 1/1 1          | 1@a running/running 9 4, 1@a failed/shutdown 3600 9
            an old failure               | 1            | healthy 1/1            | 1@a running/running 700 695, 1@a failed/shutdown 3600 700
            a loop while a task runs     | 1            | crashing 1/1 40        | 1@a running/running 61 1 loop=40, 1@a failed/shutdown 122 61
            a loop without any history   | 1            | crashing 1/1 40        | 1@a running/running 61 1 loop=40
            a loop that has ended        | 1            | healthy 1/1 40         | 1@a running/running 121 61 loop=40, 1@a failed/shutdown 182 121
            Docker's loop, from its start| 1            | crashing 1/1 2         | 1@a running/running 3586 1, 1@a failed/shutdown 3593 3586, 1@a failed/shutdown 3600 3593
            Docker's loop, cut short     | 1            | crashing 1/1 2+        | 1@a running/running 6 1, 1@a failed/shutdown 13 6, 1@a failed/shutdown 20 13
            a loop of status 0           | 1            | crashing 0/1 2+        | 1@a ready/ready 2 1, 1@a complete/shutdown 9 2, 1@a complete/shutdown 16 9
            long runs are no loop        | 1            | healthy 1/1 2          | 1@a running/running 6 1, 1@a failed/shutdown 200 6, 1@a failed/shutdown 3600 200
            an update ends a loop        | 1            | healthy 1/1 2+         | 1@a running/running 6 1 newer, 1@a failed/shutdown 13 6, 1@a failed/shutdown 20 13
            restarts are given up        | 1            | failed 0/1 1           | 1@a failed/shutdown 3600 3000
            one of two is given up       | 2            | degraded 1/2 1         | 1@a failed/shutdown 3600 3000, 2@a running/running 3600 3599
            a command that ran once      | 1            | completed 0/1          | 1@a complete/shutdown 3600 3000
            a pinned task's node is down | 1            | degraded 0/1           | 1@down running/running 900 899
            a task has moved away        | 1            | healthy 1/1            | 1@a running/running 9 8, 1@down running/shutdown 900 899
            a global task's node is down | global       | degraded 1/2           | 0@a running/running 900 899, 0@down running/shutdown 900 899
            the same, drained            | global       | healthy 1/1            | 0@a running/running 900 899, 0@drained running/shutdown 900 899
            no node for a global service | global       | waiting 0/0            |
            an update                    | 1 updating   | updating 1/1           | 1@a running/running 900 899
            a paused update              | 1 paused     | paused 1/1             | 1@a running/running 900 899
            a job runs                   | job          | running 1/1            | 0@a running/complete 9 8
            a job has completed          | job          | completed 0/1          | 0@a complete/complete 9 8
            a job has failed             | job          | failed 0/1 1           | 0@a failed/shutdown 3600 3000
            a job's second try           | job          | completed 0/1          | 0@b complete/complete 3000 2990, 0@a failed/shutdown 3600 3000
            a job's former run           | job          | running 0/1            | 0@a failed/shutdown 9 8 former
            a job before its time        | job schedule | scheduled 0/1          |
            a job between its times      | job schedule | scheduled 0/1          | 0@a complete/complete 9 8
            a job whose last run failed  | job schedule | failed 0/1 1           | 0@a failed/shutdown 3600 3000
            """)
    void aServicesHealthIsDerivedFromItsTasks(
            String description, String kind, String expected, @Nullable String tasks) {
        List<ListedTask> listed = tasks == null
                ? List.of()
                : Stream.of(tasks.split(", ", -1)).map(ServiceHealthTest::task).toList();

        ServiceCondition condition = new DockerConditions(DOWN::stateOf, NOW)
                .derive(
                        new ServiceView(service(kind)),
                        listed.stream().map(ListedTask::json).toList(),
                        _ -> true);

        String failures = condition
                .failures()
                .map(all -> " " + all.count() + (all.isAtLeast() ? "+" : ""))
                .orElse("");
        assertThat("%s %d/%d%s".formatted(condition.state().word(), condition.running(), condition.desired(), failures))
                .as(description)
                .isEqualTo(expected);
    }

    @Test
    void aCrashLoopStatusExpiresWithoutAResponseFromTheManager() {
        var copy = new ClusterCache();
        copy.accept(new ListQuery.All(PicturePart.SERVICES), List.of(service("1")));
        copy.accept(
                new ListQuery.All(PicturePart.TASKS),
                List.of(task("1@a running/running 6 1 loop=3").json()));

        assertThat(copy.buildSnapshot(NOW).picture().part(PicturePart.SERVICES).toString())
                .contains("crashing");
        assertThat(copy.buildSnapshot(NOW.plusSeconds(60))
                        .picture()
                        .part(PicturePart.SERVICES)
                        .toString())
                .contains("healthy");
    }

    @Test
    void crashesPrunedFromDockersTaskHistoryStillCount() {
        var copy = new ClusterCache();
        copy.accept(new ListQuery.All(PicturePart.SERVICES), List.of(service("1")));
        for (int at = 3600; at > 3500; at -= 10) {
            copy.accept(
                    new ListQuery.All(PicturePart.TASKS),
                    List.of(
                            task("1@a ready/ready %d %d".formatted(at - 10, at - 10))
                                    .json(),
                            task("1@a failed/shutdown %d %d".formatted(at, at - 10))
                                    .json()));
        }

        assertThat(copy.buildSnapshot(NOW).picture().part(PicturePart.SERVICES).toString())
                .contains("crashing", "\"count\":10,\"atLeast\":false");
    }

    private static JsonObject service(String kind) {
        String[] words = (kind + " ").split(" ", -1);
        JsonObject service = JsonObject.empty().put("ID", "web").put("CreatedAt", ago("3600"));
        switch (words[0]) {
            case "global" -> service.make("Spec.Mode.Global");
            case "job" -> {
                service.make("Spec.Mode.ReplicatedJob").put("TotalCompletions", 1);
                service.make("JobStatus").put("LastExecution", ago("3600"));
            }
            default -> service.make("Spec.Mode.Replicated").put("Replicas", Integer.parseInt(words[0]));
        }
        if (words[1].equals("schedule")) {
            service.make("Spec.Labels").put("io.panal.schedule", "{}");
        } else if (List.of("scaled", "stopped").contains(words[1])) {
            service.make("Spec.Labels")
                    .put("io.panal.scale.min", "0")
                    .put("io.panal.scale.max", "2")
                    .put("io.panal.scale.requests", "5");
            service.put("Stopped", words[1].equals("stopped"));
        } else {
            service.make("UpdateStatus").put("State", words[1]);
        }
        return service;
    }

    private static ListedTask task(String text) {
        String[] words = (text + " ").split("[ @/=]", -1);
        JsonObject task = JsonObject.empty()
                .put("ID", text)
                .put("ServiceID", "web")
                .put("Slot", Integer.parseInt(words[0]))
                .put("NodeID", words[1])
                .put("DesiredState", words[3])
                .put("CreatedAt", ago(words[4]));
        task.make("Status").put("State", words[2]).put("Timestamp", ago(words[5]));
        switch (words[6]) {
            case "error" -> task.make("Status").put("Err", "no suitable node");
            case "loop" -> task.make("CrashLoop").put("Count", Integer.parseInt(words[7]));
            case "newer" -> task.put("Spec", Map.of("ForceUpdate", 1));
            case "former" -> task.make("JobIteration").put("Index", 7);
            default -> {}
        }
        return ListedTask.of(new TaskView(task));
    }

    private static String ago(String seconds) {
        return NOW.minusSeconds(Long.parseLong(seconds)).toString();
    }
}
