"""The part `upgrade`: a swarm of the former release gets this one, node by node and under load.

Three managers and a worker run on this host's kernel. The worker has PostgreSQL and, in a directory, its backups. On each node a writer
finds the database by its name for each row, and a stranger asks each node for pages, at published ports and at a route. A deployer has a key,
one service sleeps, and another has labels that only the former release takes.
"""
import contextlib
import http.client
import json
import socket
import ssl
import threading
import time

import repository
from servers import MIRROR, STRANGER, WORK, Server, each, eventually, expect, run, same, say

SERVERS = *MANAGERS, WORKER = [Server(number, is_virtual=False) for number in (6, 7, 8, 9)]
FORMER = WORK / "former.deb"
ROOT, CLIENT = WORK / "routes.pem", WORK / "deployer"
PORTS = 8080, 81, 443
# Services, each with a label that has no effect, and with the option that sets it.
WRONG_LABELS = {
    "shop_misspelt": ("io.panel.https.compress", "--label {}=true"),
    "shop_misplaced": ("io.panal.backup.to", "--container-label {}=backups"),
    "shop_unsaved": ("io.panal.backups.to", "--mount source=unsaved,target=/data,volume-label={}=backups"),
}
STACK = f"""
services:
  db:
    image: postgres
    environment: {{PGDATA: /var/lib/postgresql/data, POSTGRES_HOST_AUTH_METHOD: trust}}
    volumes: ["db:/var/lib/postgresql/data"]
    deploy:
      placement: {{constraints: [node.hostname == {WORKER.name}]}}
  web:
    image: nginx
    ports: ["8080:80"]
    deploy: {{mode: global}}
  changing:
    image: nginx
    ports: ["81:80"]
    deploy:
      replicas: 4
      labels: {{io.panal.https: "shop.test:80"}}
      update_config: {{order: start-first, parallelism: 2, monitor: 1s}}
volumes:
  db:
    labels: {{io.panal.backup.to: backups}}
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


def visit(server, port, name="shop.test"):
    """Fails unless nginx answers; at a route, with a certificate of the authority that the former release has made."""
    try:
        with contextlib.closing(http.client.HTTPConnection(name)) as connection:
            connection.sock = socket.create_connection((server.address, port), 20, (STRANGER, 0))
            if port == 443:
                connection.sock = ssl.create_default_context(cafile=ROOT).wrap_socket(connection.sock, server_hostname=name)
            connection.request("GET", "/")
            expect(b"nginx" in (response := connection.getresponse()).read() and response.status == 200, f"status {response.status}")
    except OSError as failure:
        expect(False, f"{name}: {failure!r}")


class Visitor(threading.Thread):
    """Asks one server for pages, each once and on a new connection."""

    def __init__(self, server):
        super().__init__(daemon=True)
        self.server, self.is_wanted, self.seconds, self.failures = server, True, [], []

    def run(self):
        while self.is_wanted:
            port, began = PORTS[len(self.seconds) % len(PORTS)], time.monotonic()
            try:
                visit(self.server, port)
            except Exception as failure:
                self.failures.append(f"{time.strftime('%H:%M:%S')} {self.server.name}:{port} {failure!r}")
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


def ask(question):
    return eventually(lambda: WORKER.docker(f'exec {WORKER.docker("ps -q -f name=shop_db")} psql -h 127.0.0.1 -U postgres -Atc "{question}"'), 180)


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
    first.write("/root/shop.yml", STACK)
    first.panal("stack deploy -c shop.yml shop")
    ask("create table if not exists rows (name text primary key)")
    first.docker("service create -q --name shop_writer --mode global --network shop_default --hostname {{.Node.Hostname}} "
                 "--mount type=bind,source=/srv/writer,target=/out --entrypoint bash postgres /out/write")
    for service, (label, option) in WRONG_LABELS.items():
        first.docker(f"service create -d --name {service} {option.format(label)} nginx")
    eventually(lambda: same(len(containers()), 1 + 4 + 2 * len(SERVERS) + len(WRONG_LABELS), "the containers"), 120)
    ROOT.write_text(first.panal("route ca"))
    each(SERVERS, lambda server: eventually(lambda: visit(server, 443), 60))
    first.panal("user add writer --deploy blog --names blog.test >writer.zip")
    run("sh", "-c", 'base64 -d | docker --config "$0" context import writer -', CLIENT, input=first.sh("base64 writer.zip"))
    eventually(lambda: deployer("stack deploy -d -c - blog", input=SLEEPER), 60)


def deployer(line, **options):
    return run("docker", "--config", CLIENT, "--context", "writer", *line.split(), **options)


def wait_for_sleep():
    eventually(lambda: same(deployer("service ls --format {{.Name}}={{.Replicas}}"), "blog_web=0/0", "what the deployer sees"), 120)
    eventually(lambda: same(containers("blog_"), set(), "the containers of the sleeping service"), 60)


def wake(server):
    """One request, which is not repeated."""
    wait_for_sleep()
    visit(server, 443, "blog.test")


def check_refusals(manager):
    """What a node of the former release would pass over."""
    for line in ("service update -d --label-add io.panal.max-unavailable=1 shop_changing", "user update writer --max-cpus 2",
                 "service update -d --label-add io.panal.fence=true shop_db"):
        output = manager.sh(f"panal {line}", fails=True)
        expect("upgrade it first" in output, f"panal {line}: {output}")


def check_wrong_labels(manager):
    """They are named and refused, and yet their services get new tasks."""
    output = manager.panal("doctor || :")
    for service, (label, option) in WRONG_LABELS.items():
        expect(any(service in line and label in line for line in output.splitlines()), f"panal doctor does not name {label}: {output}")
        expect(label in manager.docker(f"service create -d {option.format(label)} nginx", fails=True), f"{label} is not refused by its name")
        before = containers(service)
        each(SERVERS, lambda server: server.sh(f"docker ps -q -f name={service} | xargs -r docker kill"))
        eventually(lambda: same(len(containers(service) - before), 1, f"the new tasks of {service}"), 60)
        manager.docker(f"service rm {service}")


@contextlib.contextmanager
def restarting_nothing(what):
    before, began = containers(), time.monotonic()
    yield
    chief = leader()
    same(sorted(containers() ^ before), [], f"the containers that have ended or begun ({what})")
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
        pairs = ", ".join(f"{chief.address} . {other.address}, {other.address} . {chief.address}" for other in others)
        with restarting_nothing(f"cut {chief.name} off"):
            run("nft", "-f", "-", input=f"""table ip cut {{ chain forward {{ type filter hook forward priority 0
                ip saddr . ip daddr {{ {pairs} }} tcp dport 2377 reject with tcp reset; }}; }}""")
            try:
                eventually(lambda: expect(any(nodes(others[0])[other.name][1] == "Leader" for other in others), "nobody else leads"), 60)
            finally:
                run("nft", "delete table ip cut")
    expect(False, f"{' or '.join(server.name for server in desired)} is never elected")


def update_service(manager, round):
    """`asked` has another release than the leader, and forwards the request and the question of `panal doctor`."""
    manager.docker(f"service update -q --env-add ROUND={round} shop_changing", timeout=300)
    eventually(lambda: same([f"ROUND={round}" in container for container in containers("shop_changing")], [True] * 4, "the updated containers"), 120)
    eventually(lambda: is_healthy(manager, "WRONG  labels: "), 120)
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
    check_refusals(second)
    install_newer(first, version)
    elect([first, second])
    elect([third])
    update_service(first, 2)
    elect([first, second])
    update_service(third, 3)
    mixed = back_up()
    install_newer(third, version)
    install_newer(WORKER, version)
    return mixed


def is_healthy(server, *expected):
    """The servers have this host's clock and Debian's runc, which no upgrade of Panal changes."""
    report = server.panal("doctor || :").splitlines()
    expect("ok     daemon" in report, f"panal doctor has not examined {server.name}: {report}")
    same([line for line in report if not line.startswith(("ok ", " ", "WRONG  clock: the clock is not synchronised", "WRONG  programs: runc ", *expected))],
         [], f"what panal doctor finds on {server.name}")


def upgrade():
    previous, version = version_of(FORMER), version_of(WORK / repository.PACKAGE)
    create_swarm()
    deploy()
    wait_for_sleep()
    say(f"  a swarm of {previous} runs")
    lasting = containers() - containers("shop_changing")
    visitors = [Visitor(server) for server in SERVERS]
    try:
        each(visitors, Visitor.start)
        eventually(lambda: same(len({row.partition("/")[0] for row in written()}), len(SERVERS), "writers that have written"), 60)
        saved = written()
        snapshots = [back_up()]
        snapshots += [upgrade_nodes(version), back_up()]
        each(SERVERS, lambda server: server.sh("cd /srv/writer; touch stop; timeout 60 sh -c 'until [ -e stopped ]; do sleep 0.2; done'"))
    finally:
        for visitor in visitors:
            visitor.is_wanted = False
    each(visitors, Visitor.join)
    rows, tried = set(ask("select name from rows").split()), attempts()
    seconds = [duration for visitor in visitors for duration in visitor.seconds]
    failures = [failure for visitor in visitors for failure in visitor.failures] + [" ".join(line[1:]) for line in tried if line[0] != "written"]
    figures = (f"{previous} to {version}: {len(seconds)} requests, slowest {max(seconds):.1f} s; "
               f"{len(tried)} rows, slowest {max(int(line[2]) for line in tried) / 1000:.1f} s; {len(failures)} failed")
    say(f"  {figures}")
    same(sorted(written() - rows), [], "the acknowledged rows that are lost")
    same(sorted(lasting - containers()), [], "the containers that have ended")

    manager = leader()
    wake(WORKER)
    deployer("stack deploy -d -c - blog", input=SLEEPER)
    deployer("service rm shop_web", fails=True)
    check_wrong_labels(manager)
    say("  the deployer's key works, the sleeping service wakes, and wrong labels are named")
    listed = manager.panal("volume snapshots shop_db")
    expect(all(snapshot in listed for snapshot in snapshots), f"not all of the snapshots {snapshots} are listed: {listed}")
    manager.panal(f"volume restore shop_db {snapshots[0]}")
    restored = set(ask("select name from rows").split())
    expect(saved <= restored < rows, f"the backup of {previous} has {len(restored)} of {len(rows)} rows, and lacks {sorted(saved - restored)}")
    manager.panal("volume restore shop_db")
    expect(restored < set(ask("select name from rows").split()) <= rows, f"the backup of {version} has no later rows than that of {previous}")
    say(f"  the backups of {previous} and of {version} restore")
    each(SERVERS, lambda server: eventually(lambda: is_healthy(server), 120))
    expect(not failures, f"{len(failures)} requests and rows have failed:\n" + "\n".join(failures[:40]))
    return figures
