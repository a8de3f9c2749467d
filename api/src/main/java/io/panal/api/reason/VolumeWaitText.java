package io.panal.api.reason;

/// The reasons why a task waits for a volume. They are stored as the task's error.
public enum VolumeWaitText implements ReasonKind {
    NODE_MAY_BE_NEWER(
            "{} may have newer files, and has not connected since the swarm's state was recovered",
            "$1 puede tener archivos más recientes, y no se ha conectado desde que se recuperó el estado del swarm"),
    NODES_MAY_BE_NEWER(
            "{+} may have newer files, and have not connected since the swarm's state was recovered",
            "$1 pueden tener archivos más recientes, y no se han conectado desde que se recuperó el estado del swarm"),
    START_OR_ADOPT(
            "start each such node, or remove it with `docker node rm --force NODE`; or accept the files on {2} with `panal volume adopt {1} {2} {1}`",
            "arranca cada uno de esos nodos, o elimínalo con `docker node rm --force NODE`; o acepta los archivos de $2 con `panal volume adopt $1 $2 $1`"),
    VOLUME_ON_NO_NODE(
            "volume {} is on no node: its data was given up or removed",
            "el volumen $1 no está en ningún nodo: se renunció a sus datos, o se eliminaron"),
    VOLUME_AFTER_PLANNED_STOP(
            "volume {} is on {}, which is down after a planned stop: wait for the node, which has all writes",
            "el volumen $1 está en $2, que está caído tras una parada prevista: espera al nodo, que tiene todas las escrituras"),
    VOLUME_WAITS("volume {} waits, because {*}: {*}", "el volumen $1 espera, porque $2: $3"),
    VOLUME_BEING_REMOVED("volume {} is being removed", "el volumen $1 se está eliminando"),
    LOST_WITH_REMOVED_NODE(
            "volume {} is on {}, which was removed from the swarm: {*}",
            "el volumen $1 está en $2, que se eliminó del swarm: $3"),
    LOST_WITH_DOWN_NODE(
            "volume {} is on {}, which is down: wait for the node, or {*}",
            "el volumen $1 está en $2, que está caído: espera al nodo, o $3"),
    LOST_WITH_FILES(
            "volume {} is missing on {}, or has become empty: mount its disk or bring its directory back, or {*}",
            "el volumen $1 falta en $2, o se ha quedado vacío: monta su disco o recupera su directorio, o $3"),
    LOST_WITH_DISK(
            "volume {} is on {}, whose disk takes no writes: repair it, or {*}",
            "el volumen $1 está en $2, cuyo disco no admite escrituras: repáralo, o $3"),
    START_STANDBY(
            "start its standby with `panal volume takeover {}`",
            "activa su copia en espera con `panal volume takeover $1`"),
    GIVE_DATA_UP("give the data up with `panal volume forget {}`", "renuncia a los datos con `panal volume forget $1`"),
    RESTORE_OR_GIVE_UP(
            "restore a backup with `panal volume restore {1}`, or give the data up with `panal volume forget {1}`",
            "restaura una copia de seguridad con `panal volume restore $1`, o renuncia a los datos con `panal volume forget $1`"),
    VOLUME_MOVING("volume {} is moving to {}", "el volumen $1 se está moviendo a $2"),
    VOLUME_RESTORING("volume {} is being restored on {}", "el volumen $1 se está restaurando en $2"),
    OWNER_UNSUITABLE("volume {} is on {}, which {*}", "el volumen $1 está en $2, que $3"),
    COULD_NOT_MOVE("{*} (it could not move: {*})", "$1 (no se pudo mover: $2)"),
    MOVE_IT("{*}: move it with `panal volume move {} NODE`", "$1: muévelo con `panal volume move $2 NODE`"),
    ACTIVATE_OR_MOVE_IT(
            "{*}: make the node active, or move the volume with `panal volume move {} NODE`",
            "$1: activa el nodo, o mueve el volumen con `panal volume move $2 NODE`"),
    VOLUMES_APART(
            "volume {1} is on {2}, but volume {3} is on {4}: bring them together with `panal volume move {1} {4}`",
            "el volumen $1 está en $2, pero el volumen $3 está en $4: júntalos con `panal volume move $1 $4`"),
    COPIES_AMBIGUOUS(
            "volume {1} has files on {2} nodes: see them with `panal volume copies {1}`, and choose one with `panal volume adopt {1} NODE`; or give it the label {3}=false",
            "el volumen $1 tiene archivos en $2 nodos: míralos con `panal volume copies $1` y elige uno con `panal volume adopt $1 NODE`; o ponle la etiqueta $3=false"),
    ADOPT_EARLIER_COPY(
            "find an earlier copy with `panal volume copies {1}`, and use it with `panal volume adopt {1} NODE COPY`",
            "busca una copia anterior con `panal volume copies $1` y úsala con `panal volume adopt $1 NODE COPY`"),
    START_EARLIER_HOLDER(
            "start {}, whose earlier copy then becomes the standby",
            "arranca $1, cuya copia anterior pasa entonces a ser la copia en espera"),
    RESTORE_IF_NEWER(
            "`panal volume restore {}` is better only if a backup is newer",
            "`panal volume restore $1` solo es mejor si hay una copia de seguridad más reciente");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    VolumeWaitText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
