package io.panal.api.reason;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.Settings;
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
            web.1: failed, task: non-zero exit (3) (2 seconds ago)  | BECAUSE(web.1, TASK_STATE_BECAUSE(failed, EXIT(3), SECONDS(2)))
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
        // A mere comma joins only names, which need no kind.
        assertThat(ReasonKinds.all())
                .filteredOn(kind -> kind != CommonText.PAIR)
                .allSatisfy(kind -> {
                    Wording.Template template = kind.wording().parse();
                    var values = new Object[template.valueCount()];
                    for (Wording.Hole hole : template.holes()) {
                        values[hole.index()] = hole.content() == Wording.Content.REASON
                                ? TaskText.NONE_GIVEN.with()
                                : "v" + hole.index();
                    }
                    Reason reason = kind.with(values);

                    Reason recovered = StoredSentences.recover(reason.sentence());

                    assertThat(recovered.sentence()).isEqualTo(reason.sentence());
                    assertThat(countQuotations(recovered))
                            .as(outline(recovered))
                            .isEqualTo(countQuotations(reason));
                });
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
    @ValueSource(strings = {"service a: ", "no task runs; ", ", and ", " waits for ", "x after 1 s", ": "})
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
