package io.panal.api.reason;

/// The errors and warnings that arise when a compose project becomes a stack.
public enum PlanText implements ReasonKind {
    // Values
    TEXT_IS_NOT("\"{+}\" is not {*}", "\"$1\" no es $2"),
    TRUE_OR_FALSE("true or false", "true o false"),
    A_SIZE_SUCH_AS("a size such as 64m", "un tamaño como 64m"),
    AN_OCTAL_NUMBER("an octal number such as 0440", "un número octal como 0440"),
    A_TIME_SUCH_AS("a time with a unit, such as 90s or 1m30s", "un tiempo con unidad, como 90s o 1m30s"),
    A_NUMBER_OF_CORES("a number of cores such as 0.5", "un número de núcleos como 0.5"),
    A_RATIO("a number from 0 to 1", "un número de 0 a 1"),
    A_SWAP_SIZE("a size such as 1g, or -1", "un tamaño como 1g, o -1"),
    A_RESTART_POLICY(
            "no, always, unless-stopped, on-failure or on-failure:N",
            "no, always, unless-stopped, on-failure u on-failure:N"),
    A_PUBLISHED_PORT("a port from 1 to 65535", "un puerto de 1 a 65535"),
    EXPECTED_LIST("expected a list, not a mapping", "se esperaba una lista, no un mapa"),
    EXPECTED_SINGLE_VALUE("expected a single value", "se esperaba un solo valor"),
    EXPECTED_MAPPING("expected a mapping", "se esperaba un mapa"),
    UNKNOWN_COMPOSE_KEY("unknown key", "clave desconocida"),
    EXTENSION_NOT_READ(
            "Panal does not read it: its settings are the labels io.panal.*",
            "Panal no lo lee: sus ajustes son las etiquetas io.panal.*"),
    NOT_AT_TOP_LEVEL(
            "\"{+}\" is not defined: add it to the top-level `{+}`",
            "\"$1\" no está definido: añádelo a `$2` en el nivel superior"),

    // Bind mounts
    EACH_NODE_HAS_OWN_PATH(
            "each node has its own {+}, unless it lies on a share, and a node without it {*}: use a named volume, or a constraint such as node.hostname==NAME",
            "cada nodo tiene su propio $1, salvo que esté en un recurso compartido, y un nodo que no lo tenga $2: usa un volumen con nombre, o una restricción como node.hostname==NOMBRE"),
    STARTS_WITH_EMPTY_DIRECTORY("starts the task with an empty directory", "arranca la tarea con un directorio vacío"),
    REJECTS_THE_TASK("rejects the task", "rechaza la tarea"),
    MOUNTED_WRITABLE("it is mounted without `:ro`", "está montado sin `:ro`"),
    ADD_READ_ONLY(
            "add `:ro` if the service only reads it, or use a named volume",
            "añade `:ro` si el servicio solo lo lee, o usa un volumen con nombre"),
    OTHER_MOUNT_WRITES("{} can write there", "$1 puede escribir ahí"),
    ADD_READ_ONLY_THERE(
            "add `:ro` there too, or use a named volume in both",
            "añade `:ro` también allí, o usa un volumen con nombre en ambos"),
    MOUNT_LESS(
            "mount less, or put the files into the image or a named volume",
            "monta menos, o pon los archivos en la imagen o en un volumen con nombre"),
    LARGER_THAN("it is larger than {}", "ocupa más de $1"),
    PRIVATE_AND_LARGER_THAN("it has private files and is larger than {}", "tiene archivos privados y ocupa más de $1"),
    DIRECTORY_IS_EMPTY(
            "the directory is empty, and tasks see new files only after a deployment",
            "el directorio está vacío, y las tareas solo ven archivos nuevos tras un despliegue"),
    MOUNT_DOES_NOT_DECRYPT(
            "a mount does not decrypt what sops has encrypted: make it a secret",
            "un montaje no descifra lo que sops ha cifrado: conviértelo en un secreto"),
    UNCOPIED_AND_UNCHECKED(
            "{+} cannot be copied to the nodes, because {*}: the stack can be deployed only on a node that has this path",
            "$1 no se puede copiar a los nodos, porque $2: el stack solo se puede desplegar en un nodo que tenga esta ruta"),
    UNCOPIED_AND_UNSHARED(
            "{+} cannot be copied to the nodes, because {*}, and {*}: {*}; for a path that the nodes have, write an absolute one",
            "$1 no se puede copiar a los nodos, porque $2, y $3: $4; para una ruta que tengan los nodos, escribe una absoluta"),
    UNCOPIED_AND_EXCLUDED(
            "{+} cannot be copied to the nodes, because {*}, and the service's constraints exclude node {}, so a node that lacks {+} rejects the task: {*}",
            "$1 no se puede copiar a los nodos, porque $2, y las restricciones del servicio excluyen el nodo $3, así que un nodo sin $4 rechaza la tarea: $5"),
    UNCOPIED_AND_MISPLACED(
            "{+} cannot be copied to the nodes, because {*}, and only node {} has it, but {*}: {*}; for a path that the nodes have, write an absolute one",
            "$1 no se puede copiar a los nodos, porque $2, y solo lo tiene el nodo $3, pero $4: $5; para una ruta que tengan los nodos, escribe una absoluta"),
    UNCOPIED_AND_PINNED(
            "{} runs only on node {}: {+} cannot be copied to the nodes, because {*}",
            "$1 solo se ejecuta en el nodo $2: $3 no se puede copiar a los nodos, porque $4"),
    NEW_AND_EMPTY("it is new and starts empty", "es nuevo y empieza vacío"),
    TOO_FEW_PER_NODE(
            "`max_replicas_per_node` allows only {} of {} tasks there",
            "`max_replicas_per_node` solo permite allí $1 de $2 tareas"),
    GLOBAL_ELSEWHERE("the service is global and also runs on {}", "el servicio es global y también se ejecuta en $1"),
    SOURCE_MISSING("{+} does not exist: create it, or correct the path", "$1 no existe: créalo, o corrige la ruta"),
    SOURCES_MISSING(
            "the sources of this and {} more mounts do not exist: correct the paths, or create them as directories with `(cd {+} && mkdir -p -- {+})`",
            "los orígenes de este montaje y de $1 más no existen: corrige las rutas, o créalos como directorios con `(cd $2 && mkdir -p -- $3)`"),
    WRITABLE_TOO("it is writable too: {*}", "también admite escritura: $1"),
    SOURCE_IS_WRITABLE("{} is writable, and {*}: {*}", "$1 admite escritura, y $2: $3"),
    ADD_VOLUME_KEYS(
            "add {+} below the top-level `volumes`. A volume starts without this host's files; to mount a directory of the nodes, write its absolute path instead",
            "añade $1 bajo `volumes` en el nivel superior. Un volumen empieza sin los archivos de este host; para montar un directorio de los nodos, escribe su ruta absoluta"),
    WRITE_MOUNT("write `{}`", "escribe `$1`"),
    WRITE_READ_ONLY_OR_VOLUME(
            "write `{+}` if the service only reads it, or else `{+}`",
            "escribe `$1` si el servicio solo lo lee, o si no `$2`"),
    REMOVE_MOUNT_OR_WRITE(
            "remove the mount if the image has these files, or write `{+}`",
            "quita el montaje si la imagen tiene estos archivos, o escribe `$1`"),
    HIDDEN_FROM_PARENT("{*}, whose files {} will not see", "$1, cuyos archivos no verá $2"),
    OTHER_MOUNT_MAY_GET_VOLUME(
            "{} can write there: if that mount gets a volume, write `{}:{}:ro`",
            "$1 puede escribir ahí: si ese montaje recibe un volumen, escribe `$2:$3:ro`"),
    KEEP_NESTED_MOUNT(
            "it lies in a writable mount: keep it, unless a service creates {+}: then write `{+}`",
            "está dentro de un montaje con escritura: consérvalo, salvo que un servicio cree $1: entonces escribe `$2`"),
    REMOVE_NESTED_MOUNT(
            "it lies in a writable mount: remove it, unless a service creates {+}: then write `{+}`",
            "está dentro de un montaje con escritura: quítalo, salvo que un servicio cree $1: entonces escribe `$2`"),

    // Other mounts
    OPTIONS_OF_OTHER_TYPE(
            "these options have no effect on a mount of type {}",
            "estas opciones no tienen efecto en un montaje de tipo $1"),
    UNKNOWN_MOUNT_TYPE(
            "services have no mounts of type {}: use bind, volume or tmpfs",
            "los servicios no tienen montajes de tipo $1: usa bind, volume o tmpfs"),
    NO_VOLUME_DRIVER(
            "Panal has no volume driver \"{+}\", and no plugins: remove it; for shared storage, set `driver_opts` with the `type`, `o` and `device` of an NFS or CIFS mount",
            "Panal no tiene el driver de volúmenes \"$1\", ni plugins: quítalo; para almacenamiento compartido, pon en `driver_opts` los valores `type`, `o` y `device` de un montaje NFS o CIFS"),
    INVALID_TMPFS_OPTION(
            "\"{+}\" has no valid value: write it like /run:size=64m,mode=1777",
            "\"$1\" no tiene un valor válido: escríbelo como /run:size=64m,mode=1777"),
    LABELS_OF_TWO_MOUNTS(
            "{*}, together with another mount: write a volume's labels once, in the top-level `volumes`",
            "$1, junto con otro montaje: escribe las etiquetas de un volumen una sola vez, en `volumes` en el nivel superior"),
    EXTERNAL_VOLUME_WITH_LABELS(
            "an external volume cannot have labels: remove `external` and keep `name`, or write them below `volume` in the mount",
            "un volumen externo no puede tener etiquetas: quita `external` y conserva `name`, o escríbelas bajo `volume` en el montaje"),
    LABELS_OF_UNMOUNTED_VOLUME(
            "they have no effect, because no service mounts the volume",
            "no tienen efecto, porque ningún servicio monta el volumen"),

    // Secrets and configs
    NO_CONTENT(
            "it has no content: set `file`, `environment` or `content`, or `external: true` if it exists already",
            "no tiene contenido: pon `file`, `environment` o `content`, o `external: true` si ya existe"),
    EMPTY_CONTENT(
            "it is empty; a swarm refuses empty configs and secrets",
            "está vacío; un swarm rechaza las configuraciones y los secretos vacíos"),
    CONFIG_WOULD_SHOW_TEXT(
            "`config inspect` would show its plain text: make it a secret",
            "`config inspect` mostraría su texto sin cifrar: conviértelo en un secreto"),
    CONTENT_ENCRYPTED("it is encrypted with sops, and {*}", "está cifrado con sops, y $1"),
    PARSED_BY_SOPS(
            "sops has parsed it as {}, which can cut or round values: to keep each byte, encrypt the original with `--input-type binary --output-type binary`",
            "sops lo ha interpretado como $1, lo que puede recortar o redondear valores: para conservar cada byte, cifra el original con `--input-type binary --output-type binary`"),
    CONTENT_VARIABLE_UNSET("the variable {} is not set", "la variable $1 no está definida"),
    CONTENT_FILE_MISSING("file {+} does not exist", "el archivo $1 no existe"),
    CONTENT_UNREADABLE("cannot read {}: {*}", "no se puede leer $1: $2"),
    CONTENT_OVER_LIMIT("it has {} bytes; the limit is {}", "tiene $1 bytes; el límite es $2"),

    // Services
    UNKNOWN_SERVICE_MODE(
            "\"{+}\" is not replicated, global, replicated-job or global-job",
            "\"$1\" no es replicated, global, replicated-job ni global-job"),
    DIFFERS_FROM_KEY("it differs from `{}`: remove one of them", "difiere de `$1`: quita uno de los dos"),
    GLOBAL_HAS_NO_COUNT(
            "a global service has one task on each node: remove `{}`",
            "un servicio global tiene una tarea en cada nodo: quita `$1`"),
    JOBS_HAVE_NO_UPDATES(
            "jobs have no rolling updates: remove it", "los trabajos no tienen actualizaciones graduales: quítalo"),
    ROLLBACK_OF_ROLLBACK(
            "a rollback is never rolled back: if it fails, it pauses",
            "un rollback nunca se revierte: si falla, se pausa"),
    MALFORMED_CONSTRAINT(
            "\"{+}\": {*}: write it like node.role==manager", "\"$1\": $2: escríbela como node.role==manager"),
    NO_SERVICE_OF_THIS_NAME(
            "the stack has no service with this name", "el stack no tiene ningún servicio con este nombre"),
    NO_SERVICE_TO_WAIT_FOR(
            "the stack has no service with this name, so the service does not wait for it",
            "el stack no tiene ningún servicio con este nombre, así que el servicio no lo espera"),
    ONE_SCHEDULE_ONLY(
            "a job can have only one schedule: create a job for each",
            "un trabajo solo puede tener un horario: crea un trabajo para cada uno"),
    NAMESPACE_NOT_SHARED(
            "services cannot share it with each other: remove it, and run both programs in one service if they need it",
            "los servicios no pueden compartirlo entre sí: quítalo, y ejecuta ambos programas en un solo servicio si lo necesitan"),
    JOB_NAMED_AS_SERVICE("a service has the same name", "un servicio tiene el mismo nombre"),
    SET_A_SCHEDULE(
            "set a schedule, such as `schedule: [\"0 3 * * *\"]`", "pon un horario, como `schedule: [\"0 3 * * *\"]`"),
    SAME_NAME_IN_SWARM(
            "it would have the same name in the swarm as {}: rename one",
            "tendría en el swarm el mismo nombre que $1: cambia el nombre de uno"),
    JOB_NEEDS_JOB_MODE(
            "a job runs until it ends: use replicated-job or global-job",
            "un trabajo se ejecuta hasta que termina: usa replicated-job o global-job"),
    HAS_NO_IMAGE("it has no `image`", "no tiene `image`"),
    NO_LOG_DRIVER(
            "Panal has no log driver \"{+}\", and no plugins: use {+} or none",
            "Panal no tiene el driver de registros \"$1\", ni plugins: usa $2 o none"),
    USE_KNOWN_SECURITY_OPTION(
            "use no-new-privileges, seccomp=FILE, seccomp=unconfined or apparmor=unconfined",
            "usa no-new-privileges, seccomp=ARCHIVO, seccomp=unconfined o apparmor=unconfined"),
    OPTION_NOT_FOR_SERVICES(
            "\"{+}\" is not available for services: {*}", "\"$1\" no está disponible para los servicios: $2"),
    SECCOMP_UNREADABLE("cannot read the seccomp profile {+}", "no se puede leer el perfil de seccomp $1"),
    USE_UNCONFINED_APPARMOR(
            "use apparmor=unconfined, or remove it to use the default profile",
            "usa apparmor=unconfined, o quítalo para usar el perfil por defecto"),
    SELINUX_LABEL_IGNORED(
            "\"label={+}\" has no effect: nodes have no SELinux labels",
            "\"label=$1\" no tiene efecto: los nodos no tienen etiquetas de SELinux"),
    SWAP_NEEDS_MEMORY_LIMIT(
            "it limits memory and swap together: set `mem_limit` too, to the same value or less",
            "limita la memoria y el swap juntos: pon también `mem_limit`, con el mismo valor o menos"),
    RESTART_POLICY_REPLACES(
            "`deploy.restart_policy` replaces it: set `condition` there",
            "`deploy.restart_policy` lo sustituye: pon `condition` allí"),
    NEVER_COMPLETES(
            "another service waits for its completion, but a service that always restarts never completes: use on-failure",
            "otro servicio espera a que termine, pero un servicio que siempre se reinicia nunca termina: usa on-failure"),
    NOT_A_SWARM_TEMPLATE(
            "it is not a template that a swarm can fill in, so the container gets its braces",
            "no es una plantilla que un swarm pueda rellenar, así que el contenedor recibe sus llaves"),
    EMPTY_COMMAND(
            "an empty command runs the image's command: to prevent this, set `entrypoint` too",
            "un comando vacío ejecuta el comando de la imagen: para evitarlo, pon también `entrypoint`"),
    HOST_WITHOUT_ADDRESS(
            "\"{+}\" has no address: write it like db=10.0.0.1",
            "\"$1\" no tiene dirección: escríbelo como db=10.0.0.1"),

    // Builds
    CANNOT_BUILD_WITH_KEY(
            "a stack cannot build with it: set `image`, and run `docker compose build` on a manager first",
            "un stack no puede construir con esto: pon `image`, y ejecuta antes `docker compose build` en un manager"),
    RUNS_WITHOUT_BUILDING(
            "the stack runs {} and does not build it, because {*}", "el stack ejecuta $1 y no la construye, porque $2"),
    PULL_POLICY_IS_NOT_BUILD("its `pull_policy` is {}, and not `build`", "su `pull_policy` es $1, y no `build`"),
    NAME_HAS_DIGEST("its name has a digest", "su nombre tiene un digest"),
    DOCKERFILE_ELSEWHERE("its Dockerfile is not on this host", "su Dockerfile no está en este host"),
    BUILD_NEEDS_MORE(
            "its build needs more than its files: build it first, or set `pull_policy: build`",
            "su construcción necesita más que sus archivos: constrúyela antes, o pon `pull_policy: build`"),
    CONTEXT_MISSING("{+} does not exist: correct the path", "$1 no existe: corrige la ruta"),
    UNKNOWN_CONTEXT_FORM(
            "a stack takes a directory, `service:NAME` or `docker-image://NAME`",
            "un stack acepta un directorio, `service:NAME` o `docker-image://NAME`"),
    BUILD_SECRET_WITHOUT_CONTENT(
            "a build needs the content of \"{+}\": give it `file` or `environment` in the top-level `secrets`",
            "una construcción necesita el contenido de \"$1\": dale `file` o `environment` en `secrets` en el nivel superior"),
    BUILD_SECRETS_TOO_LARGE("together they may have {}", "juntos pueden ocupar $1"),
    NO_EFFECT_ON_BUILD("it has no effect on the build of a stack", "no tiene efecto en la construcción de un stack"),
    ONE_PLATFORM_ONLY(
            "a stack builds for one platform: name only that of the nodes",
            "un stack construye para una sola plataforma: nombra solo la de los nodos"),
    NEEDS_LOCAL_CONTEXT("it needs a `context` on this host", "necesita un `context` en este host"),

    // Networks and ports
    LINK_IGNORED(
            "the stack has no service \"{+}\", so the link is ignored",
            "el stack no tiene el servicio \"$1\", así que el enlace se ignora"),
    ALIAS_TAKEN(
            "service {} already has the name \"{+}\", and keeps it",
            "el servicio $1 ya tiene el nombre \"$2\", y lo conserva"),
    NETWORK_NAME_TAKEN(
            "another network would have the same name in the swarm: rename one",
            "otra red tendría el mismo nombre en el swarm: cambia el nombre de una"),
    OVERLAY_FOR_BRIDGE(
            "the stack uses an overlay instead, because a bridge connects containers of one host only",
            "el stack usa una overlay en su lugar, porque un bridge solo conecta contenedores de un mismo host"),
    ONLY_OVERLAYS(
            "a stack can only create overlays: create the {} network with `docker network create --scope swarm`, and set `external: true`",
            "un stack solo puede crear redes overlay: crea la red $1 con `docker network create --scope swarm`, y pon `external: true`"),
    ALWAYS_A_NETWORK(
            "services always have a network: use a network with `internal: true`",
            "los servicios siempre tienen una red: usa una red con `internal: true`"),
    NETWORK_OF_CONTAINER(
            "services cannot share the network of another container: connect both to the same network, and use their names",
            "los servicios no pueden compartir la red de otro contenedor: conecta ambos a la misma red, y usa sus nombres"),
    DNSRR_WITH_INGRESS(
            "dnsrr does not work with ports that are published on all nodes: set `mode: host` for the ports, or remove dnsrr",
            "dnsrr no funciona con puertos publicados en todos los nodos: pon `mode: host` en los puertos, o quita dnsrr"),
    PORT_PUBLISHED_TWICE("service {} already publishes port {}/{}", "el servicio $1 ya publica el puerto $2/$3"),
    RANGE_AND_PUBLISHED_DIFFER(
            "the range has {} ports, but {} are published", "el rango tiene $1 puertos, pero se publican $2"),
    UDP_ON_IPV6_LOOPBACK(
            "UDP ports cannot be published on ::1: use 127.0.0.1",
            "los puertos UDP no se pueden publicar en ::1: usa 127.0.0.1"),
    UNSUPPORTED_ROUTE_ENTRY(
            "\"{+}\" is not supported: write NAME:PORT/https for a route, or use `ports`",
            "\"$1\" no se admite: escribe NOMBRE:PUERTO/https para una ruta, o usa `ports`"),
    ROUTE_OF_OTHER_SERVICE("service {} already has the route {}", "el servicio $1 ya tiene la ruta $2"),

    // The rules of the manager
    NO_HOST_ADDRESS(
            "\"{+}\" is no address for a host: write one such as 192.0.2.10 or 2001:db8::10, without a prefix length",
            "\"$1\" no es una dirección para un host: escribe una como 192.0.2.10 o 2001:db8::10, sin longitud de prefijo"),
    TOO_MANY_PUBLISHED_PORTS(
            "{} published ports are more than the limit of {} for a service: publish a smaller range, or use the network `host`, where no port needs publishing",
            "$1 puertos publicados superan el límite de $2 por servicio: publica un rango menor, o usa la red `host`, donde no hace falta publicar ningún puerto"),
    MOVE_LARGE_VALUES(
            "{*}: move large variables, labels or commands into a config or secret",
            "$1: pasa las variables, etiquetas o comandos grandes a una configuración o un secreto"),
    SPEC_OVER_LIMIT(
            "its spec takes {}, more than the limit of {}", "su especificación ocupa $1, más que el límite de $2"),
    HOST_RIGHTS_NEED_PERMISSION(
            "this swarm does not allow services to use {,}: to allow it, type: panal swarm update --allow {}",
            "este swarm no permite que los servicios usen $1: para permitirlo, escribe: panal swarm update --allow $2"),
    TASK_FILES_LIMIT(
            "the secrets and configs of a task may have {} MiB in base 64",
            "los secretos y las configuraciones de una tarea pueden ocupar $1 MiB en base 64"),
    TASK_TEMPLATES_LIMIT(
            "the templates of a task become more than {} MiB in base 64: insert less",
            "las plantillas de una tarea se convierten en más de $1 MiB en base 64: inserta menos"),
    TEMPLATES_OF_EACH_TASK(
            "its templates become more than {} bytes for each task",
            "sus plantillas se convierten en más de $1 bytes por tarea"),

    // The options of networks
    OPTION_NOT_SUPPORTED("option {} is not supported: {*}", "la opción $1 no se admite: $2"),
    OPTION_IGNORED("{} is ignored: {*} has no such option", "$1 se ignora: $2 no tiene esa opción"),
    BRIDGE_DRIVER("the bridge driver", "el driver bridge"),
    OVERLAY_DRIVER("the overlay driver", "el driver overlay"),
    MACVLAN_DRIVER("the macvlan driver", "el driver macvlan"),
    IPVLAN_DRIVER("the ipvlan driver", "el driver ipvlan"),
    LOCAL_IPAM("IPAM of a local network", "el IPAM de una red local"),
    SWARM_IPAM("IPAM of a swarm network", "el IPAM de una red del swarm"),
    CONTAINER_ENDPOINT("a container's endpoint", "el endpoint de un contenedor"),
    SERVICE_ATTACHMENT("a service's attachment", "la conexión de un servicio"),
    ADDRESSES_IN_TURN(
            "the swarm always assigns addresses in turn; leave it out",
            "el swarm siempre asigna las direcciones por turno; omítela"),
    INTERFACES_NAMED_BY_PANAL(
            "Panal names the interfaces of tasks; leave it out",
            "Panal pone nombre a las interfaces de las tareas; omítela"),
    USE_SYSCTL_OF_SERVICE(
            "use the service's --sysctl with the interface's name",
            "usa el --sysctl del servicio con el nombre de la interfaz"),
    BRIDGE_IS_GATEWAY(
            "the bridge always has the gateway's address; for another router use a macvlan network",
            "el bridge siempre tiene la dirección de la puerta de enlace; para otro router usa una red macvlan"),
    DEFAULT_NETWORK_IS_BRIDGE(
            "the default network is always the network bridge; leave it out",
            "la red por defecto siempre es la red bridge; omítela"),
    USE_GATEWAY_MODE(
            "use the gateway mode routed or nat-unprotected",
            "usa el modo de puerta de enlace routed o nat-unprotected"),
    USE_INTERFACE_OPTION(
            "name a container's interface with the driver option {}endpoint.ifname",
            "pon nombre a la interfaz de un contenedor con la opción de driver $1endpoint.ifname"),
    ADDRESSES_NOT_ANNOUNCED(
            "Panal does not announce a container's addresses; leave it out",
            "Panal no anuncia las direcciones de un contenedor; omítela");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    PlanText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
