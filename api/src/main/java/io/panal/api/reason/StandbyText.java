package io.panal.api.reason;

/// The problems of standbys and failovers, with their remedies.
public enum StandbyText implements ReasonKind {
    NO_WRITE("no write", "ninguna escritura"),
    WRITES_OF("up to {} of writes", "hasta $1 de escrituras"),
    ALL_WRITES("what was written there", "lo que se escribió allí"),
    WRITES_AFTER("{*} after {}", "$1 después de $2"),
    REMOVE_OLD_COPY(
            "when {} works again, `panal volume copies {}` lists its copy, which you may remove",
            "cuando $1 vuelva a funcionar, `panal volume copies $2` lista su copia, que puedes eliminar"),
    RESCUE_FROM_OLD_COPY(
            "when {} is up, `panal volume copies {}` lists its copy, from which you can rescue that",
            "cuando $1 esté en marcha, `panal volume copies $2` lista su copia, de la que puedes rescatarlo"),
    STANDBY_TOOK_OVER(
            "the standby of volume {} on {} has taken over from {}, and lacks {*}",
            "la copia en espera del volumen $1 en $2 ha tomado el relevo de $3, con esta pérdida: $4"),
    TAKE_OVER(
            "`panal volume takeover {}` starts its standby of {}, which lacks {*}",
            "`panal volume takeover $1` activa su copia en espera de $2 (pérdida: $3)"),
    COPY_OR_TAKE_OVER(
            "`panal volume takeover {}` copies the last writes if they can be read; otherwise it starts its standby of {}, which lacks {*}",
            "`panal volume takeover $1` copia las últimas escrituras si se pueden leer; si no, activa su copia en espera de $2 (pérdida: $3)"),
    WRITES_SINCE_THEN("the writes since then", "las escrituras desde entonces"),
    BUT("{*}, but {*}", "$1, pero $2"),
    NOT_AUTOMATIC("{*}. That does not happen by itself, because {*}", "$1. Eso no ocurre por sí solo, porque $2"),
    AUTOMATIC(
            "{*}. If a task needs it, that happens by itself {*}",
            "$1. Si una tarea lo necesita, ocurre por sí solo $2"),
    UNLESS_SERVED_BY("unless the node serves it again by {}", "salvo que el nodo vuelva a servirlo antes de $1"),
    AFTER_LEASE("once the node's lease has ended", "cuando venza el permiso (lease) del nodo"),

    // What a standby lacks. The first row takes the others as its value.
    OF_STANDBY("the standby of volume {} {*}", "la copia en espera del volumen $1 $2"),
    STANDBY_NOT_ALLOWED(
            "is missing: {} allows no second node that suits its services",
            "no existe: $1 no permite ningún segundo nodo que sirva a sus servicios"),
    ALLOW_COPY_NODE(
            "start or label such a node, or change that label on the volume or with `panal swarm update --copy-nodes`",
            "arranca o etiqueta un nodo así, o cambia esa etiqueta en el volumen o con `panal swarm update --copy-nodes`"),
    STANDBY_MISSING("is missing: {*}", "no existe: $1"),
    PROVIDE_ON_SECOND_NODE("provide that on a second node", "proporciónalo en un segundo nodo"),
    STANDBY_LACKS_ROOM(
            "is missing: no suitable node has room for {+}, or a node's release is too old",
            "no existe: ningún nodo adecuado tiene sitio para $1, o la versión de algún nodo es demasiado antigua"),
    STANDBY_LACKS_NODE(
            "is missing: no second node suits its services", "no existe: ningún segundo nodo sirve a sus servicios"),
    FREE_DISK_OR_UPGRADE("free a disk, or upgrade all nodes", "libera un disco, o actualiza todos los nodos"),
    ADD_STANDBY_NODE(
            "start or add a node, or change the services' constraints or reservations",
            "arranca o añade un nodo, o cambia las restricciones o reservas de los servicios"),
    STANDBY_UNFIT("could not take over: {*}", "no podría tomar el relevo: $1"),
    FIX_OR_AWAIT_OTHER_NODE(
            "remove that cause; if another node suits, it gets the standby after two minutes",
            "elimina esa causa; si otro nodo sirve, recibe la copia en espera a los dos minutos"),
    FIRST_COPY_RUNS(
            "volume {} has no standby until its first copy on {} is whole",
            "el volumen $1 no tiene copia en espera hasta que termine su primera copia en $2"),
    WAIT_BEFORE_STOP("wait before you stop {}", "espera antes de detener $1"),
    OR_START_HOLDER(
            "{*}, or start {}, whose copy could take over", "$1, o arranca $2, cuya copia podría tomar el relevo"),
    KEEPS_EARLIER_COPY("{} keeps its earlier copy", "$1 conserva su copia anterior"),
    PUSH_IMAGE(
            "push the image to a registry that its node reaches", "sube la imagen a un registro al que llegue su nodo"),
    DATA_OF("the data of {}", "tiene los datos de $1"),
    NO_WHOLE_COPY("no whole copy", "no tiene ninguna copia completa"),
    STANDBY_LATE("on {} is late, and has {*}", "en $1 lleva retraso, y $2"),
    ROUND_RUNS("its round still runs", "su ronda sigue en curso"),
    ROUND_HELD_BACK(
            "a move or a disruption budget holds its round back",
            "un traslado o un límite de interrupciones retiene su ronda"),
    FREE_STANDBY_SPACE(
            "free space there or on another node, which then gets the standby",
            "libera espacio allí o en otro nodo, que entonces recibe la copia en espera"),
    FIX_AND_AWAIT_ROUND(
            "remove that cause; the next round follows by itself",
            "elimina esa causa; la siguiente ronda empieza sola"),
    CHECK_REPLICATION(
            "check both nodes' disks and the network between them, or raise {}",
            "revisa los discos de ambos nodos y la red entre ellos, o aumenta $1"),
    AWAIT_MOVE_OR_MEMBERS(
            "wait for the move, or bring the service's missing members back",
            "espera al traslado, o recupera los miembros que le faltan al servicio"),
    MAKE_ROUNDS_CHEAPER(
            "raise {}, put the volumes on btrfs, or let the database replicate itself",
            "aumenta $1, pon los volúmenes en btrfs, o deja que la base de datos se replique sola"),
    ROUND_PAUSES_LONG(
            "pauses its services for {}, more than a tenth of its interval of {} s",
            "pausa sus servicios durante $1, más de una décima parte de su intervalo de $2 s"),
    ROUND_TAKES_LONG(
            "takes {} s for a round, more than its interval of {} s",
            "tarda $1 s en una ronda, más que su intervalo de $2 s"),
    TIED_TO_MANUAL_VOLUME(
            "would not take over by itself: a service ties it to another stack's volume, which lacks {}=auto",
            "no tomaría el relevo por sí sola: un servicio la ata al volumen de otro stack, que no tiene $1=auto"),
    LABEL_OR_SEPARATE(
            "an administrator can give that volume the label, or mount the two in separate services",
            "un administrador puede poner la etiqueta a ese volumen, o montar los dos en servicios separados"),
    NO_AUTOMATIC_FAILOVER("would not take over by itself: {*}", "no tomaría el relevo por sí sola: $1"),
    LABEL_FENCE("give that service the label {}=true", "pon a ese servicio la etiqueta $1=true"),

    // Why a standby cannot take over
    NO_NODE_HAS_STANDBY("no node has a standby", "ningún nodo tiene una copia en espera"),
    COPY_NOT_WHOLE("{} has no whole copy yet", "$1 aún no tiene una copia completa"),
    HAS_NO_STANDBY("it has no standby", "no tiene copia en espera"),
    LACKS_FAILOVER_LABEL("it lacks the label {}=auto", "le falta la etiqueta $1=auto"),
    UNFENCED_WRITER("service {} writes to it without a fence", "el servicio $1 escribe en él sin protección (fence)"),
    LOSS_TOO_LARGE("it lacks {*}, and {} allows {}", "le faltan $1, y $2 permite $3"),
    STOP_ANNOUNCED(
            "the node announced its stop, and has all writes",
            "el nodo anunció su parada, y tiene todas las escrituras"),
    NOT_CHECKED_YET("{} has not checked {*} yet", "$1 aún no ha comprobado $2"),
    SERVICE_CANNOT_RUN("service {} cannot run on {}, which {*}", "el servicio $1 no puede ejecutarse en $2, que $3"),
    NODE_CLAUSE("node {} {*}", "el nodo $1 $2"),
    NODE_DISK_FAILED("the disk of node {} takes no writes", "el disco del nodo $1 no admite escrituras");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    StandbyText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
