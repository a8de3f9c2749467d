package io.panal.api.reason;

/// The refusals of requests that the pages send to the Engine API and to their own server.
public enum RequestText implements ReasonKind {
    // Secrets, configs and releases
    SECRET_DATA_SIZE(
            "secret data must be larger than 0 and less than {} bytes",
            "los datos de un secreto deben ocupar más de 0 y menos de $1 bytes"),
    CONFIG_DATA_SIZE(
            "config data must be larger than 0 and less than {} bytes",
            "los datos de una configuración deben ocupar más de 0 y menos de $1 bytes"),
    INVALID_FILE_OBJECT_NAME(
            "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]",
            "nombre no válido: solo se permiten 64 caracteres de [a-zA-Z0-9-_.], y el primero y el último deben ser de [a-zA-Z0-9]"),
    NEEDS_RELEASE_EVERYWHERE(
            "this needs Panal {} on all nodes: upgrade them first",
            "esto necesita Panal $1 en todos los nodos: actualízalos primero"),
    NO_RECORDED_RELEASE("stack {} has no recorded release", "el stack $1 no tiene ninguna versión registrada"),
    CHANGES_TOO_ENTANGLED(
            "too many of its changes depend on each other", "demasiados de sus cambios dependen unos de otros"),
    PINNED_VOLUME_NOT_FOUND(
            "volume {} not found: `panal volume ls` lists the pinned volumes",
            "no se encontró el volumen $1: `panal volume ls` muestra los volúmenes fijados"),
    NO_ROUTE_FOR_HOST("no route has the host name {}", "ninguna ruta tiene el nombre de host $1"),
    HOST_HAS_OWN_CERTIFICATE(
            "{} has your own certificate: create a new secret, and name it in the label {}",
            "$1 tiene tu propio certificado: crea un secreto nuevo, y nómbralo en la etiqueta $2"),
    RIGHTS_COME_FROM_GROUPS(
            "user {} has the rights of its groups at the OIDC provider, and keys only by `panal login`: change the roles with `panal dashboard serve NAME --oidc-role`",
            "el usuario $1 tiene los permisos de sus grupos en el proveedor OIDC, y claves solo con `panal login`: cambia los roles con `panal dashboard serve NAME --oidc-role`"),
    RESTORE_NODE_IS_SILENT(
            "{} does not respond: try again when it is back", "$1 no responde: inténtalo de nuevo cuando vuelva"),
    REPOSITORY_READS_BUSY(
            "this manager reads the repositories of other users: try again",
            "este manager está leyendo los repositorios de otros usuarios: inténtalo de nuevo"),

    // Shells and logs
    TASK_IS_NOT_RUNNING("the task is not running: it is {=}", "la tarea no está en marcha: consta como $1"),
    TASK_ON_UNREACHED_NODE(
            "the task runs on {}, whose engine cannot be reached through {}: start the dashboard with --host tcp://... to reach all nodes",
            "la tarea se ejecuta en $1, a cuyo motor no se llega a través de $2: arranca el panel con --host tcp://... para llegar a todos los nodos"),
    TASK_ON_SILENT_NODE(
            "the task runs on node {}, which does not respond: {*}",
            "la tarea se ejecuta en el nodo $1, que no responde: $2"),
    TOO_MANY_LOG_SOURCES(
            "ask for the logs of at most {} services at once",
            "pide los registros de $1 servicios a la vez como mucho"),
    MANAGER_ENDED_LOG("the manager has ended the log", "el manager ha terminado el registro"),
    LOG_CONNECTION_BROKE("the connection to the manager broke: {*}", "se cortó la conexión con el manager: $1"),
    MANAGER_ENDED_EVENTS("the manager has ended its events", "el manager ha terminado sus eventos"),
    MAY_ONLY_VIEW_PICTURE(
            "you may view this cluster's picture and logs, but nothing else",
            "puedes ver el mapa y los registros de este clúster, pero nada más"),
    DASHBOARD_TOKEN_INVALID(
            "the token is missing or no longer valid: open the link that panal dashboard printed",
            "falta el token o ya no es válido: abre el enlace que imprimió panal dashboard"),

    // The playground
    NO_PATH_ON_MACHINE("there is no {+} on {}", "no existe $1 en $2"),
    NOTHING_TO_RETRY(
            "there is nothing to try again: no work of this session has failed",
            "no hay nada que reintentar: ningún trabajo de esta sesión ha fallado"),
    SESSION_WITHOUT_SWARM("there is no swarm to join", "no hay ningún swarm al que unirse"),
    NO_NETWORK_FOR_SESSION(
            "there is no free network for another session", "no queda ninguna red libre para otra sesión"),
    PLAY_SESSION_ENDED("this session has ended", "esta sesión ha terminado"),
    PLAY_SESSION_CLOSED("the session was closed", "la sesión se cerró"),
    MACHINE_NAMED_TWICE("two machines are called \"{+}\"", "dos máquinas se llaman \"$1\""),
    UNKNOWN_MACHINE_ROLE(
            "a machine's role must be manager, worker or empty, not \"{+}\"",
            "el rol de una máquina debe ser manager, worker o vacío, no \"$1\""),
    INVALID_STUDENT_NAME(
            "a student's name must have 1 to {} characters, in one line",
            "el nombre de un estudiante debe tener de 1 a $1 caracteres, en una línea"),
    INVALID_STUDENT_ID(
            "a student's id must have 1 to {} characters, in one line",
            "el identificador de un estudiante debe tener de 1 a $1 caracteres, en una línea"),
    MACHINE_OUTSIDE_SWARM("{} is not in the swarm", "$1 no está en el swarm"),
    NO_SUCH_TEMPLATE("there is no template \"{+}\"; there are: {+}", "no existe la plantilla \"$1\"; existen: $2"),
    UNKNOWN_TEMPLATE_KEY(
            "invalid template: unknown key \"{+}\"; the keys are: {+}",
            "plantilla no válida: clave desconocida \"$1\"; las claves son: $2"),
    INVALID_TEMPLATE("invalid template: {*}", "plantilla no válida: $1"),
    NO_TEMPLATE_OF_YOURS("you have no template called \"{+}\"", "no tienes ninguna plantilla llamada \"$1\""),
    CLASS_IS_LOCKED(
            "this class is locked to new students: ask your teacher to unlock it",
            "esta clase está cerrada a nuevos estudiantes: pide a tu profesor que la abra"),
    STUDENT_HAS_ALL_SESSIONS(
            "you have as many sessions as a student may have ({}): close one",
            "tienes tantas sesiones como puede tener un estudiante ($1): cierra una"),
    BROADCAST_INCOMPLETE(
            "the command could not be run in all sessions", "no se pudo ejecutar el comando en todas las sesiones"),
    NO_MACHINE_RUNS("no machine of this session is running", "ninguna máquina de esta sesión está en marcha"),
    NO_SUCH_LESSON("there is no lesson \"{+}\"", "no existe la lección \"$1\""),
    INVALID_LESSON("the lesson \"{+}\" is invalid: {*}", "la lección \"$1\" no es válida: $2"),
    SESSION_WITHOUT_LESSON("this session has no lesson", "esta sesión no tiene lección"),
    MACHINE_IS_GONE("the machine is gone", "la máquina ya no existe"),
    INVALID_MACHINE_PORT(
            "a port must be a number from 1 to 65535, not \"{+}\"",
            "un puerto debe ser un número de 1 a 65535, no \"$1\""),
    TEACHERS_ONLY(
            "only a teacher may do this: use the link that panal play printed",
            "solo un profesor puede hacer esto: usa el enlace que imprimió panal play"),
    PLAYGROUND_OF_ANOTHER(
            "this playground belongs to somebody else: ask its owner for a link",
            "este banco de pruebas es de otra persona: pide un enlace a su dueño"),

    // Snapshots
    NO_VOLUME_NAME("\"{+}\" is no name for a volume", "\"$1\" no es un nombre para un volumen"),
    VOLUME_NAMES_NO_REPOSITORY(
            "volume {} names no repository: give its secret with --from",
            "el volumen $1 no nombra ningún repositorio: indica su secreto con --from"),
    SNAPSHOT_UNREADABLE(
            "snapshot {1,} of volume {2} cannot be read, and may be the newest: to restore another, name one of `panal volume snapshots {2}`",
            "la instantánea $1 del volumen $2 no se puede leer, y puede ser la más reciente: para restaurar otra, nombra una de `panal volume snapshots $2`"),
    NO_SUCH_SNAPSHOT(
            "the repository has no snapshot {1} of volume {2}: `panal volume snapshots {2}` lists them",
            "el repositorio no tiene la instantánea $1 del volumen $2: `panal volume snapshots $2` las muestra"),
    LAST_BACKUP_HAS_SHRUNK(
            "the last backup of volume {} has shrunk: name one of `panal volume snapshots {}`",
            "la última copia del volumen $1 ha encogido: nombra una de `panal volume snapshots $2`"),
    COMPANION_LACKS_SNAPSHOT(
            "the service of volume {} also writes to {}, which has no snapshot of the same moment: name another snapshot, or restore with --only if the files need not fit together",
            "el servicio del volumen $1 también escribe en $2, que no tiene una instantánea del mismo momento: nombra otra instantánea, o restaura con --only si los archivos no tienen que encajar entre sí"),

    // Routes and scaling
    CERTIFICATE_SECRET_MISSING("secret {} does not exist", "el secreto $1 no existe"),
    NAME_OF_DASHBOARD(
            "{} is the dashboard's name, with all its paths: give the route another name",
            "$1 es el nombre del panel, con todas sus rutas: da otro nombre a la ruta"),
    STOPPED_BY_USER("a user has stopped it: 0", "un usuario lo ha detenido: 0"),
    STARTED_BY_USER("a user has started it: {}", "un usuario lo ha arrancado: $1"),
    UPDATE_IS_TRIED("an update is tried: 1", "se prueba una actualización: 1");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    RequestText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
