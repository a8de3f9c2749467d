package io.panal.api.reason;

/// The words in the preview of a deployment. The keys and values beside them are the compose file's.
public enum DifferenceText implements ReasonKind {
    // What happens to an object
    NEW_VERSION_OF("a new version of {+}", "una versión nueva de $1"),
    COPY_OF_PATH("a copy of {+}", "una copia de $1"),
    OTHER_LABELS("other labels", "otras etiquetas"),
    FROM_NEXT_RUN("from its next run on", "a partir de su próxima ejecución"),
    RUNS_AGAIN("it runs again", "se ejecuta otra vez"),
    TASKS_ARE_REPLACED("its tasks are replaced", "sus tareas se sustituyen"),
    TASKS_KEEP_RUNNING("its tasks keep running", "sus tareas siguen en marcha"),
    UNFIT_TASKS_ARE_REPLACED(
            "its tasks are replaced on nodes that no longer fit",
            "sus tareas se sustituyen en los nodos que ya no sirven"),

    // Details
    HIDDEN_VALUE("{+}(hidden)", "$1(oculto)"),
    FURTHER_PORTS("ports: and {} more", "ports: y $1 más"),
    BINARY_CONTENT("binary content", "contenido binario"),
    FURTHER_LINES("and {} more lines", "y $1 líneas más"),
    PORT_ON_TASKS_NODE("{} on the task's node", "$1 en el nodo de la tarea"),
    FILE_MOUNTED_AS("{} as {}", "$1 como $2");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    DifferenceText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
