package io.panal.api.reason;

/// The reasons in the history of the leader's decisions.
public enum DecisionText implements ReasonKind {
    // Why tasks were replaced
    TASKS_FAILED("they failed", "fallaron"),
    TASKS_REJECTED("their node could not start them", "su nodo no pudo arrancarlas"),
    TASKS_COMPLETED("they exited with status 0", "terminaron con el código 0"),
    TASKS_STOPPED("their node stopped them", "su nodo las detuvo"),
    TASKS_NODE_DOWN("their node is down", "su nodo no responde"),
    TASKS_NODE_REMOVED("their node was removed", "su nodo se eliminó"),
    TASKS_NODE_DRAINED("their node is drained", "su nodo está en drain"),
    TASKS_VOLUME_MOVED("their volume is moved or restored", "su volumen se traslada o se restaura"),
    TASKS_NODE_UNSUITABLE("their node no longer suits them", "su nodo ya no es adecuado"),
    USER_REQUEST("a user asked for it", "lo pidió un usuario"),

    // Nodes and services
    CONNECTED_AGAIN("it has connected again", "se ha conectado de nuevo"),
    MEMBERS_SHARE_NODE("its members share a node", "sus miembros comparten un nodo"),
    ANONYMOUS_VOLUME_UNMOUNTED(
            "the new task does not mount this anonymous volume", "la tarea nueva no monta este volumen anónimo"),
    ANONYMOUS_VOLUME_LEFT(
            "the new task runs on {}, and an anonymous volume does not move",
            "la tarea nueva se ejecuta en $1, y un volumen anónimo no se mueve"),

    // Why an address has moved
    NO_KNOWN_HOLDER("it had no known holder", "no se sabía de ningún nodo que la tuviera"),
    HOLDER_DOWN("its holder is down", "el nodo que la tenía está caído"),
    HOLDER_DRAINED("its holder is drained", "el nodo que la tenía está vaciado (drain)"),
    HOLDER_RELEASED("its holder gave it up", "el nodo que la tenía la soltó"),
    HOLDER_SILENT("its holder no longer announced it", "el nodo que la tenía dejó de anunciarla"),

    // Why a volume has moved or failed over
    OWNER_DRAINED("its node is drained", "su nodo está vaciado (drain)"),
    SERVICE_REBALANCED("its service is rebalanced", "su servicio se reequilibra"),
    OWNER_DOWN("its node is down", "su nodo está caído"),
    OWNER_DISK_FAILED("the disk of its node takes no writes", "el disco de su nodo no admite escrituras"),
    FILES_MISSING("its files are missing on its node", "faltan sus archivos en su nodo"),
    OWNER_IMPAIRED("its tasks cannot work on its node", "sus tareas no pueden funcionar en su nodo"),
    OWNER_RETURNED(
            "the owner returned before a task had written to the standby",
            "su nodo volvió antes de que una tarea escribiera en la copia en espera");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    DecisionText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
