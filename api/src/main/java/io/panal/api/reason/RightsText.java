package io.panal.api.reason;

/// What a deployer may not use, and the refusals that add advice to it.
public enum RightsText implements ReasonKind {
    // Names and labels
    RESERVED_LABEL("the unknown or reserved label {}", "la etiqueta desconocida o reservada $1"),
    OBJECT_WITHOUT_LABEL("an object without the label {}", "un objeto sin la etiqueta $1"),
    ADD_STACK_LABEL(
            "{*}. Add `--label {}=STACK`, as `stack deploy` does",
            "$1. Añade `--label $2=STACK`, como hace `stack deploy`"),
    THE_NAME("the Name {}", "el nombre $1"),
    NAMES_BEGIN_WITH_STACK(
            "{*}. Names in this stack begin with {}_, and not with the name of another stack",
            "$1. Los nombres de este stack empiezan por $2_, y no por el nombre de otro stack"),
    OTHER_LABEL_VALUE("another value in the label {}", "otro valor en la etiqueta $1"),
    NAME_OF_AUTH_SERVICE(
            "the name {}, by which an administrator's service calls its auth service",
            "el nombre $1, con el que un servicio de un administrador llama a su servicio de autenticación"),
    NAME_IN_FOREIGN_LABEL(
            "the Name {}, which a label of somebody else would then mean",
            "el nombre $1, al que pasaría a referirse una etiqueta de otra persona"),
    NAME_OF_REPOSITORY(
            "the Name {}, which stands for a repository of backups",
            "el nombre $1, que designa un repositorio de copias de seguridad"),
    NAME_CALLED_BY_OTHERS(
            "the Name {}, by which somebody else's service calls its auth service or dependency",
            "el nombre $1, con el que un servicio de otra persona llama a su servicio de autenticación o a una dependencia"),
    CHOOSE_ANOTHER_NAME(
            "{*}. Choose another name, or ask an administrator to create this service once",
            "$1. Elige otro nombre, o pide a un administrador que cree este servicio una vez"),
    LABEL_WITH_FIELD("{} with {}", "$1 con $2"),
    ANOTHER_LABEL_VALUE("another {}", "otro $1"),
    IN_CONTAINER_LABELS("{*} in ContainerSpec.Labels", "$1 en ContainerSpec.Labels"),

    // Limits
    SPEC_TOO_LARGE("a spec of more than {} KiB", "una especificación de más de $1 KiB"),
    SPEC_WITH_TOO_MANY_VALUES(
            "a spec of more than {} list entries and labels",
            "una especificación de más de $1 entradas de lista y etiquetas"),
    TOO_MANY_STACK_VOLUMES("more than {} volumes in a stack", "más de $1 volúmenes en un stack"),
    TOO_MANY_STACK_ROUTES("more than {} routes in a stack", "más de $1 rutas en un stack"),
    TOO_MANY_STACK_NETWORKS("more than {} networks in a stack", "más de $1 redes en un stack"),
    TOO_MANY_STACK_FILES(
            "more than {} secrets and configs, or {} MiB of them, in a stack",
            "más de $1 secretos y configuraciones, o de $2 MiB de ellos, en un stack"),
    TOO_MANY_STACK_RECEIVERS(
            "more than {} receivers of alerts in a stack", "más de $1 receptores de alertas en un stack"),
    SERVICE_WITHOUT_LIMIT(
            "a service without a limit, because of the quota {+}", "un servicio sin límite, debido a la cuota $1"),
    SET_RESOURCE_LIMIT(
            "{*}. Set deploy.resources.limits.{}, or --limit-{}", "$1. Pon deploy.resources.limits.$2, o --limit-$3"),
    REPLICAS_OVER_QUOTA("{} Replicas in stack {}, whose limit is {}", "$1 réplicas en el stack $2, cuyo límite es $3"),
    CPUS_OVER_QUOTA("{} CPUs in stack {}, whose limit is {}", "$1 CPU en el stack $2, cuyo límite es $3"),
    MEMORY_OVER_QUOTA("{} of memory in stack {}, whose limit is {}", "$1 de memoria en el stack $2, cuyo límite es $3"),
    TOO_MANY_STACKS_BY_PATTERN(
            "user {} has {} stacks by a pattern, and gets no more: remove one with its volumes",
            "el usuario $1 tiene $2 stacks por un patrón, y no recibe más: quita uno con sus volúmenes"),
    VALUES_OVER_QUOTA(
            "{} list entries, labels and placeholders in stack {}, whose limit is {}",
            "$1 entradas de lista, etiquetas y marcadores en el stack $2, cuyo límite es $3"),
    ENVIRONMENT_TEMPLATES_TOO_COSTLY(
            "templates in ContainerSpec.Env that need so much work",
            "plantillas en ContainerSpec.Env que necesitan tanto trabajo"),
    NAME_TEMPLATE_TOO_COMPLEX(
            "a template with `range`, `template` or more than {} characters in a host name or a volume's label",
            "una plantilla con `range`, `template` o más de $1 caracteres en un nombre de host o en la etiqueta de un volumen"),
    TASK_FILES_TOO_LARGE(
            "more than {} MiB of secrets and configs for all tasks together",
            "más de $1 MiB de secretos y configuraciones para todas las tareas juntas"),
    TEMPLATES_TOO_LARGE(
            "templates that become more than {} MiB for all tasks together",
            "plantillas que se convierten en más de $1 MiB para todas las tareas juntas"),

    // Volumes and files
    VOLUME_MOUNTED_OUTSIDE(
            "volume {} while a service outside this user's stacks mounts it",
            "el volumen $1 mientras lo monte un servicio ajeno a los stacks de este usuario"),
    VOLUME_FROM_BEFORE(
            "volume {} in ContainerSpec.Mounts, which a node has from before",
            "el volumen $1 en ContainerSpec.Mounts, que un nodo ya tenía de antes"),
    VOLUME_EXISTS_ALREADY(
            "volume {}, which exists or is mounted already", "el volumen $1, que ya existe o ya está montado"),
    TARGET_OF_MOUNT("a mount's or file's Target {+}", "el destino $1 de un montaje o de un archivo"),
    CONFIG_OF_OTHER_STACK(
            "another stack's config in ContainerSpec.Configs ({})",
            "una configuración de otro stack en ContainerSpec.Configs ($1)"),
    MOUNT_WITH_TEMPLATE(
            "a template, or no Type, in ContainerSpec.Mounts",
            "una plantilla, o un montaje sin Type, en ContainerSpec.Mounts"),
    VOLUME_OF_OTHER_STACK(
            "volume {} in ContainerSpec.Mounts, which another stack owns or mounts too",
            "el volumen $1 en ContainerSpec.Mounts, que pertenece a otro stack o que otro también monta"),
    VOLUME_IN_MOUNTS("volume {} in ContainerSpec.Mounts", "el volumen $1 en ContainerSpec.Mounts"),
    OWN_VOLUMES_ARE_NAMED(
            "{1*}. A stack's own volume is named {2}_..., is mounted with the label {3}={2}, and by no other stack",
            "$1. Un volumen propio de un stack se llama $2_..., se monta con la etiqueta $3=$2, y no lo monta ningún otro stack"),
    STACK_SECRET_AS("a stack's secret as {*}", "un secreto de un stack como $1"),
    THE_TEMPLATE("the template {}", "la plantilla $1"),
    PRUNED_SECRET(
            "the administrator's pruned secret {}, which release {} needs",
            "el secreto $1 de un administrador, ya eliminado, que necesita la versión $2"),
    TASK_OF_ADMINISTRATOR("an administrator's task", "una tarea de un administrador"),
    VOLUME_REACHES_FURTHER(
            "volume {} for this, because that also reaches {*}", "el volumen $1 para esto, porque también alcanza $2"),
    FOREIGN_SNAPSHOTS(
            "the snapshots of a volume outside this user's stacks",
            "las instantáneas de un volumen ajeno a los stacks de este usuario"),
    CHECK_STARTS_FOREIGN_SERVICE("a check that also starts {*}", "una comprobación que también arranca $1"),
    VOLUMES_MOVE_WITH_FOREIGN(
            "new mounts, labels, replicas or placement for service {}, whose volumes move together with {*}",
            "montajes, etiquetas, réplicas o ubicación nuevos para el servicio $1, cuyos volúmenes se mueven junto con $2"),
    FOREIGN_VOLUME("a volume outside this user's stacks", "un volumen ajeno a los stacks de este usuario"),
    UNCHANGEABLE_SERVICE(
            "service {}, which this user may not change", "el servicio $1, que este usuario no puede cambiar"),
    FOREIGN_SERVICE("a service outside this user's stacks", "un servicio ajeno a los stacks de este usuario"),
    VOLUME_FITS_TEMPLATE(
            "volume {}, whose name fits a template of {*}",
            "el volumen $1, cuyo nombre encaja en una plantilla que tiene $2"),
    VOLUME_NAMED_LIKE_COPY(
            "volume {}, which is named like the copy that a move or restore leaves",
            "el volumen $1, que se llama como la copia que deja un traslado o una restauración"),

    // Networks and routes
    DRIVER_OTHER_THAN_OVERLAY("another Driver than overlay", "un driver distinto de overlay"),
    NETWORK_OPTION("Options {}", "la opción $1"),
    ALIAS_IN_SHARED_NETWORK("{} among the Aliases in a shared network", "$1 entre los alias de una red compartida"),
    PORT_WITHOUT_NUMBER("EndpointSpec.Ports without a PublishedPort", "EndpointSpec.Ports sin un PublishedPort"),
    UNUSABLE_TRAEFIK_RULE(
            "a rule in Traefik's labels from which Panal takes no route",
            "una regla en las etiquetas de Traefik de la que Panal no saca ninguna ruta"),
    TRAEFIK_MIDDLEWARE("the middleware {} in Traefik's labels", "el middleware $1 en las etiquetas de Traefik"),
    OWN_MIDDLEWARES_ARE_NAMED("{*}. A stack's own are named {}-...", "$1. Los propios de un stack se llaman $2-..."),
    GUARDING_MIDDLEWARE(
            "the middleware {}, which guards an administrator's service",
            "el middleware $1, que protege un servicio de un administrador"),
    THE_HOST_NAME("the host name {}", "el nombre de host $1"),
    TRAEFIK_RULE_WITHOUT_HOST(
            "a rule without Host in Traefik's labels", "una regla sin Host en las etiquetas de Traefik"),
    TRAEFIK_LABELS("Traefik's labels", "las etiquetas de Traefik"),
    SERVICE_OF_OTHER_STACK(
            "another stack's service {} in the label {}", "el servicio $1 de otro stack en la etiqueta $2"),
    NETWORK_WAS_REPLACED(
            "network {} was replaced by one of stack {}: check it, and deploy the release's file instead",
            "la red $1 fue sustituida por una del stack $2: compruébala, y despliega en su lugar el archivo de la versión"),

    // Alerts
    RECEIVER_OF_ADMINISTRATOR("an administrator's receiver of alerts", "un receptor de alertas de un administrador"),
    RECEIVER_NEEDS_RELEASE(
            "a deployer's receiver needs Panal {} on all nodes: upgrade them first",
            "un receptor de quien despliega necesita Panal $1 en todos los nodos: actualízalos primero"),
    SECRET_AS_RECEIVER(
            "an administrator's secret as a receiver of alerts",
            "un secreto de un administrador como receptor de alertas"),
    RECEIVER_FOR_OTHER_STACKS(
            "a receiver of alerts for anything but its own stack {}",
            "un receptor de alertas para algo que no sea su propio stack $1"),
    RECEIVER_OF_OTHER_KIND(
            "a receiver of alerts other than the HTTPS URL of Slack, Teams, Discord, Google Chat, Telegram or ntfy.sh",
            "un receptor de alertas que no sea la URL HTTPS de Slack, Teams, Discord, Google Chat, Telegram o ntfy.sh"),
    THE_FORMAT("the format {}", "el formato $1"),

    // Services and images
    TASK_OF_REMOVED_SERVICE("a task of a removed service", "una tarea de un servicio eliminado"),
    OVERLAPPING_SCHEDULE("a schedule whose runs overlap", "un horario cuyas ejecuciones se solapan"),
    PROMOTION_NEEDS_RELEASE(
            "a promoted image needs Panal {} on all nodes: upgrade them first",
            "una imagen promovida necesita Panal $1 en todos los nodos: actualízalos primero"),
    IMAGE_OF_OTHER_STACK(
            "the image {} was built for another stack, and cannot run in a service that a deployer has written: build it in stack {}, bring it with `panal stack promote`, take it from a registry, or leave service {} to administrators",
            "la imagen $1 se construyó para otro stack, y no puede ejecutarse en un servicio que ha escrito quien despliega: constrúyela en el stack $2, tráela con `panal stack promote`, tómala de un registro, o deja el servicio $3 a los administradores"),
    DEPLOYERS_CONTROL_OBJECT(
            "service {} uses {*}, which belongs to stack {}: the deployers of that stack control it. An administrator accepts this with the service's label {}=true",
            "el servicio $1 usa $2, que pertenece al stack $3: lo controlan quienes despliegan ese stack. Un administrador lo acepta con la etiqueta $4=true del servicio"),
    DEPLOYERS_CONTROL_VOLUME(
            "service {} uses {*}, which belongs to stack {}: the deployers of that stack control it, and can no longer change their services that mount it. An administrator accepts this with the service's label {}=true",
            "el servicio $1 usa $2, que pertenece al stack $3: lo controlan quienes despliegan ese stack, que ya no pueden cambiar sus servicios que lo montan. Un administrador lo acepta con la etiqueta $4=true del servicio"),
    PRIVILEGED_BESIDE_DEPLOYERS(
            "service {} is privileged ({+}), and {+} may deploy its stack. A deployer can read its logs, its environment and the stack's secrets, reach it on the stack's networks, and replace the services that it relies on; that can lead to root on its node. Move it to a stack without deployers, or accept this with the service's label {}=true",
            "el servicio $1 tiene privilegios ($2), y su stack lo puede desplegar: $3. Quien despliega puede leer sus registros, su entorno y los secretos del stack, alcanzarlo por las redes del stack, y sustituir los servicios de los que depende; eso puede llevar a root en su nodo. Pásalo a un stack en el que solo desplieguen administradores, o acéptalo con la etiqueta $4=true del servicio"),

    // Requests
    ACTION_NEEDS_ADMINISTRATOR(
            "user {} may not do {+}: only an administrator may",
            "el usuario $1 no puede hacer $2: solo puede un administrador"),
    USE_VOLUME_COMMAND("Use `panal volume` for a stack's volumes", "Usa `panal volume` para los volúmenes de un stack"),
    MAY_ONLY_VIEW(
            "user {1} may only view: an administrator can grant more with `panal user update {1} --deploy STACK`",
            "el usuario $1 solo puede mirar: un administrador puede concederle más con `panal user update $1 --deploy STACK`"),
    LINK_NEEDS_ADMINISTRATOR(
            "user {} may not make this link: only an administrator may, or the link's user with a key",
            "el usuario $1 no puede crear este enlace: solo puede un administrador, o el usuario del enlace con una clave"),
    LINK_REVOKED_AT_ONCE(
            "the link was revoked or replaced at once: try again",
            "el enlace se revocó o se sustituyó de inmediato: inténtalo de nuevo"),
    LINK_VALIDITY(
            "a link is valid for at least a second and at most a day",
            "un enlace vale al menos un segundo y como mucho un día"),
    KEY_FILE_STILL_WORKS(
            "the key file of user {1} still works, and all else is revoked: `panal user update {1} --new-key` replaces it",
            "el archivo de clave del usuario $1 sigue funcionando, y todo lo demás está revocado: `panal user update $1 --new-key` lo sustituye"),
    ACCESS_LOG_NEEDS_ADMINISTRATOR(
            "the access log has the requests of all stacks: only an administrator may read it",
            "el registro de accesos tiene las peticiones de todos los stacks: solo puede leerlo un administrador"),
    DRIVER_OPTIONS_NEED_ADMINISTRATOR(
            "volume {} has driver options: only an administrator may enter its tasks",
            "el volumen $1 tiene opciones de driver: solo un administrador puede entrar en sus tareas"),
    RESTORE_SOURCE_NEEDS_ADMINISTRATOR(
            "only an administrator may name a repository or a node: leave out --from and --node",
            "solo un administrador puede nombrar un repositorio o un nodo: omite --from y --node");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    RightsText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
