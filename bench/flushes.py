#!/usr/bin/env python3
"""Measures what flushes cost: the same requests to this tree's daemon and to another build's, in alternation.

    bench/flushes.py OTHER-TREE/program/target/panal [--rounds 40]

It times requests to the API, because the start of a client would hide the difference. Needs root, two built trees and busybox-static.
"""
import argparse, contextlib, io, os, pathlib, shutil, statistics, tarfile, time

from managers import API, PROGRAM, Swarm, Unix, call, until

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("other", help="the directory of the build to compare with")
arguments.add_argument("--rounds", type=int, default=40, help="builds on each side; the short requests run ten times as often")
options = arguments.parse_args()
WARM_UP_ROUNDS = 5


def build(socket, name, dockerfile, content):
    context = io.BytesIO()
    with tarfile.open(fileobj=context, mode="w") as archive:
        for path, data in ("Dockerfile", dockerfile.encode()), ("file", content):
            entry = tarfile.TarInfo(path)
            entry.size, entry.mode = len(data), 0o755
            archive.addfile(entry, io.BytesIO(data))
    with contextlib.closing(Unix(socket, 120)) as connection:
        connection.request("POST", f"{API}/build?t={name}", context.getvalue(), {"Content-Type": "application/x-tar"})
        response = connection.getresponse().read().decode()
    if "Successfully tagged" not in response:
        raise RuntimeError(response)


def compare(title, rounds, request):
    milliseconds = {socket: [] for socket in sockets}
    for number in range(WARM_UP_ROUNDS + rounds):
        for socket in sockets[::1 if number % 2 else -1]:
            began = time.monotonic()
            request(socket, f"round-{number}")
            milliseconds[socket].append((time.monotonic() - began) * 1000)
    this, other = (statistics.median(times[WARM_UP_ROUNDS:]) for times in milliseconds.values())
    print(f"| {title} | {this:.1f} ms | {other:.1f} ms | {this / other:.2f} |", flush=True)


def daemon(host):
    program = PROGRAM if host.number == 1 else options.other
    return [f"{program}/panal", "daemon", "--data-root", f"{host.place}/data", "--exec-root", f"{host.place}/run", "-H", f"unix://{host.socket}"]


with contextlib.closing(Swarm("flushes", daemon, size=2)) as hosts:
    sockets = [host.socket for host in hosts.managers]
    for host in hosts.managers:
        host.start()
        until("a daemon responds", lambda: call(host.socket, "GET", "/_ping"))
        build(host.socket, "base", 'FROM scratch\nCOPY file /bin/busybox\nRUN ["/bin/busybox", "--install", "/bin"]',
              pathlib.Path(shutil.which("busybox")).read_bytes())
    print("| median | this build | the other | ratio |\n|---|---|---|---|")
    compare("`volume create`", 10 * options.rounds, lambda socket, name: call(socket, "POST", "/volumes/create", {"Name": name}))
    compare("a build with `COPY` of 1 MB", options.rounds, lambda socket, name: build(socket, name, "FROM base\nCOPY file /", os.urandom(1 << 20)))
    compare("a build with `COPY` and `RUN`", options.rounds,
            lambda socket, name: build(socket, name, "FROM base\nCOPY file /\nRUN cp /file /copy", os.urandom(1 << 20)))
    compare("`create`", 10 * options.rounds,
            lambda socket, name: call(socket, "POST", f"/containers/create?name={name}", {"Image": "base", "Cmd": ["true"]}))
    compare("`start`, `wait` and `rm`", options.rounds, lambda socket, name: [
        call(socket, method, f"/containers/{name}{path}") for method, path in (("POST", "/start"), ("POST", "/wait"), ("DELETE", ""))])
