"""What `./test release` checks on its servers, in this order. Each check looks at an effect, from outside where it can.

server-1 gets Panal first and Docker later, server-2 the other way round. Both are virtual machines with ufw on. server-3 runs on
this host's kernel, behind rules for nftables. It ends up as the only manager: emulated ones on a busy host lose their elections.
"""
import contextlib
import http.server
import json
import re
import secrets
import shutil
import socket
import struct
import threading

import dashboard
import repository
from servers import (MIRROR, STRANGER, TREE, WORK, Server, each, eventually, expect, get, is_open, run, same,
                     start_registry)

SERVERS = ONE, TWO, THREE = Server(1, is_virtual=True), Server(2, is_virtual=True), Server(3, is_virtual=False)
GUIDE = (TREE / "docs/start/servers.md").read_text()
RULES = """
table inet own {
    chain input { type filter hook input priority filter; policy drop; iif lo accept; ct state established,related accept; tcp dport 22 accept; }
    chain forward { type filter hook forward priority filter; policy drop; }
}
"""
ALL = {}


def check(*after):
    """Adds a check that builds on those that are named."""
    def add(function):
        function.after = after
        ALL[function.__name__.replace("_", "-")] = function
        return function
    return add


@check()
def boot():
    """The servers start, and ufw closes their ports."""
    def prepare(server):
        server.boot()
        server.write("/etc/panal/daemon.json", json.dumps({"registry-mirrors": [f"http://{MIRROR}"]}))
        server.sh("systemd-run --unit closed busybox httpd -f -p 9 -h /srv")
        eventually(lambda: server.sh(": </dev/tcp/127.0.0.1/9"), 60)
        same(is_open(server.address, 9), not server.is_virtual, f"whether a port of {server.name} is open")
        server.sh("systemctl stop closed")

    each(SERVERS, prepare)
    return ONE.sh('. /etc/os-release; echo "$PRETTY_NAME, Linux $(uname -r)"')


@check("boot")
def tampering():
    """apt refuses the repository if its package, its list or its signed file was changed, or if another key has signed it."""
    def changed(name, file, old, new):
        shutil.copytree(repository.SITE / "panal", repository.SITE / name)
        content = (repository.SITE / name / file).read_bytes()
        expect(old in content, f"{file} lacks {old}")
        (repository.SITE / name / file).write_bytes(content.replace(old, new, 1))

    # Each file keeps its size.
    changed("package", repository.PACKAGE, b"100644", b"100664")
    changed("list", "Packages", b"Section: admin", b"Section: games")
    changed("signed", "InRelease", b"Label: Panal", b"Label: Other")
    repository.make("stranger")
    for name, reason in ("package", "Hash Sum mismatch"), ("list", "Hash Sum mismatch"), ("signed", "is not signed"), ("stranger", "is not signed"):
        repository.add(THREE, name)
        refusal = THREE.sh("apt-get update && apt-get install -y --download-only panal", fails=True)
        expect(reason in refusal, f"apt refuses the repository {name} for another reason: {refusal}")
    THREE.sh("rm /etc/apt/sources.list.d/panal.list; apt-get update; apt-get clean")


@check("boot")
def install():
    """The package installs on server-1 from the signed repository, while server-2 gets Docker."""
    def panal_first():
        repository.add(ONE)
        ONE.sh("apt-get update && apt-get install -y panal")
        expect("Server: Panal" in ONE.sh("docker version"), "docker version does not name Panal")

    each([panal_first, lambda: TWO.sh("apt update && apt install -y docker.io")], lambda step: step())


@check("install")
def served_dashboard():
    """A link signs a stranger in through ufw, and the page's process runs without rights and without denials of AppArmor."""
    # server-1 is a manager only of this swarm of its own, where it has no election to lose.
    eventually(lambda: ONE.sh(f"docker swarm init --advertise-addr {ONE.address} --dispatcher-heartbeat 60s"))
    try:
        ONE.panal("user add ana --view shop >/dev/null")
        dashboard.sign_in(ONE, ONE.address, "ana")
        dashboard.check_unprivileged(ONE)
        if ONE.is_virtual:
            same(ONE.sh("dmesg | grep 'apparmor=.DENIED' || :"), "", "the denials of AppArmor")
        dashboard.stop([ONE])
        eventually(lambda: expect(not is_open(ONE.address, 443), "port 443 is open without the dashboard"), 120)
    finally:
        ONE.sh("docker swarm leave --force")


@check("install")
def swarm():
    """The line of `panal swarm invite` installs Panal and joins, through ufw and beside Docker."""
    start_dockers(TWO, "before", 8081)
    # With the usual 5 s, a busy emulated node is marked down. Like a join, an init can miss its 20 seconds there.
    eventually(lambda: ONE.sh(f"docker swarm init --advertise-addr {ONE.address} --dispatcher-heartbeat 60s"))
    THREE.sh("apt-get purge -y tini rsync; nft -f -", input=RULES)
    join(THREE, ONE, "--manager")
    eventually(lambda: same(THREE.docker("node inspect -f {{.ManagerStatus.Reachability}} server-1 server-3").split(), ["reachable"] * 2, "the managers"))
    if ONE.is_virtual:
        is_for_nodes(ONE, 2377)
    eventually(lambda: THREE.docker("node demote server-1"))
    eventually(lambda: same(THREE.docker("node inspect -f {{.ManagerStatus.Leader}} self"), "true", "whether server-3 leads"))
    join(TWO, THREE)
    eventually(is_whole)


def join(server, inviter, options=""):
    line = eventually(lambda: inviter.panal(f"swarm invite {options}"))
    # An emulated processor can miss the 20 seconds that a join waits; the line then asks to be run again.
    eventually(lambda: server.sh(line))
    eventually(lambda: inviter.panal("swarm invite --revoke"))


def is_whole():
    nodes = THREE.docker("node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'")
    same(sorted(node.strip() for node in nodes.splitlines()), ["server-1 Ready", "server-2 Ready", "server-3 Ready Leader"], "the nodes")


def is_for_nodes(server, port):
    node = ONE if server is THREE else THREE
    eventually(lambda: node.sh(f"timeout 20 bash -c ': </dev/tcp/{server.address}/{port}'"), 120)
    eventually(lambda: expect(not is_open(server.address, port), f"port {port} of {server.name} is open to a stranger"), 60)


def serving(text):
    """The image and the command of a container that answers with this text on port 80."""
    return f"busybox sh -c 'mkdir /www; echo {text} >/www/index.html; trap exit TERM; httpd -f -h /www & wait'"


def answers(server, port, text):
    eventually(lambda: same(get(server.address, port), text, f"port {port} of {server.name}"), 120)


def start_dockers(server, name, port):
    """Starts a container in Docker, not in Panal."""
    server.write("/etc/docker/daemon.json", json.dumps({"registry-mirrors": [f"http://{MIRROR}"], "insecure-registries": [MIRROR]}))
    server.sh("systemctl reload docker")
    eventually(lambda: server.sh("docker pull -q busybox"), 120)
    server.sh(f"docker run -d --restart always --name {name} -p {port}:80 {serving('docker')}")
    answers(server, port, "docker")


def tasks_of(service, count):
    """The nodes of a service's tasks, once they run."""
    def running():
        tasks = THREE.docker(f"service ps {service} --no-trunc -f desired-state=running --format '{{{{.Node}}}} {{{{.CurrentState}}}} {{{{.Error}}}}'")
        nodes = [task.split()[0] for task in tasks.splitlines() if " Running " in task]
        expect(len(nodes) == count, f"{len(nodes)} of {count} tasks of {service} run: {tasks}")
        return nodes
    return eventually(running)


def create_route():
    if "shop_web" in THREE.docker("service ls"):
        THREE.docker("service rm shop_web")
    if "routed" not in THREE.docker("service ls"):
        THREE.docker(f"service create -d --name routed --constraint node.hostname==server-3 -l io.panal.https=routed.test:80 {serving('routed')}")
    (WORK / "root.pem").write_text(eventually(lambda: THREE.panal("route ca")))


def ask_route(server):
    """Follows the redirect, so both ports must be open."""
    same(run("curl", "-sSL", "-m", "20", "--noproxy", "*", "--interface", STRANGER, "--cacert", WORK / "root.pem", "--connect-to", f"::{server.address}:",
             "http://routed.test/"), "routed", f"the route on {server.name}")


def remove_route(servers):
    THREE.docker("service rm routed")
    for server in servers:
        eventually(lambda: server.sh("! pgrep -x haproxy"), 120)


@check("swarm")
def routes():
    """A route answers a stranger through ufw, also while the daemon is stopped. Its ports close with it."""
    create_route()
    for server in SERVERS:
        eventually(lambda: ask_route(server))
        same(server.sh("systemctl show -P UnitFileState -P ActiveState haproxy").split(), ["inactive", "disabled"], "Debian's own service")
    haproxy = ONE.sh("pgrep -x -u haproxy haproxy")
    ONE.sh("ufw reload; systemctl stop panal")
    try:
        ask_route(ONE)
    finally:
        ONE.sh("systemctl start panal")
    eventually(is_whole)
    ask_route(ONE)
    same(ONE.sh("pgrep -x -u haproxy haproxy"), haproxy, "HAProxy's process")
    remove_route(SERVERS)
    THREE.sh("systemd-run --unit other busybox httpd -f -p 443 -h /srv")
    eventually(lambda: THREE.sh(": </dev/tcp/127.0.0.1/443"), 60)
    eventually(lambda: expect(not is_open(THREE.address, 443), "port 443 is open without routes"), 60)
    THREE.sh("systemctl stop other")
    for server in SERVERS:
        same(server.sh("journalctl -u panal -o cat | sed -n '/HAProxy hangs/p'"), "", f"the warnings about HAProxy on {server.name}")


def shop_answers(servers=SERVERS):
    """Each node passes requests to its tasks in turn, so twelve in a row reach all of them."""
    for server in servers:
        eventually(lambda: [expect("nginx" in get(server.address, 80), "the page is not nginx's") for _ in range(12)], 180)


@check("swarm")
def stack():
    """The stack of docs/start/servers.md answers a stranger on every server, and sees his address."""
    THREE.write("/root/shop.yml", re.search(r"```yaml[^\n]*\n(.*?)```", GUIDE, re.S)[1])
    THREE.sh("docker stack deploy -c shop.yml shop")
    same(sorted(tasks_of("shop_web", 3)), [server.name for server in SERVERS], "the nodes of the tasks")
    shop_answers()
    eventually(lambda: same(set(re.findall(r'([\d.]+) - - .*"GET / ', THREE.docker("service logs --raw shop_web"))), {STRANGER}, "the clients"), 60)


@check("stack")
def scale():
    """Ten tasks run, and each of them gets requests."""
    THREE.docker("service scale --detach shop_web=10")
    tasks_of("shop_web", 10)
    for server in SERVERS:
        def reaches_all():
            path = "/" + secrets.token_hex(4)
            for _ in range(20):
                get(server.address, 80, path)
            slots = set(re.findall(rf"^shop_web\.(\d+)\..*GET {path}", THREE.docker("service logs shop_web"), re.M))
            same(len(slots), 10, f"tasks that {server.name} reaches")
        eventually(reaches_all, 120)
    THREE.docker("service scale --detach shop_web=3")
    tasks_of("shop_web", 3)


@check("install")
def apparmor():
    """The kernel confines containers by Panal's profile."""
    ONE.needs_kernel()
    ONE.docker(f"run -d --name confined {serving('confined')}")
    label = "panal-default (enforce)"
    same(ONE.sh(f"cat /proc/{ONE.docker('inspect -f {{.State.Pid}} confined')}/attr/current"), label, "the container's label")
    same(ONE.docker("exec confined cat /proc/self/attr/current"), label, "the label of docker exec")
    # With these options only the profile is in the way.
    free = "run --rm --network none --cap-add SYS_ADMIN --security-opt systempaths=unconfined"
    for attempt in ("sh -c 'echo name >/proc/sys/kernel/domainname'", "mount -t tmpfs tmpfs /tmp"):
        ONE.docker(f"{free} --security-opt apparmor=unconfined busybox {attempt}")
        expect("ermission denied" in ONE.docker(f"{free} busybox {attempt}", fails=True), f"{attempt} fails for another reason")
    ONE.docker("stop -t 100 confined")
    expect(ONE.docker("inspect -f {{.State.ExitCode}} confined") != "137", "the profile keeps TERM from the container")
    # It unloads every profile that has no file in /etc/apparmor.d.
    ONE.sh("aa-remove-unknown; ! grep panal-default /sys/kernel/security/apparmor/profiles")
    ONE.docker("start confined")
    same(ONE.docker("exec confined cat /proc/1/attr/current"), label, "the label after aa-remove-unknown")
    ONE.docker("rm -f confined")


@check("install")
def limits():
    """Limits reach the kernel's cgroup v2, and hold."""
    ONE.needs_kernel()
    ONE.docker(f"run -d --name limited --memory 64m --memory-swap 96m --cpus 0.5 --pids-limit 40 --cpuset-cpus 0 {serving('limited')}")
    group = "/sys/fs/cgroup" + ONE.sh(f"sed -n s/^0:://p /proc/{ONE.docker('inspect -f {{.State.Pid}} limited')}/cgroup")
    same(ONE.sh(f"cd {group}; cat memory.max memory.swap.max cpu.max pids.max cpuset.cpus").splitlines(),
         [str(64 << 20), str(32 << 20), "50000 100000", "40", "0"], "the limits")
    ONE.docker("update --memory 32m --memory-swap 32m --cpus 1 limited")
    same(ONE.sh(f"cd {group}; cat memory.max cpu.max").splitlines(), [str(32 << 20), "100000 100000"], "the limits after docker update")
    # The client waits two seconds for it.
    usage = eventually(lambda: ONE.docker("stats --no-stream --format {{.MemUsage}} limited"), 120)
    expect(re.fullmatch(r"[1-9][\d.]*[KM]iB / 32MiB", usage), f"docker stats shows {usage}")
    disk = ONE.sh("cat /sys/block/vda/dev").replace(":", " ")
    refusal = ONE.docker(f"exec limited sh -c 'mknod /dev/disk b {disk} && head -c 1 /dev/disk'", fails=True)
    expect("/dev/disk" in refusal and "not permitted" in refusal, f"reading the server's disk fails for another reason: {refusal}")
    ONE.docker("pause limited")
    ONE.sh(f"grep -x 'frozen 1' {group}/cgroup.events")
    ONE.docker("rm -f limited")
    ONE.sh(f"test ! -e {group}")
    # With 16 MB, runc did not always get as far as the command.
    ONE.docker("run --name greedy --network none --memory 64m --memory-swap 64m busybox dd if=/dev/zero of=/dev/null bs=256M count=1", fails=True)
    eventually(lambda: same(ONE.docker("inspect -f '{{.State.ExitCode}} {{.State.OOMKilled}}' greedy"), "137 true", "a container's end"), 30)
    ONE.docker("rm greedy")


@contextlib.contextmanager
def internet():
    """A web server of the stranger, which tells clients their address."""
    class Echo(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.wfile.write(f"HTTP/1.0 200 OK\r\n\r\n{self.client_address[0]}".encode())

    with http.server.ThreadingHTTPServer((STRANGER, 0), Echo) as web:
        threading.Thread(target=web.serve_forever, daemon=True).start()
        try:
            yield f"http://{STRANGER}:{web.server_port}/"
        finally:
            web.shutdown()


def has_way_out(server, inside):
    with internet() as address:
        eventually(lambda: same(server.docker(f"{inside} timeout 20 wget -q -O - {address}"), server.address, "the container's address"), 60)


def new_network_works(server):
    """A network that is younger than the firewall's rules lets requests in and out."""
    name = "fresh-" + secrets.token_hex(2)
    server.docker(f"network create {name}")
    server.docker(f"run -d --name {name} --network {name} -p 8090:80 {serving(name)}")
    try:
        answers(server, 8090, name)
        has_way_out(server, f"exec {name}")
    finally:
        server.docker(f"rm -f {name}")
        server.docker(f"network rm {name}")


@check("stack")
def ports():
    """Published ports answer and containers get out, also in a new network."""
    THREE.docker("network create -d overlay --attachable way-out")
    for server in (ONE, TWO):
        server.docker(f"run -d --restart always --name plain -p 8080:80 {serving('panal')}")
        answers(server, 8080, "panal")
        has_way_out(server, "exec plain")
        has_way_out(server, "run --rm --network way-out busybox")
        new_network_works(server)


@check("ports")
def ufw():
    """ufw keeps the nodes' ports closed to strangers, and its reload closes no published port."""
    ONE.needs_kernel()
    for server in (ONE, TWO):
        is_for_nodes(server, 7946)
    ONE.sh("ufw reload")
    answers(ONE, 8080, "panal")
    shop_answers([ONE])


@check("swarm")
def invitation():
    """A manager that does not lead admits a new server, although the leader's firewall is closed to it."""
    follower, new = Server(4, is_virtual=False), Server(5, is_virtual=False)
    each((follower, new), Server.boot)
    try:
        join(follower, THREE, "--manager")
        is_for_nodes(THREE, 2377)
        join(new, follower)
        eventually(lambda: same(THREE.docker("node inspect -f '{{.Status.State}} {{.Status.Addr}}' server-5"), f"ready {new.address}", "the node"), 120)
        same(THREE.docker("node inspect -f {{.ManagerStatus.Leader}} self"), "true", "whether server-3 leads")
    finally:
        THREE.docker("node demote server-4")
        eventually(lambda: THREE.docker("node rm --force server-4"), 120)
        THREE.sh("docker node rm --force server-5 || :")
        each((follower, new), lambda server: server.sh("systemctl stop panal || :"))


def send_vxlan(sender, server, vni, task):
    """Sends a tunnelled datagram to a closed port of a container, in the name of any sender."""
    def datagram(source, target, port, data):
        header = struct.pack("!BxH4xBB2x4s4s", 0x45, 28 + len(data), 64, socket.IPPROTO_UDP, socket.inet_aton(source), socket.inet_aton(target))
        checksum = 0xffff - sum(struct.unpack("!10H", header)) % 0xffff
        return header[:10] + struct.pack("!H", checksum) + header[12:] + struct.pack("!HHH2x", 40000, port, 8 + len(data)) + data

    neighbour = task.rsplit(".", 1)[0] + ".200"
    frame = b"".join(b"\x02\x42" + socket.inet_aton(end) for end in (task, neighbour)) + b"\x08\x00" + datagram(neighbour, task, 9, b"marker")
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) as wire:
        wire.sendto(datagram(sender, server.address, 4789, struct.pack("!II", 1 << 27, vni << 8) + frame), (server.address, 0))


@check("swarm")
def vxlan():
    """On a trusted network, Panal drops VXLAN from addresses that are no node, also where the firewall lets it in."""
    THREE.sh("panal swarm update --trusted-network")
    THREE.docker("network create -d overlay --attachable -o com.docker.network.driver.overlay.vxlanid_list=5000 tunnel")
    ONE.sh("ufw allow 4789/udp")
    THREE.sh("nft insert rule inet own input udp dport 4789 accept")
    for server in (ONE, THREE):
        server.docker(f"run -d --name target --network tunnel {serving('target')}")
        task = server.docker("inspect -f {{.NetworkSettings.Networks.tunnel.IPAddress}} target")

        def arrived():
            return int(re.findall(r"^Udp: \d+ (\d+)", server.docker("exec target cat /proc/net/snmp"), re.M)[0])

        eventually(lambda: expect(server.sh("ss -Hlun 'sport = :4789'").strip(), "the node has no socket of plain VXLAN"), 120)
        before = arrived()
        # The node's comes last, and shows that the others would have arrived by now.
        for sender in (STRANGER, server.gateway, TWO.address):
            send_vxlan(sender, server, 5000, task)
        eventually(lambda: expect(arrived() > before, "not even a node's datagram arrives"), 60)
        same(arrived() - before, 1, f"datagrams that reached a container of {server.name}")
        server.docker("rm -f target")
    ONE.sh("ufw delete allow 4789/udp")
    THREE.sh("panal swarm update --trusted-network=false")
    eventually(lambda: same(THREE.sh("ss -Hlun 'sport = :4789'").strip(), "", "the socket of plain VXLAN"), 120)


def watch(action):
    """The IP packets between server-1 and server-2 during an action."""
    ends, packets = {socket.inet_aton(ONE.address), socket.inet_aton(TWO.address)}, []
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as wire:
        wire.setsockopt(socket.SOL_SOCKET, 33, 64 << 20)  # SO_RCVBUFFORCE
        wire.bind((ONE.name, 3))  # all protocols, both directions
        action()
        with contextlib.suppress(BlockingIOError):
            while packet := wire.recv(1 << 17, socket.MSG_DONTWAIT):
                packets.append(packet)
    return [packet for packet in packets if {packet[12:16], packet[16:20]} == ends]


@check("swarm")
def encryption():
    """Every overlay is WireGuard on the wire, with `--opt encrypted` or without."""
    ONE.needs_kernel()
    word = secrets.token_hex(16)
    page = f"$(yes {word} | head -n 1000)"
    for name, option in (("usual", ""), ("secret", "--opt encrypted")):
        THREE.docker(f"network create -d overlay --attachable {option} {name}")
        each((ONE, TWO), lambda server: server.docker(f"run -d --name {name}-{server.name} --network {name} {serving(page)}"))

        def fetch():
            same(ONE.docker(f"exec {name}-{ONE.name} timeout 30 wget -q -O - http://{name}-{TWO.name}/").count(word), 1000, "words in the page")

        def travels():
            packets = watch(fetch)
            assert not any(word.encode() in packet for packet in packets), f"the page crossed the network {name} in clear"
            tunnelled = sum(len(packet) for packet in packets if packet[9] == socket.IPPROTO_UDP and packet[22:24] == struct.pack("!H", 7946))
            expect(tunnelled > 1000 * len(word), f"on the network {name}, {tunnelled} bytes were WireGuard's")

        eventually(travels, 180)
        each((ONE, TWO), lambda server: server.docker(f"rm -f {name}-{server.name}"))


@check("swarm")
def registry():
    """An image is built, pushed to a registry in the swarm, and run from there on every node."""
    THREE.docker("service create --detach --name registry --publish 5000:5000 --constraint node.hostname==server-3 registry:2")
    tasks_of("registry", 1)
    word, image = secrets.token_hex(4), "127.0.0.1:5000/page:1"
    ONE.write("/root/page/Dockerfile", f'FROM busybox\nRUN mkdir /www && echo {word} >/www/index.html\nCMD ["httpd", "-f", "-h", "/www"]\n')
    ONE.sh(f"docker build -t {image} page")
    eventually(lambda: ONE.docker(f"push {image}"), 120)
    ONE.docker(f"rmi {image}")
    expect('"1"' in get(TWO.address, 5000, "/v2/page/tags/list"), "the registry lacks the tag")
    THREE.docker(f"service create --detach --name page --mode global --init --publish mode=host,published=8070,target=80 {image}")
    tasks_of("page", 3)
    for server in SERVERS:
        answers(server, 8070, word)
    THREE.docker("service rm page registry")


DATABASE = """
services:
  db:
    image: postgres
    environment: {PGDATA: /var/lib/postgresql/data, POSTGRES_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    volumes: ["db:/var/lib/postgresql/data"]
    deploy:
      placement: {constraints: [node.labels.disk == ssd]}
volumes: {db: {}}
secrets: {password: {file: password}}
"""


def ask_database(server, question):
    def ask():
        container = server.docker("ps -q -f name=data_db")
        expect(container, f"the database does not run on {server.name}")
        return server.docker(f'exec {container} sh -c "PGPASSWORD=$(cat /run/secrets/password) psql -h 127.0.0.1 -U postgres -Atc \\"{question}\\""')
    return eventually(ask)


@check("swarm")
def database():
    """A stack's PostgreSQL keeps its rows when its volume moves to another server."""
    THREE.docker("node update --label-add disk=ssd server-3")
    THREE.write("/root/data/password", secrets.token_hex(8))
    THREE.write("/root/data/compose.yaml", DATABASE)
    THREE.sh("docker stack deploy -c data/compose.yaml data")
    ask_database(THREE, "create table orders as select 'honey' as item")
    THREE.docker("node update --label-add disk=ssd server-1")
    THREE.panal("volume move data_db server-1")
    same(ask_database(ONE, "select item from orders"), "honey", "the orders")


@check("install")
def authority():
    """A registry with a private authority is trusted through certs.d or the system's bundle, without a restart."""
    keys = WORK / "authority"
    run("sh", "-ec", f"""mkdir -p {keys}; cd {keys}
        new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
        $new -subj /CN=authority -keyout ca.key -out ca.crt
        for name in registry client; do
            $new -subj /CN=$name -keyout $name.key -out $name.cert -CA ca.crt -CAkey ca.key \\
                -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:$name.example
        done""")
    tls = f"certificate: {keys}/registry.cert, key: {keys}/registry.key"
    registries = [start_registry("private", f"{STRANGER}:443", f"tls: {{{tls}}}"),
                  start_registry("mutual", f"{STRANGER}:5443", f"tls: {{{tls}, clientcas: [{keys}/ca.crt]}}")]
    daemon = ONE.sh("systemctl show -P MainPID panal")
    try:
        private, mutual, folder = "registry.example/library/busybox", "registry.example:5443/library/busybox", "/etc/docker/certs.d/registry.example:5443"
        expect("certs.d" in ONE.docker(f"pull {private}", fails=True), "the refusal does not name certs.d")
        ONE.write(f"{folder}/ca.crt", (keys / "ca.crt").read_text())
        ONE.docker(f"pull {mutual}", fails=True)
        for name in ("client.cert", "client.key"):
            ONE.write(f"{folder}/{name}", (keys / name).read_text())
        ONE.docker(f"pull {mutual}")
        ONE.docker(f"pull {private}", fails=True)
        ONE.write("/usr/local/share/ca-certificates/company.crt", (keys / "ca.crt").read_text())
        ONE.sh("update-ca-certificates")
        ONE.docker(f"pull {private}")
        same(ONE.docker(f"run --rm --pull never --network none {private} echo pulled"), "pulled", "the image's answer")
        same(ONE.sh("systemctl show -P MainPID panal"), daemon, "the daemon's process")
    finally:
        for process in registries:
            process.kill()


def both_answer(server):
    answers(server, 8080, "panal")
    answers(server, 8081, "docker")
    shop_answers([server])


@check("ports")
def docker():
    """Docker and Panal keep their own bridges, addresses and ports, whichever was installed first."""
    ONE.sh("apt install -y docker.io")
    start_dockers(ONE, "after", 8081)
    for server, name in ((ONE, "after"), (TWO, "before")):
        same(server.sh("docker ps --format {{.Names}}"), name, f"Docker's containers on {server.name}")
        both_answer(server)
        has_way_out(server, "exec plain")
        with internet() as address:
            same(server.sh(f"docker exec {name} timeout 20 wget -q -O - {address}"), server.address, "the address of Docker's container")
        networks = re.findall(r"^(\S+) dev \S+ proto kernel", server.sh("ip route"), re.M)
        expect(len(networks) > 3 and len(set(networks)) == len(networks), f"two bridges have one subnet: {networks}")


@check("ports")
def stop():
    """After `systemctl stop panal` nothing starts the daemon again, and containers go on."""
    container = ONE.docker("inspect -f {{.State.Pid}} plain")
    ONE.sh("systemctl stop panal")
    try:
        ONE.docker("version", fails=True)
        same(ONE.sh("systemctl show -P ActiveState panal.service panal.socket").split(), ["inactive"] * 2, "the service and its socket")
        answers(ONE, 8080, "panal")
    finally:
        ONE.sh("systemctl start panal")
    same(ONE.docker("inspect -f {{.State.Pid}} plain"), container, "the container's process")
    eventually(is_whole)


@check("docker")
def reboot():
    """A reboot waits for a container with --stop-timeout 120, and everything comes back."""
    ONE.needs_kernel()
    ONE.docker("run -d --name slow --stop-timeout 120 -v /srv/slow:/out busybox "
               "sh -c 'trap \"sleep 100; echo saved >/out/state; exit\" TERM; echo running >/out/state; sleep 9999 & wait'")
    eventually(lambda: ONE.sh("grep running /srv/slow/state"), 60)
    ONE.reboot()
    same(ONE.sh("cat /srv/slow/state"), "saved", "what the slow container wrote")
    eventually(is_whole)
    tasks_of("shop_web", 3)
    both_answer(ONE)
    has_way_out(ONE, "exec plain")
    same(ONE.docker("exec plain cat /proc/1/attr/current"), "panal-default (enforce)", "the label of a container that started at boot")
    is_for_nodes(ONE, 7946)
    if "data_db" in THREE.docker("service ls"):
        same(ask_database(ONE, "select item from orders"), "honey", "the orders")


@check("docker")
def forward_drop():
    """Without ufw, published ports answer through the policy DROP that Docker sets."""
    # Docker and Panal set it only if they are the one that switches forwarding on; either may be first here.
    TWO.sh("ufw disable; systemctl stop docker; sysctl -w net.ipv4.ip_forward=0; systemctl start docker")
    eventually(lambda: TWO.sh("iptables -S FORWARD | grep -x -e '-P FORWARD DROP'"), 60)
    both_answer(TWO)
    new_network_works(TWO)


@check("stack")
def nftables():
    """Ports answer through an administrator's own rules, and a saved ruleset loads at the next boot."""
    TWO.needs_kernel()
    # What iptables writes, for ufw and Docker, is not for nft to save.
    TWO.sh("ufw disable; systemctl disable --now docker.socket docker; nft flush ruleset; nft -f -", input=RULES)
    shop_answers([TWO])
    TWO.sh("(echo flush ruleset; nft list ruleset) >/etc/nftables.conf; grep -q 'table inet panal ' /etc/nftables.conf")
    TWO.sh("nft -c -f /etc/nftables.conf; systemctl enable nftables")
    # The saved copy is stale from here on.
    THREE.docker("service update --detach --publish-add 81:80 shop_web")
    TWO.reboot()
    TWO.sh("systemctl is-active nftables; nft list chain inet own input | grep 'policy drop'")
    eventually(is_whole)
    tasks_of("shop_web", 3)
    shop_answers([TWO])
    eventually(lambda: get(TWO.address, 81), 120)
    new_network_works(TWO)
    is_for_nodes(TWO, 7946)


def start_firewalld():
    TWO.needs_kernel()
    TWO.sh("ufw disable; systemctl disable nftables; nft destroy table inet own; apt install -y firewalld; systemctl start firewalld")


@check("stack")
def firewalld():
    """Ports answer through a firewalld that is installed later, also after it reloads."""
    start_firewalld()
    for _ in range(2):
        eventually(lambda: TWO.sh("nft list table inet firewalld | grep -c reject"), 180)
        shop_answers([TWO])
        eventually(is_whole)
        new_network_works(TWO)
        is_for_nodes(TWO, 7946)
        TWO.sh("firewall-cmd --reload")


@check("routes")
def firewalld_routes():
    """A route answers through firewalld, also after it reloads and after a reboot."""
    start_firewalld()
    create_route()
    for event in (lambda: None, lambda: TWO.sh("firewall-cmd --reload"), TWO.reboot):
        event()
        eventually(lambda: TWO.sh("nft list table inet firewalld | grep -c reject"), 180)
        eventually(lambda: ask_route(TWO))


def is_purged(server):
    # An idle worker of the kernel keeps the name of the last tunnel that it has served.
    left = server.sh("{ ip -br link; nft list ruleset; cat /proc/mounts; ps -e -o args; ls -d /etc/* /run/* /var/lib/* /usr/lib/* /sys/fs/cgroup/*; } "
                     "| grep -i '[p]anal' | grep -v '^.kworker/' || :")
    same(left, "", "what is left")
    same(server.sh("ss -Hlun 'sport = :7946'"), "", "the tunnels' socket")


@check("routes")
def purge_routes():
    """`apt purge` ends HAProxy on a node that has not left its swarm."""
    create_route()
    eventually(lambda: ask_route(TWO))
    TWO.sh("apt purge -y panal")
    eventually(lambda: is_purged(TWO), 60)
    remove_route(SERVERS)


@check("docker")
def purge():
    """`apt purge` leaves nothing of Panal, and all of Docker."""
    ONE.docker("swarm leave")
    ONE.sh("docker network create kept")
    bridges = "ip -br link | grep -o -E '^(docker0|br-[0-9a-f]+)'"
    dockers = ONE.sh(bridges)
    # As if Docker had come from an archive: dpkg's scripts do not look into /usr/local.
    ONE.sh("mv /usr/sbin/dockerd /usr/local/sbin/; apt purge -y panal; mv /usr/local/sbin/dockerd /usr/sbin/")
    same(ONE.sh(bridges), dockers, "Docker's bridges")
    answers(ONE, 8081, "docker")
    expect(not is_open(ONE.address, 8080), "Panal's published port still answers")
    is_purged(ONE)
