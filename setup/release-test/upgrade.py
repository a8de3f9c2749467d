"""The part `upgrade`: a swarm of the former release gets this one, node by node and under load.

Three managers and a worker run on this host's kernel. The worker has a fenced PostgreSQL and, in a directory, its backups; a manager has
the standby. On each node a writer finds the database by its name for each row. A stranger asks each node and a moving address for pages, at
published ports and at a route. A deployer and a viewer have keys, and one service sleeps. A capture reads all packets between the nodes.
"""
import contextlib
import http.client
import json
import socket
import ssl
import threading
import time

import dashboard
import failover
import repository
from capture import TUNNELLED, Capture
from servers import LAN, MIRROR, STRANGER, WORK, Server, each, eventually, expect, run, same, say

SERVERS = *MANAGERS, WORKER = [Server(number, is_virtual=False, is_on_lan=True) for number in (6, 7, 8, 9)]
FORMER = WORK / "former.deb"
ROOT, CLIENT = WORK / "routes.pem", WORK / "client"
PORTS = 8080, 81, 443
ADDRESS = str(LAN[20])
# The services that each user sees.
USERS = {"deployer": ["blog_web"], "viewer": ["shop_changing", "shop_db", "shop_web"]}
STANDBY = """\
      io.panal.volume.standby: 30s
      io.panal.volume.takeover: auto
"""
STACK = """
services:
  db:
    image: postgres
    environment: {PGDATA: /var/lib/postgresql/data, POSTGRES_HOST_AUTH_METHOD: trust}
    volumes: ["db:/var/lib/postgresql/data"]
    deploy:
      placement: {constraints: [node.labels.disk == ssd]}
  web:
    image: nginx
    ports: ["8080:80"]
    deploy: {mode: global}
  changing:
    image: nginx
    ports: ["81:80"]
    deploy:
      replicas: 4
      labels: {io.panal.https: "shop.test:80"}
      update_config: {order: start-first, parallelism: 2, monitor: 1s}
volumes:
  db:
    labels:
      io.panal.backup.to: backups
"""
SLEEPER = """
services:
  web:
    image: nginx
    deploy:
      labels: {io.panal.https: "blog.test:80", io.panal.scale.min: "0", io.panal.scale.max: "2", io.panal.scale.requests: "20", io.panal.scale.idle: 10s}
"""
# It tries each row once. Debian's psql in /usr/bin is a slow script.
WRITER = """
psql=$(echo /usr/lib/postgresql/*/bin/psql)
number=0
until [ -e /out/stop ]; do
    number=$((number + 1)) began=$(date +%s%3N)
    if said=$($psql -h db -U postgres -qc "insert into rows values ('$HOSTNAME/$number')" 2>&1); then outcome=written; else outcome=failed; fi
    echo $outcome $HOSTNAME/$number $(($(date +%s%3N) - began)) $(date +%T) $said >>/out/rows
    sleep 0.3
done
touch /out/stopped
exec sleep infinity
"""
# What a capture must never find, and what it may find only until the swarm has moved into the tunnels.
SEALED_TEXT, PLAIN_TEXTS = "a text on an encrypted network", ["insert into rows", "nginx"]
SENDER = f"""
while sleep 1; do
    for address in $(getent ahostsv4 tasks.sender | cut -d ' ' -f 1 | uniq); do echo {SEALED_TEXT} >/dev/udp/$address/9; done
done
"""


def visit(address, port, name="shop.test"):
    """Fails unless nginx answers; at a route, with a certificate of the authority that the former release has made."""
    try:
        with contextlib.closing(http.client.HTTPConnection(name)) as connection:
            connection.sock = socket.create_connection((address, port), 20, (STRANGER, 0))
            if port == 443:
                connection.sock = ssl.create_default_context(cafile=ROOT).wrap_socket(connection.sock, server_hostname=name)
            connection.request("GET", "/")
            expect(b"nginx" in (response := connection.getresponse()).read() and response.status == 200, f"status {response.status}")
    except OSError as failure:
        expect(False, f"{name}: {failure!r}")


class Visitor(threading.Thread):
    """Asks one address for pages, each once and on a new connection."""

    def __init__(self, address):
        super().__init__(daemon=True)
        self.address, self.is_wanted, self.seconds, self.failures = address, True, [], []

    def run(self):
        while self.is_wanted:
            port, began = PORTS[len(self.seconds) % len(PORTS)], time.monotonic()
            try:
                visit(self.address, port)
            except Exception as failure:
                self.failures.append(f"{time.strftime('%H:%M:%S')} {self.address}:{port} {failure!r}")
            self.seconds.append(time.monotonic() - began)
            time.sleep(0.04)


def version_of(package):
    """Without the commit that follows it outside a release."""
    return run("dpkg-deb", "--field", package, "Version").partition("+")[0]


def nodes(manager):
    lines = manager.docker("node ls --format '{{.Hostname}},{{.Status}},{{.ManagerStatus}},{{.EngineVersion}}'", timeout=60)
    return {name: rest for name, *rest in (line.split(",") for line in lines.splitlines())}


def leader():
    """Waits until all managers know the same one, and all nodes are ready."""
    def agreed():
        known = each(MANAGERS, nodes)
        expect(all(other == known[0] for other in known), f"the managers disagree: {known}")
        same(sorted((state, role) for state, role, _ in known[0].values()),
             [("Ready", role) for role in ("", "Leader", "Reachable", "Reachable")], "the nodes")
        return next(server for server in MANAGERS if known[0][server.name][1] == "Leader")
    return eventually(agreed, 120)


def containers(service="shop_"):
    """Those that run, each with its process and the time of its start."""
    def on(server):
        ids = server.docker(f"ps -q -f name={service}").split()
        return server.docker(f"inspect -f '{{{{.Name}}}} {{{{.State.Pid}}}} {{{{.State.StartedAt}}}} {{{{.Config.Env}}}}' {' '.join(ids)}") if ids else ""
    return set("\n".join(each(SERVERS, on)).splitlines()) - {""}


def ask(question, server=WORKER):
    return eventually(lambda: server.docker(f'exec {server.docker("ps -q -f name=shop_db")} psql -h 127.0.0.1 -U postgres -Atc "{question}"'), 180)


def attempts():
    """The writers' lines: outcome, row, milliseconds, time, and what psql has said."""
    return [line.split(" ", 4) for server in SERVERS for line in server.sh("cat /srv/writer/rows").splitlines()]


def written():
    return {row for outcome, row, *_ in attempts() if outcome == "written"}


def back_up():
    """Returns the new snapshot."""
    manager = leader()
    manager.panal("volume backup shop_db")
    return json.loads(manager.panal("volume inspect shop_db"))[0]["LastGoodBackup"]["Snapshot"][:8]


def create_swarm():
    def install(server):
        server.boot()
        server.write("/etc/panal/daemon.json", json.dumps({"registry-mirrors": [f"http://{MIRROR}"]}))
        server.copy(FORMER)
        server.sh(f"apt-get install -y ./{FORMER.name}; mkdir /srv/writer; docker pull -q postgres; docker pull -q nginx")
        server.write("/srv/writer/write", WRITER)
        server.write("/srv/writer/send", SENDER)

    each(SERVERS, install)
    first = MANAGERS[0]
    first.sh(f"docker swarm init --advertise-addr {first.address}")
    for server in SERVERS[1:]:
        server.sh(first.panal("swarm invite --manager" if server in MANAGERS else "swarm invite"))
    first.panal("swarm invite --revoke")
    leader()


def deploy():
    first = MANAGERS[0]
    first.docker("secret create backups -", input="RESTIC_REPOSITORY=/var/backups/panal\nRESTIC_PASSWORD=the password of the upgrade's test\n")
    first.docker(f"node update --label-add disk=ssd {WORKER.name}")
    first.write("/root/shop.yml", STACK)
    first.panal("stack deploy -c shop.yml shop")
    ask("create table if not exists rows (name text primary key)")
    # The managers suit the database only now that its volume is on the worker.
    for server in MANAGERS:
        first.docker(f"node update --label-add disk=ssd {server.name}")
    first.write("/root/shop.yml", STACK + STANDBY)
    first.panal("stack deploy -c shop.yml shop")
    ask("select 1")
    first.docker("service create -q --name shop_writer --mode global --network shop_default --hostname {{.Node.Hostname}} "
                 "--mount type=bind,source=/srv/writer,target=/out --entrypoint bash postgres /out/write")
    first.docker("network create -d overlay --opt encrypted sealed")
    first.docker("service create -q --name sender --mode global --network sealed "
                 "--mount type=bind,source=/srv/writer,target=/out --entrypoint bash postgres /out/send")
    eventually(lambda: same(len(containers()), 1 + 4 + 2 * len(SERVERS), "the containers"), 120)
    ROOT.write_text(first.panal("route ca"))
    each(SERVERS, lambda server: eventually(lambda: visit(server.address, 443), 60))
    first.panal(f"address add --constraint node.role==manager {ADDRESS}")
    for user, rights in ("deployer", "--deploy blog --names blog.test"), ("viewer", "--view shop"):
        first.panal(f"user add {user} {rights} >{user}.zip")
        run("sh", "-c", 'base64 -d | docker --config "$0" context import "$1" -', CLIENT, user, input=first.sh(f"base64 {user}.zip"))
    eventually(lambda: deployer("stack deploy -d -c - blog", input=SLEEPER), 60)


def run_as(user, manager, line, **options):
    """Runs a docker command at any manager, with the key that the former release has issued."""
    context = json.loads(run("docker", "--config", CLIENT, "context", "inspect", user))[0]
    host = context["Endpoints"]["docker"]["Host"].replace(MANAGERS[0].address, manager.address)
    return run("env", f"DOCKER_CERT_PATH={context['Storage']['TLSPath']}/docker", "docker", "--tlsverify", "-H", host, *line.split(), **options)


def deployer(line, **options):
    return run_as("deployer", MANAGERS[0], line, **options)


def check_keys(manager):
    """Each key has exactly its rights, at the first attempt."""
    for user, services in USERS.items():
        same(sorted(run_as(user, manager, "service ls --format {{.Name}}").split()), services, f"what the {user} sees at {manager.name}")
        run_as(user, manager, "service rm shop_web", fails=True)
    run_as("deployer", manager, "stack deploy -d -c - blog", input=SLEEPER)


def wait_for_sleep():
    eventually(lambda: same(deployer("service ls --format {{.Name}}={{.Replicas}}"), "blog_web=0/0", "what the deployer sees"), 120)
    eventually(lambda: same(containers("blog_"), set(), "the containers of the sleeping service"), 60)


def wake(server):
    """One request, which is not repeated."""
    wait_for_sleep()
    visit(server.address, 443, "blog.test")


def check_skipped_release(server):
    """On a running worker, the package refuses to replace a release before the former one, which dpkg's database claims here."""
    def record(version):
        server.sh(f"sed -i '/^Package: panal$/,/^$/s/^Version: .*/Version: {version}/' /var/lib/dpkg/status")

    state = "systemctl show -P MainPID panal; sha256sum /usr/lib/panal/lib/panal-*.jar"
    before = server.sh(state)
    server.copy(WORK / repository.PACKAGE)
    record("0.2.0")
    output = server.sh(f"dpkg -i {repository.PACKAGE}", fails=True)
    record(version_of(FORMER))
    expect(f"upgrade all nodes to {version_of(FORMER)} first" in output, f"the package fails for another reason: {output}")
    same(server.sh(state), before, "the daemon and its files after the refusal")


@contextlib.contextmanager
def cutting_off(server, others, rule):
    """Applies a rule of nftables to the packets between one server and the others."""
    pairs = ", ".join(f"{server.address} . {other.address}, {other.address} . {server.address}" for other in others)
    run("nft", "-f", "-", input=f"table ip cut {{ chain forward {{ type filter hook forward priority 0; ip saddr . ip daddr {{ {pairs} }} {rule}; }}; }}")
    try:
        yield
    finally:
        run("nft", "delete table ip cut")


@contextlib.contextmanager
def restarting_nothing(what):
    before, began = containers(), time.monotonic()
    yield
    chief = leader()
    same(sorted(containers() ^ before), [], f"the containers that have ended or begun ({what})")
    for manager in MANAGERS:
        check_keys(manager)
    say(f"  {what} ({time.monotonic() - began:.0f} s); {chief.name} leads with {nodes(chief)[chief.name][2]}")


def install_newer(server, version):
    with restarting_nothing(f"upgraded {server.name}"):
        repository.add(server)
        # As docs/guides/upgrade.md says. `apt-get upgrade` may keep a package back that needs a further one.
        server.sh("apt-get update && apt-get install -y --only-upgrade panal")
        # Between two releases both daemons name the same version, and only their packages differ.
        same(server.sh("dpkg-query -W -f '${Version}' panal"), run("dpkg-deb", "--field", WORK / repository.PACKAGE, "Version"), f"the package on {server.name}")
        eventually(lambda: expect(version in nodes(server if server in MANAGERS else MANAGERS[0])[server.name][2], f"{server.name} does not run {version}"), 120)


def elect(desired):
    """Cuts each other leader off from the managers until they have another one. No daemon restarts."""
    for _ in range(12):
        if (chief := leader()) in desired:
            return
        others = [server for server in MANAGERS if server is not chief]
        with restarting_nothing(f"cut {chief.name} off"), cutting_off(chief, others, "tcp dport 2377 reject with tcp reset"):
            eventually(lambda: expect(any(nodes(others[0])[other.name][1] == "Leader" for other in others), "nobody else leads"), 60)
    expect(False, f"{' or '.join(server.name for server in desired)} is never elected")


def update_service(manager, round):
    """`manager` has another release than the leader, and forwards the request and the question of `panal doctor`."""
    manager.docker(f"service update -q --env-add ROUND={round} shop_changing", timeout=300)
    eventually(lambda: same([f"ROUND={round}" in container for container in containers("shop_changing")], [True] * 4, "the updated containers"), 120)
    eventually(lambda: is_healthy(manager, "WRONG  networks: traffic between the nodes is not encrypted yet: WireGuard waits for the upgrade"), 120)
    wake(manager)
    say(f"  updated a service and woke another through {manager.name}")


def upgrade_nodes(version):
    """Returns the snapshot that the former worker makes for a newer leader."""
    # Managers stand for election in the order of their ids (core's Candidacy), so the last one gets the part that need not lead.
    first, third, second = sorted(MANAGERS, key=lambda server: server.docker("info -f {{.Swarm.NodeID}}"))
    elect([first])
    install_newer(second, version)
    elect([first])
    update_service(second, 1)
    install_newer(first, version)
    elect([first, second])
    elect([third])
    update_service(first, 2)
    elect([first, second])
    update_service(third, 3)
    mixed = back_up()
    install_newer(third, version)
    failover.await_standby(SERVERS)
    install_newer(WORKER, version)
    return mixed


def is_healthy(server, *awaited):
    """The servers have this host's clock and Debian's runc, which no upgrade of Panal changes."""
    report = server.panal("doctor || :").splitlines()
    expect("ok     daemon" in report, f"panal doctor has not examined {server.name}: {report}")
    expected = "ok ", " ", "note   services: service shop_db is fenced", "WRONG  clock: the clock is not synchronised", "WRONG  programs: runc "
    same([line for line in report if not line.startswith((*expected, *awaited))], [], f"what panal doctor finds on {server.name}")


def count_sealed_datagrams(server):
    """The datagrams that have reached the server's task on the encrypted network."""
    counters = server.docker(f"exec {server.docker('ps -q -f name=sender')} grep ^Udp: /proc/net/snmp").splitlines()
    return int(dict(zip(*(line.split() for line in counters)))["NoPorts"])


def check_tunnels(capture, visitors):
    """Waits until the swarm has switched by itself, and then reads the traffic of further requests and rows."""
    each(SERVERS, lambda server: eventually(lambda: expect(":4789" not in server.sh("ss -Hlun"), f"{server.name} still takes packets in clear"), 180))
    before = capture.take_counts()
    expect(all(before[text] for text in PLAIN_TEXTS), f"the capture has not seen the traffic of the former release: {before}")
    requests, rows, datagrams = [len(visitor.seconds) for visitor in visitors], len(written()), each(SERVERS, count_sealed_datagrams)
    eventually(lambda: expect(len(written()) > rows + 100 and all(len(visitor.seconds) > count + 100 for visitor, count in zip(visitors, requests)),
                              "too few rows and requests pass the tunnels"), 120)
    expect(all(count_sealed_datagrams(server) > count for server, count in zip(SERVERS, datagrams)), "the encrypted network carries nothing")
    after = capture.take_counts()
    same(before[SEALED_TEXT], 0, "the readable packets of the encrypted network during the upgrade")
    same([text for text in capture.texts if after[text]], [], "the texts that are readable after the upgrade")
    expect(after[TUNNELLED], "no packet of WireGuard passes")
    say(f"  the swarm has moved into the tunnels: {after[TUNNELLED]} packets of WireGuard since, and none readable")


def check_failover(rows):
    """Cuts the worker off until the standby has taken over, and then moves the volume back to its backups."""
    successor = failover.await_standby(SERVERS)
    with cutting_off(WORKER, MANAGERS, "drop"):
        same(sorted(rows ^ set(ask("select name from rows", successor).split())), [], "the rows that differ after the failover")
        same(WORKER.docker("ps -q -f name=shop_db"), "", "the databases on the worker")
    eventually(lambda: expect(WORKER.docker("volume ls -q -f name=shop_db.replaced"), "the worker has not set its copy aside"), 120)
    leader().panal(f"volume move shop_db {WORKER.name}")
    say(f"  the standby on {successor.name} took over with all {len(rows)} rows")


def check_dashboard():
    dashboard.sign_in(leader(), ADDRESS, "viewer")
    for manager in MANAGERS:
        dashboard.check_session(manager.address, "viewer")
        dashboard.check_unprivileged(manager)
    dashboard.stop(MANAGERS)
    say("  a link signs the viewer in at the moving address, and each manager accepts the session")


def upgrade():
    previous, version = version_of(FORMER), version_of(WORK / repository.PACKAGE)
    create_swarm()
    deploy()
    wait_for_sleep()
    check_skipped_release(WORKER)
    failover.await_standby(SERVERS)
    say(f"  a swarm of {previous} runs")
    lasting = containers() - containers("shop_changing")
    visitors = [Visitor(address) for address in (ADDRESS, *(server.address for server in SERVERS))]
    capture = Capture([server.address for server in SERVERS], [SEALED_TEXT, *PLAIN_TEXTS])
    try:
        capture.start()
        each(visitors, Visitor.start)
        eventually(lambda: same(len({row.partition("/")[0] for row in written()}), len(SERVERS), "writers that have written"), 60)
        saved = written()
        snapshots = [back_up()]
        snapshots += [upgrade_nodes(version), back_up()]
        check_tunnels(capture, visitors)
        each(SERVERS, lambda server: server.sh("cd /srv/writer; touch stop; timeout 60 sh -c 'until [ -e stopped ]; do sleep 0.2; done'"))
    finally:
        capture.is_running = False
        for visitor in visitors:
            visitor.is_wanted = False
    each(visitors, Visitor.join)
    rows, tried = set(ask("select name from rows").split()), attempts()
    seconds = [duration for visitor in visitors for duration in visitor.seconds]
    failures = [failure for visitor in visitors for failure in visitor.failures] + [" ".join(line[1:]) for line in tried if line[0] != "written"]
    figures = (f"{previous} to {version}: {len(seconds)} requests, slowest {max(seconds):.1f} s; "
               f"{len(tried)} rows, slowest {max(int(line[2]) for line in tried) / 1000:.1f} s; {len(failures)} failed")
    say("\n    ".join([f"  {figures}", *failures[:40]]))
    same(sorted(written() - rows), [], "the acknowledged rows that are lost")
    same(sorted(lasting - containers()), [], "the containers that have ended")

    wake(WORKER)
    each(SERVERS, lambda server: eventually(lambda: is_healthy(server), 120))
    check_failover(rows)
    manager = leader()
    listed = manager.panal("volume snapshots shop_db")
    expect(all(snapshot in listed for snapshot in snapshots), f"not all of the snapshots {snapshots} are listed: {listed}")
    manager.panal(f"volume restore shop_db {snapshots[0]}")
    restored = set(ask("select name from rows").split())
    expect(saved <= restored < rows, f"the backup of {previous} has {len(restored)} of {len(rows)} rows, and lacks {sorted(saved - restored)}")
    manager.panal("volume restore shop_db")
    expect(restored < set(ask("select name from rows").split()) <= rows, f"the backup of {version} has no later rows than that of {previous}")
    say(f"  the backups of {previous} and of {version} restore")
    check_dashboard()
    expect(not failures, f"{len(failures)} requests and rows have failed:\n" + "\n".join(failures[:40]))
    return figures
