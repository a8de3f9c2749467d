#!/usr/bin/env python3
"""What a standby costs PostgreSQL under pgbench, and what the loss of its server costs then. Makes three managers.

  speed   transactions a second without a standby, with one, and without again; the pauses, the rounds and the copy's age
  power   the database's server loses its network, its processes and its unflushed writes late in a round, and the standby takes over
          by itself. The server starts again at the failover; the time from its return to the next whole round is measured
  second  the same, and the new owner loses its power 10 s after its first commit
  drain   the database's node is drained; the time from the handover to the next whole round is measured
  disk    its disk goes read-only
  dead    its disk refuses reads too
  stop    its daemon is stopped in order for each time of --stops
  reboot  its server is shut down in order, and started again

A client inserts 20 numbered rows a second through a server that stays; the rows lost are given as the seconds in which they were
acknowledged. After each fault, pgbench's sums must agree, and no PostgreSQL may have started before its predecessor has ended. At the
end pg_amcheck must pass. All machines share this host's cores and disk.

    bench/standby.py [--megabytes 1000] [--interval 5] [--seconds 120] [--clients 2] [--only speed,power] [--stops 10,30,180]

To compare two releases or intervals, run `--only speed` for each, with PANAL_PROGRAM set to the other's program/target/panal.
Needs root, a built tree, PostgreSQL's programs (Debian: postgresql), and 12 times the size free on the disk. Takes 30 minutes.
"""
import argparse, contextlib, datetime, glob, itertools, os, re, select, shlex, shutil, signal, socket, struct, subprocess, sys, tempfile, threading, time
from typing import Any, Callable, Iterator, NamedTuple, Optional, TypeVar

from managers import PROGRAM, ROOT, call

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--megabytes", type=int, default=1000)
arguments.add_argument("--interval", type=int, default=5)
arguments.add_argument("--seconds", type=int, default=120, help="the length of each measurement of speed")
arguments.add_argument("--clients", type=int, default=2)
arguments.add_argument("--only", default="speed,power,second,drain,disk,dead,stop,reboot")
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
T = TypeVar("T")
# Undoes a fault.
Repair = Optional[Callable[[], object]]


def run(*words: str) -> str:
    done = subprocess.run(words, capture_output=True, text=True, timeout=600)
    if done.returncode:
        raise RuntimeError(f"{shlex.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def log(line: str) -> None:
    print(f"# {time.monotonic() - began:.0f} s: {line} (load {os.getloadavg()[0]:.1f})", file=sys.stderr, flush=True)


def until(what: str, condition: Callable[[], Optional[T]], seconds: int = 300) -> T:
    end, reason = time.monotonic() + seconds, ""
    while time.monotonic() < end:
        try:
            if result := condition():
                return result
        except (OSError, RuntimeError, KeyError) as failure:
            reason = str(failure)
        time.sleep(0.2)
    sys.exit(f"not within {seconds} s: {what} {reason}")


def machine(*words: str) -> str:
    return run(f"{PROGRAM}/panal", "machine", *words)


def panal(*words: str) -> str:
    return run(f"{PROGRAM}/panal", *words)


def first_process(node: str) -> str:
    namespace = machine("ssh", node, "readlink /proc/1/ns/pid")
    for process in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{process}/ns/pid") == namespace and re.search(r"NSpid:.*\t1\n", open(f"/proc/{process}/status").read()):
                return process
    raise RuntimeError(f"{node} does not run")


def use(node: str) -> None:
    """All clients ask this node from now on."""
    os.environ.update(PGHOST=machine("ip", node), DOCKER_HOST=f"unix:///proc/{first_process(node)}/root/run/panal/docker.sock")


def get(path: str) -> Any:
    return call(os.environ["DOCKER_HOST"].removeprefix("unix://"), "GET", path, timeout=10)


def leader() -> str:
    return next(node["Description"]["Hostname"] for node in get("/nodes") if node["ManagerStatus"].get("Leader"))


def owner() -> str:
    return str(get("/panal/volumes/db")["Hostname"])


def standby() -> Any:
    return get("/panal/volumes/db")["Standby"]


def copied_at(found: Any) -> float:
    """Returns the moment that a standby's copy shows; 0 without a copy."""
    return datetime.datetime.fromisoformat(found["CopiedAt"]).timestamp() if found and found.get("CopiedAt") else 0


def is_ready(node: str) -> bool:
    return any(found["Description"]["Hostname"] == node and found["Status"]["State"] == "ready" for found in get("/nodes"))


def ask(question: str) -> str:
    return run("psql", "-XAtc", question)


def add_standby() -> None:
    panal("service", "update", "-q", "--mount-add", MOUNT + STANDBY, "db")
    until("PostgreSQL answers", lambda: ask("select 1"))
    until("the first round", lambda: standby()["CopiedAt"])


def pgbench(seconds: int) -> "subprocess.Popen[str]":
    words = ["pgbench", "-n", "-c", str(options.clients), "-T", str(seconds)]
    return subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


@contextlib.contextmanager
def load() -> Iterator[None]:
    """Runs pgbench, and starts it again whenever it has lost its server or may hang on a dead one."""
    is_over = threading.Event()

    def repeat() -> None:
        while not is_over.wait(0.3):
            with pgbench(5) as process:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(7)
                process.kill()

    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()


class Round(NamedTuple):
    pause: float
    took: float
    # The age that the previous copy had reached when this round ended, which bounds the loss of a power cut.
    age: float


def speed(seconds: int) -> tuple[float, list[Round]]:
    """Returns the transactions a second, and the rounds that have ended meanwhile."""
    rounds: list[Round] = []
    ask("checkpoint")
    run("sync")
    last = 0.0
    with pgbench(seconds) as process:
        while process.poll() is None:
            found = get("/panal/volumes/db").get("Standby")
            if last and copied_at(found) > last:
                rounds.append(Round(found["PauseMilliseconds"] / 1000, found["RoundMilliseconds"] / 1000, round(time.time() - last, 1)))
            last = copied_at(found)
            time.sleep(0.25)
        output = process.communicate()[0]
    rate = float(re.findall(r"tps = ([\d.]+)", output)[0])
    log(f"{rate:.0f} transactions a second; pause, length and age of the rounds: {[tuple(one) for one in rounds]}")
    return rate, rounds


class Writer(threading.Thread):
    """Notes when each of its rows was sent and acknowledged."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.rows: list[tuple[int, float, float]] = []

    def run(self) -> None:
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
    def exchange(connection: socket.socket, kind: bytes, body: bytes) -> bytes:
        connection.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        output = b""
        while not output.endswith(b"Z\0\0\0\5I"):
            if not (part := connection.recv(4096)):
                raise ConnectionResetError
            output += part
        return output


def await_handover(node: str) -> None:
    until("another owner", lambda: owner() != node)


def await_commit() -> None:
    at = time.monotonic()
    until("the next commit", lambda: writer.rows and writer.rows[-1][1] > at)


def measure_next_standby(event: str) -> None:
    """Prints the time until a round that has begun after now is whole."""
    at = time.time()
    until("a new standby", lambda: copied_at(get("/panal/volumes/db").get("Standby")) > at)
    print(f"| {event}: seconds until a round to the next standby is whole | {time.time() - at:.1f} | at most 15 |", flush=True)


def fail_over(node: str) -> None:
    """Cuts a node's power when the copy is oldest, and starts the node again at the failover."""
    # Further rounds give the copy a long write-ahead log to replay.
    time.sleep(options.interval * 1.5)
    until("the end of a round", lambda: not standby()["IsCopying"], 60)
    until("the next round", lambda: standby()["IsCopying"])
    time.sleep(standby()["RoundMilliseconds"] / 1000 / 3)
    machine("kill", node)
    await_handover(node)
    threading.Thread(target=machine, args=("start", node)).start()


def cut_power(node: str) -> Repair:
    fail_over(node)
    until("the first owner", lambda: is_ready(node))
    measure_next_standby("the first owner's return")
    return None


def cut_power_twice(node: str) -> Repair:
    fail_over(node)
    await_commit()
    at, second = time.monotonic() + 10, owner()
    servers.watch(second)
    # A swarm of three has no quorum without both.
    until("the first owner", lambda: is_ready(node))
    time.sleep(max(0, at - time.monotonic()))
    late, at = time.monotonic() - at, time.monotonic()
    machine("kill", second)
    await_commit()
    print(f"| a second power cut {10 + late:.0f} s after the first commit: seconds until the next | {time.monotonic() - at:.1f} | at most 45 |", flush=True)
    return lambda: machine("start", second)


def drain(node: str) -> Repair:
    panal("node", "update", "--availability", "drain", node)
    await_handover(node)
    measure_next_standby("a drain's handover")
    return lambda: panal("node", "update", "--availability", "active", node)


def kill_disk(node: str) -> Repair:
    # FS_IOC_SHUTDOWN, without a flush of the journal.
    return fail_disk(node, """perl -e 'open D, "/var/lib/panal"; ioctl D, 0x8004587D, $flags = pack "L", 2 or die $!'""")


def fail_disk(node: str, command: str = "mount -o remount,abort /var/lib/panal") -> Repair:
    machine("ssh", node, "grep -q '^/dev/loop[0-9]* /var/lib/panal ' /proc/mounts && " + command)
    await_handover(node)
    return lambda: (machine("kill", node), machine("start", node))


def stop_daemon(node: str, seconds: int) -> None:
    control = open(f"{ROOT}/setup/machine-daemon").read()
    machine("ssh", node, "set -- term\n" + control)
    time.sleep(seconds)
    machine("ssh", node, "set -- start\n" + control)
    until("its daemon", lambda: machine("ssh", node, "panal node ls"))


def reboot(node: str) -> None:
    machine("stop", node)
    time.sleep(45)
    machine("start", node)


class Servers:
    """Notes when PostgreSQL's servers start and end, to find two that run at once."""

    def __init__(self) -> None:
        self.ends: dict[float, float] = {}

    def watch(self, node: str) -> None:
        """Watches the server that answers now, which runs on a node."""
        started = float(ask(STARTED))
        if started in self.ends:
            return
        namespace = os.readlink(f"/proc/{first_process(node)}/root/proc/{machine('ssh', node, 'pgrep -ox postgres')}/ns/pid")
        postmasters = []
        for process in run("pgrep", "-x", "postgres").split():
            with contextlib.suppress(OSError):
                if os.readlink(f"/proc/{process}/ns/pid") == namespace and re.search(r"NSpid:.*\t1\n", open(f"/proc/{process}/status").read()):
                    postmasters.append(os.pidfd_open(int(process)))
        self.ends[started] = float("inf")

        def wait() -> None:
            select.select(postmasters, [], [])
            self.ends[started] = time.time()

        threading.Thread(target=wait, daemon=True).start()

    def count_overlaps(self) -> int:
        return sum(self.ends[earlier] >= later for earlier, later in itertools.combinations(sorted(self.ends), 2))


def suffer(name: str, fault: Callable[[str], Repair], goal: str) -> None:
    """Applies a fault to the database's node under pgbench, prints what it has cost, and runs the repair that the fault returns."""
    until("three managers", lambda: all(node["Status"]["State"] == "ready" and node["ManagerStatus"]["Reachability"] == "reachable" for node in get("/nodes")))
    at = time.time()
    until("a standby", lambda: not standby()["Obstacle"] and copied_at(standby()) > at - options.interval)
    node = owner()
    use(next(other for other in NODES if other not in (node, standby()["Hostname"])))
    name += ", the leader" if leader() == node else ", a follower"
    started = ask(STARTED)
    servers.watch(node)
    with load():
        await_commit()
        time.sleep(options.interval / 4)
        first = len(writer.rows) - 1
        repair = fault(node)
        await_commit()
    rows, writer.rows = writer.rows, []
    kept = set(map(int, ask("table marks").split()))
    # Each run of lost rows belongs to one fault.
    losses = [[row[2] for row in lost] for is_kept, lost in itertools.groupby(rows, lambda row: row[0] in kept) if not is_kept]
    gap, resumed = max((after[2] - before[2], after[2]) for before, after in zip(rows[first:], rows[first + 1:]))
    restarted = ask(STARTED)
    servers.watch(owner())
    if servers.count_overlaps():
        sys.exit("two PostgreSQL servers have run at once")
    recovery = "it ran on" if restarted == started else f"{time.time() - time.monotonic() + resumed - float(restarted):.1f} of them in PostgreSQL's start"
    print(f"| {name}: seconds without a commit | {gap:.1f}{'' if fault is cut_power_twice else '; ' + recovery} | {goal} |")
    periods = " and ".join(f"{lost[-1] - lost[0]:.1f}" for lost in losses) or "0"
    desired = {cut_power: f"at most {2 * options.interval} s", kill_disk: f"at most {2 * options.interval} s", cut_power_twice: ""}.get(fault, "0")
    print(f"| {name}: rows lost | {sum(map(len, losses))}, of {periods} s | {desired} |", flush=True)
    if len(ask(SUMS).split()) != 1:
        sys.exit("pgbench's sums differ")
    log("the sums agree")
    if repair:
        repair()


def measure_speed() -> None:
    # Fresh tables and a fresh log are slower.
    speed(options.seconds // 4)
    without = speed(options.seconds)[0]
    add_standby()
    # The first measured round must carry the changes of a whole interval.
    speed(max(options.interval, 15))
    beside, rounds = speed(options.seconds)
    print(f"| seconds of the longest pause | {max(one.pause for one in rounds):.2f} | at most {options.interval / 10} |")
    print(f"| seconds of the longest round | {max(one.took for one in rounds):.1f} | at most {options.interval} |")
    print(f"| seconds of the oldest copy | {max(one.age for one in rounds):.1f} | at most {2 * options.interval} |", flush=True)
    # The speed drifts as the tables age, so the measurement without a standby is repeated.
    panal("service", "update", "-q", "--mount-add", MOUNT, "db")
    until("PostgreSQL answers", lambda: ask("select 1"))
    without = (without + speed(options.seconds)[0]) / 2
    print(f"| transactions a second with a standby, of those without | {beside:.0f} / {without:.0f} = {beside / without:.2f} | |", flush=True)


def measure() -> None:
    machine("create", "--cidr", options.cidr, "--disk-size", f"{10_000 + 10 * options.megabytes}m", *NODES)
    use(NODES[0])
    panal("swarm", "init", "--advertise-addr", os.environ["PGHOST"])
    # The database begins on the leader's server.
    panal("service", "create", "-d", "--name", "db", "-p", "5432:5432", "--mount", MOUNT, "--stop-grace-period", "120s", "--update-monitor", "1s",
          "-e", "POSTGRES_HOST_AUTH_METHOD=trust", "-e", "POSTGRES_INITDB_ARGS=--data-checksums", "-e", "PGDATA=/var/lib/postgresql/data", "postgres")
    until("PostgreSQL answers", lambda: ask("create table marks (number bigint)"))
    for node in NODES[1:]:
        machine("ssh", node, f"panal swarm join --token {panal('swarm', 'join-token', '-q', 'manager')} {os.environ['PGHOST']}:2377")
    run("pgbench", "-i", "-q", "-s", str(max(1, round(options.megabytes / 15.7))))
    log("the database is there")
    print("| | measured | wanted |\n|---|---|---|", flush=True)
    writer.start()
    kinds = options.only.split(",")
    if "speed" in kinds:
        measure_speed()
    if kinds == ["speed"]:
        return
    add_standby()
    log("the standby is whole")
    faults: dict[str, list[tuple[str, Callable[..., Repair], str]]] = {
        "power": [("power cut", cut_power, "at most 45")],
        "second": [("two power cuts", cut_power_twice, "at most 45")],
        "drain": [("drain", drain, "at most 10")],
        "disk": [("read-only disk", fail_disk, "at most 45")],
        "dead": [("unreadable disk", kill_disk, "at most 45")],
        "stop": [(f"daemon stopped for {stop} s", lambda node, stop=stop: stop_daemon(node, int(stop)), "") for stop in options.stops.split(",")],
        "reboot": [("reboot of 45 s", reboot, "")],
    }
    for kind in kinds:
        for name, fault, goal in faults.get(kind, []):
            suffer(name, fault, goal)
    print(f"| moments with two writers, among {len(servers.ends)} servers | {servers.count_overlaps()} | 0 |", flush=True)
    run("pg_amcheck", "--install-missing", "--heapallindexed", "postgres")
    log("pg_amcheck passes")


writer, servers = Writer(), Servers()
os.environ["MACHINE_STORAGE_PATH"] = tempfile.mkdtemp(prefix="panal-bench-standby-", dir=options.directory)
try:
    measure()
finally:
    machine("rm", "-y", *NODES)
    shutil.rmtree(os.environ["MACHINE_STORAGE_PATH"], ignore_errors=True)
