package io.panal.api.reason;

/// The reasons why a node cannot keep, copy or remove a pinned volume.
public enum KeeperText implements ReasonKind {
    VOLUME_BUSY(
            "Panal is moving, saving, restoring or removing it: wait for that, or run `panal volume cancel {}`",
            "Panal lo está trasladando, copiando, restaurando o quitando: espera, o ejecuta `panal volume cancel $1`"),
    OWN_FILES_MISSED(
            "Panal misses its own files of this name: give them up first with `panal volume forget {}`",
            "a Panal le faltan sus propios archivos de este nombre: renuncia antes a ellos con `panal volume forget $1`"),
    TARGET_HAS_DRIVER_VOLUME(
            "the target has a volume {} with a driver or its options: remove it there, or choose another node",
            "el destino tiene un volumen $1 con un driver o sus opciones: quítalo allí, o elige otro nodo"),
    TARGET_LACKS_IMAGE(
            "the target cannot get image {} ({*}): push it to a registry, or choose another node",
            "el destino no consigue la imagen $1 ($2): súbela a un registro, o elige otro nodo"),
    COPY_BROKE_OFF(
            "the copy broke off ({*}): check both nodes and their network, and try again",
            "la copia se interrumpió ($1): revisa ambos nodos y su red, y vuelve a intentarlo"),
    SOURCE_SILENT(
            "the source does not respond at {}, TCP port {} ({*}): open that port between the nodes, and try again",
            "el origen no responde en $1, puerto TCP $2 ($3): abre ese puerto entre los nodos, y vuelve a intentarlo"),
    NO_FILES_OF_NAME(
            "the node has no files under the name {}: choose one of `panal volume copies`",
            "el nodo no tiene archivos con el nombre $1: elige uno de `panal volume copies`"),
    CONTAINER_CHANGED(
            "a container of volume {} started or stopped meanwhile: try again",
            "entretanto arrancó o se detuvo un contenedor del volumen $1: vuelve a intentarlo"),
    VOLUME_REQUEST_UNREADABLE(
            "the request for a volume cannot be read: do all nodes run the same version?",
            "no se puede leer la petición de un volumen: ¿ejecutan todos los nodos la misma versión?"),
    LAST_ROUND_FAILS(
            "its standby cannot finish its last round: {*}",
            "su copia en espera no puede terminar su última ronda: $1"),
    LAST_ROUND_RUNS("its standby finishes its last round", "su copia en espera termina su última ronda"),
    ROUND_COPY_MISSING("the round's copy of the volume is missing", "falta la copia del volumen de esta ronda"),
    STANDBY_DISK_BROKEN("its disk takes no writes: {*}", "su disco no admite escrituras: $1"),
    ROUND_MADE_ALREADY(
            "the standby has made round {} already, for another order",
            "la copia en espera ya hizo la ronda $1, por otra orden"),
    STANDBY_LACKS_IMAGE("its node cannot get image {} ({*})", "su nodo no consigue la imagen $1 ($2)"),
    OWNER_LACKS_ORDER(
            "the volume's node lacks the volume, or the order to send it: check its connection to the managers",
            "al nodo del volumen le falta el volumen, o la orden de enviarlo: revisa su conexión con los managers"),
    PAUSED_TOO_OFTEN(
            "the tasks were paused {} times for this round", "las tareas se pausaron $1 veces para esta ronda"),
    CONTAINER_RUNS_WITH_VOLUME(
            "container {} runs with volume {} on its node: stop it",
            "el contenedor $1 se ejecuta con el volumen $2 en su nodo: detenlo"),
    CONTAINER_HAS_VOLUME(
            "container {} has volume {} on its node: remove the container",
            "el contenedor $1 tiene el volumen $2 en su nodo: quita el contenedor"),
    VOLUME_NOT_READY_HERE("volume {} is not ready: {*}", "el volumen $1 no está listo: $2"),
    VOLUME_MISSING_HERE("volume {} is missing on its node", "el volumen $1 falta en su nodo"),
    VOLUME_DISOWNED("volume {} no longer belongs to this node", "el volumen $1 ya no pertenece a este nodo"),
    SOURCE_LACKS_ORDER(
            "the source has no order to send this volume: check its connection to the managers, and try again",
            "el origen no tiene orden de enviar este volumen: revisa su conexión con los managers, y vuelve a intentarlo"),
    VOLUME_KEEPS_CHANGING("something else keeps changing the volume", "algo más sigue cambiando el volumen"),
    VOLUME_WAS_WRITTEN("the volume was written to", "se ha escrito en el volumen"),
    USERS_UNKNOWN(
            "the volume is pinned to this node, and no manager has said yet whether services use it: try again later",
            "el volumen está fijado a este nodo, y ningún manager ha dicho todavía si lo usan servicios: inténtalo más tarde"),
    IN_USE_BY_SERVICE("volume is in use - service {+}", "el volumen está en uso: servicio $1"),
    IN_USE_BY_MOVE(
            "volume is in use - it is moving to another node",
            "el volumen está en uso: se está trasladando a otro nodo"),
    IN_USE_UNTIL_CONFIRMED(
            "volume is in use - its new node has not confirmed its copy yet",
            "el volumen está en uso: su nuevo nodo aún no ha confirmado su copia"),
    TRANSFER_CANCELLED("it was cancelled", "se canceló"),
    REPOSITORY_NODE_DOWN(
            "node {} is down, and the snapshots of volume {} are in a directory of that node: try again when it is back",
            "El nodo $1 está caído, y las instantáneas están en un directorio de ese nodo. Volverán a aparecer cuando regrese.",
            "The node $1 is down, and the snapshots are in a directory of that node. They are listed again when it is back."),
    NO_ROOM_FOR_DUMP(
            "this node's disk has no room for the dump: free some space, and try again",
            "en el disco de este nodo no cabe el volcado: libera espacio, y vuelve a intentarlo"),
    DUMP_IS_EMPTY(
            "the dump command printed nothing: make it write to its standard output",
            "el comando dump no ha impreso nada: haz que escriba en su salida estándar"),
    COMMAND_NEEDS_TASK(
            "the {} command needs a running and healthy task that mounts the volume with that label: see `panal service why`",
            "el comando $1 necesita una tarea en marcha y sana que monte el volumen con esa etiqueta: consulta `panal service why`"),
    VOLUME_COMMAND_FAILED(
            "the {} command ended with status {} in {+}: remove the cause, or correct the label {}",
            "el comando $1 terminó con el código $2 en $3: elimina la causa, o corrige la etiqueta $4"),
    VOLUME_COMMAND_HUNG(
            "the {} command has printed nothing for {}, and was killed: find out what it waits for",
            "el comando $1 no ha impreso nada durante $2, y se ha terminado a la fuerza: averigua a qué espera");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    KeeperText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    KeeperText(String english, String spanish, String plainEnglish) {
        wording = new Wording(english, spanish, plainEnglish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
