#!/usr/bin/env python3
"""setup/suites.py [--plan] WORD...   runs compiled tests with JUnit's console launcher. ./test calls it, and explains the words.

With --plan it only checks the words, says what will run, and prints what that needs: nothing, root, or also the built program.
docs/decisions/test-suites.md says why Maven does not run the tests.
"""
import collections
import ctypes
import dataclasses
import difflib
import fnmatch
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import time
from xml.etree import ElementTree

TREE = pathlib.Path(__file__).resolve().parent.parent
USUAL = ["core", "modules", "lab"]
# Nothing in these depends on time or on the host: they need no root, and get no second try.
PURE = ["core", "seeds"]
# Several processes for each core, because tests wait for kernels and elections. One with machines counts twice.
SLOTS = 3 * min(max(len(os.sched_getaffinity(0)), 2), 4)
TIMEOUT_SECONDS = 30 * 60
SET_PARENT_DEATH_SIGNAL = 1
JAVA_OPTIONS = """
    -ea -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    -Djunit.jupiter.extensions.autodetection.enabled=true -Djunit.jupiter.testclass.order.default=org.junit.jupiter.api.ClassOrderer$ClassName
    -Djunit.platform.discovery.issue.severity.critical=WARNING
    """.split()

Suite = collections.namedtuple("Suite", "minutes subject")
# outcome: passed, failed, skipped or flaky. type: the full name of the class; empty if a whole process failed.
Result = collections.namedtuple("Result", "outcome type name reason log")


@dataclasses.dataclass
class Job:
    """One Java process. Without a module, it checks the format of the sources."""
    suite: str
    seconds: int
    module: str
    classes: list
    method: str = ""
    is_retry: bool = False

    @property
    def name(self):
        subject = simple(self.classes[0]) if self.suite not in USUAL or len(self.classes) == 1 else ""
        return "-".join(filter(None, [self.suite, self.module or "format", subject, self.method, "again" * self.is_retry]))

    @property
    def slots(self):
        return 2 if any(name.endswith("IT") for name in self.classes) else 1


def simple(name):
    return name.rpartition(".")[2]


def fits(name, pattern):
    """The pattern may leave out the first parts of the class's package."""
    return fnmatch.fnmatchcase("." + name, "*." + pattern)


def duration(seconds):
    return "%d:%02d" % divmod(round(seconds), 60)


def read_suites():
    """The suites by name, and jobs that have each test class of the tree exactly once."""
    suites, lines = {}, []
    for line in (TREE / "setup/suites.txt").read_text().splitlines():
        if line[:1].isalpha():
            suite, minutes, subject = line.split(maxsplit=2)
            suites[suite] = Suite(int(minutes), subject)
        elif line.strip()[:1].isdigit():
            seconds, module, *patterns = line.split()
            lines.append((Job(suite, int(seconds), module, []), patterns))
    sources = [path.relative_to(TREE).with_suffix("").parts for path in sorted(TREE.glob("*/src/test/java/**/*.java"))]
    left = {".".join(parts[4:]): parts[0] for parts in sources if re.search(r"^Test|(Tests?|IT)$", parts[-1])}
    for job, patterns in sorted(lines, key=lambda line: line[1] == ["*"]):
        for pattern in patterns:
            found = [name for name, module in left.items() if module == job.module and fits(name, pattern)]
            if not found and pattern != "*":
                sys.exit(f"setup/suites.txt names {pattern}, but {job.module} has no such test, or an earlier line has it")
            job.classes += found
            left = {name: module for name, module in left.items() if name not in found}
    if left:
        sys.exit(f"no suite has {', '.join(left)}: add a line to setup/suites.txt")
    jobs = [job for job, _ in lines if job.classes]
    return suites, jobs + [Job("core", 60, "", [])] * (TREE / "pom.xml").exists()


def choose(words, suites, jobs):
    """The names of the suites that run whole, and all jobs."""
    groups = {"all": list(suites), "rest": [name for name in suites if name not in USUAL], **{name: [name] for name in suites}}
    whole = [name for name in suites if any(name in groups.get(word, []) for word in words)]
    tests = [word.removesuffix("()").partition("#")[::2] for word in words if word not in groups]
    for pattern, method in tests:
        sources = [TREE / job.module / "src/test/java" / (name.replace(".", "/") + ".java") for job in jobs for name in job.classes if fits(name, pattern)]
        if not sources:
            near = difflib.get_close_matches(pattern, [*groups, *(simple(name) for job in jobs for name in job.classes)], 1)
            sys.exit(f"there is no suite or test class {pattern!r}. {''.join(f'Did you mean {name}? ' for name in near)}See ./test --help")
        if method and not any(f" {method}(" in source.read_text() for source in sources):
            sys.exit(f"{pattern} has no method {method}")
    chosen = [job for job in jobs if job.suite in whole]
    for job in jobs:
        for method in sorted({method for _, method in tests}):
            classes = [name for name in job.classes if any(fits(name, pattern) for pattern, named in tests if named == method)]
            if classes and job.suite not in whole:
                chosen.append(dataclasses.replace(job, classes=classes, method=method))
    return whole, chosen


def end_with_parent():
    ctypes.CDLL(None).prctl(SET_PARENT_DEATH_SIGNAL, signal.SIGKILL, 0, 0, 0)


class Process:
    """A job that has started."""

    def __init__(self, job, logs, properties):
        self.job, self.log, self.reports, self.began = job, logs / f"{job.name}.log", logs / job.name, time.monotonic()
        with open(self.log, "w") as log:
            self.child = subprocess.Popen(self.command(properties), cwd=TREE / job.module, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                          preexec_fn=end_with_parent)

    def command(self, properties):
        job = self.job
        if not job.module:
            return ["mvn", "-B", "-ntp", "spotless:check"]
        target = TREE / job.module / "target"
        path = f"{target}/test-classes:{target}/classes:" + (TREE / "tidy/target/class-path").read_text().strip()
        return [os.environ["JAVA_HOME"] + "/bin/java", *JAVA_OPTIONS, *properties, "-cp", path,
                "org.junit.platform.console.ConsoleLauncher", "execute", "--disable-banner", "--disable-ansi-colors", "--details=testfeed",
                f"--reports-dir={self.reports}", *(f"--select-class={name}" for name in job.classes),
                *([f"--include-methodname=.*#{re.escape(job.method)}"] if job.method else [])]

    def has_ended(self):
        """Ends a process that hangs, after Java has written its threads to the log."""
        self.seconds = time.monotonic() - self.began
        if self.seconds > TIMEOUT_SECONDS:
            self.child.send_signal(signal.SIGQUIT if self.seconds < TIMEOUT_SECONDS + 1 else signal.SIGKILL)
        return self.child.poll() is not None

    def results(self):
        """A process also fails if it ends badly without a failed test, or reports nothing of one of its classes."""
        status = self.child.returncode
        if not self.job.module:
            return [Result("failed" if status else "passed", "", "the sources' format", "mvn spotless:apply mends it", self.log)]
        try:
            results = [self.result(case) for case in ElementTree.parse(self.reports / "TEST-junit-jupiter.xml").iter("testcase")]
        except (OSError, ElementTree.ParseError):
            results = []
        # JUnit's report has no order, but the first failure often causes the others.
        feed = self.log.read_text(errors="replace")
        results.sort(key=lambda result: (feed.find(re.sub(r"#(\w+).*", r" > \1(", result.name)), [*map(int, re.findall(r"\[(\d+)]", result.name))]))
        silent = [simple(name) for name in self.job.classes if name not in {result.type for result in results}]
        if silent or status and not having("failed", results):
            reason = "it ran out of time" if self.seconds > TIMEOUT_SECONDS else f"Java ended with status {status}"
            results.append(Result("failed", "", self.job.name, reason + f", and reported no test of {', '.join(silent)}" * bool(silent), self.log))
        return [result for result in results if result.type in ("", *self.job.classes) or result.outcome == "failed"]

    def result(self, case):
        name = case.get("classname").partition("$")[0]
        shown = simple(name) + "#" + re.sub(r"\(.*?\)", "", case.get("name"), count=1)
        if "[" in shown and (label := re.search(r"^display-name: (?:.* > )?(.*)", case.findtext("system-out", ""), re.M)):
            shown += " " + label[1][:100]
        for tag, outcome in ("failure", "failed"), ("error", "failed"), ("skipped", "skipped"):
            if (found := case.find(tag)) is not None:
                return Result(outcome, name, shown, (found.text or "").strip(), self.log)
        return Result("passed", name, shown, "", self.log)


def having(outcome, results):
    return [result for result in results if result.outcome == outcome]


def run(jobs, logs, properties):
    """Yields each process with its results when it has ended.

    Daemons in machines would starve tests with deadlines, so they start after these. Pure tests then fill their waits.
    """
    waiting, running = sorted(jobs, key=lambda job: (job.suite in PURE, job.slots, -job.seconds)), []
    began = said = time.monotonic()
    try:
        while waiting or running:
            while waiting and sum(each.job.slots for each in running) + waiting[0].slots <= SLOTS:
                running.append(Process(waiting.pop(0), logs, properties))
            time.sleep(0.2)
            for process in [each for each in running if each.has_ended()]:
                running.remove(process)
                results, said = process.results(), time.monotonic()
                failed, done = having("failed", results), len(jobs) - len(waiting) - len(running)
                print(f"{duration(said - began):>6} {done:3} of {len(jobs)}  {'FAILED' if failed else 'ok':<7}{process.job.name:<42}{duration(process.seconds):>6}")
                show_failures(failed, process.log)
                yield process, results
            if time.monotonic() - said > 60:
                said = time.monotonic()
                print(f"{duration(said - began):>6}  running: {', '.join(each.job.name for each in running)}")
    finally:
        for process in running:
            process.child.kill()


def show_failures(failed, log):
    """CI keeps no files, so it also prints the logs that MachineLogs has taken from the daemons."""
    text = log.read_text(errors="replace") if failed else ""
    for result in failed[:3]:
        lines = [line for line in result.reason.splitlines() if "io.panal" in line or not line.startswith("\tat ")]
        lines += [] if result.type else text.splitlines()[-25:]
        lines = lines if len(lines) <= 50 else [*lines[:15], "...", *lines[-35:]]
        print(f"\n    {result.name}", *(line[:300] for line in lines), "", sep="\n      ")
    if is_ci() and "\nThe log of " in text:
        print(*text[text.index("\nThe log of "):].splitlines()[:250], sep="\n      ")


def is_ci():
    return os.environ.get("CI", "").lower() not in ("", "0", "false")


def try_again(job, results, logs, properties):
    """Repeats the classes that failed, whole, because a test may build on those before it."""
    failed = {result.type for result in having("failed", results)}
    classes = sorted(failed) if failed <= set(job.classes) else job.classes
    print(f"CI tries {', '.join(map(simple, classes))} a second time:")
    [(_, second)] = run([dataclasses.replace(job, classes=classes, is_retry=True)], logs, properties)
    again = {result.name: result.outcome for outcome in ("passed", "skipped", "failed") for result in having(outcome, second)}
    # A failure of the set-up or of the process has no namesake among the second results.
    otherwise = "failed" if having("failed", second) else "passed"
    first = [result._replace(outcome="flaky") if again.get(result.name, otherwise) == "passed" else result
             for result in having("failed", results) if again.get(result.name) != "failed"]
    return [result for result in results if result.type not in classes and result.outcome != "failed"] + first + second


def summary(results, suites, whole):
    """The closing lines. results: by suite."""
    yield f"\n{'suite':<10}{'passed':>7}{'failed':>8}{'skipped':>9}  subject"
    for name in filter(results.get, suites):
        passed, failed, skipped = counts(results[name])
        yield f"{name:<10}{passed:7}{failed:8}{skipped:9}  {suites[name].subject if name in whole else 'only the named tests'}"
    every = sum(results.values(), [])
    if left_out := [name for name in suites if name not in results]:
        yield f"Left out: {', '.join(left_out)}. ./test NAME runs one, ./test all runs all."
    reasons = [(simple(each.type), re.sub(r"^.*Assumption failed: ", "", each.reason.partition("\n")[0])) for each in having("skipped", every)]
    for (name, reason), count in sorted(collections.Counter(reasons).items()):
        yield f"Skipped: {count} in {name}, because {reason}"
    for outcome, label in ("failed", "FAILED"), ("flaky", "FLAKE, passed only at its second try"):
        for result in having(outcome, every):
            yield f"{label}: {result.name} ({result.log.relative_to(TREE)})"
    yield "%d passed, %d failed, %d skipped" % counts(every)


def counts(results):
    found = collections.Counter(result.outcome for result in results)
    return found["passed"], found["failed"], found["skipped"]


def new_logs():
    """A directory for this run, so that two runs can share the tree. Those of a day ago are removed."""
    logs = TREE / "target/tests" / f"{time.strftime('%H%M%S')}-{os.getpid()}"
    logs.mkdir(parents=True)
    for old in logs.parent.iterdir():
        if time.time() - old.stat().st_mtime > 24 * 3600:
            shutil.rmtree(old, ignore_errors=True)
    return logs


def main(arguments):
    properties = [word for word in arguments if word.startswith("-D")]
    words = [word for word in arguments if word not in properties and word != "--plan"] or USUAL
    if any(re.match(r"-D(test|it\.test|skip\w+|groups)(=|$)", word) for word in properties):
        sys.exit("./test takes no options of Maven: name a suite or a class, as in ./test RoutingMeshTest")
    suites, jobs = read_suites()
    whole, jobs = choose(words, suites, jobs)
    if "--plan" in arguments:
        # Suites that run together fill each other's waits.
        minutes = [suites[name].minutes for name in whole]
        took = f": about {round(0.25 * max(minutes) + 0.75 * sum(minutes))} minutes on 2 cores" if whole else ""
        first = "" if (TREE / "target/compiled").exists() else ", and 5 minutes for the first build and its downloads"
        print(f"Testing {', '.join(whole + [word for word in words if word not in ('all', 'rest', *suites)])}{took}{first}.", file=sys.stderr)
        print("nothing" if all(job.suite in PURE for job in jobs) else "program" if any(job.module == "program" for job in jobs) else "root")
        return 0
    logs, by_suite = new_logs(), collections.defaultdict(list)
    print(f"The logs are in {logs.relative_to(TREE)}.")
    for process, results in list(run(jobs, logs, properties)):
        if having("failed", results) and is_ci() and process.job.suite not in PURE:
            results = try_again(process.job, results, logs, properties)
        by_suite[process.job.suite] += results
    print(*summary(by_suite, suites, whole), sep="\n")
    return 1 if having("failed", sum(by_suite.values(), [])) else 0


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
