package io.panal.cli.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.request.Operation;
import io.panal.api.route.RouteResolver;
import io.panal.api.setting.LabelError;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.json.JsonObject;
import io.panal.client.route.ProxySource;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NetworkView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Implements `route preview`, which shows the routes that Traefik labels would produce, for a running swarm or
/// for compose files.
final class RoutePreview implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal route preview",
            "[OPTIONS]",
            "Show the routes that Traefik's labels would give, also on a swarm of Docker",
            CommandUsage.TABLE_FORMAT + TraefikReader.OPTIONS + """
            -c, --compose-file list   Read these stacks instead of a swarm: FILE or STACK=FILE, one for each stack
            --traefik-entrypoints string   Traefik's public entry points, with commas, instead of those in the settings
            --trusted-proxies list   Networks of the proxies before the swarm, instead of those in the settings
            """,
            CommandUsage.Arity.NONE);
    /// The default table format and column headers of `route preview`.
    private static final ListKind LISTING = new ListKind(
            "*route.previewContext",
            "table {{.Service}}\t{{.Name}}\t{{.Port}}\t{{.Rules}}\t{{.Status}}",
            Map.of("Service", "SERVICE", "Name", "NAME", "Port", "PORT", "Rules", "RULES", "Status", "STATUS"));

    private RoutePreview() {}

    /// Returns the command `route preview`, which shows the HTTPS routes that Traefik labels would produce.
    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new RoutePreview());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean isOfFiles = arguments.has("compose-file");
        Map<String, String> labels = RouteSettings.applyOptions(
                isOfFiles ? Map.of() : session.engine().swarm().labels(), arguments);
        labels.put(Label.HTTPS_TRAEFIK_LABELS.key(), "true");
        RouteSettings.acceptConstraintLabels(labels);
        var settings = new HttpsSettings(labels);
        Optional<String> refusal =
                settings.settings().errors().stream().map(LabelError::message).findFirst();
        if (refusal.isPresent()) {
            throw CommandFailure.because(refusal.get());
        }
        ServiceSource source = isOfFiles
                ? ServiceSource.of(arguments.all("compose-file"), session)
                : ServiceSource.of(session.engine(), session.endpoint());
        Optional<TraefikImport> read = TraefikReader.read(source, arguments, session);
        if (read.isEmpty() && settings.traefikSecret().isPresent() && !TraefikReader.isLabelsOnly(arguments)) {
            throw CommandFailure.because(
                    "the swarm keeps Traefik's files in a secret, which no client can read: see `panal route ls`, or name them with --traefik-file");
        }
        TraefikImport traefik = read.orElse(TraefikImport.NONE);
        TraefikFiles files = traefik.files();
        List<ServiceSpec> services = source.specs();
        RouteResolver resolver = RouteResolver.forServices(services, settings, files);
        Map<String, String> owners = new HashMap<>();
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        Map<String, List<String>> warnings = new TreeMap<>();
        for (ServiceSpec spec : services) {
            RouteClaim claim = resolver.resolve(spec, List.of());
            rows.addAll(rows(spec.name(), claim, owners));
            claim.warnings()
                    .forEach(text -> warnings.computeIfAbsent(text, _ -> new ArrayList<>())
                            .add(spec.name()));
        }
        warnings.forEach((text, names) ->
                session.err().println("Warning: %s (%s)".formatted(text, String.join(", ", names))));
        traefik.warnOfCertificates(services, settings, session);
        if (!files.hasEntryPoints()) {
            session.err().println(TraefikReader.NO_ENTRY_POINTS);
        }
        if (!owners.isEmpty()) {
            // Docker's ingress network says nothing about Panal's.
            boolean isOfPanal = !isOfFiles && session.engine().isPanal();
            List<JsonObject> networks = isOfPanal ? session.engine().list(Operation.NETWORK_LIST) : List.of();
            session.err().println("Note: " + ProxySource.describe(NetworkView.listOf(networks)));
        }
        String format = arguments.text("format");
        session.out().print(LISTING.render(format, rows));
        if (format.isEmpty() || format.equals("table")) {
            session.out().print(summary(rows, services));
        }
        return 0;
    }

    /// Returns the table rows for a service's routes, flagging routes that another service has already claimed.
    ///
    /// @param owners the first service that claimed each route key; updated by this method
    private static List<Map<String, @Nullable Object>> rows(
            String service, RouteClaim claim, Map<String, String> owners) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        if (claim.routes().isEmpty() && !claim.problem().isEmpty()) {
            rows.add(new HashMap<>(Map.of(
                    "Service", service, "Name", "(no route)", "Port", "", "Rules", "", "Status", claim.problem())));
        }
        for (Route route : claim.routes()) {
            route.keys().forEach(key -> owners.putIfAbsent(key, service));
            String status = route.keys().stream()
                    .map(key -> owners.getOrDefault(key, service))
                    .filter(owner -> !owner.equals(service))
                    .findFirst()
                    .map("service %s has this route too: only one may"::formatted)
                    .orElse(claim.problem().isEmpty() ? "ok" : claim.problem());
            rows.add(new HashMap<>(Map.of(
                    "Service",
                    service,
                    "Name",
                    route.name(),
                    "Port",
                    Integer.toString(route.port()),
                    "Rules",
                    String.join(", ", route.ruleNames()),
                    "Status",
                    status)));
        }
        return rows;
    }

    /// Returns the closing lines of `route preview`: how many services would get routes, and which services occupy
    /// port 80 or 443.
    private static String summary(List<Map<String, @Nullable Object>> rows, List<ServiceSpec> services) {
        long all = rows.stream()
                .map(row -> String.valueOf(row.get("Service")))
                .distinct()
                .count();
        long troubled = rows.stream()
                .filter(row -> !"ok".equals(row.get("Status")))
                .map(row -> String.valueOf(row.get("Service")))
                .distinct()
                .count();
        var text = new StringBuilder("\n%d of %d services would get their routes.\n".formatted(all - troubled, all));
        for (ServiceSpec spec : services) {
            if (spec.ports().stream().anyMatch(port -> port.publishedPort() == 80 || port.publishedPort() == 443)) {
                text.append("Service %s must give up the ports 80 and 443 first.\n".formatted(spec.name()));
            }
        }
        return text.toString();
    }
}
