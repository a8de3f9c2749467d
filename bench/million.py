#!/usr/bin/env python3
"""Millions of tasks on thousands of simulated nodes, with three real managers.

The managers are daemons as they are installed: processes, Ratis, fsync. Each node joins with the token and has its own certificate,
address and TLS connection; it runs no container, and reports a task as running when it is ordered.
With --networks the services are dealt out over that many overlays, and every tenth publishes a port.
After all tasks run, these steps follow:

    lists      service ls, service ps, one more service, and the list of all tasks
    snapshot   all managers write a snapshot while a client writes
    leader     kill -9 of the leader, until a write succeeds and until all nodes are back; no task may be replaced
    join       a new manager replaces the killed one and receives the state
    silence    all nodes end at once, until all are marked as down; not by default, because it doubles the tasks

Needs root, a built tree, nft, a JDK 25 and, for the defaults, 22 GB of memory. Everything runs in network namespaces of its own.
Ends with 1 if a step fails or takes longer than --timeout.
"""
import argparse, glob, http.client, ipaddress, itertools, os, statistics, sys, time
from concurrent.futures import ThreadPoolExecutor

from managers import API, Manager, Nodes, Swarm, Unix, call, panal, processor_seconds, running, until

options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
options.add_argument("--nodes", type=int, default=6100)
options.add_argument("--tasks", type=int, default=2_000_000)
options.add_argument("--services", type=int, default=10_000)
options.add_argument("--networks", type=int, default=0)
options.add_argument("--heap", default="5g", help="of each manager; empty for the daemon's default")
options.add_argument("--steps", default="lists,snapshot,leader,join")
options.add_argument("--timeout", type=int, default=900, help="seconds for each step")
options.add_argument("--keep-log", default="", metavar="DIRECTORY")
chosen = options.parse_args()
numbers = itertools.count()


def say(text):
    print(text, flush=True)


def timed(work):
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def download(manager, target):
    """Reads an answer without parsing it, and returns its size."""
    connection = Unix(manager.socket, chosen.timeout)
    connection.request("GET", API + target)
    response = connection.getresponse()
    if response.status != 200:
        raise RuntimeError(f"{target}: {response.status} {response.read()}")
    return sum(map(len, iter(lambda: response.read(1 << 20), b"")))


def create(manager, name, replicas, number=None):
    networked = chosen.networks and number is not None
    call(manager.socket, "POST", "/services/create", {"Name": name, "Mode": {"Replicated": {"Replicas": replicas}},
        "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": 10_000 + number // 10}] if networked and number % 10 == 0 else []},
        "TaskTemplate": {"Networks": [{"Target": f"net-{number % chosen.networks}"}] if networked else [],
            "ContainerSpec": {"Image": "nginx:1.27"}, "Resources": {"Reservations": {"NanoCPUs": 10_000_000, "MemoryBytes": 4 << 20}}}})


def create_networks(manager):
    """Each has room for twice its tasks and services. Their subnets begin at 10.64.0.0, so that the ingress network can grow below."""
    bits = max(8, (2 * (chosen.tasks + chosen.services) // chosen.networks).bit_length())
    for number in range(chosen.networks):
        subnet = f"{ipaddress.ip_address('10.64.0.0') + (number << bits)}/{32 - bits}"
        call(manager.socket, "POST", "/networks/create", {"Name": f"net-{number}", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": subnet}]}})


def write(manager):
    return call(manager.socket, "POST", "/configs/create", {"Name": f"write-{next(numbers)}", "Data": "eA=="})


def start_tasks(swarm, nodes):
    leader, replicas = swarm.leader(), chosen.tasks // chosen.services
    if chosen.networks:
        create_networks(leader)
    processes = [leader.process, *(other.process for other in swarm.managers if other != leader), nodes.process]
    before, begin = [processor_seconds(process) for process in processes], time.monotonic()
    clients = ThreadPoolExecutor(16)
    requests = [clients.submit(create, leader, f"service-{i}", replicas, i) for i in range(chosen.services)]
    try:
        while (count := running(leader)) < replicas * chosen.services:
            took = time.monotonic() - begin
            print(f"  {took:4.0f} s: {count:,} tasks run, {nodes.connected:,} nodes are connected", file=sys.stderr, flush=True)
            for request in filter(lambda request: request.done(), requests):
                request.result()
            if took > chosen.timeout:
                raise RuntimeError(f"only {count:,} tasks run after {took:.0f} s")
            time.sleep(min(15, max(1, (chosen.tasks - count) / 20_000)))
    finally:
        clients.shutdown(cancel_futures=True)
    took = time.monotonic() - begin
    say(f"{count:,} tasks of {chosen.services:,} services run after {took:.0f} s, {count / took:,.0f} a second; {nodes.ended} sessions ended")
    say("processor seconds: leader {:.0f}, followers {:.0f} and {:.0f}, nodes {:.0f}".format(
        *(processor_seconds(process) - previous for process, previous in zip(processes, before))))


def lists(swarm, nodes):
    leader = swarm.leader()
    for name, work in {
        "service ls": lambda: download(leader, "/services?status=true"),
        "service ps": lambda: download(leader, '/tasks?filters={"service":["service-0"]}'),
        "one more service": lambda: create(leader, f"more-{next(numbers)}", 1),
    }.items():
        say(f"{name}: {1000 * statistics.median(timed(work) for _ in range(15)):.0f} ms")
    begin = time.monotonic()
    say(f"all tasks: {download(leader, '/tasks') / 1e6:,.0f} MB in {time.monotonic() - begin:.0f} s")


def snapshot(swarm, nodes):
    def interval(entries):
        cluster = call(leader.socket, "GET", "/swarm")
        cluster["Spec"]["Raft"].update(SnapshotInterval=entries, LogEntriesForSlowFollowers=1)
        call(leader.socket, "POST", f"/swarm/update?version={cluster['Version']['Index']}", cluster["Spec"])

    def written():
        return set(glob.glob(f"{swarm.work}/*/data/**/sm/snapshot.*.md5", recursive=True))

    leader, previous, begin, writes = swarm.leader(), written(), time.monotonic(), []
    interval(1)
    write(leader)
    interval(10_000)
    while len(written() - previous) < len(swarm.managers):
        if time.monotonic() - begin > chosen.timeout:
            raise RuntimeError("not all managers wrote a snapshot")
        writes.append(timed(lambda: write(leader)))
        time.sleep(0.2)
    size = max(os.path.getsize(name.removesuffix(".md5")) for name in written() - previous)
    say(f"three snapshots of {size / 1e6:,.0f} MB: {time.monotonic() - begin:.0f} s; slowest of {len(writes)} writes meanwhile {max(writes, default=0):.2f} s")


def leader(swarm, nodes):
    killed = swarm.leader()
    other = next(manager for manager in swarm.managers if manager != killed)
    ended, begin = nodes.ended, time.monotonic()
    killed.kill()
    until("a write", lambda: write(other), chosen.timeout)
    say(f"leader killed: a write succeeds after {time.monotonic() - begin:.1f} s")
    until("the nodes notice it", lambda: nodes.ended >= ended + chosen.nodes)
    nodes.await_all(chosen.timeout)
    say(f"all nodes are back after {time.monotonic() - begin:.0f} s; {nodes.ended - ended - chosen.nodes} further sessions ended")
    if download(other, '/tasks?filters={"desired-state":["shutdown"]}') > len("[]\n"):
        raise RuntimeError("tasks were replaced")
    say("no task was replaced")


def join(swarm, nodes):
    living = next(manager for manager in swarm.managers if manager.process.poll() is None)
    token = call(living.socket, "GET", "/swarm")["JoinTokens"]["Manager"]
    fresh = Manager(swarm, 4)
    fresh.start()
    swarm.managers.append(fresh)
    until("the daemon answers", lambda: call(fresh.socket, "GET", "/_ping"))
    desired, begin = running(living), time.monotonic()
    try:
        call(fresh.socket, "POST", "/swarm/join", {"ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": fresh.address, "Availability": "drain",
            "RemoteAddrs": [living.address + ":2377"], "JoinToken": token})
    except RuntimeError as late:
        if "continue in the background" not in str(late):
            raise
    until("the new manager knows all tasks", lambda: running(fresh) >= desired, chosen.timeout)
    say(f"a new manager has the state after {time.monotonic() - begin:.0f} s")


def silence(swarm, nodes):
    def ready():
        return sum(node["Status"]["State"] == "ready" for node in call(living.socket, "GET", '/nodes?filters={"role":["worker"]}'))

    living = next(manager for manager in swarm.managers if manager.process.poll() is None)
    nodes.process.kill()
    took = until("all nodes are down", lambda: time.sleep(1) or ready() == 0, chosen.timeout)
    say(f"all nodes are down after {took:.0f} s; a write then takes {timed(lambda: write(living)):.2f} s")


def main():
    steps = {step.__name__: step for step in (lists, snapshot, leader, join, silence)}
    desired = [steps.get(name) or options.error(f"no step is called {name}") for name in chosen.steps.split(",") if name]
    os.environ["PANAL_DAEMON_HEAP"] = chosen.heap
    swarm = Swarm("panal-million", panal, chosen.keep_log)
    try:
        swarm.form()
        swarm.drain()
        nodes = Nodes(swarm, chosen.nodes, ["-Xms3g", "-Xmx3g", "-Xmn400m", "-XX:+UseTransparentHugePages"])
        say(f"{chosen.nodes:,} nodes joined in {nodes.await_all(chosen.timeout):.0f} s")
        for step in (start_tasks, *desired):
            step(swarm, nodes)
    except (OSError, RuntimeError, http.client.HTTPException) as failure:
        sys.exit(f"failed: {failure}")
    finally:
        swarm.close()


if __name__ == "__main__":
    main()
