package io.panal.cli.stack;

import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Periods;
import io.panal.cli.project.StackNames;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `stack stats`, which prints the mean and the peak of each service's CPU and memory over a period.
final class StackStats {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack stats",
            "[OPTIONS] [STACK]",
            "Show the CPU and memory that the services of a stack have used",
            StackNames.OPTION + CommandUsage.TABLE_FORMAT + Periods.options("1h"),
            CommandUsage.Arity.OPTIONAL);
    private static final ListKind LISTING = new ListKind(
            "*stack.statsContext",
            "table {{.Name}}\t{{.Cpu}}\t{{.CpuPeak}}\t{{.CpuPeakAt}}\t{{.Memory}}\t{{.MemoryPeak}}\t{{.MemoryPeakAt}}",
            Map.of(
                    "Name",
                    "SERVICE",
                    "Cpu",
                    "CPU",
                    "CpuPeak",
                    "CPU PEAK",
                    "CpuPeakAt",
                    "AT",
                    "Memory",
                    "MEMORY",
                    "MemoryPeak",
                    "MEMORY PEAK",
                    "MemoryPeakAt",
                    "AT"));

    private StackStats() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, StackStats::run);
    }

    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject usage = session.engine()
                .get(Periods.addTo(
                        RequestPath.of(Operation.STACK_USAGE, StackNames.resolve(arguments, session)), arguments));
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (JsonObject service : usage.trees("Services")) {
            Map<String, @Nullable Object> row = new HashMap<>(service.map());
            for (String field : List.of("Cpu", "CpuPeak")) {
                row.put(field, String.format(Locale.ROOT, "%.1f%%", 100 * service.decimal(field)));
            }
            for (String field : List.of("Memory", "MemoryPeak")) {
                row.put(field, Sizes.binary(service.number(field)));
            }
            rows.add(row);
        }
        session.out().print(LISTING.render(arguments.text("format"), rows));
        Periods.warnAboutSilentNodes(usage, session);
        return 0;
    }
}
