package io.panal.api.reason;

/// The problems of fences, and of services with a disruption budget.
public enum MemberText implements ReasonKind {
    // Fences
    AWAITS_SHARE_WRITER(
            "service {} waits for {}, where its previous task may still write to its share",
            "el servicio $1 espera a $2, donde su tarea anterior aún puede escribir en su almacenamiento compartido"),
    START_OR_REMOVE_NODE(
            "start that node; or switch it off for certain, and run `docker node rm {}`",
            "arranca ese nodo; o asegúrate de que está apagado, y ejecuta `docker node rm $1`"),
    START_OR_REMOVE_MANAGER(
            "start that node; or switch it off for certain, and run `docker node rm {}` after you have demoted it",
            "arranca ese nodo; o asegúrate de que está apagado, degrádalo y ejecuta `docker node rm $1`"),
    KEEP_MAJORITY(
            "keep a majority of the managers running; this note goes after an hour",
            "mantén en marcha la mayoría de los managers; esta nota desaparece en una hora"),
    FENCE_UNCONFIRMED(
            "service {}: {} has not confirmed the fence of its task",
            "servicio $1: $2 no ha confirmado la protección (fence) de su tarea"),
    READ_NODE_LOG("read that node's log", "lee el log de ese nodo"),
    ITS_NODE("its node", "su nodo"),
    FENCE_ENDED_TASK(
            "service {}: its fence has ended a task, because {+} had no leader with a quorum for {} s",
            "servicio $1: su protección (fence) ha terminado una tarea, porque $2 no tuvo un líder con quórum durante $3 s"),
    CHECK_FENCED_NODE(
            "if that node was not lost, check its daemon, its network and the managers; this note goes after an hour",
            "si ese nodo no se perdió, revisa su daemon, su red y los managers; esta nota desaparece en una hora"),
    FENCED(
            "service {} is fenced ({*}): without a quorum of managers, its tasks stop after {} s",
            "el servicio $1 tiene protección ($2): sin quórum de managers, sus tareas se detienen a los $3 s"),
    FENCE_IMPLIED("its volume's failover implies {}", "el failover de su volumen implica $1"),
    USE_THREE_MANAGERS(
            "{*}. This swarm loses its quorum with any manager: use three",
            "$1. Este swarm pierde su quórum con cualquier manager: usa tres"),
    UPDATED_STOP_FIRST(
            "{*}. It is updated stop-first, not start-first", "$1. Se actualiza con stop-first, no con start-first"),

    // Disruption budgets
    NEEDS_NO_MAJORITY("needs no majority of its members", "no necesita la mayoría de sus miembros"),
    MAY_LOSE_ONE_MORE("may lose one more", "puede perder uno más"),
    DUMP_NEEDS_NO_PAUSE("a backup by {} needs no pause", "una copia de seguridad con $1 no necesita pausa"),
    RAISE_BUDGET(
            "only if the service {*}, run `docker service update -d --label-add {}={} {}`, and set it back later",
            "solo si el servicio $1, ejecuta `docker service update -d --label-add $2=$3 $4`, y restablécelo después"),
    BRING_TASK_BACK("bring that task back", "recupera esa tarea"),
    LEAVE_DRAINED_NODE(
            "leave the drained node running, and bring that task back",
            "deja en marcha el nodo vaciado, y recupera esa tarea"),
    MAJORITY_ON_ONE_NODE(
            "service {}: {} of its {} members are on {}, so the loss of that node takes the majority",
            "servicio $1: $2 de sus $3 miembros están en $4, así que la pérdida de ese nodo se lleva la mayoría"),
    REBALANCE_MEMBERS(
            "when another node can take one, `panal node rebalance {}` moves it there",
            "cuando otro nodo pueda recibir uno, `panal node rebalance $1` lo mueve allí"),

    // What waits for a member
    WAITS_FOR("{*} waits for {*}", "$1 espera a $2"),
    THE_MOVE("the move of volume {}", "el traslado del volumen $1"),
    THE_BACKUP("the backup of volume {}", "la copia de seguridad del volumen $1"),
    THE_DRAIN("the drain of {}", "el vaciado de $1"),
    THE_MOVE_AWAY("the move away from {}", "la salida de $1"),
    THE_REBALANCE("the rebalance", "el reequilibrio"),
    THE_UPDATE("the update", "la actualización"),
    THE_ROLLBACK("the rollback", "el rollback"),
    A_NEW_TASK("a new task", "una tarea nueva"),
    MEMBER_STOPS_TOO("{}, which would have to stop with it", "$1, que tendría que detenerse a la vez"),
    MEMBER_SILENT("{}, whose node does not respond", "$1, cuyo nodo no responde"),
    MEMBER_MONITORED("{}, which must first be ready for {} s", "$1, que antes debe estar lista durante $2 s"),
    MEMBER_STOPS_FOR_VOLUME("{}, which stops for its volume", "$1, que se detiene por su volumen"),
    MEMBER_PAUSED_BY_BACKUP("{}, which a backup may pause", "$1, que una copia de seguridad puede pausar"),
    MEMBER_PAUSED_BY_STANDBY("{}, which a standby may pause", "$1, que una copia en espera puede pausar"),
    MEMBER_NODE_AWAY("{}, whose node {} {*}", "$1, cuyo nodo $2 $3"),
    MEMBER_FAILED("{}, which has failed", "$1, que ha fallado"),
    MEMBER_NOT_READY("{}, which is not ready yet", "$1, que aún no está lista"),
    MEMBER_WITHOUT_NODE("{}, which has no node", "$1, que no tiene nodo");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    MemberText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
