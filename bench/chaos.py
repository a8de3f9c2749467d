#!/usr/bin/env python3
"""Runs clients against a Panal swarm of five machines while faults are applied at random, and checks what they saw.

    bench/chaos.py --seed 1 --count 60
    bench/chaos.py --seed 1 --role-changes 200 --autolock

Each round applies one or two faults, holds them, heals them and waits until the swarm is whole again: all nodes ready,
every manager takes a write, replicas as wanted, no orphan container, no address twice, mesh and DNS answer on every node.
If the faults disturbed neither the leader nor a majority of the managers, the term on every manager's disk must be the same as before.
A fault that is held for 30 s comes alone, and `panal doctor` must then name it, and blame no other node.
If the fault only restarts daemons, doctor is asked when they are back, and must blame nobody.
With --role-changes, each round instead sends one promotion or demotion, once, and kills the node's or the leader's daemon during it.
At the end the clients' history is checked: no acknowledged write lost, no refused write applied, no stale read, no
version or name used twice, the same state on all managers. The runs of a scheduled job are counted.

Writes history.jsonl, summary.json and the daemons' logs to --out. Ends with 1 if a check fails. The seed fixes the
sequence of faults, not their timing. Needs root, nsenter, nft, openssl and libfaketime; set MACHINE_STORAGE_PATH to keep the machines apart,
and CHAOS_VERBOSE=1 to see what each wait is for.
"""
import argparse
import base64
import bisect
import collections
import concurrent.futures
import contextlib
import http.client
import http.server
import itertools
import json
import os
import random
import re
import shlex
import shutil
import signal
import ssl
import statistics
import subprocess
import sys
import threading
import time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PORT = 8076
SWARM = "/var/lib/panal/swarm"
LOG = f"{SWARM}/raft/log/*"
# These need all other nodes, so no second fault comes with them.
ALONE = ("change-address", "clone", "demote-beside-full-disk", "expire", "force-new-cluster", "lose-power")
# What doctor must say about the target after 30 s. The swarm heals the other faults by itself, or they are none.
NAMED = {**dict.fromkeys(("power-off", "lose-power", "pause", "isolate", "deaf", "mute", "split", "force-new-cluster"), "is (down|unknown)"),
         **dict.fromkeys(("cut-one-link", "lose-packets"), "is down|does not vote|are lost between"),
         **dict.fromkeys(("full-disk", "demote-beside-full-disk"), "is full"),
         "hang-containerd": "containerd does not respond", "drop-tunnel": "open 4789/udp", "drop-large": "only large ones",
         "wrong-clock": "clock", "clone": "seems to be a clone"}
# After these, daemons start by themselves, and doctor is right to miss them until then. On a busy host that takes more than 30 s.
RESTARTS = ("damage", "expire", "kill-all-managers", "kill-daemon", "rotate-unlock-key")
LONG = 30
OK, REFUSED, UNKNOWN = "ok", "refused", "unknown"
FIRST_PROCESS, DAEMON, CONTAINERD = r"^/bin/sh /run/panal-init ", r"^\S*java .*io\.panal\.program\.Main daemon", r"^\S*containerd "
BEGAN = time.monotonic()
Reply = collections.namedtuple("Reply", "outcome status body")


def now():
    return round(time.monotonic() - BEGAN, 4)


def say(text):
    print(f"{time.strftime('%H:%M:%S', time.gmtime())} t={now():6.0f} load={os.getloadavg()[0]:4.1f} {text}", flush=True)


def run(*words, check=True, timeout=600):
    done = subprocess.run(words, capture_output=True, text=True, timeout=timeout, stdin=subprocess.DEVNULL)
    if check and done.returncode:
        raise RuntimeError(f"{shlex.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def at_once(action, items):
    with concurrent.futures.ThreadPoolExecutor(5) as pool:
        list(pool.map(action, items))


def retry(action, limit=120):
    """Repeats an action of the set-up or the nemesis until it stops failing."""
    end = now() + limit
    while True:
        try:
            return action()
        except RuntimeError as error:
            if now() > end:
                raise
            if os.environ.get("CHAOS_VERBOSE"):
                say(f"        {error}"[:300])
            time.sleep(0.5)


# ---- Machines and their API


class Machine:
    def __init__(self, panal, name):
        self.panal, self.name, self.connections = panal, name, threading.local()
        lines = run(panal, "machine", "env", "--shell", "sh", name).splitlines()
        settings = dict(shlex.split(line)[1].split("=", 1) for line in lines if line.startswith("export "))
        self.address, self.port = settings["DOCKER_HOST"].removeprefix("tcp://").split(":")
        self.folder = keys = settings["DOCKER_CERT_PATH"]
        self.tls = ssl.create_default_context(cafile=f"{keys}/ca.pem")
        self.tls.check_hostname = False  # its address may change
        self.tls.load_cert_chain(f"{keys}/cert.pem", f"{keys}/key.pem")
        with open(f"{keys}/bundle/config.json") as bundle:
            self.group = json.load(bundle)["linux"]["cgroupsPath"]
        self.node, self.is_manager = None, False

    def call(self, method, path, body=None, timeout=25):
        """REFUSED means that the request surely had no effect; UNKNOWN that it may have one, even later."""
        connection, self.connections.kept = getattr(self.connections, "kept", None), None
        try:
            if connection is None or connection.sock is None or now() > self.connections.used + 2:
                connection = http.client.HTTPSConnection(self.address, self.port, context=self.tls, timeout=min(timeout, 10))
                connection.connect()
        except OSError as error:
            return Reply(REFUSED, 0, repr(error))
        try:
            connection.sock.settimeout(timeout)
            connection.request(method, "/v1.47" + path, body and json.dumps(body), {"Content-Type": "application/json"})
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            return Reply(UNKNOWN, 0, repr(error))
        self.connections.kept, self.connections.used = connection, now()
        if response.status < 300:
            with contextlib.suppress(ValueError):  # streams and commands' output stay text
                text = json.loads(text)
            return Reply(OK, response.status, text)
        is_final = response.status < 500 or "out of sequence" in text
        return Reply(REFUSED if is_final else UNKNOWN, response.status, text.strip())

    def must(self, method, path, body=None, timeout=25):
        reply = self.call(method, path, body, timeout)
        if reply.outcome != OK:
            raise RuntimeError(f"{self.name}: {method} {path.split('?')[0]}: {reply.status} {reply.body}")
        return reply.body

    def change(self, path, edit):
        """Reads a service, a node or the swarm, edits its spec and writes it back."""
        found = self.must("GET", path)
        edit(found["Spec"])
        self.must("POST", f"{path}/update?version={found['Version']['Index']}", found["Spec"])

    def execute(self, container, script):
        made = self.must("POST", f"/containers/{container}/exec", {"Cmd": ["sh", "-c", script], "AttachStdout": True, "Tty": True})
        return self.must("POST", f"/exec/{made['Id']}/start", {"Tty": True})

    def processes(self, pattern):
        """Host ids of this machine's processes whose command line matches."""
        found = []
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError), open(f"/proc/{pid}/cmdline") as line, open(f"/proc/{pid}/cgroup") as groups:
                if re.search(pattern, line.read().replace("\0", " ")) and re.search(
                        rf":{re.escape(self.group)}(/|$)", groups.read(), re.M):
                    found.append(int(pid))
        return found

    def send(self, number, pattern=DAEMON):
        for pid in self.processes(pattern):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def shell(self, script):
        """Runs in the machine's namespaces; does nothing while the machine is off."""
        first = self.processes(FIRST_PROCESS)
        return run("nsenter", "-t", str(first[0]), "-m", "-n", "-p", "sh", "-c", script, check=False) if first else ""

    def daemon(self, *words):
        """Stops or restarts the daemon; see setup/machine-daemon."""
        with open(f"{ROOT}/setup/machine-daemon") as script:
            self.shell(f"set -- {shlex.join(words)}\n{script.read()}")

    def doctor(self):
        """Its findings without notes. It asks the socket, because a wrong clock or address spoils TLS."""
        first = self.processes(FIRST_PROCESS)
        output = first and run(self.panal, "-H", f"unix:///proc/{first[0]}/root/run/panal/docker.sock", "doctor", "--json", check=False)
        # The others are checks of this script's host.
        return [found for check in json.loads(output or "[]") for found in check["Found"] if found.get("Severity", "note") != "note"]

    def standing(self):
        return self.must("GET", "/info")["Swarm"]

    def await_error(self, words):
        retry(lambda: expect(words in self.standing()["Error"], f"{self.name} does not say: {words}"))

    def join(self, manager, role):
        token = retry(lambda: manager.must("GET", "/swarm"))["JoinTokens"][role]
        return self.call("POST", "/swarm/join", {"ListenAddr": "0.0.0.0:2377", "RemoteAddrs": [f"{manager.address}:2377"], "JoinToken": token}, 120)

    def term(self):
        """The Raft term on this machine's disk; 0 if it is off or no manager."""
        output = self.shell(f"sed -n s/^term=//p {LOG}/current/raft-meta")
        return int(output) if output.isdigit() else 0

    def power(self, command):
        run(self.panal, "machine", command, self.name)

    def page(self, timeout=3):
        """One request with a new connection to the published port; empty if it fails."""
        connection = http.client.HTTPConnection(self.address, PORT, timeout=timeout)
        try:
            connection.request("GET", "/")
            return connection.getresponse().read().decode().strip()
        except (OSError, http.client.HTTPException):
            return ""
        finally:
            connection.close()


class Swarm:
    def __init__(self, options):
        self.options, self.names = options, [f"{options.prefix}-{number}" for number in range(1, 6)]
        self.machines, self.unlock_keys = [], []

    def rotate_unlock_key(self):
        def rotate(manager):
            found = manager.must("GET", "/swarm")
            found["Spec"]["EncryptionConfig"]["AutoLockManagers"] = True
            manager.must("POST", f"/swarm/update?version={found['Version']['Index']}&rotateManagerUnlockKey=true", found["Spec"])
        self.any_manager(rotate)
        self.note_unlock_key()

    def note_unlock_key(self):
        self.unlock_keys.insert(0, self.any_manager(lambda manager: manager.must("GET", "/swarm/unlockkey"))["UnlockKey"])

    def keep_unlocking(self, machine):
        """Does what an operator does after each start. A manager that has missed a rotation needs an older key."""
        while True:
            time.sleep(0.5)
            for key in list(filter(None, self.unlock_keys)):
                if machine.call("POST", "/swarm/unlock", {"UnlockKey": key}, 30).status != 401:
                    break

    def open(self):
        options = self.options
        if not options.reuse:
            mirror = ["--engine-registry-mirror", options.mirror] if options.mirror else []
            run(options.panal, "machine", "create", "--cidr", options.cidr, "--disk-size", options.disk_size, *mirror, *self.names)
        self.machines = [Machine(options.panal, name) for name in self.names]
        first = self.machines[0]
        if first.must("GET", "/info")["Swarm"]["LocalNodeState"] == "inactive":
            self.form(first)
        for machine in self.machines:
            standing = machine.must("GET", "/info")["Swarm"]
            machine.node, machine.is_manager = standing["NodeID"], standing["ControlAvailable"]
            threading.Thread(target=self.keep_unlocking, args=[machine], daemon=True).start()
        self.note_unlock_key()
        if options.autolock:
            self.rotate_unlock_key()

    def form(self, first):
        first.must("POST", "/swarm/init", {"ListenAddr": "0.0.0.0:2377"}, 120)
        for machine, role in zip(self.machines[1:], ["Manager", "Manager", "Worker", "Worker"]):
            machine.join(first, role)
            retry(lambda: machine.must("GET", "/nodes") if role == "Manager" else None)
        # Frequent snapshots, so that members that were away need them.
        retry(lambda: first.change("/swarm", lambda spec: spec["Raft"].update(SnapshotInterval=500, LogEntriesForSlowFollowers=50)))

    def deploy(self, tag, listener):
        manager = self.managers()[0]
        lacking = [machine for machine in self.machines if machine.call("GET", "/images/busybox/json").outcome != OK]
        at_once(lambda machine: machine.must("POST", "/images/create?fromImage=busybox&tag=latest", timeout=600), lacking)
        image = manager.must("GET", "/images/busybox/json")["RepoDigests"][0]  # by its digest, no task asks a registry
        for service in manager.must("GET", "/services"):
            if "chaos" in service["Spec"].get("Labels", {}):
                manager.must("DELETE", f"/services/{service['ID']}")
        manager.call("POST", "/networks/create", {"Name": "chaos", "Driver": "overlay"})

        def create(name, script, mode, labels=(), **more):
            task = {"ContainerSpec": {"Image": image, "Command": ["sh", "-c", script], "Init": True, "Env": ["EDITION=0"]},
                    "Networks": [{"Target": "chaos"}], "RestartPolicy": {"Condition": "none" if "ReplicatedJob" in mode else "any"}}
            manager.must("POST", "/services/create", {"Name": name, "Labels": {"chaos": tag, **dict(labels)}, "Mode": mode, "TaskTemplate": task, **more})

        create("web", "echo edition $EDITION >/var/www/index.html; exec httpd -f -h /var/www", {"Replicated": {"Replicas": 4}},
               EndpointSpec={"Ports": [{"TargetPort": 80, "PublishedPort": PORT}]},
               UpdateConfig={"Parallelism": 2, "FailureAction": "continue", "Order": "start-first"})
        create("probe", "exec sleep 999999", {"Global": {}})
        create("register", "true", {"Replicated": {"Replicas": 0}}, {"value": "first"})
        create("minutely", f"timeout 30 wget -q -O /dev/null http://{listener}/$(hostname)", {"ReplicatedJob": {}},
               {"io.panal.schedule": json.dumps({"cron": "* * * * *"})})

    def managers(self):
        return [machine for machine in self.machines if machine.is_manager]

    def any_manager(self, action):
        """Tries the managers in turn."""
        turn = itertools.cycle(self.managers())
        return retry(lambda: action(next(turn)))

    def leader(self):
        nodes = self.any_manager(lambda manager: manager.must("GET", "/nodes"))
        leading = [node["ID"] for node in nodes if node.get("ManagerStatus", {}).get("Leader")]
        return next((machine for machine in self.machines if machine.node in leading), self.managers()[0])

    def close(self):
        for machine in self.machines:
            shutil.copy(f"{machine.folder}/panal.log", f"{self.options.out}/{machine.name}.log")
        if not self.options.keep:
            run(self.options.panal, "machine", "rm", "-f", "-y", *self.names, check=False)


# ---- Clients


class Clients:
    """Each client stays with one machine, so a manager that is cut off or paused keeps getting requests."""

    def __init__(self, swarm, tag, options):
        self.swarm, self.tag, self.pace = swarm, tag, options.pace
        self.history, self.numbers, self.threads = [], itertools.count(), []
        self.file, self.lock = open(f"{options.out}/history.jsonl", "w", buffering=1), threading.Lock()
        self.ended, self.deploying = threading.Event(), threading.Event()
        self.created, self.settled = collections.deque(), collections.deque(maxlen=6)
        self.listener = self.listen(options.cidr.split("/")[0])

    def record(self, **entry):
        with self.lock:
            self.history.append(entry)
            self.file.write(json.dumps(entry) + "\n")

    def ask(self, kind, machine, method, path, body=None, seen=lambda body: {}, **facts):
        start = now()
        reply = machine.call(method, path, body)
        facts.update(seen(reply.body) if reply.outcome == OK else {"error": reply.body[:200]})
        self.record(kind=kind, via=machine.name, start=start, end=now(), outcome=reply.outcome, status=reply.status, **facts)
        return reply

    def listen(self, address):
        clients = self

        class Runs(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                clients.record(kind="job", start=now(), end=now(), outcome=OK, clock=time.time(), container=self.path[1:])
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer((address, 0), Runs)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        return f"{address}:{server.server_port}"

    def start(self):
        for machine in self.swarm.machines:
            for step in (self.configs, self.compare_and_set, self.read):
                self.repeat(lambda step=step, machine=machine: machine.is_manager and step(machine), self.pace)
            self.repeat(lambda machine=machine: self.mesh(machine), 2 * self.pace)
        self.repeat(self.update, 20)

    def repeat(self, step, pause):
        def loop():
            while not self.ended.wait(random.uniform(0, 2 * pause)):
                step()

        self.threads.append(threading.Thread(target=loop, daemon=True))
        self.threads[-1].start()

    def stop(self):
        self.ended.set()
        for thread in self.threads:
            thread.join()

    def configs(self, machine):
        """Creations follow each other at once: a leader then skips its barrier. The last name is one that all want."""
        data = base64.b64encode(random.randbytes(4096)).decode()
        names = [f"{self.tag}-{next(self.numbers)}" for _ in range(2)] + [f"{self.tag}-shared-{int(now() / 3)}"]
        for name in names:
            kind = "claim" if "shared" in name else "create"
            body = {"Name": name, "Data": data if kind == "create" else "eA=="}
            if self.ask(kind, machine, "POST", "/configs/create", body, name=name).outcome == OK and kind == "create":
                self.settled.append(name)
                if random.random() < 0.9:
                    self.created.append(name)
        for _ in range(2):
            if len(self.created) > 20:
                name = self.created.popleft()
                self.ask("remove", machine, "DELETE", f"/configs/{name}", name=name)
                self.settled.append(name)

    def register(self, machine):
        return self.ask("read", machine, "GET", "/services/register",
                        seen=lambda found: {"version": found["Version"]["Index"], "value": found["Spec"]["Labels"]["value"]})

    def compare_and_set(self, machine):
        reply = self.register(machine)
        if reply.outcome == OK:
            spec, version = reply.body["Spec"], reply.body["Version"]["Index"]
            parent, value = spec["Labels"]["value"], f"v{next(self.numbers)}"
            spec["Labels"]["value"] = value
            self.ask("set", machine, "POST", f"/services/register/update?version={version}", spec, version=version, parent=parent, value=value)

    def read(self, machine):
        self.register(machine)
        if self.settled:
            name = self.settled[-1]
            self.ask("find", machine, "GET", f"/configs/{name}", name=name)

    def mesh(self, machine):
        start = now()
        outcome = OK if machine.page() else REFUSED
        self.record(kind="mesh", via=machine.name, start=start, end=now(), outcome=outcome)

    def update(self):
        def edit(spec):
            spec["TaskTemplate"]["ContainerSpec"]["Env"] = [f"EDITION={next(self.numbers)}"]
            spec["Mode"]["Replicated"]["Replicas"] = random.randint(3, 6)

        if self.deploying.is_set():
            start, outcome = now(), OK
            try:
                random.choice(self.swarm.managers()).change("/services/web", edit)
            except RuntimeError:
                outcome = UNKNOWN
            self.record(kind="update", start=start, end=now(), outcome=outcome)


# ---- Faults: each applies itself to a machine, yields while it is held, and heals


class Nemesis:
    def __init__(self, swarm, chance):
        self.swarm, self.chance, self.deck = swarm, chance, []
        self.leader, self.disturbed = None, set()  # of the present round
        self.suspects = set()  # where the fault is, if that is not on the disturbed machines
        self.hits = collections.Counter()  # how many rounds have disturbed each machine

    def deal(self, names, is_alone):
        """One or two faults; each comes once before any comes again."""
        self.deck = self.deck or self.chance.sample(names, len(names))
        count = 1 if is_alone or set(self.deck[:2]) & set(ALONE) else self.chance.choice([1, 2])
        dealt, self.deck = self.deck[:count], self.deck[count:]
        return dealt

    @staticmethod
    def names():
        return [name.removeprefix("fault_").replace("_", "-") for name in vars(Nemesis) if name.startswith("fault_")]

    def fault(self, name, target):
        if name not in ("kill-containerd", "hang-containerd", "drop-tunnel", "drop-large", "demote-beside-full-disk", "drain", "cut-one-link", "swap-roles"):
            self.disturbed.add(target)
        return contextlib.contextmanager(getattr(self, "fault_" + name.replace("-", "_")))(target)

    def others(self, *machines):
        return [machine for machine in self.swarm.machines if machine not in machines]

    def cut(self, ways, share=""):
        """Drops packets at the receiver, so that the sender's kernel notices nothing."""
        table, senders = f"chaos{self.chance.randrange(10 ** 6)}", collections.defaultdict(list)
        for sender, receiver in ways:
            senders[receiver].append(sender.address)
        try:
            for receiver, addresses in senders.items():
                receiver.shell(f"nft 'table inet {table} {{ chain in {{ type filter hook prerouting priority -450; "
                               f"iifname eth0 ip saddr {{ {', '.join(addresses)} }} {share} drop; }}; }}'")
            yield
        finally:
            for receiver in senders:
                receiver.shell(f"nft delete table inet {table}")

    @staticmethod
    def both_ways(these, those):
        return [*itertools.product(these, those), *itertools.product(those, these)]

    def fault_kill_daemon(self, target):
        target.send(signal.SIGKILL)
        yield

    def fault_kill_all_managers(self, _):
        for manager in self.swarm.managers():
            self.disturbed.add(manager)
            manager.send(signal.SIGKILL)
        yield

    def fault_damage(self, target):
        """Overwrites four bytes of a manager's log or snapshot, and kills its daemon."""
        files = self.chance.choice(["current/log_*", "sm/snapshot.*[0-9]_*[0-9]"])
        target.shell(f'for file in {LOG}/{files}; do case $file in *.md5) continue;; esac; '
                     '[ ! -f "$file" ] || printf XXXX | dd of="$file" bs=1 seek=20 conv=notrunc; done')
        target.send(signal.SIGKILL)
        yield

    def fault_kill_containerd(self, target):
        target.send(signal.SIGKILL, CONTAINERD)
        yield

    def fault_hang_containerd(self, target):
        target.send(signal.SIGSTOP, CONTAINERD)
        try:
            yield
        finally:
            target.send(signal.SIGCONT, CONTAINERD)

    def fault_drop_tunnel(self, target):
        yield from self.cut(itertools.product(self.others(target), [target]), "udp dport 4789")

    def fault_drop_large(self, target):
        self.suspects = set(self.swarm.machines)  # a node tries one link at a time, and either end may be at fault
        yield from self.cut(self.both_ways([target], self.others(target)), "udp dport 4789 meta length gt 1400")

    def fault_power_off(self, target):
        target.power("kill")
        try:
            yield
        finally:
            target.power("start")

    def fault_lose_power(self, target):
        """Cuts the power right after a build, or after a volume was filled from the new image."""
        def inside(script):
            return run(target.panal, "machine", "ssh", target.name, script)

        name = f"fresh-{self.chance.getrandbits(32):x}"
        check = f"docker run --rm --network none -v {name}:/v {name} sh -c 'cat /file /v/file | wc -c'"
        inside(f"printf 'FROM busybox\\nRUN mkdir /v && seq 100000 | tee /file >/v/file' | docker build -q -t {name} -")
        whole = "1177790"
        # Filling the volume flushes the whole disk, which would hide a build that lacks a flush.
        if self.chance.getrandbits(1):
            expect(inside(check) == whole, f"the image on {target.name} was not built")
        yield from self.fault_power_off(target)
        retry(lambda: target.must("GET", "/info"))
        expect(inside(check) == whole, f"files of the image or the volume {name} on {target.name} were cut by the loss of power")
        inside(f"docker volume rm {name}; docker rmi {name}")

    def fault_pause(self, target):
        target.send(signal.SIGSTOP)
        try:
            yield
        finally:
            target.send(signal.SIGCONT)

    def fault_isolate(self, target):
        yield from self.cut(self.both_ways([target], self.others(target)))

    def fault_deaf(self, target):
        yield from self.cut(itertools.product(self.others(target), [target]))

    def fault_mute(self, target):
        yield from self.cut(itertools.product([target], self.others(target)))

    def fault_cut_one_link(self, target):
        other = self.chance.choice([manager for manager in self.swarm.managers() if manager is not target])
        # The leader still reaches a majority, so the other end is the one that must give way.
        self.disturbed.add(other if target is self.leader else target)
        self.suspects = {target, other}
        yield from self.cut(self.both_ways([target], [other]))

    def fault_split(self, target):
        side = [target, self.chance.choice(self.others(target))]
        self.disturbed.update(side)
        self.suspects = set(side if sum(machine.is_manager for machine in side) < 2 else self.others(*side))
        yield from self.cut(self.both_ways(side, self.others(*side)))

    def fault_lose_packets(self, target):
        yield from self.cut(self.both_ways([target], self.others(target)), "numgen random mod 100 lt 20")

    def fault_full_disk(self, target):
        # Only on a file system of the machine's own: the host's disk must not be filled.
        target.shell("cd /var/lib/panal && findmnt -no SOURCE -T . | grep -q ^/dev/loop && for size in 256M 16M 1M 64K; do "
                     "while fallocate -l $size ballast.$((n+=1)); do :; done; done")
        try:
            free = target.shell("df -m --output=avail /var/lib/panal | tail -n 1")
            expect(int(free or 0) < 16, f"the disk of {target.name} was not filled")
            yield
        finally:
            if not target.processes(FIRST_PROCESS):
                target.power("start")
            target.shell("rm -f /var/lib/panal/ballast.*")

    def fault_demote_beside_full_disk(self, target):
        full = target if target.is_manager else self.chance.choice(self.swarm.managers())
        coordinator, demoted = [manager for manager in self.swarm.managers() if manager is not full]
        with self.fault("full-disk", full):
            full.await_error("is full")
            node = retry(lambda: coordinator.must("GET", f"/nodes/{demoted.node}"))
            reply = coordinator.call("POST", f"/nodes/{demoted.node}/update?version={node['Version']['Index']}", {**node["Spec"], "Role": "worker"})
            expect("loss of quorum" in reply.body, f"the demotion was not refused: {reply}")
            yield

    def fault_rotate_unlock_key(self, target):
        """Turns autolock on, for the rest of the run, and kills a daemon while the keys change."""
        self.swarm.rotate_unlock_key()
        time.sleep(self.chance.uniform(0, 5))
        yield from self.fault_kill_daemon(target)

    def fault_change_address(self, target):
        gateway, prefix = self.swarm.options.cidr.split("/")

        def move(address):
            target.shell(f"ip -4 address flush dev eth0; ip address add {address}/{prefix} dev eth0; ip route add default via {gateway}")
            target.address = address
        own = target.address
        move(own.rsplit(".", 1)[0] + ".200")
        try:
            retry(lambda: check_nodes(self.swarm))
            yield
        finally:
            move(own)

    def fault_wrong_clock(self, target):
        target.daemon("start", "+100d")
        try:
            yield
        finally:
            target.daemon("start")

    def fault_expire(self, _):
        """All hosts start 100 days later, and then in the present again. Both times the workers need a token."""
        def restart(words, *offset):
            at_once(lambda machine: machine.daemon("start", *offset), self.swarm.machines)
            for worker in self.others(*self.swarm.managers()):
                worker.await_error(words)
                reply = worker.join(self.swarm.managers()[0], "Worker")
                expect(reply.outcome == OK and worker.standing()["NodeID"] == worker.node, f"{worker.name} is not back as itself: {reply}")
        self.disturbed.update(self.swarm.machines)
        restart("certificate expired", "+100d")
        yield
        restart("not valid before")

    def fault_clone(self, target):
        self.disturbed.discard(target)
        options = self.swarm.options
        name = f"{options.prefix}-clone"
        run(options.panal, "machine", "create", "--cidr", options.cidr, name)
        try:
            clone = Machine(options.panal, name)
            clone.daemon("stop")
            run("cp", "-aT", *(f"/proc/{machine.processes(FIRST_PROCESS)[0]}/root{SWARM}" for machine in (target, clone)), check=False)
            clone.daemon("start")
            if retry(clone.standing)["LocalNodeState"] == "locked":
                clone.must("POST", "/swarm/unlock", {"UnlockKey": self.swarm.unlock_keys[0]})
            clone.await_error("seems to be a clone")
            self.suspects = {clone}
            yield
            expect(not clone.must("GET", "/containers/json?all=1"), "the clone has containers")
        finally:
            run(options.panal, "machine", "rm", "-f", "-y", name)

    def fault_force_new_cluster(self, _):
        """The leader goes on alone, because it has every acknowledged write. The others return and are promoted."""
        self.disturbed.update(self.swarm.machines)
        lost = [manager for manager in self.swarm.managers() if manager is not self.leader]
        self.suspects = set(lost)
        at_once(lambda manager: manager.daemon("stop"), lost)
        expiry = self.chance.randrange(48, 480) * 3600 * 10 ** 9
        self.leader.must("POST", "/swarm/init", {"ListenAddr": "0.0.0.0:2377", "ForceNewCluster": True, "Spec": {"CAConfig": {"NodeCertExpiry": expiry}}}, 120)
        expect(self.leader.must("GET", "/swarm")["Spec"]["CAConfig"]["NodeCertExpiry"] == expiry, "the settings were dropped")
        yield
        for manager in lost:  # one by one: together they would be a second swarm for a moment
            manager.daemon("start")
            retry(lambda: expect((swarm_info := manager.standing())["LocalNodeState"] == "active" and not swarm_info["ControlAvailable"], f"{manager.name} still manages"))
            self.set_node(manager, Role="manager")

    def set_node(self, machine, **fields):
        self.swarm.any_manager(lambda manager: manager.change(f"/nodes/{machine.node}", lambda spec: spec.update(fields)))

    def fault_drain(self, target):
        self.set_node(target, Availability="drain")
        try:
            yield
        finally:
            self.set_node(target, Availability="active")

    def fault_swap_roles(self, target):
        """Promotes a worker, and demotes a manager when the fault ends."""
        managers = self.swarm.managers()
        promoted = self.chance.choice(self.others(*managers)) if target.is_manager else target
        demoted = target if target.is_manager else self.chance.choice(managers)
        self.disturbed.add(demoted)
        self.set_node(promoted, Role="manager")
        promoted.is_manager = True
        try:
            yield
        finally:
            self.set_node(demoted, Role="worker")
            demoted.is_manager = False


# ---- Is the swarm whole? Each check raises a RuntimeError that says what is wrong


def expect(holds, complaint):
    if not holds:
        raise RuntimeError(complaint)


def check_managers(swarm):
    at_once(lambda manager: manager.must("POST", "/configs/create", {"Name": f"whole-{manager.name}-{time.time_ns()}", "Data": "eA=="}),
            swarm.managers())


def check_nodes(swarm):
    nodes = {node["ID"]: node for node in swarm.managers()[0].must("GET", "/nodes")}
    for machine in swarm.machines:
        node = nodes[machine.node]
        expect(node["Status"]["State"] == "ready", f"{machine.name} is {node['Status']['State']}")
        standing = node.get("ManagerStatus", {}).get("Reachability")
        expect(standing == ("reachable" if machine.is_manager else None), f"{machine.name} as a manager is {standing}")
        expect(node["Status"]["Addr"] == machine.address, f"{machine.name} is known at {node['Status']['Addr']}")
        expect(node["Spec"]["Role"] == ("manager" if machine.is_manager else "worker"), f"{machine.name} should be a {node['Spec']['Role']}")


def check_roles(swarm):
    """Certificate, seat, the log's directory and the daemon have the role that check_nodes has seen in spec and members."""
    for machine in swarm.machines:
        found = machine.shell(f"cd {SWARM}; openssl x509 -noout -subject -in certificates/swarm-node.crt | grep -o 'swarm-[a-z]*'; "
                              """grep -ac '"Manager":true' seat; ls -d raft""").split()
        expect(found == (["swarm-manager", "1", "raft"] if machine.is_manager else ["swarm-worker", "0"]), f"{machine.name} has {found}")
        swarm_info = machine.standing()
        expect((swarm_info["LocalNodeState"], swarm_info["ControlAvailable"], swarm_info["Error"], swarm_info.get("WaitsFor")) == ("active", machine.is_manager, "", None),
               f"{machine.name} says {swarm_info}")


def check_tasks(swarm):
    manager = swarm.managers()[0]
    web, probe = manager.must("GET", "/services/web"), manager.must("GET", "/services/probe")
    tasks = [task for task in manager.must("GET", "/tasks") if task["ServiceID"] in (web["ID"], probe["ID"])]
    live = [task for task in tasks if task["DesiredState"] in ("ready", "running") or task["Status"]["State"] == "running"]
    for task in live:
        expect(task["DesiredState"] == task["Status"]["State"] == "running", f"task {task['ID']} should be {task['DesiredState']}: {task['Status']}")
    counts = collections.Counter(task["ServiceID"] for task in live)
    replicas = web["Spec"]["Mode"]["Replicated"]["Replicas"]
    expect(counts == {web["ID"]: replicas, probe["ID"]: len(swarm.machines)}, f"{counts[web['ID']]} of {replicas} web, {counts[probe['ID']]} probes")
    edition = web["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"]
    expect(all(task["Spec"]["ContainerSpec"]["Env"] == edition for task in live if task["ServiceID"] == web["ID"]), f"old tasks run: {web.get('UpdateStatus')}")

    addresses = [address for task in live for attached in task["NetworksAttachments"] for address in attached["Addresses"]]
    addresses += [virtual["Addr"] for service in (web, probe) for virtual in service["Endpoint"]["VirtualIPs"]]
    expect(len(addresses) == len(set(addresses)), f"an address is used twice: {sorted(addresses)}")
    names = {attached["Addresses"][0].split("/")[0] for task in live if task["ServiceID"] == web["ID"]
             for attached in task["NetworksAttachments"] if attached["Network"]["Spec"]["Name"] == "chaos"}
    at_once(lambda machine: check_machine(machine, [task for task in live if task["NodeID"] == machine.node], web, names), swarm.machines)


def check_machine(machine, tasks, web, names):
    running = {found["Id"] for found in machine.must("GET", "/containers/json")
               if found["Labels"].get("com.docker.swarm.service.name") in ("web", "probe")}
    desired = {task["Status"]["ContainerStatus"]["ContainerID"] for task in tasks}
    expect(running == desired, f"{machine.name}: orphan containers {running - desired}, missing {desired - running}")
    processes = machine.processes(r"^\S*init .*(exec httpd|exec sleep 999999)")
    expect(len(processes) == len(desired), f"{machine.name}: {len(processes)} processes for {len(desired)} tasks")
    page = "edition " + web["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"][0].split("=")[1]
    responses = [machine.page(10) for _ in range(2 * len(names))]
    expect(set(responses) == {page}, f"{machine.name}: the mesh answers {responses}, not {page}")
    probe = next(task for task in tasks if task["ServiceID"] != web["ID"])["Status"]["ContainerStatus"]["ContainerID"]
    output = machine.execute(probe, "nslookup -type=a tasks.web. ; for to in web " + " ".join(names) + "; do timeout 8 wget -q -O - http://$to/; done")
    resolved = set(re.findall(r"Address: +([\d.]+)\s", output))
    expect(resolved == names, f"{machine.name}: DNS has {resolved}, not {names}")
    expect(output.count(page) == len(names) + 1, f"{machine.name}: not all tasks answer on the overlay")


def check_doctor(swarm, fault, suspects, hits):
    """Asks a manager that is well, and the suspects. Only a clock and a clone may be known to the suspect alone."""
    if fault in RESTARTS:
        _, complaint = recover(swarm, swarm.options.timeout - LONG, [check_managers, check_nodes])
        expect(not complaint, complaint)
    well = next((manager for manager in swarm.managers() if manager not in suspects), swarm.managers()[0])
    queried = [well, *(suspects if fault != "pause" else [])]
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        responses = list(pool.map(Machine.doctor, queried))
    everything, names = sum(responses, []), {machine.name for machine in suspects if fault in NAMED}
    say(f"    doctor: {[found['What'][:150] for found in responses[0]]}")
    reports = [f"{found['What']} > {found['Cure']}" for found in (everything if fault in ("wrong-clock", "clone") else responses[0]) if found["Object"]["Name"] in names]
    expect(fault not in NAMED or any(re.search(NAMED[fault], text) for text in reports), f"doctor does not name it: {everything}")
    # The warning that a node flaps outlasts its third outage by ten minutes.
    flapping = tuple(f"node {machine.name} flaps" for machine, count in hits.items() if count >= 3)
    everything = [found for found in everything if not found["What"].startswith(flapping)]
    # The scheduled job has no second try, so any earlier fault may have failed its last run.
    blamed = [found for found in everything if "--force-new-cluster" in found["Cure"] or not (found["Follows"] or found["Object"]["Name"] in names | {"minutely"})]
    expect(not blamed, f"doctor blames something else: {blamed}")


def recover(swarm, limit, checks=(check_managers, check_nodes, check_roles, check_tasks)):
    """Returns the seconds until each check passed, and the last complaint if one never did."""
    start, times = now(), {}
    for check in checks:
        try:
            retry(lambda: check(swarm), start + limit - now())
        except RuntimeError as complaint:
            return times, str(complaint)
        times[check.__name__.removeprefix("check_")] = round(now() - start, 1)
    return times, None


# ---- Is the history right? Each check yields (kind of violation, evidence)


def of(history, kind, *outcomes):
    return [entry for entry in history if entry["kind"] == kind and (not outcomes or entry["outcome"] in outcomes)]


def check_register(history):
    """Versions only grow, and every value names its parent, so linearizability needs no search."""
    reads, writes = of(history, "read", OK), {write["value"]: write for write in of(history, "set")}
    values = {}
    for read in reads:
        if values.setdefault(read["version"], read["value"]) != read["value"]:
            yield "one version has two values", read
    line, value = set(), max(reads, key=lambda read: read["start"])["value"]
    while value in writes:
        line.add(value)
        value = writes[value]["parent"]
    for read in reads:
        if read["value"] not in line | {"first"}:
            yield "a value was read and then lost", read
    used = {}
    for write in writes.values():
        if write["outcome"] == OK and write["value"] not in line:
            yield "acknowledged update lost", write
        if write["outcome"] == REFUSED and write["value"] in line:
            yield "refused update applied", write
        if (write["outcome"] == OK or write["value"] in line) and used.setdefault(write["version"], write) is not write:
            yield "version used twice", write
    known = sorted([(read["end"], read["version"]) for read in reads] + [(write["end"], write["version"] + 1) for write in of(history, "set", OK)])
    floors = list(itertools.accumulate((version for _, version in known), max))
    for read in reads:
        before = bisect.bisect_left(known, (read["start"],))
        if before and read["version"] < floors[before - 1]:
            yield "stale read of the service", read


def check_configs(history, final):
    creations = {entry["name"]: entry for entry in of(history, "create")}
    removals = {entry["name"]: entry for entry in of(history, "remove")}
    for name, creation in creations.items():
        removal = removals.get(name, {"outcome": REFUSED})
        if creation["outcome"] == OK and removal["outcome"] == REFUSED and name not in final:
            yield "acknowledged creation lost, or refused removal applied", removals.get(name, creation)
        if creation["outcome"] == REFUSED and name in final:
            yield "refused creation applied", creation
        if removal["outcome"] == OK and name in final:
            yield "acknowledged removal lost", removal
    for find in of(history, "find"):
        removal = removals.get(find["name"])
        if find["status"] == 404 and (not removal or removal["start"] > find["end"]):
            yield "stale read: a created config is missing", find
        if find["outcome"] == OK and removal and removal["outcome"] == OK and removal["end"] < find["start"]:
            yield "stale read: a removed config is there", find
    for name, count in collections.Counter(claim["name"] for claim in of(history, "claim", OK)).items():
        if count > 1 or final.count(name) != 1:
            yield "name given twice, or lost", {"name": name, "acknowledged": count, "stored": final.count(name)}


def check_copies(copies):
    if any(copy != copies[0] for copy in copies):
        yield "managers differ", [len(copy) for copy in copies]


def check_elections(rounds):
    for outcome in rounds:
        before, after = outcome["terms"]
        if not before:
            yield "the leader's term could not be read", outcome
        elif outcome["minority"] and after != before:
            yield "an election while only a minority was disturbed", outcome


def job_runs(history):
    """A run may be late, and one that is missed or still going is left out by design, so this counts and does not judge."""
    minutes = collections.Counter(int(entry["clock"] // 60) for entry in of(history, "job"))
    span = range(min(minutes), max(minutes) + 1) if minutes else []
    label = lambda minute: time.strftime("%H:%M", time.gmtime(minute * 60))
    return {"minutes": len(span), "runs": sum(minutes.values()), "none": [label(m) for m in span if not minutes[m]],
            "several": [label(m) for m in span if minutes[m] > 1]}


def longest_gap(history, start, end):
    """The longest time in which no manager acknowledged a write."""
    ends = sorted(entry["end"] for entry in history if entry["kind"] in ("create", "set") and entry["outcome"] == OK and start < entry["end"] < end)
    return round(max(later - earlier for earlier, later in itertools.pairwise([start, *ends, end])), 1)


# ---- The run


def play_round(swarm, clients, nemesis, options):
    chance, leader = nemesis.chance, swarm.leader()
    hold = options.hold or chance.choice([3, 8, 12] if options.quick else [3, 8, 15, 25, LONG])
    names = nemesis.deal(options.faults, hold >= LONG)
    # Faults that need a leader begin first and end last.
    names.sort(key=lambda name: name not in ("drain", "swap-roles", "rotate-unlock-key"))
    followers = [manager for manager in swarm.managers() if manager is not leader]
    roles = {"leader": [leader], "follower": followers, "worker": nemesis.others(*swarm.managers())}
    aims = chance.choices(list(roles), [2, 2, 1], k=len(names))
    targets = [chance.choice(roles[aim]) for aim in aims]
    title = " + ".join(f"{name} {aim} {target.name}" for name, aim, target in zip(names, aims, targets))
    say(f"{title}, {hold} s")
    start, trouble = now(), None
    managers, term = set(swarm.managers()), leader.term()
    nemesis.leader, nemesis.disturbed, nemesis.suspects = leader, set(), set()
    if not options.quick:
        clients.deploying.set()
    try:
        with contextlib.ExitStack() as held:
            for name, target in zip(names, targets):
                held.enter_context(nemesis.fault(name, target))
                time.sleep(chance.uniform(0, 1))
            nemesis.hits.update(nemesis.disturbed)
            time.sleep(hold)
            try:  # some faults heal only if this block ends without an error
                if hold >= LONG:
                    check_doctor(swarm, names[0], nemesis.suspects or nemesis.disturbed or set(targets), nemesis.hits)
            except RuntimeError as complaint:
                trouble = str(complaint)
    except RuntimeError as error:
        trouble = f"the nemesis failed: {error}"
    clients.deploying.clear()
    times, complaint = recover(swarm, options.timeout, [check_managers]) if options.quick else recover(swarm, options.timeout)
    requests = [entry for entry in of(clients.history, "mesh") if entry["start"] > start]
    result = {"faults": names, "title": title, "hold": hold, "start": start, "end": now(), "recovery": times, "complaint": complaint or trouble,
              "without_writes": longest_gap(clients.history, start, now()), "load": round(os.getloadavg()[0], 1),
              "minority": leader not in nemesis.disturbed and len(nemesis.disturbed & (managers | set(swarm.managers()))) <= 1,
              "terms": [term, max(manager.term() for manager in swarm.managers())],
              "mesh": [sum(entry["outcome"] != OK for entry in requests), len(requests)]}
    say(f"    {'NOT WHOLE: ' + result['complaint'] if result['complaint'] else 'whole'} {times}; "
        f"no write for {result['without_writes']} s; mesh failed {result['mesh'][0]} of {result['mesh'][1]}; "
        f"terms {result['terms']}{', a minority' if result['minority'] else ''}")
    clients.record(kind="round", outcome=OK, **result)
    return result


def change_role(swarm, clients, nemesis, options):
    """One command, never repeated. The kill comes at any moment from its commit on."""
    chance, leader, managers = nemesis.chance, swarm.leader(), swarm.managers()
    subject = chance.choice(swarm.machines if len(managers) > 1 else nemesis.others(leader))
    role, victim, delay = "worker" if subject.is_manager else "manager", chance.choice([subject, subject, leader]), chance.uniform(0, 1.3) ** 2
    coordinator = chance.choice([manager for manager in managers if manager is not subject])
    title = f"{subject.name} becomes a {role} (of {len(managers)} managers, {leader.name} leads); {victim.name} killed after {delay:.2f} s"
    start, term, path = now(), leader.term(), f"/nodes/{subject.node}"
    node = coordinator.must("GET", path)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        command = pool.submit(coordinator.call, "POST", f"{path}/update?version={node['Version']['Index']}", {**node["Spec"], "Role": role})
        while not command.done() and not ((seen := coordinator.call("GET", path)).outcome == OK and seen.body["Spec"]["Role"] == role):
            time.sleep(0.01)
        time.sleep(delay)
        victim.daemon("start")
        subject.is_manager = role == "manager"
        times, complaint = recover(swarm, options.timeout, [check_roles, check_nodes, check_managers])
    complaint = complaint and f"{complaint}; the command got {command.result()}"
    say(f"{title}: {'NOT WHOLE: ' + complaint if complaint else 'whole'} {times}")
    result = {"faults": ["role-change"], "title": title, "start": start, "end": now(), "recovery": times, "complaint": complaint,
              "minority": False, "terms": [term, term]}
    clients.record(kind="round", outcome=OK, **result)
    return result


def summarise(swarm, clients, rounds):
    history, copies = clients.history, []
    for manager in swarm.managers():
        with contextlib.suppress(RuntimeError):
            copies.append(sorted((config["Spec"]["Name"], config["ID"], config["Version"]["Index"], config["Spec"]["Data"])
                                 for config in retry(lambda: manager.must("GET", "/configs"), 30)))
            clients.register(manager)
    violations = collections.defaultdict(list)
    found = [("no manager responds", None)] if not copies else itertools.chain(
        check_register(history), check_configs(history, [config[0] for config in copies[0]]), check_copies(copies), check_elections(rounds))
    for kind, evidence in found:
        violations[kind].append(evidence)
    whole = [outcome for outcome in rounds if not outcome["complaint"]]
    times = [max(outcome["recovery"].values()) for outcome in whole] or [0]
    return {"rounds": len(rounds), "rounds_survived": len(whole), "rounds_of_a_minority": sum(outcome["minority"] for outcome in rounds),
            "faults": collections.Counter(name for outcome in rounds for name in outcome["faults"]),
            "faults_survived": sum(len(outcome["faults"]) for outcome in whole),
            "recovery_seconds": {"median": statistics.median(times), "slowest": max(times)},
            "operations": dict(sorted(collections.Counter(f"{entry['kind']} {entry['outcome']}" for entry in history).items())),
            "scheduled_job": job_runs(history),
            "not_whole": [f"{outcome['title']}: {outcome['complaint']}" for outcome in rounds if outcome["complaint"]],
            "violations": {kind: {"count": len(cases), "first": cases[:3]} for kind, cases in violations.items()}}


def parse():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--panal", default=f"{ROOT}/panal", help="the panal command")
    parser.add_argument("--prefix", default="chaos", help="the machines are PREFIX-1 to PREFIX-5")
    parser.add_argument("--cidr", default="192.168.76.1/24", help="the host's address in the machines' network, such as 192.168.76.1/24")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=60, help="ends after so many faults")
    parser.add_argument("--role-changes", type=int, help="so many promotions and demotions with kills, instead of the faults")
    parser.add_argument("--autolock", action="store_true", help="lock the managers from the start, and unlock each after its starts")
    parser.add_argument("--minutes", type=float, default=60, help="ends after so many minutes at the latest")
    parser.add_argument("--faults", type=lambda text: text.split(","), default=Nemesis.names(), help="some of " + ",".join(Nemesis.names()))
    parser.add_argument("--hold", type=int, help=f"seconds for every fault; from {LONG} on, doctor is asked")
    parser.add_argument("--pace", type=float, default=0.5, help="a client's mean pause, in seconds")
    parser.add_argument("--timeout", type=float, default=150, help="seconds that the swarm has to become whole")
    parser.add_argument("--quick", action="store_true", help="for a busy host: no service updates, and between rounds wait only for writes")
    parser.add_argument("--disk-size", default="3g")
    parser.add_argument("--mirror", help="a mirror of the public registry that has busybox, such as http://10.0.0.1:5000")
    parser.add_argument("--out", help="default: chaos-SEED")
    parser.add_argument("--keep", action="store_true", help="leave the machines")
    parser.add_argument("--reuse", action="store_true", help="use the machines that --keep has left")
    options = parser.parse_args()
    if unknown := set(options.faults) - set(Nemesis.names()):
        parser.error(f"unknown faults: {', '.join(unknown)}")
    options.out = options.out or f"chaos-{options.seed}"
    return options


def main():
    options = parse()
    os.makedirs(options.out, exist_ok=True)
    interrupted = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: interrupted.set())  # the round is finished and the history checked
    swarm, tag, rounds = Swarm(options), f"c{int(time.time())}", []
    try:
        swarm.open()
        clients = Clients(swarm, tag, options)
        swarm.deploy(tag, clients.listener)
        _, complaint = recover(swarm, options.timeout)
        expect(not complaint, f"not whole before any fault: {complaint}")
        say("the swarm is whole; the clients start")
        clients.start()
        nemesis, end = Nemesis(swarm, random.Random(options.seed)), now() + 60 * options.minutes
        while now() < end and sum(len(outcome["faults"]) for outcome in rounds) < (options.role_changes or options.count) and not interrupted.is_set():
            rounds.append((change_role if options.role_changes else play_round)(swarm, clients, nemesis, options))
            if rounds[-1]["complaint"] and recover(swarm, options.timeout)[1]:
                say("the swarm stays broken; no more faults")
                break
        clients.stop()
        _, complaint = recover(swarm, options.timeout)
        summary = summarise(swarm, clients, rounds)
        summary["not_whole"] += [f"at the end: {complaint}"] if complaint else []
    finally:
        swarm.close()
    with open(f"{options.out}/summary.json", "w") as file:
        json.dump(summary, file, indent=2)
    print(json.dumps(summary, indent=2))
    return 1 if summary["violations"] or summary["not_whole"] else 0


if __name__ == "__main__":
    sys.exit(main())
