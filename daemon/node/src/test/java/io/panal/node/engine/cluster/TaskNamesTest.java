package io.panal.node.engine.cluster;

import static io.panal.node.engine.cluster.PlacedTasks.NOW;
import static io.panal.node.engine.cluster.PlacedTasks.VIEW;
import static io.panal.node.engine.cluster.PlacedTasks.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.engine.TaskNames;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the lookup of a task by the names and IDs that Docker displays.
class TaskNamesTest {

    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource(delimiter = '|', nullValues = "nothing", textBlock = """
            web.1                                | aaaaaaaaaaaaaaaaaaaaaaaa2
            web.1.aaaaaaaaaaaaaaaaaaaaaaaa1      | aaaaaaaaaaaaaaaaaaaaaaaa1
            web.2.bbbb                           | bbbbbbbbbbbbbbbbbbbbbbbb1
            bbbbbbbbbbbbbbbbbbbbbbbb1            | bbbbbbbbbbbbbbbbbbbbbbbb1
            b1b1b1b1b1b1                         | bbbbbbbbbbbbbbbbbbbbbbbb1
            agent.nodetwo                        | dddddddddddddddddddddddd2
            web.3                                | nothing
            web                                  | nothing
            bbbb                                 | nothing
            other.1                              | nothing
            web.1.bbbb                           | nothing
            """)
    void aTaskIsFoundByTheNamesThatDockerShows(String name, String task) {
        assertThat(TaskNames.find(VIEW, name).map(found -> found.task().id().toString()))
                .isEqualTo(Optional.ofNullable(task));
    }

    @Test
    void aContainerIdThatTwoNodesClaimResolvesToNoTask() {
        Change claim = task("agent", Task.Origin.GLOBAL, "bzzzzzzzzzzzzzzzzzzzzzzz1", "hostile", TaskState.RUNNING);

        assertThat(TaskNames.find(VIEW.after(new Batch(NOW, List.of(claim))), "b1b1b1b1b1b1"))
                .isEmpty();
    }
}
