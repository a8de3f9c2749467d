#!/usr/bin/env python3
"""How long PostgreSQL is stopped when its volume moves, and whether a pinned volume is as fast as a plain directory.

Makes two machines on a new file system of each kind, and two databases of the same size: one in a pinned volume, one in a directory.

  move    pgbench writes while `panal volume move` moves the first; then while the second is stopped, copied with `tar | tar`, and started
          on the other machine. The stop is the longest time without a response on the published port. After each, pgbench's sums must agree
          and no acknowledged transaction may be missing
  speed   transactions a second of both, in turns
  health  the stop of a move, if the service has a health check with Docker's default times
  files   the stop of a move, and the pause of a backup, if the volume also has --files small ones that do not change
  flush   the stop of a move under pgbench, without and with the label that runs CHECKPOINT before the last round
  rsync   the stop of a move under pgbench, beside rsync while the database runs, and again while it is stopped. That rsync runs on the host,
          without network, encryption or comparison

The pipe between the two tars is `panal machine ssh`: it has neither a network nor encryption, and nobody waits for the disk afterwards.
The move has all three.

    bench/volumes.py [--megabytes 1000] [--rounds 3] [--seconds 10] [--clients 2] [--rate N] [--file-systems ext4,btrfs] [--only move,speed]

Needs root, a built tree, PostgreSQL's pgbench and psql (Debian: postgresql), btrfs-progs, and 12 times the size free on the disk. Takes ten
minutes; all is taken away at the end.
"""
import argparse, contextlib, glob, itertools, os, re, shlex, shutil, signal, socket, statistics, struct, subprocess, sys, tempfile, threading, time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--megabytes", type=int, default=1000)
arguments.add_argument("--files", type=int, default=200_000)
arguments.add_argument("--rounds", type=int, default=3)
arguments.add_argument("--seconds", type=int, default=10, help="of pgbench before each move, and of each measurement of speed")
arguments.add_argument("--clients", type=int, default=2)
arguments.add_argument("--rate", type=int, default=0, help="transactions a second during a move; as many as can be unless given")
arguments.add_argument("--file-systems", default="ext4,btrfs")
arguments.add_argument("--only", default="move,speed")
arguments.add_argument("--cidr", default="192.168.243.1/24")
arguments.add_argument("--directory", default="/var/tmp", help="for the file systems' images")
arguments.add_argument("--panal", default=f"{ROOT}/panal")
options = arguments.parse_args()
MACHINES = ["volumes-1", "volumes-2"]
PORTS = {"pinned": 5441, "plain": 5442, "health": 5443, "files": 5444}
DATA, PLAIN = "/var/lib/postgresql/data", "/var/lib/panal/plain"
WANTED = {"ext4": 0.5, "btrfs": 0.2}
SUMS = """select (select sum(abalance) from pgbench_accounts), (select sum(tbalance) from pgbench_tellers),
    (select sum(bbalance) from pgbench_branches), coalesce(sum(delta), 0), count(*) from pgbench_history"""
os.environ["PATH"] = ":".join([*glob.glob("/usr/lib/postgresql/*/bin"), os.environ["PATH"], "/usr/sbin", "/sbin"])
os.environ["PGUSER"] = "postgres"
# Cleans up as after Ctrl-C.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def run(*words, check=True, **more):
    done = subprocess.run(words, capture_output=True, text=True, **more)
    if check and done.returncode:
        sys.exit(f"{shlex.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def told(line):
    print(f"# {line} (load {open('/proc/loadavg').read().split()[0]})", file=sys.stderr, flush=True)


def until(what, holds, limit=600):
    end = time.monotonic() + limit
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"not within {limit} s: {what}")
        time.sleep(0.01)


def inside(machine, command):
    return [options.panal, "machine", "ssh", machine, command]


def panal(*words):
    return run(*inside(MACHINES[0], shlex.join(["panal", *words])))


@contextlib.contextmanager
def swarm(kind):
    """Yields the first machine's address."""
    place = tempfile.mkdtemp(prefix="panal-bench-volumes-", dir=options.directory)
    storage = f"{place}/disk"
    os.environ["MACHINE_STORAGE_PATH"] = f"{storage}/machines"
    try:
        run("truncate", "-s", f"{options.megabytes * 12 + 4000}M", f"{place}/image")
        # The machines share the inodes, and each copy of the volume needs --files of them.
        run(f"mkfs.{kind}", "-q", *(["-i", "4096"] if kind == "ext4" else []), f"{place}/image")
        os.mkdir(storage)
        device = run("losetup", "--find", "--show", "--direct-io=on", f"{place}/image")
        try:
            run("mount", *(["-o", "noinit_itable"] if kind == "ext4" else []), device, storage)
        finally:
            run("losetup", "--detach", device)  # takes effect when nothing uses it
        run(options.panal, "machine", "create", "--cidr", options.cidr, *MACHINES)
        address = run(options.panal, "machine", "ip", MACHINES[0])
        panal("swarm", "init", "--advertise-addr", address)
        run(*inside(MACHINES[1], f"panal swarm join --token {panal('swarm', 'join-token', '-q', 'worker')} {address}:2377"))
        for machine in MACHINES:
            run(*inside(machine, f"docker pull -q postgres && mkdir {PLAIN}"))
        yield address
    finally:
        removal = subprocess.run([options.panal, "machine", "rm", "-y", *MACHINES], capture_output=True, text=True)
        if removal.returncode:
            told(removal.stderr.strip())
        run("umount", "--lazy", storage, check=False)
        shutil.rmtree(place)


class Prober(threading.Thread):
    """Asks `select 1` every 5 ms, and notes when an answer came."""

    def __init__(self, address):
        super().__init__(daemon=True)
        self.address, self.answers, self.is_over = address, [], False
        self.start()
        until(f"PostgreSQL answers at {address}", lambda: self.answers)

    def run(self):
        hello = struct.pack("!I", 3 << 16) + b"user\0postgres\0\0"
        while not self.is_over:
            # A short wait for the connection: a lost SYN would count as a second of the stop.
            with contextlib.suppress(OSError), socket.create_connection(self.address, 0.05) as connection:
                connection.settimeout(1)
                question = struct.pack("!I", len(hello) + 4) + hello
                while not self.is_over:
                    connection.sendall(question)
                    output = b""
                    while not output.endswith(b"Z\0\0\0\5I"):
                        part = connection.recv(4096)
                        if not part:
                            raise ConnectionResetError
                        output += part
                    self.answers.append(time.monotonic())
                    question = b"Q" + struct.pack("!I", 13) + b"select 1\0"
                    time.sleep(0.005)
            time.sleep(0.02)

    def longest_silence(self):
        now = time.monotonic()
        until("PostgreSQL answers again", lambda: self.answers[-1] > now)
        self.is_over = True
        return max(later - earlier for earlier, later in zip(self.answers, self.answers[1:]))


class Database:
    def __init__(self, name, address, mount, *placement, megabytes=options.megabytes):
        self.name, self.address = name, (address, PORTS[name])
        self.where = ["-h", address, "-p", str(PORTS[name])]
        # Without a log for replicas, loading the tables leaves no second gigabyte of WAL.
        panal("service", "create", "-d", "--name", name, "-p", f"{PORTS[name]}:5432", "--mount", f"{mount},target={DATA}",
              *placement, "--stop-grace-period", "120s", "-e", "POSTGRES_HOST_AUTH_METHOD=trust", "-e", "POSTGRES_INITDB_ARGS=--data-checksums",
              "-e", f"PGDATA={DATA}", "postgres", "-c", "wal_level=minimal", "-c", "max_wal_senders=0")
        Prober(self.address).is_over = True
        self.machine = panal("service", "ps", "--format", "{{.Node}}", name).split()[0]
        run("pgbench", *self.where, "-i", "-q", "-s", str(max(1, round(megabytes / 15.7))))
        self.ask("checkpoint")

    def ask(self, question):
        return run("psql", *self.where, "-XAtc", question)

    def pgbench(self, seconds, *more):
        return subprocess.Popen(["pgbench", *self.where, "-n", "-c", str(options.clients), "-T", str(seconds), *more],
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def rows(self):
        *sums, rows = self.ask(SUMS).split("|")
        if len(set(sums)) != 1:
            sys.exit(f"the sums of {self.name} differ: {sums}")
        return int(rows)

    def other(self):
        return MACHINES[1 - MACHINES.index(self.machine)]

    def stopped_during(self, move):
        """The seconds of the stop, and the transactions before it."""
        before = self.rows()
        run("sync")
        writer = self.pgbench(3600, *(["-R", str(options.rate)] if options.rate else []))
        try:
            time.sleep(options.seconds)
            prober = Prober(self.address)
            move(self)
            self.machine = self.other()
            seconds = prober.longest_silence()
            acknowledged = int(re.search(r"actually processed: (\d+)", writer.communicate(timeout=60)[0])[1])
        finally:
            writer.kill()
        if self.rows() < before + acknowledged:
            sys.exit(f"{self.name} has lost acknowledged transactions")
        if panal("service", "ps", "--format", "{{.Node}}", "-f", "desired-state=running", self.name) != self.machine:
            sys.exit(f"{self.name} does not run on {self.machine}")
        return seconds, acknowledged

    def speed(self):
        self.ask("checkpoint")
        return float(re.search(r"tps = ([\d.]+)", self.pgbench(options.seconds).communicate()[0])[1])


def by_panal(database):
    panal("volume", "move", "db", database.other())


def by_tar(database):
    source, target = database.machine, database.other()
    # Both ends wait inside their machines, so that starting `machine ssh` is no part of the stop.
    packing = subprocess.Popen(inside(source, f"echo >&2; read go; while [ -e {PLAIN}/postmaster.pid ]; do sleep 0.01; done; tar -C {PLAIN} -c ."),
                               stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    unpacking = subprocess.Popen(inside(target, f"echo; tar -C {PLAIN} -xp --numeric-owner"), stdin=packing.stdout, stdout=subprocess.PIPE)
    start = f"panal service update -d --replicas 1 --constraint-rm node.hostname=={source} --constraint-add node.hostname=={target} plain"
    starting = subprocess.Popen(inside(MACHINES[0], f"echo; read go; {start}"), stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    for ready in packing.stderr, unpacking.stdout, starting.stdout:
        ready.readline()
    packing.stdin.write(b"\n")
    packing.stdin.close()
    panal("service", "scale", "-d", "plain=0")
    if unpacking.wait() or packing.wait():
        sys.exit(f"tar failed: {packing.stderr.read().decode()}")
    starting.communicate(b"\n")


def by_rsync(database):
    source, target = (run("find", f"{os.environ['MACHINE_STORAGE_PATH']}/machines/{name}", "-maxdepth", "4", "-name", "plain", "-print", "-quit")
                      for name in (database.machine, database.other()))
    rsync = ["rsync", "-aHAX", "--inplace", "--no-whole-file", "--delete", "--modify-window=-1", f"{source}/", target]
    start = f"--replicas 1 --constraint-rm node.hostname=={database.machine} --constraint-add node.hostname=={database.other()}"
    starting = subprocess.Popen(inside(MACHINES[0], f"echo; read go; panal service update -d {start} plain"), stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    starting.stdout.readline()
    for _ in range(2):
        run(*rsync, check=False)  # files may vanish
        run("sync", "-f", target)
    panal("service", "scale", "-d", "plain=0")
    until("PostgreSQL has stopped", lambda: not os.path.exists(f"{source}/postmaster.pid"))
    run(*rsync)
    run("sync", "-f", target)
    starting.communicate(b"\n")


def silence_during(database, *command):
    prober = Prober(database.address)
    panal(*command)
    return prober.longest_silence()


def idle_moves(database):
    stops = []
    for _ in range(options.rounds):
        stops.append(silence_during(database, "volume", "move", database.name, database.other()))
        database.machine = database.other()
    told(f"{database.name}: {stops}")
    return statistics.median(stops)


def measure_idle(kind, address):
    if "health" in options.only:
        database = Database("health", address, "source=health", "--health-cmd", "pg_isready -h 127.0.0.1 -U postgres", megabytes=1)
        yield f"| {kind} | seconds stopped, with a health check | {idle_moves(database):.2f} | | | |"
    if "files" in options.only:
        run(*inside(MACHINES[0], "printf 'RESTIC_REPOSITORY=/var/lib/panal/backups\\nRESTIC_PASSWORD=bench' | panal secret create backups -"))
        database = Database("files", address, "source=files", megabytes=1)
        run(*inside(database.machine, f"""cd /var/lib/panal/volumes/files/_data && for part in $(seq {options.files // 1000}); do
            mkdir -p many/$part && seq 1000 | split -l 1 -a 3 - many/$part/; done && chown -R 999 many && sync -f ."""))
        yield f"| {kind} | seconds stopped, with {options.files} files | {idle_moves(database):.2f} | | | |"
        yield f"| {kind} | seconds paused for their backup | {silence_during(database, 'volume', 'backup', '--to', 'backups', 'files'):.2f} | | | |"


def measure(kind, address):
    if not {"speed", "move", "flush", "rsync"} & set(options.only.split(",")):
        return
    pinned = Database("pinned", address, "type=volume,source=db")
    plain = options.only != "flush" and Database("plain", address, f"type=bind,source={PLAIN}", "--constraint", f"node.hostname=={MACHINES[0]}")
    if "speed" in options.only:
        if pinned.machine != plain.machine:
            by_panal(pinned)
            pinned.machine = pinned.other()
            Prober(pinned.address).is_over = True
        turns = [(pinned.speed(), plain.speed()) for _ in range(options.rounds)]
        own, other = map(statistics.median, zip(*turns))
        yield f"| {kind} | transactions a second: pinned volume, directory | {own:.0f} | {other:.0f} | {own / other:.2f} | 1 |"
    if "rsync" in options.only:
        stops = [(pinned.stopped_during(by_panal)[0], plain.stopped_during(by_rsync)[0]) for _ in range(options.rounds)]
        told(f"move and rsync: {stops}")
        own, other = map(statistics.median, zip(*stops))
        yield f"| {kind} | seconds stopped: move, rsync | {own:.2f} | {other:.2f} | {own / other:.2f} | at most 0.5 |"
    if "flush" in options.only:
        other = statistics.median(pinned.stopped_during(by_panal)[0] for _ in range(options.rounds))
        panal("service", "update", "--mount-add", f"source=db,target={DATA},volume-label=io.panal.volume.flush=psql -U postgres -c checkpoint", "pinned")
        own = statistics.median(pinned.stopped_during(by_panal)[0] for _ in range(options.rounds))
        yield f"| {kind} | seconds stopped: with CHECKPOINT, without | {own:.2f} | {other:.2f} | {own / other:.2f} | at most 0.6 |"
    if "move" in options.only:
        stops = []
        for _ in range(options.rounds):
            moved, copied = pinned.stopped_during(by_panal), plain.stopped_during(by_tar)
            megabytes = run(*inside(plain.machine, f"du -s --block-size=MB {PLAIN}")).split()[0]
            run(*inside(plain.other(), f"rm -r {PLAIN} && mkdir {PLAIN}"))
            told("%s, %s: move %.2f s after %d transactions; tar %.2f s after %d" % (kind, megabytes, *moved, *copied))
            stops.append((moved[0], copied[0]))
        own, other = map(statistics.median, zip(*stops))
        yield f"| {kind} | seconds stopped, {megabytes}: move, tar | {own:.2f} | {other:.2f} | {own / other:.2f} | at most {WANTED.get(kind)} |"


print("| file system | medians | Panal | beside | ratio | wanted |\n|---|---|---|---|---|---|", flush=True)
for file_system in options.file_systems.split(","):
    with swarm(file_system) as first:
        told(f"{file_system}: the swarm is there")
        for line in itertools.chain(measure_idle(file_system, first), measure(file_system, first)):
            print(line, flush=True)
