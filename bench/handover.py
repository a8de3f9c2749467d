#!/usr/bin/env python3
"""Counts the requests that fail while a service is updated, rolled back, scaled down, drained, and while the leader dies.

Runs against a lab that is there (`panal lab`): six nginx tasks behind a published port and behind a virtual address, asked by `wrk`
through two entry nodes and from a task of the overlay, with a new connection for each request and with kept ones. Prints a table:
requests, failed ones, per case and way.

    bench/handover.py [--storage-path /var/lib/panal-machines] [--seconds 12] [--only CASE,CASE] [--connections 2] [--rate N] [--slow] [--polite]

--rate asks so many times a second in all, a way as often as another, and not as fast as can be: as users do, whose kept connections
rest between two requests.

--polite takes a server that, once told to stop, tells its clients with its next answer to send no more, as nginx does not.

--only upgrade restarts the daemons one after the other as this tree's program, the leader last, and then goes back the same way. Create
the lab with the former release; machines must see this tree, so it cannot lie in a home directory. Fails if a container restarts.

--slow gives the tasks a second before they listen, and a health check that knows. Needs root, a lab, wrk and the docker client on
the path. Takes three minutes; the lab is left as it was.
"""
import argparse, json, os, re, shlex, signal, subprocess, sys, time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
SERVICE, CALLER, NETWORK, PORT, REPLICAS = "handover", "handover-caller", "handover", 8090, 6
CASES = ["start-first", "stop-first", "rollback", "scale-down", "drain", "leader"]
arguments = argparse.ArgumentParser()
arguments.add_argument("--storage-path", default="/var/lib/panal-machines")
arguments.add_argument("--seconds", type=int, default=12)
arguments.add_argument("--only", default=",".join(CASES))
arguments.add_argument("--connections", type=int, default=2)
arguments.add_argument("--rate", type=int, default=0, help="requests in a second by all ways; as many as can be unless given")
arguments.add_argument("--slow", action="store_true")
arguments.add_argument("--polite", action="store_true")
options = arguments.parse_args()

# wrk at a pace: a connection that was closed while it rested is made anew, as by any client. Says what wrk says.
PACED = """
import select, signal, socket, sys, threading, time
host, rate, connections, kept = sys.argv[1], float(sys.argv[2]), int(sys.argv[3]), sys.argv[4] == 'kept'
name, port = (host.split(':') + ['80'])[:2]
asking = ('GET / HTTP/1.1\\r\\nHost: %s\\r\\n%s\\r\\n' % (host, '' if kept else 'Connection: close\\r\\n')).encode()
over, lock, counts = [], threading.Lock(), dict.fromkeys(('requests', 'connect', 'read', 'write', 'timeout', 'status'), 0)
def is_open(own):
    return not select.select([own], [], [], 0)[0]
def answered(own):
    said = b''
    while b'\\r\\n\\r\\n' not in said:
        part = own.recv(65536)
        if not part:
            raise ConnectionResetError
        said += part
    head, body = said.split(b'\\r\\n\\r\\n', 1)
    length = next(int(line.split(b':')[1]) for line in head.split(b'\\r\\n') if line.lower().startswith(b'content-length'))
    while len(body) < length:
        part = own.recv(65536)
        if not part:
            raise ConnectionResetError
        body += part
    return head.split()[1] == b'200', b'connection: close' in head.lower()
def ask(number):
    own, due = None, time.monotonic() + number / rate
    while not over:
        time.sleep(max(0, due - time.monotonic()))
        due += connections / rate
        step = 'connect'
        try:
            if own is None or not is_open(own):
                own = socket.create_connection((name, int(port)), 10)
                own.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            step = 'write'
            own.sendall(asking)
            step = 'read'
            well, ends = answered(own)
            step = 'requests' if well else 'status'
        except TimeoutError:
            step, ends = 'timeout', True
        except OSError:
            ends = True
        if ends and own is not None:
            own.close()
            own = None
        with lock:
            counts[step] += 1
signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
threads = [threading.Thread(target=ask, args=(number,)) for number in range(connections)]
for each in threads: each.start()
signal.sigwait({signal.SIGINT})
over.append(True)
for each in threads: each.join()
print(sum(counts.values()), 'requests in all;', ', '.join('%s %d' % each for each in counts.items() if each[0] != 'requests'))
print('Non-2xx or 3xx responses:', counts['status'])
"""

# Once told to stop, it ends each connection with an answer, and itself with the last of them.
POLITE = """
import signal, socket, threading
stopping = threading.Event()
def serve(connection):
    with connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        ends = False
        while not ends:
            asked = b''
            while b'\\r\\n\\r\\n' not in asked:
                part = connection.recv(4096)
                if not part: return
                asked += part
            ends = stopping.is_set() or b'Connection: close' in asked
            connection.sendall(b'HTTP/1.1 200 OK\\r\\nContent-Length: 3\\r\\n' + (b'Connection: close\\r\\n' if ends else b'') + b'\\r\\nok\\n')
def listen():
    listener = socket.create_server(('', 80), backlog=1024)
    while True: threading.Thread(target=serve, args=(listener.accept()[0],), daemon=False).start()
signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
threading.Thread(target=listen, daemon=True).start()
signal.sigwait({signal.SIGTERM})
stopping.set()
"""


def run(*words, check=True, **more):
    done = subprocess.run(words, capture_output=True, text=True, **more)
    if check and done.returncode:
        sys.exit(f"{shlex.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def machine(*words, **more):
    return run(f"{ROOT}/panal", "machine", "-s", options.storage_path, *words, **more)


machines = machine("ls", "-q").split()
address = {name: machine("ip", name) for name in machines}
managers = [name for name in machines if "manager" in name]
exports = {name: machine("env", "--shell", "sh", name) for name in machines}


def docker(*words, via=None, **more):
    environment = dict(os.environ)
    for line in exports[via or managers[1]].splitlines():
        if line.startswith("export "):
            name, value = shlex.split(line)[1].split("=", 1)
            environment[name] = value
    return run("docker", *words, env=environment, **more)


def until(what, holds, limit=120):
    end = time.monotonic() + limit
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"not within {limit} s: {what}")
        time.sleep(0.1)


def running(count):
    return docker("service", "ls", "--filter", f"name={SERVICE}", "--format", "{{.Name}} {{.Replicas}}").splitlines().count(f"{SERVICE} {count}/{count}")


def create(order):
    image = docker("service", "inspect", "--format", "{{.Spec.TaskTemplate.ContainerSpec.Image}}", CALLER)
    slow = ["--health-cmd", "test -s /run/nginx.pid", "--health-interval", "500ms"] if options.slow else []
    command = ["sh", "-c", "rm -f /run/nginx.pid; sleep 1; exec nginx -g 'daemon off;'"] if options.slow else []
    polite = []
    if options.polite:
        # The machines have the host's programs; the image has no interpreter.
        directories = {"/usr": "/usr", "/usr/lib": "/lib", "/usr/lib64": "/lib64"}
        polite = ["--stop-signal", "SIGTERM"] + [f"--mount=type=bind,readonly,source={own},target={there}" for own, there in directories.items()]
        command = ["/usr/bin/python3", "-c", POLITE]
    docker("service", "create", "-d", "--name", SERVICE, "--network", NETWORK, "-p", f"{PORT}:80", "--replicas", str(REPLICAS), "--update-order", order,
           "--rollback-order", order, "--update-parallelism", "2", "--rollback-parallelism", "2", "--update-monitor", "1s", "--rollback-monitor", "1s",
           *slow, *polite, image, *command)
    until("all tasks run", lambda: running(REPLICAS))


def remove():
    docker("service", "rm", SERVICE, check=False)
    until("it is gone", lambda: not docker("ps", "-q", "--filter", f"label=com.docker.swarm.service.name={SERVICE}"))


class Client:
    """wrk by one way, with new connections for each request or with kept ones."""

    def __init__(self, way, kept, rate):
        wrk = ["wrk", "-t1", f"-c{options.connections}", "-d600", "--timeout", "10s"] + ([] if kept else ["-H", "Connection: close"])

        def asking(target):
            return [sys.executable, "-c", PACED, target, str(rate), str(options.connections), "kept" if kept else "new"] if rate else [*wrk, f"http://{target}/"]

        self.way = f"{way}, {'kept' if kept else 'new'} connections"
        if way == "virtual address":
            task, node = docker("service", "ps", "--no-trunc", "--filter", "desired-state=running", "--format", "{{.ID}} {{.Node}}", CALLER).split()
            vips = json.loads(docker("service", "inspect", "--format", "{{json .Endpoint.VirtualIPs}}", SERVICE))
            network = docker("network", "inspect", "--format", "{{.Id}}", NETWORK)
            vip = next(virtual_ip["Addr"].split("/")[0] for virtual_ip in vips if virtual_ip["NetworkID"] == network)
            sandbox = f"{pid_of(node)}/root/run/panal/netns/{task}"
            words = ["nsenter", f"--net={sandbox}", *asking(vip)]
        else:
            words = asking(f"{address[way]}:{PORT}")
        self.process = subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def end(self):
        self.process.send_signal(signal.SIGINT)
        output = self.process.communicate()[0]
        requests = int(re.search(r"(\d+) requests in", output).group(1))
        errors = dict(re.findall(r"(connect|read|write|timeout) (\d+)", output))
        errors["status"] = (re.search(r"Non-2xx or 3xx responses: (\d+)", output) or [0, "0"])[1]
        return self.way, requests, {what: int(count) for what, count in errors.items() if int(count)}


def processes(name, of):
    """Processes of a machine, as the host counts them."""
    root = f"upperdir={os.path.realpath(options.storage_path)}/machines/{name}/"
    found = []
    for pid in os.listdir("/proc"):
        try:
            words = open(f"/proc/{pid}/cmdline").read() if pid.isdigit() else ""
            if of in words and root in open(f"/proc/{pid}/mountinfo").read():
                found.append(int(pid))
        except OSError:
            continue
    return found


def pid_of(name):
    return f"/proc/{processes(name, 'io.panal.program.Main')[0]}"


def leader():
    lines = docker("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}").splitlines()
    return next((line.split()[0] for line in lines if line.endswith("Leader")), None)


def updated():
    until("the update is over", lambda: docker("service", "inspect", "--format", "{{.UpdateStatus.State}}", SERVICE) in ("completed", "rollback_completed"))


def update():
    docker("service", "update", "-d", "--env-add", f"STEP={time.time()}", SERVICE)
    updated()


def rollback():
    docker("service", "update", "-d", "--rollback", SERVICE)
    updated()


def scale_down():
    docker("service", "scale", "-d", f"{SERVICE}={REPLICAS // 2}")
    until("half of it runs", lambda: len(docker("service", "ps", "-q", SERVICE).split()) == REPLICAS // 2)


def drain():
    nodes = docker("service", "ps", "--filter", "desired-state=running", "--format", "{{.Node}}", SERVICE).split()
    caller = docker("service", "ps", "--filter", "desired-state=running", "--format", "{{.Node}}", CALLER)
    chosen = next(node for node in nodes if node != caller)
    docker("node", "update", "--availability", "drain", chosen)
    until("the node is empty", lambda: not docker("node", "ps", "-q", "--filter", "desired-state=running", chosen) and running(REPLICAS))
    time.sleep(2)
    docker("node", "update", "--availability", "active", chosen)


def kill_leader():
    previous = leader()
    other = next(name for name in managers if name != previous)
    for process in processes(previous, "io.panal.program.Main"):
        os.kill(process, signal.SIGKILL)
    until("another leads", lambda: docker("node", "ls", via=other, check=False))
    docker("service", "update", "-d", "--env-add", f"STEP={time.time()}", SERVICE, via=other)
    until("the update is over", lambda: "completed" == docker("service", "inspect", "--format", "{{.UpdateStatus.State}}", SERVICE, via=other))
    until("it is back", lambda: docker("node", "ls", "--format", "{{.Status}}", via=previous, check=False).split().count("Ready") == len(machines))


def containers():
    return {name: [docker("inspect", "--format", "{{.Id}} {{.State.Pid}}", container_id, via=name)
                   for container_id in sorted(docker("ps", "-q", "--filter", f"label=com.docker.swarm.service.name={SERVICE}", via=name).split())] for name in machines}


def program_of(name):
    """The directory of the program that a machine's daemon runs."""
    return re.search("PANAL_HOME=([^\0]*)", open(f"{pid_of(name)}/environ").read())[1]


def upgrade():
    before, previous = containers(), program_of(machines[0])
    program = os.path.realpath(f"{ROOT}/program/target/panal")
    if program == previous:
        sys.exit("the lab runs this program already: create it with the former release")
    # Only one machine sees the mount; its first process starts the launcher again.
    install = f"""printf '#!/bin/sh\\nexec {program}/panal "$@"\\n' >/root/next && chmod +x /root/next && mount --bind /root/next {previous}/panal"""
    for desired, command in ((program, install), (previous, f"umount {previous}/panal")):
        leading = leader()
        for name in sorted(machines, key=lambda name: (name not in managers, name == leading)):
            daemon = os.path.basename(pid_of(name))
            run("nsenter", "-t", daemon, "-m", "-p", "sh", "-c", command)
            os.kill(int(daemon), signal.SIGTERM)
            until("the daemon ends", lambda: not os.path.exists(f"/proc/{daemon}"))
            until("it is back", lambda: "active" == docker("info", "--format", "{{.Swarm.LocalNodeState}}", via=name, check=False))
            if program_of(name) != desired:
                sys.exit(f"{name} runs {program_of(name)}")
            # Both releases must work together.
            count = 1 if f"{CALLER} 2/2" in docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}") else 2
            docker("service", "scale", "-d", f"{CALLER}={count}")
            until("a service is scaled", lambda: f"{CALLER} {count}/{count}" in docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}"))
    if containers() != before:
        sys.exit("containers were restarted")


def tried(case, deed, ways):
    clients = [Client(way, kept, options.rate / len(ways) / 2) for way in ways for kept in (False, True)]
    time.sleep(2)
    begin = time.monotonic()
    deed()
    time.sleep(max(2.0, options.seconds - (time.monotonic() - begin)))
    for client in clients:
        way, requests, errors = client.end()
        summary = ", ".join(f"{what} {count}" for what, count in errors.items())
        print(f"| {case} | {way} | {requests} | {sum(errors.values())} | {summary} |", flush=True)


DEEDS = {"start-first": update, "stop-first": update, "rollback": rollback, "scale-down": scale_down, "drain": drain, "leader": kill_leader,
         "upgrade": upgrade}


def main():
    image = "nginx"
    docker("network", "create", "-d", "overlay", NETWORK, check=False)
    docker("service", "create", "-d", "--name", CALLER, "--network", NETWORK, "--stop-grace-period", "0s", image, "sleep", "100000", check=False)
    until("the caller runs", lambda: f"{CALLER} 1/1" in docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}"))
    print(f"{'slow tasks with a health check, ' if options.slow else ''}{os.cpu_count()} cores, load {open('/proc/loadavg').read().split()[0]}\n")
    print("| case | way | requests | failed | how |\n|---|---|---|---|---|")
    try:
        for case in options.only.split(","):
            create("stop-first" if case == "stop-first" else "start-first")
            if case == "rollback":
                update()
            # The leader's own kernel goes on sending while its daemon is dead.
            tried(case, DEEDS[case], ([leader()] if case == "leader" else []) + [machines[-1], "virtual address"])
            remove()
    finally:
        docker("service", "rm", SERVICE, check=False)
        docker("service", "rm", CALLER, check=False)
        time.sleep(3)
        docker("network", "rm", NETWORK, check=False)


main()
