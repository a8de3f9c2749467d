#!/usr/bin/env python3
"""Measures examples/apps/shop with examples/apps/patroni on three managers, under a client that never waits for a response.

    power    --rounds times, a server loses its network and then all its processes. The servers take turns, beginning with the
             primary's; each fourth round takes the synchronous replica's. Its disk loses all writes that were not flushed
    network  --cuts times, the same with only the network; the server's link stays up
    update   service update --force of each service
    drain    each server in turn is drained and made active
    reboot   each server in turn shuts down in order, without a drain, and starts

A figure is the time from the cut until the response to the first request after which none fails or is late: after 0.5 s for a
connection to the address, 1 s for a page, 2 s for a write. After each event, every acknowledged row is looked for.

Docker has no address and no routes, so its client asks a web task on a server that stays, and only writes are measured. Its stack
has DNS round robin, which needs no IPVS, and etcd has no health check, with which its members would not find each other.

    bench/shop.py panal.json; bench/shop.py docker.json --docker DIR; bench/shop.py panal.json docker.json --chart FILE.svg

Needs root, a built tree, the docker client and python3-yaml.
"""
import argparse, collections, concurrent.futures, contextlib, http.client, itertools, json, os, re, socket, ssl, statistics, subprocess, threading, time

import yaml

import chart
from managers import PROGRAM, ROOT, call

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("files", metavar="FILE.json", nargs="+", help="written after each event; read by --chart")
arguments.add_argument("--docker", metavar="DIR", help="measure Docker, whose programs are in DIR/bin")
arguments.add_argument("--only", default="update,drain,reboot,network,power")
arguments.add_argument("--rounds", type=int, default=20)
arguments.add_argument("--cuts", type=int, default=4)
arguments.add_argument("--no-address", action="store_true", help="ask a server that stays")
arguments.add_argument("--keep", action="store_true", help="keep the machines for the next run")
arguments.add_argument("--chart", metavar="FILE.svg", help="only draw the files, and print their tables")
options = arguments.parse_args()
ENGINE, SUBNET = ("Docker", "192.168.156") if options.docker else ("Panal", "192.168.157")
STORAGE = f"/var/lib/panal-bench-shop-{ENGINE.lower()}"
ADDRESSES = {f"shop-{number}": f"{SUBNET}.{99 + number}" for number in (1, 2, 3)}
NODES = list(ADDRESSES)
ADDRESS = None if options.docker or options.no_address else f"{SUBNET}.10"
SERVICES = {"postgres_etcd": 3, "postgres_db": 3, "postgres_primary": 3, "shop_web": 3 if options.docker else 2}
SOCKET = "/run/dockerd.sock" if options.docker else "/run/panal/docker.sock"
TTL = yaml.safe_load(open(f"{ROOT}/examples/apps/patroni/patroni.yaml"))["bootstrap"]["dcs"]["ttl"]
FIGURES = {"address": ("the address answers", 2), "page": ("pages are right", 6), "write": ("writes work", TTL + 10)}
FAILURES = OSError, RuntimeError, http.client.HTTPException, subprocess.TimeoutExpired
tls = ssl._create_unverified_context()
# By node, the first process of its machine.
processes = {}
staying = NODES[0]
acknowledged, numbers, events = set(), itertools.count(int(time.time() * 1000)), []


def run(*words, timeout=600, **more):
    done = subprocess.run(words, capture_output=True, text=True, timeout=timeout, **more)
    if done.returncode:
        raise RuntimeError(f"{words}: {done.stdout[-500:]} {done.stderr[-1000:]}")
    return done.stdout.strip()


def machine(*words):
    return run(f"{PROGRAM}/panal", "machine", "-s", STORAGE, *words)


def root(node):
    return f"/proc/{processes[node]}/root"


def docker(line, node=None, program=f"{options.docker}/bin/docker" if options.docker else "docker", **more):
    return run(program, *line.split(), env=dict(os.environ, DOCKER_HOST=f"unix://{root(node or staying)}{SOCKET}"), **more)


def get(path):
    return call(root(staying) + SOCKET, "GET", path, timeout=5)


def until(what, condition, seconds=180):
    end, reason = time.time() + seconds, ""
    while time.time() < end:
        try:
            if result := condition():
                return result
        except FAILURES as failure:
            reason = failure
        time.sleep(0.5)
    raise RuntimeError(f"not within {seconds} s: {what} {reason}")


def request(method, path, timeout):
    with contextlib.closing(http.client.HTTPConnection("shop.test")) as connection:
        connection.sock = socket.create_connection((ADDRESS or ADDRESSES[staying], 8000 if options.docker else 443), timeout)
        if not options.docker:
            connection.sock = tls.wrap_socket(connection.sock, server_hostname="shop.test")
        connection.request(method, path)
        response = connection.getresponse()
        text = response.read().decode()
    if response.status >= 300:
        raise RuntimeError(f"{response.status} {text[:200]}")
    return text


def write():
    number = str(next(numbers))
    request("POST", f"/orders/{number}", 10)
    acknowledged.add(number)


def page():
    if "Welcome" not in request("GET", "/", 3):
        raise RuntimeError("another page")


class Probe:
    """Starts a request at each interval."""

    def __init__(self, action, interval, late):
        self.action, self.interval, self.late, self.requests = action, interval, late, []
        threading.Thread(target=self.repeat, daemon=True).start()

    def repeat(self):
        while True:
            threading.Thread(target=self.ask, daemon=True).start()
            time.sleep(self.interval)

    def ask(self):
        self.requests.append(entry := {"began": time.time()})
        try:
            self.action()
        except FAILURES as failure:
            entry["failure"] = " ".join(str(failure).split())
        entry["ended"] = time.time()

    def is_bad(self, entry):
        return "failure" in entry or entry.get("ended", time.time()) - entry["began"] > self.late

    def is_steady(self):
        since = time.time() - self.late - 1
        return not any(self.is_bad(entry) for entry in self.requests[-500:] if entry["began"] > since or "ended" not in entry)

    def summary(self, began):
        entries = [entry for entry in self.requests if entry.get("ended", 0) > began]
        bad = [entry["began"] for entry in entries if self.is_bad(entry)]
        again = min((entry["ended"] for entry in entries if entry["began"] > bad[-1]), default=time.time()) if bad else began
        failed = [entry for entry in entries if "failure" in entry]
        return {"seconds": round(again - began, 2), "requests": len(entries), "failed": len(failed), "late": len(bad) - len(failed),
                "failed_at": [round(entry["began"] - began, 1) for entry in failed], "reasons": collections.Counter(entry["failure"] for entry in failed)}


def running():
    """The service, slot and node of each task that runs."""
    nodes = {node["ID"]: node["Description"]["Hostname"] for node in get("/nodes") if node["Status"]["State"] == "ready"}
    services = {service["ID"]: service["Spec"]["Name"] for service in get("/services")}
    return [(services[task["ServiceID"]], task.get("Slot"), nodes[task["NodeID"]]) for task in get("/tasks")
            if task["Status"]["State"] == task["DesiredState"] == "running" and task["NodeID"] in nodes]


def whole():
    """The node of each role, and PostgreSQL's timeline; None unless all tasks run and both replicas follow the primary."""
    tasks = running()
    if collections.Counter(service for service, _, _ in tasks) != SERVICES:
        return None
    homes = {f"db-{slot}": node for service, slot, node in tasks if service == "postgres_db"}
    container = docker("ps -q -f name=postgres_db").split("\n")[0]
    ask = lambda address: json.loads(docker(f"exec {container} curl -sS -m 3 {address}", timeout=10))
    members = {member["role"]: member["name"] for member in ask("127.0.0.1:8008/cluster")["members"]}
    if set(members) != {"leader", "sync_standby", "replica"}:
        return None
    primary = ask(members["leader"] + ":8008/patroni")
    if [replica["state"] for replica in primary.get("replication", [])] != ["streaming"] * 2:
        return None
    roles = {"primary": homes[members["leader"]], "synchronous": homes[members["sync_standby"]], "timeline": primary["timeline"]}
    roles |= {"leader": node["Description"]["Hostname"] for node in get("/nodes") if node["ManagerStatus"].get("Leader")}
    return roles | {"holder": node for node in NODES if f" {ADDRESS}\n" in open(f"/proc/{processes[node]}/net/fib_trie").read()}


def measure(began):
    until("the shop works", lambda: time.time() > began + 3 and all(probe.is_steady() for probe in probes.values()))
    return {name: probe.summary(began) for name, probe in probes.items()}


@contextlib.contextmanager
def event(kind, subject):
    global staying
    before = until("the stack is whole", whole)
    staying = next(node for node in NODES if node != subject)
    began = time.time()
    entry = {"kind": kind, "subject": subject, "roles": [role for role in before if before[role] == subject], "at": time.strftime("%T")}
    try:
        yield entry
        entry["new_primaries"] = until("the stack is whole", whole)["timeline"] - before["timeline"]
        if "returned" in entry:
            entry["return"] = measure(entry.pop("returned"))
        else:
            entry |= measure(began)
        expected = set(acknowledged)
        entry |= {"acknowledged": len(expected), "lost": len(expected - set(until("the rows", lambda: request("GET", "/orders", 10)).split()))}
    except FAILURES as failure:
        entry["unfinished"] = str(failure)
        raise
    finally:
        events.append(entry)
        with open(options.files[0], "w") as file:
            json.dump({"engine": ENGINE, "events": events}, file, indent=1)
    print(entry["at"], kind, subject, entry["roles"], *(f"{name} {entry[name]['seconds']} s ({entry[name]['failed']} failed)," for name in probes),
          *(f"{figure['failed']} {name} failed at the return," for name, figure in entry.get("return", {}).items() if figure["failed"]),
          f"{entry['new_primaries']} new primaries, {entry['lost']} rows lost, took {time.time() - began:.0f} s", flush=True)


def started(node):
    namespace = machine("ssh", node, "readlink /proc/1/ns/pid")
    for process in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{process}/ns/pid") == namespace and re.search(r"NSpid:.*\t1\n", open(f"/proc/{process}/status").read()):
                processes[node] = process
    if options.docker and not os.path.exists(root(node) + SOCKET):
        if not os.path.exists(f"{root(node)}/root/docker"):
            run("cp", "-rL", f"{options.docker}/bin", f"{root(node)}/root/docker")
        machine("ssh", node, f"PATH=/root/docker:$PATH setsid dockerd --data-root /var/lib/panal/docker -H unix://{SOCKET} >>/var/log/docker.log 2>&1 </dev/null &")
        until("dockerd answers", lambda: docker("version", node))


def start(node):
    machine("start", node)
    started(node)


def cuts(kind, count):
    first = NODES.index(until("the stack is whole", whole)["primary"])
    turns = itertools.cycle(NODES[first:] + NODES[:first])
    for number in range(count):
        node = until("the stack is whole", whole)["synchronous"] if number % 4 == 3 else next(turns)
        index = int(open(f"{root(node)}/sys/class/net/eth0/iflink").read())
        cable = next(link for link in json.loads(run("ip", "-j", "link")) if link["ifindex"] == index)
        with event(kind, node) as entry:
            began = time.time()
            run("ip", "link", "set", cable["ifname"], "nomaster")
            if kind == "power":
                machine("kill", node)
            until("the swarm misses the node", lambda: all(home != node for _, _, home in running()))
            entry |= measure(began)
            entry["returned"] = time.time()
            if kind == "power":
                start(node)
            else:
                run("ip", "link", "set", cable["ifname"], "master", cable["master"])


def update():
    # Without a proxy before them, Docker's client would miss its one web task.
    for service in list(SERVICES)[:3 if options.docker else 4]:
        with event("update", service):
            docker(f"service update -q --force --no-resolve-image {service}", timeout=300)


def drain():
    for node in NODES:
        with event("drain", node):
            docker(f"node update --availability drain {node}")
            until("the node is empty", lambda: not docker("ps -q", node))
            docker(f"node update --availability active {node}")


def reboot():
    for node in NODES:
        with event("reboot", node):
            if options.docker:
                machine("ssh", node, "daemon=$(cat /run/docker.pid); kill $daemon; tail --pid $daemon -f /dev/null")
            machine("stop", node)
            start(node)


def for_docker(file):
    stack = yaml.safe_load(open(file))
    for name, service in stack["services"].items():
        if name == "etcd":
            del service["healthcheck"]
        if name == "web":
            service |= {"deploy": {"mode": "global"}, "ports": [{"target": 8000, "published": 8000, "mode": "host"}]}
        service["deploy"]["endpoint_mode"] = "dnsrr"
    return yaml.safe_dump(stack)


def prepare():
    is_new = not os.path.exists(f"{STORAGE}/machines/{NODES[0]}")
    if is_new:
        machine("create", "--cidr", f"{SUBNET}.1/24", "--disk-size", "20g", *NODES)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(started, NODES))
        if is_new:
            load_images(pool)
    if is_new:
        docker(f"swarm init --advertise-addr {ADDRESSES[staying]}")
        for node in NODES[1:]:
            docker(f"swarm join --token {docker('swarm join-token -q manager')} {ADDRESSES[staying]}:2377", node)
        for secret in "postgres_admin", "postgres_shop":
            docker(f"secret create {secret} -", input=os.urandom(16).hex())
    for example, stack in ("patroni", "postgres"), ("shop", "shop"):
        directory = f"{ROOT}/examples/apps/{example}"
        if options.docker:
            docker(f"stack deploy --resolve-image never -c - {stack}", input=for_docker(f"{directory}/compose.yaml"), cwd=directory)
        else:
            docker(f"stack deploy {stack}", program=f"{PROGRAM}/panal", cwd=directory)
    if ADDRESS and f"{ADDRESS} " not in machine("ssh", staying, "panal address ls"):
        machine("ssh", staying, f"panal address add {ADDRESS}")
    until("the stack is whole", whole)
    until("the first order", lambda: request("POST", "/orders/0", 10))


def load_images(pool):
    """Panal's daemon makes them of Debian's packages; they are kept for the next run."""
    archive = "/var/cache/panal/bench-shop.tar"
    if not os.path.exists(archive):
        machine("ssh", staying, "docker pull etcd && docker pull patroni && docker save -o /root/images.tar etcd patroni")
        run("mv", f"{root(staying)}/root/images.tar", archive)
    list(pool.map(lambda node: docker(f"load -i {archive}", node), NODES))


def report(results):
    """Prints each engine's table, and returns the chart's rows."""
    rows = {}
    for result in results:
        done = [entry for entry in result["events"] if "unfinished" not in entry]
        print(f"{result['engine']}: {max((entry['lost'] for entry in done), default=0)} of {max((entry['acknowledged'] for entry in done), default=0)}"
              f" acknowledged rows lost; {len(result['events']) - len(done)} events did not finish")
        for kind, (name, (title, limit)) in itertools.product(("power", "network"), FIGURES.items()):
            if seconds := [entry[name]["seconds"] for entry in result["events"] if entry["kind"] == kind and name in entry]:
                rows.setdefault((f"{kind} cut: {title}", limit), {})[result["engine"]] = seconds
                print(f"  {len(seconds)} {kind} cuts: {title} after {statistics.median(seconds):.1f} s (median), {max(seconds):.1f} s at most; limit {limit} s")
        print(f"  {sum(entry['return']['write']['failed'] for entry in done if 'return' in entry)} writes failed while servers returned")
        for kind in "update", "drain", "reboot":
            if entries := [entry for entry in done if entry["kind"] == kind]:
                failed = lambda is_handed: sum(entry["write"]["failed"] for entry in entries if bool(entry["new_primaries"]) == is_handed)
                print(f"  {kind}: of {sum(entry['write']['requests'] for entry in entries)} writes, {failed(True)} failed in events with"
                      f" {sum(entry['new_primaries'] for entry in entries)} hand-overs, and {failed(False)} in the others")
    return rows


if options.chart:
    chart.draw_seconds(report([json.load(open(file)) for file in options.files]), options.chart)
else:
    try:
        prepare()
        probes = {"address": Probe(lambda: socket.create_connection((ADDRESS, 443), 0.5).close(), 0.1, 0.5)} if ADDRESS else {}
        probes |= {} if options.docker else {"page": Probe(page, 0.1, 1)}
        probes |= {"write": Probe(write, 0.2, 2)}
        for step in options.only.split(","):
            {"update": update, "drain": drain, "reboot": reboot, "network": lambda: cuts(step, options.cuts), "power": lambda: cuts(step, options.rounds)}[step]()
    finally:
        report([{"engine": ENGINE, "events": events}])
        if not options.keep:
            machine("rm", "-f", "-y", *NODES)
