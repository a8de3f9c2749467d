package io.panal.api.reason;

/// The refusals and warnings of the checks before a deployment.
public enum PreflightText implements ReasonKind {
    TO_KEEP_DATA_WHOLE("To keep the data whole, {*}", "Para conservar los datos enteros, $1"),
    TO_KEEP_DATA_IN_USE("To keep the data in use, {*}", "Para seguir usando los datos, $1"),
    TO_LEAVE_DATA("If you mean to leave the data behind, add {+}", "Si quieres dejar atrás los datos, añade $1"),
    NOTHING_WAS_CHANGED("Nothing was changed.", "No se ha cambiado nada."),
    WARNING_LINE("Warning: {*}", "Aviso: $1"),
    NOT_CHECKED_BY_MANAGER(
            "the manager has not checked these changes, and may refuse them: {*}",
            "el manager no ha comprobado estos cambios, y puede rechazarlos: $1"),
    ONLY_PANAL_CHECKS("only Panal has that check", "solo Panal tiene esa comprobación"),
    EXISTS_ON_MANAGERS_HOST(
            "{*} already exists on the manager's host: remove it first, or use another name",
            "$1 ya existe en el host del manager: quítala antes, o usa otro nombre"),
    CONSTRAINT_NAMES_NO_NODE(
            "{+} names no node of this swarm: to keep its place, write {+}",
            "$1 no nombra ningún nodo de este swarm: para que conserve su lugar, escribe $2"),
    LOSES_CONSTRAINT(
            "Warning: {*} loses the constraint {+}: on another node, {+} has other files",
            "Aviso: $1 pierde la restricción $2: en otro nodo, $3 tiene otros archivos"),
    KEEPS_IMAGE_WITHOUT_LOGIN(
            "Warning: {} keeps its image, because the registry has not said what {} is now: check the login",
            "Aviso: $1 conserva su imagen, porque el registro no ha dicho qué es ahora $2: comprueba las credenciales"),
    OBJECT_TOO_LARGE("{*} is too large: {*}", "$1 es demasiado grande: $2"),
    DATA_ON_OTHER_NODE(
            "{1}: service {2} has its data in {3+} on another node ({4}): deploy on that node, with constraints that allow it; or remove the service with `panal service rm {2}`, copy the data here, and deploy again",
            "$1: el servicio $2 tiene sus datos en $3 en otro nodo ($4): despliega en ese nodo, con restricciones que lo permitan; o quita el servicio con `panal service rm $2`, copia aquí los datos, y despliega otra vez"),
    HOST_RIGHTS_NOT_ALLOWED(
            "this swarm does not allow services to use {,}", "este swarm no permite que los servicios usen $1"),
    TO_ALLOW_HOST_RIGHTS(
            "To allow it, type: panal swarm update --allow {}",
            "Para permitirlo, escribe: panal swarm update --allow $1"),
    PORT_OF_OTHER_SERVICE(
            "port {} is already in use by service {}; publish another port, or remove it there",
            "el puerto $1 ya lo usa el servicio $2; publica otro puerto, o quítalo allí"),
    NETWORK_KEEPS_LABELS(
            "network {} keeps its labels {+}: a network cannot be changed",
            "la red $1 conserva sus etiquetas $2: una red no se puede cambiar"),
    ZERO_REPLICAS_DO_NOT_STOP(
            "service {1} scales by load, so `replicas: 0` does not stop it: `panal service scale {1}=0` does",
            "el servicio $1 escala según la carga, así que `replicas: 0` no lo detiene: `panal service scale $1=0` sí"),
    EXTERNAL_MISSING(
            "external {*} does not exist; create it with `panal {+}`",
            "falta $1, que el archivo declara como external; usa `panal $2`"),
    FILE_OBJECT_OVER_LIMIT("{*} has {} bytes; the limit is {}", "$1 tiene $2 bytes; el límite es $3"),
    FILE_OBJECT_EMPTY(
            "{*} is empty; a swarm does not store empty ones", "$1 no tiene contenido; un swarm no guarda los vacíos"),
    NETWORK_CANNOT_CHANGE(
            "network {} cannot be changed: its {+} is {*}; use another name, or remove the stack first with `panal stack rm`",
            "la red $1 no se puede cambiar: su $2 es $3; usa otro nombre, o quita antes el stack con `panal stack rm`"),
    FILE_SAYS_OTHERWISE("{+}, and the file says {+}", "$1, y el archivo dice $2"),
    MODE_CANNOT_CHANGE(
            "service {1} cannot change from {2+} to {3+}; remove it first with `panal service rm {1}`",
            "el servicio $1 no puede pasar de $2 a $3; quítalo antes con `panal service rm $1`"),
    DIGESTS_NOT_RECORDED(
            "images {,} could not be accessed on a registry to record their digests, so nodes may run different versions",
            "no se pudo acceder a las imágenes $1 en un registro para anotar sus digests, así que los nodos pueden ejecutar versiones distintas"),
    DIGEST_NOT_RECORDED(
            "image {1} could not be accessed on a registry to record\nits digest. Each node will access {1} independently,\npossibly leading to different nodes running different\nversions of the image.",
            "no se pudo acceder a la imagen $1 en un registro para anotar su digest. Cada nodo accederá a ella por su cuenta, así que los nodos pueden ejecutar versiones distintas."),

    // Volumes
    STOP_FIRST_FOR_VOLUME(
            "{*} is updated stop-first, not start-first: two tasks would write to volume {}",
            "$1 se actualiza con stop-first, no con start-first: dos tareas escribirían en el volumen $2"),
    VOLUME_IS_NEW(
            "volume {} is new: it starts empty, unless a node has one of this name",
            "el volumen $1 es nuevo: empieza vacío, salvo que un nodo tenga uno con este nombre"),
    WILL_WAIT("{*} will wait: {*}", "$1 esperará: $2"),
    NOT_PINNED_TO_DATA(
            "{*} is not pinned to its data: {*}, and tasks on other nodes get an empty one",
            "$1 no está fijado a sus datos: $2, y las tareas de otros nodos reciben uno vacío"),
    VOLUME_ON_UNFIT_NODE(
            "volume {1} is on {2}, which {3*}; move it with `panal volume move {1} NODE`",
            "el volumen $1 está en $2, que $3; muévelo con `panal volume move $1 NODE`"),
    HAS_AVAILABILITY("has the availability {}", "tiene la disponibilidad $1"),
    WILL_WAIT_FOR_VOLUMES(
            "{*} will wait: {*}, but {*}; bring them together with `panal volume move {} {}`",
            "$1 esperará: $2, pero $3; júntalos con `panal volume move $4 $5`"),
    VOLUME_OF_SIZE_IS_ON("volume {} is on {} ({})", "el volumen $1 está en $2 ($3)"),
    ONE_WRITER_SEVERAL_TASKS(
            "volume {} is on {} and has one writer, and service {} would have several tasks. Give the volume a label: {}=many if they can share its files, or {}=false if each node may have its own. Or put {{.Task.Slot}} into its name",
            "el volumen $1 está en $2 y tiene un solo escritor, y el servicio $3 tendría varias tareas. Pon una etiqueta al volumen: $4=many si pueden compartir sus archivos, o $5=false si cada nodo puede tener el suyo. O pon {{.Task.Slot}} en su nombre"),
    VOLUME_HAS_WRITER(
            "volume {1} has a writer, service {2}, and two programs on the same files can destroy them: run `docker service rm {2}`, or mount it read-only, or give the volume the label {3}=many",
            "el volumen $1 ya tiene un escritor, el servicio $2, y dos programas sobre los mismos archivos pueden destruirlos: ejecuta `docker service rm $2`, o móntalo como solo lectura, o pon al volumen la etiqueta $3=many"),
    WAITS_UNLESS_IN_SAME_FILE(
            "service {} waits unless {} is in the same file. The {*}",
            "el servicio $1 espera salvo que $2 esté en el mismo archivo: $3"),
    TASKS_WAIT_UNLESS_MOUNTED(
            "the tasks wait unless another service of the file mounts their volume: {*}",
            "las tareas esperan salvo que otro servicio del archivo monte su volumen: $1"),
    LOCAL_VOLUME_IN_THE_WAY(
            "volume {1} was made with driver options, but this node has a local volume of that name: save its files, run `docker volume rm {1}` here, and create it with the options",
            "el volumen $1 se creó con opciones de driver, pero este nodo tiene un volumen local con ese nombre: guarda sus archivos, ejecuta aquí `docker volume rm $1`, y créalo con las opciones"),
    PREMADE_VOLUME_MISSING(
            "volume {} was made with driver options, but this node lacks it: create it here with `docker volume create --opt`, or give the service its driver_opts",
            "el volumen $1 se creó con opciones de driver, pero este nodo no lo tiene: créalo aquí con `docker volume create --opt`, o da al servicio sus driver_opts"),
    VOLUME_STILL_IN_DOCKER(
            "volume {} is still in Docker on {~}: stop what uses it there, and run `panal volume carry {+}`; or, to start with an empty one, give the volume the label {}=true",
            "el volumen $1 sigue en Docker en $2: detén allí lo que lo usa, y ejecuta `panal volume carry $3`; o, para empezar con uno vacío, pon al volumen la etiqueta $4=true"),
    DATA_ON_UNAVAILABLE_DISK(
            "its data in volume {} is on the disk of {}, which cannot take it now; the volume's label {}=false lets it start without",
            "sus datos del volumen $1 están en el disco de $2, que ahora no puede aceptarla; la etiqueta $3=false del volumen deja que arranque sin ellos"),
    NETWORK_NOT_FOR_SERVICES(
            "The network {} cannot be used with services. Only networks scoped to the swarm can be used, such as those created with the overlay driver.",
            "La red $1 no se puede usar con servicios. Solo sirven las redes del swarm, como las creadas con el driver overlay."),

    // Rollbacks
    ROLLBACK_LACKS_VOLUME(
            "volume {1} was removed or has never had data, so service {2} would start empty: first run `panal volume restore --from SECRET {1}` if it has a backup, or adopt one of `panal volume copies {1}`; or deploy the earlier settings to start empty",
            "el volumen $1 fue eliminado o nunca ha tenido datos, así que el servicio $2 arrancaría vacío: ejecuta antes `panal volume restore --from SECRET $1` si tiene una copia de seguridad, o adopta una de `panal volume copies $1`; o despliega los ajustes anteriores para empezar vacío"),
    ROLLBACK_TO_REMOVED_VOLUME(
            "volume {} is being removed, so service {} would start empty: wait until `panal volume ls` no longer lists it, and then restore its backup, or deploy to start empty",
            "el volumen $1 se está eliminando, así que el servicio $2 arrancaría vacío: espera a que `panal volume ls` ya no lo muestre, y entonces restaura su copia de seguridad, o despliega para empezar vacío"),
    ROLLBACK_ENDS_STANDBY(
            "the rollback ends the standby of service {}: its earlier volumes lack the label {}",
            "el rollback pone fin a la réplica del servicio $1: a sus volúmenes anteriores les falta la etiqueta $2"),
    ROLLBACK_ENDS_BACKUPS(
            "the rollback ends the scheduled backups of volume {}, which no service mounts now",
            "el rollback pone fin a las copias programadas del volumen $1, que ya no monta ningún servicio"),
    ROLLBACK_ENDS_PROTECTION(
            "the rollback ends {*} of volume {}: to keep that, deploy with the label {}",
            "el rollback quita $1 del volumen $2: para evitarlo, despliega con la etiqueta $3"),
    PROTECTION_BY_STANDBY("the standby", "la réplica"),
    PROTECTION_BY_FAILOVER("the automatic failover", "el failover automático"),
    PROTECTION_BY_BACKUPS("the backups", "las copias de seguridad"),
    PROTECTION_BY_SCHEDULE("the scheduled backups", "las copias programadas");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    PreflightText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
