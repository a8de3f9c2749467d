#!/usr/bin/env python3
"""Times each command of `panal` over TLS on three managers, at a usual size and at ten times that.

The usual size has 10 services with a task and a route each, 50 secrets, 5 users, a volume of 2,000 files and a log of
10,000 lines. The commands come from docs/reference/commands.md, which the command tables generate. One that bench/commands.txt
does not name runs with operands from its usage line, so a new command is timed, or fails here until it gets a line.

Prints seconds, the slowest first. Needs root, a built tree, and Debian's busybox-static and python3-swift.
"""
import argparse, math, os, pathlib, re, signal, statistics, subprocess, sys, tempfile, time

import distance
from managers import PROGRAM, ROOT

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--sizes", default="1,10", help="multiples of the usual size")
arguments.add_argument("--docker", metavar="DIR", help="DIR/bin has the docker client, with which four commands are compared")
arguments.add_argument("--cidr", default="192.168.247.1/24")
arguments.add_argument("--keep", action="store_true", help="wait for Enter before each swarm is removed")
options = arguments.parse_args()
NODES = ["commands-1", "commands-2", "commands-3"]
OPERANDS = {"SERVICE": "shop_web1", "STACK": "shop", "NODE": NODES[1], "SECRET": "shop_key1", "CONFIG": "page", "NETWORK": "shop_default",
            "VOLUME": "shop_files", "HOST": "web1.shop.test", "NAME": "user1"}
SCRIPT = (pathlib.Path(ROOT) / "bench/commands.txt").read_text().splitlines()
os.environ["PATH"] = f"{PROGRAM}:{os.environ['PATH']}"
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def list_usages() -> dict[str, str]:
    """Returns the operands of each command that has no commands of its own."""
    page = (pathlib.Path(ROOT) / "docs/reference/commands.md").read_text()
    usages = re.findall(r"^Usage: +panal((?: [a-z][a-z-]*\b(?!\|))+)(.*)", page, re.MULTILINE)
    return {words.strip(): operands for words, operands in usages if operands.strip() != "COMMAND"}


USAGES = list_usages()


def find_command(line: str) -> str:
    """Returns the last command of `panal` in a line."""
    words = line.rsplit("panal ", 1)[1] + " "
    return max((command for command in USAGES if words.startswith(command + " ")), key=len)


def list_unscripted() -> list[str]:
    """Returns a line for each command that the script neither times nor leaves out."""
    timed = {find_command(line) for line in SCRIPT if line.startswith("panal ") or line.startswith("> ")}
    left_out = [name.strip() for line in SCRIPT if line.startswith("- ") for name in line[2:].split(":")[0].split(",")]
    lines = []
    for command, operands in USAGES.items():
        if command not in timed and not any((command + " ").startswith(name + " ") for name in left_out):
            needed = re.sub(r"\[[^]]*\]", "", operands).split()
            lines.append(" ".join(["panal", command, *(OPERANDS.get(word.split("|")[-1], OPERANDS.get(word.split("|")[0], word)) for word in needed)]))
    return lines


def run(script: str) -> str:
    done = subprocess.run(["bash", "-eo", "pipefail", "-c", script], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=900)
    if done.returncode:
        raise RuntimeError(f"{script}: {(done.stdout + done.stderr)[-400:]}")
    return done.stdout.strip()


def time_once(line: str) -> float:
    began = time.monotonic()
    run(line)
    return time.monotonic() - began


def time_line(line: str, rounds: int) -> float:
    """Returns the median time of a line, or NaN after printing its failure."""
    try:
        seconds = statistics.median(time_once(line) for _ in range(rounds))
    except RuntimeError as failure:
        print(f"FAILED {failure}", file=sys.stderr, flush=True)
        return math.nan
    print(f"{seconds:7.2f}  {line}", file=sys.stderr, flush=True)
    return seconds


def write_project(size: int) -> None:
    services = "".join(f"""  web{number}:
    <<: *usual
    command: httpd -f -h /www
    secrets: [{", ".join(f"key{5 * number - place}" for place in range(5))}]
    deploy: {{labels: {{io.panal.https: "web{number}.${{SITE}}:80"}}}}
""" for number in range(1, 10 * size + 1))
    secrets = "".join(f"  key{number}: {{file: key.txt}}\n" for number in range(1, 50 * size + 1))
    pathlib.Path("compose.yaml").write_text(f"""name: shop
x-usual: &usual {{build: ., image: shop, init: true, environment: {{MOOD: "${{MOOD:-calm}}"}}}}
services:
{services}  store:
    <<: *usual
    command: [sh, -c, "[ -e /files/1 ] || for n in $$(seq {2000 * size}); do echo $$n >/files/$$n; done; seq {10_000 * size}; httpd -f -h /www"]
    healthcheck: {{test: [CMD, pidof, httpd], start_interval: 1s, start_period: 2m}}
    volumes: ["files:/files"]
volumes:
  files: {{labels: {{io.panal.backup.to: backups}}}}
secrets:
{secrets}""")
    pathlib.Path("Dockerfile").write_text('FROM scratch\nCOPY busybox /bin/\nRUN ["/bin/busybox", "--install", "-s", "/bin"]\nCOPY index.html /www/\n')
    run("cp $(command -v busybox) .; echo first >index.html; echo key >key.txt; echo SITE=shop.test >.env")


def form_swarm() -> None:
    run(f"panal machine create --cidr {options.cidr} {' '.join(NODES)}")
    address = run(f"panal machine ip {NODES[0]}")
    os.environ.update(re.findall(r'export (\w+)="(.*)"', run(f"panal machine env --shell sh {NODES[0]}")))
    run(f"panal swarm init --advertise-addr {address}")
    for node in NODES[1:]:
        run(f"panal machine ssh {node} panal swarm join --token $(panal swarm join-token -q manager) {address}:2377")


def compare_with_docker() -> None:
    for words in ("service ls", "node ls", "stack ps shop", "service logs shop_web1"):
        pairs = [(time_once(f"panal {words}"), time_once(f"{options.docker}/bin/docker {words}")) for _ in range(11)]
        ours, theirs = (statistics.median(pair[side] for pair in pairs) for side in (0, 1))
        print(f"size {os.environ['SIZE']}, {words}: {ours:.3f} s, docker {theirs:.3f} s, ratio {ours / theirs:.1f}", flush=True)


def compare_distances() -> None:
    host, port = os.environ["DOCKER_HOST"].removeprefix("tcp://").split(":")
    with distance.relay((host, int(port)), 0) as near, distance.relay((host, int(port)), 0.05) as far:
        pairs = [[time_once(f"DOCKER_HOST=tcp://localhost:{relay} panal stack deploy") for relay in (near, far)] for _ in range(7)]
    close, distant = (statistics.median(pair[side] for pair in pairs) for side in (0, 1))
    print(f"size {os.environ['SIZE']}, an unchanged deployment: {close:.2f} s, at 50 ms of distance {distant:.2f} s", flush=True)


def follow_script() -> dict[str, float]:
    times = {}
    for line in SCRIPT:
        if line.startswith("$ "):
            run(line[2:])
        elif line.startswith("> "):
            times[line[2:]] = time_line(line[2:], 1)
        elif line.startswith("panal "):
            times[line] = time_line(line, 3)
        elif line == "*":
            times.update((other, time_line(other, 3)) for other in list_unscripted())
            compare_distances()
            if options.docker:
                compare_with_docker()
    return times


def measure(size: int) -> dict[str, float]:
    with tempfile.TemporaryDirectory(prefix="panal-commands-", dir="/var/tmp") as work:
        os.makedirs(f"{work}/shop")
        os.chdir(f"{work}/shop")
        os.environ.update(MACHINE_STORAGE_PATH=f"{work}/machines", DOCKER_CONFIG=f"{work}/docker", SIZE=str(size))
        try:
            write_project(size)
            form_swarm()
            with subprocess.Popen([f"{ROOT}/setup/s3-server", f"{work}/s3", options.cidr.split("/")[0]], stdin=subprocess.PIPE,
                                  stdout=subprocess.PIPE, text=True) as s3:
                try:
                    assert s3.stdout
                    os.environ["REPOSITORY"] = s3.stdout.readline().strip()
                    times = follow_script()
                    if options.keep:
                        input(f"The project is in {work}/shop. Press Enter to remove its swarm.")
                    return times
                finally:
                    s3.terminate()
        finally:
            subprocess.run(["panal", "machine", "rm", "-f", "-y", *NODES], capture_output=True)


columns = [measure(int(size)) for size in options.sizes.split(",")]
for text in sorted(columns[-1], key=lambda text: -columns[-1][text] if columns[-1][text] > 0 else 0):
    print(*(f"{column[text]:7.2f}" for column in columns), " ", text)
print(f"{len({find_command(text) for text in columns[0]})} of {len(USAGES)} commands")
sys.exit(any(math.isnan(seconds) for column in columns for seconds in column.values()))
