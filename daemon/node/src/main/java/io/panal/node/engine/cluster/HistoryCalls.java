package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.text.Printable;
import io.panal.core.access.Stacks;
import io.panal.core.route.Routes;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.disk.HourlyFiles;
import io.panal.kernel.system.ParallelQueries;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.Times;
import io.panal.node.swarm.NodeHistories;
import io.panal.node.swarm.Swarm;
import io.panal.node.usage.UsageArchive;
import io.panal.node.usage.UsageArchive.Step;
import io.panal.proxy.history.RequestQuery;
import io.panal.proxy.history.ResponseTimes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.stream.Gatherers;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the endpoints that collect the nodes' recorded requests and usage: `/panal/requests`,
/// `/panal/requests/summary` and `/panal/stacks/{name}/usage`.
///
/// Each takes `since` and `until`, and names in `Silent` the nodes whose part is missing.
public record HistoryCalls(Swarm swarm, NodeHistories histories) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /// The number of nodes that are asked at once, which limits the reports in memory.
    private static final int NODES_AT_ONCE = 16;
    /// The most steps of equal length in a response: the hours of a week.
    private static final int STEPS_MAX = 168;

    /// Registers the endpoints.
    public void routes(Router router) {
        router.on("GET", "/panal/requests", this::listRequests)
                .on("GET", "/panal/requests/summary", this::summarizeRequests)
                .on("GET", "/panal/stacks/{name}/usage", this::summarizeUsage);
    }

    private record Period(Instant since, Instant until) {
        /// Reads the parameters. A period lies within what the nodes keep.
        static Period of(Call call, Duration defaultLength) throws HttpRefusal {
            Instant now = Instant.now();
            Instant until =
                    Times.parse(call.query().text("until")).filter(now::isAfter).orElse(now);
            Instant since = Times.parse(call.query().text("since")).orElse(until.minus(defaultLength));
            if (since.isAfter(until)) {
                throw new HttpRefusal(400, "the period begins after its end");
            }
            Instant first = until.minus(HourlyFiles.AGE_MAX);
            return new Period(since.isBefore(first) ? first : since, until);
        }
    }

    private void listRequests(Call call) throws IOException, InterruptedException {
        View view = swarm.view();
        Period period = Period.of(call, HourlyFiles.AGE_MAX);
        int count = (int) readNumber(call, "tail", 100, RequestQuery.LINES_MAX);
        var query = new RequestQuery(
                listNames(findServices(call, view)),
                readHost(call),
                List.of(period.since()),
                period.until(),
                Math.max(1, count),
                readNumber(call, "slower", 0, Integer.MAX_VALUE));
        List<String> lines = new ArrayList<>();
        ObjectNode response = collect(view, node -> () -> histories.fetchRequests(node, query), (node, report) -> {
            report.lines()
                    .forEach(line ->
                            lines.add(line.replaceFirst(" ", Matcher.quoteReplacement(" " + node.hostname() + " "))));
            lines.sort(Comparator.comparing(line -> line.split(" ", 2)[0]));
            lines.subList(0, Math.max(0, lines.size() - count)).clear();
        });
        JsonBodies.respondJson(call, 200, response.set("Lines", Codec.JSON.tree(lines)));
    }

    /// Responds with the counts and percentiles of whole hours: by path, and by release or, with `hourly`, in
    /// steps of equal length.
    private void summarizeRequests(Call call) throws IOException, InterruptedException {
        View view = swarm.view();
        Period requested = Period.of(call, Duration.ofDays(1));
        var period = new Period(requested.since().truncatedTo(ChronoUnit.HOURS), requested.until());
        List<Service> services = findServices(call, view);
        NavigableMap<Instant, Integer> starts = call.query().isSet("hourly")
                ? divideEvenly(period)
                : divideByRelease(period, new StackHistory(Stacks.of(services.getFirst(), view), view));
        var query = new RequestQuery(
                listNames(services), readHost(call), List.copyOf(starts.keySet()), period.until(), 0, 0);
        Map<String, ResponseTimes> paths = new HashMap<>();
        List<ResponseTimes> periods =
                query.starts().stream().map(_ -> new ResponseTimes()).toList();
        ObjectNode response = collect(view, node -> () -> histories.fetchRequests(node, query), (_, report) -> {
            report.paths()
                    .forEach((path, times) -> paths.computeIfAbsent(path, _ -> new ResponseTimes())
                            .add(times));
            for (int at = 0; at < Math.min(periods.size(), report.periods().size()); at++) {
                periods.get(at).add(report.periods().get(at));
            }
        });
        ArrayNode byPath = response.put("Since", period.since().toString()).putArray("Paths");
        paths.entrySet().stream()
                .sorted(Comparator.comparingLong((Map.Entry<String, ResponseTimes> path) ->
                                -path.getValue().requests())
                        .thenComparing(Map.Entry::getKey))
                .limit(RequestQuery.PATHS_MAX)
                .forEach(path -> write(path.getValue(), byPath.addObject().put("Path", path.getKey())));
        ArrayNode byPeriod = response.putArray("Periods");
        starts.forEach((start, release) -> write(
                periods.get(byPeriod.size()),
                byPeriod.addObject().put("Since", start.toString()).put("Release", release)));
        JsonBodies.respondJson(call, 200, response);
    }

    private static void write(ResponseTimes times, ObjectNode row) {
        row.put("Requests", times.requests())
                .put("Errors", times.errors())
                .put("P50Millis", times.percentileMillis(0.5))
                .put("P95Millis", times.percentileMillis(0.95));
    }

    /// Returns the number of the release that has begun at each minute; 0 for a time before the known ones.
    private static NavigableMap<Instant, Integer> divideByRelease(Period period, StackHistory history) {
        NavigableMap<Instant, Integer> starts = new TreeMap<>(Map.of(period.since(), 0));
        for (StackRelease release : history.releases().reversed()) {
            Instant at = release.origin().at().truncatedTo(ChronoUnit.MINUTES);
            if (!at.isAfter(period.until())) {
                starts.put(at.isBefore(period.since()) ? period.since() : at, release.number());
            }
        }
        return starts;
    }

    private static NavigableMap<Instant, Integer> divideEvenly(Period period) {
        long hours = Duration.between(period.since(), period.until()).toHours() + 1;
        long step = Math.ceilDiv(hours, RequestQuery.PERIODS_MAX);
        NavigableMap<Instant, Integer> starts = new TreeMap<>();
        for (long hour = 0; hour < hours; hour += step) {
            starts.put(period.since().plus(Duration.ofHours(hour)), 0);
        }
        return starts;
    }

    /// Responds with the mean and the peak of each service's CPU and memory, summed over the nodes.
    private void summarizeUsage(Call call) throws IOException, InterruptedException {
        View view = swarm.view();
        String stack = call.name("name");
        if (!canView(stack) || view.servicesOfStack(stack).isEmpty()) {
            throw new HttpRefusal(404, "stack %s not found".formatted(stack));
        }
        Period period = Period.of(call, Duration.ofHours(1));
        Instant since = period.since().truncatedTo(ChronoUnit.MINUTES);
        long minutes = Duration.between(since, period.until()).toMinutes() + 1;
        long step = Math.ceilDiv(minutes, STEPS_MAX);
        var query = new UsageArchive.Query(stack, since, step, (int) Math.ceilDiv(minutes, step));
        Map<String, Map<Integer, Step>> services = new TreeMap<>();
        ObjectNode response = collect(
                view,
                node -> () -> histories.fetchUsage(node, query),
                (_, report) -> report.services().entrySet().stream()
                        .limit(UsageArchive.Report.SERVICES_MAX)
                        .forEach(service -> service.getValue().stream()
                                .filter(part ->
                                        part.number() >= 0 && part.number() < query.steps() && part.minutes() > 0)
                                .forEach(part -> services.computeIfAbsent(
                                                Printable.line(service.getKey(), 100), _ -> new TreeMap<>())
                                        .merge(part.number(), part, Step::beside))));
        ArrayNode rows = response.putArray("Services");
        services.forEach(
                (name, steps) -> write(steps.values(), query, rows.addObject().put("Name", name)));
        JsonBodies.respondJson(call, 200, response);
    }

    private static void write(Collection<Step> steps, UsageArchive.Query query, ObjectNode row) {
        long minutes = Math.max(1, steps.stream().mapToLong(Step::minutes).sum());
        Step busiest = Collections.max(steps, Comparator.comparingLong(Step::cpuPeak));
        Step fullest = Collections.max(steps, Comparator.comparingLong(Step::memoryPeak));
        Function<Step, String> time = step -> query.since()
                .plus(Duration.ofMinutes(step.number() * query.stepMinutes()))
                .toString();
        row.put("Cpu", steps.stream().mapToLong(Step::cpuSum).sum() / 1e6 / minutes)
                .put("CpuPeak", busiest.cpuPeak() / 1e6)
                .put("CpuPeakAt", time.apply(busiest))
                .put("Memory", steps.stream().mapToLong(Step::memorySum).sum() / minutes)
                .put("MemoryPeak", fullest.memoryPeak())
                .put("MemoryPeakAt", time.apply(fullest));
    }

    /// Asks all nodes, passes each report on, and returns a response that has only `Silent`.
    private static <R> ObjectNode collect(
            View view, Function<Id<Node>, Callable<R>> query, BiConsumer<Node, R> receiver)
            throws InterruptedException {
        ObjectNode response = JsonBodies.object();
        ArrayNode silent = response.putArray("Silent");
        view.nodes().all().stream().filter(Node::isDown).forEach(node -> silent.add(node.hostname()));
        for (List<Node> nodes : view.nodes().all().stream()
                .filter(node -> !node.isDown())
                .gather(Gatherers.windowFixed(NODES_AT_ONCE))
                .toList()) {
            List<Future<R>> reports = ParallelQueries.queryAll(nodes, node -> query.apply(node.id()), TIMEOUT);
            for (int at = 0; at < nodes.size(); at++) {
                if (!tryReceive(nodes.get(at), reports.get(at), receiver)) {
                    silent.add(nodes.get(at).hostname());
                }
            }
        }
        return response;
    }

    /// Passes a node's report on, and returns false if it is missing or malformed.
    private static <R> boolean tryReceive(Node node, Future<R> report, BiConsumer<Node, R> receiver) {
        if (report.state() != Future.State.SUCCESS) {
            return false;
        }
        try {
            receiver.accept(node, report.resultNow());
            return true;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    /// Returns the visible services that have a route for the parameter `host`, or else any route in `stack`.
    private static List<Service> findServices(Call call, View view) throws HttpRefusal {
        String host = readHost(call);
        String stack = call.query().text("stack");
        List<Service> services = (host.isEmpty() ? view.servicesOfStack(stack).stream() : Routes.claimants(host, view))
                .distinct()
                .filter(service -> canView(Stacks.of(service, view))
                        && Routes.of(service.spec(), view).stream()
                                .anyMatch(
                                        route -> host.isEmpty() || route.host().equals(host)))
                .toList();
        if (services.isEmpty()) {
            throw new HttpRefusal(
                    404,
                    "there is no route %s: `panal route ls` lists the routes"
                            .formatted(host.isEmpty() ? "in stack " + stack : host));
        }
        return services;
    }

    private static List<String> listNames(List<Service> services) {
        return services.stream().map(service -> service.spec().name()).toList();
    }

    private static boolean canView(String stack) {
        return Caller.current().nonAdminUser().stream()
                .allMatch(user -> user.rights().canView(stack));
    }

    private static String readHost(Call call) {
        return call.query().text("host").toLowerCase(Locale.ROOT);
    }

    private static long readNumber(Call call, String name, long defaultValue, long max) throws HttpRefusal {
        String text = call.query().first(name).orElse(Long.toString(defaultValue));
        if (!text.matches("[0-9]{1,12}") || Long.parseLong(text) > max) {
            throw new HttpRefusal(400, "%s must be a number from 0 to %d".formatted(name, max));
        }
        return Long.parseLong(text);
    }
}
