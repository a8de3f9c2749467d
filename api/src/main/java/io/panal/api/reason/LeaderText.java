package io.panal.api.reason;

/// The refusals of a leader that cannot take a change, and its sentences about nodes and users.
public enum LeaderText implements ReasonKind {
    // The leader's own limits
    REQUESTS_WAITING(
            "{} requests are already waiting: try again", "ya hay $1 peticiones esperando: vuelve a intentarlo"),
    LEADER_CANNOT_COMMIT("the leader can commit nothing: {*}", "el líder no puede confirmar ningún cambio: $1"),
    LEADER_FAILED_ON_REQUEST(
            "the leader has failed on this request, and has changed nothing: its log says why",
            "el líder ha fallado con esta petición, y no ha cambiado nada: su log dice por qué"),
    LEADER_CHANGED_DURING_REQUEST(
            "the swarm's leader changed during this request, so it may or may not have been carried out: inspect the object before you repeat it",
            "el líder del swarm cambió durante esta petición, así que puede haberse realizado o no: revisa el objeto antes de repetirla"),
    CREATED_AND_REMOVED("it was created before, and then removed", "se creó antes, y después se eliminó"),
    LEADER_SHARE_USED_UP(
            "this user's requests have used up their share of the leader's time, and this one has changed nothing: send fewer at once, or try again in a few seconds",
            "las peticiones de este usuario han agotado su parte del tiempo del líder, y esta no ha cambiado nada: envía menos a la vez, o vuelve a intentarlo en unos segundos"),
    NEEDS_NEWER_NODES(
            "this needs Panal {} on all nodes, and {} runs {+}: upgrade it first",
            "esto necesita Panal $1 en todos los nodos, y $2 ejecuta $3: actualízalo antes"),

    // Changes that are too large
    ENTRY_TOO_LARGE(
            "raft message is too large and can't be sent: {*}; nothing has changed",
            "el mensaje de Raft es demasiado grande para enviarlo: $1; no ha cambiado nada"),
    CHANGE_TAKES("a change takes {+}, and {*}", "un cambio ocupa $1, y $2"),
    CHANGE_OF_OBJECT_TAKES("a change of {*} takes {+}, and {*}", "un cambio ($1) ocupa $2, y $3"),
    ENTRY_HOLDS_COMPRESSED(
            "an entry of the log holds {+}, or up to {+} that can be compressed",
            "en una entrada del registro cabe $1, o hasta $2 si se puede comprimir"),
    ENTRY_HOLDS_UNTIL_UPGRADE(
            "an entry of the log holds {+} until all nodes run Panal {}",
            "en una entrada del registro cabe $1 hasta que todos los nodos ejecuten Panal $2"),
    SERVICE_WITH_PORTS("service {} with {} published ports", "el servicio $1 con $2 puertos publicados"),
    HISTORY_OF_STACK("the history of stack {}", "el historial del stack $1"),
    LABELS_TOO_LARGE("{*} is too large: {*}: shorten its labels", "$1 ocupa demasiado: $2: acorta sus etiquetas"),
    THE_NODE("node {}", "el nodo $1"),
    SERVICE_TOO_LARGE("service {} is too large: {*}", "el servicio $1 es demasiado grande: $2"),
    SERVICE_ENTRY_TAKES(
            "with its ports and its previous spec it takes {+}, and {*}",
            "con sus puertos y su especificación anterior ocupa $1, y $2"),

    // Nodes
    NODE_MUST_BE_PROMOTED("node {} is a worker: promote it first", "el nodo $1 es un worker: asciéndelo antes"),
    HOST_WAS_SHUT_DOWN("the node's host was shut down", "el host del nodo se apagó"),
    NODE_LEFT_SWARM("the node left the swarm", "el nodo salió del swarm"),
    NODE_HAS_DATA(
            "node {} has the data of {*}: move it with `panal volume move`, restore it elsewhere with `panal volume restore`, or use --force to lose it",
            "el nodo $1 tiene datos ($2): muévelos con `panal volume move`, restáuralos en otro sitio con `panal volume restore`, o usa --force para perderlos"),
    NODE_HAS_DATA_AND_BACKUP(
            "node {} has the data of {*}: move it with `panal volume move`, or use --force to lose it; the backup of {} {*}",
            "el nodo $1 tiene datos ($2): muévelos con `panal volume move`, o usa --force para perderlos; la copia de seguridad de $3 $4"),
    THE_VOLUMES("volumes {,}", "los volúmenes $1"),
    DEMOTION_AWAITS_MAJORITY(
            "the demotion waits until a majority of the other managers responds, and no other manager is being added",
            "el descenso espera a que responda la mayoría de los demás managers, y a que no se esté añadiendo otro"),
    PROMOTION_AWAITS_CONNECTION(
            "the promotion waits until the node connects", "el ascenso espera a que el nodo se conecte"),
    PROMOTION_AWAITS_NODES_LOG(
            "the promotion waits until the node has received the log",
            "el ascenso espera a que el nodo haya recibido el registro"),
    PROMOTION_WAITS("the promotion waits: {*}", "el ascenso espera: $1"),
    SESSION_UNKNOWN_TO_MANAGER("this manager does not know the session", "este manager no conoce la sesión"),
    REPORTS_WAITING(
            "{} reports are already waiting: connect again later",
            "ya hay $1 informes esperando: vuelve a conectar más tarde"),
    LEADER_FAILED_ON_NODE(
            "the leader has failed on this node's data; its log says why",
            "el líder ha fallado con los datos de este nodo; su log dice por qué"),
    REPORTS_TOO_LARGE(
            "this node's reports are too large for the log",
            "los informes de este nodo son demasiado grandes para el registro"),
    NODE_NOT_IN_SWARM("node {} is not in this swarm", "el nodo $1 no está en este swarm"),
    NODE_IN_STATE("is {=}", "está en estado $1"),
    NODE_IN_STATE_BECAUSE("is {=}: {*}", "está en estado $1: $2"),
    UNKNOWN_PLATFORM("of an unknown platform", "de una plataforma desconocida"),
    A_STOPPING_TASK("a task that is stopping", "una tarea que se está deteniendo"),
    A_REMOVED_NODE("a removed node", "un nodo eliminado"),

    // Users
    TOO_MANY_PASSKEYS(
            "user {} has {} passkeys, which is the limit: remove one first",
            "el usuario $1 tiene $2 llaves de acceso, que es el límite: quita antes una"),
    TOO_MANY_USER_KEYS(
            "user {} has {} keys, which is the limit: remove one first",
            "el usuario $1 tiene $2 claves, que es el límite: quita antes una"),
    PROVIDER_USER_REMOVED(
            "user {1} was removed: an administrator can undo that with `panal dashboard serve NAME --oidc-readmit {1}`",
            "el usuario $1 fue eliminado: un administrador puede deshacerlo con `panal dashboard serve NAME --oidc-readmit $1`"),
    TOO_MANY_PROVIDER_ACCOUNTS(
            "{} accounts of the provider are signed in, which is the limit: try again later",
            "hay $1 cuentas del proveedor con la sesión iniciada, que es el límite: inténtalo más tarde"),
    ACCOUNT_HAS_OTHER_USER(
            "another user stands for this account of the identity provider",
            "otro usuario corresponde a esta cuenta del proveedor de identidad"),
    CREDENTIALS_ENDED_WITH_KEY(
            "the sessions, passkeys and laptop keys of user {1} have ended with the previous key: `panal user link {1}` prints a link",
            "las sesiones, las llaves de acceso y las claves de portátil del usuario $1 han terminado con la clave anterior: `panal user link $1` imprime un enlace"),
    NODE_HAS_PROBLEM("node {} has a problem", "el nodo $1 tiene un problema"),
    SWARM_HAS_PROBLEM("the swarm has a problem", "el swarm tiene un problema"),
    ASK_FOR_DOCTOR("ask an administrator to run `panal doctor`", "pide a un administrador que ejecute `panal doctor`");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    LeaderText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
