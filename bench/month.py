#!/usr/bin/env python3
"""Measures promotion, a preview, `run`, `forward` and `route top`, with a deployer's key on three managers.

The application has a web server, a worker, a migration and PostgreSQL. Prints medians in seconds. With --docker, a dockerd on the
first machine runs `docker compose run --rm` beside `panal run`.

Needs root, a built tree, Debian's busybox-static and postgresql, and four times the database's size free on the disk.
"""
import argparse, glob, os, shlex, signal, statistics, subprocess, sys, tempfile, time
from typing import Callable

from managers import PROGRAM, ROOT

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--docker", metavar="DIR", help="DIR/bin has Docker's programs and docker-compose")
arguments.add_argument("--megabytes", type=int, default=1000)
arguments.add_argument("--requests", type=int, default=10_000_000)
arguments.add_argument("--rounds", type=int, default=3)
arguments.add_argument("--cidr", default="192.168.246.1/24")
options = arguments.parse_args()
NODES = ["month-1", "month-2", "month-3"]
DOCKERFILE = 'FROM scratch\nCOPY busybox base /\nRUN ["/busybox", "--install", "-s", "/"]\nENV PATH=/\nCOPY index.html /www/\n'
COMPOSE = """name: notes
services:
  web:
    build: .
    command: httpd -f -h /www
    init: true
    pre_start: [{command: [sh, -c, "nc db 5432 </dev/null"]}]
    depends_on: {db: {condition: service_healthy}}
    deploy: {labels: {io.panal.https: "${SITE}:80"}}
  worker: {build: ., command: sleep 100000, init: true}
  db:
    image: postgres
    environment: {POSTGRES_HOST_AUTH_METHOD: trust, PGDATA: /var/lib/postgresql/data}
    ports: ["${PORT}:5432"]
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck: {test: pg_isready -h 127.0.0.1, start_interval: 1s, start_period: 2m}
volumes: {db: }
"""
os.environ["PATH"] = ":".join([PROGRAM, *glob.glob("/usr/lib/postgresql/*/bin"), os.environ["PATH"]])
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def run(script: str) -> str:
    done = subprocess.run(["bash", "-eo", "pipefail", "-c", script], capture_output=True, text=True, timeout=900)
    if done.returncode:
        sys.exit(f"{script}: {done.stdout}{done.stderr}")
    return done.stdout.strip()


def run_on(node: str, script: str) -> str:
    return run(f"panal machine ssh {node} {shlex.quote(script)}")


def time_once(script: str) -> float:
    began = time.monotonic()
    run(script)
    return time.monotonic() - began


def time_median(script: str) -> float:
    return statistics.median(time_once(script) for _ in range(options.rounds))


def time_until_served(command: str, host: str) -> float:
    """Returns the time from a command's start until a host serves the project's page, and waits for the command."""
    began = time.monotonic()
    with subprocess.Popen(command.split(), stdout=subprocess.DEVNULL) as process:
        run(f"until curl -skm 60 --resolve {host}:443:$PGHOST https://{host}/ | cmp -s - index.html; do kill -0 {process.pid}; sleep 0.1; done")
        served = time.monotonic() - began
    if process.returncode:
        sys.exit(f"{command} has failed")
    return served


def report(what: str, seconds: float, peer: str, of_peer: float) -> None:
    print(f"{what:28} {seconds:6.2f}   {peer:30} {of_peer:6.2f}   ratio {seconds / of_peer:.2f}", flush=True)


def find_root(node: str) -> str:
    """Returns a machine's root directory on this host."""
    namespace = run_on(node, "readlink /proc/self/ns/mnt")
    return run(f"for p in $(pgrep -x java); do [ $(readlink /proc/$p/ns/mnt) != '{namespace}' ] || echo /proc/$p/root; done").split()[0]


def set_up() -> None:
    run(f"panal machine create --cidr {options.cidr} {' '.join(NODES)}")
    os.environ.update(PGHOST=run(f"panal machine ip {NODES[0]}"), PGUSER="postgres", PGPORT="5001")
    run_on(NODES[0], f"panal swarm init --advertise-addr {os.environ['PGHOST']}")
    for node in NODES[1:]:
        run_on(node, f"panal swarm join --token {run_on(NODES[0], 'panal swarm join-token -q manager')} {os.environ['PGHOST']}:2377")
    os.environ["PANAL_KEY"] = run_on(NODES[0], "panal user add ci --deploy 'notes-*' --build --names '*.notes.test' --ports 5001,5002 | base64 -w0")
    run(f"""printf %s {shlex.quote(DOCKERFILE)} >Dockerfile; printf %s {shlex.quote(COMPOSE)} >compose.yaml
        cp $(command -v busybox) .; head -c 100M /dev/urandom >base; echo first >index.html
        printf 'SITE=staging.notes.test\\nPORT=5001' >.env.staging; printf 'SITE=www.notes.test\\nPORT=5002' >.env.production
        panal stack deploy -e staging; panal stack promote -e production --from staging
        pgbench -i -q -s {max(1, round(options.megabytes / 15.7))}; psql -c checkpoint; sync""")


def measure_promotion() -> None:
    deployments, promotions = [], []
    for number in range(options.rounds):
        run(f"echo {number} >index.html; sync")
        deployments.append(time_until_served("panal stack deploy -e staging", "staging.notes.test"))
        promotions.append(time_until_served("panal stack promote -e production --from staging", "www.notes.test"))
    report("a promotion", statistics.median(promotions), "a deployment of a changed line", statistics.median(deployments))


def measure_preview() -> None:
    """Prints the time until a preview's first page, and the longest transaction of its source meanwhile."""
    with subprocess.Popen("exec pgbench -R 20 -T 60 -l --log-prefix ../load", shell=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL):
        served = time_until_served("panal stack deploy --preview pr-1 --from staging", "notes-pr-1.notes.test")
    longest = int(run("cut -d' ' -f3 ../load.* | sort -n | tail -1")) / 1e6
    rows = run("panal run notes-pr-1_db psql -h db -U postgres -Atc 'select count(*) from pgbench_accounts'")
    print(f"{'a preview':28} {served:6.2f}   with {rows} rows; the source's longest transaction took {longest:.2f}", flush=True)
    run("panal stack rm --volumes notes-pr-1")


def measure_run() -> None:
    ours = time_median("panal run -e staging web true")
    if not options.docker:
        print(f"{'panal run':28} {ours:6.2f}", flush=True)
        return
    root = find_root(NODES[0])
    run(f"cp -rL {options.docker}/bin {root}/root/docker")
    run_on(NODES[0], "PATH=/root/docker:$PATH; setsid dockerd --data-root /var/lib/panal/docker -H unix:///run/dockerd.sock >/var/log/docker.log 2>&1"
                     " </dev/null & timeout 120 sh -c 'until docker -H unix:///run/dockerd.sock version; do sleep 1; done'")
    docker = f"export DOCKER_HOST=unix://{root}/run/dockerd.sock DOCKER_BUILDKIT=0 PATH={options.docker}/bin:$PATH;"
    run(f"{docker} docker build -t web .; echo 'services: {{web: {{image: web}}}}' >../peer.yaml; docker-compose -f ../peer.yaml run --rm web true")
    report("panal run", ours, "docker compose run --rm", time_median(f"{docker} docker-compose -f ../peer.yaml run --rm web true"))


def measure_forward() -> None:
    with subprocess.Popen("exec panal forward -e staging db 15432:5432", shell=True, stdout=subprocess.DEVNULL) as forward:
        try:
            run(f"until pg_isready -h 127.0.0.1 -p 15432; do kill -0 {forward.pid}; sleep 0.1; done")
            report("pg_dump through forward", time_median("pg_dump -h 127.0.0.1 -p 15432 | wc -c"), "a published port", time_median("pg_dump | wc -c"))
        finally:
            forward.terminate()


def measure_top() -> None:
    with open(f"{PROGRAM}/jdk") as jdk:
        java = jdk.read().strip() + "/bin/java"
    for node in NODES:
        run(f"{java} -cp '{PROGRAM}/lib/*' {ROOT}/bench/java/src/main/java/io/panal/bench/WeekOfRequests.java"
            f" {find_root(node)}/var/lib/panal/https/history notes-production_web www.notes.test {options.requests // len(NODES)}")
    print(f"{'route top':28} {time_median('panal route top www.notes.test --since 7d'):6.2f}")
    print(f"{'route logs --slower':28} {time_median('panal route logs www.notes.test --since 7d --slower 3s'):6.2f}")
    print(run("panal route top www.notes.test --since 7d -n 3"))


with tempfile.TemporaryDirectory(prefix="panal-bench-month-", dir="/var/tmp") as place:
    os.environ["MACHINE_STORAGE_PATH"] = f"{place}/machines"
    os.mkdir(f"{place}/notes")
    os.chdir(f"{place}/notes")
    steps: list[Callable[[], None]] = [set_up, measure_promotion, measure_preview, measure_forward, measure_top, measure_run]
    try:
        for step in steps:
            step()
    finally:
        subprocess.run(["panal", "machine", "rm", "-f", "-y", *NODES], capture_output=True)
