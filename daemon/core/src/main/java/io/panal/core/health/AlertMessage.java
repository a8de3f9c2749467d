package io.panal.core.health;

import io.panal.api.codec.Codec;
import io.panal.api.model.AlertFormat;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.api.text.Printable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The content of a single webhook request to an alert receiver.
///
/// Source: Alertmanager, `POST /api/v2/alerts`. [ChatMessages] has the forms of chats.
///
/// @param lasting the problems that were sent before, which are repeated only for Alertmanager
/// @param consequences the problems that result from other problems, and get no separate alert
public record AlertMessage(
        List<Problem> firing, List<Problem> resolved, List<Problem> lasting, List<Problem> consequences) {
    /// A message without problems, sent as a heartbeat ping.
    static final AlertMessage EMPTY = new AlertMessage(List.of(), List.of(), List.of(), List.of());

    /// Limits the size of a request body. Discord accepts 2,000 characters of message content, and other receivers
    /// count the whole body.
    private static final int BYTES_MAX = 2000;
    /// Limits the size of a request to Teams, whose cards have much JSON around each line. Teams accepts 28 KB.
    private static final int CARD_BYTES_MAX = 8000;
    /// The characters that are budgeted per name when the list of affected objects is truncated.
    private static final int NAME_CHARACTERS = 40;

    /// Returns the sample alert that `panal alert test` sends.
    public static AlertMessage test(Instant now) {
        Condition test = Condition.note(Kind.ALERTS, "this is a test of the swarm's alerts", "nothing to do")
                .withSubject("test")
                .withSince(now);
        return new AlertMessage(
                List.of(Problem.of(Problem.Subject.SWARM, test).withoutExplanation()), List.of(), List.of(), List.of());
    }

    /// Returns a message that reports this message's firing problems as resolved.
    public AlertMessage asResolved() {
        return new AlertMessage(List.of(), firing, lasting, consequences);
    }

    /// Merges the alerts of two messages, so that a single webhook request carries both.
    AlertMessage plus(AlertMessage other) {
        return new AlertMessage(
                Stream.concat(firing.stream(), other.firing.stream()).toList(),
                Stream.concat(resolved.stream(), other.resolved.stream()).toList(),
                Stream.concat(lasting.stream(), other.lasting.stream()).toList(),
                consequences);
    }

    /// Returns the firing, ongoing and resolved problems in this message.
    List<Problem> problems() {
        return Stream.of(firing, lasting, resolved).flatMap(List::stream).toList();
    }

    /// Returns whether the alert can be sent to the receiver without truncation. Assumes the longest swarm ID and
    /// timestamp.
    boolean fits(Receiver receiver) {
        return body(receiver, new Id<>("x".repeat(25)), Instant.EPOCH.plusNanos(1), BYTES_MAX).length
                <= bytesMax(receiver);
    }

    /// Serializes the message for a receiver, truncating strings until the body fits. A ping has an empty body.
    public byte[] body(Receiver receiver, Id<Cluster> swarm, Instant now) {
        for (int characters = BYTES_MAX; ; characters = characters * 3 / 4) {
            byte[] body = withTruncatedStrings(characters).body(receiver, swarm, now, characters);
            if (body.length <= bytesMax(receiver) || characters == 0) {
                return body;
            }
        }
    }

    private static int bytesMax(Receiver receiver) {
        return receiver.format() == AlertFormat.TEAMS ? CARD_BYTES_MAX : BYTES_MAX;
    }

    /// Returns a copy with each problem's texts cut to a length, to fit the webhook's size limit.
    private AlertMessage withTruncatedStrings(int characters) {
        UnaryOperator<List<Problem>> cut =
                all -> all.stream().map(problem -> problem.truncate(characters)).toList();
        return new AlertMessage(cut.apply(firing), cut.apply(resolved), cut.apply(lasting), consequences);
    }

    /// Serializes the alerts in a webhook's format.
    ///
    /// @param characters the approximate space for each problem's list of affected objects
    private byte[] body(Receiver receiver, Id<Cluster> swarm, Instant now, int characters) {
        String text = toPlainText(swarm);
        return switch (receiver.format()) {
            case JSON -> Codec.JSON.write(toGenericJson(swarm, characters / NAME_CHARACTERS));
            case SLACK -> Codec.JSON.write(ChatMessages.toSlack(text));
            case TEAMS -> Codec.JSON.write(toWorkflowJson(receiver.labelledFormat(), swarm, characters));
            case DISCORD -> Codec.JSON.write(ChatMessages.toDiscord(text));
            case GOOGLECHAT -> Codec.JSON.write(ChatMessages.toGoogleChat(text));
            case MATTERMOST -> Codec.JSON.write(ChatMessages.toMattermost(text));
            case TELEGRAM -> Codec.JSON.write(ChatMessages.toTelegram(text));
            case NTFY -> text.getBytes(StandardCharsets.UTF_8);
            case ALERTMANAGER -> Codec.JSON.write(toAlertmanagerJson(swarm, now));
            case PING -> new byte[0];
        };
    }

    /// Builds a card for Teams, beside the fields of the labelled format: a user's own workflow has the same kind
    /// of URL, and may read those.
    private ObjectNode toWorkflowJson(AlertFormat labelled, Id<Cluster> swarm, int characters) {
        ObjectNode message = ChatMessages.toTeams(toPlainText(swarm));
        if (labelled == AlertFormat.JSON) {
            message.setAll(toGenericJson(swarm, characters / NAME_CHARACTERS));
        } else if (labelled == AlertFormat.SLACK) {
            message.setAll(ChatMessages.toSlack(toPlainText(swarm)));
        }
        return message;
    }

    /// Builds Panal's default webhook payload, with at most `affectedMax` affected objects per problem.
    private ObjectNode toGenericJson(Id<Cluster> swarm, int affectedMax) {
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("Swarm", swarm.value())
                .put("Text", toPlainText(swarm));
        ArrayNode list = body.putArray("Firing");
        firing.forEach(problem -> list.add(((ObjectNode) Codec.JSON.tree(problem))
                .set(
                        "Affects",
                        Codec.JSON.tree(affectedObjectNames(problem).stream()
                                .limit(affectedMax)
                                .toList()))));
        ArrayNode ends = body.putArray("Resolved");
        resolved.forEach(problem -> ends.add(Codec.JSON.tree(problem)));
        return body;
    }

    /// Returns the names of the other objects whose problems result from this root cause.
    private List<String> affectedObjectNames(Problem cause) {
        return consequences.stream()
                .filter(problem -> problem.follows().equals(cause.object().id())
                        && !problem.object().equals(cause.object()))
                .map(problem -> problem.kind() == Kind.QUORUM
                        ? "quorum"
                        : problem.object().displayName())
                .distinct()
                .toList();
    }

    /// Returns a problem's description for an alert, followed by the affected objects.
    private String summary(Problem problem) {
        List<String> affected = affectedObjectNames(problem);
        return problem.cause()
                + (affected.isEmpty()
                        ? ""
                        : " (affects %s)"
                                .formatted(Printable.line(
                                        Problems.summarizeNames(affected).sentence(), 200)));
    }

    /// Renders the firing alerts with their remedies, and the resolved alerts, as text for a chat.
    private String toPlainText(Id<Cluster> swarm) {
        List<String> lines = new ArrayList<>();
        firing.forEach(problem ->
                lines.add("%s: %s\nRemedy: %s".formatted(problem.severity(), summary(problem), problem.cure())));
        resolved.forEach(problem -> lines.add("RESOLVED: " + problem.cause()));
        return "Panal swarm %.12s\n%s".formatted(swarm.value(), String.join("\n", lines));
    }

    /// Builds the alert array for Alertmanager, with an explicit, distant end time for ongoing problems.
    ///
    /// Alertmanager resolves an alert that is not repeated, which must not happen merely because the swarm has no
    /// leader for a while.
    private ArrayNode toAlertmanagerJson(Id<Cluster> swarm, Instant now) {
        ArrayNode alerts = JsonNodeFactory.instance.arrayNode();
        for (Problem problem : problems()) {
            Duration life = problem.severity() == Severity.NOTE
                    ? AlertPlan.REPEAT_INTERVAL.multipliedBy(2)
                    : Duration.ofHours(4);
            // The severity is a label, so a worse problem is another alert.
            boolean hasEnded = resolved.contains(problem)
                    || firing.stream()
                            .anyMatch(next -> next.id().equals(problem.id()) && next.severity() != problem.severity());
            String word = problem.kind().word();
            ObjectNode alert = alerts.addObject()
                    .put(
                            "startsAt",
                            (problem.since().isBefore(now) && problem.since().isAfter(Instant.EPOCH)
                                            ? problem.since()
                                            : now)
                                    .toString())
                    .put("endsAt", (hasEnded ? now : now.plus(life)).toString());
            alert.putObject("labels")
                    .put("alertname", "Panal" + Character.toUpperCase(word.charAt(0)) + word.substring(1))
                    .put("severity", problem.severity().word())
                    .put("swarm", swarm.value())
                    .put("object", problem.object().displayName())
                    .put("problem", problem.id());
            alert.putObject("annotations").put("summary", summary(problem)).put("description", problem.cure());
        }
        return alerts;
    }
}
