package io.panal.cli.alert;

import io.panal.api.model.AlertFormat;
import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.Settings;
import io.panal.api.request.Operation;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.text.Durations;
import io.panal.api.text.Utf8;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.OwnRights;
import io.panal.client.engine.RequestPath;
import io.panal.client.health.ProblemList;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `panal alert add`, `ls`, `rm` and `test`. An alert receiver is stored as a secret with labels; see
/// `Receiver`.
public final class AlertCommands {
    /// The subcommands of `panal alert`, in the order of the help.
    private static final List<String> NAMES = List.of("add", "ls", "rm", "test");
    /// The default table format and column headers of `alert ls`.
    private static final ListKind LISTING = new ListKind(
            "*alert.alertContext",
            "table {{.Name}}\t{{.Format}}\t{{.Period}}\t{{.Stacks}}\t{{.Severity}}\t{{.Open}}\t{{.Status}}",
            Map.of(
                    "Name",
                    "NAME",
                    "Format",
                    "FORMAT",
                    "Period",
                    "PERIOD",
                    "Stacks",
                    "STACKS",
                    "Severity",
                    "SEVERITY",
                    "Open",
                    "OPEN",
                    "Status",
                    "STATUS"));

    /// The option definitions and help of `alert add`.
    private static final String ADD_OPTIONS = """
            --after duration   Send a problem when it has lasted so long (default 30s)
            --every duration   Time between two pings (default 1m)
            --format string   json, slack, teams, discord, googlechat, mattermost, telegram, ntfy, alertmanager, or ping for a service that watches this swarm (default: the chat that the URL names, or json)
            --severity string   Send problems from this severity on: warning or critical (default "warning")
            --stack list   Send only this stack's problems, their causes, and those of the whole swarm; 'shop-*' means all that begin so
            """;

    private AlertCommands() {}

    /// Returns the command group `panal alert`.
    public static Subcommand group() {
        return new Subcommand.Group("panal alert", "Manage who is told about problems", NAMES, AlertCommands::find);
    }

    /// Returns the subcommand of `panal alert` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "add" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal alert add",
                                        "[OPTIONS] NAME [URL|-]",
                                        "Add a webhook. Its URL is kept in the secret NAME, which may exist already",
                                        ADD_OPTIONS,
                                        new CommandUsage.Arity(1, 2, false)),
                                AlertCommands::add);
                    case "ls", "list" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal alert ls",
                                        "[OPTIONS]",
                                        "List the receivers of alerts",
                                        CommandUsage.TABLE_FORMAT + "-q, --quiet   Only display names\n",
                                        CommandUsage.Arity.NONE),
                                AlertCommands::list);
                    case "rm", "remove" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal alert rm",
                                        "NAME [NAME...]",
                                        "Remove receivers",
                                        "",
                                        CommandUsage.Arity.SOME),
                                (arguments, session) ->
                                        OneByOne.run(arguments.operands(), receiver -> remove(receiver, session)));
                    case "test" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal alert test",
                                        "NAME",
                                        "Have the leader send a test to a receiver",
                                        "",
                                        CommandUsage.Arity.ONE),
                                AlertCommands::test);
                    default -> null;
                });
    }

    /// Implements `alert add`: stores a webhook URL in a new secret, or labels an existing secret as an alert
    /// receiver.
    private static int add(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.operand(0);
        if (name.contains("/")) {
            throw CommandFailure.because("the name comes before the URL: panal alert add NAME URL");
        }
        Optional<String> url = arguments.operands().size() == 2
                ? Optional.of(readWebhookUrl(arguments.operand(1), session))
                : Optional.empty();
        Map<String, String> labels = labelsFromOptions(arguments, chooseFormat(arguments, url));
        EngineClient engine = session.engine();
        Optional<SecretView> secret = findSecret(name, engine);
        if (ProblemList.read(engine, false).isEmpty()) {
            throw CommandFailure.because("this daemon sends no alerts: it is Docker, or an older Panal");
        }
        if (!OwnRights.read(engine).admin()) {
            labels.put(Deployment.STACK, requireOneStack(name, arguments));
        }
        if (secret.filter(AlertCommands::isReceiver).isPresent()) {
            throw CommandFailure.because(
                    "receiver %1$s exists already: to change it, run `panal alert rm %1$s` first".formatted(name));
        }
        if (secret.isPresent() == url.isPresent()) {
            throw CommandFailure.because(
                    secret.isPresent()
                            ? "secret %s exists already: choose another name, or leave out the URL if the secret contains it"
                                    .formatted(name)
                            : "there is no secret %s: give the URL after the name, or - to read it from the standard input"
                                    .formatted(name));
        }
        if (secret.isPresent()) {
            secret.get().labels().forEach(labels::putIfAbsent);
            relabel(secret.get(), labels, engine);
        } else {
            labels.put(Label.ALERT_OWNED.key(), "true");
            String encoded =
                    Base64.getEncoder().encodeToString(url.orElseThrow().getBytes(StandardCharsets.UTF_8));
            engine.post(Operation.SECRET_CREATE, Map.of("Name", name, "Labels", labels, "Data", encoded));
        }
        session.out().println(name);
        session.err().println("Nothing has checked the address yet: run `panal alert test %s`.".formatted(name));
        return 0;
    }

    /// Returns the stack to which a deployer's receiver belongs.
    private static String requireOneStack(String name, Arguments arguments) throws CommandFailure {
        String stack = String.join(",", arguments.all("stack"));
        if (stack.isEmpty() || !name.startsWith(stack + "_")) {
            throw CommandFailure.because(
                    "a deployer's receiver is for one stack, and is named after it: panal alert add --stack shop shop_chat URL");
        }
        return stack;
    }

    /// Returns the format of `--format`, or else that of the chat that the URL names.
    private static AlertFormat chooseFormat(Arguments arguments, Optional<String> url) throws CommandFailure {
        String word = arguments.text(
                "format",
                url.flatMap(AlertFormat::ofChatUrl).orElse(AlertFormat.JSON).word());
        String words = String.join(
                ", ", Stream.of(AlertFormat.values()).map(AlertFormat::word).toList());
        AlertFormat format = Settings.of(Map.of(Label.ALERT_FORMAT.key(), word), LabelPlace.SECRET)
                .find(Label.ALERT_FORMAT)
                .orElseThrow(() -> arguments.invalid("format", word, "must be one of " + words));
        if (format == AlertFormat.TELEGRAM
                && url.isPresent()
                && !url.get().matches("(?i).*/sendMessage\\?(.*&)?chat_id=[^&].*")) {
            throw CommandFailure.because(
                    "Telegram's URL needs the method and the chat: 'https://api.telegram.org/botTOKEN/sendMessage?chat_id=ID'");
        }
        return format;
    }

    /// Converts a format and the options to the labels of the secret that stores an alert receiver.
    private static Map<String, String> labelsFromOptions(Arguments arguments, AlertFormat format)
            throws CommandFailure {
        boolean isPing = format == AlertFormat.PING;
        if (arguments.has(isPing ? "after" : "every")) {
            throw CommandFailure.because("--every is for --format ping, and --after for the other formats");
        }
        String flag = isPing ? "every" : "after";
        String period =
                arguments.text(flag, Durations.format(format.defaultPeriod().toNanos()));
        if (Durations.parse(period)
                .filter(time -> time.toSeconds() >= (isPing ? 5 : 0))
                .isEmpty()) {
            throw arguments.invalid(flag, period, isPing ? "must be at least 5s" : "must not be negative");
        }
        Map<String, String> labels =
                new TreeMap<>(Map.of(Label.ALERT_FORMAT.key(), format.word(), Label.ALERT_PERIOD.key(), period));
        for (var choice : Map.of("severity", Label.ALERT_SEVERITY, "stack", Label.ALERT_STACKS)
                .entrySet()) {
            if (arguments.has(choice.getKey())) {
                String value = String.join(",", arguments.all(choice.getKey()));
                labels.put(choice.getValue().key(), value);
                if (value.isBlank()
                        || Settings.of(labels, LabelPlace.SECRET)
                                .find(choice.getValue())
                                .isEmpty()) {
                    throw arguments.invalid(
                            choice.getKey(),
                            value,
                            "must be " + choice.getValue().type().description());
                }
            }
        }
        return labels;
    }

    /// Returns the validated HTTP(S) URL, from the argument or, for `-`, from stdin.
    private static String readWebhookUrl(String operand, Session session) throws CommandFailure, IOException {
        String text = (operand.equals("-")
                        ? Utf8.decode(session.in().readAllBytes(), "standard input", IOException::new)
                        : operand)
                .strip();
        try {
            URI address = new URI(text);
            if (text.matches("https?://.*") && address.getHost() != null && address.getPort() <= 65_535) {
                return text;
            }
        } catch (URISyntaxException malformed) {
            throw CommandFailure.because(
                    "the URL is malformed: " + malformed.getReason().toLowerCase(Locale.ROOT));
        }
        throw CommandFailure.because("the URL must begin with http:// or https:// and a host that the managers reach");
    }

    /// Implements `alert ls`: prints the alert receivers, each with the delivery status.
    private static int list(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (SecretView secret : SecretView.listOf(session.engine()
                .list(RequestPath.of(Operation.SECRET_LIST)
                        .filters(Map.of("label", List.of(Label.ALERT_FORMAT.key())))))) {
            Map<String, String> labels = secret.labels();
            String error = secret.alertsError();
            String fine = secret.hasAlertsDeliveredAt() ? "accepted" : "nothing sent yet";
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("Name", secret.name());
            row.put("Format", labels.get(Label.ALERT_FORMAT.key()));
            row.put("Period", labels.getOrDefault(Label.ALERT_PERIOD.key(), ""));
            row.put("Stacks", labels.getOrDefault(Label.ALERT_STACKS.key(), "all"));
            row.put("Severity", Settings.of(labels, LabelPlace.SECRET).value(Label.ALERT_SEVERITY));
            row.put("Open", Integer.toString(secret.alertsProblems().size()));
            row.put("Status", error.isEmpty() ? fine : "failing: " + error);
            rows.add(row);
        }
        rows.sort(Comparator.comparing(row -> String.valueOf(row.get("Name"))));
        String format = arguments.text("format");
        session.out().print(LISTING.render(arguments.isOn("quiet") && format.isEmpty() ? "{{.Name}}" : format, rows));
        return 0;
    }

    /// Implements `alert test`: makes the leader send a test alert to the named webhook.
    private static int test(Arguments arguments, Session session) throws CommandFailure, IOException {
        session.engine().post(RequestPath.of(Operation.ALERT_TEST, arguments.operand(0)), null);
        session.out().println(arguments.operand(0) + " has accepted the test. Check that it has arrived there.");
        return 0;
    }

    /// Removes an alert receiver. Deletes the receiver's secret if created by `alert add`; otherwise only removes
    /// the alert labels.
    private static void remove(String name, Session session) throws CommandFailure, IOException {
        SecretView secret = findSecret(name, session.engine())
                .filter(AlertCommands::isReceiver)
                .orElseThrow(
                        () -> CommandFailure.because("there is no receiver %s: see `panal alert ls`".formatted(name)));
        Map<String, String> labels = new TreeMap<>(secret.labels());
        if (Settings.of(labels, LabelPlace.SECRET).value(Label.ALERT_OWNED)) {
            session.engine().delete(Operation.SECRET_REMOVE, secret.id());
        } else {
            labels.keySet().removeIf(label -> label.startsWith(Setting.PREFIX + "alert."));
            relabel(secret, labels, session.engine());
        }
        session.out().println(name);
    }

    private static Optional<SecretView> findSecret(String name, EngineClient engine) throws IOException {
        return SecretView.listOf(
                        engine.list(RequestPath.of(Operation.SECRET_LIST).filters(Map.of("name", List.of(name)))))
                .stream()
                .filter(secret -> secret.name().equals(name))
                .findFirst();
    }

    /// Returns whether a secret is labelled as the URL of an alert webhook.
    private static boolean isReceiver(SecretView secret) {
        return secret.labels().containsKey(Label.ALERT_FORMAT.key());
    }

    /// Replaces all labels of a secret through the Engine API.
    private static void relabel(SecretView secret, Map<String, String> labels, EngineClient engine) throws IOException {
        engine.post(
                RequestPath.of(Operation.SECRET_UPDATE, secret.id()).with("version", secret.version()),
                secret.spec().put("Labels", labels).map());
    }
}
