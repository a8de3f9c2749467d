#!/usr/bin/env python3
"""CPU time of two idle daemons side by side, each a manager with five sleeping tasks, a volume and a published port.

    bench/idle.py PANAL EARLIER_PANAL BUSYBOX [SECONDS]

BUSYBOX is a static one. Measures for 75 s after a rest of 35. Needs root. Ends with 1 if the first needs more than 1.05 of the second's time.
"""
import ctypes, os, shutil, signal, subprocess, sys, tempfile, time

programs, busybox, seconds = [os.path.abspath(path) for path in sys.argv[1:3]], sys.argv[3], int((sys.argv[4:] or [75])[0])
SETUP = """ip link set lo up; ip link add eth0 type veth peer name eth1
ip addr add 192.168.199.2/24 dev eth0; ip link set eth0 up; ip link set eth1 up; exec "$@" """
START = f"""until docker version 2>/dev/null; do sleep 0.2; done
mkdir -p root/bin; cp {busybox} root/bin/httpd; tar -C root -c . | docker import - bb; docker swarm init --advertise-addr 192.168.199.2
docker service create -qd --no-resolve-image --stop-grace-period 0s --name s --replicas 5 -p 8080:80 --mount dst=/data bb httpd -f"""


def sh(place, line, check=True):
    env = {"PATH": os.environ["PATH"], "DOCKER_HOST": f"unix://{place}/sock"}
    subprocess.run(["bash", "-ec", line], env=env, cwd=place, stdout=subprocess.DEVNULL, timeout=300, check=check)


def used(daemon):
    """Seconds, by the process's own clock: /proc counts only hundredths."""
    clock = ctypes.c_int()
    assert ctypes.CDLL(None).clock_getcpuclockid(daemon.pid, ctypes.byref(clock)) == 0
    return time.clock_gettime(clock.value)


daemons = {}
try:
    for program in programs:
        place = tempfile.mkdtemp(prefix="idle-", dir="/var/tmp")
        command = [program, "daemon", "--data-root", f"{place}/data", "--exec-root", f"{place}/exec", "-H", f"unix://{place}/sock"]
        daemons[place] = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c", SETUP, "-", *command], stdout=subprocess.DEVNULL, stderr=subprocess.STDOUT)
        sh(place, START)
    time.sleep(35)
    before = [used(daemon) for daemon in daemons.values()]
    time.sleep(seconds)
    now, earlier = [1000 * (used(daemon) - first) / seconds for daemon, first in zip(daemons.values(), before)]
    for place in daemons:
        sh(place, "test $(docker ps -q | wc -l) = 5")
finally:
    for place, daemon in daemons.items():
        sh(place, "docker service rm s; while docker ps -aq | grep .; do sleep 0.3; done; docker swarm leave --force", check=False)
        children = subprocess.run(["pgrep", "-P", str(daemon.pid)], capture_output=True).stdout.split()
        daemon.terminate()
        daemon.wait(90)
        for child in map(int, children):
            if os.path.exists(f"/proc/{child}"):
                os.kill(child, signal.SIGTERM)  # the engine's own containerd
        shutil.rmtree(place, ignore_errors=True)
print(f"idle daemon, ms a second: {now:.2f}   earlier {earlier:.2f}   {now / earlier:.2f}   goal 1.05")
sys.exit(now / earlier > 1.05)
