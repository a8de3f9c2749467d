package io.panal.api.reason;

/// What the loss or the drain of a node would do to the swarm and its services.
public enum ForecastText implements ReasonKind {
    // Mounts
    ANONYMOUS_VOLUME_STAYS(
            "{+} is an anonymous volume: its files stay behind, and the new task starts without them",
            "$1 es un volumen anónimo: sus archivos se quedan atrás, y la tarea nueva arranca sin ellos"),
    BIND_STAYS(
            "{+} binds a path of the node: unless the nodes share that, the new task finds it empty or missing",
            "$1 monta una ruta del nodo: salvo que los nodos la compartan, la tarea nueva la encuentra vacía o no la encuentra"),
    USE_NAMED_VOLUME("keep the data in a named volume", "guarda los datos en un volumen con nombre"),
    UNPINNED_VOLUME_STAYS(
            "volume {} is not pinned: the new task gets that of its own node, which is empty or has other data",
            "el volumen $1 no está fijado: la tarea nueva recibe el de su propio nodo, que está vacío o tiene otros datos"),
    PIN_FOR_EACH_TASK(
            "if the data matters, give each task a pinned volume, with `{{.Task.Slot}}` in its name",
            "si los datos importan, da a cada tarea un volumen fijado, con `{{.Task.Slot}}` en su nombre"),
    REMOVE_PIN_LABEL(
            "if the data matters, remove the volume's label {}",
            "si los datos importan, quita del volumen la etiqueta $1"),

    // Tasks
    ONE_TASK_STOPS("1 task stops", "1 tarea se detiene"),
    TASKS_STOP("{} tasks stop", "$1 tareas se detienen"),
    ONE_TASK_MOVES("1 task moves", "1 tarea se mueve"),
    TASKS_MOVE("{} tasks move", "$1 tareas se mueven"),
    ONE_TASK_WAITS("1 task waits", "1 tarea espera"),
    TASKS_WAIT("{} tasks wait", "$1 tareas esperan"),
    ONE_TASK_FINDS("1 task finds", "1 tarea no encuentra"),
    TASKS_FIND("{} tasks find", "$1 tareas no encuentran"),
    ONE_TASK_STAYS("1 task stays", "1 tarea se queda"),
    TASKS_STAY("{} tasks stay", "$1 tareas se quedan"),
    ONE_TASK_ENDS("1 task ends", "1 tarea termina"),
    TASKS_END("{} tasks end", "$1 tareas terminan"),
    FENCED_ELSEWHERE(
            "{*} on other nodes, because a fence needs a quorum",
            "$1 en otros nodos, porque su protección (fence) necesita quórum"),
    SERVICE_STOPS("the service stops; {*}", "el servicio se detiene; $1"),
    MOVE_TO("{*} to {,}", "$1 a $2"),
    AFTER_FENCE("{*} after the fence's {} s", "$1 tras los $2 s de la protección (fence)"),
    WORK_BEGINS_ANEW("the work begins anew", "el trabajo empieza de nuevo"),
    AWAY_UNTIL_THEN("the service is away until then", "hasta entonces el servicio no está disponible"),
    WAIT_FOR_NODE("{*} for the node to return", "$1 a que vuelva el nodo"),
    WAIT_FOR_VOLUME("{*} for volume {+}", "$1 al volumen $2"),
    WAIT_FOR_LOCAL_DISK(
            "{*} for a volume whose driver_opts name the node's own disk",
            "$1 a un volumen cuyas driver_opts nombran el disco del propio nodo"),
    DROP_DRIVER_OPTIONS(
            "keep the data in a volume without driver_opts, which can move and have the label `{}=5s`",
            "guarda los datos en un volumen sin driver_opts, que puede moverse y llevar la etiqueta `$1=5s`"),
    FIND_NO_NODE("{*} no suitable node: {*}", "$1 ningún nodo adecuado: $2"),
    PROVIDE_ON_OTHER_NODE("provide that on another node", "proporciónalo en otro nodo"),
    STAY_FOR_BUDGET(
            "{*}, because the disruption budget waits for {*}", "$1, porque el límite de interrupciones espera a $2"),
    STAY_FOR_MEMBERS("{*} until the other members are ready", "$1 hasta que los demás miembros estén listos"),
    LEAVE_NODE_RUNNING(
            "leave the node running, and bring that task back", "deja el nodo en marcha, y recupera esa tarea"),
    END_AS_GLOBAL("{*}, because global tasks do not move", "$1, porque las tareas globales no se mueven"),
    END_BY_POLICY(
            "{*}, and the restart policy starts no other", "$1, y la política de reinicio no arranca ninguna otra"),
    END_WITHOUT_LEADER("{*}, and no leader starts another", "$1, y no hay líder que arranque otra"),
    RUN_ON_SECOND_NODE(
            "let it run on a second node: add one, or change its constraints",
            "haz que se ejecute en un segundo nodo: añade uno, o cambia sus restricciones"),
    ALLOW_RESTART(
            "if it may run again: `docker service update --restart-condition on-failure {}`",
            "si puede volver a ejecutarse: `docker service update --restart-condition on-failure $1`"),
    MEMBERS_MISSING(
            "{} of its {} members are missing at once, and it can spare {}",
            "faltan a la vez $1 de sus $2 miembros, y puede prescindir de $3"),
    NO_MAJORITY_RETURNS("no majority returns", "no se recupera la mayoría"),
    SPREAD_MEMBERS(
            "give each member a node of its own: `panal node rebalance {}`",
            "da a cada miembro su propio nodo: `panal node rebalance $1`"),
    BRING_MEMBERS_BACK(
            "bring the other members back: `panal service why {}`",
            "recupera los demás miembros: `panal service why $1`"),
    IMAGE_LOST(
            "its image is in the registry on this node, and no other node is known to have it",
            "su imagen está en el registro de este nodo, y no consta que otro nodo la tenga"),
    KEEP_IMAGE_ELSEWHERE(
            "run a second replica, or push the image to a registry outside the swarm",
            "ejecuta una segunda réplica, o sube la imagen a un registro fuera del swarm"),

    // What would make room for a task
    INVITE_NODE(
            "add a node with `panal swarm invite`, or make one active",
            "añade un nodo con `panal swarm invite`, o activa uno"),
    RESERVE_LESS(
            "add a node, or reserve less, as with `docker service update --reserve-memory SIZE {}`",
            "añade un nodo, o reserva menos, por ejemplo con `docker service update --reserve-memory SIZE $1`"),
    ADD_FITTING_NODE(
            "add a node with the platform and the drivers that the service needs",
            "añade un nodo con la plataforma y los drivers que necesita el servicio"),
    MEET_CONSTRAINTS(
            "let a second node meet its constraints, as with `docker node update --label-add KEY=VALUE NODE`",
            "haz que un segundo nodo cumpla sus restricciones, por ejemplo con `docker node update --label-add KEY=VALUE NODE`"),
    PUBLISH_BY_INGRESS(
            "add a node, or publish the port with `mode: ingress`",
            "añade un nodo, o publica el puerto con `mode: ingress`"),
    RAISE_HEAP(
            "add a node, or give the daemons a larger PANAL_DAEMON_HEAP",
            "añade un nodo, o da a los daemons un PANAL_DAEMON_HEAP mayor"),
    RAISE_REPLICA_LIMIT(
            "add a node, or run `docker service update --replicas-max-per-node {} {}`",
            "añade un nodo, o ejecuta `docker service update --replicas-max-per-node $1 $2`"),

    // The swarm
    REGISTRY_LOST(
            "the swarm's registry is lost; nodes still get from each other the images that they have",
            "el registro del swarm se pierde; los nodos siguen pasándose las imágenes que ya tienen"),
    RESTART_REGISTRY(
            "afterwards, run `panal registry` on another manager, and push again",
            "después, ejecuta `panal registry` en otro manager y vuelve a subir las imágenes"),
    QUORUM_KEPT("{} of {} managers keep the quorum", "$1 de $2 managers mantienen el quórum"),
    NO_MAJORITY("{} of {} managers are no majority", "$1 de $2 managers no son mayoría"),
    ALREADY_AWAY("{*} (away already: {+})", "$1 (ya ausentes: $2)"),
    ONLY_MANAGER("it is the only manager", "es el único manager"),
    QUORUM_AT_RISK(
            "the quorum stays, but is lost if you switch the node off: {*}",
            "el quórum se mantiene, pero se pierde si apagas el nodo: $1"),
    QUORUM_LOST(
            "the quorum is lost, so nothing moves and nothing can be changed: {*}",
            "se pierde el quórum, así que nada se mueve y nada se puede cambiar: $1"),
    HAVE_THREE_MANAGERS(
            "have three managers: `docker node promote NODE`", "ten tres managers: `docker node promote NODE`"),
    ADD_NODES_AND_MANAGERS(
            "add nodes, and have three managers: `docker node promote NODE`",
            "añade nodos, y ten tres managers: `docker node promote NODE`"),
    BRING_MANAGERS_BACK("first bring back the managers that are away", "recupera primero los managers ausentes"),
    ADDRESS_LOST("no other node can hold it", "ningún otro nodo puede tenerla"),
    ADD_ADDRESS_CANDIDATE(
            "it needs a second active node in its subnet that meets its constraints: see `panal address ls`",
            "necesita un segundo nodo activo en su subred que cumpla sus restricciones: mira `panal address ls`"),
    ADDRESS_MOVES("it moves to {}", "se mueve a $1"),
    ADDRESS_MOVES_TO_ONE_OF("it moves to one of {+}", "se mueve a uno de estos: $1"),
    ALREADY_DOWN("it is down already, so nothing more happens", "ya está caído, así que no pasa nada más"),
    SEE_WHAT_IS_MISSING("`panal doctor` says what is missing now", "`panal doctor` dice qué falta ahora"),
    ASK_ADMINISTRATOR("ask an administrator", "pregunta a un administrador");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    ForecastText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
