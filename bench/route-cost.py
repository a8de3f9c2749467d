#!/usr/bin/env python3
"""Compares HAProxy's CPU time for a routed request between versions of its configuration, also on a busy host.

    bench/route-cost.py [--haproxy PROGRAM] [--rounds 20] [--connections 8] [--browser] VERSION...

A version is a git revision, or a working tree such as `.`. All versions run at the same time on one CPU, so a
disturbance hits them alike. Name one twice to see the noise. Needs root, wrk, openssl and haproxy; no swarm.
"""
import argparse
import contextlib
import csv
import ctypes
import os
import re
import socket
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
RESOURCES = "daemon/proxy/src/main/resources/io/panal/proxy/haproxy"
CLONE_NEWNET = 0x40000000
VALUES = {"USER": "", "STRICT_SNI": "", "THREADS": 1, "CONNECTIONS": 4000, "PUBLIC_CONNECTIONS": 3000, "DETOURS": 500, "OF_ONE_CLIENT": 500, "WAITING": 1000}
BROWSER = ["User-Agent: Mozilla/5.0 (X11; Linux x86_64) Firefox/140.0", "Accept: text/html,*/*", "Accept-Language: en", "Accept-Encoding: gzip, br",
           "Referer: https://web.test/", "Cookie: session=0123456789abcdef", "Sec-Fetch-Dest: document", "Sec-Fetch-Mode: navigate"]
OPTIONS = ["-q", "-db", "-f", "haproxy.cfg"]
APPLICATION = "frontend web\n mode http\n timeout client 1m\n bind :8080\n http-request return content-type text/plain string hello\n"


def read(version, name, directory=RESOURCES):
    if Path(version).is_dir():
        return Path(version, directory, name).read_text()
    files = subprocess.check_output(["git", "-C", ROOT, "ls-tree", "-r", "--name-only", version], text=True).split()
    path = next(file for file in files if file.endswith(f"{directory.removeprefix('daemon/')}/{name}"))
    return subprocess.check_output(["git", "-C", ROOT, "show", f"{version}:{path}"], text=True)


def configure(version, directory, address):
    """Writes what HaproxyFiles.java would, for one route with one task."""
    text, script = read(version, "haproxy.cfg"), read(version, "routes.lua")
    for part in "last-steps", "gzip", "detour":
        text = text.replace(f"@{part.upper().replace('-', '_')}@", read(version, part + ".cfg"))
    if "@HEADER_NAMES@" in text:
        text = text.replace("@HEADER_NAMES@", "\n".join(f" h1-case-adjust {name.lower()} {name}" for name in read(version, "header-names.txt").split()))
    text = re.sub("@([A-Z_6]+)@", lambda match: str(VALUES.get(match[1], 0)), text).replace("0.0.0.0", address).replace(" strict-sni", "")
    # The subject is a proxy at its highest rate, however few requests this host manages now.
    text = re.sub(r"_rate lt \d+", "_rate lt 0", text)
    files = dict.fromkeys(re.findall(r"[\w-]+\.(?:map|list)\b", text + script), "")
    files |= {"haproxy.cfg": text + "\nbackend b0 from tasks\n server task 127.0.0.1:8080 pool-purge-delay 200ms\n", "routes.lua": script,
              "routes.map": "web.test/ b0\n", "certificates.list": "../web.pem\n"}
    (directory / "empty").mkdir(parents=True)
    for name, content in files.items():
        (directory / name).write_text(content)


def start(stack, directory, *command):
    process = stack.enter_context(subprocess.Popen(command, cwd=directory, stdout=subprocess.DEVNULL))
    stack.callback(process.kill)
    return process


def read_counters(process, directory):
    """Returns a proxy's CPU time in µs, and the count of its responses with 2xx."""
    with socket.socket(socket.AF_UNIX) as control:
        control.connect(str(directory / "haproxy.sock"))
        control.sendall(b"show stat -1 1 -1\n")
        responses = {row["# pxname"]: int(row["hrsp_2xx"]) for row in csv.DictReader(control.makefile())}
    return int(Path(f"/proc/{process.pid}/schedstat").read_text().split()[0]) / 1000, responses["public"]


def measure(proxies):
    """Returns each proxy's CPU time for a request in the next second, or None if one gave no response."""
    before = [read_counters(*proxy) for proxy in proxies]
    time.sleep(1)
    changes = [[end - begin for end, begin in zip(read_counters(*proxy), counters)] for proxy, counters in zip(proxies, before)]
    return [cpu / responses for cpu, responses in changes] if all(responses for _, responses in changes) else None


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--haproxy", default="haproxy")
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--connections", type=int, default=8)
    parser.add_argument("--browser", action="store_true", help="send a browser's headers")
    parser.add_argument("versions", nargs="+")
    options = parser.parse_args()
    if ctypes.CDLL(None).unshare(CLONE_NEWNET):
        parser.error("needs root")
    os.sched_setaffinity(0, [max(os.sched_getaffinity(0))])
    with contextlib.ExitStack() as stack:
        scratch = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        subprocess.run("ip link set lo up && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=web -keyout - >web.pem",
                       shell=True, cwd=scratch, check=True, capture_output=True)
        (scratch / "haproxy.cfg").write_text(APPLICATION)
        start(stack, scratch, "haproxy", *OPTIONS)
        headers = ["-H" + header for header in ["Host: web.test", *(BROWSER if options.browser else [])]]
        proxies = []
        for number, version in enumerate(options.versions):
            address = f"127.0.1.{number + 1}"
            configure(version, scratch / address, address)
            launcher = read(version, "HaproxyProcess.java", RESOURCES.replace("resources", "java"))
            variables = map("=".join, re.findall(r'environment\(\).put\("(\w+)", "(\w+)"', launcher))
            proxies.append((start(stack, scratch / address, "env", *variables, options.haproxy, *OPTIONS), scratch / address))
            subprocess.run(["curl", "-so/dev/null", "--retry", "5", "--retry-connrefused", address], check=True)
        for _, directory in proxies:
            start(stack, directory, "wrk", "-t1", f"-c{options.connections}", "-d1h", *headers, f"https://{directory.name}/")
        rounds = [costs for costs in [measure(proxies) for _ in range(options.rounds + 1)][1:] if costs]
    print(f"{len(rounds)} of {options.rounds} rounds count")
    if len(rounds) < 2:
        parser.exit(1, "the host is too busy, or a proxy responds with errors\n")
    for number, version in enumerate(options.versions):
        low, median, high = statistics.quantiles(costs[0] / costs[number] for costs in rounds)
        print(f"{version}: {statistics.median(costs[number] for costs in rounds):.1f} µs, {median:.3f} of the first one's rate (quartiles {low:.3f}, {high:.3f})")


main()
