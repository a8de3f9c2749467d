package io.panal.api.reason;

/// The problems of services and their tasks, with their remedies.
public enum ServiceText implements ReasonKind {
    SERVICE_SET_ASIDE(
            "service {} is set aside, so none of its tasks is started or replaced: {*}",
            "el servicio $1 está apartado, así que ninguna de sus tareas arranca ni se sustituye: $2"),
    UNDO_OR_REMOVE_SERVICE(
            "undo its last change or make it smaller, or run `docker service rm {}`; the leader's log has the details",
            "deshaz su último cambio o redúcelo, o ejecuta `docker service rm $1`; el log del líder tiene los detalles"),
    TASKS_BEING_REPLACED("its tasks are being replaced", "sus tareas se están sustituyendo"),
    NO_TASK_READY("no task is ready", "ninguna tarea está lista"),
    RUN_NOT_ENDED(
            "its last run has not ended, so none has started since the one that was due at {}",
            "su última ejecución no ha terminado, así que no ha empezado ninguna desde la prevista para $1"),
    END_RUN(
            "`docker service update --force {}` ends it and starts another; give its command a time limit",
            "`docker service update --force $1` la termina y empieza otra; pon un límite de tiempo a su comando"),
    FAILED_WITHOUT_RESTART(
            "a task has failed, and its restart policy allows no other: {*}",
            "una tarea ha fallado, y su política de reinicio no permite otra: $1"),
    LOST_WITHOUT_RESTART(
            "a task has lost its node, and its restart policy allows no other",
            "una tarea ha perdido su nodo, y su política de reinicio no permite otra"),
    FIX_AND_RESTART(
            "remove that cause, and run `docker service update --force {}`",
            "elimina esa causa y ejecuta `docker service update --force $1`"),
    SOME_NODE("a node", "un nodo"),
    CANNOT_PULL("{+} cannot pull its image: {*}", "$1 no puede descargar su imagen: $2"),
    REJECTS_TASKS("{+} rejects its tasks: {*}", "$1 rechaza sus tareas: $2"),
    OLD_TASK_RUNS_ON("its old task runs on, because {*}", "su tarea anterior sigue en marcha, porque $1"),
    CORRECT_IMAGE(
            "correct the image's name; or repair the registry or your login to it, and run `docker service update --force --with-registry-auth {}`",
            "corrige el nombre de la imagen; o repara el registro o tu acceso a él, y ejecuta `docker service update --force --with-registry-auth $1`"),
    UPDATE_AWAITS_PULL(
            "its update waits until {} has pulled the image", "su actualización espera a que $1 descargue la imagen"),
    CHECK_REGISTRY(
            "check that node's connection to the registry, or run `docker service rollback {}`",
            "comprueba la conexión de ese nodo con el registro, o ejecuta `docker service rollback $1`"),
    TASKS_END_REPEATEDLY("its tasks end again and again", "sus tareas terminan una y otra vez"),
    A_TASK_FAILED("a task has failed", "una tarea ha fallado"),
    GIVE_MEMORY(
            "give it more memory, or make its program use less: `docker service update --limit-memory SIZE {}`",
            "dale más memoria, o haz que su programa use menos: `docker service update --limit-memory SIZE $1`"),
    A_TASK_ENDED("a task has ended: {*}", "una tarea ha terminado: $1"),
    SUCCESS_AFTER("status 0 after {} s", "código 0 tras $1 s"),
    FAILURE_AFTER("{*} after {} s", "$1, tras $2 s"),
    SEE_LOGS(
            "`docker service logs --tail 20 {}` shows the last output",
            "`docker service logs --tail 20 $1` muestra la última salida"),
    SET_RESTART_DELAY(
            "if the command is meant to repeat, say so by `docker service update --restart-delay 10s {}`",
            "si el comando debe repetirse, indícalo con `docker service update --restart-delay 10s $1`"),
    PREDECESSOR_FAILED("the one before it failed: {*}", "la anterior falló: $1"),
    VOLUME_IS_ON("volume {} is on {}", "el volumen $1 está en $2"),
    CANNOT_START_THERE("{*}, where the task cannot start now", "$1, donde la tarea no puede arrancar ahora"),
    OTHER_WRITER("another service writes to its volume", "otro servicio escribe en su volumen"),
    TASK_NOT_PLACED("a task is not placed: {*}", "una tarea no tiene nodo: $1"),
    TASK_NOT_READY("a task is not ready on {}: {*}", "una tarea no está lista en $1: $2"),
    TASK_AWAITS_READINESS(
            "a task waits for its hooks, its health check or its port on {}",
            "una tarea espera a sus hooks, su comprobación de salud o su puerto en $1"),
    TASK_AWAITS_PREPARATION(
            "a task waits for its image, its volumes or its container on {}",
            "una tarea espera a su imagen, sus volúmenes o su contenedor en $1"),
    UPDATE_OR_ROLL_BACK(
            "`docker service ps --no-trunc {1}` says why; update it again, or run `docker service rollback {1}`",
            "`docker service ps --no-trunc $1` dice por qué; actualízalo otra vez, o ejecuta `docker service rollback $1`"),
    STAYS_AT_MAXIMUM(
            "it stays at its maximum of {}, and its load needs more ({*})",
            "se queda en su máximo de $1, y su carga necesita más ($2)"),
    RAISE_MAXIMUM(
            "if the nodes have room, run `docker service update --label-add {}={} {}`, and change its stack's file too",
            "si los nodos tienen sitio, ejecuta `docker service update --label-add $1=$2 $3`, y cambia también el archivo de su stack"),
    GLOBAL_WITHOUT_NODE("it is global, and no node suits it", "es global, y ningún nodo le sirve"),
    REMOVED_SERVICE("a removed service", "un servicio eliminado"),
    TASK_STILL_RUNS(
            "task {} of {+} should have stopped, and still runs",
            "la tarea $1 de $2 debería haberse detenido, y sigue en marcha"),
    RUN_DOCTOR_ON("run `panal doctor` on {}", "ejecuta `panal doctor` en $1"),
    WHY_FOR_TASKS(
            "`panal service why {}` has the reason of each task", "`panal service why $1` da el motivo de cada tarea"),
    WHY_FOR_NODES(
            "`panal service why {}` has the reason of each node", "`panal service why $1` da el motivo de cada nodo"),
    WHY_FOR_BOTH(
            "`panal service why {}` has the reason of each task and node",
            "`panal service why $1` da el motivo de cada tarea y cada nodo"),
    WHY_FOR_OUTPUT("`panal service why {}` shows the last output", "`panal service why $1` muestra la última salida"),
    CORRECT_LABEL("correct the label, or remove it", "corrige la etiqueta o quítala"),

    // Memory and rights
    FREE_MANAGER_MEMORY(
            "remove unused secrets, configs and services, or give all managers a larger PANAL_DAEMON_HEAP",
            "elimina secretos, configuraciones y servicios sin uso, o da a todos los managers un PANAL_DAEMON_HEAP mayor"),
    STACK_MEMORY_FULL(
            "stack {} takes {+} of a manager's memory, and its deployers can add nothing beyond {+}",
            "el stack $1 ocupa $2 de la memoria de un manager, y sus desplegadores no pueden añadir nada más allá de $3"),
    SWARM_MEMORY_FULL(
            "the swarm's objects fill their {+} of a manager's memory, so no deployer can add any",
            "los objetos del swarm llenan sus $1 de la memoria de un manager, así que ningún desplegador puede añadir más"),
    PRIVILEGED_WITH_DEPLOYERS(
            "service {} is privileged, and its stack has deployers, who may reach its node through it",
            "el servicio $1 es privilegiado, y su stack tiene desplegadores, que a través de él pueden llegar a su nodo"),
    MOVE_OR_TRUST(
            "move it to a stack without deployers, or accept this with its label {}=true",
            "muévelo a un stack sin desplegadores, o acéptalo con su etiqueta $1=true");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    ServiceText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
