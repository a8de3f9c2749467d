package io.panal.api.reason;

/// Why a stack refuses or ignores a key of a compose file. The rows of the table of keys name these kinds.
public enum KeyText implements ReasonKind {
    NO_ANNOTATIONS("services have no annotations: use `labels`", "los servicios no tienen anotaciones: usa `labels`"),
    NO_DISK_LIMITS(
            "services cannot limit disk access: remove it",
            "los servicios no pueden limitar el acceso al disco: quítalo"),
    PRIVATE_CGROUP_NAMESPACE(
            "tasks always have a private cgroup namespace: remove it",
            "las tareas siempre tienen un espacio de nombres de cgroup privado: quítalo"),
    ONE_PARENT_CGROUP(
            "each node has one parent cgroup for all tasks",
            "cada nodo tiene un solo cgroup padre para todas las tareas"),
    WINDOWS_ONLY("only Windows containers have it", "solo lo tienen los contenedores de Windows"),
    NO_REAL_TIME(
            "services have no real-time scheduling: set a limit with `cpus`",
            "los servicios no tienen planificación de tiempo real: pon un límite con `cpus`"),
    NO_CPU_WEIGHT(
            "services have no CPU weight: reserve cores with `deploy.resources.reservations.cpus`",
            "los servicios no tienen peso de CPU: reserva núcleos con `deploy.resources.reservations.cpus`"),
    NO_CPU_SET(
            "services cannot choose CPUs: set a limit with `cpus`",
            "los servicios no pueden elegir las CPU: pon un límite con `cpus`"),
    REMOVE_WINDOWS_KEY(
            "only Windows containers have it: remove it", "solo lo tienen los contenedores de Windows: quítalo"),
    NO_MAC_ADDRESS(
            "tasks get their addresses from the swarm: remove it",
            "las tareas reciben sus direcciones del swarm: quítalo"),
    USE_VOLUMES_KEY("use `volumes`", "usa `volumes`"),
    OOM_KILLER_STAYS(
            "services cannot disable the OOM killer: raise `deploy.resources.limits.memory`",
            "los servicios no pueden desactivar el OOM killer: sube `deploy.resources.limits.memory`"),
    DEFAULT_RUNTIME_ONLY(
            "services use the default runtime of each node: remove it, and use `gpus` for GPUs",
            "los servicios usan el runtime por defecto de cada nodo: quítalo, y usa `gpus` para las GPU"),
    NO_ROOT_SIZE_LIMIT(
            "services cannot limit the size of their root file system: use a volume",
            "los servicios no pueden limitar el tamaño de su sistema de archivos raíz: usa un volumen"),
    NO_UMASK(
            "services have no umask: set it in `command`, for example `sh -c \"umask 027 && exec program\"`",
            "los servicios no tienen umask: ponla en `command`, por ejemplo `sh -c \"umask 027 && exec program\"`"),
    MOUNT_API_SOCKET(
            "mount `/var/run/docker.sock` with `volumes`, and pass credentials as a secret",
            "monta `/var/run/docker.sock` con `volumes`, y pasa las credenciales como un secreto"),
    USER_NAMESPACE_OF_NODE(
            "containers use the user namespace of their node: remove it",
            "los contenedores usan el espacio de nombres de usuarios de su nodo: quítalo"),
    OWN_UTS_NAMESPACE(
            "containers have their own UTS namespace: to use the node's name, set `hostname: \"{{.Node.Hostname}}\"`",
            "los contenedores tienen su propio espacio de nombres UTS: para usar el nombre del nodo, pon `hostname: \"{{.Node.Hostname}}\"`"),
    NO_SELINUX_LABELS("nodes have no SELinux labels", "los nodos no tienen etiquetas de SELinux"),
    NO_IMAGE_MOUNTS(
            "services cannot mount images: copy the files into the service's image",
            "los servicios no pueden montar imágenes: copia los archivos en la imagen del servicio"),
    SHARE_A_VOLUME(
            "define a volume in the top-level `volumes`, and mount it in both services",
            "define un volumen en `volumes` en el nivel superior, y móntalo en ambos servicios"),
    SHARE_A_NETWORK(
            "connect both services to the same network, and set `aliases` there",
            "conecta ambos servicios a la misma red, y pon allí `aliases`"),
    ONE_DEFAULT_GATEWAY(
            "tasks use the same default gateway on all networks",
            "las tareas usan la misma puerta de enlace por defecto en todas las redes"),
    NO_ATTACHMENT_OPTIONS(
            "services have no driver options for a network: remove it",
            "los servicios no tienen opciones de driver para una red: quítalo"),
    NO_INTERFACE_NAMES(
            "services cannot name network interfaces: remove it",
            "los servicios no pueden dar nombre a las interfaces de red: quítalo"),
    NO_FIXED_ADDRESSES(
            "tasks get their addresses from the swarm: remove it, and use the service's name",
            "las tareas reciben sus direcciones del swarm: quítalo, y usa el nombre del servicio"),
    WATCH_ONLY("only `docker compose watch` uses it", "solo lo usa `docker compose watch`"),
    RUN_MODEL_AS_SERVICE(
            "a swarm does not run models: run the model as a service, and set its address in `environment`",
            "un swarm no ejecuta modelos: ejecuta el modelo como un servicio, y pon su dirección en `environment`"),
    STEP_USES_SERVICE_VALUE(
            "the step uses the service's value: remove it", "el paso usa el valor del servicio: quítalo"),
    NO_PROVIDERS(
            "a swarm has no providers: run the service as a container, or set its address in `environment`",
            "un swarm no tiene proveedores: ejecuta el servicio como un contenedor, o pon su dirección en `environment`"),
    PULL_POLICY_DECIDES_BUILD(
            "it decides only whether `build` counts. Each deployment asks the registry for the image's digest, and nodes pull missing images",
            "solo decide si cuenta `build`. Cada despliegue pide al registro el digest de la imagen, y los nodos descargan las imágenes que faltan"),
    DIGEST_AT_EACH_DEPLOYMENT(
            "each deployment asks the registry for the image's digest",
            "cada despliegue pide al registro el digest de la imagen"),
    NO_MODELS("a swarm does not run models", "un swarm no ejecuta modelos"),
    JOBS_DO_NOT_OVERLAP(
            "a job does not start again while it is running: remove it",
            "un trabajo no vuelve a arrancar mientras se ejecuta: quítalo"),
    OVERLAYS_HAVE_IPV4("overlays always have IPv4: remove it", "las redes overlay siempre tienen IPv4: quítalo"),
    NO_SECRET_PLUGINS(
            "Panal has no plugins for secrets: use `file` or `environment`",
            "Panal no tiene plugins para secretos: usa `file` o `environment`");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    KeyText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
