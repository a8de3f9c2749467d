package io.panal.web.cluster;

import io.panal.cli.client.DaemonAddress;
import io.panal.cli.client.EngineClient;
import io.panal.cli.client.HttpConnection;
import io.panal.cli.route.SwarmRoutes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/// A route as the page shows it. Readers may see all of it: certificates are public.
///
/// @param name empty for a service whose labels are not understood
/// @param end of the certificate, RFC 3339; empty if there is none
/// @param trouble what is wrong with the route or its certificate; empty if nothing is
public record ShownRoute(String name, String service, long ready, String issuer, String end, String trouble) {
    public static List<ShownRoute> read(DaemonAddress manager, Instant now) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            return SwarmRoutes.list(engine).stream()
                    .map(route -> new ShownRoute(
                            route.text("Name"),
                            route.text("Service"),
                            route.number("Ready"),
                            route.text("Issuer"),
                            route.text("End"),
                            SwarmRoutes.certificateTrouble(route, now).orElse("")))
                    .toList();
        }
    }
}
