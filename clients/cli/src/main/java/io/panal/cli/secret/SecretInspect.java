package io.panal.cli.secret;

import io.panal.api.request.Operation.Verb;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Inspection;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.TreeMap;

/// Implements `secret inspect` and `config inspect`, which print objects as JSON, through a template, or in the
/// `--pretty` format.
record SecretInspect(FileKind kind) implements Subcommand.Action {
    /// Returns the command `secret inspect` or `config inspect`.
    static Subcommand command(FileKind kind) {
        String operand = kind.word().toUpperCase(Locale.ROOT);
        CommandUsage usage = CommandUsage.of(
                "panal " + kind.word() + " inspect",
                "[OPTIONS] " + operand + " [" + operand + "...]",
                "Display detailed information on one or more " + kind.word() + "s",
                CommandUsage.INSPECT_FORMAT + "--pretty   Print the information in a human friendly format\n",
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(usage, new SecretInspect(kind));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Inspection.Lookup lookup = reference -> session.engine().get(Verb.INSPECT.of(kind.word()), reference);
        if (arguments.isOn("pretty") && arguments.has("format")) {
            throw CommandFailure.because("--format is incompatible with human friendly format");
        }
        return arguments.isOn("pretty")
                ? Inspection.run(arguments.operands(), object -> pretty(new SecretView(object)), lookup, session)
                : Inspection.run(arguments.operands(), arguments.text("format"), Inspection.Kind.ANY, lookup, session);
    }

    /// Formats a secret or config for `inspect --pretty`.
    private String pretty(SecretView object) {
        var out = new StringBuilder();
        boolean secret = kind == FileKind.SECRET;
        out.append(secret ? "ID:              " : "ID:\t\t\t").append(object.id());
        out.append(secret ? "\nName:              " : "\nName:\t\t\t")
                .append(object.spec().name());
        var labels = new TreeMap<>(object.spec().labels());
        if (!labels.isEmpty()) {
            out.append("\nLabels:");
            labels.forEach((name, value) -> out.append("\n - ")
                    .append(name)
                    .append(value.isEmpty() ? "" : "=")
                    .append(value));
        }
        if (secret) {
            out.append("\nDriver:            ").append(object.spec().driverName());
        }
        String gap = secret ? "        " : "            \t";
        out.append("\nCreated at:").append(gap).append(formatTime(object.createdAt()));
        out.append("\nUpdated at:").append(gap).append(formatTime(object.updatedAt()));
        if (!secret) {
            byte[] data = Base64.getDecoder().decode(object.spec().data());
            out.append("\nData:\n")
                    .append(new String(data, StandardCharsets.UTF_8))
                    .append('\n');
        }
        return out.append('\n').toString();
    }

    private static String formatTime(String timestamp) {
        return timestamp.replace('T', ' ').replace("Z", "") + " +0000 utc";
    }
}
