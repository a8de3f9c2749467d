package io.panal.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how [Release] compares Panal versions, and derives the minimum version that can read a value from the
/// value's [Since] annotations.
class ReleaseTest {
    private record Door(
            String name,
            @Since("0.3.0") Optional<String> colour,
            @Since("0.2.0") int locks) {}

    private sealed interface Room {}

    private record Hall(List<Door> doors) implements Room {}

    @Since("0.10.0")
    private record Cellar() implements Room {}

    private record House(Map<String, Room> rooms) {}

    private static House houseWith(Room room) {
        return new House(Map.of("one", room));
    }

    @Test
    void aValueRequiresTheNewestReleaseAmongItsParts() {
        assertThat(Release.neededBy(houseWith(new Hall(List.of(new Door("a", Optional.empty(), 0))))))
                .isEmpty();
        assertThat(Release.neededBy(houseWith(new Hall(List.of(new Door("a", Optional.empty(), 1))))))
                .contains("0.2.0");
        assertThat(Release.neededBy(houseWith(
                        new Hall(List.of(new Door("a", Optional.of("red"), 1), new Door("b", Optional.empty(), 1))))))
                .contains("0.3.0");
        assertThat(Release.neededBy(List.of(houseWith(new Cellar()), houseWith(new Hall(List.of())))))
                .contains("0.10.0");
    }

    @ParameterizedTest(name = "{0} is older than {1}: {2}")
    @CsvSource({
        "0.1.0,0.2.0,true",
        "0.2.0,0.10.0,true",
        "0.2.0,0.2.0,false",
        "1.0.0,0.2.0,false",
        "'',0.2.0,true",
        "0.1.0,'',false"
    })
    void releasesAreComparedByTheirNumbers(String release, String other, boolean isOlder) {
        assertThat(Release.isOlder(release, other)).isEqualTo(isOlder);
    }

    @Test
    void dataThatRequiresANewerReleaseIsRejected() {
        Release.requireAtLeast("");
        Release.requireAtLeast(Release.CURRENT);
        assertThatThrownBy(() -> Release.requireAtLeast("99.0.0"))
                .hasMessageContaining("install 99.0.0 or later on this node");
    }
}
