package io.panal.cli.host;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// `image rm`.
final class ImageRemove implements Subcommand.Action {
    private ImageRemove() {}

    /// @param path `panal image rm`, or the short form `panal rmi`
    static Subcommand command(String path) {
        CommandUsage usage = new CommandUsage(
                path,
                "[OPTIONS] IMAGE [IMAGE...]",
                "Remove one or more images",
                List.of("panal image rm", "panal image remove", "panal rmi"),
                """
                -f, --force   Force removal of the image
                --no-prune   Do not delete untagged parents
                """,
                CommandUsage.Arity.SOME);
        return new Subcommand.Leaf(usage, new ImageRemove());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        return OneByOne.run(arguments.operands(), reference -> {
            RequestPath query = RequestPath.of("/images/", reference);
            if (arguments.isOn("force")) {
                query.with("force", 1);
            }
            if (arguments.isOn("no-prune")) {
                query.with("noprune", 1);
            }
            for (JsonObject gone : session.engine().deleteList(query.toString())) {
                boolean deleted = gone.has("Deleted");
                session.out()
                        .println(deleted ? "Deleted: " + gone.text("Deleted") : "Untagged: " + gone.text("Untagged"));
            }
        });
    }
}
