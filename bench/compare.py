#!/usr/bin/env python3
"""What differs between Docker and Panal, as one docker client sees it.

Runs each line of bench/compare/*.txt against both engines at the same time, and compares exit code, output and errors after what is
another at each run (ids, times, sizes, given addresses) is replaced. Prints each difference; explained.txt beside the commands says why
those are that are meant to be.

    bench/compare.py --docker unix:///a/docker.sock --panal unix:///b/docker.sock [--only run,build] [--client docker] [--keep]
    bench/compare.py --docker unix:///a/docker.sock --record     writes Docker's answers to bench/compare/recorded
    bench/compare.py --panal unix:///b/docker.sock --replay      compares Panal's with those, as RecordedResponsesTest does

Recording and replaying need the client of setup/docker-buildx.sh, and an engine whose network has only a loopback interface; run them in
that network. They leave out the lines that end with "# host", whose answers depend on the host, or with "# timing".

Both engines must hold no containers: everything on them is removed after each file of commands. The client's plugins (buildx, compose) are
those of DOCKER_CONFIG. Needs busybox (static), docker-registry and a host that both engines share. Takes eight minutes.
"""
import argparse, concurrent.futures, difflib, glob, io, json, os, re, shutil, signal, subprocess, sys, tarfile, tempfile

HERE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "compare")
RECORDED = os.path.join(HERE, "recorded")
TIMEOUT_SECONDS = 180
UNSTEADY = re.compile(r" # (host|timing)$")
# What the lines of commands may use beside the host's programs.
FUNCTIONS = """
# until_says TEXT COMMAND...: asks until the answer has the text, 600 times at most.
until_says() { wanted=$1; shift; for _ in $(seq 600); do case "$("$@" 2>&1)" in *"$wanted"*) return;; esac; sleep 0.2; done; echo "never said: $wanted"; }
# typed KEYS COMMAND...: runs a command on a terminal, with keys pressed one second after another.
typed() { keys=$1; shift; (for key in $keys; do sleep 1; printf "$key"; done; sleep 1) | script -qec "$*" /dev/null; }
"""
# Another at each run, in this order.
VARYING = [(re.compile(pattern), word) for pattern, word in [
    (r"\x1b\[[0-9;?]*[A-Za-z]", ""),
    (r'(?<="SandboxKey": ")[^"]+', "PATH"),
    # Versions of runc differ in these words.
    (r"error during container init: |is a directory: (?=permission denied)", ""),
    (r"SWMTKN-1-\w+-\w+", "TOKEN"),
    (r"SWMKEY-1-[\w+/]+", "KEY"),
    (r"\b[0-9a-f]{64}\b", "ID"),
    (r"(?<=\w\.\d\.)[a-z0-9]{12,25}\b", "ID"),
    (r"\bM[A-Za-z0-9+/]{24,}=*", "KEY"),
    (r"-----BEGIN.*END CERTIFICATE-----(\\n)?", "CERTIFICATE"),
    (r"\b[a-z0-9]{25}\b", "ID"),
    (r"\b(?=[a-z]*\d)[a-z0-9]{12}\b|\b[a-f]{12}\b|^[a-z]{12}(?=  |$)", "ID"),
    (r"\b\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?( ?(Z|[+-]\d\d:?\d\d))?( UTC)?", "TIME"),
    (r"\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun),? \w+ +\w+ [\d: ]+\w*( UTC| GMT)?( \d{4})?", "TIME"),
    (r"(\d+|About an?|Less than a) (second|minute|hour)s?( ago)?", "SOME TIME"),
    (r"\b\d+(\.\d+)?(ms|µs|s)\b", "SOME TIME"),
    (r"\b([0-9a-f]{2}:){5}[0-9a-f]{2}\b", "MAC"),
    (r"\b172\.(1[6-9]|2\d|3[01])\.\d+\.\d+\b", "ADDRESS"),
    (r"\b192\.168\.\d+\.\d+\b", "ADDRESS"),
    (r"\b10\.0\.\d+\.\d+\b", "ADDRESS"),
    (r"\b\d+(\.\d+|e\+03)? ?([kKMGT]i?)?B\b", "SIZE"),
    (r"\b\d+\.\d\d%", "SHARE"),
    (r"\b(3[2-9]|[45]\d|6[0-5])\d{3}\b", "PORT"),
    (r"[ \t]{2,}", "  "),
]]
VARYING_NUMBERS = {"Pid", "Size", "SizeRw", "SizeRootFs", "VirtualSize", "Created", "Index", "time", "timeNano", "SharedSize"}
SETS = {"MaskedPaths", "ReadonlyPaths"}
# These follow from the host's kernel and its version of cgroups.
OF_THE_HOST = {"AppArmorProfile", "CgroupnsMode", "MaskedPaths", "OomKillDisable"}


def client(engine, words, **more):
    return subprocess.run([options.client, *words], env=engine.environment, capture_output=True, **more)


class Engine:
    def __init__(self, name, address, work):
        self.name, self.address = name, address
        self.work = os.path.join(work, name)
        config = os.path.join(work, f"{name}-config")
        os.makedirs(config)
        plugins = os.path.join(os.environ.get("DOCKER_CONFIG", os.path.expanduser("~/.docker")), "cli-plugins")
        if os.path.isdir(plugins):
            os.symlink(os.path.realpath(plugins), os.path.join(config, "cli-plugins"))
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("DOCKER_", "BUILDKIT_", "COMPOSE_"))} | {
            "DOCKER_HOST": address, "DOCKER_CONFIG": config, "COLUMNS": "200", "LC_ALL": "C.UTF-8", "TZ": "UTC", "HOME": config, "BUILDKIT_PROGRESS": "plain",
            "PATH": os.path.dirname(shutil.which(options.client) or sys.exit(f"no client {options.client}")) + ":" + os.environ["PATH"]}

    def said(self, *words):
        return client(self, words).stdout.decode().split()

    def check(self):
        if self.said("ps", "-aq") or self.said("service", "ls", "-q"):
            sys.exit(f"{self.address} holds containers, which would be removed: give an engine of its own")
        self.root = self.said("info", "--format", "{{.DockerRootDir}}")[0]
        self.architecture = self.said("version", "--format", "{{.Server.Arch}}")[0]

    def prepare(self, root):
        """The image that all commands use: busybox, and a little to inspect."""
        if self.said("images", "-q", "base:1"):
            return
        changes = ["CMD sh", "ENV PATH=/bin COLOUR=green", "STOPSIGNAL SIGKILL", "LABEL maker=us"]
        made = client(self, ["import", *(word for change in changes for word in ("--change", change)), "-", "base:1"], input=root)
        if made.returncode:
            sys.exit(f"{self.address}: {made.stderr.decode()}")

    def clean(self):
        client(self, ["swarm", "leave", "--force"])
        while names := self.said("ps", "-aq"):
            client(self, ["rm", "-f", "-v", *names])
        if names := self.said("volume", "ls", "-q"):
            client(self, ["volume", "rm", "-f", *names])
        if names := [name for name in self.said("images", "--format", "{{.Repository}}:{{.Tag}}") if name != "base:1" and "<none>" not in name]:
            client(self, ["rmi", "-f", *names])
        for what in [["network", "prune", "-f"], ["builder", "prune", "-af"], ["image", "prune", "-f"]]:
            client(self, what)

    def run(self, line):
        """What a line of the shell says, as comparable lines."""
        running = subprocess.Popen(["sh", "-c", FUNCTIONS + line], cwd=self.work, env=self.environment, stdin=subprocess.DEVNULL,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
        try:
            out, err = running.communicate(timeout=TIMEOUT_SECONDS)
            code = running.returncode
        except subprocess.TimeoutExpired:
            os.killpg(running.pid, signal.SIGKILL)
            (out, err), code = running.communicate(), f"none within {TIMEOUT_SECONDS} s"
        lines = [f"exit code {code}"] if code else []
        return lines + comparable(self, out) + ["stderr: " + line for line in comparable(self, err)]


def comparable(engine, output):
    text = output.decode(errors="replace").replace("\r\n", "\n")
    for varying, word in [(engine.work, "WORK"), (engine.root, "ROOT"), (engine.address, "SOCKET"), (engine.address[7:], "SOCKET"),
                          (engine.architecture, "ARCH")]:
        text = text.replace(varying, word)
    lines = ordered(text).splitlines()
    for pattern, word in VARYING:
        lines = [pattern.sub(word, line) for line in lines]
    return [line.rstrip() for line in lines]


def ordered(text):
    """JSON with its names in order and a line for each value; anything else as it is."""
    lines = []
    while text:
        try:
            value, end = json.JSONDecoder().raw_decode(text) if text[0] in "[{" else (None, 0)
            if end and text[end:end + 1] in ("", "\n"):
                lines.append(json.dumps(steady(value), indent=1, sort_keys=True, ensure_ascii=False))
                text = text[end + 1:]
                continue
        except ValueError:
            pass
        line, _, text = text.partition("\n")
        lines.append(line)
    return "\n".join(lines)


def steady(value):
    if isinstance(value, dict):
        if options.record or options.replay:
            value = {name: child for name, child in value.items() if name not in OF_THE_HOST}
        return {name: "SOME NUMBER" if name in VARYING_NUMBERS and type(child) is int else sorted(child or []) if name in SETS else steady(child) for name, child in value.items()}
    return [steady(child) for child in value] if isinstance(value, list) else value


def commands(path):
    """(number, line) of each command; a backslash at a line's end continues it."""
    number, held = 0, ""
    for at, line in enumerate(open(path), 1):
        line = line.rstrip("\n")
        if not held and (not line.strip() or line.startswith("#")):
            continue
        number = number if held else at
        if line.endswith("\\"):
            held += line[:-1]
            continue
        if not ((options.record or options.replay) and UNSTEADY.search(line)):
            yield number, held + UNSTEADY.sub("", line)
        held = ""


def recording(path):
    return os.path.join(RECORDED, os.path.basename(path))


def record(path, docker):
    """Writes each command after "$ ", and below it the lines of its answer after "|"."""
    with open(recording(path), "w", encoding="utf-8") as file:
        for _, line in commands(path):
            print("$ " + line, *("|" + output_line for output_line in docker.run(line)), sep="\n", file=file, flush=True)


def recorded(path):
    """Docker's answer to each command of a file, in their order."""
    requests, responses = [], []
    for line in open(recording(path), encoding="utf-8").read().splitlines():
        if line.startswith("$ "):
            requests.append(line[2:])
            responses.append([])
        else:
            responses[-1].append(line[1:])
    if requests != [line for _, line in commands(path)]:
        sys.exit(f"{path} has other commands than {recording(path)}: record it again with --record")
    return iter(responses)


class Explained:
    """A reason with the differences that it covers."""

    def __init__(self, reason):
        self.reason, self.seen = reason, 0
        # Pairs of patterns: a command, and lines of its difference.
        self.cases = []

    def covers(self, command, line):
        return any(case_name.search(command) and any(output_line.fullmatch(line) for output_line in lines) for case_name, lines in self.cases)


def explanations():
    found = []
    for line in open(os.path.join(HERE, "explained.txt")):
        line = line.rstrip("\n")
        if not line.strip() or line.startswith("#"):
            continue
        if not line.startswith(" "):
            found.append(Explained(line))
        elif line.startswith("    $ "):
            found[-1].cases.append((re.compile(line[6:]), []))
        else:
            if not found[-1].cases:
                found[-1].cases.append((re.compile(""), []))
            found[-1].cases[-1][1].append(re.compile(line[4:]))
    return found


def differences(docker, panal):
    return [line for line in difflib.unified_diff(docker, panal, n=0, lineterm="") if not line.startswith(("---", "+++", "@@"))]


def compare(path, engines, explained, totals):
    name = os.path.basename(path)
    responses = recorded(path) if options.replay else None
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for number, line in commands(path):
            docker, panal = (next(responses), engines[0].run(line)) if responses else pool.map(lambda engine: engine.run(line), engines)
            totals["commands"] += line.count("docker ") > 0
            found = differences(docker, panal)
            if options.verbose:
                print(f"{name}:{number}  {line}", *("      " + output_line for output_line in docker), sep="\n", flush=True)
            unexplained = []
            for difference in found:
                reason = next((reason for reason in explained if reason.covers(line, difference)), None)
                if reason:
                    reason.seen += 1
                else:
                    unexplained.append(difference)
            totals["explained"] += bool(found) and not unexplained
            if unexplained:
                totals["unexplained"] += 1
                print(f"{name}:{number}  {line}", *("    " + difference for difference in unexplained), "", sep="\n", flush=True)


def root_archive():
    """A tar of a small system: busybox under each of its names, and two users."""
    busybox = shutil.which("busybox") or sys.exit("busybox is missing: apt-get install busybox-static")
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as tar:
        for folder in ["bin", "dev", "etc", "home", "proc", "root", "sys", "tmp", "var"]:
            entry = tarfile.TarInfo(folder)
            entry.type, entry.mode = tarfile.DIRTYPE, 0o1777 if folder == "tmp" else 0o755
            tar.addfile(entry)
        program = tar.gettarinfo(busybox, "bin/busybox")
        program.uid = program.gid = program.mtime = 0
        tar.addfile(program, open(busybox, "rb"))
        for name in subprocess.run([busybox, "--list"], capture_output=True, text=True).stdout.split():
            if name != "busybox":
                entry = tarfile.TarInfo(f"bin/{name}")
                entry.type, entry.linkname = tarfile.SYMTYPE, "busybox"
                tar.addfile(entry)
        for name, text in [("passwd", "root:x:0:0:root:/root:/bin/sh\nworker:x:1000:1001::/home:/bin/sh\n"), ("group", "root:x:0:\nstaff:x:50:worker\nworker:x:1001:\n")]:
            entry = tarfile.TarInfo(f"etc/{name}")
            entry.size = len(text)
            tar.addfile(entry, io.BytesIO(text.encode()))
    return content.getvalue()


def main():
    explained = explanations()
    paths = sorted(path for path in glob.glob(os.path.join(HERE, "*.txt")) if not path.endswith("explained.txt"))
    if options.replay or options.record:
        # Debian's compose is too old for these commands.
        paths.remove(os.path.join(HERE, "compose.txt"))
    if options.only:
        desired = options.only.split(",")
        paths = [path for path in paths if os.path.basename(path)[:-4] in desired]
        if len(paths) < len(desired):
            sys.exit(f"not all of these are files of commands: {options.only}")
    totals = {"commands": 0, "explained": 0, "unexplained": 0}
    with tempfile.TemporaryDirectory(prefix="compare-") as work:
        engines = [Engine(name, address, work) for name, address in [("docker", options.docker), ("panal", options.panal)] if address]
        for engine in engines:
            engine.check()
        root = root_archive()
        for path in paths:
            for engine in engines:
                engine.prepare(root)
                shutil.copytree(os.path.join(HERE, "files"), engine.work)
            if options.record:
                record(path, *engines)
            else:
                compare(path, engines, explained, totals)
            for engine in engines:
                if not options.keep:
                    engine.clean()
                shutil.rmtree(engine.work)
    if options.record:
        return False
    for reason in explained:
        if reason.seen:
            print(f"explained, {reason.seen} lines: {reason.reason}")
    same = totals["commands"] - totals["explained"] - totals["unexplained"]
    print(f"{totals['commands']} commands: {same} the same, {totals['explained']} with explained differences, {totals['unexplained']} with others")
    return bool(totals["unexplained"])


arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
docker_side = arguments.add_mutually_exclusive_group(required=True)
docker_side.add_argument("--docker", help="address of Docker's engine")
docker_side.add_argument("--replay", action="store_true", help="take Docker's recorded answers")
panal_side = arguments.add_mutually_exclusive_group(required=True)
panal_side.add_argument("--panal", help="address of Panal's engine")
panal_side.add_argument("--record", action="store_true", help="write Docker's answers")
arguments.add_argument("--only", help="names of files of commands")
arguments.add_argument("--client", default="docker", help="the docker program")
arguments.add_argument("--keep", action="store_true", help="leave what the commands made")
arguments.add_argument("--verbose", action="store_true", help="print what Docker answers, too")
if __name__ == "__main__":
    options = arguments.parse_args()
    if options.record and options.replay:
        arguments.error("--record needs --docker")
    os.umask(0o022)
    sys.exit(main())
