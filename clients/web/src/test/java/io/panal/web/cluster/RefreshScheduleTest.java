package io.panal.web.cluster;

import static io.panal.web.cluster.PicturePart.SERVICES;
import static io.panal.web.cluster.PicturePart.TASKS;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests when the dashboard sends which queries to a manager, and how the age of the displayed state is computed.
class RefreshScheduleTest {
    private static final ListQuery HEARTBEAT_QUERY = new ListQuery.ManagerNodes();

    private final RefreshSchedule plan = new RefreshSchedule();

    private List<ListQuery> startDueQueries(Duration now) {
        return plan.takeDueRequests(now, true, service -> !service.equals("removed"));
    }

    private List<ListQuery> completeDueQueries(Duration requestedAt, Duration respondedAt) {
        List<ListQuery> questions = startDueQueries(requestedAt);
        questions.forEach(question -> plan.onResponse(question, respondedAt));
        return questions;
    }

    @Test
    void panalIsQueriedOnlyForManagersAndForObjectsNamedInEvents() {
        plan.onEventStreamOpened(true, Duration.ZERO);
        assertThat(completeDueQueries(Duration.ZERO, ofMillis(10))).hasSize(4);
        assertThat(completeDueQueries(ofSeconds(30), ofSeconds(30))).containsExactly(HEARTBEAT_QUERY);

        plan.onEvent(TASKS, "web", ofMillis(30_500));
        plan.onEvent(TASKS, "removed", ofMillis(30_500));
        plan.onEvent(SERVICES, "db", ofMillis(30_500));

        assertThat(startDueQueries(ofMillis(30_500)))
                .containsExactly(
                        new ListQuery.OfServices(SERVICES, Set.of("db")),
                        new ListQuery.OfServices(TASKS, Set.of("web")));
    }

    @Test
    void aCrashLoopIsReadEveryTwoSeconds() {
        plan.onEventStreamOpened(true, Duration.ZERO);
        completeDueQueries(Duration.ZERO, ofMillis(10));
        plan.markDue(PicturePart.TASKS, "web", ofMillis(500));

        assertThat(startDueQueries(ofMillis(1900))).isEmpty();
        assertThat(startDueQueries(ofSeconds(2)))
                .containsExactly(HEARTBEAT_QUERY, new ListQuery.OfServices(TASKS, Set.of("web")));
    }

    @Test
    void dockerIsPolledForAllTasks() {
        plan.onEventStreamOpened(false, Duration.ZERO);
        completeDueQueries(Duration.ZERO, ofMillis(10));

        assertThat(startDueQueries(ofMillis(100))).isEmpty();
        assertThat(startDueQueries(ofMillis(200))).containsExactly(new ListQuery.All(TASKS));
    }

    @Test
    void aSlowResponseIsFollowedImmediatelyByTheNextQuery() {
        plan.onEventStreamOpened(true, Duration.ZERO);
        completeDueQueries(Duration.ZERO, ofSeconds(3));
        plan.onEvent(TASKS, "web", ofSeconds(1));

        assertThat(completeDueQueries(ofSeconds(3), ofSeconds(6))).hasSize(2);
        assertThat(plan.upToDateAsOf()).isEqualTo(ofSeconds(3));
        assertThat(plan.pollLatency()).isEqualTo(ofSeconds(3));
    }

    @Test
    void anUnreadChangeAgesTheSnapshotAlthoughTheManagerResponds() {
        plan.onEventStreamOpened(true, Duration.ZERO);
        completeDueQueries(Duration.ZERO, ofMillis(10));
        plan.onEvent(TASKS, "web", ofMillis(500));
        assertThat(startDueQueries(ofMillis(500))).hasSize(1);

        assertThat(completeDueQueries(ofSeconds(9), ofSeconds(9))).containsExactly(HEARTBEAT_QUERY);

        assertThat(plan.upToDateAsOf()).isEqualTo(ofMillis(500));
    }
}
