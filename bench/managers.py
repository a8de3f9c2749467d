"""Three managers of Panal or dockerd, each in a network namespace of its own, for the benchmarks beside this file."""
import contextlib, http.client, json, os, shutil, signal, socket, subprocess, sys, tempfile, threading, time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PROGRAM = os.environ.get("PANAL_PROGRAM", f"{ROOT}/program/target/panal")
API = "/v1.41"
# Cleans up as after Ctrl-C.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


class Unix(http.client.HTTPConnection):
    def __init__(self, path, timeout):
        super().__init__("localhost", timeout=timeout)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


def call(path, method, target, body=None, timeout=30):
    connection = Unix(path, timeout)
    try:
        connection.request(method, API + target, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read()
        if response.status >= 300:
            raise RuntimeError(f"{method} {target}: {response.status} {text.decode()}")
        return json.loads(text) if text[:1] in (b"{", b"[", b'"') else text
    finally:
        connection.close()


def until(what, condition, limit=120):
    begin = time.monotonic()
    while True:
        try:
            if condition():
                return time.monotonic() - begin
        except (OSError, RuntimeError, http.client.HTTPException):
            pass
        if time.monotonic() - begin > limit:
            raise RuntimeError(f"not within {limit} s: {what}")
        time.sleep(0.02)


def run(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        raise RuntimeError(f"{' '.join(command)}: {done.stdout}")


class Manager:
    def __init__(self, swarm, number):
        self.swarm, self.number = swarm, number
        self.place = f"{swarm.work}/{number}"
        self.socket = f"{self.place}/docker.sock"
        self.netns = f"{swarm.name}-{number}"
        self.address = f"192.168.78.{number}"
        self.enter = ["nsenter", f"--net=/run/netns/{self.netns}"]
        os.makedirs(self.place)
        run("ip", "netns", "add", self.netns)
        run("ip", "link", "add", "eth0", "netns", self.netns, "type", "veth", "peer", "name", f"eth{number}", "netns", swarm.name)
        run("ip", "-n", swarm.name, "link", "set", f"eth{number}", "master", "switch", "up")
        run("ip", "-n", self.netns, "link", "set", "lo", "up")
        run("ip", "-n", self.netns, "addr", "add", f"{self.address}/24", "dev", "eth0")
        run("ip", "-n", self.netns, "link", "set", "eth0", "up")
        run("ip", "-n", self.netns, "route", "add", "default", "via", "192.168.78.254")

    def start(self):
        log = open(f"{self.swarm.logs or self.place}/{self.swarm.name}-{self.number}.log", "a")
        self.process = subprocess.Popen([*self.enter, *self.swarm.command(self)], stdout=log, stderr=log, start_new_session=True)
        log.close()

    def kill(self):
        self.process.kill()
        self.process.wait()

    def connect(self, connected):
        run("ip", "-n", self.swarm.name, "link", "set", f"eth{self.number}", "up" if connected else "down")


class Swarm:
    def __init__(self, name, command, logs="", size=3):
        self.name, self.command, self.logs = name, command, logs
        self.work = tempfile.mkdtemp(prefix=self.name + "-", dir="/var/tmp")
        run("ip", "netns", "add", self.name)
        run("ip", "-n", self.name, "link", "add", "switch", "type", "bridge")
        run("ip", "-n", self.name, "link", "set", "switch", "up")
        self.managers = [Manager(self, number) for number in range(1, size + 1)]

    def form(self):
        for manager in self.managers:
            manager.start()
        for manager in self.managers:
            until("a daemon answers", lambda: call(manager.socket, "GET", "/_ping"))
        first = self.managers[0]
        call(first.socket, "POST", "/swarm/init", {"ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": first.address})
        token = call(first.socket, "GET", "/swarm")["JoinTokens"]["Manager"]
        for other in self.managers[1:]:
            call(other.socket, "POST", "/swarm/join", {"ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": other.address,
                "RemoteAddrs": [first.address + ":2377"], "JoinToken": token})
        self.await_whole()

    def leader(self):
        """By what each manager says: they agree."""
        reported_leaders = {self.said_leader(manager) for manager in self.managers}
        return reported_leaders.pop() if len(reported_leaders) == 1 else None

    def said_leader(self, manager):
        nodes = call(manager.socket, "GET", '/nodes?filters={"role":["manager"]}')
        if len(nodes) == 3 and all(node["Status"]["State"] == "ready" and node["ManagerStatus"]["Reachability"] == "reachable" for node in nodes):
            for node in nodes:
                if node["ManagerStatus"].get("Leader"):
                    return next(candidate for candidate in self.managers if node["ManagerStatus"]["Addr"].startswith(candidate.address + ":"))
        raise RuntimeError("not whole")

    def await_whole(self):
        until("three managers, one of them leading", lambda: self.leader())
        time.sleep(3)

    def drain(self):
        first = self.managers[0]
        for node in call(first.socket, "GET", "/nodes"):
            call(first.socket, "POST", f"/nodes/{node['ID']}/update?version={node['Version']['Index']}", {**node["Spec"], "Availability": "drain"})

    def kill_all(self):
        """Kills the processes in the swarm's own namespaces, and returns how many there were."""
        names = [self.name, *(manager.netns for manager in self.managers)]
        ids = [int(pid) for name in names for pid in subprocess.run(["ip", "netns", "pids", name], capture_output=True).stdout.split()]
        for service_id in ids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(service_id, signal.SIGKILL)
        return len(ids)

    def close(self):
        until("the end of all processes", lambda: self.kill_all() == 0)
        for line in reversed(open("/proc/mounts").read().splitlines()):
            if self.work in line:
                subprocess.run(["umount", "-l", line.split()[1]])
        for name in [self.name, *(manager.netns for manager in self.managers)]:
            subprocess.run(["ip", "netns", "del", name])
        shutil.rmtree(self.work, ignore_errors=True)


class Nodes:
    """The process with the simulated nodes."""

    def __init__(self, swarm, count, java_options):
        self.count = count
        jdk = open(f"{PROGRAM}/jdk").read().strip() + "/bin"
        self.connected = self.ended = 0
        inside = ["nsenter", f"--net=/run/netns/{swarm.name}"]
        run(*inside, "ip", "link", "set", "lo", "up")
        run(*inside, "ip", "addr", "add", "192.168.78.254/24", "dev", "switch")
        run(*inside, "ip", "route", "add", "local", "192.168.128.0/17", "dev", "lo")
        # Managers limit the handshakes of each address, so connections come from as many addresses as there are nodes.
        sources = ", ".join(f"{i} : 192.168.{128 + i // 250}.{1 + i % 250}" for i in range(count))
        subprocess.run([*inside, "nft", "-f", "-"], check=True, text=True, input=f"""table ip nodes {{
            chain out {{ type nat hook postrouting priority 100
                ip saddr 192.168.78.254 tcp dport 2377 snat to numgen inc mod {count} map {{ {sources} }}
            }}
        }}\n""")
        sources = f"{ROOT}/bench/java/src/main/java"
        run(f"{jdk}/javac", "-proc:none", "-d", swarm.work, "-cp", f"{PROGRAM}/lib/*", "-sourcepath", sources, f"{sources}/io/panal/bench/SimulatedNodes.java")
        token = call(swarm.managers[0].socket, "GET", "/swarm")["JoinTokens"]["Worker"]
        self.process = subprocess.Popen([
            *inside, f"{jdk}/java", "-XX:+UseSerialGC", *java_options, "-XX:+UseCompactObjectHeaders",
            "-cp", f"{swarm.work}:{PROGRAM}/lib/*", "io.panal.bench.SimulatedNodes", str(count), token,
            *(f"{manager.address}:2377" for manager in swarm.managers)],
            stdout=subprocess.PIPE, stderr=open(f"{swarm.logs or swarm.work}/nodes.log", "w"), text=True, start_new_session=True)
        # Daemons raise their priority; nodes that get no processor beside them would miss their heartbeats.
        if os.path.exists(group := f"/proc/{self.process.pid}/autogroup"):
            with open(group, "w") as priority:
                priority.write("-10")
        threading.Thread(target=self.follow, daemon=True).start()

    def follow(self):
        for line in self.process.stdout:
            self.connected, self.ended = map(int, line.split())

    def await_all(self, timeout):
        return until("all nodes are connected", lambda: self.connected == self.count, timeout)


def processor_seconds(process):
    fields = open(f"/proc/{process.pid}/stat").read().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def running(manager):
    return sum(service["ServiceStatus"]["RunningTasks"] for service in call(manager.socket, "GET", "/services?status=true"))


def dockerd(manager):
    return [shutil.which("dockerd") or sys.exit("no dockerd on the path"), "--data-root", f"{manager.place}/data", "--exec-root", f"{manager.place}/exec",
            "-H", f"unix://{manager.socket}", "--pidfile", f"{manager.place}/pid"]


def panal(manager):
    return [f"{PROGRAM}/panal", "daemon", "--data-root", f"{manager.place}/data", "--exec-root", f"{manager.place}/exec", "-H", f"unix://{manager.socket}"]
