package io.panal.compose.stack;

import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.reason.PlanText;
import io.panal.api.setting.Setting;
import io.panal.api.text.Printable;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Plans the labels for the HTTPS routes of a stack's services, and detects route conflicts.
final class StackRoutes {
    /// The compose extension key in which a service lists HTTPS routes, in uncloud's syntax.
    private static final String PORTS_EXTENSION_KEY = "x-ports";

    /// Matches an `x-ports` entry of the form `NAME:PORT/https`. The syntax is from uncloud's documentation,
    /// "Publishing services".
    private static final Pattern HTTPS_ENTRY = Pattern.compile("([^:/]*[A-Za-z][^:/]*:[0-9]+)(/https)?");

    private StackRoutes() {}

    /// Updates a service's `labels` in place: resolves the secret names in route labels, and adds the routes from
    /// `x-ports`.
    static void plan(ProjectPart service, Project project, Map<String, String> labels) {
        for (Setting<String> setting : Settings.SERVICE_SECRETS) {
            String label = setting.key();
            labels.computeIfPresent(
                    label,
                    (_, secret) -> project.resolveSecretInLabel(
                            secret, service.part("deploy").part("labels"), label));
        }
        addRoutesFromExtension(service, labels);
    }

    /// Adds the service's `x-ports` entries of the form `NAME:PORT/https` to the HTTPS route label.
    private static void addRoutesFromExtension(ProjectPart service, Map<String, String> labels) {
        // An x- key may have an unrelated purpose, such as holding an anchor for `ports`.
        if (!(service.mapping().at(PORTS_EXTENSION_KEY).orElse(null) instanceof Sequence entries)) {
            return;
        }
        for (Tree item : entries.items()) {
            String entry = item instanceof Scalar scalar ? scalar.text() : "";
            Matcher https = HTTPS_ENTRY.matcher(entry);
            if (https.matches()) {
                try {
                    var _ = Route.parse(https.group(1));
                    labels.merge(Label.HTTPS.key(), https.group(1), (before, next) -> before + ", " + next);
                } catch (IllegalArgumentException wrong) {
                    service.reportError(PORTS_EXTENSION_KEY, String.valueOf(wrong.getMessage()));
                }
            } else if (entry.matches("(?s).*(/https?|@host)")) {
                service.reportError(
                        PORTS_EXTENSION_KEY, PlanText.UNSUPPORTED_ROUTE_ENTRY.format(Printable.line(entry)));
            }
        }
    }

    /// Reports an error for each service that claims the same route as an earlier service. Routes from Traefik
    /// labels are exempt.
    ///
    /// @param planned the planned specs, by service name
    static void reportConflicts(SequencedMap<String, ServiceSpec> planned, ProjectPart services) {
        Map<String, String> owners = new TreeMap<>();
        planned.forEach((name, spec) -> {
            RouteClaim claim = spec.routeClaim();
            for (Route route : claim.isOfTraefik() ? List.<Route>of() : claim.routes()) {
                String owner = owners.putIfAbsent(route.name(), name);
                if (owner != null) {
                    services.part(name).reportError(PlanText.ROUTE_OF_OTHER_SERVICE.format(owner, route.name()));
                }
            }
        });
    }
}
