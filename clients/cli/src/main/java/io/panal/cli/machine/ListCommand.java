package io.panal.cli.machine;

import io.panal.api.template.Row;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.Columns;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.session.CommandFailure;
import io.panal.kernel.system.CommandThreads;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineListing;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import io.panal.machines.model.ReportedEngine;
import io.panal.machines.store.MachineConfigJson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Implements `machine ls`, which queries all engines concurrently and prints docker-machine's table.
final class ListCommand implements Subcommand.Action {
    /// The option definitions and help of `machine ls`.
    private static final String OPTIONS = """
            --filter list         Filter output based on conditions provided (driver, swarm, state, name, label)
            -f, --format string   Pretty-print machines using a Go template
            -q, --quiet           Enable quiet mode
            -t, --timeout int     Timeout in seconds, default to 10s
            """;
    /// The name of docker-machine's row type, which appears in `--format` template errors.
    private static final String GO_TYPE_NAME = "commands.HostListItem";
    /// The `--format` prefix that selects aligned columns with headers.
    private static final String TABLE = "table";
    /// The default `--format` template of `machine ls`.
    private static final String DEFAULT_TABLE =
            "table {{.Name}}\t{{.Active}}\t{{.DriverName}}\t{{.State}}\t{{.URL}}\t{{.Swarm}}\t{{.DockerVersion}}\t{{.Error}}";
    private static final int COLUMN_WIDTH_MIN = 5;
    /// The number of spaces between table columns.
    private static final int GUTTER = 3;
    /// The time that `machine ls` waits for the machines' daemons without `--timeout`.
    private static final int DEFAULT_TIMEOUT_SECONDS = 10;

    private ListCommand() {}

    /// Returns the command `machine ls`.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage("ls", "[OPTIONS]", "List machines", OPTIONS, Arity.ANY), new ListCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        var filters = ListFilters.parse(arguments.all("filter"));
        var machines = Storages.open(arguments, session);
        var seconds = arguments.has("timeout") ? Integer.parseInt(arguments.text("timeout")) : DEFAULT_TIMEOUT_SECONDS;
        if (arguments.isOn("quiet") && filters.isNameOnly()) {
            for (var name : machines.names()) {
                if (filters.acceptName(name)) {
                    session.out().println(name);
                }
            }
            return 0;
        }
        var listings = queryMachines(machines, Duration.ofSeconds(Math.max(seconds, 1)));
        var matching = listings.stream().filter(filters::accept).toList();
        if (arguments.isOn("quiet")) {
            matching.forEach(listing -> session.out().println(listing.name()));
            return 0;
        }
        session.out().print(render(arguments.text("format", DEFAULT_TABLE), matching, session.variable("DOCKER_HOST")));
        return 0;
    }

    /// Queries the state of all machines concurrently. A slow or failing machine is listed with a timeout or error
    /// state.
    private static List<MachineListing> queryMachines(Machines machines, Duration timeout)
            throws CommandFailure, IOException {
        var queries = new LinkedHashMap<MachineName, Future<MachineListing>>();
        var listings = new ArrayList<MachineListing>();
        // Do not close the executor: an unresponsive engine must not delay the list. The threads end with the
        // program.
        var threads = CommandThreads.perTask();
        for (var name : machines.names()) {
            queries.put(name, threads.submit(() -> machines.listing(name, timeout)));
        }
        var deadline = System.nanoTime() + timeout.toNanos();
        for (var entry : queries.entrySet()) {
            try {
                listings.add(entry.getValue().get(Math.max(deadline - System.nanoTime(), 1), TimeUnit.NANOSECONDS));
            } catch (TimeoutException late) {
                entry.getValue().cancel(true);
                listings.add(failedListing(entry.getKey(), MachineState.TIMEOUT, "", timeout));
            } catch (ExecutionException failed) {
                var reason = String.valueOf(
                        failed.getCause() == null ? failed : failed.getCause().getMessage());
                listings.add(failedListing(entry.getKey(), MachineState.ERROR, reason, Duration.ZERO));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw CommandFailure.because("interrupted");
            }
        }
        return listings;
    }

    /// Returns the list entry for a machine that could not be queried.
    ///
    /// @param time the response time to display
    private static MachineListing failedListing(MachineName name, MachineState state, String error, Duration time) {
        return new MachineListing(name, Optional.empty(), state, Optional.empty(), error, time);
    }

    /// Formats the machines with a `--format` template.
    ///
    /// @param dockerHost the value of `DOCKER_HOST`, which marks the active machine
    static String render(String format, List<MachineListing> listings, String dockerHost) {
        var isTable = format.startsWith(TABLE);
        var requested = format.strip().equals(TABLE) ? DEFAULT_TABLE : format;
        var text = isTable ? requested.substring(TABLE.length()).strip() : requested;
        var template = FormatTemplates.parse(text.replace("\\t", "\t").replace("\\n", "\n"));
        var out = new StringBuilder();
        if (isTable) {
            out.append(template.renderHeader(new Row(GO_TYPE_NAME, headers()))).append('\n');
        }
        for (var listing : listings) {
            out.append(template.render(new Row(GO_TYPE_NAME, row(listing, dockerHost))))
                    .append('\n');
        }
        return isTable ? Columns.align(out.toString(), COLUMN_WIDTH_MIN, GUTTER) : out.toString();
    }

    /// Returns the column headers of `machine ls`, by template field.
    private static Map<String, @Nullable Object> headers() {
        var headers = new LinkedHashMap<String, @Nullable Object>();
        headers.put("Name", "NAME");
        headers.put("Active", "ACTIVE");
        headers.put("ActiveHost", "ACTIVE_HOST");
        headers.put("ActiveSwarm", "ACTIVE_SWARM");
        headers.put("DriverName", "DRIVER");
        headers.put("State", "STATE");
        headers.put("URL", "URL");
        headers.put("SwarmOptions", "SWARM_OPTIONS");
        headers.put("Swarm", "SWARM");
        headers.put("EngineOptions", "ENGINE_OPTIONS");
        headers.put("Error", "ERRORS");
        headers.put("DockerVersion", "DOCKER");
        headers.put("ResponseTime", "RESPONSE");
        return headers;
    }

    /// Returns a machine's template fields for `machine ls`. The machine is active if `dockerHost` is the
    /// machine's URL.
    private static Map<String, @Nullable Object> row(MachineListing listing, String dockerHost) {
        var url = listing.url().orElse("");
        var isActive = !url.isEmpty() && url.equals(dockerHost);
        var row = new LinkedHashMap<String, @Nullable Object>();
        row.put("Name", listing.name().text());
        row.put("Active", isActive ? "*" : "-");
        row.put("ActiveHost", isActive);
        row.put("ActiveSwarm", false);
        row.put(
                "DriverName",
                listing.machine().map(machine -> machine.plan().driver().name()).orElse("not found"));
        row.put("State", listing.state().text());
        row.put("URL", url);
        row.put("SwarmOptions", Map.of());
        row.put("Swarm", role(listing));
        row.put(
                "EngineOptions",
                listing.machine()
                        .map(machine -> MachineConfigJson.writeEngineOptions(
                                machine.plan().engine()))
                        .orElse(Map.of()));
        row.put("Error", listing.error().replace("\n", " "));
        row.put(
                "DockerVersion",
                listing.engine().map(engine -> "v" + engine.version()).orElse("Unknown"));
        row.put("ResponseTime", "%.3fs".formatted(listing.responseTime().toNanos() / 1e9));
        return row;
    }

    /// Returns the machine's swarm role for the `SWARM` column, where docker-machine printed the name of a classic
    /// Swarm.
    static String role(MachineListing listing) {
        return listing.engine().map(ReportedEngine::swarmRole).orElse("");
    }
}
