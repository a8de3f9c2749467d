package io.panal.api.reason;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The allowlist of remedy messages that a node may report with a condition.
///
/// Workers are untrusted, and administrators run the commands in these messages, so the leader accepts no other
/// remedy text from a worker.
public enum Remedy implements ReasonKind {
    /// Advises killing an unresponsive containerd, which the daemon then restarts.
    KILL_CONTAINERD(
            "on that node, run `kill -9 $(cat {})`: the daemon starts another, and containers keep running",
            "en ese nodo, ejecuta `kill -9 $(cat $1)`: el daemon arranca otro, y los contenedores siguen en marcha"),
    /// Advises killing a stuck containerd shim by PID.
    KILL_SHIM(
            "on that node, run `kill -9 {}`, which ends its containers; services replace theirs",
            "en ese nodo, ejecuta `kill -9 $1`, que termina sus contenedores; los servicios sustituyen los suyos"),
    /// Advises ending a container's containerd shim, without naming a PID.
    END_SHIM("end its shim on that node", "termina su shim en ese nodo"),
    /// Reports that no action is needed, because the daemon has already killed the containerd shim.
    SHIM_KILLED("none is needed: the daemon has killed the shim", "no hace falta nada: el daemon ha matado el shim"),
    /// Advises running `docker unpause` for a container that has stayed paused.
    UNPAUSE(
            "unless a backup is copying its volume, run on that node: `docker unpause {}`",
            "salvo que una copia de seguridad esté leyendo su volumen, ejecuta en ese nodo: `docker unpause $1`"),
    /// Advises repairing the `apparmor` package and restarting the daemon.
    REPAIR_APPARMOR(
            "on that node, install or repair the package apparmor, then run `systemctl restart panal`",
            "en ese nodo, instala o repara el paquete apparmor, y luego ejecuta `systemctl restart panal`"),
    /// Advises recreating the containers that run without an AppArmor profile.
    REPLACE_UNCONFINED(
            "create these containers again; `docker service update --force <service>` replaces tasks",
            "vuelve a crear estos contenedores; `docker service update --force <service>` sustituye las tareas"),
    /// Advises enabling the memory cgroup controller on the kernel command line.
    COUNT_MEMORY("add cgroup_enable=memory to its command line", "añade cgroup_enable=memory a su línea de comandos"),
    /// Advises using a kernel with the `pids` cgroup controller.
    COUNT_PROCESSES("use a kernel with the controller pids", "usa un kernel con el controlador pids"),
    /// Advises adding memory or nodes when a node is low on memory.
    ADD_MEMORY("add memory or nodes", "añade memoria o nodos"),
    /// Advises setting a memory limit on a standalone container.
    LIMIT_CONTAINER_MEMORY(
            "add memory or nodes, or set a limit: `docker stop {2} && docker update --memory {1}m --memory-swap {1}m {2} && docker start {2}`",
            "añade memoria o nodos, o pon un límite: `docker stop $2 && docker update --memory $1m --memory-swap $1m $2 && docker start $2`"),
    /// Advises setting `--limit-memory` on a service.
    LIMIT_SERVICE_MEMORY(
            "add memory or nodes, or set a limit: `docker service update --limit-memory {}m {}`",
            "añade memoria o nodos, o pon un límite: `docker service update --limit-memory $1m $2`"),
    /// Advises setting `--pids-limit` on a standalone container.
    LIMIT_CONTAINER_PROCESSES(
            "set a limit: `docker stop {2} && docker update --pids-limit {1} {2} && docker start {2}`",
            "pon un límite: `docker stop $2 && docker update --pids-limit $1 $2 && docker start $2`"),
    /// Advises setting `--limit-pids` on a service.
    LIMIT_SERVICE_PROCESSES(
            "set a limit: `docker service update --limit-pids {} {}`",
            "pon un límite: `docker service update --limit-pids $1 $2`"),
    /// Advises stopping programs outside containers, or reserving more memory for these programs in `daemon.json`.
    RESERVE_MEMORY(
            "stop other programs of that host, or keep more back for them with reserved-memory in daemon.json",
            "detén otros programas de ese host, o resérvales más con reserved-memory en daemon.json"),
    /// Advises stopping the host's other programs to free resources.
    STOP_PROGRAMS("stop other programs of that host", "detén otros programas de ese host"),
    /// Advises raising a resource limit that a program has reached, or reducing the usage.
    RAISE_LIMIT("raise that limit, or make its program use less", "sube ese límite, o haz que su programa use menos"),
    /// Advises adding CPUs, or setting `--cpus` on a standalone container.
    LIMIT_CONTAINER_CPU(
            "add CPUs, or set a limit on that node: `docker update --cpus {} {}`",
            "añade CPU, o pon un límite en ese nodo: `docker update --cpus $1 $2`"),
    /// Advises adding CPUs or nodes, or setting `--limit-cpu` on a service.
    LIMIT_SERVICE_CPU(
            "add CPUs or nodes, or set a limit: `docker service update --limit-cpu {} {}`",
            "añade CPU o nodos, o pon un límite: `docker service update --limit-cpu $1 $2`"),
    /// Advises adding tasks or raising `--limit-cpu` for a throttled service.
    RAISE_SERVICE_CPU(
            "add tasks, or raise the limit: `docker service update --limit-cpu {} {}`",
            "añade tareas, o sube el límite: `docker service update --limit-cpu $1 $2`"),
    /// Advises using `top` to find the programs that use up the node's CPUs.
    FIND_PROGRAMS(
            "`top` on that node shows its programs; stop them, or add CPUs",
            "`top` muestra en ese nodo sus programas; detenlos, o añade CPU"),
    /// Advises giving a machine more CPU time, or moving tasks to other nodes.
    ADD_PROCESSORS(
            "give that machine more CPU time, or move tasks to other nodes",
            "da más tiempo de CPU a esa máquina, o mueve tareas a otros nodos"),
    /// Advises repairing or replacing the node's unresponsive DNS server.
    REPAIR_NAMES(
            "repair that server or the way to it, or name another in `/etc/resolv.conf` of that node; tasks need no restart",
            "repara ese servidor o el camino hasta él, o indica otro en `/etc/resolv.conf` de ese nodo; no hace falta reiniciar las tareas"),
    /// Advises enlarging the kernel's conntrack table.
    TRACK_MORE(
            "unless it is a flood, run on that node: `sysctl -w net.netfilter.nf_conntrack_max={}`",
            "salvo que sea un ataque, ejecuta en ese nodo: `sysctl -w net.netfilter.nf_conntrack_max=$1`"),
    /// Advises checking the network and the hosts' load when some packets between nodes are lost.
    CHECK_NETWORK(
            "some pass, so check the network between the hosts, and their load",
            "algunos pasan, así que revisa la red entre los hosts, y su carga"),
    /// Advises opening the UDP port of WireGuard or VXLAN between two nodes.
    OPEN_DATA_PATH(
            "{} reaches {}, so open {}/udp between them in both directions; `panal network doctor` checks their kernels",
            "$1 llega a $2, así que abre $3/udp entre ellos en ambos sentidos; `panal network doctor` revisa sus kernels"),
    /// Advises repairing the IP route or firewalls between two nodes that have no connectivity.
    REPAIR_ROUTE(
            "{} does not reach {} at all: repair the route or the firewalls between them",
            "$1 no llega a $2 de ninguna forma: repara la ruta o los cortafuegos entre ellos"),
    /// Advises correcting the interface MTU when only large packets between two nodes are lost.
    SET_MTU(
            "only large ones are, from {} to {}: give the interfaces of both hosts the MTU of the network between them",
            "solo se pierden los grandes, de $1 a $2: pon a las interfaces de ambos hosts la MTU de la red que los une"),
    /// Advises port forwarding and a new advertised address, or a VPN, for a node behind NAT.
    FORWARD_PORTS(
            "forward {}/udp and {}/tcp of the gateway to it, and run there, with the token of its role: `docker swarm join --advertise-addr {} --token <token> <manager>:2377`. It stays the same node. Or put the hosts into one VPN",
            "redirige a él $1/udp y $2/tcp de la puerta de enlace, y ejecuta allí, con el token de su rol: `docker swarm join --advertise-addr $3 --token <token> <manager>:2377`. Sigue siendo el mismo nodo. O pon los hosts en una misma VPN"),
    /// Advises starting a log driver's receiving server, or correcting that server's address.
    START_LOG_RECEIVER(
            "start that receiver, or correct its address in the log options; the node then sends the lines that wait",
            "arranca ese receptor, o corrige su dirección en las opciones de log; el nodo envía entonces las líneas pendientes"),
    /// Advises keeping a log driver's receiving server running and fast enough, after lines were lost.
    MEND_LOG_RECEIVER(
            "keep that receiver running, and fast enough; this warning ends after ten minutes",
            "mantén ese receptor en marcha y con suficiente velocidad; este aviso termina a los diez minutos"),
    /// Advises stopping the program that occupies a needed port.
    FREE_PORT("stop the program that has that port", "detén el programa que ocupa ese puerto"),
    /// Advises freeing the audit log's disk before a daemon restart loses the buffered lines.
    FREE_AUDIT_DISK(
            "free that disk before the daemon restarts; the lines wait in its memory",
            "libera ese disco antes de que se reinicie el daemon; las líneas esperan en su memoria"),
    /// Gives the generic advice to fix the cause that the problem's message names.
    REMOVE_CAUSE("remove that cause", "elimina esa causa"),
    /// Advises fixing the named network fault, and checking again with `panal network doctor`.
    REMOVE_NETWORK_CAUSE(
            "remove that cause; `panal network doctor` checks again",
            "elimina esa causa; `panal network doctor` lo comprueba otra vez"),
    /// Advises fixing the named fault of the reverse proxy, after which the node retries automatically.
    REMOVE_PROXY_CAUSE(
            "remove that cause; the node tries again by itself", "elimina esa causa; el nodo lo reintenta por sí solo"),
    /// Advises checking the host's load and disks when the daemon is stuck.
    CHECK_LOAD(
            "check that host's load and disks; its log says where the daemon waits. `systemctl restart panal` there keeps the containers running",
            "revisa la carga y los discos de ese host; su log dice dónde espera el daemon. `systemctl restart panal` deja allí los contenedores en marcha"),
    /// Advises running `systemctl restart panal` on the node.
    RESTART_DAEMON("on that node, run `systemctl restart panal`", "en ese nodo, ejecuta `systemctl restart panal`"),
    /// Advises bringing back the server of an unresponsive network file system.
    RESTORE_SHARE(
            "bring its server back; `findmnt --nocanonicalize` on that node names it",
            "recupera su servidor; `findmnt --nocanonicalize` lo nombra en ese nodo"),
    /// Advises reading `dmesg` and repairing the node's file system.
    REPAIR_DISK(
            "`dmesg` on that node says why; repair the file system",
            "`dmesg` dice en ese nodo por qué; repara el sistema de archivos"),
    /// Advises unfreezing a file system with `fsfreeze --unfreeze`.
    THAW_DISK(
            "unless a snapshot is being taken, run on that node: `fsfreeze --unfreeze {}`",
            "salvo que se esté tomando una instantánea, ejecuta en ese nodo: `fsfreeze --unfreeze $1`"),
    /// Advises reading `dmesg` to distinguish a failing disk from an overloaded disk.
    CHECK_DISK(
            "`dmesg` on that node shows the disk's errors; without any, it is overloaded",
            "`dmesg` muestra en ese nodo los errores del disco; si no hay ninguno, está sobrecargado"),
    /// Advises removing large files or enlarging a nearly full disk.
    FREE_SPACE(
            "on that node, remove files or enlarge the disk: `du -xah {} | sort -h | tail` shows the largest",
            "en ese nodo, borra archivos o amplía el disco: `du -xah $1 | sort -h | tail` muestra los mayores"),
    /// Advises removing small files from a file system that is running out of inodes.
    FREE_INODES(
            "on that node, remove small files: `du -x --inodes {} | sort -n | tail` shows where they are",
            "en ese nodo, borra archivos pequeños: `du -x --inodes $1 | sort -n | tail` muestra dónde están"),
    /// Advises replacing an image that an earlier release has made from Debian's packages.
    REPLACE_SUBSTITUTE(
            "back up its services' data, which the official image may refuse. Then run `panal service update --image {1} <service>` for each, and on that node `docker image rm --force {2}`. Build images that start from it again",
            "haz una copia de los datos de sus servicios, que la imagen oficial puede rechazar. Luego ejecuta `panal service update --image $1 <service>` para cada uno, y en ese nodo `docker image rm --force $2`. Vuelve a construir las imágenes que parten de ella"),
    /// Advises enabling NTP on the node.
    SET_CLOCK("on that node, run `timedatectl set-ntp true`", "en ese nodo, ejecuta `timedatectl set-ntp true`"),
    /// Refers the user to `docker info` on the node for the cause.
    SEE_INFO("`docker info` on that node says why", "`docker info` dice en ese nodo por qué"),
    /// Advises correcting the container port in a route's label, and listening on 0.0.0.0.
    CORRECT_PORT(
            "write the container's own port into the label, and let the program listen on 0.0.0.0",
            "escribe en la etiqueta el puerto del propio contenedor, y haz que el programa escuche en 0.0.0.0"),
    /// Advises correcting the target of a published port, and listening on 0.0.0.0.
    CORRECT_TARGET(
            "publish the container's own port as the target, and let the program listen on 0.0.0.0",
            "publica como destino el puerto del propio contenedor, y haz que el programa escuche en 0.0.0.0"),
    /// Advises running `panal doctor` on the node. Replaces any advice from a worker that is not on the allowlist.
    ASK_NODE("run `panal doctor` on that node", "ejecuta `panal doctor` en ese nodo");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    /// Checks that a remedy message from an untrusted worker is an instance of this allowed message. The pattern
    /// matches the English sentence, with only shell-safe values in the holes.
    private final Pattern pattern;

    Remedy(String english, String spanish) {
        wording = new Wording(english, spanish);
        Wording.Template template = wording.parse();
        // A value is a single word that has no shell metacharacters and cannot be read as an option.
        pattern = Pattern.compile(Stream.concat(
                        Stream.of(template.prefix()), template.holes().stream().map(Wording.Hole::suffix))
                .map(Pattern::quote)
                .collect(Collectors.joining("([\\w/:][\\w/:.@+-]{0,255})")));
    }

    @Override
    public Wording wording() {
        return wording;
    }

    /// Returns the remedy message with `values` in its holes.
    public String text(Object... values) {
        return format(values);
    }

    /// Checks the troubleshooting advice from an untrusted worker against an allowlist. Returns the text if
    /// allowed, and otherwise the text of [#ASK_NODE].
    ///
    /// @param isHosted the test whether a named service has a task on that worker; advice to update a service is
    ///     allowed only for such a service
    public static String sanitize(String text, Predicate<String> isHosted) {
        for (Remedy remedy : values()) {
            Matcher values = remedy.pattern.matcher(text);
            boolean changesService = List.of(
                            LIMIT_SERVICE_MEMORY, LIMIT_SERVICE_PROCESSES, LIMIT_SERVICE_CPU, RAISE_SERVICE_CPU)
                    .contains(remedy);
            if (values.matches() && (!changesService || isHosted.test(values.group(2)))) {
                return text;
            }
        }
        return ASK_NODE.text();
    }
}
