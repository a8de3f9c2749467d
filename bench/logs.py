#!/usr/bin/env python3
"""Times `docker service logs --tail 10` without kept logs, and with 1 GB of them in a few large or many small files.
One real task writes each kind of log; the others are copies of its directory.
Needs root, a built tree and the docker client. Takes about a minute.
"""
import glob, json, os, shutil, statistics, subprocess, tempfile, time

from managers import PROGRAM

work = tempfile.mkdtemp(prefix="logs-", dir="/var/tmp")
machine = f"{PROGRAM}/panal machine -s {work}"


def run(line):
    return subprocess.run(line, shell=True, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def until(line):
    subprocess.run(["timeout", "120", "sh", "-c", f"until {line}; do sleep 0.3; done"], check=True, capture_output=True)


def create(name, size):
    run(f"{docker} service create -d --name {name} --stop-grace-period 0s busybox sh -c 'head -c {size} /dev/urandom | base64 -w 500; echo the end; sleep 9999'")
    until(f"{docker} service logs --tail 1 {name} | grep 'the end'")


def fill(name):
    before = set(glob.glob(f"{kept}/*"))
    container = run(f"{docker} ps -q --no-trunc -f name={name}")
    run(f"{docker} service scale -d {name}=0")
    until(f"test -f {kept}/{container}/log.zip")
    with open(f"{kept}/{container}/task.json") as file:
        text = file.read()
    task = next(value for key, value in json.loads(text)["Task"].items() if key.lower() == "id")
    copies = 10**9 // os.path.getsize(f"{kept}/{container}/log.zip")
    for number in range(len(before), len(before) + copies):
        os.mkdir(f"{kept}/{number}")
        os.link(f"{kept}/{container}/log.zip", f"{kept}/{number}/log.zip")
        with open(f"{kept}/{number}/task.json", "w") as file:
            file.write(text.replace(task, f"{number:025}"))
    run(f"{docker} service update -d --replicas 1 --args \"sh -c 'seq 99; sleep 9999'\" {name}")
    print(f"{name}: {copies + 1} kept logs")


try:
    run(f"{machine} create --cidr 192.168.163.1/24 a; {machine} ssh a docker swarm init; {machine} ssh a panal swarm update --log-keep-size 3g")
    namespace = run(f"{machine} ssh a readlink /proc/1/ns/pid")
    root = f"/proc/{run(f'lsns -n -o PID {namespace[5:-1]}').split()[0]}/root"
    docker, kept = f"docker -H unix://{root}/run/panal/docker.sock", f"{root}/var/lib/panal/kept-logs"
    times = {"none": [], "large": [], "small": []}
    for name, size in zip(times, (10**4, 6 * 10**7, 10**5)):
        create(name, size)
    fill("large")
    fill("small")
    subprocess.run([*machine.split(), "ssh", "a", "kill -9 $(pgrep -f '^[^ ]*java .*Main daemon')"], check=True)
    for name in "large", "small":
        until(f"test $({docker} service logs --tail 10 {name} | wc -l) = 20")
    for _ in range(80):
        for name, samples in times.items():
            began = time.monotonic()
            run(f"{docker} service logs --tail 10 {name}")
            samples.append(1000 * (time.monotonic() - began))
    medians = {name: statistics.median(samples[30:]) for name, samples in times.items()}
    print(*(f"{name}: {median:.1f} ms ({median / medians['none']:.2f})" for name, median in medians.items()), sep="\n")
finally:
    subprocess.run(f"{machine} rm -f -y a >/dev/null", shell=True)
    shutil.rmtree(work, ignore_errors=True)
