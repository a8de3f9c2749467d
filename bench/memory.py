#!/usr/bin/env python3
"""Whether the memory of three managers on hosts of 1 GB levels off while they work.

Each round replaces a task by an update, runs a job, creates and removes a secret and a network, lists, reads logs, runs a
command in a task, and sends requests to a published port and a route. The rounds go to the managers in turn.
Each minute it prints the daemons' resident memory, and the part of it that is no file: heap, compiled code and the C library's.
Ends with 1 if a daemon has restarted, or if a mean of the last quarter of the run is over 2 % above that of the third.

Needs root, a built tree, the docker client and curl.
"""
import argparse, itertools, os, statistics, subprocess, sys, time

from managers import PROGRAM, until

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--minutes", type=int, default=60)
arguments.add_argument("--pace", type=float, default=15, help="seconds from one round to the next")
options = arguments.parse_args()
if options.minutes < 4:
    arguments.error("--minutes must be at least 4")
STORAGE = "/var/lib/panal-bench-memory"
ADDRESSES = {f"memory-{number}": f"192.168.159.{99 + number}" for number in (1, 2, 3)}
NODES = list(ADDRESSES)
GROWTH_MAX = 1.02


def run(*words, **more):
    done = subprocess.run(words, capture_output=True, text=True, timeout=900, **more)
    if done.returncode:
        raise RuntimeError(f"{' '.join(words)}: {done.stderr.strip()}")
    return done.stdout.strip()


def machine(*words):
    return run(f"{PROGRAM}/panal", "machine", "-s", STORAGE, *words)


def docker(line, node=NODES[0], **more):
    return run("docker", *line.split(), **more,
               env=dict(os.environ, DOCKER_HOST=f"tcp://{ADDRESSES[node]}:2376", DOCKER_TLS_VERIFY="1", DOCKER_CERT_PATH=f"{STORAGE}/machines/{node}"))


def daemon(node):
    """The daemon's process on this host."""
    namespace = machine("ssh", node, "readlink /proc/self/ns/net")
    [pid] = [pid for pid in run("pgrep", "-f", "^[^ ]*java .*io.panal.program.Main daemon").split()
             if os.path.realpath(f"/proc/{pid}/ns/net").endswith(namespace)]
    return pid


def megabytes(pid):
    """Resident and anonymous memory. Fails if the process has ended."""
    with open(f"/proc/{pid}/status") as lines:
        status = dict(line.split(":", 1) for line in lines)
    return [int(status[key].split()[0]) / 1024 for key in ("VmRSS", "RssAnon")]


def work(number):
    node = NODES[number % 3]
    docker(f"service update -d --no-resolve-image --env-add ROUND={number} changing", node)
    docker(f"service create -d --no-resolve-image --name job{number} --mode replicated-job nginx nginx -v", node)
    docker(f"secret create secret{number} -", node, input=os.urandom(5000).hex())
    docker(f"network create -d overlay network{number}", node)
    for line in "node ls", "service ls", "service ps changing", "service logs --tail 100 web", f"exec web.{number % 3 + 1} nginx -v":
        docker(line, node)
    run("curl", "-fsSk", "--noproxy", "*", "--resolve", f"web.test:443:{ADDRESSES[node]}", "https://web.test/?[1-20]", f"http://{ADDRESSES[node]}:8000/?[1-20]")
    if number >= 3:
        for line in "service rm job", "secret rm secret", "network rm network":
            docker(f"{line}{number - 3}", node)


def measure():
    """For each minute, and each daemon in it: the means of its two figures, which are read each second between the rounds."""
    daemons, minutes, samples, failures = [daemon(node) for node in NODES], [], [], 0
    began = time.monotonic()
    for number in itertools.count():
        try:
            work(number)
        except RuntimeError as failure:
            failures += 1
            print(failure, flush=True)
        samples.append([megabytes(pid) for pid in daemons])
        while time.monotonic() < began + (number + 1) * options.pace:
            time.sleep(1)
            samples.append([megabytes(pid) for pid in daemons])
        if time.monotonic() >= began + 60 * (len(minutes) + 1):
            minutes.append([[statistics.mean(values) for values in zip(*own)] for own in zip(*samples)])
            samples.clear()
            print(f"minute {len(minutes):3}", *("   %4.0f MB (%3.0f)" % tuple(own) for own in minutes[-1]), flush=True)
        if len(minutes) == options.minutes:
            print(f"{number + 1} rounds, of which {failures} failed")
            return minutes


try:
    machine("create", "--cidr", "192.168.159.1/24", "--memory", "1g", *NODES)
    docker(f"swarm init --advertise-addr {ADDRESSES[NODES[0]]}")
    for node in NODES[1:]:
        docker(f"swarm join --token {docker('swarm join-token -q manager')} {ADDRESSES[NODES[0]]}:2377", node)
    docker("pull nginx")
    docker("network create -d overlay shop")
    docker("service create -d --no-resolve-image --name web --replicas 3 --network shop -p 8000:80 -l io.panal.https=web.test:80 nginx")
    docker("service create -d --no-resolve-image --name changing --network shop nginx")
    until("the services run", lambda: sorted(docker("service ls --format {{.Replicas}}").split()) == ["1/1", "3/3"], 600)
    minutes = measure()
finally:
    machine("rm", "-f", "-y", *NODES)
size, worst = len(minutes) // 4, 0
for index, node in enumerate(NODES):
    quarters = [statistics.mean(minute[index][0] for minute in minutes[len(minutes) - back * size:][:size]) for back in (4, 3, 2, 1)]
    worst = max(worst, quarters[3] / quarters[2])
    print(f"{node}: resident in the four quarters", *("%.0f" % quarter for quarter in quarters), "MB")
sys.exit(worst > GROWTH_MAX)
