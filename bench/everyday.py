#!/usr/bin/env python3
"""Times everyday docker commands on Panal and on Docker in turns, with one client, and prints the ratios of the medians.

DIR/bin has the programs of Docker, containerd and its shim; DIR/config/cli-plugins has buildx. Both engines use that containerd.
Each engine runs in a network namespace of its own. Needs root, a built tree and a static busybox. A wrong result counts as endless.
Ends with 1 if a ratio is above 1.05, or the geometric mean of all cases above 0.7. Takes about six minutes.
"""
import argparse, os, shutil, signal, statistics, subprocess, sys, tempfile, time

import chart
from managers import PROGRAM

options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
options.add_argument("docker", metavar="DIR")
options.add_argument("cases", nargs="*", metavar="CASE", help='names as the script prints them, such as "ps -a"; without any, all')
options.add_argument("--containers", type=int, default=300, help="how many `ps -a` and `system df` find")
options.add_argument("--chart", metavar="FILE.svg", help="draws all results")
chosen = options.parse_args()
panal, docker_dir, busybox, only = f"{PROGRAM}/panal", os.path.abspath(chosen.docker), shutil.which("busybox"), chosen.cases
work = tempfile.mkdtemp(prefix="everyday-")
base = dict(os.environ, PATH=f"{docker_dir}/bin:/usr/sbin:/sbin:" + os.environ["PATH"], DOCKER_CONFIG=f"{docker_dir}/config")
for name in ("DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"):
    base.pop(name, None)


class Engine:
    def __init__(self, name, program):
        self.name, self.place = name, f"{work}/{name}"
        os.makedirs(self.place)
        self.env = dict(base, DOCKER_HOST=f"unix://{self.place}/sock")
        self.command = [*program, "--data-root", f"{self.place}/data", "--exec-root", f"{self.place}/exec", "-H", self.env["DOCKER_HOST"]]
        began = time.time()
        setup = 'ip link set lo up; ip link add eth0 type veth peer name eth1; ip addr add 192.168.199.2/24 dev eth0; ip link set eth0 up; ip link set eth1 up; exec "$@"'
        self.process = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c", setup, "-", *self.command], env=base,
                                        stdout=open(f"{self.place}/log", "w"), stderr=subprocess.STDOUT)
        while self.sh("docker version", check=False).returncode:
            assert time.time() - began < 60 and self.process.poll() is None, f"{name} did not start"
            time.sleep(0.05)

    def sh(self, line, check=True):
        done = subprocess.run(["bash", "-o", "pipefail", "-c", line], env=self.env, cwd=work, capture_output=True, text=True, timeout=300)
        assert not (check and done.returncode), f"{self.name}: {line}: {done.stderr[-300:]}"
        return done

    def resident(self):
        return next(int(line.split()[1]) for line in open(f"/proc/{self.process.pid}/status") if line.startswith("VmRSS")) / 1024

    def stop(self):
        self.sh("docker swarm leave --force; docker ps -aq | xargs -r docker rm -f", check=False)
        self.process.send_signal(signal.SIGTERM)
        self.process.wait(60)
        for pid in subprocess.run(["pgrep", "-f", self.place], capture_output=True, text=True).stdout.split():
            os.kill(int(pid), signal.SIGTERM)  # the engine's own containerd


SERVICE = "docker service create -qd --no-resolve-image --stop-grace-period 0s"
AWAIT = "until [ \"$(docker service ls --format '{{.Replicas}}' -f name=%s)\" = %s ]; do sleep 0.05; done"
CASES = [  # name, rounds, set-up, timed line, clean-up after each round
    ("run", 9, "", "docker run --rm bb true", ""),
    ("exec", 15, "docker run -d --name cc bb sleep 9999", "docker exec cc true", ""),
    ("exec 300 MB out", 3, "", "[ $(docker exec cc head -c 300000000 /dev/zero | wc -c) = 300000000 ]", ""),
    ("exec 300 MB in", 3, "", "[ $(head -c 300000000 /dev/zero | docker exec -i cc wc -c) = 300000000 ]", ""),
    ("cp 200 MB in", 3, "", "docker cp big cc:/", ""),
    ("cp 200 MB out", 3, "", "docker cp cc:/big - >/dev/null", ""),
    ("cp 10,000 files in", 3, "", "docker cp tree cc:/", "docker exec cc rm -r /tree"),
    ("print 500,000 lines", 3, "", "docker run -d --name ll bb seq 500000 && docker wait ll", "docker rm ll"),
    ("logs of 500,000 lines", 3, "docker run -d --name ll bb seq 500000; docker wait ll", "[ $(docker logs ll | wc -l) = 500000 ]", ""),
    ("logs --tail 10", 9, "", "docker logs --tail 10 ll", ""),
    ("build, 10,000 files", 3, "", "docker build -q --no-cache -t t tree", ""),
    ("build again, unchanged", 5, "", "docker build -q -t t tree", ""),
    ("save 200 MB", 3, "docker commit cc fat", "docker save fat >/dev/null", ""),
    ("load 200 MB", 3, "docker save fat -o fat-$ENGINE.tar; docker rmi fat", "docker load -i fat-$ENGINE.tar", "docker rmi fat"),
    ("create 100", 3, "", "for i in $(seq 100); do docker create bb true; done", ""),
    ("ps -a", 9, f"seq $(docker ps -aq | wc -l) {chosen.containers - 1} | xargs -r -P2 -I. docker create bb true", "docker ps -a", ""),
    ("system df", 5, "", "docker system df", ""),
    ("1 task", 5, "docker ps -aq | xargs docker rm -f; docker swarm init --advertise-addr 192.168.199.2",
     f"{SERVICE} --name s bb sleep 9999; " + AWAIT % ("s", "1/1"), "docker service rm s; while docker ps -q | grep .; do sleep 0.1; done"),
    ("30 tasks", 3, "", f"{SERVICE} --name s --replicas 30 bb sleep 9999; " + AWAIT % ("s", "30/30"),
     "docker service rm s; while docker ps -q | grep .; do sleep 0.1; done"),
    ("service logs of 100,000 lines", 3, f"{SERVICE} --name v bb sh -c 'seq 100000; sleep 9999'; "
     "until [ \"$(docker service logs --raw --tail 1 v)\" = 100000 ]; do sleep 0.1; done",
     "[ $(docker service logs v | wc -l) = 100000 ]", ""),
]

if unknown := set(only) - {case[0] for case in CASES}:
    os.rmdir(work)
    options.error(f"no case is called {', '.join(unknown)}; there are: {'; '.join(case[0] for case in CASES)}")

os.makedirs(f"{work}/root/bin")
shutil.copy(busybox, f"{work}/root/bin/busybox")
for applet in "sh true sleep seq head wc rm".split():
    os.symlink("busybox", f"{work}/root/bin/{applet}")
with open(f"{work}/big", "wb") as big:
    big.write(os.urandom(200_000_000))
for number in range(10_000):
    os.makedirs(f"{work}/tree/{number % 100}", exist_ok=True)
    with open(f"{work}/tree/{number % 100}/{number}", "wb") as small:
        small.write(os.urandom(2000))
with open(f"{work}/tree/Dockerfile", "w") as recipe:
    recipe.write("FROM bb\nCOPY . /app\nRUN true\n")
with open(f"{work}/empty.json", "w") as settings:
    settings.write("{}")


def measure_memory(when):
    ours, theirs = (engine.resident() for engine in engines)
    rows.append((f"daemon's memory {when}", ours, theirs, "MB"))
    print(f"resident {when}, MB: {ours:.0f}, Docker {theirs:.0f}")


engines, ratios, rows = [], {}, []
try:
    engines.append(Engine("panal", [panal, "daemon"]))
    engines.append(Engine("docker", [f"{docker_dir}/bin/dockerd", "--pidfile", f"{work}/pid", "--config-file", f"{work}/empty.json"]))
    for engine in engines:
        engine.env["ENGINE"] = engine.name
        engine.sh("tar -C root -c . | docker import - bb")
    measure_memory("at the start")
    for name, rounds, setup, line, cleanup in CASES:
        for engine in engines:
            engine.sh(setup or "true")
        if only and name not in only:
            continue
        times = {engine.name: [] for engine in engines}
        for _ in range(rounds):
            for engine in engines:
                began = time.time()
                right = engine.sh(line, check=engine.name == "docker").returncode == 0
                times[engine.name].append(time.time() - began if right else float("inf"))
                engine.sh(cleanup or "true")
        ours, theirs = (statistics.median(times[engine.name]) for engine in engines)
        ratios[name] = ours / theirs
        rows.append((name, ours, theirs, "s"))
        print(f"{name:32} {ours:7.3f} s   Docker {theirs:7.3f} s   {ours / theirs:5.2f}", flush=True)
    time.sleep(20)
    measure_memory("after the work")
finally:
    for engine in engines:
        engine.stop()
    shutil.rmtree(work, ignore_errors=True)
if chosen.chart:
    chart.draw(rows, chosen.chart)
worst = max(ratios, key=ratios.get)
mean = statistics.geometric_mean(ratio for ratio in ratios.values() if ratio != float("inf"))
print(f"worst ratio {ratios[worst]:.2f} ({worst}); geometric mean of the right ones {mean:.2f}")
sys.exit(ratios[worst] > 1.05 or (not only and mean > 0.7))
