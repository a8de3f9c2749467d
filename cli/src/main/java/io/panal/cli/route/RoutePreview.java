package io.panal.cli.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
import io.panal.core.codec.Codec;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Label;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TraefikMiddleware;
import io.panal.core.route.RouteResolver;
import io.panal.core.setting.LabelError;
import io.panal.core.text.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

final class RoutePreview implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal route preview",
            "[OPTIONS]",
            "Show the routes that Traefik's labels would give, also on a swarm of Docker",
            CommandUsage.TABLE_FORMAT + """
            --traefik-entrypoints string   Traefik's public entry points, with commas, instead of those in the settings
            --trusted-proxies list   Networks of the proxies before the swarm, instead of those in the settings
            """,
            CommandUsage.Arity.NONE);
    private static final ListKind LISTING = new ListKind(
            "*route.previewContext",
            "table {{.Service}}\t{{.Name}}\t{{.Port}}\t{{.Rules}}\t{{.Status}}",
            Map.of("Service", "SERVICE", "Name", "NAME", "Port", "PORT", "Rules", "RULES", "Status", "STATUS"));

    private RoutePreview() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new RoutePreview());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, String> labels = RouteSettings.changed(
                session.engine().get(Operation.SWARM_INSPECT).strings("Spec.Labels"), arguments);
        labels.put(Label.HTTPS_TRAEFIK_LABELS.key(), "true");
        var settings = new HttpsSettings(labels);
        Optional<String> refusal =
                settings.settings().errors().stream().map(LabelError::message).findFirst();
        if (refusal.isPresent()) {
            throw CommandFailure.because(refusal.get());
        }
        List<ServiceSpec> services = session.engine().list(Operation.SERVICE_LIST).stream()
                .map(RoutePreview::spec)
                .sorted(Comparator.comparing(ServiceSpec::name))
                .toList();
        RouteResolver resolver = RouteResolver.among(services, settings);
        Map<String, String> owners = new HashMap<>();
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        services.forEach(spec -> rows.addAll(rows(spec.name(), resolver.resolve(spec, List.of()), owners)));
        String format = arguments.text("format");
        session.out().print(LISTING.render(format, rows));
        if (format.isEmpty() || format.equals("table")) {
            session.out().print(summary(rows, services));
        }
        return 0;
    }

    /// Only the parts that matter for routes, because another engine may have fields that Panal refuses.
    private static ServiceSpec spec(JsonObject service) {
        JsonObject spec = JsonObject.empty();
        List.of("Name", "Labels", "Networks", "EndpointSpec")
                .forEach(field -> spec.put(field, service.at("Spec." + field)));
        spec.make("TaskTemplate")
                .put("Networks", service.at("Spec.TaskTemplate.Networks"))
                .make("ContainerSpec")
                .put("Labels", service.at("Spec.TaskTemplate.ContainerSpec.Labels"));
        return Codec.JSON.read(Json.compact(spec.map()).getBytes(UTF_8), ServiceSpec.class);
    }

    /// @param owners the services so far, by the keys of their routes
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
                Set<String> middlewares = TraefikMiddleware.allOf(spec.labels()).keySet();
                text.append("Service %s must give up the ports 80 and 443 first.\n".formatted(spec.name()));
                if (!middlewares.isEmpty()) {
                    text.append("If others use its middlewares (%s), keep it with 0 replicas, or move these labels.\n"
                            .formatted(Printable.line(String.join(", ", middlewares))));
                }
            }
        }
        return text + "Panal cannot see Traefik's own configuration: check it for middlewares on entry points.\n";
    }
}
