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

class RefreshScheduleTest {
    private static final ListQuery BEAT = new ListQuery.ManagerNodes();

    private final RefreshSchedule plan = new RefreshSchedule();

    private List<ListQuery> ask(Duration now) {
        return plan.ask(now, true, service -> !service.equals("removed"));
    }

    private List<ListQuery> exchange(Duration asked, Duration answered) {
        List<ListQuery> questions = ask(asked);
        questions.forEach(question -> plan.answered(question, answered));
        return questions;
    }

    @Test
    void panalIsAskedForItsManagersAndForWhatEventsName() {
        plan.begin(true, Duration.ZERO);
        assertThat(exchange(Duration.ZERO, ofMillis(10))).hasSize(4);
        assertThat(exchange(ofSeconds(30), ofSeconds(30))).containsExactly(BEAT);

        plan.hear(TASKS, "web", ofMillis(30_500));
        plan.hear(TASKS, "removed", ofMillis(30_500));
        plan.hear(SERVICES, "db", ofMillis(30_500));

        assertThat(ask(ofMillis(30_500)))
                .containsExactly(
                        new ListQuery.OfServices(SERVICES, Set.of("db")), new ListQuery.OfServices(TASKS, Set.of("web")));
    }

    @Test
    void aCrashLoopIsReadEveryTwoSeconds() {
        plan.begin(true, Duration.ZERO);
        exchange(Duration.ZERO, ofMillis(10));
        plan.hearOfLoop("web", ofMillis(500));

        assertThat(ask(ofMillis(1900))).isEmpty();
        assertThat(ask(ofSeconds(2))).containsExactly(BEAT, new ListQuery.OfServices(TASKS, Set.of("web")));
    }

    @Test
    void dockerIsAskedForAllTasksAgainAndAgain() {
        plan.begin(false, Duration.ZERO);
        exchange(Duration.ZERO, ofMillis(10));

        assertThat(ask(ofMillis(100))).isEmpty();
        assertThat(ask(ofMillis(200))).containsExactly(new ListQuery.All(TASKS));
    }

    @Test
    void slowAnswersFollowEachOtherWithoutAPause() {
        plan.begin(true, Duration.ZERO);
        exchange(Duration.ZERO, ofSeconds(3));
        plan.hear(TASKS, "web", ofSeconds(1));

        assertThat(exchange(ofSeconds(3), ofSeconds(6))).hasSize(2);
        assertThat(plan.trueAt()).isEqualTo(ofSeconds(3));
        assertThat(plan.took()).isEqualTo(ofSeconds(3));
    }

    @Test
    void aChangeThatIsNotReadYetAgesThePictureAlthoughTheManagerAnswers() {
        plan.begin(true, Duration.ZERO);
        exchange(Duration.ZERO, ofMillis(10));
        plan.hear(TASKS, "web", ofMillis(500));
        assertThat(ask(ofMillis(500))).hasSize(1);

        assertThat(exchange(ofSeconds(9), ofSeconds(9))).containsExactly(BEAT);

        assertThat(plan.trueAt()).isEqualTo(ofMillis(500));
    }
}
