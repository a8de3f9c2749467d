package io.panal.api.reason;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.Settings;
import io.panal.api.model.TaskState;
import io.panal.api.schedule.Cron;
import io.panal.api.setting.LabelError;
import io.panal.api.setting.LabelPlace;
import io.panal.api.text.Durations;
import io.panal.api.text.Printable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredSentencesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            task: non-zero exit (3)                                 | EXIT(3)
            no suitable node (1 node not available for new tasks)   | NO_NODE_BECAUSE(ONE_NODE_UNAVAILABLE())
            no suitable node (the moon is full)                     | NO_NODE_BECAUSE(<the moon is full>)
            No such image: x:1 (costs $1 (or more))                 | NO_IMAGE_BECAUSE(x:1, <costs $1 (or more)>)
            its tasks end: task: non-zero exit (1)                  | BECAUSE(ITS_TASKS_END(), EXIT(1))
            service web: a task has failed; no task is ready        | OF_SERVICE(web, AND(A_TASK_FAILED(), NO_TASK_READY()))
            a_b: update rolled back due to failure or early termination of task 1v2: No such image: x:1 (no public registry responds, and for x the variant 1 is not available here) | BECAUSE(a_b, UPDATE_ROLLED_BACK(TASK_ENDED_BECAUSE(1v2, NO_IMAGE_BECAUSE(x:1, VARIANT_UNAVAILABLE(x, 1)))))
            shop_web: it has no task                                | BECAUSE(shop_web, HAS_NO_TASK())
            rpc error: code = Unknown desc = update out of sequence | RPC_ERROR(Unknown, OUT_OF_SEQUENCE())
            unhealthy: GET / on port 80 responds with 500, unlike the previous version; if that is meant, set the label a=false (dockerexec: unhealthy container) | UNHEALTHY_BECAUSE(PROBE_FAILS(/, 80, PROBE_GETS_STATUS(500), a))
            unhealthy: no task runs (dockerexec: unhealthy container) | UNHEALTHY_BECAUSE(<no task runs>)
            No such image: x (manifest for x not found: it is gone) | NO_IMAGE_BECAUSE(x, MANIFEST_NOT_FOUND(x, <it is gone>))
            user ana may not use more than 9 routes in a stack: only an administrator may | NEEDS_ADMINISTRATOR(ana, TOO_MANY_STACK_ROUTES(9))
            web.1: failed, task: non-zero exit (3) (2 seconds ago)  | BECAUSE(web.1, TASK_STATE_BECAUSE(STATE_FAILED(), EXIT(3), SECONDS(2)))
            pending; the task before rejected: boom (2 seconds ago) | TASK_STATE_AFTER_FAILURE(STATE_PENDING(), STATE_REJECTED(), <boom>, SECONDS(2))
            failed: the moon is full                                | <failed: the moon is full>
            node one is disconnected                                | NODE_HAS_STATE(one, STATE_DISCONNECTED())
            port 80/tcp is taken by containers                      | PORT_TAKEN_BY(80/tcp, containers)
            port 80/tcp is taken by a task that is stopping         | PORT_TAKEN_BY(80/tcp, A_STOPPING_TASK())
            its health check fails: no task runs                    | HEALTH_CHECK_FAILS(<no task runs>)
            a depends on b depends on a                             | DEPENDS_ON(a, DEPENDS_ON(b, a))
            web: waits for service db to start: 0 of 1 tasks        | BECAUSE(web, AWAITS_START(db, TASK_COUNT(0, 1)))
            Warning: /a b does not exist: correct the path          | WARNING_LINE(CONTEXT_MISSING(/a b))
            the moon fails to rise and the sun waits for it         | <the moon fails to rise and the sun waits for it>
            write /dev/sda: no space left on device                 | <write /dev/sda: no space left on device>
            disk on fire: call somebody; now                        | <disk on fire: call somebody; now>
            """)
    void aSentenceGetsItsKindAndOtherTextStaysAQuotation(String sentence, String expected) {
        Reason reason = StoredSentences.recover(sentence);

        assertThat(outline(reason)).isEqualTo(expected);
        assertThat(reason.sentence()).isEqualTo(sentence);
    }

    @Test
    void theSentenceOfEachKindIsRecovered() {
        // A mere comma joins only names, which need no kind. A state has its kind only in a sentence.
        assertThat(ReasonKinds.all())
                .filteredOn(kind -> kind != CommonText.PAIR && !(kind instanceof StateText))
                .allSatisfy(kind -> {
                    Wording.Template template = kind.wording().parse();
                    var values = new Object[template.valueCount()];
                    for (Wording.Hole hole : template.holes()) {
                        values[hole.index()] = switch (hole.content()) {
                            case REASON -> TaskText.NONE_GIVEN.with();
                            case STATE -> TaskState.FAILED.word();
                            case WORD, WORDS, NAMES, NAME_OR_REASON, QUOTATION -> "v" + hole.index();
                        };
                    }
                    Reason reason = kind.with(values);

                    Reason recovered = StoredSentences.recover(reason.sentence());

                    assertThat(recovered.sentence()).isEqualTo(reason.sentence());
                    assertThat(countQuotations(recovered))
                            .as(outline(recovered))
                            .isEqualTo(countQuotations(reason));
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            rpc error: code = InvalidArgument desc = service web is too large: with its ports and its previous spec it takes 5MiB, and an entry of the log holds 4MiB until all nodes run Panal 0.5.0
            rpc error: code = InvalidArgument desc = raft message is too large and can't be sent: a change of service web with 9 published ports takes 5MiB, and an entry of the log holds 4MiB, or up to 32MiB that can be compressed; nothing has changed
            rpc error: code = FailedPrecondition desc = node one has the data of volumes a, b: move it with `panal volume move`, or use --force to lose it; the backup of a lies in a directory of the same node, and is lost with it unless other nodes share that
            rpc error: code = InvalidArgument desc = volume db: a standby needs a second node that suits its services, and node two is disconnected. Add a node, change the service, or remove the label a
            rpc error: code = InvalidArgument desc = volume db: a=auto needs three managers, so that two can decide when one is lost, and the swarm has 1: add a node and run `docker node promote NODE`, or remove the label
            rpc error: code = InvalidArgument desc = label a: it has two values, because service web has labels for the same volume: give both the same, or keep them on one
            rpc error: code = InvalidArgument desc = expanding site failed: secret target db not found: add it to the service too
            rpc error: code = InvalidArgument desc = {{ without its }} is not known in a template: use .Service, .Node and .Task, env "NAME", secret "NAME" and config "NAME"
            rpc error: code = InvalidArgument desc = services that wait for each other never start: a depends on b depends on a
            service db is fenced, because it writes to the share data: without a quorum of managers, its task stops after 15 s; it is updated stop-first, not start-first. The label a=false allows two writers
            web keeps its image, which is made from Debian's packages: the official one may refuse its data. After a backup, run `panal service update --image nginx:1 web`
            update paused due to the failure of service db; it is not rolled back, because its update has not completed
            network back has no free address: 5 of 5 are in use
            node two is down: heartbeat failure: choose another node
            node two is unknown: the node left the swarm
            volume db is moving to two: wait for that, or end it with `panal volume cancel db`
            volume db did not move: the rounds of its standby fail: its disk takes no writes: it was cancelled
            volume db has no standby: the label a=5s makes one while its node is up, and `panal volume restore db` returns to a backup
            the standby of volume db cannot take over: two has no whole copy yet. Remove that cause, or wait for one; `panal volume restore db` returns to a backup
            another volume could not be restored with it: try again
            another stack's volume must now move together with db: try again
            another stack's service did not run, because a deployer's code would reach db: an administrator can allow that with its label a=true
            waits for a removed node, which was lost before it confirmed the fence of the previous task
            the service gets no route: middleware auth: its option a is no number
            the service gets no route: no service defines the middleware auth@file, and it may protect this one: name its file with --traefik-file
            no route (service web): Traefik's router 2 of service api comes first for requests to a.test, and may protect it
            one of its routers gets no route, because the entry point "lan" may be private: if everybody may use it, name it with --traefik-entrypoints
            middleware again: it has no effect: Panal tries another task only if it gets no connection
            """)
    void aSentenceOfSeveralKindsKeepsNoQuotation(String sentence) {
        assertHasOnlyKinds(sentence);
    }

    @ParameterizedTest
    @EnumSource
    void eachStateOfATaskHasAKind(TaskState state) {
        Reason reason = StoredSentences.recover(RequestText.TASK_IS_NOT_RUNNING.format(state.word()));

        assertThat(outline(reason)).isEqualTo("TASK_IS_NOT_RUNNING(STATE_%s())".formatted(state));
    }

    @ParameterizedTest
    @ValueSource(strings = {"60 * * * *", "* 5-3 * * *", "* * */0 * *", "* * * moon *", "* * * * 8"})
    void eachErrorOfACronFieldHasAKind(String schedule) {
        assertThatThrownBy(() -> Cron.of(schedule, ""))
                .satisfies(error -> assertHasOnlyKinds(String.valueOf(error.getMessage())));
    }

    @Test
    void eachErrorOfALabelHasAKind() {
        assertThat(Settings.ALL).allSatisfy(setting -> {
            String key = setting.keyFor("name");
            for (LabelPlace place : LabelPlace.values()) {
                Map<String, String> labels = Map.of(key, "¿?", "io.panal.htps", "");
                for (LabelError error : LabelErrors.of(labels, place)) {
                    Reason reason = StoredSentences.recover(
                            error.withPart("volume data").message());

                    assertThat(countQuotations(reason)).as(outline(reason)).isZero();
                }
            }
        });
    }

    @Test
    void eachOfDockersDurationsHasAKind() {
        for (long seconds = 0; seconds < 1_000_000_000L; seconds = seconds * 5 / 4 + 1) {
            assertThat(StoredSentences.recover(Durations.human(seconds).toLowerCase(Locale.ROOT))
                            .isQuotation())
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"service a: ", "no task runs; ", ", and ", " waits for ", "x after 1 s", ": ", "a depends on "})
    void aContainersEndlessTextCostsLittleAndStaysWhole(String piece) {
        String sentence = piece.repeat(5000);

        Reason reason = StoredSentences.recover(sentence);

        assertThat(reason.sentence()).isEqualTo(sentence);
        assertThat(Codec.JSON.read(Codec.JSON.write(reason), Reason.class)).isEqualTo(reason);
    }

    @Test
    void aCutReasonKeepsNothingThatItsSentenceHasLost() {
        Reason whole = CommonText.OF_SERVICE.with("web", Reason.quotation("x".repeat(15) + "secret"));

        assertThat(outline(whole.rewrite(text -> Printable.line(text, 23))))
                .isEqualTo("OF_SERVICE(web, <xxxxxxxxxx...>)");
    }

    @Test
    void theApiSendsAKindWithItsValues() {
        byte[] json = Codec.JSON.write(CommonText.OF_NODE.with("one", "boom"));

        assertThat(new String(json, StandardCharsets.UTF_8)).isEqualTo("""
                {"Kind":"OF_NODE","Values":[{"Text":"one"},{"Kind":"QUOTATION","Text":"boom"}]}""");
    }

    @Test
    void aKindOfALaterReleaseIsUnknown() {
        var later = new Reason("ECLIPSE", List.of(), "");

        assertThat(CommonText.OF_NODE.with("one", later).isKnown()).isFalse();
        assertThat(new Reason("OF_NODE", List.of(), "").isKnown()).isFalse();
    }

    private static void assertHasOnlyKinds(String sentence) {
        Reason reason = StoredSentences.recover(sentence);

        assertThat(reason.sentence()).isEqualTo(sentence);
        assertThat(countQuotations(reason)).as(outline(reason)).isZero();
    }

    private static int countQuotations(Reason reason) {
        return reason.isQuotation()
                ? 1
                : reason.values().stream()
                        .mapToInt(StoredSentencesTest::countQuotations)
                        .sum();
    }

    private static String outline(Reason reason) {
        if (reason.kind().isEmpty() || reason.isQuotation()) {
            return reason.isQuotation() ? "<" + reason.text() + ">" : reason.text();
        }
        return reason.values().stream()
                .map(StoredSentencesTest::outline)
                .collect(Collectors.joining(", ", reason.kind() + "(", ")"));
    }
}
