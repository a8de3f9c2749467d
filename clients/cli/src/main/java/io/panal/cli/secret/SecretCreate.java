package io.panal.cli.secret;

import io.panal.api.request.Operation.Verb;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;

/// Implements `secret create` and `config create`, which upload a file or stdin and print the new ID.
record SecretCreate(FileKind kind) implements Subcommand.Action {
    /// Returns the command `secret create` or `config create`.
    static Subcommand command(FileKind kind) {
        boolean secret = kind == FileKind.SECRET;
        CommandUsage usage = CommandUsage.of(
                "panal " + kind.word() + " create",
                secret ? "[OPTIONS] SECRET [file|-]" : "[OPTIONS] CONFIG file|-",
                secret ? "Create a secret from a file or STDIN as content" : "Create a config from a file or STDIN",
                (secret ? "-d, --driver string   Secret driver\n" : "")
                        + "-l, --label list   " + kind.title() + " labels\n"
                        + "--template-driver string   Template driver\n",
                secret ? new CommandUsage.Arity(1, 2, false) : new CommandUsage.Arity(2, 2, false));
        return new Subcommand.Leaf(usage, new SecretCreate(kind));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean driver = arguments.has("driver");
        JsonObject request =
                JsonObject.empty().put("Name", arguments.operand(0)).put("Labels", arguments.pairs("label"));
        if (driver && arguments.operands().size() > 1) {
            throw CommandFailure.because("when using secret driver secret data must be empty");
        }
        if (!driver && arguments.operands().size() < 2) {
            throw CommandFailure.because("secret create requires a file, or - for the standard input");
        }
        if (driver) {
            request.put("Driver", JsonObject.empty().put("Name", arguments.text("driver")));
        } else {
            byte[] content = content(arguments.operand(1), session);
            if (content.length == 0) {
                throw CommandFailure.because("error reading from " + arguments.operand(1) + ": data is empty");
            }
            request.put("Data", Base64.getEncoder().encodeToString(content));
        }
        if (arguments.has("template-driver")) {
            request.put("Templating", JsonObject.empty().put("Name", arguments.text("template-driver")));
        }
        session.out()
                .println(session.engine()
                        .post(Verb.CREATE.of(kind.word()), request.map())
                        .id());
        return 0;
    }

    /// Reads the data of a new secret or config from a file, or from stdin for `-`.
    private byte[] content(String file, Session session) throws CommandFailure, IOException {
        if (file.equals("-")) {
            return session.in().readAllBytes();
        }
        try {
            return Files.readAllBytes(Path.of(file));
        } catch (NoSuchFileException _) {
            throw CommandFailure.because(
                    "error reading content from \"" + file + "\": open " + file + ": no such file or directory");
        }
    }
}
