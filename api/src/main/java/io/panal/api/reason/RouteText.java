package io.panal.api.reason;

/// The reasons about routes and their certificates.
public enum RouteText implements ReasonKind {
    // Routes
    OTHER_PORT(
            "task {} listens on {}, not on the label's port {}",
            "la tarea $1 escucha en el puerto $2, no en el $3 de la etiqueta"),
    OTHER_TARGET_PORT(
            "task {} listens on {}, not on the target port {}",
            "la tarea $1 escucha en el puerto $2, no en el $3 de destino"),
    NOT_LISTENING(
            "task {} does not listen on port {} yet, or only on 127.0.0.1",
            "la tarea $1 aún no escucha en el puerto $2, o solo en 127.0.0.1"),
    TERMS_NOT_ACCEPTED(
            "accept the CA's terms first: panal route settings --accept-terms",
            "acepta antes las condiciones de la autoridad: panal route settings --accept-terms"),
    WILDCARD_NEEDS_DNS(
            "a wildcard needs `panal route settings --dns`, or your own certificate: name its secret in the label {}",
            "un comodín necesita `panal route settings --dns`, o tu propio certificado: nombra su secreto en la etiqueta $1"),
    NAME_NOT_PUBLIC(
            "Let's Encrypt certifies only public names: use one below .internal or .test",
            "Let's Encrypt solo certifica nombres públicos: usa uno bajo .internal o .test"),
    NEXT_ATTEMPT("{*} (next attempt at {})", "$1 (próximo intento: $2)"),
    NAME_UNRESOLVED(
            "{} does not resolve: give it a DNS record with the address of a node",
            "$1 no se resuelve: crea un registro DNS con la dirección de un nodo"),
    NAME_AT_SILENT_NODE(
            "{} points to node {} ({}), but Panal does not respond on its port 80: run panal doctor",
            "$1 apunta al nodo $2 ($3), pero Panal no responde en su puerto 80: ejecuta panal doctor"),
    NAME_ELSEWHERE(
            "{} points to {}, which is no node: it {+}. Behind a CDN or NAT, see panal route settings --dns or --check-names=false",
            "$1 apunta a $2, que no es un nodo («$3»). Tras una CDN o NAT, mira panal route settings --dns o --check-names=false"),
    RECORD_WOULD_HIDE(
            "give {} its own DNS record: DNS-01 would hide the address that it gets from a wildcard record. Or see panal route settings --wildcards",
            "crea un registro DNS propio para $1: DNS-01 ocultaría la dirección que recibe de un registro comodín. O mira panal route settings --wildcards"),
    RECORD_WOULD_HIDE_AFTER_HTTP(
            "DNS-01 would hide the address of {} until it has its own DNS record, and HTTP-01 has failed: {+}",
            "DNS-01 ocultaría la dirección de $1 hasta que tenga su propio registro DNS, y HTTP-01 ha fallado («$2»)"),
    CERTIFICATE_EXPIRED("the certificate has expired", "el certificado ha caducado"),
    CERTIFICATE_EXPIRES(
            "your certificate expires soon: create a new secret, and name it in the service's label",
            "tu certificado caduca pronto: crea otro secreto y nómbralo en la etiqueta del servicio"),
    DASHBOARD_CERTIFICATE_EXPIRES(
            "your certificate expires soon: create a new secret, and name it in `panal dashboard serve --certificate`",
            "tu certificado caduca pronto: crea otro secreto y nómbralo en `panal dashboard serve --certificate`"),
    ROUTES_NOT_SERVED("this node does not serve its routes: {*}", "este nodo no sirve sus rutas: $1"),
    ROUTE_PORT_TAKEN(
            "port {} is in use by {\"}; the routes open as soon as it is free",
            "el puerto $1 está ocupado por $2; las rutas se abren en cuanto quede libre"),
    DAEMON_SILENT("its daemon does not respond", "su daemon no responde"),
    RESPONSES_FAILED(
            "{} of the last {} requests got a status of 5xx",
            "$1 de las últimas $2 peticiones recibieron un estado 5xx"),
    RESPONSES_MISSING(
            "{} of the last {} requests timed out without a response",
            "$1 de las últimas $2 peticiones se quedaron sin respuesta"),

    // The problems of routes
    SEE_ROUTE_ERRORS(
            "\"Route errors\" in the manual has a remedy for each reason",
            "\"Route errors\" en el manual tiene un remedio para cada motivo"),
    RENEW_TO_SKIP_WAIT(
            "for a certificate, `panal route renew {+}` then skips the wait",
            "para un certificado, `panal route renew $1` evita después la espera"),
    OF_ROUTE("{~} (service {}): {*}", "$1 (servicio $2): $3"),
    WILDCARD_FAILED(
            "{} has no certificate, so the names below it use separate ones: {*}",
            "$1 no tiene certificado, así que los nombres bajo él usan certificados propios: $2"),
    FIX_AND_RENEW(
            "remove the cause, and run `panal route renew '{}'`",
            "elimina la causa y ejecuta `panal route renew '$1'`"),
    OF_DASHBOARD("{} (the dashboard): {*}", "$1 (el panel): $2"),
    READ_LOGS(
            "read `docker service logs --tail 20 {}`, and check what the service depends on",
            "lee `docker service logs --tail 20 $1` y comprueba de qué depende el servicio"),
    ROLL_BACK_OR_RESTART(
            "if its last update is the cause, run `docker service rollback {1}`; otherwise `docker service update --force {1}` restarts it",
            "si la causa es su última actualización, ejecuta `docker service rollback $1`; si no, `docker service update --force $1` lo reinicia"),
    RESTART_SERVICE("`docker service update --force {}` restarts it", "`docker service update --force $1` lo reinicia");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    RouteText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
