package io.panal.api.reason;

/// The leader's refusals and warnings about a service's routes.
public enum RouteCheckText implements ReasonKind {
    LABEL_NEEDS_OTHER_LABEL("the label {} needs the label {}", "la etiqueta $1 necesita la etiqueta $2"),
    AMBIGUOUS_NAME_IN_LABEL(
            "a label could mean {1} or a deployer's {2}_{1}: write {2}_{1}, or remove that",
            "una etiqueta podría referirse a $1 o a $2_$1, de un desplegador: escribe $2_$1, o quita este"),
    LABEL_TAKES_SECRET_NAME(
            "secret not found: {+}; the label {} takes the name of a secret, not of a file",
            "no se encuentra el secreto $1; la etiqueta $2 lleva el nombre de un secreto, no el de un archivo"),
    SECRET_HAS_NO_USERS("it has no users", "no tiene usuarios"),
    TOO_MANY_SWARM_ROUTES(
            "{} routes are more than the limit of {} for a swarm", "$1 rutas superan el límite de $2 por swarm"),
    TWO_CERTIFICATES_FOR_HOST(
            "service '{}' names another certificate for {}: keep the label {} on one service only",
            "el servicio $1 nombra otro certificado para $2: deja la etiqueta $3 en un solo servicio"),
    GUARDS_DO_NOT_REACH(
            "the new guards do not reach {,} now: a node that still runs keeps the previous ones, so repair it or keep clients from it",
            "las protecciones nuevas no llegan ahora a $1: un nodo que sigue en marcha conserva las anteriores, así que repáralo o aleja de él a los clientes"),
    AUTH_SERVICE_NOT_FOUND(
            "clients get 503, because the auth service {} is not found: deploy it, or write its full name",
            "los clientes reciben 503, porque no se encuentra el servicio de autenticación $1: despliégalo, o escribe su nombre completo"),
    NO_CA_BEFORE_FIRST_ROUTE(
            "the swarm creates its CA with its first route", "el swarm crea su CA con su primera ruta"),
    NO_ROUTE("no route", "sin ruta");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    RouteCheckText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
