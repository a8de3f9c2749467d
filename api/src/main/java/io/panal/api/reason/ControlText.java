package io.panal.api.reason;

/// The leader's refusals and warnings about a change, and its advice about data that would stay behind.
public enum ControlText implements ReasonKind {
    // Data that would stay behind
    MOUNT_NOTHING_THERE(
            "mount nothing at {}, or move the files first", "no montes nada en $1, o mueve antes los archivos"),
    KEEP_SERVICE_NAME("keep the service under its name", "conserva el nombre del servicio"),
    LEAVE_MOUNTS_OR_COPY(
            "leave the mounts at {1} as they are, or copy the files out with `docker cp {2}.1:{1} .` and into the new mount afterwards",
            "deja los montajes de $1 como están, o saca los archivos con `docker cp $2.1:$1 .` y cópialos después al montaje nuevo"),
    WRITE_CONSTRAINTS(
            "write `constraints: [{+}]` under the service's `deploy.placement`",
            "escribe `constraints: [$1]` bajo `deploy.placement` del servicio"),
    KEEP_CONSTRAINT("keep that constraint", "conserva esa restricción"),
    KEEP_MOUNT("keep that mount at {}", "conserva ese montaje en $1"),
    DEPLOY_EARLIER_MOUNT(
            "deploy the earlier version with that mount at {}", "despliega la versión anterior con ese montaje en $1"),
    MOUNT_PREVIOUS_PATH(
            "mount `{}:{}`, or move the files to the new place first",
            "monta `$1:$2`, o mueve antes los archivos al lugar nuevo"),
    MOUNT_PREVIOUS_VOLUME(
            "mount `{1}:{2}`, with `{1}: {name: \"{3}\"}` in the top-level `volumes`",
            "monta `$1:$2`, con `$1: {name: \"$3\"}` en `volumes` en el nivel superior"),
    MOUNT_PREVIOUS_SHARE(
            "mount `{1}:{2}`, with `{1}: {name: \"{3}\"}` and its `driver_opts` in the top-level `volumes`",
            "monta `$1:$2`, con `$1: {name: \"$3\"}` y sus `driver_opts` en `volumes` en el nivel superior"),
    KEEP_SERVICE_OR_MOUNT("keep the service; or, in its successor, {*}", "conserva el servicio; o, en su sucesor, $1"),
    MOUNT_VOLUME_OF_STACK(
            "mount `{1+}`, with `{1+}: {name: \"{2+}\"}` in the top-level `volumes`",
            "monta `$1`, con `$1: {name: \"$2\"}` en `volumes` en el nivel superior"),

    // Updates and releases
    ROLLED_BACK_BY_SOMEBODY("somebody has rolled it back", "alguien la ha revertido"),
    REQUESTS_GOT_5XX("{} of {} requests got a status of 5xx", "$1 de $2 peticiones recibieron un estado 5xx"),
    ONLY_5XX_SO_FAR("requests have got only 5xx so far", "hasta ahora las peticiones solo han recibido 5xx"),
    FAILURE_OF_DEPENDENCY("the failure of service {}", "el fallo del servicio $1"),
    TASK_THAT_NO_NODE_TAKES("a task that no node takes: {*}", "una tarea que ningún nodo acepta: $1"),
    RELEASE_NOT_RESTORED(
            "stack {} cannot return to release {}, and nothing was changed: {*}",
            "el stack $1 no puede volver a la versión $2, y no se ha cambiado nada: $3"),
    HISTORY_LACKS_SERVICES(
            "the history lacks its services: deploy its file instead",
            "al historial le faltan sus servicios: despliega su archivo en su lugar"),
    SECRET_NOT_RESTORED(
            "secret {} stays, although the release had an earlier one: `panal stack rollback --with-secrets` restores that",
            "el secreto $1 se queda, aunque la versión tenía uno anterior: `panal stack rollback --with-secrets` lo restaura"),
    NEEDED_OBJECT_REMOVED(
            "{} {} was removed: deploy the release's file instead",
            "ya no existe $2 ($1): despliega en su lugar el archivo de la versión"),
    AWAITS_FENCE_OF_TASK(
            "waits for the fence to end the previous task on {~}",
            "espera a que la protección termine la tarea anterior en $1"),
    AWAITS_WRITER_OF_SHARE(
            "waits for {1~}, where the previous task may still write to its share; if {1~} is switched off, run `docker node rm {1~}`",
            "espera a $1, donde la tarea anterior aún puede escribir en su recurso compartido; si $1 está apagado, ejecuta `docker node rm $1`"),
    AWAITS_UNCONFIRMED_FENCE(
            "waits for {~}, which was lost before it confirmed the fence of the previous task",
            "espera a $1, que se perdió antes de confirmar la protección de la tarea anterior"),

    // Services
    SCHEDULE_NEEDS_JOB(
            "only jobs can have a schedule: set the mode to replicated-job or global-job",
            "solo los trabajos pueden tener un horario: pon el modo replicated-job o global-job"),
    ADDRESS_NOT_REPORTED(
            "no node has reported the address {}: ports on it work only on a node that has it",
            "ningún nodo ha informado de la dirección $1: los puertos en ella solo funcionan en un nodo que la tenga"),
    ROUTES_NEED_INGRESS(
            "routes need the ingress network, but no ingress network is present",
            "las rutas necesitan la red ingress, pero no hay ninguna"),
    HOST_NETWORK_HAS_NO_ROUTES(
            "a service on network host cannot have routes: its tasks have no address of their own",
            "un servicio en la red host no puede tener rutas: sus tareas no tienen dirección propia"),
    SERVICE_GETS_NO_ROUTE("the service gets no route: {*}", "el servicio no recibe ninguna ruta: $1"),
    GUARDS_SKIP_PORTS(
            "the guards of a route do not cover the service's published ports",
            "las protecciones de una ruta no cubren los puertos publicados del servicio"),
    ONLY_REPLICATED_SCALES(
            "a global service or a job cannot scale by load: remove the labels {}*, or make it replicated",
            "un servicio global o un trabajo no puede escalar según la carga: quita las etiquetas $1…, o hazlo replicated"),
    PORT_CANNOT_WAKE(
            "a published port cannot wake a service: remove the port, or set {} to 1",
            "un puerto publicado no puede despertar un servicio: quita el puerto, o pon $1 a 1"),
    COUNT_FOLLOWS_LOAD(
            "service {} scales by load, so its count is {} and not {}: the labels {} and {} set its limits",
            "el servicio $1 escala según la carga, así que su número es $2 y no $3: las etiquetas $4 y $5 fijan sus límites"),
    TOO_MANY_SERVICE_TASKS(
            "{} tasks are more than the limit of {} for a service", "$1 tareas superan el límite de $2 por servicio"),
    SERVICE_NEEDS_INGRESS(
            "service needs ingress network, but no ingress network is present",
            "el servicio necesita la red ingress, pero no hay ninguna"),
    HOST_NETWORK_WITH_ADDRESS(
            "a service on network host cannot publish a port on one address: its program chooses where it listens",
            "un servicio en la red host no puede publicar un puerto en una sola dirección: su programa elige dónde escucha"),
    HOST_NETWORK_STANDS_ALONE(
            "a service on network host cannot be on another network or publish ports through ingress: its tasks listen on their node's own ports",
            "un servicio en la red host no puede estar en otra red ni publicar puertos por ingress: sus tareas escuchan en los puertos de su nodo"),

    // Volumes
    EXTERNAL_VOLUME_ABSENT(
            "external volume {1} is on no connected node: correct its name, start its node, or run `docker volume create {1}` on one",
            "el volumen externo $1 no está en ningún nodo conectado: corrige su nombre, arranca su nodo, o ejecuta `docker volume create $1` en uno"),
    BACKUPS_BEGIN_LATER(
            "the backups of volume {} begin with the service's first task",
            "las copias del volumen $1 empiezan con la primera tarea del servicio"),
    STOP_FIRST_FOR_ONE_WRITER(
            "service {} is updated stop-first, not start-first: two tasks would write to volume {} at the same time. If they may, give it the label {}=many",
            "el servicio $1 se actualiza con stop-first, no con start-first: dos tareas escribirían a la vez en el volumen $2. Si pueden, ponle la etiqueta $3=many"),
    OTHER_TASKS_GET_OWN_VOLUME(
            "volume {} is on {}, but service {} has several tasks: those on other nodes get a volume of their own, which begins empty",
            "el volumen $1 está en $2, pero el servicio $3 tiene varias tareas: las de otros nodos reciben un volumen propio, que empieza vacío"),
    VOLUME_ALREADY_THERE("volume {} is on {} already", "el volumen $1 ya está en $2"),
    VOLUME_HAS_USERS(
            "volume {} is in use by {+}: remove the services first",
            "el volumen $1 lo usa $2: quita antes los servicios"),
    NO_BACKUP_YET(
            "volume {1} has no backup yet: run `panal volume backup {1}`",
            "el volumen $1 aún no tiene copia de seguridad: ejecuta `panal volume backup $1`"),
    NO_SERVICE_READS_BACKUP(
            "no service mounts volume {}, so nothing can read its backup: deploy the service first",
            "ningún servicio monta el volumen $1, así que nada puede leer su copia: despliega antes el servicio"),

    // Rights
    FORCE_NEEDS_ADMINISTRATOR(
            "only an administrator may force the removal of a secret",
            "solo un administrador puede forzar la eliminación de un secreto"),
    REPOSITORY_NEEDS_ADMINISTRATOR(
            "only an administrator may name a repository in the command: give the volume the label {}",
            "solo un administrador puede nombrar un repositorio en el comando: pon al volumen la etiqueta $1"),
    RESTORE_NEEDS_ADMINISTRATOR(
            "only an administrator may name a repository or a node for a restore",
            "solo un administrador puede nombrar un repositorio o un nodo para una restauración");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    ControlText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
