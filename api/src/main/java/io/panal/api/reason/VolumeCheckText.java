package io.panal.api.reason;

/// The leader's refusals and warnings about the volumes, standbys and fences of a service.
public enum VolumeCheckText implements ReasonKind {
    // Pinned volumes
    OF_VOLUME("volume {}: {*}", "volumen $1: $2"),
    VOLUME_NAME_TOO_LONG(
            "the name of a pinned volume has at most {} characters",
            "el nombre de un volumen fijado tiene como máximo $1 caracteres"),
    KEEPS_FIRST_TASKS_DATA(
            "service {1} keeps the data of its first task; its other nodes keep their own volume {2}: see `panal volume copies {2}`",
            "el servicio $1 conserva los datos de su primera tarea; sus otros nodos conservan su propio volumen $2: consulta `panal volume copies $2`"),
    TIED_TO_DEPLOYERS_VOLUMES(
            "service {} ties its volumes to those of {}, which a deployer has written: they share one node and one standby, and only an administrator can move them. To avoid that, run one service for each stack",
            "el servicio $1 ata sus volúmenes a los de $2, que ha escrito un desplegador: comparten un nodo y una copia en espera, y solo un administrador puede moverlos. Para evitarlo, ejecuta un servicio por stack"),
    LAST_SLOTS_REMOVED(
            "the last slots are removed, although one that stays cannot run: {*}",
            "se quitan las últimas réplicas, aunque una de las que quedan no puede ejecutarse: $1"),
    KEEPS_DRIVER_OPTIONS(
            "service {} keeps the previous driver_opts of volume {} on each node that has it: give the volume another name",
            "el servicio $1 conserva las driver_opts anteriores del volumen $2 en cada nodo que lo tiene: ponle otro nombre al volumen"),
    COPY_OTHER_TASKS_FILES(
            "copy the other tasks' files into {}.{} with `docker cp` first",
            "copia antes los archivos de las otras tareas a $1.$2 con `docker cp`"),
    COPY_FILES_AND_SCALE(
            "copy the other tasks' files into {1}.{2} with `docker cp`, run `panal service scale --leave-data {3} {1}=1`, and repeat this; or give the volume the label {4}=false if each node has its own",
            "copia los archivos de las otras tareas a $1.$2 con `docker cp`, ejecuta `panal service scale --leave-data $3 $1=1`, y repite esto; o pon al volumen la etiqueta $4=false si cada nodo tiene el suyo"),
    ANONYMOUS_VOLUME_AWAITS_NODE(
            "volume at {+} is on {}, which may be restarting; drain that node to start without its files",
            "el volumen de $1 está en $2, que quizá se esté reiniciando; vacía (drain) ese nodo para arrancar sin sus archivos"),
    TASK_THEN_USES_OTHER_COPY(
            "the task then uses the volume of this name that {} has",
            "la tarea usa entonces el volumen de este nombre que tiene $1"),
    THIS_SERVER("this server", "este servidor"),

    // Standbys
    INTERVAL_SHORTER_THAN_ROUND(
            "the last round of its standby took {} s, so the interval cannot be {} s: choose a longer one",
            "la última ronda de su copia en espera tardó $1 s, así que el intervalo no puede ser de $2 s: elige uno más largo"),
    SWARM_HAS_ONE_NODE("the swarm has only one", "el swarm solo tiene uno"),
    STANDBY_NEEDS_SECOND_NODE(
            "a standby needs a second node that suits its services, and {*}. Add a node, change the service, or remove the label {}",
            "una copia en espera necesita un segundo nodo que sirva a sus servicios, y $1. Añade un nodo, cambia el servicio, o quita la etiqueta $2"),
    STANDBY_NEEDS_ROOM(
            "no suitable second node has room for a standby of {+}: free a disk, add a node, or remove the label {}",
            "ningún segundo nodo adecuado tiene sitio para una copia en espera de $1: libera un disco, añade un nodo, o quita la etiqueta $2"),
    FAILOVER_NEEDS_MANAGERS(
            "{}=auto needs three managers, so that two can decide when one is lost, and the swarm has {}: run `docker node promote NODE`, or remove the label",
            "$1=auto necesita tres managers, para que dos puedan decidir cuando se pierde uno, y el swarm tiene $2: ejecuta `docker node promote NODE`, o quita la etiqueta"),
    FAILOVER_NEEDS_NODES(
            "{}=auto needs three managers, so that two can decide when one is lost, and the swarm has {}: add a node and run `docker node promote NODE`, or remove the label",
            "$1=auto necesita tres managers, para que dos puedan decidir cuando se pierde uno, y el swarm tiene $2: añade un nodo y ejecuta `docker node promote NODE`, o quita la etiqueta"),
    STANDBY_AWAITS_PERMISSION(
            "volume {} gets no standby until {} allows a second node",
            "el volumen $1 no tendrá copia en espera hasta que $2 permita un segundo nodo"),
    STANDBY_MAY_LACK_TOO_MUCH(
            "the standby of volume {} may lack {} s of writes when the fence lets it take over, and then waits for you: raise {}",
            "a la copia en espera del volumen $1 pueden faltarle $2 s de escrituras cuando la protección (fence) le deje tomar el relevo, y entonces te espera: sube $3"),
    STANDBY_LACKS_BIND(
            "service {} also writes to {+} of its node, which the standby lacks: make it a named volume",
            "el servicio $1 también escribe en $2 de su nodo, que falta en la copia en espera: conviértelo en un volumen con nombre"),

    // Fences
    STAYS_WITH_DISK(
            "service {} stays on the node whose disk has volume {}: if all nodes reach the same disk, give the service the label {}=true",
            "el servicio $1 se queda en el nodo cuyo disco tiene el volumen $2: si todos los nodos llegan al mismo disco, pon al servicio la etiqueta $3=true"),
    FENCED_FOR_SHARE(
            "service {} is fenced, because it writes to the share {+}: {*}. The label {}=false allows two writers",
            "el servicio $1 tiene protección (fence), porque escribe en el recurso compartido $2: $3. La etiqueta $4=false permite dos escritores"),
    FENCE_STOPS_TASK(
            "without a quorum of managers, its task stops after {} s",
            "sin quórum de managers, su tarea se detiene a los $1 s"),
    FENCE_AWAITS_LOST_NODE(
            "with fewer than three managers, it waits for a lost node until you remove that",
            "con menos de tres managers, espera a un nodo perdido hasta que lo quites"),
    FENCE_FORCES_STOP_FIRST(
            "it is updated stop-first, not start-first", "se actualiza con stop-first, no con start-first"),
    ENDED_BY_FENCE(
            "ended by its fence: its node had no leader with a quorum for {} s",
            "terminada por su protección (fence): su nodo estuvo $1 s sin un líder con quórum");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    VolumeCheckText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
