package io.panal.core.volume;

import io.panal.api.Hashes;
import io.panal.api.model.Deployment;
import io.panal.api.model.Volume;
import java.time.Instant;
import java.util.List;

/// Creates and compares the tag that says to which stack a volume belonged when a snapshot was made.
///
/// A repository knows a volume only by its name, and outlives it. A later volume of that name may be another
/// stack's, such as `shop_sso_db` in the stacks `shop` and `shop_sso`.
public final class StackTags {
    private static final String PREFIX = "stack=";

    private StackTags() {}

    /// Returns the tag for the volume's next snapshot. A name that restic could split is replaced by its hash.
    public static String tagOf(Volume volume) {
        String stack = volume.labels().getOrDefault(Deployment.STACK, "");
        return PREFIX + (stack.matches("[\\w.-]{0,64}") ? stack : "#" + Hashes.hex(stack));
    }

    /// Returns whether a snapshot under the volume's name has the data of the volume's present stack. A snapshot
    /// of a release without this tag counts only if it is not older than the volume.
    public static boolean isOfStack(Volume volume, List<String> tags, Instant savedAt) {
        return tags.stream().anyMatch(tag -> tag.startsWith(PREFIX))
                ? tags.contains(tagOf(volume))
                : !savedAt.isBefore(volume.meta().createdAt());
    }
}
