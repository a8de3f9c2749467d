package io.panal.cli.host;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.Display;
import io.panal.client.session.CommandFailure;
import io.panal.core.text.ImageNames;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// `image pull`.
final class ImagePull implements Subcommand.Action {
    private ImagePull() {}

    /// @param path `panal image pull`, or the short form `panal pull`
    static Subcommand command(String path) {
        CommandUsage usage = new CommandUsage(
                path,
                "[OPTIONS] NAME[:TAG|@DIGEST]",
                "Download an image from a registry",
                List.of("panal image pull", "panal pull"),
                "-q, --quiet   Suppress verbose output\n",
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, new ImagePull());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean quiet = arguments.isOn("quiet");
        String image = ImageNames.tagged(arguments.operand(0));
        if (!image.equals(arguments.operand(0)) && !quiet) {
            session.out().println("Using default tag: latest");
        }
        int at = image.indexOf('@');
        int cut = at < 0 ? image.lastIndexOf(':') : at;
        RequestPath query = RequestPath.of("/images/create")
                .with("fromImage", image.substring(0, cut))
                .with("tag", image.substring(cut + 1));
        String headers = RegistryLogin.header(session.configuration(), image);
        try (InputStream stream = session.engine().postStream(query.toString(), headers);
                Json.Sequence lines = Json.sequence(stream)) {
            show(lines, new Display(session.out(), session.isTerminal(), quiet));
        }
        session.out().println(ImageNames.full(image));
        return 0;
    }

    private static void show(Json.Sequence lines, Display display) throws CommandFailure, IOException {
        for (Object line = lines.next(); line != null; line = lines.next()) {
            JsonObject message = JsonObject.of(line);
            if (message.has("error")) {
                throw CommandFailure.because(message.text("error"));
            }
            long total = message.number("progressDetail.total");
            if (total > 0) {
                long current = message.number("progressDetail.current");
                display.bar(message.text("id"), message.text("status"), current, total);
            } else if (message.has("progressDetail")) {
                display.line(message.text("id"), message.text("status"));
            } else {
                display.message(message.text("id"), message.text("status"));
            }
        }
    }
}
