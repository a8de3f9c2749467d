package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Condition;
import io.panal.api.model.Label;
import io.panal.api.model.Settings;
import io.panal.api.request.Operation;
import io.panal.api.setting.Access;
import io.panal.api.setting.Grant;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import io.panal.cli.command.Subcommand;
import io.panal.node.metrics.Metric;
import io.panal.program.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests that the manual's reference pages for commands, labels, metrics and problems match the text generated
/// from the code. `./test ReferencePagesTest -Dpanal.rewrite=true` regenerates the pages.
class ReferencePagesTest {
    private static final Pattern COMMANDS = Pattern.compile("(?m)^.*Commands:\n((?: +.*\n)+)");
    private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z][a-z-]*) {2,}");

    @Test
    void theCommandsPageIsUpToDate() throws Exception {
        Method outside = Main.class.getDeclaredMethod("commands");
        outside.setAccessible(true);
        var cli = new Cli(((List<?>) outside.invoke(null))
                .stream().map(Subcommand.class::cast).toList());

        compare("commands", """
                # Commands

                This page has the help of each command of `panal`. Commands that the `docker` client has too work with either
                client; for containers and images, use `docker`. `panal manual` prints the address of this manual. In
                the source tree there are also `build`, `package` and `release`.
                """ + renderHelp(cli, List.of()));
    }

    @Test
    void theLabelsPageIsUpToDate() throws IOException {
        String page = """
                # Labels

                Panal's own features are labels, so that the stock `docker` client can set them and keeps them. The leader
                refuses a label that begins with `io.panal.` and is unknown, in the wrong place, or has a wrong value. It also
                refuses two services that give one volume labels which contradict each other. A stored label that it cannot
                read is [a problem](problems.md#labels). `x-panal` in a compose file has no effect; `panal stack deploy` warns.

                [compose.schema.json](compose.schema.json) is a JSON Schema for these labels. Save it beside your compose file,
                and begin that file with the following line. An editor with the YAML language server then completes the labels,
                and marks wrong ones. Rules about several labels are checked only by `panal stack config` and the leader.

                ```yaml
                # yaml-language-server: $schema=compose.schema.json
                ```
                """
                + renderLabelSection("Routes", LabelPlace.SERVICE, "https.*")
                + renderLabelSection("Updates", LabelPlace.SERVICE, "(update.*|max-unavailable)")
                + renderLabelSection("Scaling", LabelPlace.SERVICE, "scale.*")
                + renderLabelSection("Volumes", LabelPlace.VOLUME, "(?!backup).*")
                + renderLabelSection("Backups", LabelPlace.VOLUME, "backup.*")
                + renderLabelSection(
                        "Start order, hooks, schedules and hosts",
                        LabelPlace.SERVICE,
                        "(?!https|scale|update|max-unavailable).*")
                + renderLabelSection("The swarm", LabelPlace.SWARM, ".*")
                + renderLabelSection("Secrets", LabelPlace.SECRET, ".*")
                + renderLabelSection("Configs", LabelPlace.CONFIG, ".*");

        assertThat(Settings.ALL).allSatisfy(label -> assertThat(page).contains("### " + label.key() + "\n"));
        compare("labels", page);
    }

    @Test
    void theApiRightsPageIsUpToDate() throws IOException {
        String rows = Stream.of(Operation.values())
                .filter(operation -> operation.access() != Access.ADMIN)
                .collect(Collectors.groupingBy(
                        Operation::access,
                        TreeMap::new,
                        Collectors.mapping(
                                operation -> "`%s %s`".formatted(operation.method(), operation.pattern()),
                                Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(row -> "| %s | %s | %s |\n"
                        .formatted(permittedRoles(row.getKey()), row.getKey().reason(), row.getValue()))
                .collect(Collectors.joining());

        compare("api-rights", """
                # Who may call the API

                A route of the Engine API is the administrator's, unless this page says who else may call it and why.
                [Roles](roles.md) describes roles and grants, and [Labels](labels.md) says the same of each label.

                | Who | Why | Routes |
                |---|---|---|
                """ + rows);
    }

    @Test
    void theComposeSchemaIsUpToDate() throws IOException {
        compareFile("compose.schema.json", LabelSchema.of(ReferencePagesTest::labelDescription));
    }

    @Test
    void theMetricsPageIsUpToDate() throws IOException {
        String rows = Stream.of(Metric.values())
                .map(metric -> "| `%s` | %s | %s | %s |\n"
                        .formatted(
                                metric.prometheusName(),
                                metric.type(),
                                String.join(", ", metric.labels()),
                                metric.help()))
                .collect(Collectors.joining());

        compare("metrics", """
                # Metrics

                Each daemon reports these metrics at `/metrics`; [Monitor with Prometheus](../guides/alerts.md#monitor-with-prometheus) shows how
                to collect them. Metrics that Docker has too keep Docker's names and labels, so its dashboards work.

                | Metric | Type | Labels | Meaning |
                |---|---|---|---|
                """ + rows);
    }

    @Test
    void theProblemsPageIsUpToDate() throws Exception {
        compare(
                "problems",
                """
                # Problems

                Each line of `panal doctor` names a check, and this page has an entry for each one: what is wrong, and what to
                do. The problem's own message is more exact, and often has the command to run.

                ## Problems of the swarm and its nodes

                The daemons observe these all the time. The dashboard, [alerts](monitoring.md#alerts) and metrics show them too.
                """ + checks(Condition.Kind.class) + """

                ## Checks of the host

                `panal doctor` makes these checks itself, on the host where it runs. They raise no alert.
                """ + checks(Class.forName("io.panal.cli.doctor.HostCheck")));
    }

    private static void compare(String name, String text) throws IOException {
        compareFile(name + ".md", text + "\n<!-- ReferencePagesTest makes this page from the code. -->\n");
    }

    private static void compareFile(String name, String made) throws IOException {
        Path page = Sources.ROOT.resolve("docs/reference/" + name);
        if (Boolean.getBoolean("panal.rewrite")) {
            Files.writeString(page, made);
        }
        assertThat(page)
                .as("to renew it: ./test ReferencePagesTest -Dpanal.rewrite=true")
                .hasContent(made);
    }

    /// Renders the help of a command and of all subcommands as Markdown.
    private static String renderHelp(Cli cli, List<String> words) {
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        int status = cli.run(
                append(words, "--help"), Map.of(), new Streams(InputStream.nullInputStream(), stream, stream, false));
        String help = out.toString(StandardCharsets.UTF_8).replaceAll("(?m) +$", "");
        assertThat(status).as(help).isZero();
        // A command with a custom argument parser has a single help text for all subcommands.
        boolean isGroup = help.contains("COMMAND --help");
        String below = COMMANDS.matcher(isGroup ? help : "")
                .results()
                .flatMap(list -> COMMAND.matcher(list.group(1)).results())
                .map(name -> name.group(1))
                .sorted()
                .map(name -> renderHelp(cli, append(words, name)))
                .collect(Collectors.joining());
        String heading = (words.size() < 2 ? "## panal " : "### panal ") + String.join(" ", words);
        return "\n%s\n\n```text\n%s\n```\n%s".formatted(heading.strip(), help.strip(), below);
    }

    private static List<String> append(List<String> words, String last) {
        return Stream.concat(words.stream(), Stream.of(last)).toList();
    }

    private static String renderLabelSection(String heading, LabelPlace place, String ending) {
        return "\n## %s\n\nThese labels belong to %s.\n".formatted(heading, place.directions())
                + Settings.ALL.stream()
                        .filter(label -> label.places().getFirst() == place
                                && label.key().matches("io\\.panal\\." + ending))
                        .map(label -> "\n### %s\n\n%s\n%s".formatted(label, labelDescription(label), facts(label)))
                        .collect(Collectors.joining());
    }

    private static String labelDescription(Setting<?> label) {
        String name = label.key().substring(Setting.PREFIX.length());
        return readDocComment(Label.class, "Setting<[^=]*=\\s+label\\(\\s*\"" + Pattern.quote(name) + "\"");
    }

    private static String facts(Setting<?> label) {
        ValueType<?> type = label.type();
        boolean needsExample =
                !type.description().contains(type.example()) && !type.pattern().equals(ValueType.ANYTHING);
        List<String> facts = new ArrayList<>();
        facts.add("Value: " + type.description() + (needsExample ? ", such as `%s`".formatted(type.example()) : ""));
        label.defaultValue()
                .filter(value -> !value.text().isEmpty())
                .ifPresent(value -> facts.add("Default: `%s`".formatted(value.text())));
        label.prerequisite().ifPresent(other -> facts.add("Needs: `%s`".formatted(other)));
        label.places().stream().skip(1).forEach(place -> facts.add("Also for: " + place.directions()));
        facts.add("Set by: " + permittedRoles(label.access()) + (label.isVisible() ? "; viewers see it" : ""));
        if (label.access() != Access.ADMIN) {
            facts.add("Why that is safe: " + label.access().reason());
        }
        return facts.stream().map("- %s\n"::formatted).collect(Collectors.joining());
    }

    private static String permittedRoles(Access access) {
        String role = switch (access.right()) {
            case ANYBODY -> "anybody";
            case VIEW -> "viewers and deployers";
            case DEPLOY -> "deployers";
            case ADMIN, HIDDEN -> "administrators";
        };
        return access.grants().isEmpty()
                ? role
                : access.grants().stream()
                        .map(Grant::word)
                        .collect(Collectors.joining(",", role + " with `--grant ", "`"));
    }

    private static String checks(Class<?> type) {
        return Stream.of(type.getEnumConstants())
                .map(constant -> (Enum<?>) constant)
                .map(check -> renderEntry(check.name().toLowerCase(Locale.ROOT).replace('_', ' '), check))
                .collect(Collectors.joining());
    }

    /// Renders a Markdown section whose text is the doc comment of an enum constant.
    private static String renderEntry(String heading, Enum<?> constant) {
        return "\n### %s\n\n%s"
                .formatted(heading, readDocComment(constant.getDeclaringClass(), constant.name() + "[(,;]"));
    }

    /// Reads the doc comment of a declaration from the source file of `owner`.
    ///
    /// @param declaration a regex for the code that follows the comment
    private static String readDocComment(Class<?> owner, String declaration) {
        String type = owner.getNestHost().getName();
        Path source = Sources.folderOf(type.split("\\.")[2])
                .resolve("src/main/java/%s.java".formatted(type.replace('.', '/')));
        Matcher comment =
                Pattern.compile("((?: +///.*\n)+) +" + declaration).matcher(String.join("\n", Sources.lines(source)));
        assertThat(comment.find()).as("%s has a doc comment", declaration).isTrue();
        return comment.group(1).replaceAll("(?m)^ +/// ?", "");
    }
}
