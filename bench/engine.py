#!/usr/bin/env python3
"""One engine's work with images and containers: Panal and dockerd side by side, with the same docker client.

    pull      pull and unpack an image of 300 MB from docker-registry: CPU time of the engine and its containerd
    run       docker run --rm of a program that ends at once
    commit    a build step that writes 300 MB, and docker commit of as much
    backend   docker build of the challenge's backend, without and with the cache; run `mvn -f examples/challenge/backend package` before
    registry  docker push and download of 300 MB: `panal registry` and docker-registry; the memory of each

Needs root, a built tree, busybox (static), curl, docker-registry, and dockerd, containerd and docker with buildx on the path.
"""
import argparse, contextlib, io, itertools, json, os, shutil, statistics, subprocess, tarfile, time

from managers import PROGRAM, ROOT, Swarm, call, dockerd, panal, run, until

options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
options.add_argument("--only", default="pull,run,commit,backend,registry")
options.add_argument("--rounds", type=int, default=3)
chosen = options.parse_args()
MEGABYTES = 300
REGISTRY = "127.0.0.1:5001"
numbers = itertools.count()


class Engine:
    """A daemon in a network namespace of its own, with a docker-registry beside it."""

    def __init__(self, name, command):
        self.name, self.swarm = name, Swarm(f"panal-engine-{name}", command, size=1)
        self.daemon = self.swarm.managers[0]
        self.work = self.swarm.work

    def start(self):
        self.daemon.start()
        with open(f"{self.work}/registry.yml", "w") as settings:
            settings.write(f"version: 0.1\nstorage: {{filesystem: {{rootdirectory: {self.work}/registry}}}}\nhttp: {{addr: '{REGISTRY}'}}\n")
        self.registry = subprocess.Popen([*self.daemon.enter, "docker-registry", "serve", f"{self.work}/registry.yml"],
                                         stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        until("the daemon answers", lambda: call(self.daemon.socket, "GET", "/_ping"))
        self.build("box", "FROM scratch\nCOPY busybox /bin/busybox\n", shutil.which("busybox"))

    def docker(self, *words):
        run("docker", "-H", f"unix://{self.daemon.socket}", *words)

    def build(self, image, dockerfile, *files):
        context = f"{self.work}/context-{next(numbers)}"
        os.mkdir(context)
        for file in files:
            shutil.copy(file, context)
        with open(f"{context}/Dockerfile", "w") as out:
            out.write(dockerfile)
        self.docker("build", "-q", "-t", image, context)

    def processor_seconds(self):
        found = subprocess.run(["pgrep", "-f", self.daemon.place], capture_output=True, text=True).stdout.split()
        ticks = (open(f"/proc/{process}/stat").read().rsplit(")", 1)[1].split()[11:15] for process in found)
        return sum(int(stat) for fields in ticks for stat in fields) / os.sysconf("SC_CLK_TCK")


def timed(work):
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def median(measure, rounds=chosen.rounds):
    measure()
    return statistics.median(measure() for _ in range(rounds))


def layer(file):
    """Writes a tar file of 3,000 files, which gzip reduces to about half, as it does programs."""
    with tarfile.open(file, "w") as archive:
        for number in range(10 * MEGABYTES):
            entry = tarfile.TarInfo(f"files/{number % 50}/{number}")
            entry.size = 100_000
            archive.addfile(entry, io.BytesIO(os.urandom(entry.size // 2).hex().encode()))


def pull(engines):
    layer(file := f"{engines[0].work}/layer.tar")
    image = f"{REGISTRY}/large:1"

    def once(engine):
        engine.docker("rmi", image)
        before = engine.processor_seconds()
        engine.docker("pull", "-q", image)
        return engine.processor_seconds() - before

    for engine in engines:
        engine.docker("import", file, image)
        engine.docker("push", "-q", image)
    compare("pull of 300 MB, processor", engines, lambda engine: median(lambda: once(engine)))


def run_container(engines):
    compare("run --rm", engines, lambda engine: median(lambda: timed(lambda: engine.docker("run", "--rm", "box", "/bin/busybox", "true")), 20))


def commit(engines):
    def write():
        return ["/bin/busybox", "dd", "if=/dev/urandom", f"of=/file-{next(numbers)}", "bs=1000000", f"count={MEGABYTES}"]

    def committed(engine):
        engine.docker("run", "--name", name := f"writer-{next(numbers)}", "box", *write())
        return timed(lambda: engine.docker("commit", name))

    compare("build step of 300 MB", engines, lambda engine: median(lambda: timed(lambda: engine.build("step", f"FROM box\nRUN {json.dumps(write())}\n"))))
    compare("commit of 300 MB", engines, lambda engine: median(lambda: committed(engine)))


def backend(engines):
    context = f"{ROOT}/examples/challenge/backend"
    for engine in engines:
        # The Dockerfile runs nothing in its base image, and the engines have no internet.
        engine.docker("tag", "box", "eclipse-temurin:25-jre")
    for name, flags in (("without cache", ["--no-cache"]), ("cached", [])):
        compare(f"build of the backend, {name}", engines,
                lambda engine: median(lambda: timed(lambda: engine.docker("build", "-q", *flags, "-t", "backend", context)), 9))


def registry(engines):
    host = engines[0]
    host.docker("swarm", "init", "--advertise-addr", host.daemon.address)
    run(f"{PROGRAM}/panal", "-H", f"unix://{host.daemon.socket}", "registry")
    file, digests = f"{host.work}/blob.tar", {}

    def curl(*words):
        return subprocess.run([*host.daemon.enter, "curl", "-fsS", *words], check=True, capture_output=True, text=True).stdout

    def push(address):
        with tarfile.open(file, "w") as archive:
            entry = tarfile.TarInfo("blob")
            entry.size = MEGABYTES * 1_000_000
            archive.addfile(entry, io.BytesIO(os.urandom(entry.size)))
        host.docker("import", file, f"{address}/blob")
        seconds = timed(lambda: host.docker("push", "-q", f"{address}/blob"))
        kinds = "application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json"
        digests[address] = json.loads(curl("-H", f"Accept: {kinds}", f"http://{address}/v2/blob/manifests/latest"))["layers"][0]["digest"]
        return seconds

    def download(address):
        return timed(lambda: curl("-o", "/dev/null", f"http://{address}/v2/blob/blobs/{digests[address]}"))

    def resident(process):
        return next(int(line.split()[1]) for line in open(f"/proc/{process.pid}/status") if line.startswith("VmRSS")) // 1000

    before = resident(host.daemon.process)
    for work in (push, download):
        compare(f"registry, {work.__name__} of 300 MB", ["127.0.0.1:5000", REGISTRY], lambda address: median(lambda: work(address)))
    print(f"resident: Panal's whole manager {before} MB before, {resident(host.daemon.process)} MB after; docker-registry {resident(host.registry)} MB")


def compare(what, sides, measure):
    ours, theirs = map(measure, sides)
    print(f"{what:40} Panal {ours:6.2f} s   Docker {theirs:6.2f} s   ratio {ours / theirs:.2f}", flush=True)


def main():
    cases = {"pull": pull, "run": run_container, "commit": commit, "backend": backend, "registry": registry}
    desired = [cases.get(name) or options.error(f"no case is called {name}") for name in chosen.only.split(",")]
    with contextlib.ExitStack() as cleanup:
        engines = []
        for name, command in (("panal", panal), ("dockerd", dockerd)):
            engines.append(engine := Engine(name, command))
            cleanup.callback(engine.swarm.close)
            engine.start()
        for case in desired:
            case(engines)


if __name__ == "__main__":
    main()
