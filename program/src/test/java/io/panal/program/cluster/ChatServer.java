package io.panal.program.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.panal.api.codec.Codec;
import io.panal.api.model.AlertFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// A stand-in for the webhooks of seven chats, which refuses and drops what they do.
///
/// It keeps what a reader would see. Whatever a chat would interpret as a mention, a link or markup becomes
/// [#INTERPRETED].
final class ChatServer implements AutoCloseable {
    static final String INTERPRETED = "(interpreted)";
    /// The credential in each chat's URL, as long as an ID of Mattermost.
    static final String TOKEN = "x7k3q9w1z5m8r4t6y3p1n9b5d8";

    /// Each chat's path. Teams' is from github.com/caronc/apprise/issues/1405.
    private static final Map<AlertFormat, String> PATHS = Map.of(
            AlertFormat.SLACK, "/services/T024BE7LD/B024BE7LH/%s",
            AlertFormat.TEAMS, "/powerautomate/automations/direct/workflows/0a1b/triggers/manual/paths/invoke?sig=%s",
            AlertFormat.DISCORD, "/api/webhooks/223704706495545344/%s",
            AlertFormat.GOOGLECHAT, "/v1/spaces/AAAA/messages?key=AIza&token=%s",
            AlertFormat.MATTERMOST, "/hooks/%s",
            AlertFormat.TELEGRAM, "/bot123456:%s/sendMessage?chat_id=-100",
            AlertFormat.NTFY, "/%s");
    /// The markup that Markdown and its relatives share.
    private static final String MARKUP = "\\*[^*\\n]+\\*|\\b_[^_\\n]+_\\b|~[^~\\n]+~|\\[[^]]*]\\([^)]*\\)";

    private final HttpServer server;
    private final Map<AlertFormat, List<String>> messages = new ConcurrentHashMap<>();

    /// A request to a webhook.
    ///
    /// @param json the body; missing unless it is JSON with that content type
    private record Request(String path, String query, String text, JsonNode json) {
        boolean hasToken() {
            return Pattern.compile(TOKEN + "\\b").matcher(path + "?" + query).find();
        }

        String field(String name) {
            return json.path(name).stringValue("");
        }
    }

    private record Reply(int status, String body) {}

    ChatServer(String host) throws IOException {
        server = HttpServer.create(new InetSocketAddress(host, 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url(AlertFormat chat) {
        InetSocketAddress address = server.getAddress();
        return "http://%s:%d".formatted(address.getHostString(), address.getPort())
                + Objects.requireNonNull(PATHS.get(chat)).formatted(TOKEN);
    }

    /// Returns the messages that a chat shows.
    List<String> messages(AlertFormat chat) {
        return messages.computeIfAbsent(chat, _ -> new CopyOnWriteArrayList<>());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            boolean isJson =
                    "application/json".equals(exchange.getRequestHeaders().getFirst("Content-Type"));
            Reply reply = route(new Request(
                    exchange.getRequestURI().getPath(),
                    Objects.toString(exchange.getRequestURI().getQuery(), ""),
                    new String(body, UTF_8),
                    isJson ? Codec.JSON.parse(body) : MissingNode.getInstance()));
            exchange.sendResponseHeaders(reply.status(), reply.body().isEmpty() ? -1 : 0);
            exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
        }
    }

    private Reply route(Request request) {
        return switch (request.path().split("/", -1)[1]) {
            case "services" -> postToSlack(request);
            case "powerautomate" -> postToTeams(request);
            case "api" -> postToDiscord(request);
            case "v1" -> postToGoogleChat(request);
            case "hooks" -> postToMattermost(request);
            case "bot123456:" + TOKEN -> postToTelegram(request);
            case "bot123456:expired" -> new Reply(401, "{\"ok\":false,\"description\":\"Unauthorized\"}");
            // Mattermost serves its web application at each path that it does not know.
            case "team" -> new Reply(200, "<!doctype html><title>Mattermost</title>");
            default -> postToNtfy(request);
        };
    }

    /// Source: api.slack.com, "Formatting text for app surfaces". Errors are plain words.
    private Reply postToSlack(Request request) {
        if (!request.hasToken()) {
            return new Reply(403, "invalid_token");
        }
        if (request.field("text").isEmpty()) {
            return new Reply(400, "no_text");
        }
        String text = interpret(request.field("text"), "<[^>]*>");
        // Mattermost and others take this form too, and see a mention in @name.
        text = interpret(text, "(?<!\\p{Alnum})@\\w+");
        text = request.json().path("mrkdwn").booleanValue(true) ? interpret(text, MARKUP) : text;
        messages(AlertFormat.SLACK)
                .add(text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&"));
        return new Reply(200, "ok");
    }

    /// Sources: a workflow responds first, and then fails without a card in `attachments`
    /// (github.com/MicrosoftDocs/msteams-docs/issues/11302). A `TextBlock` has Markdown and date functions, and a
    /// `RichTextBlock` has no Markdown (learn.microsoft.com/adaptive-cards/authoring-cards/text-features).
    private Reply postToTeams(Request request) {
        if (!request.hasToken()) {
            return new Reply(401, "{\"error\":{\"code\":\"AuthorizationFailed\",\"message\":\"Not valid.\"}}");
        }
        for (JsonNode attachment : request.json().path("attachments")) {
            JsonNode card = attachment.path("content");
            if (attachment.path("contentType").stringValue("").equals("application/vnd.microsoft.card.adaptive")
                    && card.path("type").stringValue("").equals("AdaptiveCard")
                    && card.path("version").stringValue("").matches("1\\.[2-5]")
                    && request.text().length() * 2 <= 28_000) {
                String text = card.path("body")
                        .valueStream()
                        .map(block -> block.path("type").stringValue("").equals("RichTextBlock")
                                ? String.join("", block.path("inlines").findValuesAsString("text"))
                                : interpret(block.path("text").stringValue(""), MARKUP))
                        .collect(Collectors.joining("\n"));
                messages(AlertFormat.TEAMS).add(interpret(text, "\\{\\{(DATE|TIME)\\(.*?}}"));
            }
        }
        return new Reply(202, "");
    }

    /// Source: discord/discord-api-docs, "Execute Webhook" and "Execute Slack-Compatible Webhook". Without `wait`,
    /// a message that is not saved gets no error. The query's `thread_id` names a thread that does not exist.
    private Reply postToDiscord(Request request) {
        String content = request.field(request.path().endsWith("/slack") ? "text" : "content");
        if (!request.hasToken()) {
            return new Reply(401, "{\"message\":\"Invalid Webhook Token\",\"code\":50027}");
        }
        if (content.isEmpty() || content.length() > 2000) {
            return new Reply(400, "{\"message\":\"Invalid Form Body\",\"code\":50035}");
        }
        if (request.query().contains("thread_id=")) {
            return request.query().contains("wait=true")
                    ? new Reply(400, "{\"message\":\"Unknown Channel\",\"code\":10003}")
                    : new Reply(204, "");
        }
        boolean allowsMentions = request.path().endsWith("/slack")
                || !request.json().at("/allowed_mentions/parse").toString().equals("[]");
        String text = allowsMentions ? interpret(content, "@everyone|@here|<@[!&]?\\d+>") : content;
        messages(AlertFormat.DISCORD).add(interpretOutsideCode(text, "```", MARKUP + "|<[@#t]\\S+>"));
        return new Reply(200, "{}");
    }

    /// Source: developers.google.com/chat/api/guides/message-formats/text, which has no escape for `<`. Google's
    /// APIs refuse unknown fields.
    private Reply postToGoogleChat(Request request) {
        if (!request.hasToken() || !List.copyOf(request.json().propertyNames()).equals(List.of("text"))) {
            return new Reply(400, "{\"error\":{\"code\":400,\"message\":\"Invalid request.\"}}");
        }
        String text = interpret(request.field("text"), "<(users/|https?:)[^>]*>");
        messages(AlertFormat.GOOGLECHAT).add(interpretOutsideCode(text, "```", MARKUP));
        return new Reply(200, "{}");
    }

    /// Source: mattermost/mattermost, `server/channels/app`. `slack.go` and `webhook.go` rewrite Slack's mentions
    /// and links in the whole text; `getExplicitMentions` skips code.
    private Reply postToMattermost(Request request) {
        if (!request.hasToken() || request.field("text").isEmpty()) {
            return new Reply(400, "{\"message\":\"Failed to handle the payload for %s.\"}".formatted(request.path()));
        }
        String text = interpret(request.field("text"), "<!(channel|here|all)>|<@\\w+>|<[^\\n<|>]+\\|[^|\\n>]+>");
        messages(AlertFormat.MATTERMOST).add(interpretOutsideCode(text, "``", MARKUP + "|(?<!\\p{Alnum})@\\w+"));
        return new Reply(200, "ok");
    }

    /// Source: tdlib/telegram-bot-api, `Client.cpp`. Parameters come from the query and the body, and `parse_mode`
    /// replaces `entities`. Mentions are found outside code (github.com/fastagent-sh/fastagent/pull/103).
    private Reply postToTelegram(Request request) {
        String text = request.field("text");
        if (!request.query().contains("chat_id=") && !request.json().has("chat_id")) {
            return new Reply(400, "{\"ok\":false,\"description\":\"Bad Request: chat_id is empty\"}");
        }
        boolean isValid =
                !text.isEmpty() && text.length() <= 4096 && UTF_8.newEncoder().canEncode(text);
        if (!isValid || request.query().contains("parse_mode=")) {
            return new Reply(400, "{\"ok\":false,\"description\":\"Bad Request: can't parse the text\"}");
        }
        JsonNode entity = request.json().at("/entities/0");
        boolean isCode = entity.path("type").stringValue("").matches("pre|code")
                && entity.path("offset").intValue(-1) == 0
                && entity.path("length").intValue(0) == text.length();
        messages(AlertFormat.TELEGRAM).add(isCode ? text : interpret(text, "\\B[@/]\\w+"));
        return new Reply(200, "{\"ok\":true}");
    }

    /// Source: binwiederhier/ntfy, `server/server.go`. The body is the message; above 4 KiB, an attachment.
    private Reply postToNtfy(Request request) {
        if (!request.hasToken()) {
            return new Reply(403, "{\"code\":40301,\"http\":403,\"error\":\"forbidden\"}");
        }
        boolean isAttachment = request.text().getBytes(UTF_8).length > 4096;
        messages(AlertFormat.NTFY).add(isAttachment ? "You received a file: attachment.txt" : request.text());
        return new Reply(200, "{\"event\":\"message\"}");
    }

    private static String interpret(String text, String pattern) {
        return text.replaceAll(pattern, INTERPRETED);
    }

    /// Removes the delimiters of code, and interprets the text outside them.
    private static String interpretOutsideCode(String text, String delimiter, String pattern) {
        var result = new StringBuilder();
        String[] parts = text.split(" ?%s ?".formatted(delimiter), -1);
        for (int at = 0; at < parts.length; at++) {
            boolean isCode = at % 2 == 1 && at + 1 < parts.length;
            result.append(isCode ? parts[at] : interpret(parts[at], pattern));
        }
        return result.toString().strip();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
