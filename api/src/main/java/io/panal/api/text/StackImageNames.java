package io.panal.api.text;

import io.panal.api.Hashes;
import java.util.Locale;
import java.util.regex.Pattern;

/// Names the images that deployers build, and the label that reserves a built image for its stack.
public final class StackImageNames {
    /// The domain of these names, for which no registry is ever queried. Without a domain, the stack `library`
    /// could replace `nginx`, and a missing image would come from an untrusted account of Docker Hub.
    public static final String DOMAIN = "panal.internal";
    /// The image label with the stack for which the image was built. The label is a part of the image, so the
    /// label reaches every node and backup. A forged label only restricts the forger's image.
    public static final String STACK_LABEL = "internal.panal.stack";
    /// The container label with the stack for which a promoted image was built. The leader checks who sets it.
    public static final String PROMOTED_LABEL = "internal.panal.promoted-from";

    /// Matches the names of stacks and services for which images are built.
    private static final Pattern VALID_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}");
    /// Matches the names that can be a segment of a repository's path without a change.
    private static final Pattern PLAIN_NAME = Pattern.compile("[a-z0-9]+([._-][a-z0-9]+)*");

    private StackImageNames() {}

    /// Returns whether images can be built for a stack or service of this name.
    public static boolean isValid(String name) {
        return VALID_NAME.matcher(name).matches();
    }

    /// Returns the start of the names of all images of a stack, such as `panal.internal/shop/`.
    public static String prefix(String stack) {
        return DOMAIN + "/" + encode(stack) + "/";
    }

    /// Returns the name of a service's latest image, such as `panal.internal/shop/web:latest`.
    public static String of(String stack, String service) {
        return prefix(stack) + encode(service) + ":latest";
    }

    /// Returns the name that Compose uses for a service without `image`: `stack-service` in lower case.
    public static String ofCompose(String stack, String service) {
        return (stack + "-" + service).toLowerCase(Locale.ROOT);
    }

    /// Converts a name to a path segment. Different names, such as `Shop` and `shop`, get different segments.
    private static String encode(String name) {
        return PLAIN_NAME.matcher(name).matches()
                ? name
                : name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "") + "__"
                        + Hashes.hex(name).substring(0, 16);
    }
}
