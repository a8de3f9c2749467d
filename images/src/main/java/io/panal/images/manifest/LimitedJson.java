package io.panal.images.manifest;

import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Reads a stranger's JSON. A value of two bytes becomes objects of a hundred, so their number is limited too.
public final class LimitedJson {
    /// Names and brackets count too; enough for an image that exposes 30,000 ports.
    private static final int TOKENS_MAX = 100_000;

    private LimitedJson() {}

    /// @param documentName names the document in the message
    /// @throws StreamConstraintsException if the document is too large, with a message for users
    public static JsonNode read(String documentName, byte[] json, int bytesMax) {
        if (json.length > bytesMax) {
            throw new StreamConstraintsException("%s is larger than %d MiB".formatted(documentName, bytesMax >> 20));
        }
        try (JsonParser parser = JsonMapper.shared().createParser(json)) {
            for (int count = 1; json.length > TOKENS_MAX && parser.nextToken() != null; count++) {
                if (count > TOKENS_MAX) {
                    throw new StreamConstraintsException("%s has more than %d values".formatted(documentName, TOKENS_MAX));
                }
            }
        }
        return JsonMapper.shared().readTree(json);
    }
}
