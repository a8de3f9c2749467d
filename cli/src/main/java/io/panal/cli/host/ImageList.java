package io.panal.cli.host;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.core.text.Durations;
import io.panal.core.text.ImageNames;
import io.panal.core.text.Sizes;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `image ls` and `images`.
final class ImageList implements Subcommand.Action {
    private static final String NONE = "<none>";
    private static final Map<String, String> HEADERS = Map.of(
            "Repository", "REPOSITORY",
            "Tag", "TAG",
            "Digest", "DIGEST",
            "ID", "IMAGE ID",
            "CreatedSince", "CREATED",
            "CreatedAt", "CREATED AT",
            "Size", "SIZE");

    private ImageList() {}

    static Subcommand command(String words) {
        CommandUsage usage = new CommandUsage(
                words,
                "[OPTIONS] [REPOSITORY[:TAG]]",
                "List images",
                List.of("panal image ls", "panal image list", "panal images"),
                """
                -a, --all   Show all images (default hides intermediate images)
                --digests   Show digests
                -f, --filter filter   Filter output based on conditions provided
                """ + CommandUsage.TABLE_FORMAT + """
                        --no-trunc   Don't truncate output
                        -q, --quiet   Only show image IDs
                        """,
                new CommandUsage.Arity(0, 1, false));
        return new Subcommand.Leaf(usage, new ImageList());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, List<String>> filters = arguments.filters();
        if (!arguments.operands().isEmpty()) {
            filters.put("reference", List.of(arguments.operand(0)));
        }
        RequestPath query = RequestPath.of("/images/json").filters(filters);
        if (arguments.isOn("all")) {
            query.with("all", 1);
        }
        boolean shorten = !arguments.isOn("no-trunc");
        boolean digests = arguments.isOn("digests");
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (JsonObject image : session.engine().list(query.toString())) {
            add(rows, image, new Shape(shorten, digests, session.now()));
        }
        String format = arguments.text("format");
        boolean quiet = arguments.isOn("quiet") && (format.isEmpty() || format.equals("table"));
        var listing = new ListKind(
                "*formatter.imageContext",
                "table {{.Repository}}\t{{.Tag}}\t" + (digests ? "{{.Digest}}\t" : "")
                        + "{{.ID}}\t{{.CreatedSince}}\t{{.Size}}",
                HEADERS);
        session.out().print(listing.render(quiet ? "{{.ID}}" : format, rows));
        return 0;
    }

    /// How to create the rows.
    private record Shape(boolean shorten, boolean digests, Instant now) {}

    private static void add(List<Map<String, @Nullable Object>> rows, JsonObject image, Shape shape) {
        List<String> tags = image.texts("RepoTags");
        List<String> pinned = image.texts("RepoDigests");
        for (String tag : tags) {
            int colon = tag.lastIndexOf(':');
            String repository = ImageNames.inTables(tag.substring(0, colon));
            rows.add(row(image, repository, tag.substring(colon + 1), digest(pinned, repository), shape));
        }
        if (!tags.isEmpty()) {
            return;
        }
        if (pinned.isEmpty()) {
            rows.add(row(image, NONE, NONE, NONE, shape));
            return;
        }
        for (String reference : shape.digests() ? pinned : pinned.subList(0, 1)) {
            int at = reference.indexOf('@');
            String repository = ImageNames.inTables(reference.substring(0, at));
            rows.add(row(image, repository, NONE, reference.substring(at + 1), shape));
        }
    }

    private static String digest(List<String> pinned, String repository) {
        for (String reference : pinned) {
            int at = reference.indexOf('@');
            if (ImageNames.inTables(reference.substring(0, at)).equals(repository)) {
                return reference.substring(at + 1);
            }
        }
        return NONE;
    }

    private static Map<String, @Nullable Object> row(
            JsonObject image, String repository, String tag, String digest, Shape shape) {
        Map<String, @Nullable Object> row = new HashMap<>();
        Instant created = Instant.ofEpochSecond(image.number("Created"));
        long age = shape.now().getEpochSecond() - created.getEpochSecond();
        row.put("ID", shape.shorten() ? Text.shortId(image.text("Id")) : image.text("Id"));
        row.put("Repository", repository);
        row.put("Tag", tag);
        row.put("Digest", digest);
        row.put("CreatedSince", Durations.human(age) + " ago");
        row.put("CreatedAt", created.toString().replace('T', ' ').replace("Z", " +0000 UTC"));
        row.put("Containers", "N/A");
        row.put("SharedSize", "N/A");
        row.put("UniqueSize", "N/A");
        row.put("VirtualSize", Sizes.decimal(image.number("VirtualSize"), 4));
        row.put("Size", Sizes.decimal(image.number("Size")));
        return row;
    }
}
