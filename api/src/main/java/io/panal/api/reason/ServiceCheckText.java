package io.panal.api.reason;

/// The leader's refusals and warnings about a service's spec, its secrets and its stack's releases.
public enum ServiceCheckText implements ReasonKind {
    // Options and hooks
    LABEL_ONLY_FOR_RUN(
            "the label {} is for the jobs of `panal run`", "la etiqueta $1 es para los trabajos de `panal run`"),
    SERVICES_NEVER_START(
            "services that wait for each other never start: {*}",
            "los servicios que se esperan entre sí no arrancan nunca: $1"),
    DEPENDS_ON("{} depends on {~}", "$1 depende de $2"),
    EXTENSION_NOT_TEXT(
            "a hook or host option contains null, or text that is not valid Unicode",
            "un hook o una opción del host contiene null, o texto que no es Unicode válido"),
    HOOK_WITHOUT_COMMAND("a hook has no command", "un hook no tiene comando"),
    ONLY_PRE_START_HAS_IMAGE(
            "only pre_start has image and per_replica: post_start and pre_stop run in the service's containers",
            "solo pre_start tiene image y per_replica: post_start y pre_stop se ejecutan en los contenedores del servicio"),
    NETWORK_MODE_UNAVAILABLE(
            "NetworkMode \"{+}\" is not available for services: use a network, such as \"host\"",
            "NetworkMode «$1» no está disponible para servicios: usa una red, como «host»"),
    PID_MODE_UNAVAILABLE(
            "PidMode \"{+}\" is not available for services: use host",
            "PidMode «$1» no está disponible para servicios: usa host"),
    IPC_MODE_UNAVAILABLE(
            "IpcMode \"{+}\" is not available for services: use host, none, private or shareable",
            "IpcMode «$1» no está disponible para servicios: usa host, none, private o shareable"),
    NEGATIVE_SHM_SIZE("ShmSize cannot be negative", "ShmSize no puede ser negativo"),
    CREDENTIAL_SPEC_UNSUPPORTED(
            "CredentialSpec is only for Windows containers: leave it out",
            "CredentialSpec es solo para contenedores de Windows: quítalo"),
    SELINUX_UNSUPPORTED("SELinuxContext is not supported: leave it out", "SELinuxContext no se admite: quítalo"),
    INVALID_APPARMOR_MODE(
            "AppArmor: mode \"{+}\" is neither default nor disabled",
            "AppArmor: el modo «$1» no es default ni disabled"),
    INVALID_SECCOMP_MODE(
            "Seccomp: mode \"{+}\" is neither default, unconfined nor custom",
            "Seccomp: el modo «$1» no es default, unconfined ni custom"),
    SECCOMP_PROFILE_MISMATCH(
            "Seccomp: mode custom needs a profile, and other modes allow none",
            "Seccomp: el modo custom necesita un perfil, y los demás modos no admiten ninguno"),
    SECCOMP_PROFILE_NOT_BASE64("Seccomp: the profile is not in base 64", "Seccomp: el perfil no está en base 64"),
    LABELS_DIFFER_UNTIL(
            "{*}, until service {} gets the same labels", "$1, hasta que el servicio $2 reciba las mismas etiquetas"),
    LABELS_DIFFER_BECAUSE(
            "{*}, because service {} has labels for the same volume: give both the same, or keep them on one",
            "$1, porque el servicio $2 tiene etiquetas para el mismo volumen: pon las mismas a los dos, o déjalas solo en uno"),

    // Ports
    TOO_MANY_DYNAMIC_PORTS(
            "it leaves the numbers of {} ports to the swarm, which has {} to choose from: name the published range too",
            "deja al swarm los números de $1 puertos, y este tiene $2 para elegir: indica también el rango publicado"),
    TOO_MANY_MESH_PORTS(
            "its {} ports and the {} of other services are more than the limit of {} for the routing mesh: publish smaller ranges, or use `mode: host`",
            "sus $1 puertos y los $2 de otros servicios superan el límite de $3 de la malla de enrutamiento: publica rangos más pequeños, o usa `mode: host`"),
    UPDATE_WOULD_OPEN_PORT(
            "port {} is published only on {}, and this update would open it on all addresses: to keep the address, use `panal stack deploy` or `panal service update`; to open the port, give them the address {}, or remove the port first",
            "el puerto $1 solo está publicado en $2, y esta actualización lo abriría en todas las direcciones: para conservar la dirección, usa `panal stack deploy` o `panal service update`; para abrir el puerto, dales la dirección $3, o quita antes el puerto"),
    PORT_NAME_WITHOUT_ADDRESS(
            "EndpointSpec: the text after @ in the port's name \"{+}\" is not {*}",
            "EndpointSpec: el texto tras @ en el nombre del puerto «$1» no es $2"),
    PORT_OF_REGISTRY(
            "port '{}' is already in use by the swarm's own registry: `panal registry stop` frees it",
            "el puerto $1 ya lo usa el registro de imágenes del swarm: `panal registry stop` lo libera"),
    PORT_OF_DASHBOARD(
            "port '{}' is already in use by the dashboard: publish another port, or run `panal dashboard stop`",
            "el puerto $1 ya lo usa el panel: publica otro puerto, o ejecuta `panal dashboard stop`"),

    // Scaling
    LABEL_NOT_FOR_JOBS(
            "the label {} is not for jobs, whose tasks end: remove it",
            "la etiqueta $1 no es para trabajos, cuyas tareas terminan: quítala"),
    DEPENDENCY_MAY_SLEEP(
            "service {1} depends on {2}, which may sleep, and a call by its name cannot wake it: set {3} of {2} to 1",
            "el servicio $1 depende de $2, que puede dormir, y una llamada por su nombre no lo despierta: pon $3 de $2 a 1"),
    WOULD_NEVER_SCALE_UP(
            "the service would never scale up, because a task may use only {} cores and {} is {}: set it to {}, or raise the limit",
            "el servicio nunca crecería, porque una tarea solo puede usar $1 núcleos y $2 es $3: ponlo a $4, o sube el límite"),
    SLEEP_NEEDS_ROUTE(
            "{}min=0 needs a route, because only its requests wake a service: add the label {}",
            "$1min=0 necesita una ruta, porque solo sus peticiones despiertan un servicio: añade la etiqueta $2"),
    REQUESTS_NEED_ROUTE(
            "{}requests needs a route, because only its requests are counted: add the label {}, or scale by cpu",
            "$1requests necesita una ruta, porque solo se cuentan sus peticiones: añade la etiqueta $2, o escala por cpu"),
    SCALING_WITH_ONE_WRITER(
            "volume {} has one writer, and the service would have up to {} tasks. Set {} to 1, or mount the volume read-only, or give it a label: {}=many if they can share its files, or {}=false if each node may have its own",
            "el volumen $1 tiene un solo escritor, y el servicio tendría hasta $2 tareas. Pon $3 a 1, o monta el volumen como de solo lectura, o ponle una etiqueta: $4=many si pueden compartir sus archivos, o $5=false si cada nodo puede tener el suyo"),
    DUMP_NEEDS_RUNNING_TASK(
            "volume {} is saved by a dump, which needs a running task: set {} to 1, or save its files",
            "el volumen $1 se guarda con un volcado, que necesita una tarea en marcha: pon $2 a 1, o guarda sus archivos"),
    SCALE_TO_ZERO_STOPS(
            "service {1} scales by load, so `replicas: 0` does not stop it: `docker service scale {1}=0` does",
            "el servicio $1 escala según la carga, así que `replicas: 0` no lo detiene: eso lo hace `docker service scale $1=0`"),
    NO_REQUEST_WAKES_SERVICE(
            "service {1} was asleep, and no request wakes it now: `docker service scale {1}=1` starts it",
            "el servicio $1 estaba dormido, y ya ninguna petición lo despierta: `docker service scale $1=1` lo arranca"),
    SLEEP_WOULD_DELETE_FILES(
            "sleep would delete the files of its anonymous volume; mount a named volume or a tmpfs there",
            "dormir borraría los archivos de su volumen anónimo; monta ahí un volumen con nombre o un tmpfs"),
    SCALED_BY_ROLLBACK("it is rolled back", "se ha revertido"),

    // Secrets, configs and templates
    SECRET_HAS_BACKUP_PASSWORD(
            "secret {1} stays, because it has the password of backups: if you have its file, or need them no longer, run `panal secret rm --force {1}`",
            "el secreto $1 se queda, porque tiene la contraseña de copias de seguridad: si tienes su archivo, o ya no las necesitas, ejecuta `panal secret rm --force $1`"),
    SECRET_OF_ROUTE_SETTINGS(
            "secret '{}' is in use by `panal route settings`", "el secreto $1 lo usa `panal route settings`"),
    SECRET_OF_ADDRESS_HOOK(
            "secret '{}' is in use as the hook of a moving address",
            "el secreto $1 se usa como hook de una dirección móvil"),
    SECRET_OF_DASHBOARD(
            "secret '{}' is in use as the dashboard's certificate", "el secreto $1 se usa como certificado del panel"),
    SECRET_HAS_DASHBOARD_KEY(
            "secret {} has the dashboard's key, which only managers may hold: use another secret",
            "el secreto $1 tiene la clave del panel, que solo pueden tener los managers: usa otro secreto"),
    SECRET_DRIVERS_UNSUPPORTED(
            "secret drivers are not supported: create the secret from a file",
            "no se admiten drivers de secretos: crea el secreto a partir de un archivo"),
    INVALID_EXPIRY(
            "an expiry is a time such as 2030-01-31T12:00:00Z", "una caducidad es una fecha como 2030-01-31T12:00:00Z"),
    UNKNOWN_TEMPLATE_DRIVER(
            "unrecognized template driver {}: the only one is {}",
            "no se conoce el driver de plantillas $1: el único es $2"),
    UNKNOWN_PLACEHOLDER(
            "{~} is not known in a template: use .Service, .Node and .Task, env \"NAME\", secret \"NAME\" and config \"NAME\"",
            "$1 no se conoce en una plantilla: usa .Service, .Node y .Task, env \"NAME\", secret \"NAME\" y config \"NAME\""),
    UNCLOSED_PLACEHOLDER("{{ without its }}", "{{ sin su }}"),
    TEMPLATE_LACKS_FILE(
            "expanding {+} failed: {*} not found: add it to the service too",
            "no se pudo desarrollar $1: no se encuentra $2: añádelo también al servicio"),
    SWARM_TEMPLATES_TOO_LARGE(
            "the swarm cannot take {*}: use smaller templates, or fewer replicas",
            "el swarm no admite $1: usa plantillas más pequeñas, o menos réplicas"),
    TEMPLATE_NOT_EXPANDED("expanding template failed: \"{+}\"", "no se pudo desarrollar la plantilla: «$1»"),
    TASK_VARIABLE_NOT_EXPANDED("expanding env failed: {}", "no se pudo desarrollar la variable: $1"),

    // Images and releases
    KEEPS_SUBSTITUTE(
            "{} keeps its image, which is made from Debian's packages",
            "$1 conserva su imagen, que está hecha con paquetes de Debian"),
    OFFICIAL_IMAGE_MAY_REFUSE(
            "the official one may refuse its data. After a backup, run `panal service update --image {} {}`",
            "la oficial puede rechazar sus datos. Tras una copia de seguridad, ejecuta `panal service update --image $1 $2`"),
    ROLLBACK_REFUSED("it is not rolled back, because {*}", "no se revierte, porque $1"),
    RESTORE_TOO_COSTLY(
            "so many changes are too much work for one request: deploy the release's file instead, or run `docker service rollback` for single services",
            "tantos cambios son demasiado trabajo para una sola petición: despliega en su lugar el archivo de la versión, o ejecuta `docker service rollback` para servicios sueltos"),
    STACK_LACKS_EARLIER_RELEASE(
            "stack {1} has no earlier release that succeeded and that nobody has rolled back from: `panal stack history {1}` lists its releases",
            "el stack $1 no tiene ninguna versión anterior que funcionara y que nadie haya revertido: `panal stack history $1` lista sus versiones"),

    // Rebalancing
    ONLY_REPLICATED_MOVES("only replicated services move", "solo se mueven los servicios replicados"),
    ANONYMOUS_FILES_WOULD_STAY(
            "it has files in an anonymous volume, which would stay behind",
            "tiene archivos en un volumen anónimo, que se quedarían atrás"),
    PINNED_TO_VOLUMES(
            "it is pinned to its volumes; `panal volume move` moves a volume with its tasks",
            "está fijado a sus volúmenes; `panal volume move` mueve un volumen con sus tareas"),
    EARLIER_REBALANCE_RUNS(
            "an earlier rebalance still moves its tasks", "un reequilibrio anterior aún está moviendo sus tareas"),
    UPDATE_NOT_COMPLETED("its update has not completed", "su actualización no ha terminado"),
    NEW_TASKS_WOULD_NOT_START("new tasks would not start: {*}", "las tareas nuevas no arrancarían: $1"),
    UPDATE_HAS_BEGUN("an update of the service has begun", "ha empezado una actualización del servicio"),
    TASK_FAILED_ON_NEW_NODE("task {} failed on its new node: {*}", "la tarea $1 falló en su nodo nuevo: $2"),
    REBALANCE_PLAN_OUTDATED(
            "tasks or nodes have changed since the plan was made",
            "las tareas o los nodos han cambiado desde que se hizo el plan"),
    VOLUME_DID_NOT_MOVE("volume {} did not move: {*}", "el volumen $1 no se movió: $2"),

    // What a node says about a task
    HOST_WENT_DOWN("its host went down", "su host se apagó"),
    STOPPED_AS_UNHEALTHY("unhealthy: it is being stopped", "no superó su comprobación de salud: se está deteniendo"),
    HEALTH_CHECK_FAILS("its health check fails: {\"}", "su comprobación de salud falla: $1");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    ServiceCheckText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
