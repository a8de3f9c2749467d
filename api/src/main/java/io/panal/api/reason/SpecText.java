package io.panal.api.reason;

/// The refusals of a service's spec, most of them in Docker's words.
public enum SpecText implements ReasonKind {
    INVALID_CONSTRAINT_KEY("key '{+}' is invalid", "la clave '$1' no es válida"),
    INVALID_CONSTRAINT_VALUE("value '{+}' is invalid", "el valor '$1' no es válido"),
    CONSTRAINT_WITHOUT_OPERATOR(
            "constraint expected one operator from ==, !=", "a la restricción le falta un operador, == o !="),
    AN_ADDRESS_OF_A_NODE(
            "an address that a node can have, such as 127.0.0.1 or ::1",
            "una dirección que pueda tener un nodo, como 127.0.0.1 o ::1"),
    USE_PLACEHOLDERS(
            "use placeholders such as {{.Task.Slot}}, or {} for two braces",
            "usa marcadores como {{.Task.Slot}}, o $1 para dos llaves"),
    JOB_WITH_UPDATE_CONFIG(
            "Jobs may not have an update config", "los trabajos no pueden tener una configuración de actualización"),
    NAME_IS_NO_DNS_LABEL(
            "name must be valid as a DNS name component", "el nombre debe ser válido como parte de un nombre DNS"),
    SERVICE_NAME_TOO_LONG("name must be 63 characters or fewer", "el nombre debe tener 63 caracteres como mucho"),
    NEGATIVE_RESTART_DELAY("TaskSpec: restart-delay cannot be negative", "restart-delay no puede ser negativo"),
    NEGATIVE_RESTART_WINDOW("TaskSpec: restart-window cannot be negative", "restart-window no puede ser negativo"),
    TOO_LITTLE_CPU(
            "invalid cpu value {}: Must be at least 0.001", "valor de CPU no válido, $1: debe ser al menos 0.001"),
    MEMORY_BELOW_MINIMUM(
            "invalid memory value {}: Must be at least 4MiB", "valor de memoria no válido, $1: debe ser al menos 4MiB"),
    INVALID_SWAP(
            "invalid swap value {}: it must be at least 0, or -1 for no limit",
            "valor de swap no válido, $1: debe ser al menos 0, o -1 para no limitarlo"),
    SWAP_WITHOUT_MEMORY("a swap limit needs a memory limit", "un límite de swap necesita un límite de memoria"),
    INVALID_SWAPPINESS(
            "invalid memory swappiness {}: use 0 to 100, or -1 for the host's value",
            "swappiness no válida, $1: usa de 0 a 100, o -1 para el valor del host"),
    SPEC_WITHOUT_IMAGE("ContainerSpec: image reference must be provided", "hay que indicar una imagen"),
    INVALID_IMAGE_NAME(
            "ContainerSpec: \"{+}\" is not a valid repository/tag", "\"$1\" no es un repositorio con etiqueta válido"),
    DUPLICATE_MOUNT_POINT("ContainerSpec: duplicate mount point: {+}", "punto de montaje repetido: $1"),
    CONFLICTING_FILE_TARGETS(
            "{} references '{}' and '{}' have a conflicting target: '{+}'",
            "las referencias de tipo $1 '$2' y '$3' tienen el mismo destino: '$4'"),
    HOSTNAME_NOT_EXPANDED("expanding hostname failed: {+}; {*}", "no se pudo desarrollar el nombre de host: $1; $2"),
    HOSTNAME_TOO_LONG(
            "the hostname has more than 253 characters, or its template needs too much work",
            "el nombre de host tiene más de 253 caracteres, o su plantilla necesita demasiado trabajo"),
    VARIABLE_NOT_EXPANDED("expanding env failed: {}; {*}", "no se pudo desarrollar la variable: $1; $2"),
    NEGATIVE_HEALTH_RETRIES(
            "ContainerSpec: Retries in HealthConfig cannot be negative",
            "los reintentos de la comprobación de salud no pueden ser negativos"),
    HEALTH_TIME_TOO_SHORT(
            "ContainerSpec: {} in HealthConfig cannot be less than 1ms",
            "$1 en la comprobación de salud no puede ser menor que 1ms"),
    NEGATIVE_UPDATE_DELAY("TaskSpec: update-delay cannot be negative", "update-delay no puede ser negativo"),
    NEGATIVE_UPDATE_MONITOR("TaskSpec: update-monitor cannot be negative", "update-monitor no puede ser negativo"),
    INVALID_FAILURE_RATIO(
            "TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1",
            "update-maxfailureratio debe estar entre 0 y 1"),
    INGRESS_WITH_DNSRR(
            "EndpointSpec: port published with ingress mode can't be used with dnsrr mode",
            "un puerto publicado en modo ingress no se puede usar con el modo dnsrr"),
    SCTP_NOT_PUBLISHED(
            "EndpointSpec: port {}/sctp cannot be published, only tcp and udp can",
            "el puerto $1/sctp no se puede publicar, solo tcp y udp"),
    DUPLICATE_PUBLISHED_PORTS("EndpointSpec: duplicate published ports provided", "hay puertos publicados repetidos"),
    ADDRESS_NOT_CANONICAL("EndpointSpec: write the address {} as {}", "escribe la dirección $1 como $2"),
    SPEC_PORT_OUT_OF_RANGE(
            "EndpointSpec: invalid {} port {}: must be from {} to 65535",
            "el puerto $2 ($1) no es válido: debe estar entre $3 y 65535");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    SpecText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
