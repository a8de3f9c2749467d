package io.panal.api.text;

/// The reasons that the swarm gives to its users, each with its sentence in English and in Spanish.
///
/// A sentence has a hole for each value: `{}` for a word, `{+}` for several, `{*}` for further reasons, and `{"}` for
/// another program's text. A translation names the values by `$1`, `$2`. The API sends the English sentence, in
/// which the page finds the kind by a table that `ReasonKindsTest` makes from this one.
public enum ReasonKind {
    // Autoscaling
    AT_MAXIMUM("{*}, the maximum", "$1, el máximo"),
    AT_MOST("for {} at most {*}", "durante $1, como mucho $2"),
    REQUEST_LOAD("{} open requests, {} for each task: {}", "$1 peticiones abiertas, $2 por tarea: $3"),
    CPU_LOAD("{} cores, {} for each task: {}", "$1 núcleos, $2 por tarea: $3"),
    IDLE("no request for {}: 0", "ninguna petición durante $1: 0"),
    REQUEST_WAITS("a request waits: 1", "una petición espera: 1"),
    UPDATE_NOT_ENDED("an update has not ended", "una actualización no ha terminado"),
    NO_TASK_RUNS("no task runs", "no se ejecuta ninguna tarea"),
    LOAD_NOT_REPORTED("node {} does not report its load", "el nodo $1 no informa de su carga"),

    // The scheduler, in Docker's words
    NO_NODE("no suitable node", "ningún nodo es adecuado"),
    NO_NODE_BECAUSE("no suitable node ({*})", "ningún nodo es adecuado ($1)"),
    ONE_NODE("1 node", "1 nodo"),
    NODES("{} nodes", "$1 nodos"),
    ONE_NODE_UNAVAILABLE("1 node not available for new tasks", "1 nodo no acepta tareas nuevas"),
    NODES_UNAVAILABLE("{} nodes not available for new tasks", "$1 nodos no aceptan tareas nuevas"),
    NODES_LACK_RESOURCES("insufficient resources on {*}", "faltan recursos en $1"),
    NODES_LACK_PLUGIN("missing plugin on {*}", "falta un plugin en $1"),
    NODES_MISS_CONSTRAINTS("scheduling constraints not satisfied on {*}", "las restricciones no se cumplen en $1"),
    NODES_HAVE_OTHER_PLATFORM("unsupported platform on {*}", "la plataforma no es compatible en $1"),
    NODES_HAVE_PORT_TAKEN("host-mode port already in use on {*}", "el puerto del host ya está ocupado en $1"),
    NODES_LACK_DAEMON_MEMORY(
            "no daemon memory for more secrets, configs and specs on {*}",
            "el daemon no tiene memoria para más secretos, configs y especificaciones en $1"),
    NODES_AT_REPLICA_LIMIT(
            "max replicas per node limit exceed",
            "se alcanzó el máximo de réplicas por nodo",
            "the limit of replicas per node is reached"),
    NETWORK_MISSING("network {} not found", "no existe la red $1"),
    NO_SUBNET(
            "network {} has no subnet: the address pool is used up",
            "la red $1 no tiene subred: no quedan direcciones"),
    NO_ADDRESS("network {} has no free address: {\"}", "la red $1 no tiene direcciones libres: $2"),

    // Dependencies
    AWAITS_PRE_START(
            "waits for the pre_start commands of its service", "espera a los comandos pre_start de su servicio"),
    AWAITS_CREATION("waits for service {} to be created", "espera a que se cree el servicio $1"),
    AWAITS_DEPLOYMENT(
            "waits for service {} to be deployed again: its update was rolled back",
            "espera a que se despliegue otra vez el servicio $1: su actualización se revirtió"),
    AWAITS_START("waits for service {} to start: {*}", "espera a que arranque el servicio $1: $2"),
    AWAITS_HEALTH("waits for service {} to be healthy: {*}", "espera a que el servicio $1 esté sano: $2"),
    AWAITS_COMPLETION("waits for service {} to complete: {*}", "espera a que termine el servicio $1: $2"),
    AWAITS_ENDLESS(
            "waits for service {} to complete, which it never does: its restart policy is \"any\"",
            "espera a que termine el servicio $1, que nunca termina: su política de reinicio es «any»"),
    TASK_COUNT("{} of {} tasks", "$1 de $2 tareas"),
    ONE_HAS_FAILED("one has failed: {*}", "una ha fallado: $1"),

    // Why a node takes no task
    NODE_DOWN("is down", "no responde"),
    NODE_DOWN_BECAUSE("is down: {*}", "no responde: $1"),
    NO_HEARTBEAT("heartbeat failure", "no envía señales de vida"),
    NODE_UNAVAILABLE("takes no new tasks: its availability is {}", "no acepta tareas nuevas: su disponibilidad es $1"),
    TOO_FEW_RESOURCES("has too few free resources", "no tiene suficientes recursos libres"),
    TOO_LITTLE_MEMORY("needs {+} of memory, has {+} of {+} free", "necesita $1 de memoria, y hay $2 libres de $3"),
    TOO_LITTLE("needs {} {}, has {} of {} free", "necesita $1 $2, y hay $3 libres de $4"),
    NO_DRIVER("lacks a volume or log driver", "le falta un driver de volúmenes o de logs"),
    NO_DAEMON_MEMORY(
            "has no daemon memory for more secrets, configs and specs",
            "su daemon no tiene memoria para más secretos, configs y especificaciones"),
    CONSTRAINTS_UNMET("does not meet the constraints", "no cumple las restricciones"),
    CONSTRAINT_UNMET("does not meet {}", "no cumple $1"),
    OTHER_PLATFORM("is {}, and the image is for {+}", "es $1, y la imagen es para $2"),
    PORT_TAKEN_BY("port {} is taken by {}", "el puerto $1 está ocupado por $2"),
    VOLUME_ELSEWHERE("does not have volume {}, which is on {}", "no tiene el volumen $1, que está en $2"),
    PORT_TAKEN("a port is taken", "un puerto está ocupado"),
    REPLICA_LIMIT(
            "has {} of the service's tasks, and the limit for a node is {}",
            "tiene $1 de las tareas del servicio, y el límite por nodo es $2"),

    // The end of a task
    EXIT("task: non-zero exit ({})", "terminó con el código $1", "exited with status $1"),
    EXIT_BECAUSE("task: non-zero exit ({}): {*}", "terminó con el código $1: $2", "exited with status $1: $2"),
    OUT_OF_MEMORY("out of memory ({*})", "se quedó sin memoria", "ran out of memory"),
    KILLED("killed after its grace period ({})", "terminada a la fuerza tras su periodo de gracia ($1)"),
    UNHEALTHY("dockerexec: unhealthy container", "no superó su comprobación de salud", "failed its health check"),
    UNHEALTHY_BECAUSE(
            "unhealthy: {\"} (dockerexec: unhealthy container)",
            "no superó su comprobación de salud: $1",
            "failed its health check: $1"),
    UNHEALTHY_EXIT_BECAUSE(
            "unhealthy: {\"} (task: non-zero exit ({}): dockerexec: unhealthy container)",
            "no superó su comprobación de salud: $1",
            "failed its health check: $1"),
    NO_IMAGE("No such image: {}", "no existe la imagen $1", "there is no image $1"),
    NO_IMAGE_BECAUSE("No such image: {} ({\"})", "no existe la imagen $1: $2", "there is no image $1: $2"),
    ORPHANED("task belonged to a node that was down too long", "su nodo estuvo demasiado tiempo sin responder"),
    NONE_GIVEN("the node gave no reason", "el nodo no dio ningún motivo"),

    // Routes
    OTHER_PORT(
            "task {} listens on {}, not on the label's port {}",
            "la tarea $1 escucha en el puerto $2, no en el $3 de la etiqueta"),
    OTHER_TARGET_PORT(
            "task {} listens on {}, not on the target port {}",
            "la tarea $1 escucha en el puerto $2, no en el $3 de destino"),
    NOT_LISTENING(
            "task {} does not listen on port {} yet, or only on 127.0.0.1",
            "la tarea $1 aún no escucha en el puerto $2, o solo en 127.0.0.1"),
    TERMS_NOT_ACCEPTED(
            "accept the CA's terms first: panal route settings --accept-terms",
            "acepta antes las condiciones de la autoridad: panal route settings --accept-terms"),
    WILDCARD_NEEDS_DNS(
            "a wildcard needs `panal route settings --dns`, or your own certificate: name its secret in the label {}",
            "un comodín necesita `panal route settings --dns`, o tu propio certificado: nombra su secreto en la etiqueta $1"),
    NAME_NOT_PUBLIC(
            "Let's Encrypt certifies only public names: use one below .internal or .test",
            "Let's Encrypt solo certifica nombres públicos: usa uno bajo .internal o .test"),
    NEXT_ATTEMPT("{*} (next attempt at {})", "$1 (próximo intento: $2)"),
    NAME_UNRESOLVED(
            "{} does not resolve: give it a DNS record with the address of a node",
            "$1 no se resuelve: crea un registro DNS con la dirección de un nodo"),
    NAME_AT_SILENT_NODE(
            "{} points to node {} ({}), but Panal does not respond on its port 80: run panal doctor",
            "$1 apunta al nodo $2 ($3), pero Panal no responde en su puerto 80: ejecuta panal doctor"),
    NAME_ELSEWHERE(
            "{} points to {}, which is no node: it {+}. Behind a CDN or NAT, see panal route settings --dns or --check-names=false",
            "$1 apunta a $2, que no es un nodo («$3»). Tras una CDN o NAT, mira panal route settings --dns o --check-names=false"),
    CERTIFICATE_EXPIRED("the certificate has expired", "el certificado ha caducado"),
    CERTIFICATE_EXPIRES(
            "your certificate expires soon: create a new secret, and name it in the service's label",
            "tu certificado caduca pronto: crea otro secreto y nómbralo en la etiqueta del servicio"),
    DASHBOARD_CERTIFICATE_EXPIRES(
            "your certificate expires soon: create a new secret, and name it in `panal dashboard serve --certificate`",
            "tu certificado caduca pronto: crea otro secreto y nómbralo en `panal dashboard serve --certificate`"),
    ROUTES_NOT_SERVED("this node does not serve its routes: {*}", "este nodo no sirve sus rutas: $1"),
    ROUTE_PORT_TAKEN(
            "port {} is in use by {\"}; the routes open as soon as it is free",
            "el puerto $1 está ocupado por $2; las rutas se abren en cuanto quede libre"),
    DAEMON_SILENT("its daemon does not respond", "su daemon no responde"),
    RESPONSES_FAILED(
            "{} of the last {} requests got a status of 5xx",
            "$1 de las últimas $2 peticiones recibieron un estado 5xx"),
    RESPONSES_MISSING(
            "{} of the last {} requests timed out without a response",
            "$1 de las últimas $2 peticiones se quedaron sin respuesta"),

    // Why tasks were replaced
    TASKS_FAILED("they failed", "fallaron"),
    TASKS_REJECTED("their node could not start them", "su nodo no pudo arrancarlas"),
    TASKS_COMPLETED("they exited with status 0", "terminaron con el código 0"),
    TASKS_STOPPED("their node stopped them", "su nodo las detuvo"),
    TASKS_NODE_DOWN("their node is down", "su nodo no responde"),
    TASKS_NODE_REMOVED("their node was removed", "su nodo se eliminó"),
    TASKS_NODE_DRAINED("their node is drained", "su nodo está en drain"),
    TASKS_VOLUME_MOVED("their volume is moved or restored", "su volumen se traslada o se restaura"),
    TASKS_NODE_UNSUITABLE("their node no longer suits them", "su nodo ya no es adecuado"),
    USER_REQUEST("a user asked for it", "lo pidió un usuario"),

    // Updates
    UPDATING("update in progress", "actualización en curso"),
    UPDATED("update completed", "actualización terminada"),
    ROLLED_BACK("rollback completed", "rollback terminado"),
    ROLLBACK_REQUESTED("manually requested rollback", "rollback pedido a mano"),
    UPDATE_PAUSED("update paused due to {*}", "actualización en pausa: $1"),
    UPDATE_ROLLED_BACK("update rolled back due to {*}", "actualización revertida: $1"),
    ROLLBACK_PAUSED("rollback paused due to {*}", "rollback en pausa: $1"),
    TASK_ENDED("failure or early termination of task {}", "la tarea $1 falló o terminó antes de tiempo"),
    TASK_ENDED_BECAUSE("failure or early termination of task {}: {*}", "la tarea $1 falló: $2"),
    MORE_ERRORS(
            "5xx from the new tasks for {} of {} requests, and from the old ones for {}%",
            "5xx de las tareas nuevas en $1 de $2 peticiones, y de las anteriores en el $3%"),

    // The playground
    NO_MANAGER("no manager of this session's swarm responds", "no hay respuesta del swarm de esta sesión");

    private final String sentence;
    private final String spanish;
    private final String plainEnglish;

    ReasonKind(String sentence, String spanish) {
        this(sentence, spanish, "");
    }

    ReasonKind(String sentence, String spanish, String plainEnglish) {
        this.sentence = sentence;
        this.spanish = spanish;
        this.plainEnglish = plainEnglish;
    }

    /// Returns the English sentence with one value in each hole.
    public String format(Object... values) {
        var text = new StringBuilder();
        int from = 0;
        for (Object value : values) {
            int hole = sentence.indexOf('{', from);
            text.append(sentence, from, hole).append(value);
            from = sentence.indexOf('}', hole) + 1;
        }
        if (sentence.indexOf('{', from) >= 0) {
            throw new IllegalStateException("%s needs more than %d values".formatted(this, values.length));
        }
        return text.append(sentence, from, sentence.length()).toString();
    }

    /// Returns the English sentence with its holes.
    public String sentence() {
        return sentence;
    }

    /// Returns the Spanish translation.
    public String spanish() {
        return spanish;
    }

    /// Returns what the page shows in place of a terse sentence of Docker; empty if it shows the sentence.
    public String plainEnglish() {
        return plainEnglish;
    }
}
