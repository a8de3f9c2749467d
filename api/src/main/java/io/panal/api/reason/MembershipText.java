package io.panal.api.reason;

/// The reasons why a node cannot take its role in the swarm, and the steps towards that role.
public enum MembershipText implements ReasonKind {
    DEMOTION_AWAITS_ORDER(
            "the demotion waits for the leader's order to erase the log",
            "la degradación espera la orden del líder para borrar el registro"),
    PROMOTION_AWAITS_LOG(
            "the promotion waits until this node has received the log",
            "el ascenso espera a que este nodo haya recibido el registro"),
    JOIN_AGAIN_HERE(
            "run \"docker swarm join --token <token> <manager>:2377\" here, with the token of \"docker swarm join-token {}\" on a manager. The node keeps its id, labels and volumes",
            "ejecuta aquí \"docker swarm join --token <token> <manager>:2377\", con el token de \"docker swarm join-token $1\" en un manager. El nodo conserva su id, sus etiquetas y sus volúmenes"),
    OWN_CERTIFICATE_EXPIRED(
            "this node's certificate expired at {}. If this host's clock is wrong, set it. Otherwise {*}",
            "el certificado de este nodo caducó el $1. Si el reloj de este host está mal, ajústalo. Si no, $2"),
    OWN_CERTIFICATE_EARLY(
            "this node's certificate is not valid before {}. If this host's clock is wrong, set it. Otherwise {*}",
            "el certificado de este nodo no es válido antes del $1. Si el reloj de este host está mal, ajústalo. Si no, $2"),
    ASKS_ABOUT_COPY(
            "this host has a new address, and asks the leader whether it is a copy of another",
            "este host tiene una dirección nueva, y pregunta al líder si es una copia de otro"),
    LOG_DISK_FULL(
            "the disk of {+} is full: the manager continues when 64 MiB are free",
            "el disco de $1 está lleno: el manager continuará cuando haya 64 MiB libres"),
    LOG_DISK_BROKEN(
            "the disk of {+} takes no writes: the manager continues when it is repaired",
            "el disco de $1 no admite escrituras: el manager continuará cuando esté reparado"),
    HOST_ADDRESS_LOST(
            "this host no longer has the address {}, at which the swarm expects it. Give it back, or add --advertise-addr <new> and {*}",
            "este host ya no tiene la dirección $1, en la que lo espera el swarm. Devuélvesela, o añade --advertise-addr <nueva> y $2"),
    REACHES_NO_LEADER(
            "this node reaches no leader at {+} ({*}). If it was removed from the swarm, run \"docker swarm leave\". If the managers have other addresses now, {*}",
            "este nodo no alcanza a ningún líder en $1 ($2). Si lo quitaron del swarm, ejecuta \"docker swarm leave\". Si los managers tienen ahora otras direcciones, $3"),
    CLONED_DISK(
            "The host at {} already runs this node, so this disk seems to be a clone, and runs no tasks. To make it a node of its own, run \"docker swarm leave --force\" here, and then \"docker swarm join\". If this host is the original, switch the other one off, delete {+} here, and restart the daemon.",
            "El host de $1 ya ejecuta este nodo, así que este disco parece un clon y no ejecuta tareas. Para que sea un nodo propio, ejecuta aquí \"docker swarm leave --force\", y luego \"docker swarm join\". Si este host es el original, apaga el otro, borra aquí $2 y reinicia el daemon."),
    DOCKERS_DIRECTORY(
            "{+} belongs to Docker, whose swarm Panal cannot continue. Start Panal with another --data-root, or run \"docker swarm leave --force\", which moves that directory to {+}.",
            "$1 pertenece a Docker, cuyo swarm Panal no puede continuar. Arranca Panal con otro --data-root, o ejecuta \"docker swarm leave --force\", que mueve ese directorio a $2."),
    MEMBERSHIP_DAMAGED(
            "This node cannot read its membership in the swarm: {\"}. Containers keep running. Restore the directory from a backup and restart the daemon, or run \"docker swarm leave --force\" here, which removes this node's tasks, and then \"docker swarm join\".",
            "Este nodo no puede leer su pertenencia al swarm: $1. Los contenedores siguen en marcha. Restaura el directorio desde una copia y reinicia el daemon, o ejecuta aquí \"docker swarm leave --force\", que quita las tareas de este nodo, y luego \"docker swarm join\"."),
    STEP_KEEPS_FAILING(
            "this node cannot {*}, and keeps trying: {*}", "este nodo no puede $1, y sigue intentándolo: $2"),
    CHANGE_TOO_SLOW("the change took too long", "el cambio ha tardado demasiado"),
    JOINED_AGAIN("the node has joined again since", "el nodo ha vuelto a unirse desde entonces"),
    LAST_MEMBER("it is the log's last member", "es el último miembro del registro"),
    STEP_ENTER("enter the swarm", "entrar en el swarm"),
    STEP_LEAVE("leave the swarm", "salir del swarm"),
    STEP_STAY_OUT("stop its tasks", "detener sus tareas"),
    STEP_REMOVE_OTHERS("restart the log", "reiniciar el registro"),
    STEP_TAKE_OVER("restart the swarm", "reiniciar el swarm"),
    STEP_START_AGENT("start its agent", "arrancar su agente"),
    STEP_FOLLOW_ADDRESS("change its address", "cambiar su dirección"),
    STEP_STORE_SEAT("save its role", "guardar su rol"),
    STEP_CREATE_LOG("create its log", "crear su registro"),
    STEP_OPEN_LOG("open its log", "abrir su registro"),
    STEP_ASK_FOR_VOTE("get a vote", "obtener un voto"),
    STEP_CLOSE_LOG("close its log", "cerrar su registro"),
    STEP_ERASE_LOG("erase its log", "borrar su registro"),
    STEP_KEEP_FORMER_LOG("move its previous log", "apartar su registro anterior"),
    STEP_KEEP_DAMAGED_LOG("move its damaged log", "apartar su registro dañado"),
    STEP_REPLACE_LOG("replace its damaged log", "sustituir su registro dañado"),
    STEP_MANAGER_CERTIFICATE("get a manager's certificate", "obtener un certificado de manager"),
    STEP_WORKER_CERTIFICATE("get a worker's certificate", "obtener un certificado de worker"),
    STEP_RENEW_CERTIFICATE("renew its certificate", "renovar su certificado"),
    STEP_ISSUE_CERTIFICATE("issue its certificate", "emitir su certificado"),
    STEP_TRUST_ROOTS("use the swarm's new root", "usar la nueva raíz del swarm"),
    STEP_UNLOCK_KEYS("unlock its keys", "desbloquear sus claves"),
    MANAGER_CANNOT_START(
            "This manager cannot start, and keeps trying: {*}",
            "Este manager no puede arrancar, y sigue intentándolo: $1"),
    MANAGER_LOG_UNUSABLE(
            "This manager's copy of the swarm is unusable: {\"}. Containers keep running. If the other managers have a quorum, this one fetches the state from them by itself. If they have none, run \"docker swarm init --force-new-cluster\" on an undamaged manager. If there is no other manager, restore a backup; without one, run \"docker swarm leave --force\" here, which removes the swarm and its tasks.",
            "La copia del swarm de este manager es inservible: $1. Los contenedores siguen en marcha. Si los demás managers tienen quórum, este obtiene de ellos el estado por sí mismo. Si no lo tienen, ejecuta \"docker swarm init --force-new-cluster\" en un manager sin daños. Si no hay otro manager, restaura una copia de seguridad; sin ella, ejecuta aquí \"docker swarm leave --force\", que quita el swarm y sus tareas.");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    MembershipText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
