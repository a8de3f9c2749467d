package io.panal.images.transfer;

import io.panal.core.text.Sizes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/// One line of docker's progress output.
///
/// @param id the layer (twelve digits) or tag; empty for the whole image
/// @param status docker's text
/// @param amount the progress; empty if docker sends an empty `progressDetail` or none
/// @param isStep whether the line is about one layer, which always has a `progressDetail`
public record PullProgress(Optional<String> id, String status, Optional<Amount> amount, boolean isStep) {
    private static final int BAR_WIDTH = 50;

    /// @param current bytes so far
    /// @param total bytes in all; zero if unknown
    public record Amount(long current, long total) {}

    /// A line about the whole image.
    public static PullProgress line(String status) {
        return new PullProgress(Optional.empty(), status, Optional.empty(), false);
    }

    /// A line about a tag.
    public static PullProgress about(String id, String status) {
        return new PullProgress(Optional.of(id), status, Optional.empty(), false);
    }

    /// A layer reached a state.
    public static PullProgress step(String layer, String status) {
        return new PullProgress(Optional.of(layer), status, Optional.empty(), true);
    }

    /// A layer is being transferred.
    public static PullProgress step(String layer, String status, long current, long total) {
        return new PullProgress(Optional.of(layer), status, Optional.of(new Amount(current, total)), true);
    }

    /// JSON for docker's clients, without a line end.
    public String json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("status", status);
        if (isStep) {
            fields.put("progressDetail", amount.map(PullProgress::progressDetail).orElse(Map.of()));
        }
        amount.ifPresent(how -> fields.put("progress", formatProgressBar(how)));
        id.ifPresent(what -> fields.put("id", what));
        return JsonMapper.shared().writeValueAsString(fields);
    }

    private static Map<String, Object> progressDetail(Amount amount) {
        Map<String, Object> detail = new LinkedHashMap<>();
        detail.put("current", amount.current);
        if (amount.total > 0) {
            detail.put("total", amount.total);
        }
        return detail;
    }

    /// `[=====>    ]  32.77kB/1.069MB`, which some clients print unchanged.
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

    /// Docker's format for sizes: four digits, powers of a thousand.
    private static String formatSize(long bytes) {
        return Sizes.decimal(bytes, 4);
    }
}
