#!/usr/bin/env python3
"""Measures how long a developer waits for a release: from the command until only the new page is served.

Each PANAL, a launcher, gets three managers of its own, one after the other, and an application of three replicas behind a route. The
command is `panal stack deploy` with `build: .`, over TLS. The image has a base of 100 MB that never changes. The cases:

  line    one line of the page changes
  same    nothing changes, so no task may be replaced
  jar     a file of 50 MB changes too, as a fat jar does
  files   one line changes, beside 20,000 small files that stay the same
  source  one of these 20,000 files changes too, so their layer is built and fetched again

With --docker, three dockerds do the same work with `compose build`, `compose push` to docker-registry, and `stack deploy --detach=false`,
over a unix socket. Docker has no routes, so each task has a port of its host, and a request that fails tries the next host.

    bench/release-loop.py EARLIER/panal ./panal --docker DIR

Prints medians in seconds, and the last PANAL's ratios to the others. Ends with 1 if a request to Panal failed.
Needs root and Debian's busybox-static; for Docker also docker-registry and tini.
"""
import argparse, collections, contextlib, glob, http.client, os, shlex, shutil, signal, socket, ssl, statistics, subprocess, sys, tempfile, threading, time

CASES = ["line", "same", "jar", "files", "source"]
arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("programs", metavar="PANAL", nargs="*", type=os.path.abspath)
arguments.add_argument("--docker", metavar="DIR", type=os.path.abspath, help="DIR/bin has Docker's programs, DIR/config/cli-plugins compose and buildx")
arguments.add_argument("--only", default=",".join(CASES), metavar="CASE,...")
arguments.add_argument("--rounds", type=int, default=5)
arguments.add_argument("--busybox", default=shutil.which("busybox"))
arguments.add_argument("--subnet", default="192.168.198")
arguments.add_argument("--directory", default="/var/tmp")
arguments.add_argument("--verbose", action="store_true", help="print the commands' output with the time of each line")
options = arguments.parse_args()
if not (options.programs or options.docker) or not set(options.only.split(",")) <= set(CASES):
    arguments.error(f"name a PANAL or --docker, and only cases among {','.join(CASES)}")

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
MACHINES = ["loop-1", "loop-2", "loop-3"]
DOCKERFILE = 'FROM scratch\nCOPY busybox base /\nCOPY app.jar /\n%sCOPY index.html /www/\nCMD ["/busybox", "httpd", "-f", "-h", "/www"]\n'
REGISTRY = f"{options.subnet}.1:5098"
TLS = ssl._create_unverified_context()
Release = collections.namedtuple("Release", "served command failed")
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def request_page(address, port):
    """Returns the page, or None if the request failed."""
    with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(http.client.HTTPConnection("loop.test")) as connection:
        connection.sock = socket.create_connection((address, port), 5 if port == 443 else 0.2)
        if port == 443:
            connection.sock = TLS.wrap_socket(connection.sock, server_hostname="loop.test")
        connection.request("GET", "/")
        response = connection.getresponse()
        return response.read().decode() if response.status == 200 else None
    return None


class Swarm:
    """Three machines and a project's directory, which `cleanup` removes."""

    def __init__(self, launcher, cleanup):
        self.launcher = self.client = launcher
        self.place = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="panal-bench-loop-", dir=options.directory))
        self.project = f"{self.place}/loop"
        os.mkdir(self.project)
        self.env = {key: value for key, value in os.environ.items() if not key.startswith("DOCKER_")}
        self.env |= {"MACHINE_STORAGE_PATH": f"{self.place}/machines", "DOCKER_CONFIG": f"{self.place}/config"}
        cleanup.callback(subprocess.run, [launcher, "machine", "rm", "-f", "-y", *MACHINES], env=self.env, capture_output=True)
        self.machine("create", "--engine-insecure-registry", REGISTRY, "--cidr", f"{options.subnet}.1/24", *MACHINES)
        self.addresses = [self.machine("ip", name) for name in MACHINES]

    def run(self, *words, began=None):
        lines = []
        with subprocess.Popen(["timeout", "--foreground", "300", *words], env=self.env, cwd=self.project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            for line in process.stdout:
                lines.append(line)
                if began and options.verbose:
                    print(f"{time.monotonic() - began:6.2f} {line}", end="", flush=True)
        if process.returncode:
            sys.exit(f"{shlex.join(words)}: {''.join(lines)}")
        return "".join(lines).strip()

    def machine(self, *words):
        return self.run(self.launcher, "machine", *words)

    def init_swarm(self):
        """Returns the words of the command that joins the new swarm."""
        self.run(self.client, "swarm", "init", "--advertise-addr", self.addresses[0])
        return "swarm", "join", "--token", self.run(self.client, "swarm", "join-token", "-q", "manager"), f"{self.addresses[0]}:2377"

    def write(self, name, content):
        os.makedirs(os.path.dirname(f"{self.project}/{name}"), exist_ok=True)
        with open(f"{self.project}/{name}", "wb") as file:
            file.write(content.encode() if isinstance(content, str) else content)

    def list_tasks(self):
        return sorted(self.run(self.client, "stack", "ps", "-q", "-f", "desired-state=running", "loop").split())

    def release(self, page):
        """Deploys the project, and requests its page ten times a second meanwhile."""
        os.sync()
        responses, done, began = [], threading.Event(), time.monotonic()

        def poll():
            while not done.wait(0.1):
                responses.append((self.fetch(), time.monotonic() - began))

        poller = threading.Thread(target=poll)
        poller.start()
        try:
            for command in self.COMMANDS:
                self.run(self.client, *command.split(), began=began)
            ended = time.monotonic() - began
            time.sleep(1)
        finally:
            done.set()
            poller.join()
        if responses[-1][0] != page:
            sys.exit("the new page is not served")
        return Release(max((at for text, at in responses if text != page), default=0), ended, sum(text is None for text, _ in responses))


class Panal(Swarm):
    COMMANDS = ["stack deploy"]

    def __init__(self, launcher, cleanup):
        super().__init__(launcher, cleanup)
        self.env |= dict(shlex.split(line)[1].split("=", 1) for line in self.machine("env", MACHINES[0]).splitlines() if line.startswith("export "))
        join = self.init_swarm()
        for name in MACHINES[1:]:
            self.machine("ssh", name, "docker", *join)
        self.write("compose.yaml", "services: {web: {build: ., init: true, deploy: {replicas: 3, labels: {io.panal.https: 'loop.test:80'}}}}\n")

    def fetch(self):
        return request_page(self.addresses[0], 443)


class Docker(Swarm):
    COMMANDS = ["compose build", "compose push", "stack deploy --detach=false -c compose.yaml loop"]

    def __init__(self, launcher, cleanup):
        super().__init__(launcher, cleanup)
        self.client = f"{options.docker}/bin/docker"
        os.makedirs(f"{self.place}/config", exist_ok=True)
        os.symlink(f"{options.docker}/config/cli-plugins", f"{self.place}/config/cli-plugins")
        self.write("../registry.yml", f"version: 0.1\nstorage: {{filesystem: {{rootdirectory: {self.place}/registry}}}}\nhttp: {{addr: '{REGISTRY}'}}\n")
        registry = subprocess.Popen(["docker-registry", "serve", f"{self.place}/registry.yml"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        cleanup.enter_context(registry)
        cleanup.callback(registry.kill)
        self.env["DOCKER_HOST"], *others = map(self.start_dockerd, MACHINES)
        join = self.init_swarm()
        for host in others:
            self.run(self.client, "-H", host, *join)
        self.write("compose.yaml", f"services: {{web: {{build: ., image: '{REGISTRY}/web', init: true, deploy: {{replicas: 3, endpoint_mode: dnsrr}},"
                                   " ports: [{target: 80, published: 8000, mode: host}]}}\n")

    def start_dockerd(self, name):
        """Starts dockerd beside a machine's idle Panal, and returns its address."""
        root = self.find_root(name)
        self.run("cp", "-rL", f"{options.docker}/bin", f"{root}/root/docker")
        # The image has no C library.
        shutil.copy("/usr/bin/tini-static", f"{root}/root/docker/docker-init")
        self.machine("ssh", name, "PATH=/root/docker:$PATH; setsid dockerd --data-root /var/lib/panal/docker -H unix:///run/dockerd.sock"
                                  f" --insecure-registry {REGISTRY} >/var/log/docker.log 2>&1 </dev/null &"
                                  " timeout 120 sh -c 'until docker -H unix:///run/dockerd.sock version; do sleep 1; done'")
        return f"unix://{root}/run/dockerd.sock"

    def find_root(self, name):
        """Returns a machine's root directory, as its oldest process sees it."""
        namespace, found = self.machine("ssh", name, "readlink /proc/self/ns/mnt"), []
        for process in glob.glob("/proc/[0-9]*"):
            with contextlib.suppress(OSError), open(f"{process}/stat") as stat:
                if os.readlink(f"{process}/ns/mnt") == namespace:
                    found.append((int(stat.read().rpartition(")")[2].split()[19]), f"{process}/root"))
        return min(found)[1]

    def fetch(self):
        self.addresses.append(self.addresses.pop(0))
        return next(filter(None, (request_page(address, 8000) for address in self.addresses)), None)


def measure(swarm):
    """Yields each case with its medians, and with the sum of its failed requests."""
    shutil.copy(options.busybox, f"{swarm.project}/busybox")
    page = "first"
    for name, content in {"Dockerfile": DOCKERFILE % "", "base": os.urandom(100_000_000), "app.jar": "", "index.html": page}.items():
        swarm.write(name, content)
    swarm.release(page)
    for case in (case for case in CASES if case in options.only.split(",")):
        if case in ("files", "source") and not os.path.exists(f"{swarm.project}/source"):
            for number in range(20_000):
                swarm.write(f"source/{number // 100}/{number}.js", os.urandom(500).hex())
            swarm.write("Dockerfile", DOCKERFILE % "COPY source /source\n")
            swarm.release(page)
        tasks, releases = swarm.list_tasks(), []
        for number in range(options.rounds):
            if case != "same":
                page = f"{case} {number}"
                swarm.write("index.html", page)
            if case == "jar":
                swarm.write("app.jar", os.urandom(50_000_000))
            if case == "source":
                swarm.write("source/0/0.js", page)
            releases.append(swarm.release(page))
        if case == "same" and isinstance(swarm, Panal) and swarm.list_tasks() != tasks:
            sys.exit("a deployment without a change has replaced tasks")
        served, command, failed = zip(*releases)
        yield case, Release(statistics.median(served), statistics.median(command), sum(failed))


def main():
    engines = [("Docker", Docker, (options.programs or [f"{ROOT}/panal"])[-1])] if options.docker else []
    engines += [(program, Panal, program) for program in options.programs]
    results = collections.defaultdict(dict)
    for name, engine, launcher in engines:
        print(name, flush=True)
        with contextlib.ExitStack() as cleanup:
            for case, result in measure(engine(launcher, cleanup)):
                results[name][case] = result
                print(f"  {case:7} served {result.served:6.2f}  command {result.command:6.2f}  failed {result.failed}", flush=True)
    *others, last = results
    for other in others:
        print(f"{last} / {other}")
        for case, result in results[last].items():
            served = f"{result.served / results[other][case].served:6.2f}" if results[other][case].served else "     -"
            print(f"  {case:7} served {served}  command {result.command / results[other][case].command:6.2f}")
    return int(any(result.failed for program in options.programs for result in results[program].values()))


if __name__ == "__main__":
    sys.exit(main())
