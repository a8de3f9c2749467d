package io.panal.cli.secret;

import io.panal.api.request.Operation.Verb;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.LabelColumn;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `secret ls` and `config ls`, which list the objects sorted by name.
record SecretList(FileKind kind) implements Subcommand.Action {
    /// The column headers of `secret ls` and `config ls`, by template field.
    private static final Map<String, String> HEADERS = Map.of(
            "ID", "ID",
            "Name", "NAME",
            "Driver", "DRIVER",
            "CreatedAt", "CREATED",
            "UpdatedAt", "UPDATED",
            "Labels", "LABELS");

    /// Returns the command `secret ls` or `config ls`.
    static Subcommand command(FileKind kind) {
        String path = "panal " + kind.word() + " ";
        CommandUsage usage = new CommandUsage(
                path + "ls",
                "[OPTIONS]",
                "List " + kind.word() + "s",
                List.of(path + "ls", path + "list"),
                "-f, --filter filter   Filter output based on conditions provided\n"
                        + CommandUsage.TABLE_FORMAT
                        + "-q, --quiet   Only display IDs\n",
                CommandUsage.Arity.NONE);
        return new Subcommand.Leaf(usage, new SecretList(kind));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<SecretView> objects = SecretView.listOf(
                session.engine().list(RequestPath.of(Verb.LIST.of(kind.word())).filters(arguments.filters())));
        objects.sort((one, other) ->
                Text.NATURAL.compare(one.spec().name(), other.spec().name()));
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (SecretView object : objects) {
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("ID", object.id());
            row.put("Name", object.spec().name());
            row.put("CreatedAt", Text.formatAge(object.createdAt(), session.now()));
            row.put("UpdatedAt", Text.formatAge(object.updatedAt(), session.now()));
            row.put("Labels", LabelColumn.format(object.spec().labels()));
            row.put("Label", LabelColumn.lookup(object.spec().labels()));
            if (kind == FileKind.SECRET) {
                row.put("Driver", object.spec().driverName());
            }
            rows.add(row);
        }
        String driver = kind == FileKind.SECRET ? "{{.Driver}}\t" : "";
        var listing = new ListKind(
                "*" + kind.word() + "." + kind.word() + "Context",
                "table {{.ID}}\t{{.Name}}\t" + driver + "{{.CreatedAt}}\t{{.UpdatedAt}}",
                HEADERS);
        String format = arguments.text("format");
        boolean quiet = arguments.isOn("quiet") && (format.isEmpty() || format.equals("table"));
        session.out().print(listing.render(quiet ? "{{.ID}}" : format, rows));
        return 0;
    }
}
