package io.panal.api.reason;

/// The reasons about updates, releases and autoscaling.
public enum UpdateText implements ReasonKind {
    // Autoscaling
    AT_MAXIMUM("{*}, the maximum", "$1, el máximo"),
    AT_MOST("for {} at most {*}", "durante $1, como mucho $2"),
    REQUEST_LOAD("{} open requests, {} for each task: {}", "$1 peticiones abiertas, $2 por tarea: $3"),
    CPU_LOAD("{} cores, {} for each task: {}", "$1 núcleos, $2 por tarea: $3"),
    IDLE("no request for {}: 0", "ninguna petición durante $1: 0"),
    REQUEST_WAITS("a request waits: 1", "una petición espera: 1"),
    UPDATE_NOT_ENDED("an update has not ended", "una actualización no ha terminado"),
    NO_TASK_RUNS("no task runs", "no se ejecuta ninguna tarea"),
    LOAD_NOT_REPORTED("node {} does not report its load", "el nodo $1 no informa de su carga"),

    // Updates
    UPDATING("update in progress", "actualización en curso"),
    UPDATED("update completed", "actualización terminada"),
    ROLLED_BACK("rollback completed", "rollback terminado"),
    ROLLBACK_REQUESTED("manually requested rollback", "rollback pedido a mano"),
    UPDATE_PAUSED("update paused due to {*}", "actualización en pausa: $1"),
    UPDATE_ROLLED_BACK("update rolled back due to {*}", "actualización revertida: $1"),
    ROLLBACK_PAUSED("rollback paused due to {*}", "rollback en pausa: $1"),
    TASK_ENDED("failure or early termination of task {}", "la tarea $1 falló o terminó antes de tiempo"),
    TASK_ENDED_BECAUSE("failure or early termination of task {}: {*}", "la tarea $1 falló: $2"),
    MORE_ERRORS(
            "5xx from the new tasks for {} of {} requests, and from the old ones for {}%",
            "5xx de las tareas nuevas en $1 de $2 peticiones, y de las anteriores en el $3%"),

    // The problems of releases
    RELEASE_FAILED(
            "service {}: release {} of stack {} has failed: {*}",
            "servicio $1: la versión $2 del stack $3 ha fallado: $4"),
    DEPLOY_AGAIN("deploy the stack again", "despliega el stack otra vez"),
    DEPLOY_AGAIN_OR_RETURN(
            "deploy the stack again, or run `panal stack rollback {}`",
            "despliega el stack otra vez, o ejecuta `panal stack rollback $1`"),
    RELEASE_WAS_ROLLED_BACK("release {} of stack {} was rolled back", "la versión $1 del stack $2 se revirtió"),
    UPDATE_WAS_ROLLED_BACK("its update was rolled back", "su actualización se revirtió"),
    PROBABLY_5XX(
            "no task has failed, so the new ones probably responded with too many 5xx",
            "ninguna tarea ha fallado, así que probablemente las nuevas respondieron con demasiados 5xx"),
    CORRECT_OR_RETURN(
            "deploy a corrected version, or return the whole stack with `panal stack rollback {}`",
            "despliega una versión corregida, o haz volver todo el stack con `panal stack rollback $1`"),
    CORRECT_OR_KEEP(
            "deploy a corrected version, or keep the restored one with `panal service update {}`",
            "despliega una versión corregida, o quédate con la restaurada con `panal service update $1`"),

    // Why a release has failed
    CHANGE_REFUSED("the swarm has refused its change", "el swarm ha rechazado su cambio"),
    CHANGED_MEANWHILE("somebody has changed it meanwhile", "alguien lo ha cambiado entretanto"),
    IS_SET_ASIDE("it is set aside", "está apartado"),
    HAS_NO_TASK("it has no task", "no tiene ninguna tarea"),
    ITS_TASKS_END("its tasks end", "sus tareas terminan"),
    NOT_STARTED_IN_TIME("a task has not started in ten minutes", "una tarea no ha arrancado en diez minutos"),
    NEW_TASK_FAILED("a new task has failed", "una tarea nueva ha fallado"),
    A_FAILED_RELEASE("a failed release: {*}", "una versión fallida: $1"),
    PROBE_FAILS(
            "GET {} on port {} {*}, unlike the previous version; if that is meant, set the label {}=false",
            "GET $1 en el puerto $2 $3, a diferencia de la versión anterior; si es a propósito, pon la etiqueta $4=false"),
    PROBE_GETS_STATUS("responds with {}", "responde con $1"),
    PROBE_GETS_NOTHING("gets no response ({\"})", "no recibe respuesta ($1)");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    UpdateText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
