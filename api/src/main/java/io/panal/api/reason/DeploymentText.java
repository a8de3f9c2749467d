package io.panal.api.reason;

/// The lines that a deployment prints while it changes a stack and waits for the tasks.
public enum DeploymentText implements ReasonKind {
    // Changes
    CREATING_OBJECT("Creating {*}", "Creando $1"),
    UPDATING_OBJECT("Updating {*}", "Actualizando $1"),
    REMOVING_OBJECT("Removing {*}", "Quitando $1"),
    KEEPING_USED_OBJECT("Keeping {*}, which is still in use", "Se conserva $1, que sigue en uso"),
    EXCHANGING_ROUTES("Exchanging the routes of {*}", "Intercambiando las rutas que tiene $1"),
    STACK_NOT_FINISHED("stack {} could not be finished: {*}", "no se pudo terminar el stack $1: $2"),
    CHANGED_BY_OTHER_CLIENT(
            "another client changed service {} at {} during this deployment:",
            "otro cliente cambió el servicio $1 a las $2 durante este despliegue:"),
    DEPLOY_AGAIN_TO_APPLY(
            "Deploy again to apply the compose file.", "Despliega otra vez para aplicar el archivo compose."),
    REMOVED_BY_OTHER_CLIENT(
            "another client removed service {} during this deployment",
            "otro cliente quitó el servicio $1 durante este despliegue"),
    KEEPING_DATA("Keeping data: {*}", "Se conservan los datos: $1"),
    DATA_IN_USE_BY("{*}, in use by {,}", "$1, y lo usa $2"),
    DATA_ON_EACH_NODE(
            "volume {1} is on each node that ran a task; `docker volume rm {1}` there removes it",
            "el volumen $1 está en cada nodo que ejecutó una tarea; `docker volume rm $1` lo quita allí"),
    TO_DELETE_DATA(
            "To delete the data, type: panal volume rm {+}", "Para borrar los datos, escribe: panal volume rm $1"),
    KEEPING_BACKUP_PASSWORD(
            "Keeping secret {}: it has the password of backups",
            "Se conserva el secreto $1: tiene la contraseña de las copias de seguridad"),
    TO_DELETE_BACKUP_PASSWORD(
            "If you have its file, or need the backups no longer, type: panal secret rm --force {+}",
            "Si tienes su archivo, o ya no necesitas las copias, escribe: panal secret rm --force $1"),
    REMOVAL_INCOMPLETE(
            "Failed to remove some resources from stack: {}", "No se pudieron quitar algunos recursos del stack: $1"),
    NOTHING_TO_REMOVE("Nothing found in stack: {}", "No se encontró nada en el stack: $1"),
    REMOVAL_FAILED("Failed to remove {*}: {*}", "No se pudo quitar $1: $2"),

    // Progress
    TASKS_RUN("{} of {} tasks run", "se ejecutan $1 de $2 tareas"),
    NEW_TASKS_RUN("{} of {} new tasks run", "se ejecutan $1 de $2 tareas nuevas"),
    STACK_RUNS("Stack {} runs: {*}, {*}.", "El stack $1 funciona: $2, $3."),
    ONE_SERVICE("1 service", "1 servicio"),
    SERVICE_COUNT("{} services", "$1 servicios"),
    ONE_TASK("1 task", "1 tarea"),
    SEVERAL_TASKS("{} tasks", "$1 tareas"),
    AWAITING_ROLLBACK(
            "The update of {} has failed. Waiting for its rollback.",
            "La actualización de $1 ha fallado. Esperando su rollback."),

    // Failures
    RELEASE_HAS_FAILED("release {} of stack {} has failed: {*}", "la versión $1 del stack $2 ha fallado: $3"),
    RELEASE_DOES_NOT_WORK_YET(
            "release {} of stack {} does not work yet: {*}", "la versión $1 del stack $2 aún no funciona: $3"),
    RUNS_ON_NO_NODE("it runs on no node", "no se ejecuta en ningún nodo"),
    TASKS_KEEP_FAILING(
            "its tasks fail again and again; the swarm goes on trying",
            "sus tareas fallan una y otra vez; el swarm sigue intentándolo"),
    ROLLED_BACK_WITHOUT_REASON("update rolled back", "actualización revertida"),
    ROLLBACK_CONTINUES("its rollback continues: {*}", "su rollback continúa: $1"),
    NOT_ROLLED_BACK("could not be rolled back: {*}", "no se pudo revertir: $1"),
    STACK_RUNS_PARTLY(
            "stack {} does not run completely: {} of {} tasks run",
            "el stack $1 no funciona del todo: se ejecutan $2 de $3 tareas"),
    PREVIOUS_VERSION_RUNS(
            "the deployment of stack {} has failed; the previous version of {,} runs again",
            "el despliegue del stack $1 ha fallado; vuelve a ejecutarse la versión anterior de $2"),
    STILL_MONITORED(
            "its tasks run, but their monitoring period has not ended",
            "sus tareas se ejecutan, pero su periodo de observación no ha terminado"),
    TO_RETURN_TO_RELEASE(
            "To return to release {}, run: panal stack rollback {}",
            "Para volver a la versión $1, ejecuta: panal stack rollback $2"),
    RESTARTED_AFTER_SUCCESS(
            "its command ends with status 0, and the swarm starts it again and again: to run it once, write `restart: on-failure` in the compose file, or use `--restart-condition on-failure`",
            "su comando termina con el código 0, y el swarm lo arranca una y otra vez: para ejecutarlo una sola vez, escribe `restart: on-failure` en el archivo compose, o usa `--restart-condition on-failure`"),
    NO_RESTART_ALLOWED(
            "a task failed, and its restart policy allows no other",
            "una tarea falló, y su política de reinicio no permite otra"),

    // Tasks that do not run
    FURTHER_TASKS("and {} more tasks", "y $1 tareas más"),
    TASK_STATE("{=} ({*} ago)", "$1 (hace $2)"),
    TASK_STATE_BECAUSE("{=}, {*} ({*} ago)", "$1, $2 (hace $3)"),
    TASK_STATE_AFTER_FAILURE(
            "{=}; the task before {=}: {*} ({*} ago)", "$1; la tarea anterior consta como $2: $3 (hace $4)"),
    TASK_STATE_AFTER_FAILURES(
            "{=}; the task before {=}: {*} ({*} ago), as did {} before it",
            "$1; la tarea anterior consta como $2: $3 (hace $4), igual que $5 antes"),
    ACCEPTS_ANOTHER_TASK("accepts another task", "acepta otra tarea"),
    NO_REASONS_BY_NODE(
            "this daemon does not report reasons for each node", "este daemon no informa de los motivos de cada nodo"),
    LAST_OUTPUT_UNREADABLE("The last output of {} cannot be read: {*}", "No se puede leer la última salida de $1: $2"),
    PRINTED_NOTHING("{} printed nothing.", "$1 no escribió nada."),
    PRINTED_NOTHING_BEFORE_EXIT(
            "{} printed nothing before it ended with status {}.",
            "$1 no escribió nada antes de terminar con el código $2."),
    LAST_OUTPUT("The last output of {}:", "La última salida de $1:"),
    LAST_OUTPUT_BEFORE_EXIT(
            "The last output of {}, which ended with status {}:",
            "La última salida de $1, que terminó con el código $2:"),

    // The swarm's problems
    PROBLEM_LINE("Problem: {*}", "Problema: $1"),
    MORE_PROBLEMS("`panal doctor` lists {} more.", "`panal doctor` muestra $1 más.");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    DeploymentText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
