package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.StackSettings;
import io.panal.client.deploy.StoredSecrets;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import io.panal.client.view.SecretView;
import io.panal.compose.tree.Mapping;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/// Implements `secret set` and `secret unset`, with which the swarm keeps the value of a stack's secret.
public final class SecretSet {
    /// The size from which a manager refuses a secret.
    private static final int BYTES_LIMIT = 512_000;

    private SecretSet() {}

    /// Returns the command `secret set`.
    public static Subcommand set() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal secret set",
                        "[OPTIONS] NAME [file|-]",
                        "Store the value of a stack's secret, and make a release with the running images",
                        SettingTarget.OPTIONS,
                        new CommandUsage.Arity(1, 2, false)),
                SecretSet::set);
    }

    /// Returns the command `secret unset`.
    public static Subcommand unset() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal secret unset",
                        "[OPTIONS] NAME",
                        "Let the next deployment read a stored secret from its file again",
                        StackNames.OPTIONS,
                        CommandUsage.Arity.ONE),
                (arguments, session) -> {
                    SettingTarget target = SettingTarget.of(arguments, session);
                    if (!new StoredSecrets(session, target.stack()).forget(resolveName(arguments.operand(0), target))) {
                        throw CommandFailure.because(
                                "stack %s has no stored secret %s".formatted(target.stack(), arguments.operand(0)));
                    }
                    session.out().println(arguments.operand(0));
                    return 0;
                });
    }

    private static int set(Arguments arguments, Session session) throws CommandFailure, IOException {
        SettingTarget target = SettingTarget.of(arguments, session);
        String name = resolveName(arguments.operand(0), target);
        var secrets = new StoredSecrets(session, target.stack());
        SecretView version = secrets.store(name, readValue(arguments, session));
        target.await(secrets.release(version, "set secret " + arguments.operand(0)), arguments);
        return 0;
    }

    /// Returns the full name of a secret that the stack has, or that its files define.
    private static String resolveName(String name, SettingTarget target) throws CommandFailure, IOException {
        Session session = target.session();
        Optional<Mapping> defined = target.readFiles(StackSettings.read(session.engine(), target.stack())
                        .variables()
                        .forFiles())
                .map(project -> project.mappingAt("secrets"));
        Optional<Mapping> definition =
                defined.filter(all -> all.at(name).isPresent()).map(all -> all.mappingAt(name));
        if (definition.flatMap(secret -> secret.text("external")).equals(Optional.of("true"))) {
            throw CommandFailure.because(
                    "secret %s is external, and no part of the stack: remove `external` from its definition"
                            .formatted(name));
        }
        String full = definition.flatMap(secret -> secret.text("name")).orElse(target.stack() + "_" + name);
        boolean isUnknown = definition.isEmpty()
                && (defined.isPresent() || !target.services().isEmpty());
        if (isUnknown
                && new StoredSecrets(session, target.stack()).listVersions(full).isEmpty()) {
            throw CommandFailure.because("stack %s has no secret %s: define it in the top-level `secrets` of its file"
                    .formatted(target.stack(), name));
        }
        return full;
    }

    /// Reads the value from a file or the standard input; a terminal does not show it.
    private static byte[] readValue(Arguments arguments, Session session) throws CommandFailure, IOException {
        String file = arguments.operands().size() > 1 ? arguments.operand(1) : "-";
        byte[] value;
        if (!file.equals("-")) {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                value = in.readNBytes(BYTES_LIMIT);
            } catch (NoSuchFileException _) {
                throw CommandFailure.because("the second argument names no file: give the value on the standard input");
            }
        } else if (StandardStreams.isTerminal(0)) {
            value = StandardStreams.readSecret(session.in(), session.err(), "Value: ")
                    .getBytes(StandardCharsets.UTF_8);
        } else {
            value = session.in().readNBytes(BYTES_LIMIT);
        }
        if (value.length == 0 || value.length >= BYTES_LIMIT) {
            throw CommandFailure.because(
                    "a secret has 1 to %d bytes, so nothing was stored".formatted(BYTES_LIMIT - 1));
        }
        return value;
    }
}
