package io.panal.api.reason;

/// The objections to a change that would leave a service's data behind. The page shows their causes.
public enum DataText implements ReasonKind {
    WOULD_LEAVE_DATA(
            "{*} would leave its data behind: {*} is on {+}, and {*}",
            "$1 dejaría atrás sus datos: $2 está en $3, y $4"),
    LEAVES_DATA("{*} leaves its data behind: {*} is on {+}, and {*}", "$1 deja atrás sus datos: $2 está en $3, y $4"),
    WOULD_JOIN_VOLUME(
            "service {} would leave its data behind: volume {} would be only that of {}, and has files on {+}",
            "el servicio $1 dejaría atrás sus datos: el volumen $2 sería solo el de $3, y tiene archivos en $4"),
    THE_SERVICE("service {}", "el servicio $1"),
    THE_STACK("stack {}", "el stack $1"),
    THE_VOLUME("volume {}", "el volumen $1"),
    PATH_IN_VOLUME("{} in volume {}", "$1 del volumen $2"),
    PATH_OF_HOST("the host's {}", "$1 del host"),
    ITS_ANONYMOUS_VOLUME_AT("its anonymous volume at {}", "su volumen anónimo en $1"),
    ITS_ANONYMOUS_VOLUME("its anonymous volume", "su volumen anónimo"),
    UNMOUNTED_AT("is no longer mounted at {}", "ya no se monta en $1"),
    UNMOUNTED("is no longer mounted", "ya no se monta"),
    SOCKET_OF_DOCKER("{*} is Docker's", "$1 es de Docker"),
    REPLACED_AT("{*} takes its place at {}", "$1 ocupa su lugar en $2"),
    REPLACED("{*} takes its place", "$1 ocupa su lugar"),
    EMPTY_MOUNT("an empty mount", "un montaje vacío"),
    MOUNT_MOVES("moves from {} to {}", "pasa de $1 a $2"),
    CONSTRAINT_DROPPED(
            "without the constraint {+} the service may run on another node",
            "sin la restricción $1 el servicio puede ejecutarse en otro nodo"),
    SUCCESSOR_LACKS_DATA("the new service {} starts without it", "el nuevo servicio $1 arranca sin él"),
    SERVICE_IS_REMOVED("the service is removed", "el servicio se quita"),
    NOT_IN_FILE("no service of the file mounts it", "ningún servicio del archivo lo monta");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    DataText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
