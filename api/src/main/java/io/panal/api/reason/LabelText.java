package io.panal.api.reason;

/// The errors of labels, and the descriptions of their values.
public enum LabelText implements ReasonKind {
    OF_LABEL("label {}: {*}", "etiqueta $1: $2"),
    OF_CONTAINERS("containers", "contenedores"),
    VOLUME_AT("volume at {}", "volumen en $1"),
    NEEDS_LABEL("it needs the label {}", "necesita la etiqueta $1"),
    UNKNOWN_LABEL("it is not known", "no se conoce"),
    DID_YOU_MEAN("did you mean {}?", "¿querías decir $1?"),
    DID_YOU_MEAN_ELSEWHERE("did you mean {}? Give that to {*}", "¿querías decir $1? Esa corresponde a: $2"),
    LABEL_MISPLACED("it has no effect here: give it to {*}", "aquí no tiene efecto; corresponde a: $1"),
    OR_OTHER_PLACE("{*}, or to {*}", "$1, o $2"),
    PLACE_SERVICE(
            "a service (`deploy.labels`, or `docker service create --label`)",
            "un servicio (`deploy.labels`, o `docker service create --label`)"),
    PLACE_VOLUME(
            "a service's volume (`labels` in the top-level `volumes`, or `--mount volume-label=`)",
            "el volumen de un servicio (`labels` en el `volumes` de primer nivel, o `--mount volume-label=`)"),
    PLACE_SECRET("a secret", "un secreto"),
    PLACE_CONFIG("a config", "una configuración"),
    PLACE_SWARM("the swarm", "el swarm"),
    TWO_VALUES("it has two values", "tiene dos valores"),
    BACKUP_OF_DRIVER_VOLUME(
            "only a pinned volume is backed up, and a node has this one with driver options",
            "solo se copia un volumen fijado, y un nodo tiene este con opciones de driver"),
    BACKUP_NEEDS_PIN(
            "only a pinned volume is backed up, and this service does not pin it: use a named local volume without driver_opts or pin=false, and one replica or {{.Task.Slot}} in the name",
            "solo se copia un volumen fijado, y este servicio no lo fija: usa un volumen local con nombre, sin driver_opts ni pin=false, y una sola réplica o {{.Task.Slot}} en el nombre"),
    STANDBY_NEEDS_PIN(
            "only a pinned volume has a standby, and this service does not pin it: use a named local volume without driver_opts or pin=false, and one replica or {{.Task.Slot}} in the name",
            "solo un volumen fijado tiene copia en espera, y este servicio no lo fija: usa un volumen local con nombre, sin driver_opts ni pin=false, y una sola réplica o {{.Task.Slot}} en el nombre"),
    BELOW_MIN("it is below min", "es menor que min"),
    BELOW_ONE("it must be at least 1", "debe ser al menos 1"),
    SLEEP_NEEDS_ZERO("only a service with min 0 sleeps", "solo duerme un servicio con min 0"),
    TWO_MEASURES(
            "a service has one measure: remove cpu or requests",
            "un servicio tiene una sola medida: quita cpu o requests"),
    NEEDS_MEASURE(
            "it needs a measure: add {} (open requests for each task) or {} (cores for each task)",
            "necesita una medida: añade $1 (peticiones abiertas por tarea) o $2 (núcleos por tarea)"),
    MUST_BE_DUMP("it must be dump beside {}", "junto a $1 debe ser dump"),
    DUMP_NEEDS_COMMAND("the method dump needs a command in {}", "el método dump necesita un comando en $1"),
    NEEDS_RULE("write at least one rule, such as daily=7", "escribe al menos una regla, como daily=7"),
    NEEDS_TRUSTED_PROXIES("--proxy-protocol needs --trusted-proxies", "--proxy-protocol necesita --trusted-proxies"),
    PORT_OUT_OF_RANGE("{} is no port from 1 to 65535", "$1 no es un puerto entre 1 y 65535"),
    TOO_MANY_GUARDS(
            "a route has at most {} guards and headers", "una ruta tiene como máximo $1 protecciones y cabeceras"),
    HEADERS_TOO_LONG(
            "a route's headers have at most {} characters together",
            "las cabeceras de una ruta tienen como máximo $1 caracteres en total"),
    INVALID_PATH(
            "{+} is no path: write segments of letters, digits and ._~- such as /api/v1",
            "$1 no es un camino: escribe segmentos de letras, dígitos y ._~- como /api/v1"),
    RULES_TOO_LONG(
            "the rules of all its routes have more than {} characters: use fewer routes, or a wildcard",
            "las reglas de todas sus rutas tienen más de $1 caracteres: usa menos rutas, o un comodín"),
    INVALID_ROUTE_HOST(
            "{+} is no host name such as shop.example.com or shop.test: it needs a domain, and only a to z, digits and hyphens between its dots",
            "$1 no es un nombre de host como shop.example.com o shop.test: necesita un dominio, y entre sus puntos solo letras de la a a la z, dígitos y guiones"),
    INVALID_ROUTE(
            "{+} is no route: write the name and the container's port, such as shop.example.com:8080 or example.com/api:9000, with commas between routes",
            "$1 no es una ruta: escribe el nombre y el puerto del contenedor, como shop.example.com:8080 o example.com/api:9000, con comas entre las rutas"),
    ROUTE_WITH_SCHEME(
            "{+} is no route: leave out https://, and write the name and the container's port, such as shop.example.com:8080 or example.com/api:9000, with commas between routes",
            "$1 no es una ruta: quita https://, y escribe el nombre y el puerto del contenedor, como shop.example.com:8080 o example.com/api:9000, con comas entre las rutas"),
    ROUTE_NAMED_TWICE("{} is named twice", "$1 aparece dos veces"),
    ROUTE_TWO_PORTS("{} leads to two ports", "$1 lleva a dos puertos"),
    REDIRECTS_TO_ITSELF("{} would redirect to itself", "$1 se redirigiría a sí mismo"),
    RATE_OUT_OF_RANGE(
            "a rate must be between one a day and a million a second",
            "una tasa debe estar entre una al día y un millón por segundo"),
    TOO_MANY_ROUTE_USERS("a route has at most {} users", "una ruta tiene como máximo $1 usuarios"),
    INVALID_HTPASSWD(
            "entry {} is not USER:HASH as `htpasswd -nB USER` prints it, with a cost of at most 14",
            "la entrada $1 no es USER:HASH como lo imprime `htpasswd -nB USER`, con un coste de 14 como máximo"),
    INVALID_AUTH_SERVICE(
            "the auth service must be a service of this swarm, written as SERVICE:PORT/PATH, such as login:4180/",
            "el servicio de autenticación debe ser de este swarm, escrito como SERVICIO:PUERTO/CAMINO, por ejemplo login:4180/"),
    MESSAGE_LENGTH("a message has 1 to {} characters", "un mensaje tiene de 1 a $1 caracteres"),
    INVALID_HEADER_VALUE(
            "a value must be one line of at most {} ASCII characters",
            "un valor debe ser una línea de como máximo $1 caracteres ASCII"),
    INVALID_REALM("{+} is no realm", "$1 no es un realm"),
    INVALID_RULE_PATH("{+} is no path", "$1 no es un camino"),
    NO_NETWORK_LIST("{+} is no list of networks", "$1 no es una lista de redes"),
    INVALID_NETWORK(
            "{+} is no address or network such as 192.0.2.0/24", "$1 no es una dirección ni una red como 192.0.2.0/24"),
    INVALID_REDIRECT(
            "{+} is no single name to which a client can be sent",
            "$1 no es un nombre único al que enviar a un cliente"),
    PROTECTED_HEADER("{+} is no header that a route may change", "$1 no es una cabecera que una ruta pueda cambiar"),
    AUTH_SERVICE_DOWN(
            "clients get 503, because the auth service {} has no ready task",
            "los clientes reciben 503, porque el servicio de autenticación $1 no tiene ninguna tarea lista"),
    NOT_STICKY(
            "sticky sessions have no effect: run one task, or let the tasks share their sessions",
            "las sesiones persistentes no tienen efecto: ejecuta una sola tarea, o haz que las tareas compartan sus sesiones"),
    INVALID_SCHEDULE(
            "\"{+}\" is not a schedule: use five fields (minute, hour, day, month, day of the week), or @hourly, @daily, @weekly, @monthly or @yearly",
            "«$1» no es un horario: usa cinco campos (minuto, hora, día, mes, día de la semana), o @hourly, @daily, @weekly, @monthly o @yearly"),
    SCHEDULE_NEVER_RUNS(
            "\"{+}\" never runs: no month has that day", "«$1» no se ejecuta nunca: ningún mes tiene ese día"),
    INVALID_TIME_ZONE(
            "\"{+}\" is not a time zone: write one like Europe/Madrid or UTC",
            "«$1» no es una zona horaria: escribe una como Europe/Madrid o UTC"),
    VALUE_SECRET("the name of a secret", "el nombre de un secreto"),
    VALUE_NUMBER("a whole number", "un número entero"),
    VALUE_LIMIT("a number from 1 to 999999", "un número de 1 a 999999"),
    VALUE_AMOUNT("a number above 0, such as 0.7 or 20", "un número mayor que 0, como 0.7 o 20"),
    VALUE_SHARE("a share from 1% to 99%", "una proporción del 1% al 99%"),
    VALUE_TIME("a time", "un tiempo"),
    VALUE_AGE("a time such as 12h or 7d", "un tiempo como 12h o 7d"),
    VALUE_SIZE("a size such as 500m or 2g", "un tamaño como 500m o 2g"),
    VALUE_JSON("a JSON object", "un objeto JSON"),
    VALUE_HOST("a host name", "un nombre de host"),
    VALUE_WILDCARD("a wildcard in lower case", "un comodín en minúsculas"),
    VALUE_HEADER("a header's name", "el nombre de una cabecera"),
    VALUE_LINE("one line of ASCII characters", "una línea de caracteres ASCII"),
    VALUE_RATE("a rate such as 20/s or 100/5m", "una tasa como 20/s o 100/5m"),
    VALUE_EMAIL("an email address", "una dirección de correo"),
    VALUE_DIRECTORY("the address of an ACME directory by HTTPS", "la dirección HTTPS de un directorio ACME"),
    VALUE_RETENTION(
            "a number above 0 for last, hourly, daily, weekly, monthly or yearly",
            "un número mayor que 0 para last, hourly, daily, weekly, monthly o yearly"),
    VALUE_CONSTRAINT(
            "a constraint on node.role, node.id or node.labels",
            "una restricción sobre node.role, node.id o node.labels"),
    VALUE_STACK("a stack's name", "el nombre de un stack"),
    VALUE_DELAY("a time from {}s to 168h", "un tiempo de $1s a 168h");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    LabelText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
