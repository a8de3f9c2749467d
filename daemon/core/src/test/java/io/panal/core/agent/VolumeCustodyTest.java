package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Volume;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the step that [VolumeCustody] chooses for a node's local copy of a pinned volume, from the leader's
/// order and the copy's epoch.
class VolumeCustodyTest {
    private static VolumeOrder.Role parseRole(String text) {
        List<String> words = List.of(text.split(" "));
        return switch (words.getFirst()) {
            case "hold" -> new VolumeOrder.Hold(false);
            case "release" -> new VolumeOrder.Release(true, words.contains("inherited") ? "standby" : "");
            case String state ->
                new VolumeOrder.Own(
                        Volume.State.valueOf(state.toUpperCase(Locale.ROOT)),
                        words.contains("moved") ? "transfer" : "",
                        List.of(),
                        words.contains("leaving")
                                ? Optional.of(new VolumeOrder.Send("next", new Id<>("target"), true, false))
                                : Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        };
    }

    @Test
    void theOrdersOfALeaderOfThePreviousReleaseKeepTheirMeaning() {
        assertThat(Stream.of("{\"Release\": {\"IsMoved\": true}}", "{\"Hold\": {}}")
                        .map(json -> Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), VolumeOrder.Role.class)))
                .containsExactly(new VolumeOrder.Release(true, ""), new VolumeOrder.Hold(false));
    }

    @ParameterizedTest(name = "order {0} at epoch 3, {1} of epoch {2} {3}: {4}")
    @CsvSource(delimiter = '|', textBlock = """
            expected        | NOTHING | 0 | -       | CLAIM
            expected        | FILLED  | 0 | -       | CLAIM
            expected        | FILLED  | 1 | -       | SET_ASIDE
            expected        | FILLED  | 2 | -       | CLAIM
            expected        | SHARED  | 0 | -       | GONE
            expected moved  | NOTHING | 0 | arrived | INSTALL
            expected moved  | FILLED  | 0 | arrived | SET_ASIDE
            expected moved  | FILLED  | 2 | arrived | SET_ASIDE
            expected moved  | NOTHING | 0 | -       | MISSING
            expected moved  | FILLED  | 2 | -       | MISSING
            present         | NOTHING | 0 | -       | MISSING
            present         | EMPTY   | 0 | -       | MISSING
            present         | FILLED  | 2 | -       | MISSING
            present         | NOTHING | 0 | removed | GONE
            present         | FILLED  | 3 | -       | KEPT
            present         | FILLED  | 4 | -       | KEPT
            present         | EMPTY   | 3 | vanished | MISSING
            present         | FILLED  | 3 | frozen  | THAW
            present leaving | FILLED  | 3 | -       | FREEZE
            missing         | FILLED  | 3 | -       | KEPT
            removing        | FILLED  | 3 | -       | DELETE
            removing        | FILLED  | 0 | -       | GONE
            hold            | FILLED  | 2 | frozen  | KEPT
            hold            | NOTHING | 0 | -       | RELEASED
            hold            | FILLED  | 2 | -       | FREEZE
            release         | FILLED  | 2 | frozen  | SET_ASIDE
            release inherited | FILLED | 2 | frozen | MAKE_STANDBY
            release inherited | FILLED | 1 | frozen | SET_ASIDE
            release inherited | EMPTY  | 2 | vanished | SET_ASIDE
            release inherited | FILLED | 3 | -      | RELEASED
            release         | FILLED  | 0 | -       | RELEASED
            release         | FILLED  | 4 | -       | RELEASED
            """)
    void onlyACopyOfTheCurrentEpochIsUsedAndOtherCopiesAreNotDeleted(
            String order, Volume.Content content, long epoch, String mark, VolumeCustody.Step step) {
        var held = new VolumeCustody.LocalState(
                content,
                epoch,
                mark.equals("frozen"),
                mark.equals("arrived"),
                mark.equals("removed"),
                mark.equals("vanished"));

        assertThat(VolumeCustody.next(new VolumeOrder(new Id<>("id"), "rows", Map.of(), 3, parseRole(order)), held))
                .isEqualTo(step);
    }
}
