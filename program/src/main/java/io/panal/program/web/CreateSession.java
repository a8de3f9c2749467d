package io.panal.program.web;

import io.panal.api.text.Utf8;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import io.panal.web.play.SessionTemplate;
import io.panal.web.play.Templates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Implements `panal play create`: creates a playground session from a template, waits until the session is ready,
/// and prints the session's number.
record CreateSession(Playground playground) implements Subcommand.Action {
    /// The help text that also declares the flags of `panal play create`.
    private static final String OPTIONS = """
            --name string          Name of the session (default "session N")
            -q, --quiet            Print only the session's number
            -t, --template string   Name of a template, or a YAML file (default "3-managers-2-workers")
            """;

    /// Returns the definition of `panal play create` for the command line.
    static Subcommand command(Playground playground) {
        return new Subcommand.Leaf(
                PlayProgram.usage(
                        "create", "[OPTIONS]", "Create a session of machines", OPTIONS, CommandUsage.Arity.NONE),
                new CreateSession(playground));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        SessionTemplate template = template(arguments.text("template", "3-managers-2-workers"));
        boolean isQuiet = arguments.isOn("quiet");
        PlaySession created = playground.add(arguments.text("name", ""));
        try {
            created.setup().setUp(template);
            created.await(note -> {
                if (!isQuiet) {
                    session.err().println(note);
                }
            });
        } catch (IOException failed) {
            playground.close(created);
            throw CommandFailure.because("the session could not be created:\n" + failed.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CommandFailure.withExitCode(130, "interrupted");
        }
        session.out().println(created.record().number());
        return 0;
    }

    /// Loads a playground session's template from a YAML file, or by name.
    private SessionTemplate template(String text) throws IOException {
        Path file = Path.of(text);
        if (text.matches(".*\\.ya?ml") && !Files.exists(file)) {
            throw new IOException("the template's file %s does not exist".formatted(text));
        }
        return Files.exists(file)
                ? Templates.parse(Utf8.decode(Files.readAllBytes(file), text, IOException::new))
                : playground.templates().requireByName(text);
    }
}
