#!/usr/bin/env python3
"""Measures the CPU time of the leader's thread for a deployer's `stack rollback` beside large templates.
    bench/rollback.py LAUNCHER...
The stack has three templated configs of 1 MB, six services without replicas that use them, and three small services
that are removed and rolled back. Each launcher gets one manager with 256 MB of heap. Needs root and the docker client.
"""
import json, os, subprocess, sys, tempfile, time


def run(line, check=True):
    return subprocess.run(line, shell=True, check=check, stdout=subprocess.PIPE, text=True).stdout.strip()


def write_stack(path, small):
    services = {f"large{n}": {"image": "nginx", "deploy": {"replicas": 0}, "configs": list("abc")} for n in range(6)}
    services |= {f"small{n}": {"image": "nginx", "deploy": {"placement": {"constraints": ["node.role==worker"]}}, "configs": ["d"]} for n in range(small)}
    configs = {name: {"file": "small" if name == "d" else "large", "template_driver": "golang"} for name in "abcd"}
    with open(path, "w") as file:
        json.dump({"version": "3.8", "services": services, "configs": configs}, file)


def read_settled_cpu_seconds(root):
    """Waits until the leader's thread is nearly idle, and returns its CPU time."""
    thread, = run(f"grep -slx manager {root}/proc/[0-9]*/task/*/comm", check=False).split()
    previous, seconds = -1, 0
    while seconds - previous > 0.05:
        time.sleep(1)
        previous, seconds = seconds, int(run(f"cat {os.path.dirname(thread)}/schedstat").split()[0]) / 1e9
    return seconds


def measure(launcher, machine):
    run(f"{machine} create --cidr 192.168.158.1/24 --memory 2g a; {machine} ssh a docker swarm init")
    namespace = run(f"{machine} ssh a readlink /proc/1/ns/pid")
    root = f"/proc/{run(f'lsns -n -o PID {namespace[5:-1]}').split()[0]}/root"
    grant = "--grant templates" if "--grant" in run(f"{launcher} user add --help") else ""
    run(f"{launcher} -H unix://{root}/run/panal/docker.sock user add ana --deploy shop {grant} | docker context import ana -")
    for name, text in {"large": '{{env "A"}}' * 90_000, "small": "{{.Task.ID}}"}.items():
        with open(name, "w") as file:
            file.write(text)
    for small in 3, 0:
        write_stack("stack.json", small)
        run("docker -c ana stack deploy --prune --resolve-image never -c stack.json shop")
    before = read_settled_cpu_seconds(root)
    run(f"{launcher} -c ana stack rollback --detach shop 1", check=False)
    seconds = read_settled_cpu_seconds(root) - before
    assert len(run("docker -c ana service ls -q").split()) == 9
    return seconds


for launcher in [os.path.abspath(path) for path in sys.argv[1:]]:
    with tempfile.TemporaryDirectory(dir="/var/tmp") as work:
        os.chdir(work)
        os.environ["DOCKER_CONFIG"] = work
        machine = f"{launcher} machine -s {work}/machines"
        try:
            print(f"{run(launcher + ' --version')}: {measure(launcher, machine):.3f} s", flush=True)
        finally:
            run(f"{machine} rm -f -y a", check=False)
