package io.panal.node.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.api.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Reads a webhook's own explanation from its response, without the secret parts of the webhook's URL.
final class WebhookResponses {
    private static final int BODY_BYTES_MAX = 16 << 10;
    private static final int EXPLANATION_CHARACTERS_MAX = 300;
    /// The longest wait for a body after its status.
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(2);
    /// The length from which a part of the URL is also redacted inside a longer word.
    private static final int TOKEN_CHARACTERS_MIN = 8;
    /// The JSON pointers to the explanations of Telegram; of Teams and Google Chat; of Discord and Mattermost; and
    /// of ntfy.
    private static final List<String> EXPLANATIONS = List.of("/description", "/error/message", "/message", "/error");

    private WebhookResponses() {}

    /// Returns the beginning of a body, and closes the stream; an empty string if the body is late or broken.
    static String read(InputStream body) throws IOException, InterruptedException {
        var reading = new FutureTask<>(() -> body.readNBytes(BODY_BYTES_MAX));
        Thread.startVirtualThread(reading);
        try (body) {
            return new String(reading.get(BODY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS), UTF_8).strip();
        } catch (ExecutionException | TimeoutException _) {
            reading.cancel(true);
            return "";
        }
    }

    static boolean isWebPage(String body) {
        return body.startsWith("<");
    }

    /// Returns the explanation in a body as one short line; an empty string for a web page.
    static String findExplanation(String body, URI webhook) {
        String text = isWebPage(body) ? "" : findInJson(body);
        return Printable.line(redact(text, webhook), EXPLANATION_CHARACTERS_MAX).strip();
    }

    /// Returns the explanation in a JSON body, or else the whole body.
    private static String findInJson(String body) {
        try {
            JsonNode json = Codec.JSON.parse(body.getBytes(UTF_8));
            return EXPLANATIONS.stream()
                    .map(json::at)
                    .filter(JsonNode::isString)
                    .map(JsonNode::stringValue)
                    .findFirst()
                    .orElseGet(json::toString);
        } catch (Codec.Malformed _) {
            return body;
        }
    }

    /// Replaces each word of the URL's login, path and query values, because a server may quote the request.
    private static String redact(String text, URI webhook) {
        String login = Objects.toString(webhook.getUserInfo(), "");
        List<String> words = Stream.of(
                        login,
                        Base64.getEncoder().encodeToString(login.getBytes(UTF_8)),
                        webhook.getRawUserInfo(),
                        webhook.getPath(),
                        webhook.getRawPath(),
                        removeNames(Objects.toString(webhook.getQuery(), "")),
                        removeNames(Objects.toString(webhook.getRawQuery(), "")))
                .filter(Objects::nonNull)
                .flatMap(Pattern.compile("[^\\p{L}\\p{N}]+")::splitAsStream)
                .filter(word -> !word.isEmpty())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String redacted = text;
        for (String word : words) {
            String pattern = word.length() >= TOKEN_CHARACTERS_MIN
                    ? "(?i)%s"
                    : "(?:(?<![\\p{L}\\p{N}])|(?<=%%\\p{XDigit}{2}))%s(?![\\p{L}\\p{N}])";
            redacted = redacted.replaceAll(pattern.formatted(Pattern.quote(word)), "xxxxx");
        }
        return redacted;
    }

    private static String removeNames(String query) {
        return query.replaceAll("(^|&)[\\w-]{1,20}=(?=[^&=])", " ");
    }
}
