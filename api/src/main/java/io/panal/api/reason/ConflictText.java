package io.panal.api.reason;

import java.util.Optional;
import java.util.stream.Stream;

/// The refusals because another service has a port or a route.
public enum ConflictText implements ReasonKind {
    HOST_PORT_IN_USE(
            "port '{}' is already in use by service '{}' ({}) as a host-published port",
            "el servicio «$2» ($3) ya usa el puerto $1 como puerto del host"),
    INGRESS_PORT_IN_USE(
            "port '{}' is already in use by service '{}' ({}) as an ingress port",
            "el servicio «$2» ($3) ya usa el puerto $1 como puerto de ingress"),
    REGISTRY_PORT_IN_USE(
            "port '{}' is already in use by service '{}' ({})", "el servicio «$2» ($3) ya usa el puerto $1"),
    DASHBOARD_PORT_IN_USE(
            "the dashboard needs the ports 80 and 443, and service '{}' publishes {}: remove that port first",
            "el panel necesita los puertos 80 y 443, y el servicio «$1» publica el $2: quita antes ese puerto"),
    PORT_USED_BY_ROUTES(
            "port '{}' is already in use by routes, such as that of service '{}': publish another port, or give this service a route with the label {}",
            "las rutas, como la del servicio «$2», ya usan el puerto $1: publica otro puerto, o da una ruta a este servicio con la etiqueta $3"),
    ROUTE_PORT_IN_USE(
            "routes need the ports 80 and 443, and service '{}' publishes {}: remove that port first",
            "las rutas necesitan los puertos 80 y 443, y el servicio «$1» publica el $2: quita antes ese puerto"),
    ROUTE_IN_USE("route {+} is already in use by service '{}'", "el servicio «$2» ya usa la ruta $1");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    ConflictText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }

    /// Returns the service that has the port or the route; empty if the reason is of another table.
    public static Optional<String> findHolder(Reason reason) {
        return Stream.of(values())
                .filter(kind -> kind.name().equals(reason.kind()))
                .findFirst()
                .map(kind -> reason.values().get(kind.holderIndex()).text());
    }

    private int holderIndex() {
        return switch (this) {
            case DASHBOARD_PORT_IN_USE, ROUTE_PORT_IN_USE -> 0;
            case HOST_PORT_IN_USE, INGRESS_PORT_IN_USE, REGISTRY_PORT_IN_USE, PORT_USED_BY_ROUTES, ROUTE_IN_USE -> 1;
        };
    }
}
