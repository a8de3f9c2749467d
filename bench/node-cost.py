#!/usr/bin/env python3
"""What a full node costs on Panal and on Docker: 60 tasks, their start, their health checks, and the memory around them.

    bench/node-cost.py PANAL DOCKER_DIR BUSYBOX [OPTION OF PANAL'S DAEMON...]

PANAL is the program, DOCKER_DIR/bin has Docker's, and BUSYBOX is a static one. Panal uses crun if that is on the search path.
 
Counted are all processes in the engine's network namespace (daemon, containerd, shims) with their ended children;
memory is their proportional set size. A host with both kinds of cgroups is shown only the first, as today's servers have one.
Needs root. Ends with 1 if a ratio is above its goal. Takes about three minutes.
"""
import os, shutil, signal, statistics, subprocess, sys, tempfile, time

panal, docker_dir, busybox, *options = sys.argv[1:]
TASKS = 60
GOALS = {"start of 60 tasks, s": 0.5, "processor for a health check, ms": 0.45, "memory with 60 tasks, MB": 0.75}
SETUP = """umount /sys/fs/cgroup/unified 2>/dev/null; ip link set lo up; ip link add eth0 type veth peer name eth1
ip addr add 192.168.199.2/24 dev eth0; ip link set eth0 up; ip link set eth1 up; exec "$@" """
SERVICE = f"docker service create -qd --no-resolve-image --stop-grace-period 0s --name s --replicas {TASKS}"
AWAIT = f"until [ \"$(docker service ls --format '{{{{.Replicas}}}}')\" = {TASKS}/{TASKS} ]; do sleep 0.2; done"
REMOVE = "docker service rm s; while docker ps -aq | grep .; do sleep 0.3; done"


def processes(namespace):
    """Yields pid, name, processor seconds and megabytes of each process in a network namespace."""
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            if os.readlink(f"/proc/{pid}/ns/net") == namespace:
                name, rest = open(f"/proc/{pid}/stat").read().split("(", 1)[1].rsplit(")", 1)
                memory = sum(int(line.split()[1]) for line in open(f"/proc/{pid}/smaps_rollup") if line.startswith("Pss:"))
                yield int(pid), name, sum(map(int, rest.split()[11:15])) / os.sysconf("SC_CLK_TCK"), memory / 1024
        except OSError:
            continue  # it has ended meanwhile


def measure(title, command):
    place = tempfile.mkdtemp(prefix="cost-")
    env = {key: value for key, value in os.environ.items() if not key.startswith("DOCKER_")}
    env |= {"PATH": f"{docker_dir}/bin:/usr/sbin:/sbin:{env['PATH']}", "DOCKER_HOST": f"unix://{place}/sock"}

    def sh(line, check=True):
        return subprocess.run(["bash", "-ec", line], env=env, cwd=place, stdout=subprocess.PIPE, text=True, timeout=300, check=check).stdout

    command = [word.replace("PLACE", place) for word in command] + ["--data-root", f"{place}/data", "--exec-root", f"{place}/exec", "-H", env["DOCKER_HOST"]]
    daemon = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c", SETUP, "-", *command], env=env, stdout=open(f"{place}/log", "w"), stderr=subprocess.STDOUT)
    sh(f"until docker version 2>/dev/null; do grep -q VmRSS /proc/{daemon.pid}/status || {{ tail log >&2; exit 1; }}; sleep 0.2; done")
    namespace = os.readlink(f"/proc/{daemon.pid}/ns/net")
    assert namespace != os.readlink("/proc/self/ns/net")
    try:
        sh(f"mkdir -p root/bin; cp {busybox} root/bin/; for a in sh sleep; do ln -s busybox root/bin/$a; done; tar -C root -c . | docker import - bb; touch beats")
        sh("docker swarm init --advertise-addr 192.168.199.2")
        starts = []
        for _ in range(3):
            began = time.time()
            sh(f"{SERVICE} bb sleep 9999; {AWAIT}")
            starts.append(time.time() - began)
            sh(REMOVE)
        sh(f"{SERVICE} --mount type=bind,src={place}/beats,dst=/beats --health-cmd 'echo >>/beats' --health-interval 5s bb sleep 9999; {AWAIT}; sleep 10")
        used, beats = sum(row[2] for row in processes(namespace)), os.path.getsize(f"{place}/beats")
        time.sleep(30)
        rows = list(processes(namespace))
        check = 1000 * (sum(row[2] for row in rows) - used) / (os.path.getsize(f"{place}/beats") - beats)
        print(title, "MB:", {name: round(sum(row[3] for row in rows if row[1] == name)) for name in sorted({row[1] for row in rows})}, flush=True)
        return statistics.median(starts), check, sum(row[3] for row in rows)
    finally:
        sh(f"{REMOVE}; docker swarm leave --force", check=False)
        daemon.terminate()
        daemon.wait(90)
        for pid, *_ in processes(namespace):
            os.kill(pid, signal.SIGTERM)  # the engine's own containerd
        shutil.rmtree(place, ignore_errors=True)


ours, theirs = measure("Panal", [panal, "daemon", *options]), measure("Docker", ["dockerd", "--pidfile", "PLACE/pid"])
for (name, goal), one, other in zip(GOALS.items(), ours, theirs):
    print(f"{name:34} {one:7.1f}   Docker {other:7.1f}   {one / other:.2f}   goal {goal}")
print("of Docker: start %.2f, health check %.2f, memory %.2f" % tuple(one / other for one, other in zip(ours, theirs)))
sys.exit(any(one / other > goal for goal, one, other in zip(GOALS.values(), ours, theirs)))
