package io.panal.api.reason;

/// The problems of volumes and their backups, with their remedies.
public enum VolumeText implements ReasonKind {
    VOLUME_NODE_REMOVED(
            "volume {} is on {}, which was removed from the swarm",
            "el volumen $1 está en $2, que se eliminó del swarm"),
    VOLUME_DAEMON_STOPPED(
            "volume {} is on {}, whose daemon is stopped: its tasks run on for three minutes, and no standby gets their writes",
            "el volumen $1 está en $2, cuyo daemon está detenido: sus tareas siguen tres minutos, y ninguna copia en espera recibe sus escrituras"),
    VOLUME_NODE_DOWN("volume {} is on {}, which is down", "el volumen $1 está en $2, que está caído"),
    VOLUME_DISK_FAILED(
            "volume {} is on {}, whose disk takes no writes",
            "el volumen $1 está en $2, cuyo disco no admite escrituras"),
    VOLUME_MISSING(
            "volume {} is missing on {}, or has become empty", "el volumen $1 falta en $2, o se ha quedado vacío"),
    VOLUME_NODE_DRAINED("volume {} is on {}, which is drained", "el volumen $1 está en $2, que está vaciado (drain)"),
    START_NODE_OR("start the node or its daemon; or {*}", "arranca el nodo o su daemon; o bien $1"),
    START_NODE_BECAUSE("start the node: {*}", "arranca el nodo: $1"),
    START_NODE_OR_RECOVER(
            "start the node; if it is lost for good, see \"Recover from a lost node\" in the manual",
            "arranca el nodo; si se ha perdido para siempre, mira \"Recover from a lost node\" en el manual"),
    VOLUME_IN_DOUBT(
            "volume {} on {} starts no task and no backup, because {*}",
            "el volumen $1 en $2 no arranca ninguna tarea ni copia de seguridad, porque $3"),
    MOVE_IF_READABLE(
            "`panal volume move {} NODE` moves it, if it can be read",
            "`panal volume move $1 NODE` lo mueve, si se puede leer"),
    REPAIR_DISK_OR("repair the disk; or {*}", "repara el disco; o bien $1"),
    MOUNT_DISK_OR(
            "mount its disk or bring its directory back; otherwise {*}",
            "monta su disco o recupera su directorio; si no, $1"),
    ACTIVATE_OR_MOVE(
            "make the node active again; if it goes for good, run `panal volume move {} NODE`",
            "vuelve a activar el nodo; si se va para siempre, ejecuta `panal volume move $1 NODE`"),
    FORGET_VOLUME("`panal volume forget {}` gives the data up", "`panal volume forget $1` renuncia a los datos"),
    RESTORE_BACKUP(
            "`panal volume restore {}` returns to its backup of {}",
            "`panal volume restore $1` vuelve a su copia de seguridad de $2"),
    FORGET_WITHOUT_BACKUP(
            "`panal volume forget {}` gives the data up, of which no backup is known",
            "`panal volume forget $1` renuncia a los datos, de los que no se conoce ninguna copia de seguridad"),

    // Moves
    TRANSFER_STALLED("{*}, and has made no progress in {}", "$1, y no avanza en la fase $2"),
    WAIT_OR_CANCEL("wait, or end it with `panal volume cancel {}`", "espera, o termínalo con `panal volume cancel $1`"),
    TRANSFER_FAILED(
            "the last move or restore of volume {} failed: {*}",
            "el último traslado o restauración del volumen $1 falló: $2"),
    FIX_AND_REPEAT("remove that cause, and repeat it", "elimina esa causa y repítelo"),

    // Backups
    LAST_GOOD_BACKUP("the last good one is from {}", "la última correcta es de $1"),
    NO_GOOD_BACKUP("there is no good one", "no hay ninguna correcta"),
    BACKUP_FAILED(
            "the last backup of volume {} failed, and {*}: {*}",
            "la última copia de seguridad del volumen $1 falló, y $2: $3"),
    FIX_AND("remove that cause, and {*}", "elimina esa causa y $1"),
    BACKUP_OVERDUE("the backup of volume {} is overdue: {*}", "la copia de seguridad del volumen $1 lleva retraso: $2"),
    BACKUP_SAVED_BUT(
            "the last backup of volume {} is saved, but {*}",
            "la última copia de seguridad del volumen $1 está guardada, pero $2"),
    FIX_AND_BACK_UP("remove that cause, and make a new backup", "elimina esa causa y haz otra copia de seguridad"),
    BACKUP_SMALL(
            "the last backup of volume {} has {} bytes", "la última copia de seguridad del volumen $1 tiene $2 bytes"),
    BACKUP_SHRUNK(
            "the last backup of volume {} has {} bytes instead of {}, so all older ones stay",
            "la última copia de seguridad del volumen $1 tiene $2 bytes en vez de $3, así que se conservan todas las anteriores"),
    CHECK_DATA_PATH(
            "check that its service keeps its data where the volume is mounted",
            "comprueba que su servicio guarda los datos donde está montado el volumen"),
    ACCEPT_SIZE(
            "`panal volume snapshots {1}` lists them. If the size is right and they may go, run `panal volume backup --accept-size {1}`",
            "`panal volume snapshots $1` las lista. Si el tamaño es correcto y se pueden borrar, ejecuta `panal volume backup --accept-size $1`"),
    VERIFICATION_OVERDUE(
            "the check of the backup of volume {} is overdue",
            "la comprobación de la copia de seguridad del volumen $1 lleva retraso"),
    VERIFICATION_FAILED(
            "the backup of volume {} has failed its check: {*}",
            "la copia de seguridad del volumen $1 no superó su comprobación: $2"),
    FIX_AND_VERIFY(
            "remove that cause, or make a new backup if the data is at fault, and run `panal volume verify {}`",
            "elimina esa causa, o haz otra copia si el fallo está en los datos, y ejecuta `panal volume verify $1`"),
    BACKUP_IN_DIRECTORY(
            "lies in a directory of the same node, and is lost with it unless other nodes share that",
            "está en un directorio del mismo nodo, y se pierde con él salvo que otros nodos lo compartan"),
    BACKUP_IN_SERVICE(
            "lies in a service whose data is on the same node, and is lost with it",
            "está en un servicio cuyos datos están en el mismo nodo, y se pierde con él"),
    BACKUP_ON_SERVER(
            "lies on a server at the address of the same node, and is lost with it",
            "está en un servidor con la dirección del mismo nodo, y se pierde con él"),
    BACKUP_BEHIND_ADDRESS(
            "is reached through the address of the same node, so a restore needs a secret with another address",
            "se alcanza por la dirección del mismo nodo, así que para restaurar hace falta un secreto con otra dirección"),
    ITS_BACKUP("its backup {*}", "su copia de seguridad $1"),

    // Volumes that are not what their services expect
    VOLUME_SPLIT(
            "the tasks of service {} write to volume {}, but each node has its own, so they see different files",
            "las tareas del servicio $1 escriben en el volumen $2, pero cada nodo tiene el suyo, así que ven archivos distintos"),
    VOLUME_WOULD_SPLIT(
            "with several tasks of service {}, each node would get its own volume {}, and they would see different files",
            "con varias tareas del servicio $1, cada nodo tendría su propio volumen $2, y verían archivos distintos"),
    LABEL_SPLIT_VOLUME(
            "give the volume the label {}=many if the tasks can share its files, which keeps them on one node; or {}=false if each node has its own. For a volume of each replica, put {{.Task.Slot}} into its name",
            "pon al volumen la etiqueta $1=many si las tareas pueden compartir sus archivos, lo que las mantiene en un nodo; o $2=false si cada nodo tiene el suyo. Para un volumen por réplica, pon {{.Task.Slot}} en su nombre"),
    LOCAL_VOLUME_FOR_SHARE(
            "service {} uses a local volume {} on {}, but other nodes mount a share under that name",
            "el servicio $1 usa un volumen local $2 en $3, pero otros nodos montan con ese nombre un almacenamiento compartido"),
    RECREATE_AS_SHARE(
            "stop the service, save that volume's files, remove it there, and create it with the share's options",
            "detén el servicio, guarda los archivos de ese volumen, elimínalo allí y créalo con las opciones del almacenamiento compartido");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    VolumeText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
