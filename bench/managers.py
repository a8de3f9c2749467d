"""Three managers of Panal or dockerd, each in a network namespace of its own, for the benchmarks beside this file."""
import http.client, json, os, shutil, signal, socket, subprocess, sys, tempfile, time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PROGRAM = os.environ.get("PANAL_PROGRAM", f"{ROOT}/program/target/panal")
API = "/v1.41"
# Cleans up as after Ctrl-C.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


class Unix(http.client.HTTPConnection):
    def __init__(self, path, patience):
        super().__init__("localhost", timeout=patience)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


def call(path, method, target, body=None, patience=30):
    connection = Unix(path, patience)
    try:
        connection.request(method, API + target, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
        answer = connection.getresponse()
        text = answer.read()
        if answer.status >= 300:
            raise RuntimeError(f"{method} {target}: {answer.status} {text.decode()}")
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
        said = {self.said_leader(manager) for manager in self.managers}
        return said.pop() if len(said) == 1 else None

    def said_leader(self, manager):
        nodes = call(manager.socket, "GET", '/nodes?filters={"role":["manager"]}')
        if len(nodes) == 3 and all(node["Status"]["State"] == "ready" and node["ManagerStatus"]["Reachability"] == "reachable" for node in nodes):
            for node in nodes:
                if node["ManagerStatus"].get("Leader"):
                    return next(each for each in self.managers if node["ManagerStatus"]["Addr"].startswith(each.address + ":"))
        raise RuntimeError("not whole")

    def await_whole(self):
        until("three managers, one of them leading", lambda: self.leader())
        time.sleep(3)

    def close(self):
        for manager in self.managers:
            manager.process.kill()
        subprocess.run(["pkill", "-9", "-f", self.work])
        until("the end of all processes", lambda: subprocess.run(["pgrep", "-f", self.work], capture_output=True).returncode)
        for line in reversed(open("/proc/mounts").read().splitlines()):
            if self.work in line:
                subprocess.run(["umount", "-l", line.split()[1]])
        for name in [self.name, *(manager.netns for manager in self.managers)]:
            subprocess.run(["ip", "netns", "del", name])
        shutil.rmtree(self.work, ignore_errors=True)


def dockerd(manager):
    return [shutil.which("dockerd") or sys.exit("no dockerd on the path"), "--data-root", f"{manager.place}/data", "--exec-root", f"{manager.place}/exec",
            "-H", f"unix://{manager.socket}", "--pidfile", f"{manager.place}/pid"]


def panal(manager):
    return [f"{PROGRAM}/panal", "daemon", "--data-root", f"{manager.place}/data", "--exec-root", f"{manager.place}/exec", "-H", f"unix://{manager.socket}"]
