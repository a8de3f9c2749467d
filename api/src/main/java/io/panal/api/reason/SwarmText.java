package io.panal.api.reason;

/// The problems of the swarm as a whole: its leader, its state, its alerts and its networks.
public enum SwarmText implements ReasonKind {
    CHECK_FAILS("the check of {} fails: {\"}", "la comprobación de $1 falla: $2"),
    REPORT_FAULT("undo the last change, and report this fault", "deshaz el último cambio e informa de este fallo"),
    LIST_FULL("this list is full, and lacks {} more", "esta lista está llena, y le faltan $1 más"),
    FIX_FIRST_ONES("fix the first ones", "arregla los primeros"),
    FIX_AND_BACK_UP_SWARM(
            "remove the cause, and run `panal swarm backup`", "elimina la causa y ejecuta `panal swarm backup`"),
    ROTATION_WAITS("the change of the root certificate waits for {+}", "el cambio del certificado raíz espera a $1"),
    START_OR_REMOVE_NODES("start these nodes, or remove them", "arranca estos nodos o elimínalos"),
    SWARM_BACKUP_FAILED("the last backup of the swarm failed: {*}", "la última copia de seguridad del swarm falló: $1"),
    SWARM_BACKUP_OVERDUE("the backup of the swarm is overdue", "la copia de seguridad del swarm lleva retraso"),
    SWARM_SAVED_BUT("the swarm's state is saved, but {*}", "el estado del swarm está guardado, pero $1"),
    ROOT_EXPIRES("the swarm's root certificate expires at {}", "el certificado raíz del swarm caduca el $1"),

    // The leader
    ORDERS_TOO_LARGE(
            "the secrets, configs and specs of the tasks on {} are too large for one message, so that node gets no orders after it has connected; service {} has the most",
            "los secretos, configuraciones y especificaciones de las tareas de $1 no caben en un mensaje, así que ese nodo no recibe órdenes tras conectarse; el servicio $2 es el que más tiene"),
    SHRINK_ORDERS(
            "move that service to another node, or put its files into its image",
            "mueve ese servicio a otro nodo, o mete sus archivos en su imagen"),
    NO_PROGRESS(
            "the leader makes no progress, so tasks are neither started nor replaced: {*}",
            "el líder no avanza, así que las tareas ni arrancan ni se sustituyen: $1"),
    UNBLOCK_LEADER(
            "remove that cause, or undo the last change; if this lasts, run `systemctl restart panal` on the leader",
            "elimina esa causa, o deshaz el último cambio; si sigue así, ejecuta `systemctl restart panal` en el líder"),
    GOT_NO_TASK("service {} has got no task", "el servicio $1 no ha recibido ninguna tarea"),
    TASK_STILL_NEW("a task of service {} is still new", "una tarea del servicio $1 sigue siendo nueva"),
    LOG_DOES_NOT_COMMIT("the log does not commit its changes: {*}", "el log no confirma sus cambios: $1"),
    TURNS_FAIL("its turns fail with {\"}", "sus turnos fallan con $1"),
    NO_LEADER_FOUND(
            "this manager finds no leader, so it knows nothing of the swarm",
            "este manager no encuentra ningún líder, así que no sabe nada del swarm"),
    MANAGERS_SILENT("no response comes from {+}", "no llega respuesta de $1"),
    MANAGERS_CLOSED("no manager listens on {+}", "ningún manager escucha en $1"),
    ENOUGH_MANAGERS(
            "enough managers run: `panal doctor` on them says what they lack. Compare their clocks, and check that they reach this one",
            "hay suficientes managers en marcha: `panal doctor` dice en ellos qué les falta. Compara sus relojes y comprueba que llegan a este"),
    MAYBE_CUT_OFF(
            "this host may be cut off from a swarm that is well: check its network, and run `panal doctor` on another manager. If they are off, start them, or see \"Restore a lost quorum\" in the manual",
            "puede que este host esté aislado de un swarm que funciona: revisa su red, y ejecuta `panal doctor` en otro manager. Si están apagados, arráncalos, o mira \"Restore a lost quorum\" en el manual"),
    REPAIR_RUNNING_MANAGERS(
            "start, unlock or repair these managers, which loses nothing. `panal doctor` on them says what they lack",
            "arranca, desbloquea o repara estos managers; así no se pierde nada. `panal doctor` dice en ellos qué les falta"),
    REPAIR_SILENT_MANAGERS(
            "start, unlock or repair these managers, which loses nothing. Only if they are off for good, run `docker swarm init --force-new-cluster` here",
            "arranca, desbloquea o repara estos managers; así no se pierde nada. Solo si están apagados para siempre, ejecuta aquí `docker swarm init --force-new-cluster`"),

    // Alerts
    ALERTS_FAIL("alerts do not reach {}: {*}", "las alertas no llegan a $1: $2"),
    REPAIR_RECEIVER(
            "repair the receiver, and run `panal alert test {}`", "repara el receptor y ejecuta `panal alert test $1`"),

    // WireGuard
    NOT_ENCRYPTED_YET(
            "traffic between the nodes is not encrypted yet: WireGuard waits for {*}",
            "el tráfico entre los nodos aún no va cifrado: WireGuard espera $1"),
    AWAITED_UPGRADE("the upgrade of {+}", "a que se actualice $1"),
    UPGRADE_OR_REMOVE_NODES("upgrade these nodes, or remove them", "actualiza estos nodos o elimínalos"),
    AWAITED_RETURN("the return of {+}", "a que vuelva $1"),
    AWAITED_HANDSHAKE("a handshake of {} with {+}", "un handshake de $1 con $2"),
    OPEN_WIREGUARD_PORT(
            "open {}/udp between the nodes in both directions; `panal network doctor` checks their kernels",
            "abre $1/udp entre los nodos en ambos sentidos; `panal network doctor` revisa sus kernels"),
    AWAITED_LEADER("the leader", "al líder"),
    CHECK_IF_LASTING(
            "if this lasts a minute, run `panal network doctor`", "si dura un minuto, ejecuta `panal network doctor`"),

    // Only in alerts
    ALERTS_LEFT_OUT(
            "alerts leave out {} of the warnings, because {} are open",
            "las alertas omiten $1 de los avisos, porque hay $2 abiertos"),
    NOW_A_NOTE("{*} (still so, but now only a note)", "$1 (sigue así, pero ya solo es una nota)");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    SwarmText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
