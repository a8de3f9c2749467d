package io.panal.images.transfer;

import io.panal.api.text.Sizes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/// One line of docker's progress output for a pull or a push.
///
/// @param id the layer's short id (twelve digits) or the tag; empty for the whole image
/// @param status docker's status text
/// @param amount the transferred bytes; empty if docker sends an empty `progressDetail` or none
/// @param isStep whether the line is about one layer, and so always has a `progressDetail`
public record PullProgress(Optional<String> id, String status, Optional<Amount> amount, boolean isStep) {
    /// The width of the text progress bar, in characters.
    private static final int BAR_WIDTH = 50;

    /// The progress of one layer's transfer.
    ///
    /// @param current the bytes transferred so far
    /// @param total the total bytes; zero if unknown
    public record Amount(long current, long total) {}

    /// Creates a status line about the whole image, without an id.
    public static PullProgress line(String status) {
        return new PullProgress(Optional.empty(), status, Optional.empty(), false);
    }

    /// Creates a status line about the tag `id`, such as "Pulling from library/nginx".
    public static PullProgress about(String id, String status) {
        return new PullProgress(Optional.of(id), status, Optional.empty(), false);
    }

    /// Creates a line that reports a layer's new state, such as "Pull complete".
    public static PullProgress step(String layer, String status) {
        return new PullProgress(Optional.of(layer), status, Optional.empty(), true);
    }

    /// Creates a line that reports how many bytes of a layer have been transferred.
    ///
    /// @param total the layer's size in bytes; zero if unknown
    public static PullProgress step(String layer, String status, long current, long total) {
        return new PullProgress(Optional.of(layer), status, Optional.of(new Amount(current, total)), true);
    }

    /// Serializes this line to the JSON that docker's clients expect, without a line feed.
    public String json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("status", status);
        if (isStep) {
            fields.put(
                    "progressDetail", amount.map(PullProgress::progressDetail).orElse(Map.of()));
        }
        amount.ifPresent(how -> fields.put("progress", formatProgressBar(how)));
        id.ifPresent(what -> fields.put("id", what));
        return JsonMapper.shared().writeValueAsString(fields);
    }

    /// Returns docker's `progressDetail` JSON fields: `current` bytes, and `total` if known.
    private static Map<String, Object> progressDetail(Amount amount) {
        Map<String, Object> detail = new LinkedHashMap<>();
        detail.put("current", amount.current);
        if (amount.total > 0) {
            detail.put("total", amount.total);
        }
        return detail;
    }

    /// Renders docker's progress bar, such as `[=====> ] 32.77kB/1.069MB`, which some clients print unchanged.
    private static String formatProgressBar(Amount amount) {
        if (amount.total <= 0) {
            return "%8s".formatted(formatSize(amount.current));
        }
        int filled = (int) Math.min(BAR_WIDTH, amount.current * BAR_WIDTH / amount.total);
        String arrow = "=".repeat(filled) + ">" + " ".repeat(BAR_WIDTH - filled);
        String numbers = amount.current > amount.total
                ? "%8s".formatted(formatSize(amount.current))
                : "%8s/%s".formatted(formatSize(amount.current), formatSize(amount.total));
        return "[" + arrow + "] " + numbers;
    }

    /// Formats a size like Docker, with four significant digits and powers of a thousand.
    private static String formatSize(long bytes) {
        return Sizes.decimal(bytes, 4);
    }
}
