package io.panal.api.reason;

/// The reasons why a task has no node, or why a node takes no task.
public enum PlacementText implements ReasonKind {
    // The scheduler, in Docker's words
    NO_NODE("no suitable node", "ningún nodo es adecuado"),
    NO_NODE_BECAUSE("no suitable node ({*})", "ningún nodo es adecuado ($1)"),
    ONE_NODE("1 node", "1 nodo"),
    NODES("{} nodes", "$1 nodos"),
    ONE_NODE_UNAVAILABLE("1 node not available for new tasks", "1 nodo no acepta tareas nuevas"),
    NODES_UNAVAILABLE("{} nodes not available for new tasks", "$1 nodos no aceptan tareas nuevas"),
    NODES_LACK_RESOURCES("insufficient resources on {*}", "faltan recursos en $1"),
    NODES_LACK_PLUGIN("missing plugin on {*}", "falta un plugin en $1"),
    NODES_MISS_CONSTRAINTS("scheduling constraints not satisfied on {*}", "las restricciones no se cumplen en $1"),
    NODES_HAVE_OTHER_PLATFORM("unsupported platform on {*}", "la plataforma no es compatible en $1"),
    NODES_HAVE_PORT_TAKEN("host-mode port already in use on {*}", "el puerto del host ya está ocupado en $1"),
    NODES_LACK_DAEMON_MEMORY(
            "no daemon memory for more secrets, configs and specs on {*}",
            "el daemon no tiene memoria para más secretos, configs y especificaciones en $1"),
    NODES_AT_REPLICA_LIMIT(
            "max replicas per node limit exceed",
            "se alcanzó el máximo de réplicas por nodo",
            "the limit of replicas per node is reached"),
    NETWORK_MISSING("network {} not found", "no existe la red $1"),
    NO_SUBNET(
            "network {} has no subnet: the address pool is used up",
            "la red $1 no tiene subred: no quedan direcciones"),
    NO_ADDRESS("network {} has no free address: {*}", "la red $1 no tiene direcciones libres: $2"),

    // Dependencies
    AWAITS_PRE_START(
            "waits for the pre_start commands of its service", "espera a los comandos pre_start de su servicio"),
    AWAITS_CREATION("waits for service {} to be created", "espera a que se cree el servicio $1"),
    AWAITS_DEPLOYMENT(
            "waits for service {} to be deployed again: its update was rolled back",
            "espera a que se despliegue otra vez el servicio $1: su actualización se revirtió"),
    AWAITS_START("waits for service {} to start: {*}", "espera a que arranque el servicio $1: $2"),
    AWAITS_HEALTH("waits for service {} to be healthy: {*}", "espera a que el servicio $1 esté sano: $2"),
    AWAITS_COMPLETION("waits for service {} to complete: {*}", "espera a que termine el servicio $1: $2"),
    AWAITS_ENDLESS(
            "waits for service {} to complete, which it never does: its restart policy is \"any\"",
            "espera a que termine el servicio $1, que nunca termina: su política de reinicio es «any»"),
    TASK_COUNT("{} of {} tasks", "$1 de $2 tareas"),
    ONE_HAS_FAILED("one has failed: {*}", "una ha fallado: $1"),

    // Why a node takes no task
    NODE_DOWN("is down", "no responde"),
    NODE_DOWN_BECAUSE("is down: {*}", "no responde: $1"),
    NO_HEARTBEAT("heartbeat failure", "no envía señales de vida"),
    NODE_UNAVAILABLE("takes no new tasks: its availability is {}", "no acepta tareas nuevas: su disponibilidad es $1"),
    TOO_FEW_RESOURCES("has too few free resources", "no tiene suficientes recursos libres"),
    TOO_LITTLE_MEMORY("needs {+} of memory, has {+} of {+} free", "necesita $1 de memoria, y hay $2 libres de $3"),
    TOO_LITTLE("needs {} {}, has {} of {} free", "necesita $1 $2, y hay $3 libres de $4"),
    NO_DRIVER("lacks a volume or log driver", "le falta un driver de volúmenes o de logs"),
    NO_DAEMON_MEMORY(
            "has no daemon memory for more secrets, configs and specs",
            "su daemon no tiene memoria para más secretos, configs y especificaciones"),
    CONSTRAINTS_UNMET("does not meet the constraints", "no cumple las restricciones"),
    CONSTRAINT_UNMET("does not meet {}", "no cumple $1"),
    OTHER_PLATFORM("is {~}, and the image is for {+}", "es $1, y la imagen es para $2"),
    PORT_TAKEN_BY("port {} is taken by {~}", "el puerto $1 está ocupado por $2"),
    VOLUME_ELSEWHERE("does not have volume {}, which is on {}", "no tiene el volumen $1, que está en $2"),
    PORT_TAKEN("a port is taken", "un puerto está ocupado"),
    REPLICA_LIMIT(
            "has {} of the service's tasks, and the limit for a node is {}",
            "tiene $1 de las tareas del servicio, y el límite por nodo es $2"),

    // What a node lacks for a volume's tasks
    NO_ROOM("has no room for the task ({*})", "no tiene sitio para la tarea ($1)"),
    PREMADE_VOLUME("volume {} with its driver options", "el volumen $1 con sus opciones de driver"),
    LACKS("lacks {*}", "no tiene $1"),
    THE_ADDRESS("the address {}", "la dirección $1"),
    IS_DRAINED("is drained", "está vaciado (drain)"),
    IS_PAUSED("is paused", "está en pausa"),
    BIND_SOURCE("the bind source {+}", "el origen del bind $1"),
    BOUND_DIRECTORY("the directory that volume {} binds", "el directorio que monta el volumen $1"),
    REQUESTED_GPUS("the requested GPUs", "las GPU pedidas"),
    DEVICE("the device {+}", "el dispositivo $1"),
    CONFIGURATION_NETWORK("the configuration network {}", "la red de configuración $1"),
    FREE_HOST_PORT("a free port {}/{}", "un puerto $1/$2 libre");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    PlacementText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    PlacementText(String english, String spanish, String plainEnglish) {
        wording = new Wording(english, spanish, plainEnglish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
