#!/usr/bin/env python3
"""What a standby costs PostgreSQL under pgbench, and what the loss of its server costs then. Makes three managers.

  speed   transactions a second without a standby, with one, and without again; the pauses and the rounds
  power   the database's server loses its network and all its processes in a round, and the standby takes over by itself. Twice:
          first the leader's server, then the one that has taken over, which may lead by then.
          Its unflushed writes are lost
  drain   the database's node is drained
  disk    its disk goes read-only
  dead    its disk refuses reads too
  stop    its daemon is stopped in order for each time of --stops
  reboot  its server is shut down in order, and started again

A client inserts 20 numbered rows a second through a server that stays; the rows lost are given as the seconds in which they were
acknowledged. After each take-over, pgbench's sums must agree and pg_amcheck must pass. All machines share this host's cores and disk.

    bench/standby.py [--megabytes 1000] [--interval 60] [--rounds 2] [--clients 2] [--only speed,power] [--stops 10,30,180]

Needs root, a built tree, PostgreSQL's programs (Debian: postgresql), and 12 times the size free on the disk. Takes 30 minutes.
"""
import argparse, contextlib, glob, itertools, os, re, select, shlex, shutil, signal, socket, struct, subprocess, sys, tempfile, threading, time

from managers import PROGRAM, ROOT, call

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--megabytes", type=int, default=1000)
arguments.add_argument("--interval", type=int, default=60)
arguments.add_argument("--rounds", type=int, default=2, help="the intervals of each measurement of speed")
arguments.add_argument("--clients", type=int, default=2)
arguments.add_argument("--only", default="speed,power,drain,disk,dead,stop,reboot")
arguments.add_argument("--stops", default="10,30,180", help="seconds")
arguments.add_argument("--flush", default="", help="the volume's flush command")
arguments.add_argument("--cidr", default="192.168.244.1/24")
arguments.add_argument("--directory", default="/var/tmp", help="for the machines; on btrfs, rounds use snapshots")
options = arguments.parse_args()
NODES = ["standby-1", "standby-2", "standby-3"]
MOUNT = "source=db,target=/var/lib/postgresql/data"
STANDBY = f",volume-label=io.panal.volume.standby={options.interval}s,volume-label=io.panal.volume.takeover=auto"
STANDBY += f",volume-label=io.panal.volume.flush={options.flush}" if options.flush else ""
SUMS = """select sum(abalance) from pgbench_accounts union select sum(tbalance) from pgbench_tellers
    union select sum(bbalance) from pgbench_branches union select coalesce(sum(delta), 0) from pgbench_history"""
STARTED = "select extract(epoch from pg_postmaster_start_time())"
os.environ["PATH"] = ":".join([*glob.glob("/usr/lib/postgresql/*/bin"), os.environ["PATH"]])
os.environ.update(PGUSER="postgres", PGCONNECT_TIMEOUT="10")
# Cleans up as after Ctrl-C.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
numbers, began = itertools.count(), time.monotonic()


def run(*words):
    done = subprocess.run(words, capture_output=True, text=True, timeout=600)
    if done.returncode:
        raise RuntimeError(f"{shlex.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def told(line):
    print(f"# {time.monotonic() - began:.0f} s: {line} (load {os.getloadavg()[0]:.1f})", file=sys.stderr, flush=True)


def until(what, condition, seconds=300):
    end, reason = time.monotonic() + seconds, ""
    while time.monotonic() < end:
        try:
            if result := condition():
                return result
        except (OSError, RuntimeError, KeyError) as failure:
            reason = failure
        time.sleep(0.5)
    sys.exit(f"not within {seconds} s: {what} {reason}")


def machine(*words):
    return run(f"{PROGRAM}/panal", "machine", *words)


def panal(*words):
    return run(f"{PROGRAM}/panal", *words)


def first_process(node):
    namespace = machine("ssh", node, "readlink /proc/1/ns/pid")
    for process in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{process}/ns/pid") == namespace and re.search(r"NSpid:.*\t1\n", open(f"/proc/{process}/status").read()):
                return process


def use(node):
    """All clients ask this node from now on."""
    os.environ.update(PGHOST=machine("ip", node), DOCKER_HOST=f"unix:///proc/{first_process(node)}/root/run/panal/docker.sock")


def get(path):
    return call(os.environ["DOCKER_HOST"].removeprefix("unix://"), "GET", path, timeout=10)


def leader():
    return next(node["Description"]["Hostname"] for node in get("/nodes") if node["ManagerStatus"].get("Leader"))


def standby():
    return get("/panal/volumes/db")["Standby"]


def ask(question):
    return run("psql", "-XAtc", question)


def add_standby():
    panal("service", "update", "-q", "--mount-add", MOUNT + STANDBY, "db")
    until("PostgreSQL answers", lambda: ask("select 1"))
    until("the first round", lambda: standby()["CopiedAt"])


@contextlib.contextmanager
def pgbench(seconds):
    words = ["pgbench", "-n", "-c", str(options.clients), "-T", str(seconds)]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def speed(seconds):
    """Transactions a second, and the rounds that have ended meanwhile."""
    rounds = {}
    ask("checkpoint")
    run("sync")
    with pgbench(seconds) as process:
        while process.poll() is None:
            if found := get("/panal/volumes/db").get("Standby"):
                rounds[found["CopiedAt"]] = found["PauseMilliseconds"] / 1000, found["RoundMilliseconds"] / 1000
            time.sleep(1)
        result = float(re.search(r"tps = ([\d.]+)", process.stdout.read())[1]), list(rounds.values())[1:]
    told("%.0f transactions a second; pauses and rounds: %s" % result)
    return result


class Writer(threading.Thread):
    """Notes when each of its rows was sent and acknowledged."""

    def __init__(self):
        super().__init__(daemon=True)
        self.rows = []
        self.start()

    def run(self):
        while True:
            with contextlib.suppress(OSError), socket.create_connection((os.environ["PGHOST"], 5432), 0.3) as connection:
                connection.settimeout(5)
                self.exchange(connection, b"", struct.pack("!I", 3 << 16) + b"user\0postgres\0\0")
                while True:
                    number, sent = next(numbers), time.monotonic()
                    if b"INSERT 0 1" in self.exchange(connection, b"Q", b"insert into marks values (%d)\0" % number):
                        self.rows.append((number, sent, time.monotonic()))
                    time.sleep(0.05)
            time.sleep(0.1)

    @staticmethod
    def exchange(connection, kind, body):
        connection.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        output = b""
        while not output.endswith(b"Z\0\0\0\5I"):
            if not (part := connection.recv(4096)):
                raise ConnectionResetError
            output += part
        return output


def cut_power(node):
    # Further rounds give the copy a long write-ahead log to replay.
    time.sleep(options.interval * 1.5)
    until("the end of a round", lambda: not standby()["IsCopying"])
    until("the next round", lambda: standby()["IsCopying"])
    machine("kill", node)
    return lambda: machine("start", node)


def await_handover(node):
    until("another owner", lambda: get("/panal/volumes/db")["Hostname"] != node)


def drain(node):
    panal("node", "update", "--availability", "drain", node)
    await_handover(node)
    return lambda: panal("node", "update", "--availability", "active", node)


def kill_disk(node):
    # FS_IOC_SHUTDOWN, without a flush of the journal.
    return fail_disk(node, """perl -e 'open D, "/var/lib/panal"; ioctl D, 0x8004587D, $flags = pack "L", 2 or die $!'""")


def fail_disk(node, command="mount -o remount,abort /var/lib/panal"):
    machine("ssh", node, "grep -q '^/dev/loop[0-9]* /var/lib/panal ' /proc/mounts && " + command)
    await_handover(node)
    return lambda: (machine("kill", node), machine("start", node))


def stop_daemon(node, seconds):
    control = open(f"{ROOT}/setup/machine-daemon").read()
    machine("ssh", node, "set -- term\n" + control)
    time.sleep(seconds)
    machine("ssh", node, "set -- start\n" + control)
    until("its daemon", lambda: machine("ssh", node, "panal node ls"))


def reboot(node):
    machine("stop", node)
    time.sleep(45)
    machine("start", node)


def watch_end(node):
    """Returns a list that gets the time at which the node's PostgreSQL has ended."""
    namespace = os.readlink(f"/proc/{first_process(node)}/root/proc/{machine('ssh', node, 'pgrep -ox postgres')}/ns/pid")
    postmasters = []
    for process in run("pgrep", "-x", "postgres").split():
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{process}/ns/pid") == namespace and re.search(r"NSpid:.*\t1\n", open(f"/proc/{process}/status").read()):
                postmasters.append(os.pidfd_open(int(process)))
    ends = []
    threading.Thread(target=lambda: (select.select(postmasters, [], []), ends.append(time.time())), daemon=True).start()
    return ends


def suffer(name, fault, goal, writer):
    """Applies a fault to the database's node under pgbench, prints what it has cost, and runs the repair that the fault returns."""
    until("three managers", lambda: all(node["Status"]["State"] == "ready" and node["ManagerStatus"]["Reachability"] == "reachable" for node in get("/nodes")))
    until("a standby", lambda: not standby()["Obstacle"])
    node = get("/panal/volumes/db")["Hostname"]
    use(standby()["Hostname"])
    name += ", the leader" if leader() == node else ", a follower"
    started, ends = ask(STARTED), watch_end(node)
    with pgbench(3600):
        time.sleep(options.interval / 4)
        first = len(writer.rows) - 1
        repair = fault(node)
        at = time.monotonic()
        until("the next commit", lambda: writer.rows[-1][1] > at)
    rows, writer.rows = writer.rows, []
    kept = set(map(int, ask("table marks").split()))
    missing = [acknowledged for number, _, acknowledged in rows if number not in kept]
    gap, resumed = max((after[2] - before[2], after[2]) for before, after in zip(rows[first:], rows[first + 1:]))
    restarted = ask(STARTED)
    if restarted != started and not (ends and ends[0] < float(restarted)):
        sys.exit("two PostgreSQL servers have run at once")
    recovery = "it ran on" if restarted == started else f"{time.time() - time.monotonic() + resumed - float(restarted):.1f} of them in PostgreSQL's start"
    print(f"| {name}: seconds without a commit | {gap:.1f}; {recovery} | {goal} |")
    desired = f"at most {options.interval} s and a round" if fault in (cut_power, kill_disk) else "0"
    print(f"| {name}: rows lost | {len(missing)}, of {max(missing, default=0) - min(missing, default=0):.0f} s | {desired} |", flush=True)
    if len(ask(SUMS).split()) != 1:
        sys.exit("pgbench's sums differ")
    run("pg_amcheck", "--install-missing", "--heapallindexed", "postgres")
    told("the sums agree, and pg_amcheck passes")
    if repair:
        repair()


def measure():
    machine("create", "--cidr", options.cidr, "--disk-size", f"{10_000 + 10 * options.megabytes}m", *NODES)
    use(NODES[0])
    panal("swarm", "init", "--advertise-addr", os.environ["PGHOST"])
    # The database begins on the leader's server.
    panal("service", "create", "-d", "--name", "db", "-p", "5432:5432", "--mount", MOUNT, "--stop-grace-period", "120s", "--update-monitor", "1s",
          "-e", "POSTGRES_HOST_AUTH_METHOD=trust", "-e", "POSTGRES_INITDB_ARGS=--data-checksums", "postgres")
    until("PostgreSQL answers", lambda: ask("create table marks (number bigint)"))
    for node in NODES[1:]:
        machine("ssh", node, f"panal swarm join --token {panal('swarm', 'join-token', '-q', 'manager')} {os.environ['PGHOST']}:2377")
    run("pgbench", "-i", "-q", "-s", str(max(1, round(options.megabytes / 15.7))))
    told("the database is there")
    print("| | measured | wanted |\n|---|---|---|", flush=True)
    seconds = options.interval * options.rounds
    writer = Writer()
    # Fresh tables and a fresh log are slower.
    speed(options.interval // 2)
    without = "speed" in options.only and speed(seconds)[0]
    add_standby()
    told("the standby is whole")
    if without:
        beside, rounds = speed(seconds)
        # The speed drifts as the tables age, so the measurement without a standby is repeated.
        panal("service", "update", "-q", "--mount-add", MOUNT, "db")
        until("PostgreSQL answers", lambda: ask("select 1"))
        without = (without + speed(seconds)[0]) / 2
        add_standby()
        print(f"| transactions a second with a standby, of those without | {beside:.0f} / {without:.0f} = {beside / without:.2f} | at least 0.9 |")
        print(f"| seconds of the longest pause | {max(pause for pause, _ in rounds):.2f} | at most {options.interval / 10} |")
        print(f"| seconds of the longest round | {max(took for _, took in rounds):.1f} | at most {options.interval} |", flush=True)
    faults = {
        "power": [("power cut", cut_power, "at most 40")] * 2,
        "drain": [("drain", drain, "at most 10")],
        "disk": [("read-only disk", fail_disk, "at most 45")],
        "dead": [("unreadable disk", kill_disk, "at most 45")],
        "stop": [(f"daemon stopped for {stop} s", lambda node, stop=stop: stop_daemon(node, int(stop)), "") for stop in options.stops.split(",")],
        "reboot": [("reboot of 45 s", reboot, "")],
    }
    for kind in options.only.split(","):
        for name, fault, goal in faults.get(kind, []):
            suffer(name, fault, goal, writer)


os.environ["MACHINE_STORAGE_PATH"] = tempfile.mkdtemp(prefix="panal-bench-standby-", dir=options.directory)
try:
    measure()
finally:
    machine("rm", "-y", *NODES)
    shutil.rmtree(os.environ["MACHINE_STORAGE_PATH"], ignore_errors=True)
