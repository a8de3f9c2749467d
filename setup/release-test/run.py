#!/usr/bin/env python3
"""Tests what `./test` has no time for. The last two parts take about an hour each, the others 10 to 30 minutes:

  fuzz      feeds Panal's own parsers with Jazzer
  streams   sends every kind of stream over every route, with the program of this tree
  arm64     runs the self-test of the package for arm64 in an emulated machine
  upgrade   upgrades a swarm of the former release node by node, under load and without virtual machines
  selftest  runs the self-test of the installed package on two servers, one of them a virtual machine
  failover  deploys the stack of examples/apps/site, and cuts the power of the virtual machine that has its database
  cloud     follows "Your first application" on a server as clouds deliver it, and upgrades libc, HAProxy and containerd
  server    installs the package on three servers with Debian 13, two of them virtual machines, and checks them
  faults    applies real faults to a swarm of five machines (bench/chaos.py)

A check that you name runs after those that it builds on. The logs are in target/release-test.
"""
import argparse
import contextlib
import fcntl
import hashlib
import json
import os
import pathlib
import shutil
import signal
import sys
import time
import traceback

import checks
import cloud
import failover
import images
import repository
import selftest
import upgrade
from servers import (CACHE, CLOUD, DEBIAN, LAN, LOGS, MIRROR, STRANGER, TREE, WORK, Failed, Server, Skipped, each, expect, fetch_pebble,
                     has_kvm, note, run, say, start, start_registry)

HERE = pathlib.Path(__file__).resolve().parent
IMAGES = ["busybox:latest", "nginx:latest", "postgres:latest", "postgres:15", "registry:2"]
CLOUD_IMAGES = ["busybox:latest", "eclipse-temurin:25"]
PANAL = WORK / "program/usr/lib/panal/panal"
HOST_PARTS = ["fuzz", "streams", "arm64"]
# The parts with servers of their own: what each runs, and these servers.
SCENARIOS = {"upgrade": (upgrade.upgrade, upgrade.SERVERS), "selftest": (selftest.check_servers, selftest.SERVERS),
             "failover": (failover.failover, failover.SERVERS), "cloud": (cloud.cloud, cloud.SERVERS)}
PARTS = [*HOST_PARTS, *SCENARIOS, "server", "faults"]
WEEK = 7 * 24 * 3600
INSIDE = [sys.executable, HERE / "run.py", "--inside", *sys.argv[1:]]
# An empty /run, and a /sys that shows the new network, with the host's cgroups.
OWN_MOUNTS = """
mount -t tmpfs tmpfs /run; mkdir /run/groups; mount --rbind /sys/fs/cgroup /run/groups
mount -t sysfs sysfs /sys; mount --no-mtab --move /run/groups /sys/fs/cgroup
exec "$@"
"""


def parse():
    listed = "\n".join(f"  {name:<18}{check.__doc__.splitlines()[0]}" for name, check in checks.ALL.items())
    parser = argparse.ArgumentParser("./test release", description=__doc__, epilog="checks of the part `server`:\n" + listed,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="parts or checks; default: all")
    parser.add_argument("--package", type=pathlib.Path, help="tests this .deb, and the client beside it; default: a new one of this tree")
    parser.add_argument("--package-arm64", type=pathlib.Path, metavar="PACKAGE", help="the same for the part arm64")
    parser.add_argument("--minutes", type=float, default=60, help="how long the faults go on (default: 60)")
    parser.add_argument("--native", action="store_true", help="uses no virtual machines, and skips the checks that need them")
    parser.add_argument("--keep", action="store_true", help="leaves the servers running until Ctrl-C")
    parser.add_argument("--again", action="store_true", help="runs only the named checks, on the servers that --keep has left")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if unknown := set(options.names) - {*PARTS, *checks.ALL}:
        parser.error(f"no such part or check: {', '.join(unknown)}; --help lists them")
    for package in options.package, options.package_arm64:
        if package and not options.inside and not package.is_file():
            parser.error(f"there is no file {package}; ./panal package makes one")
    options.names = options.names or PARTS
    return options


# ---- On the host: what needs the internet. setup/clean-run removes all that a run starts, and WORK


def make_package(architecture):
    say(f"making the package for {architecture}")
    run(TREE / "panal", "package", "--arch", architecture, WORK / "made", timeout=3600)
    return next((WORK / "made").glob(f"*_{architecture}.deb"))


def check_arm64(options):
    if options.native:
        raise Skipped("it needs a virtual machine")
    return selftest.check_arm64(options.package_arm64 or make_package("arm64"))


def prepare_package(package):
    package = package or make_package("amd64")
    shutil.copy(package, WORK / repository.PACKAGE)
    run("dpkg-deb", "-x", package, WORK / "program")
    say(f"testing Panal {run('dpkg-deb', '--field', package, 'Version')}")
    return package


def prepare_downloads(package):
    """Provides what the manual expects in ~/Downloads."""
    version = run("dpkg-deb", "--field", package, "Version")
    clients = list(package.parent.glob(f"panal-client_{version}_*amd64.tar.gz"))
    expect(clients, f"the client's archive is not beside {package}; ./panal package makes both")
    (WORK / "downloads").mkdir()
    run("cp", WORK / repository.PACKAGE, clients[0], WORK / "downloads")


def prepare_former():
    say(f"taking the former release from {CACHE}; the first time, it is built from its commit")
    shutil.copy(run(HERE / "former.sh", CACHE, WORK / "former", timeout=3600), upgrade.FORMER)


def prepare_disk(place, script, *inputs):
    """Runs the script if it or its inputs have changed, or if the files in `place` are a week old."""
    made, recipe = place / "made", hashlib.sha256(b"".join(file.read_bytes() for file in (script, *inputs))).hexdigest()
    if not made.exists() or made.read_text() != recipe or time.time() - made.stat().st_mtime > WEEK:
        say(f"installing Debian 13 and a kernel into {place}: up to 2 GB, kept for a week")
        (WORK / place.name).mkdir()
        run(script, WORK / place.name, timeout=3600)
        shutil.rmtree(place, ignore_errors=True)
        run("mv", WORK / place.name, place)
        made.write_text(recipe)


def list_images(options):
    has_others = set(options.names) - {*HOST_PARTS, "cloud"}
    return sorted({*(IMAGES if has_others else []), *(CLOUD_IMAGES if "cloud" in options.names else [])})


def tests(name, *arguments):
    status = start(name, TREE / "test", *arguments).wait()
    expect(status == 0, f"see {LOGS / name}.log")
    return (LOGS / f"{name}.log").read_text().splitlines()[-1]


def outside(options):
    CACHE.mkdir(parents=True, exist_ok=True)
    lock = open(CACHE / "lock", "a")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit("./test release is running on this host already: wait for it, or end it")
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True)
    WORK.mkdir()
    results = {}
    if "fuzz" in options.names:
        say("fuzzing the parsers")
        attempt("fuzz", lambda: tests("fuzz", "FuzzTest", "-Dpanal.fuzz.seconds=600"), results)
    if "streams" in options.names:
        say("sending every stream over every route")
        attempt("streams", lambda: tests("streams", "StreamsIT", "KilledStreamsIT", "-Dpanal.streams=all"), results)
    if "arm64" in options.names:
        attempt("arm64", lambda: check_arm64(options), results)
    if set(options.names) <= set(HOST_PARTS):
        return any(outcome != "passed" for outcome, _ in results.values())
    (WORK / "results.json").write_text(json.dumps(results))
    try:
        package = prepare_package(options.package)
        images.fetch(list_images(options))
        if "upgrade" in options.names:
            prepare_former()
        if {"failover", "cloud"} & set(options.names):
            fetch_pebble()
        if "cloud" in options.names:
            prepare_downloads(package)
            prepare_disk(CLOUD, HERE / "cloud-disk.sh", TREE / "setup/package/control")
        if (SCENARIOS.keys() - {"cloud"}) & set(options.names) or selected(options):
            prepare_disk(DEBIAN, HERE / "disk.sh")
    except Failed as failure:
        sys.exit(f"./test release could not set itself up: {failure}")
    (CACHE / "lock").write_text(f"{os.getpid()} {os.environ['PANAL_TEST_RUN']}")
    os.set_inheritable(lock.fileno(), True)
    os.execvp("unshare", ["unshare", "--net", "--mount", "sh", "-ec", OWN_MOUNTS, "sh", *INSIDE])


def again():
    """Enters the namespaces of the run that has the lock."""
    with contextlib.suppress(OSError, ValueError):
        pid, name = (CACHE / "lock").read_text().split()
        if os.path.exists(f"/proc/{pid}/root/run/server-1.ssh"):
            os.execvpe("nsenter", ["nsenter", "-t", pid, "-n", "-m", *INSIDE], os.environ | {"PANAL_TEST_RUN": name})
    sys.exit("there are no servers: start them with ./test release --keep boot")


# ---- In namespaces of its own, without the internet


def faults(minutes):
    began = time.monotonic()
    status = start("faults", sys.executable, TREE / "bench/chaos.py", "--panal", PANAL, "--mirror", f"http://{MIRROR}", "--minutes", minutes,
                   "--count", 10 ** 6, "--pace", 2, "--out", LOGS / "faults", MACHINE_STORAGE_PATH=str(WORK / "machines")).wait()
    expect((LOGS / "faults/summary.json").exists(), f"bench/chaos.py ended with status {status}: see {LOGS / 'faults.log'}")
    summary = json.loads((LOGS / "faults/summary.json").read_text())
    expect(status == 0, f"{summary['not_whole']} {summary['violations']}")
    expect(time.monotonic() - began > 60 * minutes and summary["faults_survived"], "the faults ended early")
    operations = sum(summary["operations"].values())
    return f"{summary['faults_survived']} faults, {operations} requests; whole again after {summary['recovery_seconds']['median']:.0f} s (median)"


def attempt(name, action, results):
    began, outcome = time.monotonic(), "passed"
    note(f"==== {name}")
    try:
        remark = action() or ""
    except Skipped as reason:
        outcome, remark = "skipped", str(reason)
    except Exception as failure:
        note(traceback.format_exc())
        outcome, remark = "FAILED", str(failure) if isinstance(failure, Failed) else repr(failure)
    results[name] = outcome, f"{outcome:<8}{name:<17}{time.monotonic() - began:5.0f} s  {remark}".rstrip()
    say(results[name][1])


def selected(options):
    desired = set(checks.ALL) if "server" in options.names else set(options.names) - set(PARTS)
    for name, check in reversed(checks.ALL.items()):
        if name in desired and not options.again:
            desired.update(check.after)
    return [name for name in checks.ALL if name in desired]


def check_servers(options, results):
    def when_ready(check):
        for name in check.after:
            if name in results and results[name][0] != "passed":
                raise Skipped(f"it builds on {name}")
        return check()

    for server in checks.SERVERS:
        server.is_virtual &= not options.native
    for name in selected(options):
        attempt(name, lambda: when_ready(checks.ALL[name]), results)
    if any(outcome == "FAILED" for outcome, _ in results.values()):
        for server in checks.SERVERS:
            server.save_journal()
    if not options.keep and not options.again:
        each(checks.SERVERS, Server.remove)


def check_scenario(name, options, results):
    action, servers = SCENARIOS[name]
    for server in servers:
        server.is_virtual &= not options.native
    attempt(name, action, results)
    each(servers, Server.save_journal)
    if not options.keep:
        each(servers, Server.remove)


def inside(options):
    began, results = time.monotonic(), {} if options.again else json.loads((WORK / "results.json").read_text())
    for name in [name for name in os.environ if name.startswith("DOCKER_") or name.lower().endswith("_proxy")]:
        del os.environ[name]
    if not options.again:
        run("sh", "-ec", f"ip link set lo up; ip address add {STRANGER}/32 dev lo; echo 1 >/proc/sys/net/ipv4/ip_forward")
        run("sh", "-ec", f"ip link add lan address 02:00:00:00:00:01 up type bridge; ip address add {LAN[1]}/24 dev lan")
        start_registry("mirror", MIRROR)
        images.push(list_images(options))
        repository.serve()
        for name in SCENARIOS:
            if name in options.names:
                check_scenario(name, options, results)
    # Each part runs alone: on a busy host, managers lose their elections.
    if selected(options):
        check_servers(options, results)
    if "faults" in options.names:
        attempt("faults", lambda: faults(options.minutes), results)

    has_machines = not options.native and (selected(options) or {"selftest", "failover", "cloud"} & set(options.names))
    machines = "no virtual machines" if not has_machines else "KVM" if has_kvm() else "emulated processors"
    print(f"\n{time.strftime('%Y-%m-%d')}, {os.cpu_count()} cores, {machines}, {(time.monotonic() - began) / 60:.0f} minutes")
    for _, line in results.values():
        print(line.splitlines()[0][:160])
    passed, failed, skipped = ([outcome for outcome, _ in results.values()].count(kind) for kind in ("passed", "FAILED", "skipped"))
    print(f"{passed} passed, {failed} failed, {skipped} skipped" + (f"; the logs are in {LOGS}" if failed else ""), flush=True)
    if options.keep:
        print(f"The servers run until Ctrl-C. A shell: nsenter -t {os.getpid()} -n -m ssh -S /run/server-N.ssh server-N", flush=True)
        signal.pause()
    return 1 if failed else 0


def main():
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    options = parse()
    return inside(options) if options.inside else again() if options.again else outside(options)


if __name__ == "__main__":
    sys.exit(main())
