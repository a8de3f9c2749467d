package io.panal.core.health;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Builds the request in which each chat shows a text literally: without markup, mentions or previews of links.
///
/// An alert quotes names and errors that deployers and their containers choose. The tests' `ChatServer` has the
/// source of each chat's rules.
final class ChatMessages {
    /// An invisible character, which splits a sequence that a chat would interpret.
    private static final String ZERO_WIDTH_SPACE = Character.toString(0x200B);
    /// The single angle quotation mark, which resembles `<` and has no meaning in any chat.
    private static final String ANGLE_QUOTE = Character.toString(0x2039);
    /// Matches the `<` that begins a mention or a link in Google Chat or Mattermost.
    private static final Pattern TOKEN_START = Pattern.compile("<(?=[!@]|users/|\\w+:|[^<>|]*\\|)");
    /// Discord's message flag `SUPPRESS_EMBEDS`.
    private static final int SUPPRESS_EMBEDS = 1 << 2;

    private ChatMessages() {}

    /// Builds a message for Slack. It also splits `@name`, which is a mention in the chats that imitate Slack.
    static ObjectNode toSlack(String text) {
        String escaped = text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replaceAll("(?<![\\p{L}\\p{N}])@", "@" + ZERO_WIDTH_SPACE);
        return createObject()
                .put("text", escaped)
                .put("mrkdwn", false)
                .put("unfurl_links", false)
                .put("unfurl_media", false);
    }

    /// Builds an Adaptive Card for Teams. A `TextRun` has no Markdown, but evaluates `{{DATE()}}` and `{{TIME()}}`.
    static ObjectNode toTeams(String text) {
        ObjectNode message = createObject().put("type", "message");
        ArrayNode blocks = message.putArray("attachments")
                .addObject()
                .put("contentType", "application/vnd.microsoft.card.adaptive")
                .putObject("content")
                .put("type", "AdaptiveCard")
                .put("version", "1.2")
                .putArray("body");
        for (String line : text.lines().toList()) {
            blocks.addObject()
                    .put("type", "RichTextBlock")
                    .putArray("inlines")
                    .addObject()
                    .put("type", "TextRun")
                    .put("text", line.replaceAll("\\{\\{(?=DATE|TIME)", "{{" + ZERO_WIDTH_SPACE));
        }
        return message;
    }

    static ObjectNode toDiscord(String text) {
        ObjectNode message = createObject().put("content", toCodeBlock(text)).put("flags", SUPPRESS_EMBEDS);
        message.putObject("allowed_mentions").putArray("parse");
        return message;
    }

    static ObjectNode toGoogleChat(String text) {
        return createObject().put("text", toCodeBlock(replaceTokenStarts(text)));
    }

    /// Builds a message for Mattermost with each line as inline code, which wraps, unlike a code block.
    static ObjectNode toMattermost(String text) {
        return createObject()
                .put(
                        "text",
                        splitBackticks(replaceTokenStarts(text))
                                .lines()
                                .map(line -> "`` " + line + " ``")
                                .collect(Collectors.joining("\n")));
    }

    /// Builds a message for Telegram, which finds mentions and commands in all text that is not preformatted.
    static ObjectNode toTelegram(String text) {
        String stripped = text.strip();
        ObjectNode message = createObject().put("text", stripped);
        message.putArray("entities")
                .addObject()
                .put("type", "pre")
                .put("offset", 0)
                .put("length", stripped.length());
        message.putObject("link_preview_options").put("is_disabled", true);
        return message;
    }

    private static String toCodeBlock(String text) {
        return "```\n" + splitBackticks(text) + "\n```";
    }

    /// Splits each run of backticks, which could end the code around the text.
    private static String splitBackticks(String text) {
        return text.replaceAll("`(?=`)", "`" + ZERO_WIDTH_SPACE);
    }

    /// Replaces the `<` of mentions and links, which have no escape, and can take effect even in code.
    private static String replaceTokenStarts(String text) {
        return TOKEN_START.matcher(text).replaceAll(ANGLE_QUOTE);
    }

    private static ObjectNode createObject() {
        return JsonNodeFactory.instance.objectNode();
    }
}
