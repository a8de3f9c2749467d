package io.panal.cli.stack;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Implements `stack ls`, which lists each stack with the number of services.
final class StackList implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal stack ls",
            "[OPTIONS]",
            "List stacks",
            List.of("panal stack ls", "panal stack list"),
            CommandUsage.TABLE_FORMAT,
            CommandUsage.Arity.NONE);
    /// The default table format and column headers of `stack ls`.
    private static final ListKind LISTING = new ListKind(
            "*formatter.stackContext",
            "table {{.Name}}\t{{.Services}}",
            Map.of("Name", "NAME", "Services", "SERVICES"));

    private StackList() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackList());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, Integer> services = new TreeMap<>(Text.NATURAL);
        RequestPath query = RequestPath.of(Operation.SERVICE_LIST).filter("label", StackCommands.LABEL);
        for (ServiceView service : ServiceView.listOf(session.engine().list(query))) {
            String stack = service.labels().get(StackCommands.LABEL);
            if (stack != null) {
                services.merge(stack, 1, Integer::sum);
            }
        }
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        services.forEach((stack, count) -> {
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("Name", stack);
            row.put("Services", Integer.toString(count));
            rows.add(row);
        });
        session.out().print(LISTING.render(arguments.text("format"), rows));
        return 0;
    }
}
