package io.panal.api.reason;

/// The reasons about nodes and managers, as the leader sees them.
public enum NodeText implements ReasonKind {
    // The playground
    NO_MANAGER("no manager of this session's swarm responds", "no hay respuesta del swarm de esta sesión"),

    // Nodes
    NODE_FLAPS(
            "node {} flaps: it went down {} times within {} minutes, and has not been up for {} minutes since",
            "el nodo $1 es inestable: cayó $2 veces en $3 minutos, y desde entonces no ha aguantado $4 minutos seguidos"),
    CHECK_FLAPPING_NODE(
            "check its network, power and load; `panal events` lists the outages. Volumes with {}=auto leave it by themselves; to move the rest, run `docker node update --availability drain {}`",
            "revisa su red, su alimentación y su carga; `panal events` lista las caídas. Los volúmenes con $1=auto lo dejan solos; para mover el resto, ejecuta `docker node update --availability drain $2`"),
    LAST_REPORT("its last report: {*}", "su último informe: $1"),
    NODE_IS_DOWN("node {} is down", "el nodo $1 está caído"),
    NODE_HAS_STATE("node {} is {=}", "el nodo $1 está en estado $2"),
    RELEASE_UNSUPPORTED(
            "node {} runs Panal {}, which {} does not support: it gets no orders",
            "el nodo $1 ejecuta Panal $2, que $3 no admite: no recibe órdenes"),
    UPGRADE_NODE("stop Panal there, and upgrade it to {}", "detén Panal allí y actualízalo a $1"),
    JOIN_AGAIN(
            "on that node, run the docker swarm join that `docker swarm join-token worker` prints; it keeps its id, labels and volumes",
            "en ese nodo, ejecuta el docker swarm join que imprime `docker swarm join-token worker`; conserva su id, sus etiquetas y sus volúmenes"),
    START_NODE(
            "start it; if it runs, `panal doctor` there says why it does not connect",
            "arráncalo; si está en marcha, `panal doctor` dice allí por qué no se conecta"),
    RECOVER_VOLUMES(
            "{*}. It has volumes: if it is lost for good, see \"Recover from a lost node\" in the manual",
            "$1. Tiene volúmenes: si se ha perdido para siempre, mira \"Recover from a lost node\" en el manual"),
    REMOVE_IF_LOST("{*}. If it is lost for good, run `{+}`", "$1. Si se ha perdido para siempre, ejecuta `$2`"),
    REPAIR_MANAGER_DISK(
            "free or repair its disk; it then goes on by itself",
            "libera o repara su disco; después sigue por sí solo"),

    // Managers
    SILENT_TO_LEADER("it does not respond to the leader at {}", "no responde al líder en $1"),
    MANAGER_DOES_NOT_VOTE("manager {} does not vote: {*}", "el manager $1 no vota: $2"),
    RUNNING_MANAGER_DOES_NOT_VOTE(
            "manager {} runs, but does not vote: {*}", "el manager $1 está en marcha, pero no vota: $2"),
    LAST_MAJORITY("if one more fails, the swarm cannot be changed", "si falla uno más, no se podrá cambiar el swarm"),
    FEW_MANAGERS("only {} of {} managers respond", "solo responden $1 de $2 managers"),
    REPAIR_MANAGERS("repair {+}", "repara $1"),
    TWO_MANAGERS(
            "with two managers, the swarm cannot be changed if one of them is down",
            "con dos managers, no se puede cambiar el swarm si uno de ellos cae"),
    ADD_THIRD_MANAGER(
            "add a third one with `docker node promote NODE`, or demote one",
            "añade un tercero con `docker node promote NODE`, o degrada uno"),
    LEADER_CLOCK_DIFFERS(
            "its clock differs from those of most other nodes", "su reloj difiere del de casi todos los demás nodos"),

    // Packets between nodes
    PACKETS_LOST(
            "packets of overlay networks are lost between it and {+}",
            "se pierden paquetes de las redes overlay entre él y $1"),
    DAEMON_STOPPED("its daemon was stopped", "su daemon se detuvo"),
    NODE_CERTIFICATE_EXPIRED("its certificate expired at {}", "su certificado caducó el $1");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    NodeText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
