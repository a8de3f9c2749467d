package io.panal.api.reason;

/// The reasons why Traefik's labels give a service no route, and the warnings about labels that have another
/// effect.
public enum TraefikText implements ReasonKind {
    // Services that Traefik may not serve
    TRAEFIK_FILES_LOST(
            "the secret with Traefik's files is lost: run `panal route settings --traefik-file`",
            "se ha perdido el secreto con los archivos de Traefik: ejecuta `panal route settings --traefik-file`"),
    LABEL_COUNTS_AS_PUBLIC(
            "the label {+} counts as public: if it chose a private Traefik, name the public values with --traefik-constraint-labels",
            "la etiqueta $1 cuenta como pública: si elegía un Traefik privado, indica los valores públicos con --traefik-constraint-labels"),
    TRAEFIK_NOT_ENABLED(
            "the label traefik.enable=true is missing; traefik.enable=false says that this is meant",
            "falta la etiqueta traefik.enable=true; traefik.enable=false indica que es a propósito"),
    LABEL_MAY_BE_PRIVATE(
            "the label {+} may choose a private Traefik: if everybody may reach the service, name the label's value with --traefik-constraint-labels",
            "la etiqueta $1 puede elegir un Traefik privado: si cualquiera puede acceder al servicio, indica el valor de la etiqueta con --traefik-constraint-labels"),
    UNKNOWN_TRAEFIK_CONSTRAINTS(
            "Panal does not understand Traefik's constraints {+}", "Panal no entiende las restricciones de Traefik $1"),
    TRAEFIK_CONSTRAINTS_UNMET("Traefik serves only the services with {+}", "Traefik solo sirve los servicios con $1"),
    DEPLOYERS_ROUTERS_NEED_HOST(
            "a deployer has written the service, so each of its routers must be in its labels, and name a Host",
            "un desplegador ha escrito el servicio, así que cada uno de sus routers debe estar en sus etiquetas, y nombrar un Host"),
    ROUTER_GETS_NO_ROUTE(
            "one of its routers gets no route, because {*}", "uno de sus routers no recibe ninguna ruta, porque $1"),
    ENTRY_POINT_MAY_BE_PRIVATE(
            "the entry point \"{+}\" may be private: if everybody may use it, name it with --traefik-entrypoints",
            "el punto de entrada «$1» puede ser privado: si cualquiera puede usarlo, indícalo con --traefik-entrypoints"),
    ENTRY_POINTS_MISSING(
            "Traefik does not serve it either: its entry points are missing, or only redirect",
            "Traefik tampoco lo sirve: sus puntos de entrada faltan, o solo redirigen"),
    TLS_OPTIONS_UNKNOWN(
            "the TLS options {+} may ask clients for a certificate: name their file with --traefik-file",
            "las opciones de TLS $1 pueden pedir un certificado a los clientes: indica su archivo con --traefik-file"),
    TLS_OPTIONS_ASK_CLIENTS(
            "the TLS options {+} have {+}, and Panal cannot ask clients for a certificate",
            "las opciones de TLS $1 tienen $2, y Panal no puede pedir un certificado a los clientes"),
    TLS_OPTIONS_IGNORED(
            "the TLS options {+} have no effect: Panal offers TLS 1.2 and 1.3 with its own ciphers",
            "las opciones de TLS $1 no tienen efecto: Panal ofrece TLS 1.2 y 1.3 con sus propios cifrados"),

    // Labels
    TRAEFIK_LABELS_MISPLACED(
            "Traefik's labels must be labels of the service, under deploy.labels, not of its containers",
            "las etiquetas de Traefik deben ser etiquetas del servicio, bajo deploy.labels, no de sus contenedores"),
    UNKNOWN_TRAEFIK_LABEL(
            "Panal does not understand the label {+}, and it may protect the service: keep Traefik, or use the label {}",
            "Panal no entiende la etiqueta $1, y puede que proteja el servicio: conserva Traefik, o usa la etiqueta $2"),
    TOO_MANY_ROUTERS("it has more than {} routers", "tiene más de $1 routers"),
    RULES_COMBINE_TOO_MUCH(
            "its rules combine too many hosts and paths", "sus reglas combinan demasiados hosts y caminos"),
    TRAEFIKS_OWN_DASHBOARD("this is Traefik's own dashboard", "este es el panel del propio Traefik"),
    RULE_LABEL_MISSING(
            "the label traefik.http.routers.NAME.rule is missing", "falta la etiqueta traefik.http.routers.NAME.rule"),
    TRAEFIK_HEALTH_CHECK_IGNORED(
            "Traefik's health check has no effect: Panal follows the service's own healthcheck",
            "la comprobación de salud de Traefik no tiene efecto: Panal sigue el healthcheck del propio servicio"),
    TCP_ROUTERS_IGNORED(
            "Panal does not serve its routers for TCP or UDP: these ports stay closed unless it publishes them",
            "Panal no sirve sus routers de TCP o UDP: esos puertos quedan cerrados salvo que los publique"),
    SERVERS_TRANSPORT_IGNORED(
            "its serversTransport has no effect: Panal has its own timeouts, and shows tasks no certificate",
            "su serversTransport no tiene efecto: Panal tiene sus propios tiempos de espera, y no presenta ningún certificado a las tareas"),
    TRAEFIK_LABEL_TWICE("the label {+} is there twice", "la etiqueta $1 aparece dos veces"),
    ROUTER_WITHOUT_RULE(
            "router {+} has no rule: check its name in all labels",
            "el router $1 no tiene regla: comprueba su nombre en todas las etiquetas"),
    UNKNOWN_TRAEFIK_RULE(
            "Panal does not understand the rule {+}: it knows Host(`NAME.DOMAIN`), Path, PathPrefix, !, && and ||",
            "Panal no entiende la regla $1: conoce Host(`NAME.DOMAIN`), Path, PathPrefix, !, && y ||"),
    H2C_ONLY_FOR_GRPC(
            "scheme=h2c holds only for gRPC: other requests reach the tasks by HTTP/1.1",
            "scheme=h2c solo vale para gRPC: las demás peticiones llegan a las tareas por HTTP/1.1"),
    ROUTER_NEEDS_ONE_PORT(
            "a router needs exactly one label traefik.http.services.{+}.loadbalancer.server.port",
            "un router necesita exactamente una etiqueta traefik.http.services.$1.loadbalancer.server.port"),

    // Routers
    REDIRECTING_ROUTER_IGNORED(
            "a router without a host and without tls=true that redirects to HTTPS gets no route",
            "un router sin host y sin tls=true que redirige a HTTPS no recibe ninguna ruta"),
    ROUTERS_DIFFER("two routers with different middlewares have {}", "dos routers con middlewares distintos tienen $1"),
    PROTECTED_BY_TRAEFIK_ONE(
            "only labels of Traefik 1 protect the service: replace them by a middleware, or remove them",
            "solo protegen el servicio etiquetas de Traefik 1: sustitúyelas por un middleware, o quítalas"),
    TASK_CERTIFICATES_NOT_VERIFIED(
            "Panal connects to the tasks by TLS, and does not verify their certificates",
            "Panal se conecta a las tareas por TLS, y no verifica sus certificados"),
    HOSTLESS_RULE_ON_HTTP(
            "a rule without a host stays on plain HTTP, because no CA gives it a certificate: add Host(`NAME.DOMAIN`)",
            "una regla sin host se queda en HTTP sin cifrar, porque ninguna CA le da un certificado: añade Host(`NAME.DOMAIN`)"),
    HOSTLESS_RULE_NOT_TRUSTED(
            "a rule without a host has a default certificate that clients do not trust: add Host(`NAME.DOMAIN`), or the label {}",
            "una regla sin host tiene un certificado por defecto en el que los clientes no confían: añade Host(`NAME.DOMAIN`), o la etiqueta $1"),
    PLAIN_HTTP_IS_REDIRECTED(
            "its router allows plain HTTP, but Panal redirects to HTTPS and needs a certificate: {*}",
            "su router permite HTTP sin cifrar, pero Panal redirige a HTTPS y necesita un certificado: $1"),
    CLIENTS_MUST_TRUST_CA("clients must trust the swarm's CA", "los clientes deben confiar en la CA del swarm"),
    CA_MUST_VALIDATE_NAME("the CA must be able to validate the name", "la CA debe poder validar el nombre"),
    HOSTLESS_ROUTER_COMES_FIRST(
            "a router without a host comes first for requests to {}, and may protect it: give this router its middlewares, or a higher priority",
            "un router sin host va primero para las peticiones a $1, y puede que lo proteja: da a este router sus middlewares, o una prioridad más alta"),
    OTHER_ROUTER_COMES_FIRST(
            "another router with middlewares comes first for some requests to {}",
            "otro router con middlewares va primero para algunas peticiones a $1"),
    ROUTER_HIDES_LONGER_PATH(
            "in Traefik, the router of {} hides that of {}: give the longer path the higher priority, or remove it",
            "en Traefik, el router de $1 oculta el de $2: da la prioridad más alta al camino más largo, o quítalo"),
    NAMED_ROUTER_COMES_FIRST(
            "Traefik's router {~} comes first for requests to {}, and may protect it",
            "el router $1 de Traefik va primero para las peticiones a $2, y puede que lo proteja"),
    ROUTER_OF_SERVICE("{} of service {}", "$1 del servicio $2"),

    // Middlewares
    TOO_MANY_MIDDLEWARES(
            "a router has more than {} middlewares, or a chain contains itself",
            "un router tiene más de $1 middlewares, o una cadena se contiene a sí misma"),
    MIDDLEWARE_TAKEN_FOR_COMPRESSION(
            "no service defines the middleware {+}: Panal takes it for compression",
            "ningún servicio define el middleware $1: Panal lo toma por compresión"),
    MIDDLEWARE_NOT_DEFINED(
            "no service defines the middleware {+}, and it may protect this one: {*}",
            "ningún servicio define el middleware $1, y puede que proteja a este: $2"),
    NAME_MIDDLEWARES_FILE("name its file with --traefik-file", "indica su archivo con --traefik-file"),
    ADD_MIDDLEWARE_LABELS("add labels traefik.http.middlewares.{+}.*", "añade etiquetas traefik.http.middlewares.$1.*"),
    MIDDLEWARE_DEFINED_TWICE(
            "the services {} and {} define the middleware {+} differently",
            "los servicios $1 y $2 definen el middleware $3 de forma distinta"),
    OF_MIDDLEWARE("middleware {}: {*}", "el middleware $1: $2"),
    USERS_FILE_NOT_READ(
            "Panal has not read the file in its option \"{}\": name a copy with --traefik-file {+}=COPY",
            "Panal no ha leído el archivo de su opción «$1»: indica una copia con --traefik-file $2=COPY"),
    MIDDLEWARE_EMPTY(
            "it is empty, or Traefik's files define it twice",
            "está vacío, o los archivos de Traefik lo definen dos veces"),
    UNKNOWN_MIDDLEWARE_OPTION("Panal does not understand its option {+}", "Panal no entiende su opción $1"),
    MIDDLEWARE_EXPECTS_PROXY(
            "it expects a proxy before it: name that with --trusted-proxies",
            "espera un proxy delante: indícalo con --trusted-proxies"),
    MIDDLEWARE_OF_SEVERAL_TYPES("it has several types: {,}", "tiene varios tipos: $1"),
    ONLY_PREFIX_IS_REPLACED(
            "Panal replaces only the beginning of a path, as in {} by {}",
            "Panal solo sustituye el principio de un camino, como $1 por $2"),
    NO_ERROR_PAGES(
            "Panal has no error pages, and this one may hide a page or sign users in",
            "Panal no tiene páginas de error, y esta puede ocultar una página o iniciar la sesión de los usuarios"),
    PERIOD_IS_NO_DURATION("its period is no duration", "su periodo no es una duración"),
    REDIRECT_NEEDS_HOST("Panal redirects only for a rule with Host", "Panal solo redirige para una regla con Host"),
    ONLY_HOST_REDIRECTS(
            "Panal understands only redirects from one host to another",
            "Panal solo entiende redirecciones de un host a otro"),
    HOST_NOT_ALLOWED_BY_MIDDLEWARE("it does not allow the host {}", "no permite el host $1"),
    ONLY_DOMAIN_ORIGINS(
            "Panal understands only origins of a domain and its subdomains",
            "Panal solo entiende orígenes de un dominio y sus subdominios"),
    OPTION_IS_NO_BOOLEAN("its option {} is neither true nor false", "su opción $1 no es true ni false"),
    OPTION_IS_NO_NUMBER("its option {} is no number", "su opción $1 no es un número"),
    MIDDLEWARE_IGNORED("it has no effect: {*}", "no tiene efecto: $1"),
    RETRIES_ONLY_CONNECTIONS(
            "Panal tries another task only if it gets no connection",
            "Panal solo prueba otra tarea si no consigue conexión"),
    NO_CIRCUIT_BREAKER(
            "a service that fails still gets its requests", "un servicio que falla sigue recibiendo sus peticiones"),
    NO_BUFFERING("requests and responses are streamed", "las peticiones y las respuestas se transmiten sin búfer"),
    CONTENT_TYPE_KEPT(
            "responses keep the type that the application gives them",
            "las respuestas conservan el tipo que les da la aplicación"),
    OWN_ERROR_PAGES(
            "clients see the application's own error pages",
            "los clientes ven las páginas de error de la propia aplicación");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    TraefikText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
