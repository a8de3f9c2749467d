package io.panal.api.reason;

/// The conditions that a node reports about its daemon, its runtime and its network.
public enum RuntimeText implements ReasonKind {
    // The runtime
    FENCED_TASKS_STOPPED(
            "its fenced tasks are stopped, because it has had no leader with a quorum for {} s",
            "sus tareas protegidas (fence) están detenidas, porque lleva $1 s sin un líder con quórum"),
    LEADER_RESTARTS_THEM("a leader with a quorum starts them again", "un líder con quórum las arranca de nuevo"),
    CONTAINERD_SILENT(
            "containerd does not respond, so no container starts or stops",
            "containerd no responde, así que ningún contenedor arranca ni se detiene"),
    RESTART_AND_REPORT("restart the daemon, and report its log", "reinicia el daemon y envía su log en un informe"),
    CONTAINER_UNMANAGED(
            "after an internal error, the daemon no longer manages container {}",
            "tras un error interno, el daemon ya no gestiona el contenedor $1"),
    SHIM_HUNG(
            "the shim of container {} hung after the container had ended",
            "el shim del contenedor $1 se colgó después de que el contenedor terminara"),
    SHIM_SILENT(
            "the shim of container {} does not respond, so its state and health are unknown",
            "el shim del contenedor $1 no responde, así que se desconocen su estado y su salud"),
    LOG_POSITION_LOST(
            "the position in the log cannot be stored: {\"}", "no se puede guardar la posición en el log: $1"),
    LOG_UNREADABLE("the log cannot be read: {\"}", "no se puede leer el log: $1"),
    LOG_DELETED("the log was deleted before they were sent", "el log se borró antes de enviarlas"),
    LINES_SKIPPED(
            "lines of {} were skipped, and have not reached the log receiver ({+}): {*}",
            "se saltaron líneas de $1, que no han llegado al receptor de logs ($2): $3"),
    RECEIVER_STUCK(
            "the log receiver ({+}) takes no lines of {}: {*}", "el receptor de logs ($1) no acepta líneas de $2: $3"),
    RECEIVER_STUCK_FOR_MANY(
            "the log receiver ({+}) takes no lines of {} and others: {*}",
            "el receptor de logs ($1) no acepta líneas de $2 ni de otros: $3"),
    NO_RESPONSE("it does not respond", "no responde"),
    UNCONFINED("AppArmor does not confine container {}", "AppArmor no confina el contenedor $1"),
    MANY_UNCONFINED(
            "AppArmor does not confine container {} and {} more", "AppArmor no confina el contenedor $1 ni otros $2"),
    PARSER_FAILED(
            "containers run unconfined, because apparmor_parser failed: {\"}",
            "los contenedores se ejecutan sin confinar, porque apparmor_parser falló: $1"),
    PARSER_MISSING(
            "containers run unconfined, because apparmor_parser did not start: {\"}",
            "los contenedores se ejecutan sin confinar, porque apparmor_parser no arrancó: $1"),
    SUBSTITUTE_IMAGE(
            "its image {} is not the official one: an earlier Panal made it from Debian's packages when Docker Hub failed",
            "su imagen $1 no es la oficial: un Panal anterior la hizo con paquetes de Debian cuando falló Docker Hub"),
    TASK_PAUSED("task {} is paused", "la tarea $1 está en pausa"),

    // The clock and certificates
    CLOCK_AHEAD("its clock is {*} ahead of the leader's", "su reloj va $1 por delante del reloj del líder"),
    CLOCK_BEHIND("its clock is {*} behind the leader's", "su reloj va $1 por detrás del reloj del líder"),
    NODE_CERTIFICATE_EXPIRES(
            "its certificate expires at {}, and was not renewed", "su certificado caduca el $1, y no se ha renovado"),
    DASHBOARD_KEY_EXPOSED(
            "workers hold the key of the route {}, whose certificate is also valid for {}, so a worker could pose as the dashboard",
            "los workers tienen la clave de la ruta $1, cuyo certificado vale también para $2, así que un worker podría hacerse pasar por el panel"),
    RENAME_DASHBOARD(
            "serve the dashboard at a name that this certificate does not cover, such as admin.{}",
            "sirve el panel en un nombre que este certificado no cubra, como admin.$1"),

    // The network
    CONNTRACK_FULL(
            "the kernel tracks {} of at most {} connections, and drops new ones beyond that",
            "el kernel sigue $1 conexiones de un máximo de $2, y descarta las nuevas que lo superen"),
    BEHIND_NAT(
            "it is behind NAT, and cut off from the overlay networks: its packets come from {}, but it has joined with the address {}",
            "está tras un NAT y aislado de las redes overlay: sus paquetes vienen de $1, pero se unió con la dirección $2"),
    ALL_PACKETS_LOST(
            "packets of overlay networks are lost between it and all nodes that it tries: {+}",
            "se pierden paquetes de las redes overlay entre él y todos los nodos que prueba: $1"),
    NAMES_UNRESOLVED("tasks cannot resolve outside names: {*}", "las tareas no pueden resolver nombres externos: $1"),
    NO_DNS_SERVER("the host has no DNS server", "el host no tiene servidor DNS"),
    DNS_SILENT("no response comes from the DNS server {+}", "no llega respuesta del servidor DNS $1"),
    DNS_FAILS("only failures come from the DNS server {+}", "del servidor DNS $1 solo llegan errores"),

    // The daemon
    TURN_SLOW(
            "a turn of the leader takes more than {} s, and no task is started or replaced until it ends or another manager leads",
            "un turno del líder tarda más de $1 s, y ninguna tarea arranca ni se sustituye hasta que termine o lidere otro manager"),
    SPEED_UP_LEADER(
            "undo the last large change, or give the managers more CPUs and memory; that manager's log says where it works. `systemctl restart panal` there ends the turn",
            "deshaz el último cambio grande, o da a los managers más CPU y memoria; el log de ese manager dice en qué trabaja. `systemctl restart panal` allí termina el turno"),
    COMMIT_SLOW(
            "a change takes more than {} s to reach the disks of most managers",
            "un cambio tarda más de $1 s en llegar a los discos de la mayoría de los managers"),
    CHECK_MANAGER_DISKS(
            "check the managers' disks and the network between them",
            "revisa los discos de los managers y la red entre ellos"),
    DAEMON_SLOW("in its daemon, {*} takes more than {} s ({+})", "en su daemon, $1 tarda más de $2 s ($3)"),
    LEADER_SILENT(
            "the leader {} does not respond, so nothing is known of the swarm",
            "el líder $1 no responde, así que no se sabe nada del swarm"),
    RUN_DOCTOR_THERE("run `panal doctor` there", "ejecuta allí `panal doctor`"),
    NO_VOTE("this manager has no vote: {*}", "este manager no tiene voto: $1"),
    REPAIR_THAT_DISK(
            "free or repair that disk; the manager then goes on by itself",
            "libera o repara ese disco; después el manager sigue por sí solo"),
    NOT_ADMITTED(
            "it is joining a swarm, and no manager has admitted it yet",
            "se está uniendo a un swarm, y ningún manager lo ha admitido aún"),
    SEE_MEMBERSHIP(
            "see \"Membership\" in the manual, or for a damaged file \"Repair a damaged node\" in the manual",
            "mira \"Membership\" en el manual o, si hay un archivo dañado, \"Repair a damaged node\" en el manual"),
    TRANSFER_PORT_TAKEN(
            "other nodes cannot fetch images and volumes from this node, because port {}/tcp was in use when it started; now {*} has it: free it or set swarm-transfer-port in Panal's daemon.json, then restart Panal",
            "otros nodos no pueden obtener imágenes ni volúmenes de este nodo, porque el puerto $1/tcp estaba ocupado cuando arrancó; ahora lo tiene $2: libéralo o pon swarm-transfer-port en el daemon.json de Panal, y reinicia Panal"),
    AUDIT_LOG_UNWRITABLE(
            "the audit log {} cannot be written: {\"}", "no se puede escribir el registro de auditoría $1: $2"),
    USERS_PORT_FAILS("users cannot reach this manager: {*}", "los usuarios no pueden llegar a este manager: $1"),
    PROXY_TOO_BUSY(
            "HAProxy is too busy to respond to the daemon: `panal route logs` shows its clients",
            "HAProxy está demasiado ocupado para responder al daemon: `panal route logs` muestra sus clientes"),
    PROXY_REFUSES_CERTIFICATE(
            "HAProxy cannot load the certificate of {+}: the daemon's log says why",
            "HAProxy no puede cargar el certificado de $1: el log del daemon dice por qué"),
    DASHBOARD_NOT_SERVED("this node does not serve the dashboard: {*}", "este nodo no sirve el panel: $1"),
    DASHBOARD_KEEPS_FAILING(
            "the dashboard's process keeps failing: {\"}", "el proceso del panel falla una y otra vez: $1"),
    DASHBOARD_CANNOT_START("the dashboard's process cannot start: {\"}", "el proceso del panel no puede arrancar: $1");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    RuntimeText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
