package io.panal.cli.user;

import io.panal.api.model.Credential;
import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.api.text.Printable;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.CredentialView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `panal user link`, `panal user credentials` and `panal user revoke`.
final class CredentialCommands {
    /// The default table format and column headers of `user credentials`.
    private static final ListKind LISTING = new ListKind(
            "*user.credentialContext",
            "table {{.ID}}\t{{.Type}}\t{{.Name}}\t{{.Created}}\t{{.Expires}}",
            Map.of("ID", "ID", "Type", "TYPE", "Name", "NAME", "Created", "CREATED", "Expires", "EXPIRES"));

    private CredentialCommands() {}

    /// Returns the command `panal user link`.
    static Subcommand link() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal user link",
                        "[OPTIONS] NAME",
                        "Print a link that signs a user in to the dashboard once",
                        "--expires string   How long the link is valid, at most 1d (default 10m)\n",
                        CommandUsage.Arity.ONE),
                (arguments, session) -> {
                    printLink(arguments.operand(0), parseLifetime(arguments), session);
                    return 0;
                });
    }

    /// Returns the command `panal user credentials`.
    static Subcommand credentials() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal user credentials",
                        "[OPTIONS] NAME",
                        "List a user's links, sessions, passkeys and laptop keys",
                        CommandUsage.TABLE_FORMAT + "-q, --quiet   Only display IDs\n",
                        CommandUsage.Arity.ONE),
                CredentialCommands::list);
    }

    /// Returns the command `panal user revoke`.
    static Subcommand revoke() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal user revoke",
                        "[OPTIONS] NAME [ID...]",
                        "End a user's links, sessions, passkeys or laptop keys at once",
                        "-a, --all   End all that `panal user credentials` lists\n",
                        CommandUsage.Arity.SOME),
                CredentialCommands::revokeCredentials);
    }

    private static Duration parseLifetime(Arguments arguments) throws CommandFailure {
        if (!arguments.has("expires")) {
            return Credential.Link.LIFETIME;
        }
        String text = arguments.text("expires");
        return Durations.parseWithDays(text)
                .orElseThrow(() -> arguments.invalid("expires", text, "write a time such as 30m or 1d"));
    }

    /// Makes a link, and prints only the link to stdout.
    static void printLink(String name, Duration lifetime, Session session) throws CommandFailure, IOException {
        CredentialView link = new CredentialView(session.engine()
                .post(RequestPath.of(Operation.USER_LINK, name).with("expires", lifetime.toSeconds()), null));
        session.out().println(link.url());
        if (session.out().checkError()) {
            throw CommandFailure.because("the link could not be written: run `panal user link %s`".formatted(name));
        }
        session.err()
                .printf(
                        "This link signs in once as %s, until %s. Keep it secret.%n",
                        name, formatTime(link.expiresAt()));
    }

    private static int list(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (CredentialView credential : CredentialView.listOf(
                session.engine().list(RequestPath.of(Operation.USER_CREDENTIALS, arguments.operand(0))))) {
            rows.add(new HashMap<>(Map.of(
                    "ID", credential.id(),
                    "Type", credential.type(),
                    "Name", Printable.line(credential.name(), 100),
                    "Created", formatTime(credential.createdAt()),
                    "Expires", formatTime(credential.expiresAt()))));
        }
        session.out().print(LISTING.render(arguments.isOn("quiet") ? "{{.ID}}" : arguments.text("format"), rows));
        return 0;
    }

    private static int revokeCredentials(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.operand(0);
        RequestPath path = RequestPath.of(Operation.USER_REVOKE, name)
                .with("all", arguments.isOn("all") ? "1" : "0")
                .with(
                        "id",
                        String.join(
                                ",",
                                arguments
                                        .operands()
                                        .subList(1, arguments.operands().size())));
        for (CredentialView credential :
                CredentialView.listOf(session.engine().post(path, null).trees("Revoked"))) {
            session.out().println(credential.type() + " " + credential.id());
            if (credential.type().equals("key-file")) {
                session.err().printf("`panal user update %s --new-key` makes a new key file.%n", name);
            }
        }
        return 0;
    }

    private static String formatTime(String timestamp) {
        return timestamp.replaceFirst("\\.[0-9]+", "");
    }
}
