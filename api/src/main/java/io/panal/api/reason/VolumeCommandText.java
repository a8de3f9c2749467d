package io.panal.api.reason;

/// The refusals of commands about a pinned volume, and the reasons why a move, restore or backup has failed.
public enum VolumeCommandText implements ReasonKind {
    // Any command
    VOLUME_IS_NOT_PINNED(
            "volume {} not found: `panal volume ls` lists the pinned volumes; `docker volume` on its node manages any other",
            "no se encuentra el volumen $1: `panal volume ls` lista los volúmenes fijados; `docker volume` en su nodo gestiona los demás"),
    VOLUME_NOT_REPORTED("the node has not reported volume {} yet", "el nodo aún no ha informado del volumen $1"),
    INVALID_NEW_VOLUME_NAME(
            "\"{+}\" is no name for a volume: use 2 to 200 of [a-zA-Z0-9_.-]",
            "«$1» no es un nombre de volumen: usa de 2 a 200 caracteres de [a-zA-Z0-9_.-]"),
    VOLUME_NAME_TAKEN("volume {} exists already", "el volumen $1 ya existe"),
    NOTHING_TO_CANCEL(
            "no move, restore or backup of volume {} is under way",
            "no hay ningún traslado, restauración ni copia de seguridad en curso del volumen $1"),
    VOLUME_CHANGED_NODE(
            "volume {} has changed its node meanwhile: `panal volume ls` shows where it is",
            "el volumen $1 ha cambiado de nodo entretanto: `panal volume ls` muestra dónde está"),
    VOLUME_USED_BY_OLD_TASK(
            "volume {} is in use by a task of {} that its update has not replaced: finish that update first",
            "el volumen $1 lo usa una tarea de $2 que su actualización no ha sustituido: termina antes esa actualización"),
    FILES_CANNOT_BE_DELETED(
            "volume {1} is on {2}, which is down or removed, so its files cannot be deleted: wait for the node, or use `panal volume forget {1}`",
            "el volumen $1 está en $2, que está caído o eliminado, así que no se pueden borrar sus archivos: espera al nodo, o usa `panal volume forget $1`"),
    VOLUME_NOT_READY_YET(
            "volume {} is not ready on {} yet: try again later",
            "el volumen $1 aún no está listo en $2: inténtalo más tarde"),
    VOLUME_NOT_READY_YET_BECAUSE(
            "volume {} is not ready on {} yet ({*}): try again later",
            "el volumen $1 aún no está listo en $2 ($3): inténtalo más tarde"),
    AWAIT_OR_END_TRANSFER(
            "{*}: wait for that, or end it with `panal volume cancel {}`",
            "$1: espera a que termine, o cancélalo con `panal volume cancel $2`"),
    TRY_AGAIN_AFTERWARDS("{*}: try again afterwards", "$1: vuelve a intentarlo después"),

    // Moves and restores
    NO_NODE_SUITS_VOLUME(
            "no node suits the services of volume {}: {*}", "ningún nodo sirve a los servicios del volumen $1: $2"),
    PROVIDE_THAT_FIRST("{*}. Provide that first", "$1. Proporciónalo antes"),
    ADD_NODE_OR_CHANGE_CONSTRAINTS(
            "add a node, or change their constraints", "añade un nodo, o cambia sus restricciones"),
    CHOOSE_OTHER_NODE("{*}: choose another node", "$1: elige otro nodo"),
    CHOOSE_OTHER_NODE_OR_CHANGE(
            "{*}: choose another node, or change the service", "$1: elige otro nodo, o cambia el servicio"),
    SERVICE_WOULD_NOT_FOLLOW(
            "service {} mounts volume {} on {}, and would not follow it: it is global, has several replicas, or has switched pinning off; stop that service first",
            "el servicio $1 monta el volumen $2 en $3, y no lo seguiría: es global, tiene varias réplicas, o ha desactivado la fijación; detén antes ese servicio"),
    NO_ALLOWED_NODE_SUITS(
            "{1} allows no node that suits volume {2}: allow one, or run `panal volume move {2} NODE`",
            "$1 no permite ningún nodo que sirva al volumen $2: permite uno, o ejecuta `panal volume move $2 NODE`"),
    NO_OTHER_NODE_SUITS(
            "no other node suits the services of volume {}: add a node, or change their constraints",
            "ningún otro nodo sirve a los servicios del volumen $1: añade un nodo, o cambia sus restricciones"),
    COMPANION_LACKS_LABEL(
            "volume {} must move together with {}, and lacks the label {}=drain",
            "el volumen $1 debe moverse junto con $2, y le falta la etiqueta $3=drain"),
    BIND_WOULD_STAY(
            "service {1} also writes to {2+} on {3}, which would stay behind: make it a named volume; or copy it yourself, and run `panal volume move --force {4} NODE`",
            "el servicio $1 también escribe en $2 de $3, que se quedaría atrás: conviértelo en un volumen con nombre; o cópialo tú, y ejecuta `panal volume move --force $4 NODE`"),
    COMPANION_NOT_RESTORED("{~} could not be restored with it: {*}", "no se pudo restaurar $1 junto con él: $2"),
    ANOTHER_VOLUME("another volume", "otro volumen"),
    TRY_AGAIN("try again", "vuelve a intentarlo"),
    TARGET_WENT_DOWN(
            "the target {~} went down: try again when it is back, or choose another node",
            "el destino $1 se cayó: vuelve a intentarlo cuando regrese, o elige otro nodo"),
    SOURCE_WENT_DOWN_OR_LOST(
            "the source {} went down or lost volume {}: try again when it is back",
            "el origen $1 se cayó o perdió el volumen $2: vuelve a intentarlo cuando regrese"),
    NEW_COMPANION(
            "{*} must now move together with {}: try again", "$1 debe moverse ahora junto con $2: vuelve a intentarlo"),
    HIDDEN_VOLUME("another stack's volume", "un volumen de otro stack"),
    OTHER_NODE_HAS_NEWER_DATA(
            "another node has newer data of the volume", "otro nodo tiene datos más recientes del volumen"),
    STATE_WAS_RECOVERED(
            "the swarm's state was recovered: try again", "se recuperó el estado del swarm: vuelve a intentarlo"),

    // Standbys that take over
    NO_STANDBY_TO_TAKE_OVER(
            "volume {1} has no standby: the label {2}=5s makes one while its node is up, and {3*}",
            "el volumen $1 no tiene copia en espera: la etiqueta $2=5s crea una mientras su nodo funciona, y $3"),
    OWNER_IS_UP(
            "volume {1} is on {2}, which is up: `panal volume move {1} NODE` moves it without a loss. If the node has just failed, try again when `docker node ls` shows it as down",
            "el volumen $1 está en $2, que funciona: `panal volume move $1 NODE` lo mueve sin pérdidas. Si el nodo acaba de fallar, vuelve a intentarlo cuando `docker node ls` lo muestre caído"),
    TAKEOVER_REFUSED(
            "the standby of volume {1} cannot take over: {2*}. Remove that cause, or wait for {3}; {4*}",
            "la copia en espera del volumen $1 no puede tomar el relevo: $2. Elimina esa causa, o espera a $3; $4"),
    RESTORE_RETURNS_TO_BACKUP(
            "`panal volume restore {}` returns to a backup",
            "`panal volume restore $1` vuelve a una copia de seguridad"),
    HANDOVER_OUTDATED(
            "its standby or its services have changed meanwhile",
            "su copia en espera o sus servicios han cambiado entretanto"),
    SOURCE_WENT_DOWN("the source {} went down", "el origen $1 se cayó"),
    NODE_CANNOT_SERVE_VOLUME("its node cannot serve it", "su nodo no puede servirlo"),
    TASKS_DO_NOT_STOP("its tasks do not stop", "sus tareas no se detienen"),
    LAST_ROUND_DOES_NOT_END("its last round does not end", "su última ronda no termina"),
    ROUNDS_FAIL("the rounds of its standby fail", "las rondas de su copia en espera fallan"),

    // Backups and their checks
    REPOSITORY_NOT_NAMED(
            "volume {} names no repository: give its secret with {}, or in the label {}",
            "el volumen $1 no nombra ningún repositorio: indica su secreto con $2, o en la etiqueta $3"),
    REPOSITORY_SECRET_MISSING(
            "secret {1}, the repository for backups, does not exist, or is a deployer's: create it with `docker secret create {1} FILE`",
            "el secreto $1, el repositorio de las copias de seguridad, no existe, o es de un desplegador: créalo con `docker secret create $1 FILE`"),
    BACKUP_IS_RUNNING(
            "a backup of volume {1} is running: wait for its end, or run `panal volume cancel {1}`",
            "hay una copia de seguridad del volumen $1 en curso: espera a que termine, o ejecuta `panal volume cancel $1`"),
    BACKUP_IS_BEING_CHECKED(
            "a backup of volume {1} is being checked: wait for its end, or run `panal volume cancel {1}`",
            "se está comprobando una copia de seguridad del volumen $1: espera a que termine, o ejecuta `panal volume cancel $1`"),
    PARTNER_KEPT_OFF_WORKER(
            "the constraints of {1} keep it off this worker: if it may have that service's secrets and data, run `docker service update --label-add {2}=true {1}`",
            "las restricciones de $1 lo excluyen de este worker: si este puede tener los secretos y los datos de ese servicio, ejecuta `docker service update --label-add $2=true $1`"),
    PARTNER_DATA_KEPT_OFF_NODE(
            "{} did not run, because {} keeps its data off this node",
            "$1 no se ejecutó, porque $2 excluye sus datos de este nodo"),
    PARTNER_FILES_TOO_LARGE(
            "the secrets and configs of {} are too large for a check",
            "los secretos y las configuraciones de $1 son demasiado grandes para una comprobación"),
    PARTNER_WITHOUT_BACKUP(
            "{} had no data, because its volume has no backup: run `panal volume backup {}`",
            "$1 no tenía datos, porque su volumen no tiene copia de seguridad: ejecuta `panal volume backup $2`"),
    PARTNER_WOULD_BE_EXPOSED(
            "{~} did not run, because a deployer's code would reach {~}: an administrator can allow that with its label {}=true",
            "$1 no se ejecutó, porque el código de un desplegador alcanzaría $2: un administrador puede permitirlo con su etiqueta $3=true"),
    HIDDEN_SERVICE("another stack's service", "un servicio de otro stack");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    VolumeCommandText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
