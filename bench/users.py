#!/usr/bin/env python3
"""Times `docker service ls` and `service update` of a deployer among 1,000 users and 200 stacks, beside an administrator's.
    bench/users.py BEFORE
BEFORE is the launcher of the build whose administrator is measured. Each build has three managers, and a follower is asked.
Needs root, a built tree and the docker client. Takes about two minutes.
"""
import os, shutil, statistics, subprocess, sys, tempfile, time

from managers import PROGRAM, call

work = tempfile.mkdtemp(prefix="users-", dir="/var/tmp")
os.environ["DOCKER_CONFIG"] = work
BUILDS = {156: sys.argv[1], 157: f"{PROGRAM}/panal"}


def run(line):
    return subprocess.run(line, shell=True, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def swarm(network):
    """Returns the socket of a follower."""
    machine = f"{BUILDS[network]} machine -s {work}/{network}"
    run(f"{machine} create --cidr 192.168.{network}.1/24 a b c; {machine} ssh a docker swarm init")
    for other in "bc":
        run(f"{machine} ssh {other} docker swarm join --token $({machine} ssh a docker swarm join-token -q manager) 192.168.{network}.100:2377")
    namespace = run(f"{machine} ssh b readlink /proc/1/ns/pid")
    socket = f"/proc/{run(f'lsns -n -o PID {namespace[5:-1]}').split()[0]}/root/run/panal/docker.sock"
    for number in range(600):
        call(socket, "POST", "/services/create", {"Name": f"s{number // 3}_web{number % 3}", "Labels": {"com.docker.stack.namespace": f"s{number // 3}"},
                                                  "Mode": {"Replicated": {"Replicas": 0}}, "TaskTemplate": {"ContainerSpec": {"Image": "nginx"}}})
    return socket


try:
    previous, present = swarm(156), swarm(157)
    run(f"{PROGRAM}/panal -H unix://{present} user add ana --deploy s7 | docker context import ana -")
    for number in range(999):
        call(present, "POST", f"/panal/users/u{number}/create",
             {"Rights": {"Deploy": [f"s{number % 200}"], "Tasks": 100}, "Key": {"Fingerprint": f"{number:064x}", "ExpiresAt": "2100-01-01T00:00:00Z"}})
    clients = {"deployer": "docker -c ana", "administrator by TLS": f"DOCKER_CERT_PATH={work}/156/machines/b docker --tlsverify -H 192.168.156.101:2376",
               "administrator at the socket": f"docker -H unix://{previous}"}
    for command in ["service ls", "service update -d --env-add N=$$ s7_web0"]:
        times = {name: [] for name in clients}
        for _ in range(100):
            for name, client in clients.items():
                began = time.monotonic()
                run(f"{client} {command}")
                times[name].append(1000 * (time.monotonic() - began))
        medians = {name: statistics.median(samples[30:]) for name, samples in times.items()}
        print(command, *(f"{name}: {median:.1f} ms ({medians['deployer'] / median:.2f})" for name, median in medians.items()), sep="\n  ", flush=True)
finally:
    for network, launcher in BUILDS.items():
        subprocess.run(f"{launcher} machine -s {work}/{network} rm -f -y a b c >/dev/null", shell=True)
    shutil.rmtree(work, ignore_errors=True)
