package io.panal.program.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.api.codec.Codec;
import io.panal.api.model.AlertFormat;
import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.api.reason.Reason;
import io.panal.core.health.AlertMessage;
import io.panal.core.health.AlertPlan;
import io.panal.core.health.Receiver;
import io.panal.node.health.Webhooks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests what the readers of each chat see of an alert, and what an administrator sees of a refusal.
class ChatAlertsTest {
    private static final String SHOWN = "Panal swarm s\nCRITICAL: %s\nRemedy: run `panal service why a_b_c`";

    @AutoClose
    private final ChatServer chats;

    ChatAlertsTest() throws IOException {
        chats = new ChatServer("127.0.0.1");
    }

    static List<AlertFormat> allChats() {
        return List.of(
                AlertFormat.SLACK,
                AlertFormat.TEAMS,
                AlertFormat.DISCORD,
                AlertFormat.GOOGLECHAT,
                AlertFormat.MATTERMOST,
                AlertFormat.TELEGRAM,
                AlertFormat.NTFY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            teams https://prod-12.westeurope.logic.azure.com:443/workflows/0a/triggers/manual/paths/invoke?sig=a
            teams https://a.73.environment.api.powerplatform.com/powerautomate/automations/direct/cu/1/workflows/0a/triggers/manual/paths/invoke/?sig=a
            discord https://discord.com/api/webhooks/1/a-b_c
            discord https://canary.discordapp.com/api/v10/webhooks/1/a/slack?thread_id=2
            slack https://hooks.slack.com/services/a/b/c
            googlechat https://chat.googleapis.com/v1/spaces/A-a/messages?key=a&token=b%3D
            mattermost https://example.com/chat/hooks/xxxgeneratedkeyxxx12345678
            telegram https://api.telegram.org/bot1:a-b/sendMessage?chat_id=@news
            ntfy https://:tk_a@ntfy.sh/swarm
            json https://hooks.slack.com/triggers/T1/2/a
            json https://example.com/hooks/redeploy
            json https://example.com/api/webhooks/1/a
            json https://discord.com@example.com/api/webhooks/1/a
            json https://example.com/?next=/v1/spaces/a/messages
            """)
    void aUrlNamesItsChat(String format, String url) {
        assertThat(AlertFormat.ofChatUrl(url).orElse(AlertFormat.JSON).word()).isEqualTo(format);
    }

    @ParameterizedTest
    @EnumSource(names = {"SLACK", "TEAMS", "DISCORD", "GOOGLECHAT", "MATTERMOST", "TELEGRAM"})
    void aChatShowsTheAlertsOfAReceiverThatIsStoredAsJsonOrSlack(AlertFormat chat) throws Exception {
        String cause = "a@sha256:1 & ñ is <none> for 2 > 1";

        assertThat(send(AlertFormat.JSON, chats.url(chat), cause)).isEmpty();
        assertThat(send(AlertFormat.SLACK, chats.url(chat), cause)).isEmpty();

        assertThat(chats.messages(chat)).containsExactly(SHOWN.formatted(cause), SHOWN.formatted(cause));
    }

    @ParameterizedTest
    @MethodSource("allChats")
    void aUsersTextStaysText(AlertFormat chat) throws Exception {
        for (String before : List.of("", "`", "``", "```", "`````")) {
            String cause = before + "x @channel @everyone .@here <!channel> <@123> <users/all> /start *a* _b_ ~c~"
                    + " [d](https://a.test) <https://a.test|e> <f|g> {{DATE(2027-01-01T00:00:00Z)}} &lt; \\";

            assertThat(send(chat, chats.url(chat), cause)).isEmpty();

            assertThat(chats.messages(chat)
                            .getLast()
                            .replace(Character.toString(0x200B), "")
                            .replace(Character.toString(0x2039), "<"))
                    .isEqualTo(SHOWN.formatted(cause));
        }
    }

    @ParameterizedTest
    @MethodSource("allChats")
    void aLongTextIsShortenedToWhatTheChatShows(AlertFormat chat) throws Exception {
        for (String part :
                List.of("`", "&", " @", "\"", Character.toString(0x1F600), "a" + Character.toString(0x1F600))) {
            assertThat(send(chat, chats.url(chat), part.repeat(9000))).isEmpty();
        }

        assertThat(chats.messages(chat))
                .hasSize(6)
                .allSatisfy(
                        text -> assertThat(text).contains("...\nRemedy: run").doesNotContain("?"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SLACK      | 403: invalid_token
            TEAMS      | 401: Not valid.
            DISCORD    | 401: Invalid Webhook Token
            GOOGLECHAT | 400: Invalid request.
            MATTERMOST | 400: Failed to handle the payload for /xxxxx/xxxxx.
            TELEGRAM   | 401: Unauthorized
            NTFY       | 403: forbidden
            """)
    void aRefusalHasTheChatsOwnWords(AlertFormat chat, String words) throws Exception {
        assertThat(send(chat, chats.url(chat).replace(ChatServer.TOKEN, "expired"), "down"))
                .contains("127.0.0.1 responds with status " + words);
    }

    @Test
    void aMessageThatTheChatDropsIsAFailure() throws Exception {
        assertThat(send(AlertFormat.JSON, chats.url(AlertFormat.DISCORD) + "?thread_id=1&wait=false", "down"))
                .contains("127.0.0.1 responds with status 400: Unknown Channel");
        assertThat(send(AlertFormat.JSON, chats.url(AlertFormat.MATTERMOST).replace("/hooks", "/team/hooks"), "down"))
                .contains("127.0.0.1 responds with a web page: check the webhook's URL");
    }

    @Test
    void aUrlCannotTurnMentionsOrMarkupOn() throws Exception {
        String telegram = chats.url(AlertFormat.TELEGRAM).replace("?", "?parse_mode=HTML&") + "&text=";

        assertThat(send(AlertFormat.SLACK, chats.url(AlertFormat.DISCORD) + "/slack", "@here"))
                .isEmpty();
        assertThat(send(AlertFormat.JSON, telegram, "@here")).isEmpty();

        assertThat(chats.messages(AlertFormat.DISCORD)).containsExactly(SHOWN.formatted("@here"));
        assertThat(chats.messages(AlertFormat.TELEGRAM)).containsExactly(SHOWN.formatted("@here"));
    }

    @ParameterizedTest
    @CsvSource({"JSON,/Firing/0/Cause", "SLACK,/text"})
    void aUsersOwnWorkflowKeepsItsFields(AlertFormat format, String field) {
        byte[] body = createBody(createReceiver(format, chats.url(AlertFormat.TEAMS)), "down");

        assertThat(Codec.JSON.parse(body).at(field).stringValue()).contains("down");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | no REQUEST                        | ': no /xxxxx/xxxxx?key=xxxxx%xxxxx Basic xxxxx'
            false | {"detail": "id=my%2Fs3cret"}      | ': {"detail":"id=my%2Fxxxxx"}'
            false | <html>Cannot POST REQUEST</html>  | ''
            true  | the rest never comes              | ''
            """)
    void aRefusalShowsNoPartOfTheUrl(boolean stalls, String body, String words) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            String request = exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization");
            byte[] bytes = body.replace("REQUEST", request).getBytes(UTF_8);
            exchange.sendResponseHeaders(404, bytes.length + (stalls ? 1 : 0));
            exchange.getResponseBody().write(bytes);
            exchange.getResponseBody().flush();
        });
        server.start();
        try {
            String url = "http://ana:pw@127.0.0.1:%d/in/s3cret?key=a%%2Fb"
                    .formatted(server.getAddress().getPort());

            assertThat(send(AlertFormat.JSON, url, "down")).contains("127.0.0.1 responds with status 404" + words);
        } finally {
            server.stop(0);
        }
    }

    /// Sends one alert, and returns the reason of a failure.
    private static Optional<String> send(AlertFormat format, String url, String cause) throws InterruptedException {
        Receiver receiver = createReceiver(format, url);
        return Webhooks.send(receiver, createBody(receiver, cause)).map(AlertPlan.Failure::reason);
    }

    private static byte[] createBody(Receiver receiver, String cause) {
        Problem problem = Problem.of(
                        Problem.Subject.SWARM,
                        Condition.critical(Condition.Kind.SERVICES, "", "run `panal service why a_b_c`"))
                .withCause(Reason.quotation(cause));
        return new AlertMessage(List.of(problem), List.of(), List.of(), List.of())
                .body(receiver, new Id<>("s"), Instant.EPOCH);
    }

    private static Receiver createReceiver(AlertFormat format, String url) {
        return new Receiver(Secret.create(
                new Id<>("r"),
                new Secret.SecretSpec(
                        "r",
                        Map.of(Label.ALERT_FORMAT.key(), format.word()),
                        Base64.getEncoder().encodeToString(url.getBytes(UTF_8)),
                        Optional.empty(),
                        Optional.empty())));
    }
}
