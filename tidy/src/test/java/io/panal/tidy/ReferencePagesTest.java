package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import io.panal.cli.command.Subcommand;
import io.panal.core.model.Condition;
import io.panal.core.model.Label;
import io.panal.http.metrics.Metric;
import io.panal.program.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The manual's lists of commands, labels, metrics and problems are made from the code.
/// `./test ReferencePagesTest -Dpanal.rewrite=true` writes them.
class ReferencePagesTest {
    private static final Pattern COMMANDS = Pattern.compile("(?m)^.*Commands:\n((?: +.*\n)+)");
    private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z][a-z-]*) {2,}");

    @Test
    void commands() throws Exception {
        Method outside = Main.class.getDeclaredMethod("commands");
        outside.setAccessible(true);
        var cli = new Cli(((List<?>) outside.invoke(null))
                .stream().map(Subcommand.class::cast).toList());

        compare("commands", """
                # Commands

                This page has the help of each command of `panal`. Commands that the `docker` client has too work with either
                client; for containers and images, use `docker`. `panal manual` prints the address of this manual. In
                the source tree there are also `build`, `package` and `release`.
                """ + help(cli, List.of()));
    }

    @Test
    void labels() throws IOException {
        String ofServices =
                "These labels belong to a service: under `deploy.labels`, or in `docker service create --label`.";
        String ofVolumes =
                "These labels belong to a volume in a compose file, or in `--mount ...,volume-label=KEY=VALUE`.\n"
                        + "`docker volume create` refuses them.";
        String page = """
                # Labels

                Panal's own features are labels, so that the stock `docker` client can set them and keeps them. The leader
                refuses an unknown label or a wrong value.
                """
                + labels("Routes", ofServices, "https.*")
                + labels("Scaling", ofServices, "scale\\..*")
                + labels("Volumes", ofVolumes, "volume\\..*")
                + labels("Backups", ofVolumes, "backup\\..*")
                + labels("Start order, hooks, schedules and hosts", ofServices, "(?!https)[^.]*");

        assertThat(Label.values()).allSatisfy(label -> assertThat(page).contains("### " + label.key() + "\n"));
        compare("labels", page);
    }

    @Test
    void metrics() throws IOException {
        String rows = Stream.of(Metric.values())
                .map(metric -> "| `%s` | %s | %s | %s |\n"
                        .formatted(metric.word(), metric.type(), String.join(", ", metric.labels()), metric.help()))
                .collect(Collectors.joining());

        compare("metrics", """
                # Metrics

                Each daemon reports these metrics at `/metrics`; [Monitor with Prometheus](../guides/prometheus.md) shows how
                to collect them. Metrics that Docker has too keep Docker's names and labels, so its dashboards work.

                | Metric | Type | Labels | Meaning |
                |---|---|---|---|
                """ + rows);
    }

    @Test
    void problems() throws Exception {
        compare(
                "problems",
                """
                # Problems

                Each line of `panal doctor` names a check, and this page has an entry for each one: what is wrong, and what to
                do. The problem's own message is more exact, and often has the command to run.

                ## Problems of the swarm and its nodes

                The daemons observe these all the time. The dashboard, [alerts](alerts.md) and metrics show them too.
                """ + checks(Condition.Kind.class) + """

                ## Checks of the host

                `panal doctor` makes these checks itself, on the host where it runs. They raise no alert.
                """ + checks(Class.forName("io.panal.cli.doctor.HostCheck")));
    }

    private static void compare(String name, String text) throws IOException {
        Path page = Sources.ROOT.resolve("docs/reference/" + name + ".md");
        String made = text + "\n<!-- ReferencePagesTest makes this page from the code. -->\n";
        if (Boolean.getBoolean("panal.rewrite")) {
            Files.writeString(page, made);
        }
        assertThat(page)
                .as("to renew it: ./test ReferencePagesTest -Dpanal.rewrite=true")
                .hasContent(made);
    }

    /// The help of a command, and that of the commands below it.
    private static String help(Cli cli, List<String> words) {
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        int status = cli.run(
                with(words, "--help"), Map.of(), new Streams(InputStream.nullInputStream(), stream, stream, false));
        String help = out.toString(StandardCharsets.UTF_8).replaceAll("(?m) +$", "");
        assertThat(status).as(help).isZero();
        // A command that reads its own words has one help for all of them.
        boolean isGroup = help.contains("COMMAND --help");
        String below = COMMANDS.matcher(isGroup ? help : "")
                .results()
                .flatMap(list -> COMMAND.matcher(list.group(1)).results())
                .map(name -> name.group(1))
                .sorted()
                .map(name -> help(cli, with(words, name)))
                .collect(Collectors.joining());
        String heading = (words.size() < 2 ? "## panal " : "### panal ") + String.join(" ", words);
        return "\n%s\n\n```text\n%s\n```\n%s".formatted(heading.strip(), help.strip(), below);
    }

    private static List<String> with(List<String> words, String last) {
        return Stream.concat(words.stream(), Stream.of(last)).toList();
    }

    private static String labels(String heading, String place, String ending) {
        return "\n## %s\n\n%s\n".formatted(heading, place)
                + Stream.of(Label.values())
                        .filter(label -> label.key().matches("io\\.panal\\." + ending))
                        .map(label -> entry(label.key(), label))
                        .collect(Collectors.joining());
    }

    private static String checks(Class<?> type) {
        return Stream.of(type.getEnumConstants())
                .map(constant -> (Enum<?>) constant)
                .map(check -> entry(check.name().toLowerCase(Locale.ROOT).replace('_', ' '), check))
                .collect(Collectors.joining());
    }

    /// A heading with the doc comment of a constant.
    private static String entry(String heading, Enum<?> constant) {
        String type = constant.getDeclaringClass().getNestHost().getName();
        Path source = Sources.ROOT.resolve(
                "%s/src/main/java/%s.java".formatted(type.split("\\.")[2], type.replace('.', '/')));
        Matcher comment = Pattern.compile("((?: +///.*\n)+) +" + constant.name() + "[(,;]")
                .matcher(String.join("\n", Sources.lines(source)));
        assertThat(comment.find()).as("%s has a doc comment", constant).isTrue();
        return "\n### %s\n\n%s".formatted(heading, comment.group(1).replaceAll("(?m)^ +/// ?", ""));
    }
}
