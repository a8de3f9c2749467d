#!/usr/bin/env python3
"""How long `panal volume restore` takes for a volume with many directories on a distant S3 server, beside restic's own restore.

Makes one machine and setup/s3-server, which delays each response. Both restore the same snapshot in that machine, in turns, and restic
starts with an empty cache. Panal also lists the snapshots, verifies the files, syncs them to disk and replaces the volume; the other lines
show restic with those steps that it has. Each restored tree is compared with the original.

    bench/restore.py [--directories 5000] [--files 1] [--delay-ms 30] [--rounds 5]

Needs root, a built tree, restic and python3-swift. Takes two minutes; all is taken away at the end.
"""
import argparse, os, pathlib, shlex, shutil, signal, statistics, subprocess, sys, tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--directories", type=int, default=5000)
arguments.add_argument("--files", type=int, default=1, help="of 4 kB in each directory")
arguments.add_argument("--delay-ms", type=int, default=30)
arguments.add_argument("--rounds", type=int, default=5)
arguments.add_argument("--cidr", default="192.168.241.1/24")
arguments.add_argument("--panal", default=str(ROOT / "panal"))
options = arguments.parse_args()
MACHINE, WORK = "restore-1", "/var/lib/panal/bench"
DATA = "/var/lib/panal/volumes/files/_data"
FILL = f"""
import os
for number in range({options.directories}):
    os.makedirs(directory := f"{DATA}/{{number // 100}}/{{number}}")
    for file in range({options.files}):
        open(f"{{directory}}/{{file}}", "wb").write(os.urandom(4000))
"""
RESTIC = "restic -q --cacert ca.pem --cache-dir cache-$round restore latest --target restored-$round"
# Each command, and the tree that it makes.
CASES = {"restic restore": (RESTIC, "restored-$round/_data"),
         "restic restore --verify; sync": (RESTIC + " --verify; sync -f .", "restored-$round/_data"),
         "panal volume restore": ("panal volume restore -q files", DATA)}
# Cleans up as after Ctrl-C.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def run(*words: str) -> str:
    done = subprocess.run(words, capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"{shlex.join(words)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def shell(script: str) -> str:
    return run(options.panal, "machine", "ssh", MACHINE, f"set -e; mkdir -p {WORK}; cd {WORK}; {script}")


def checksum(tree: str) -> str:
    return f"(cd {tree}; find . -type f | sort | xargs cat | sha256sum)"


def back_up(secret: str) -> None:
    """Fills a pinned volume, saves it, and leaves the settings for plain restic in WORK."""
    shell(f"""printf %s {shlex.quote(secret)} >backups.env
        sed -n 's/^CA_CERTIFICATE=//p' backups.env | base64 -d >ca.pem
        panal volume repository backups.env files >restic.env
        panal swarm init --advertise-addr {run(options.panal, "machine", "ip", MACHINE)}
        panal secret create backups backups.env
        panal service create -q --name files --stop-signal KILL \\
            --mount source=files,target=/files,volume-label=io.panal.backup.to=backups busybox sleep 99999
        python3 -c {shlex.quote(FILL)}
        {checksum(DATA)} >original
        panal volume backup files
        panal service scale -d files=0""")


def measure(requests: pathlib.Path) -> None:
    seconds: dict[str, list[float]] = {name: [] for name in CASES}
    counts: dict[str, int] = {}
    for turn in range(options.rounds):
        for index, (name, (command, tree)) in enumerate(CASES.items()):
            before = len(requests.read_text().splitlines())
            nanoseconds = shell(f"""round={turn}-{index}; . ./restic.env; sync -f .
                start=$(date +%s%N); {{ {command}; }} >&2; echo $(($(date +%s%N) - start))
                {checksum(tree)} | cmp - original >&2""")
            seconds[name].append(int(nanoseconds) / 1e9)
            counts[name] = len(requests.read_text().splitlines()) - before
    print(f"{shell('restic version')}; load {os.getloadavg()[0]:.1f}")
    print("| command | median | range | times restic's | requests |\n|---|---|---|---|---|")
    for name, times in seconds.items():
        ratio = statistics.median(times) / statistics.median(seconds["restic restore"])
        print(f"| `{name}` | {statistics.median(times):.2f} s | {min(times):.2f} to {max(times):.2f} s | {ratio:.2f} | {counts[name]} |")


place = pathlib.Path(tempfile.mkdtemp(prefix="panal-bench-restore-", dir="/var/tmp"))
os.environ["MACHINE_STORAGE_PATH"] = str(place / "machines")
try:
    run(options.panal, "machine", "create", "--cidr", options.cidr, MACHINE)
    with subprocess.Popen([ROOT / "setup/s3-server", place / "s3", options.cidr.split("/")[0], f"--delay-ms={options.delay_ms}",
                           "--page-keys=1000", "--refuse-every=0"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout
        back_up(pathlib.Path(server.stdout.readline().strip()).read_text())
        measure(place / "s3/requests")
finally:
    subprocess.run([options.panal, "machine", "rm", "-y", MACHINE], stdout=subprocess.DEVNULL)
    shutil.rmtree(place)
