#!/usr/bin/env python3
"""Counts the moments with two writers in a fenced slot, and how long the successor takes.

Makes one manager and --workers workers that all mount one file system. Each worker runs a task that appends its id to its slot's file
twenty times a second. In each round all workers get a fault at once, and the tasks move to the manager. A moment with two writers is a
line of a task after a line of its successor. The first round also runs a service without the label, which must have such moments.

  cut     the worker's network is unplugged
  pause   its daemon and containerd are stopped by SIGSTOP
  kill    its daemon is killed, and nothing starts it again
  power   the whole machine is killed
  freeze  the whole machine is frozen, with the watcher. No fence covers that, so it runs only if --faults names it

    bench/fence.py [--rounds 10] [--workers 10] [--faults cut,pause,kill,cut,pause,kill,cut,pause,cut,power]

Ends with 1 if a fenced slot had two writers, or the control had none. Needs root and a built tree. Takes ten minutes; all is taken away.
"""
import argparse, collections, concurrent.futures, contextlib, glob, itertools, os, re, shlex, shutil, signal, statistics, subprocess, sys, tempfile, time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--rounds", type=int, default=10)
arguments.add_argument("--workers", type=int, default=10)
arguments.add_argument("--faults", default="cut,pause,kill,cut,pause,kill,cut,pause,cut,power")
arguments.add_argument("--cidr", default="192.168.239.1/24")
arguments.add_argument("--directory", default="/var/tmp")
arguments.add_argument("--panal", default=f"{ROOT}/panal")
options = arguments.parse_args()
MANAGER, WORKERS = "fence-0", [f"fence-{number + 1}" for number in range(options.workers)]
# It starts no process for a line or a pause.
WRITER = "mkfifo /never; exec 3<>/never; while :; do read now _ </proc/uptime; echo $WHO $now >>/shared/$SLOT; read -t 0.05 _ <&3; done"
os.environ["PATH"] += ":/usr/sbin:/sbin"
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
place = os.path.realpath(tempfile.mkdtemp(prefix="panal-bench-fence-", dir=options.directory))
os.environ["MACHINE_STORAGE_PATH"] = f"{place}/storage"
inits = {}


def run(*words, check=True):
    done = subprocess.run(words, capture_output=True, text=True)
    if check and done.returncode:
        sys.exit(f"{shlex.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def read(path):
    with contextlib.suppress(OSError), open(path) as file:
        return file.read()
    return ""


def until(what, holds, limit=300):
    end = time.monotonic() + limit
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"not within {limit} s: {what}")
        time.sleep(0.5)


def machine(*words, check=True):
    return run(options.panal, "machine", *words, check=check)


def processes(name, command):
    """The host's numbers of a machine's processes whose command lines match."""
    return [int(pid) for pid in filter(str.isdigit, os.listdir("/proc"))
            if re.search(command, read(f"/proc/{pid}/cmdline")) and f"{place}/storage/machines/{name}/" in read(f"/proc/{pid}/mountinfo")]


def daemon(name):
    return processes(name, "^[^\0]*java\0.*Main\0daemon")[0]


def panal(*words, on=MANAGER):
    return run(options.panal, "-H", f"unix:///proc/{inits[on]}/root/run/panal/docker.sock", *words)


def prepare(name):
    inits[name] = int(re.search(r"PPid:\s+(\d+)", read(f"/proc/{daemon(name)}/status"))[1])
    os.mknod(f"/proc/{inits[name]}/root/dev/shared", 0o60600, os.stat(f"{place}/shared").st_dev)


def freeze(name, is_frozen):
    groups = read(f"/proc/{inits[name]}/cgroup")
    old = re.search(r":freezer:(.*)", groups)
    path = f"freezer{old[1]}/freezer.state" if old else re.search(r"0::(.*)/init", groups)[1] + "/cgroup.freeze"
    with open(f"/sys/fs/cgroup/{path}", "w") as file:
        file.write((["THAWED", "FROZEN"] if old else "01")[is_frozen])


def strike(name, fault, cures):
    def stop(pid):
        os.kill(pid, signal.SIGSTOP)
        cures.callback(os.kill, pid, signal.SIGCONT)

    if fault == "cut":
        cable = "panal" + "".join(f"{int(part):02x}" for part in addresses[name].split("."))
        run("ip", "link", "set", cable, "down")
        cures.callback(run, "ip", "link", "set", cable, "up")
    elif fault == "pause":
        for pid in [daemon(name), *processes(name, "^containerd\0")]:
            stop(pid)
    elif fault == "kill":
        stop(inits[name])
        os.kill(daemon(name), signal.SIGKILL)
    elif fault == "power":
        machine("kill", name)
        cures.callback(prepare, name)
        cures.callback(machine, "start", name)
    elif fault == "freeze":
        freeze(name, True)
        cures.callback(freeze, name, False)
    else:
        sys.exit(f"unknown fault: {fault}")


def slots(service):
    """For each slot, its lines as task, node and time."""
    return [[line.split() for line in read(path).split("\n")[:-1]] for path in glob.glob(f"{place}/shared/{service}.*")]


def late_lines(lines):
    tasks, late = [], 0
    for task, _, _ in lines:
        if task not in tasks:
            tasks.append(task)
        late += task != tasks[-1]
    return late


def one_round(number, faults):
    services = {f"fenced-{number}": "true", **({"control": "false"} if number == 0 else {})}
    panal("node", "update", "--availability", "pause", MANAGER)
    for service, label in services.items():
        panal("service", "create", "-d", "--no-resolve-image", "--name", service, "--label", f"io.panal.fence={label}",
              "--replicas", str(len(WORKERS)), "--stop-signal", "KILL",
              "-e", "WHO={{.Task.ID}} {{.Node.Hostname}}", "-e", "SLOT={{.Service.Name}}.{{.Task.Slot}}",
              "--mount", "src=shared,dst=/shared,volume-opt=type=ext4,volume-opt=device=/dev/shared", "busybox", "sh", "-c", WRITER)
        until("all tasks write", lambda: sum(map(bool, slots(service))) == len(WORKERS))
    panal("node", "update", "--availability", "active", MANAGER)
    struck = {}
    with contextlib.ExitStack() as cures:
        for name, fault in faults.items():
            struck[name] = time.clock_gettime(time.CLOCK_BOOTTIME)
            strike(name, fault, cures)
        until("all successors write", lambda: all(any(line[1] == MANAGER for line in lines) for service in services for lines in slots(service)))
    until("all nodes are back", lambda: set(panal("node", "ls", "--format", "{{.Status}}").split()) == {"Ready"})
    panal("service", "rm", *services)
    for service in services:
        for lines in slots(service):
            node = lines[0][1]
            successor = next(float(line[2]) for line in lines if line[0] != lines[0][0])
            last = max(float(line[2]) for line in lines if line[0] == lines[0][0])
            results[service.split("-")[0], faults[node]].append((late_lines(lines), successor - struck[node], successor - last))
    print(f"# round {number + 1} (load {read('/proc/loadavg').split()[0]})", file=sys.stderr, flush=True)


def join(name):
    machine("ssh", name, "docker pull -q busybox")
    panal("swarm", "join", "--token", token, f"{addresses[MANAGER]}:2377", on=name)


results = collections.defaultdict(list)
try:
    run("truncate", "-s", "200M", f"{place}/image")
    run("mkfs.ext4", "-q", f"{place}/image")
    os.mkdir(f"{place}/shared")
    run("mount", "-o", "loop", f"{place}/image", f"{place}/shared")
    machine("create", "--cidr", options.cidr, MANAGER, *WORKERS)
    addresses = {name: machine("ip", name) for name in [MANAGER, *WORKERS]}
    for address in addresses:
        prepare(address)
    panal("swarm", "init", "--advertise-addr", addresses[MANAGER])
    machine("ssh", MANAGER, "docker pull -q busybox")
    token = panal("swarm", "join-token", "-q", "worker")
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(join, WORKERS))
    for turn in range(options.rounds):
        one_round(turn, dict(zip(WORKERS, itertools.islice(itertools.cycle(options.faults.split(",")), turn, None))))
finally:
    machine("rm", "-y", MANAGER, *WORKERS, check=False)
    run("umount", "--lazy", f"{place}/shared", check=False)
    shutil.rmtree(place)
    print("service  fault   times  moments with two writers  successor after (median, most)  least gap")
    for (service, fault), rows in sorted(results.items()):
        late, took, gaps = zip(*rows)
        print(f"{service:8} {fault:7} {len(rows):5} {sum(late):25} {statistics.median(took):21.1f} s, {max(took):4.1f} s {min(gaps):8.1f} s")
overlapping = {service for (service, _), rows in results.items() if any(row[0] for row in rows)}
sys.exit(overlapping != {"control"})
