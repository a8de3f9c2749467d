package io.panal.images.manifest;

import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads a stranger's JSON. A value of two bytes becomes objects of a hundred, so their number is limited too.
public final class LimitedJson {
    /// Names and brackets count too; enough for an image that exposes 30,000 ports.
    private static final int MOST_TOKENS = 100_000;

    private LimitedJson() {}

    /// @param what names the document in the message
    /// @throws StreamConstraintsException if the document is too large, with a message for users
    public static JsonNode read(String what, byte[] json, int largestBytes) {
        if (json.length > largestBytes) {
            throw new StreamConstraintsException("%s is larger than %d MiB".formatted(what, largestBytes >> 20));
        }
        try (JsonParser parser = JsonMapper.shared().createParser(json)) {
            for (int count = 1; json.length > MOST_TOKENS && parser.nextToken() != null; count++) {
                if (count > MOST_TOKENS) {
                    throw new StreamConstraintsException("%s has more than %d values".formatted(what, MOST_TOKENS));
                }
            }
        }
        return JsonMapper.shared().readTree(json);
    }
}
