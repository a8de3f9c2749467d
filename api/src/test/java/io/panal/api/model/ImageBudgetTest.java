package io.panal.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which unused images [ImageBudget] evicts to keep the limits on image bytes and disk usage.
class ImageBudgetTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    /// The stored images for all cases. Each image has 100 exclusive bytes; `a` and `b` share 50 bytes, and `c`
    /// shares 1,000 bytes with an image that is in use.
    private static final List<ImageBudget.Image> IMAGES = List.of(
            image("c", true, 10, Map.of("c", 100L, "base", 1_000L)),
            image("a", true, 30, Map.of("a", 100L, "ab", 50L)),
            image("used", false, 99, Map.of("used", 100L, "base", 1_000L)),
            image("young", true, 4, Map.of("young", 100L)),
            image("b", true, 20, Map.of("b", 100L, "ab", 50L)));

    private static ImageBudget.Image image(String name, boolean isSpare, int minutes, Map<String, Long> parts) {
        return new ImageBudget.Image(name, isSpare, NOW.minus(Duration.ofMinutes(minutes)), parts);
    }

    @ParameterizedTest(name = "{0} bytes allowed, {1} of 10000 free: [{2}]")
    @CsvSource(delimiter = '|', textBlock = """
            450 | 1500 | ''
            449 | 1500 | a=100
            349 | 1500 | a=100 b=150
            0   | 1500 | a=100 b=150 c=100
            999 | 1499 | a=100
            999 | 0    | a=100 b=150 c=100
            """)
    void leastRecentlyUsedImagesAreEvictedUntilBothLimitsHold(long allowed, long free, String removed) {
        var budget = new ImageBudget(allowed, 85, Duration.ofMinutes(5));

        assertThat(budget.removals(IMAGES, new ImageBudget.Disk(10_000, free), NOW).stream()
                        .map(removal -> removal.digest() + "=" + removal.freedBytes())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(removed);
    }
}
