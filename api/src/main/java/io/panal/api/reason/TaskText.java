package io.panal.api.reason;

/// The reasons why a task has ended.
public enum TaskText implements ReasonKind {
    EXIT("task: non-zero exit ({})", "terminó con el código $1", "exited with status $1"),
    EXIT_BECAUSE("task: non-zero exit ({}): {*}", "terminó con el código $1: $2", "exited with status $1: $2"),
    OUT_OF_MEMORY("out of memory ({*})", "se quedó sin memoria", "ran out of memory"),
    KILLED("killed after its grace period ({})", "terminada a la fuerza tras su periodo de gracia ($1)"),
    UNHEALTHY("dockerexec: unhealthy container", "no superó su comprobación de salud", "failed its health check"),
    UNHEALTHY_BECAUSE(
            "unhealthy: {\"} (dockerexec: unhealthy container)",
            "no superó su comprobación de salud: $1",
            "failed its health check: $1"),
    UNHEALTHY_EXIT_BECAUSE(
            "unhealthy: {\"} (task: non-zero exit ({}): dockerexec: unhealthy container)",
            "no superó su comprobación de salud: $1",
            "failed its health check: $1"),
    NO_IMAGE("No such image: {}", "no existe la imagen $1", "there is no image $1"),
    NO_IMAGE_BECAUSE("No such image: {} ({*})", "no existe la imagen $1: $2", "there is no image $1: $2"),
    ORPHANED("task belonged to a node that was down too long", "su nodo estuvo demasiado tiempo sin responder"),
    NONE_GIVEN("the node gave no reason", "el nodo no dio ningún motivo"),
    PENDING_SCHEDULING("pending task scheduling", "pendiente de asignación"),
    ASSIGNED_BY_SCHEDULER("scheduler assigned task to node", "el planificador asignó la tarea a un nodo"),
    CONFIRMED_BY_SCHEDULER(
            "scheduler confirmed task can run on preassigned node",
            "el planificador confirmó que la tarea puede ejecutarse en su nodo"),
    NODE_WAS_DELETED("Task belonged to a node that has been deleted", "su nodo fue eliminado");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    TaskText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    TaskText(String english, String spanish, String plainEnglish) {
        wording = new Wording(english, spanish, plainEnglish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
