#!/usr/bin/env python3
"""Services created each second through the API of a swarm of three managers: Panal and dockerd side by side.

Services have no replicas, so no container starts. Each engine first creates 300 services that do not count.
Needs root, a built tree, and dockerd and containerd on the path.
"""
import argparse, itertools, time
from concurrent.futures import ThreadPoolExecutor

from managers import Swarm, call, dockerd, panal

options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
options.add_argument("--services", type=int, default=1000, help="for each number of clients")
options.add_argument("--only", default="panal,dockerd")
chosen = options.parse_args()
numbers = itertools.count()


def rate(leader, clients, services):
    def create(_):
        call(leader.socket, "POST", "/services/create", {
            "Name": f"service-{next(numbers)}", "Mode": {"Replicated": {"Replicas": 0}}, "TaskTemplate": {"ContainerSpec": {"Image": "nginx:1.27"}}})

    begin = time.monotonic()
    with ThreadPoolExecutor(clients) as pool:
        list(pool.map(create, range(services)))
    return services / (time.monotonic() - begin)


for name, command in (("panal", panal), ("dockerd", dockerd)):
    if name in chosen.only.split(","):
        swarm = Swarm(f"panal-writes-{name}", command)
        try:
            swarm.form()
            rate(swarm.leader(), 4, 300)
            for clients in (1, 16):
                print(f"{name:8}{clients:3} clients {rate(swarm.leader(), clients, chosen.services):6.0f} a second", flush=True)
        finally:
            swarm.close()
