package io.panal.api.model;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The payload format of the messages sent to an alert receiver.
public enum AlertFormat {
    /// Sends alerts in Panal's own JSON format, for generic webhooks.
    JSON,
    /// Sends alerts as messages for a Slack incoming webhook, or for a chat that imitates it.
    SLACK("hooks\\.slack(-gov)?\\.com(:\\d+)?/services/.+", "[^/]+/services/T\\w+/B\\w+/\\w+"),
    /// Sends alerts as Adaptive Cards to a workflow of Microsoft Teams.
    TEAMS(".+/workflows/[^/]+/triggers/[^/]+/paths/invoke", "[^/]+/webhookb2/.+"),
    /// Sends alerts as messages for a Discord webhook.
    DISCORD(
            "(\\w+\\.)?discord(app)?\\.com(:\\d+)?/api/(v\\d+/)?webhooks/.+",
            "[^/]+/api/(v\\d+/)?webhooks/\\d{17,20}/[\\w-]+(/slack)?"),
    /// Sends alerts as messages for a webhook of a Google Chat space.
    GOOGLECHAT("[^/]+/v1/spaces/[^/]+/messages"),
    /// Sends alerts as messages for a Mattermost incoming webhook.
    MATTERMOST(".+/hooks/[a-z0-9]{26}"),
    /// Sends alerts to the method `sendMessage` of a Telegram bot.
    TELEGRAM("api\\.telegram\\.org(:\\d+)?(/.*)?", "[^/]+/bot\\d+:[\\w-]+/sendMessage"),
    /// Sends alerts as plain text to a topic of ntfy.
    NTFY("ntfy\\.[^/]+/[\\w-]{1,64}"),
    /// Sends alerts in the format of Prometheus Alertmanager.
    ALERTMANAGER,
    /// A heartbeat request that lists no problems, sent regularly while the swarm has a working leader.
    PING;

    /// Matches the host and path of this chat's webhooks. A path that only this chat uses counts on any host,
    /// because a chat can have many domains, or be self-hosted.
    private final Pattern hostAndPath;

    /// Creates a format that no URL implies.
    AlertFormat() {
        this("(?!)");
    }

    AlertFormat(String... patterns) {
        hostAndPath = Pattern.compile("(?i)(%s)/*".formatted(String.join("|", patterns)));
    }

    /// Returns the format of the chat whose webhooks have such URLs; empty for any other URL.
    public static Optional<AlertFormat> ofChatUrl(String url) {
        String target = url.replaceFirst("(?s)[?#].*", "").replaceFirst("^https?://([^/]*@)?", "");
        return Stream.of(values())
                .filter(format -> format.hostAndPath.matcher(target).matches())
                .findFirst();
    }

    /// Returns the format's name in labels and options.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the default of [Label#ALERT_PERIOD]: 60 seconds between pings, or for other formats the 30 seconds
    /// that a problem must last before an alert.
    public Duration defaultPeriod() {
        return Duration.ofSeconds(this == PING ? 60 : 30);
    }
}
