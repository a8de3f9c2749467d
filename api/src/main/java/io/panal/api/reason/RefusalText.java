package io.panal.api.reason;

/// The refusals of a swarm that cannot respond, and those of the dashboard's and the playground's servers.
public enum RefusalText implements ReasonKind {
    SWARM_HAS_NO_LEADER(
            "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.",
            "El swarm no tiene líder. Puede que haya muy pocos managers en marcha: tienen que ser más de la mitad."),
    OUT_OF_SEQUENCE("update out of sequence", "alguien lo ha cambiado entretanto"),
    LEADER_STUCK_ON_REQUEST(
            "the leader is stuck on this request or on other work, and the request may or may not take effect: run `panal doctor`, and check the result before you repeat it",
            "el líder está atascado en esta petición o en otro trabajo, y la petición puede surtir efecto o no: ejecuta `panal doctor`, y comprueba el resultado antes de repetirla"),
    LEADER_RESIGNS(
            "the leader is stuck and is giving up its leadership, so this request has changed nothing: try again",
            "el líder está atascado y cede el liderazgo, así que esta petición no ha cambiado nada: vuelve a intentarlo"),
    NODE_OUTSIDE_SWARM(
            "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm and try again.",
            "Este nodo no es un manager. Usa \"docker swarm init\" o \"docker swarm join\" para conectarlo a un swarm, y vuelve a intentarlo."),
    NODE_IS_WORKER(
            "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.",
            "Este nodo no es un manager. Un worker no puede ver ni cambiar el estado del clúster: usa un manager, o asciende este nodo."),
    SWARM_IS_LOCKED(
            "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker swarm unlock\" to unlock it.",
            "El swarm está cifrado, y hay que desbloquearlo antes de usarlo: ejecuta \"docker swarm unlock\"."),
    MANAGER_DAEMON_SILENT("the manager's daemon did not respond: {*}", "el daemon del manager no ha respondido: $1"),
    FILE_TOO_LONG_FOR_PAGE(
            "the page takes {} characters at most: use `panal stack deploy`",
            "la página admite $1 caracteres como máximo: usa `panal stack deploy`"),
    STACK_CHANGED_MEANWHILE(
            "somebody has changed stack {} meanwhile: review it again",
            "alguien ha cambiado entretanto el stack $1: vuelve a revisarlo"),
    STACK_BEING_DEPLOYED(
            "stack {} is being deployed right now: try again in a moment",
            "el stack $1 se está desplegando ahora mismo: inténtalo de nuevo en un momento"),
    TOO_MANY_LOGS(
            "you can read at most {} logs at once: close some of them",
            "puedes leer como máximo $1 registros a la vez: cierra algunos"),
    TOO_MANY_VISITORS(
            "{} users have this dashboard open: try again later",
            "$1 usuarios tienen abierto este panel: inténtalo más tarde"),
    TOO_MANY_PAGES("you have {} pages open: close some of them", "tienes $1 páginas abiertas: cierra algunas"),
    TOO_MANY_TERMINALS("{} terminals are open: close some first", "hay $1 terminales abiertas: cierra antes algunas"),
    HOST_LACKS_MEMORY(
            "this host is full: it has no memory for {} more machines",
            "este host está lleno: no tiene memoria para $1 máquinas más"),
    HOST_FULL_OF_SESSIONS("this host is full: close a session first", "este host está lleno: cierra antes una sesión"),
    NO_SUCH_SESSION(
            "this session does not exist; it may have ended", "esta sesión no existe; puede que haya terminado"),
    SESSION_NAME_TOO_LONG(
            "a session's name may have at most {} characters, in one line",
            "el nombre de una sesión puede tener como máximo $1 caracteres, en una línea"),
    SESSION_BUSY("this session is being changed: {*}", "esta sesión se está modificando: $1"),
    SESSION_HAS_MACHINES(
            "this session already has machines: delete them, or create a new session",
            "esta sesión ya tiene máquinas: bórralas, o crea una sesión nueva"),
    SESSION_INTERRUPTED(
            "the server stopped before this session was ready",
            "el servidor se detuvo antes de que esta sesión estuviera lista"),
    TOO_MANY_MACHINES("a session has at most {} machines", "una sesión tiene como máximo $1 máquinas"),
    MACHINE_EXISTS("there already is a machine \"{}\"", "ya hay una máquina «$1»"),
    NO_SUCH_MACHINE("there is no machine \"{}\" in this session", "en esta sesión no hay ninguna máquina «$1»"),
    MACHINE_UNFINISHED(
            "its creation was not finished: delete it and create it again",
            "su creación no terminó: bórrala y vuelve a crearla"),
    MACHINE_ENGINE_SILENT("the engine of {} does not respond", "el motor de $1 no responde"),
    MACHINE_IS_NO_MANAGER("{} is not the manager of a swarm", "$1 no es manager de ningún swarm"),
    NO_SWARM_TO_JOIN(
            "there is no swarm to join yet: create a manager first",
            "todavía no hay un swarm al que unirse: crea antes un manager"),
    FILE_NOT_WRITTEN("{+} was not written: {\"}", "$1 no se ha escrito: $2"),
    FILE_TOO_LARGE("a file may have at most {} MB", "un archivo puede tener como máximo $1 MB"),
    TEMPLATE_EMPTY("this template is empty", "esta plantilla está vacía"),
    TEMPLATE_NAME_INVALID(
            "a template's name may contain only lower-case letters, digits and hyphens: \"{+}\"",
            "el nombre de una plantilla solo puede tener minúsculas, dígitos y guiones: «$1»"),
    TEMPLATE_NAME_TAKEN(
            "the program has a template \"{}\": choose another name",
            "el programa tiene una plantilla «$1»: elige otro nombre"),
    TEMPLATE_WITHOUT_MACHINES("template \"{}\" has no machines", "la plantilla «$1» no tiene máquinas"),
    TEMPLATE_TOO_LARGE(
            "template \"{}\" has more machines than a session may have",
            "la plantilla «$1» tiene más máquinas de las que puede tener una sesión"),
    TEMPLATE_WITHOUT_MANAGER("template \"{}\" needs a manager", "la plantilla «$1» necesita un manager"),
    LESSON_WITHOUT_SOLUTIONS(
            "this course has no solutions for its steps: start again with the first step",
            "este curso no tiene soluciones para sus pasos: empieza de nuevo por el primero"),
    NO_PORT_FOR_LINK(
            "this server cannot listen on any port from {} to {}: start it with other --ports",
            "este servidor no puede escuchar en ningún puerto del $1 al $2: arráncalo con otros --ports"),
    INVALID_STACK_NAME(
            "a stack's name may contain only letters, digits, hyphens and underscores: {+}",
            "el nombre de un stack solo puede tener letras, dígitos, guiones y guiones bajos: $1");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    RefusalText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
