#!/usr/bin/env python3
"""How long a service lacks tasks after the power of their host is gone, and whether hosts that live keep theirs.

Runs against a lab that is there (`panal lab`), which is left as it was. Cases:

    worker   a worker with tasks loses its power: from that moment until as many tasks as before run on other hosts (--rounds times)
    leader   the same for the manager that leads: with the election of the next one
    pause    a worker is cut off for 3 seconds, --rounds times: nothing may be called down
    loss     20 of 100 packets are dropped on the way to a worker, and 20 on the way back, for --seconds
    busy     every core computes with ten processes, and 100 containers start at once, for --seconds

    bench/powerloss.py [--storage-path /var/lib/panal-machines] [--only CASE,CASE] [--rounds 20] [--seconds 120]

Ends with 1 when a host that lives was called down, or a replacement took longer than 8 s (a worker's). Needs root and a lab.
"""
import argparse, http.client, json, os, re, socket, statistics, subprocess, sys, time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
CASES = ["worker", "leader", "pause", "loss", "busy"]
SERVICE, REPLICAS, LIMIT = "powerloss", 4, 8
# A manager answers when there is a leader again.
LONGEST = 30
arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--storage-path", default="/var/lib/panal-machines")
arguments.add_argument("--only", default=",".join(CASES))
arguments.add_argument("--rounds", type=int, default=20)
arguments.add_argument("--seconds", type=int, default=120)
options = arguments.parse_args()
failures = []


def run(*words, check=True):
    done = subprocess.run(words, capture_output=True, text=True)
    if check and done.returncode:
        raise RuntimeError(f"{' '.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def machine(*words):
    return run(f"{ROOT}/panal", "machine", "-s", options.storage_path, *words)


def until(what, holds, limit=120):
    end = time.monotonic() + limit
    while not (found := holds()):
        if time.monotonic() > end:
            raise RuntimeError(f"not within {limit} s: {what}")
        time.sleep(0.05)
    return found


class Socket(http.client.HTTPConnection):
    def __init__(self, path):
        super().__init__("localhost", timeout=LONGEST)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(LONGEST)
        self.sock.connect(self.path)


def first_process(name):
    """Of a machine, as this host numbers it; zero when it is off."""
    upper = f"upperdir={os.path.realpath(options.storage_path)}/machines/{name}/"
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            if "io.panal.program.Main\0daemon" in open(f"/proc/{pid}/cmdline").read() and upper in open(f"/proc/{pid}/mountinfo").read():
                return int(re.search(r"PPid:\s+(\d+)", open(f"/proc/{pid}/status").read()).group(1))
        except OSError:
            continue
    return 0


machines = machine("ls", "-q").split()
address = {name: machine("ip", name) for name in machines}
inits = {name: first_process(name) for name in machines}
managers = [name for name in machines if "manager" in name]
workers = [name for name in machines if "worker" in name]


def call(via, method, path, body=None):
    """An answer of a machine's engine; None when it gives none now."""
    connection = Socket(f"/proc/{inits[via]}/root/run/panal/docker.sock")
    try:
        connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read()
        return json.loads(text or b"null") if response.status < 300 else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def ask(path, without=None):
    for name in managers:
        if name != without and inits[name] and (response := call(name, "GET", path)) is not None:
            return response
    return None


def nodes(without=None):
    return ask("/nodes", without) or []


def leader():
    return until("a leader", lambda: next(
        (node["Description"]["Hostname"] for node in nodes() if node.get("ManagerStatus", {}).get("Leader")), None))


def down():
    return [node["Description"]["Hostname"] for node in nodes() if node["Status"]["State"] != "ready"]


def is_whole():
    found = nodes()
    return len(found) == len(machines) and all(
        node["Status"]["State"] == "ready" and node.get("ManagerStatus", {}).get("Reachability", "reachable") == "reachable" for node in found)


def running(without=None):
    """Names of the machines on which the service's tasks run, one for each task."""
    names = {node["ID"]: node["Description"]["Hostname"] for node in nodes(without)}
    tasks = ask(f'/tasks?filters={{"service":["{SERVICE}"],"desired-state":["running"]}}', without) or []
    return [names.get(task["NodeID"]) for task in tasks if task["Status"]["State"] == "running"]


def create(constraint, replicas=REPLICAS, name=SERVICE, image=None):
    spec = {"Name": name, "Mode": {"Replicated": {"Replicas": replicas}}, "TaskTemplate": {
        "ContainerSpec": {"Image": image or images[0]}, "Placement": {"Constraints": constraint}}}
    # On a busy host the answer may come too late for the one who asked.
    until("the service is made", lambda: call(leader(), "POST", "/services/create", spec) or ask(f"/services/{name}"))


def remove(name=SERVICE):
    call(leader(), "DELETE", f"/services/{name}")
    until("its tasks are gone", lambda: ask(f'/tasks?filters={{"name":["{name}"]}}') == [])


def cable(name):
    """This host's end of a machine's cable."""
    return "panal" + "".join(f"{int(part):02x}" for part in address[name].split("."))


def lose_power(name):
    """Until its tasks run elsewhere, in seconds; with the time until the swarm calls it down."""
    until(f"{name} has a task", lambda: name in running())
    killing = subprocess.Popen([f"{ROOT}/panal", "machine", "-s", options.storage_path, "kill", name], stdout=subprocess.DEVNULL)
    while os.path.exists(f"/sys/class/net/{cable(name)}"):
        time.sleep(0.002)
    begin = time.monotonic()
    noticed = None

    def replaced():
        nonlocal noticed
        if noticed is None and any(node["Description"]["Hostname"] == name and node["Status"]["State"] == "down" for node in nodes(name)):
            noticed = time.monotonic() - begin
        return noticed is not None and len([hostname for hostname in running(name) if hostname != name]) >= REPLICAS

    until("the tasks run elsewhere", replaced)
    took = time.monotonic() - begin
    killing.wait()
    inits[name] = 0
    machine("start", name)
    inits[name] = until("its daemon", lambda: first_process(name))
    until("the swarm is whole", is_whole)
    return took, noticed


def told(case, words):
    print(f"{case:8} {words}", flush=True)


def summary(seconds):
    ordered = sorted(seconds)
    p95 = ordered[min(len(ordered) - 1, round(0.95 * (len(ordered) - 1)))]
    return f"p50 {statistics.median(ordered):.2f} s, p95 {p95:.2f} s, most {ordered[-1]:.2f} s"


def losses(case, victim):
    took, noticed = [], []
    for _ in range(options.rounds):
        create(["node.role==worker"] if case == "worker" else [f"node.hostname!={name}" for name in workers])
        until("it runs", lambda: len(running()) == REPLICAS)
        total, seen = lose_power(victim())
        print(f"# {case} {total:.2f} {seen:.2f} load {open('/proc/loadavg').read().split()[0]}", file=sys.stderr, flush=True)
        took.append(total)
        noticed.append(seen)
        remove()
    told(case, f"{options.rounds} losses: tasks run elsewhere after {summary(took)}; called down after {summary(noticed)}")
    if case == "worker" and max(took) > LIMIT:
        failures.append(f"{case}: {max(took):.2f} s")


def stays_well(case, seconds, meanwhile=lambda: None):
    """Nothing may be called down; what the managers say is asked four times a second."""
    end, fallen = time.monotonic() + seconds, set()
    while time.monotonic() < end:
        meanwhile()
        fallen.update(down())
        time.sleep(0.25)
    told(case, f"{seconds:.0f} s: {'called down: ' + ', '.join(sorted(fallen)) if fallen else 'nothing called down'}")
    if fallen:
        failures.append(f"{case}: {fallen}")


def inside(name, script):
    return run("nsenter", "-t", str(inits[name]), "-m", "-n", "sh", "-c", script)


def pause():
    name = workers[0]
    fallen = set()
    for _ in range(options.rounds):
        run("ip", "link", "set", cable(name), "down")
        time.sleep(3)
        run("ip", "link", "set", cable(name), "up")
        end = time.monotonic() + 5
        while time.monotonic() < end:
            fallen.update(down())
            time.sleep(0.1)
    told("pause", f"{options.rounds} times 3 s: {'called down: ' + ', '.join(fallen) if fallen else 'nothing called down'}")
    if fallen:
        failures.append(f"pause: {fallen}")


def loss():
    name = workers[0]
    rule = "numgen random mod 100 < 20 drop"
    inside(name, "nft 'add table inet loss; add chain inet loss in { type filter hook input priority 0; };"
                 " add chain inet loss out { type filter hook output priority 0; };"
                 f" add rule inet loss in iifname eth0 {rule}; add rule inet loss out oifname eth0 {rule}'")
    try:
        stays_well("loss", options.seconds)
    finally:
        inside(name, "nft delete table inet loss")


def busy():
    computing = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(10 * os.cpu_count())]
    try:
        create([], replicas=100)
        stays_well("busy", options.seconds)
        told("busy", f"{len(running())} of 100 containers run, load {open('/proc/loadavg').read().split()[0]}")
    finally:
        for process in computing:
            process.kill()
        for process in computing:
            process.wait()
        remove()


def most_tasks():
    there = running()
    return max(workers, key=there.count)


images = [service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] for service in until("the lab's service", lambda: ask("/services"))]
until("the swarm is whole", is_whole)
remove()
for case in options.only.split(","):
    {"worker": lambda: losses("worker", most_tasks), "leader": lambda: losses("leader", leader), "pause": pause, "loss": loss, "busy": busy}[case]()
for failure in failures:
    print(f"NOT AS PROMISED {failure}")
sys.exit(1 if failures else 0)
