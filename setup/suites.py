#!/usr/bin/env python3
"""setup/suites.py [--plan|--suites] WORD...   runs compiled tests with JUnit's console launcher. ./test calls it, and explains the words.

With --plan it only checks the words, says what will run, and prints what that needs: nothing, root, or also the built program;
then Debian's packages. --suites lists the suites.
.github/CONTRIBUTING.md#suites says why Maven does not run the tests.
"""
import argparse
import collections
import ctypes
import dataclasses
import difflib
import fnmatch
import functools
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import time
from xml.etree import ElementTree

import changes
import pace

TREE = pathlib.Path(__file__).resolve().parent.parent
# The need that Debian cannot meet.
NODE = "node"
USUAL = ["core", "modules", "lab"]
# These suites depend on neither time nor the host, so they need no root and are never retried.
PURE = ["core", "seeds"]
# Each job of this suite is a virtual machine. Under a budget its first job always runs, and the others only if they are named.
KERNELS = "kernels"
BUDGET_MINUTES = 50
# A suite starts only if its estimate times this factor fits the remaining budget.
MARGIN = 1.15
# The share of the remaining budget that is reserved for the rotation of suites, if changes have touched several suites.
TURN_SHARE = 0.25
# At a pace of 1: compiling the program, making its class caches, compiling the tests, and installing one package.
PROGRAM_SECONDS, CACHES_SECONDS, TESTS_SECONDS, PACKAGE_SECONDS = 40, 27, 25, 2
# The module name that marks a job of setup/check, and the exit status of a check that cannot run on this host.
CHECK, CHECK_SKIPPED = "check", 77
# A job counts as hung after this time, which a pace above 1 multiplies.
TIMEOUT_SECONDS = 30 * 60
# The timeout of a job with more seconds than these grows with its seconds.
LONG_JOB_SECONDS = 1000
SET_PARENT_DEATH_SIGNAL = 1
JAVA_OPTIONS = """
    -ea -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MetaspaceSize=256m -XX:+UseTransparentHugePages
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow --add-opens=java.base/jdk.internal.vm=ALL-UNNAMED
    -Djunit.jupiter.extensions.autodetection.enabled=true -Djunit.jupiter.testclass.order.default=org.junit.jupiter.api.ClassOrderer$ClassName
    -Djunit.platform.discovery.issue.severity.critical=WARNING
    """.split()

Suite = collections.namedtuple("Suite", "subject needs covers")
# outcome: passed, failed, skipped or flaky. type: the full name of the class; empty if a whole process failed.
Result = collections.namedtuple("Result", "outcome type name reason log")


@dataclasses.dataclass
class Job:
    """One process: Java with test classes of a module, or a check of setup/check."""
    suite: str
    seconds: int
    module: str
    classes: list
    method: str = ""
    is_retry: bool = False
    is_exclusive: bool = False

    @property
    def name(self):
        subject = simple(self.classes[0]) if self.suite not in USUAL or len(self.classes) == 1 else ""
        return "-".join(filter(None, [self.suite, self.module, subject, self.method, "again" * self.is_retry]))

    def source(self, name):
        return "setup/check" if self.module == CHECK else f"{folder_of(self.module).relative_to(TREE)}/src/test/java/{name.replace('.', '/')}.java"

    @property
    def is_filler(self):
        """Returns whether the job has pure tests, which start last and use the CPU time that other jobs leave."""
        return self.suite in PURE and self.module != CHECK

    @property
    def slots(self):
        if self.is_exclusive:
            return pace.SLOTS
        if self.suite == KERNELS:
            return pace.SLOTS // pace.CORES
        return 2 if any(name.endswith("IT") for name in self.classes) else 1


@functools.cache
def module_folders():
    """Returns the folders of the modules with tests, which are in the top folder or in one of its groups."""
    return sorted(tests.parents[2] for depth in ("*", "*/*") for tests in TREE.glob(depth + "/src/test/java"))


def folder_of(module):
    return next(folder for folder in module_folders() if folder.name == module)


def simple(name):
    return name.rpartition(".")[2]


def fits(name, pattern):
    """Returns whether a class name matches a glob, which may omit the first parts of the package."""
    return fnmatch.fnmatchcase("." + name, "*." + pattern)


def duration(seconds):
    return "%d:%02d" % divmod(round(seconds), 60)


def minutes(seconds):
    return f"about {round(seconds / 60)} minutes" if seconds >= 90 else "about a minute"


def read_suites():
    """Parses setup/suites.txt into the suites by name, and jobs that contain each test class of the tree exactly once."""
    suites, lines = {}, []
    for line in (TREE / "setup/suites.txt").read_text().splitlines():
        if line[:1].isalpha():
            suite, subject = line.split(maxsplit=1)
            suites[suite] = Suite(subject, [], [])
        elif line.split()[:1] in (["needs"], ["covers"]):
            kind, *words = line.split()
            getattr(suites[suite], kind).extend(words)
        elif line.strip()[:1].isdigit():
            seconds, module, *patterns = line.split()
            lines.append((Job(suite, int(seconds.removesuffix("!")), module, [], is_exclusive=seconds.endswith("!")), patterns))
    sources = [path.relative_to(folder.parent).with_suffix("").parts for folder in module_folders() for path in sorted(folder.glob("src/test/java/**/*.java"))]
    left = {".".join(parts[4:]): parts[0] for parts in sources if re.search(r"^Test|(Tests?|IT)$", parts[-1])}
    left |= {patterns[0]: CHECK for job, patterns in lines if job.module == CHECK}
    for job, patterns in sorted(lines, key=lambda line: line[1] == ["*"]):
        for pattern in patterns:
            found = [name for name, module in left.items() if module == job.module and fits(name, pattern)]
            if not found and pattern != "*":
                sys.exit(f"setup/suites.txt names {pattern}, but {job.module} has no such test, or an earlier line has it")
            job.classes += found
            left = {name: module for name, module in left.items() if name not in found}
    if left:
        sys.exit(f"no suite has {', '.join(left)}: add a line to setup/suites.txt")
    return suites, [job for job, _ in lines if job.classes]


def choose(words, has_budget, suites, jobs):
    """Resolves the command's arguments to the names of the suites that run completely, and all selected jobs."""
    groups = {"all": list(suites), "changed": list(suites), "rest": [name for name in suites if name not in USUAL], **{name: [name] for name in suites}}
    whole = [name for name in suites if any(name in groups.get(word, []) for word in words)]
    tests = [word.removesuffix("()").partition("#")[::2] for word in words if word not in groups]
    if has_budget and KERNELS in whole and KERNELS not in words:
        whole.remove(KERNELS)
        tests.append((next(job for job in jobs if job.suite == KERNELS).classes[0], ""))
    for pattern, method in tests:
        sources = [TREE / job.source(name) for job in jobs for name in job.classes if fits(name, pattern)]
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
                chosen.append(dataclasses.replace(job, classes=classes, method=method, seconds=job.seconds * len(classes) // len(job.classes)))
    return whole, chosen


def touched_suites(suites, jobs):
    """Returns the suites whose subject, tests or test helpers have changed, most recently changed first."""
    sources = {name: [job.source(test_class) for job in jobs if job.suite == name for test_class in job.classes] for name in suites}
    texts = {name: "".join((TREE / source).read_text() for source in sources[name]) for name in suites}

    def touches(path, name):
        is_helper = "/src/test/" in path and re.search(rf"\b{re.escape(pathlib.Path(path).stem)}\b", texts[name]) \
            and any(source.startswith(path.partition("/src/")[0] + "/") for source in sources[name])
        is_covered = "/src/test/" not in path and any(fnmatch.fnmatchcase(changes.place(path) + "/", pattern + "/*") for pattern in suites[name].covers)
        return path in sources[name] or is_helper or is_covered

    names = changes.rotated([name for name in suites if name not in USUAL])
    return list(dict.fromkeys(name for paths in changes.newest_files() for name in names if any(touches(path, name) for path in paths)))


def is_certain(job, options, whole):
    """Returns whether a job runs regardless of the budget, as the default suites and explicitly named tests do."""
    return job.suite in USUAL or job.suite in options.words or job.suite not in whole


def rounds(options, suites, whole, jobs, seconds_left):
    """Yields the title and the jobs of each round: the mandatory jobs, the suites touched by changes, then the other suites.

    A round is chosen only after the previous round has ended, from the suites that fit the remaining budget.
    """
    def fit(some):
        return pace.nominal(some) * pace.current() * MARGIN <= seconds_left() - kept

    if first := [job for job in jobs if options.minutes is None or is_certain(job, options, whole)]:
        yield "First", first
    waiting = [job for job in jobs if job not in first]
    if not waiting:
        return
    in_turn = changes.rotated(list(dict.fromkeys(job.suite for job in waiting)))
    touched = touched_suites(suites, waiting)
    # Otherwise the suites that nearly every change touches would take all of a slow host's time.
    share = seconds_left() * TURN_SHARE * (len(touched) > 1 and not set(in_turn) <= set(touched))
    for title, names, kept in ("Touched by the newest changes", touched, share), ("In turn", in_turn, 0):
        while True:
            chosen = []
            for name in names:
                suite = [job for job in waiting if job.suite == name]
                if fit(chosen + suite):
                    chosen += suite
                elif not chosen:
                    # On a slow host a long suite never fits, so it runs in parts whenever it comes first.
                    for job in changes.shuffled(suite):
                        chosen += [job] * fit(chosen + [job])
            if not chosen:
                break
            waiting = [job for job in waiting if job not in chosen]
            yield title, chosen


def foreseen(options, suites, whole, jobs):
    """Returns the rounds that would run if each round took its estimated time."""
    found = []
    for planned_round in rounds(options, suites, whole, jobs, lambda: options.minutes * 60 - sum(pace.nominal(some) for _, some in found) * pace.current()):
        found.append(planned_round)
    return found


def words_for(some, whole, jobs):
    """Returns the arguments of ./test that run these jobs: the name of a complete suite, or else the classes."""
    parts = {job.suite for job in jobs if job not in some or job.suite not in whole}
    return " ".join(dict.fromkeys(name for job in some for name in (map(simple, job.classes) if job.suite in parts else [job.suite])))


def announce(title, some, whole, jobs):
    return f"{title}: {words_for(some, whole, jobs)} ({minutes(pace.nominal(some) * pace.current())})"


def lack_of_time(ran, suites, whole, jobs):
    """Yields the report's lines about the jobs that did not fit the budget."""
    late = [job for job in jobs if job not in ran]
    touched = touched_suites(suites, jobs) if late else []
    for remark, some in ("", [job for job in late if job.suite not in touched]), (", although touched", [job for job in late if job.suite in touched]):
        if some:
            yield f"Left out for lack of time{remark}: ./test {words_for(some, whole, jobs)}"


def end_with_parent():
    ctypes.CDLL(None).prctl(SET_PARENT_DEATH_SIGNAL, signal.SIGKILL, 0, 0, 0)


class Process:
    """A job that has started."""

    def __init__(self, job, logs, properties):
        self.timeout_seconds = TIMEOUT_SECONDS * max(pace.current(), 1) * max(job.seconds / LONG_JOB_SECONDS, 1)
        self.job, self.log, self.reports, self.began = job, logs / f"{job.name}.log", logs / job.name, time.monotonic()
        with open(self.log, "w") as log:
            self.child = subprocess.Popen(self.command(properties), cwd=TREE if job.module == CHECK else folder_of(job.module),
                                          stdin=subprocess.DEVNULL, stdout=log, stderr=log, preexec_fn=end_with_parent)

    def command(self, properties):
        job = self.job
        if job.module == CHECK:
            return ["setup/check", *job.classes]
        target = folder_of(job.module) / "target"
        path = f"{target}/test-classes:{target}/classes:" + (TREE / "tools/tidy/target/class-path").read_text().strip()
        return ["nice", "-n", "12" if job.is_filler else "0", os.environ["JAVA_HOME"] + "/bin/java", *JAVA_OPTIONS, *properties, "-cp", path,
                "org.junit.platform.console.ConsoleLauncher", "execute", "--disable-banner", "--disable-ansi-colors", "--details=testfeed",
                f"--reports-dir={self.reports}", *(f"--select-class={name}" for name in job.classes),
                *([f"--include-methodname=.*#{re.escape(job.method)}"] if job.method else [])]

    def has_ended(self):
        """Returns whether the process has exited. After the timeout, requests a thread dump for the log, then kills the process."""
        self.seconds = time.monotonic() - self.began
        if self.seconds > self.timeout_seconds:
            self.child.send_signal(signal.SIGQUIT if self.seconds < self.timeout_seconds + 1 else signal.SIGKILL)
        return self.child.poll() is not None

    def results(self):
        """Returns the job's results. Adds a failure for a nonzero exit without a failed test, or for a class without any result."""
        status = self.child.returncode
        if self.job.module == CHECK:
            [name], outcome = self.job.classes, {0: "passed", CHECK_SKIPPED: "skipped"}.get(status, "failed")
            return [Result(outcome, name, name, self.log.read_text(errors="replace"), self.log)]
        try:
            results = [self.result(case) for case in ElementTree.parse(self.reports / "TEST-junit-jupiter.xml").iter("testcase")]
        except (OSError, ElementTree.ParseError):
            results = []
        # JUnit's report has no order, but the first failure often causes the others.
        feed = self.log.read_text(errors="replace")
        results.sort(key=lambda result: (feed.find(re.sub(r"#(\w+).*", r" > \1(", result.name)), [*map(int, re.findall(r"\[(\d+)]", result.name))]))
        silent = [simple(name) for name in self.job.classes if name not in {result.type for result in results}]
        if silent or status and not having("failed", results):
            reason = "it ran out of time" if self.seconds > self.timeout_seconds else f"Java ended with status {status}"
            results.append(Result("failed", "", self.job.name, reason + f", and reported no test of {', '.join(silent)}" * bool(silent), self.log))
        return [result for result in results if result.type in ("", *self.job.classes) or result.outcome == "failed"]

    def result(self, case):
        name = case.get("classname").partition("$")[0]
        display_name = simple(name) + "#" + re.sub(r"\(.*?\)", "", case.get("name"), count=1)
        if "[" in display_name and (label := re.search(r"^display-name: (?:.* > )?(.*)", case.findtext("system-out", ""), re.M)):
            display_name += " " + label[1][:100]
        for tag, outcome in ("failure", "failed"), ("error", "failed"), ("skipped", "skipped"):
            if (found := case.find(tag)) is not None:
                return Result(outcome, name, display_name, (found.text or "").strip(), self.log)
        return Result("passed", name, display_name, "", self.log)


def having(outcome, results):
    return [result for result in results if result.outcome == outcome]


def has_room(job, running):
    """Returns whether a job may start beside the running processes.

    Busy CPUs get two slots each, since a third cluster gains no time there and starves the others' tasks. The load average
    shows a new cluster only after a minute.
    """
    is_load_unknown = job.slots > 1 and any(time.monotonic() - process.began < 60 for process in running)
    is_busy = is_load_unknown or os.getloadavg()[0] >= 2 * pace.CORES
    return not running or sum(process.job.slots for process in running) + job.slots <= (2 * pace.CORES if is_busy else pace.SLOTS)


def run(jobs, logs, properties, may_start=lambda job: True):
    """Runs jobs in parallel, and yields each process with its results on exit.

    Daemons in machines would starve tests with deadlines, so jobs with machines start later. Pure tests fill the idle time.
    """
    waiting, running = sorted(jobs, key=lambda job: (job.is_filler, job.slots, -job.seconds)), []
    began = last_report = time.monotonic()
    try:
        while waiting or running:
            while waiting and has_room(waiting[0], running):
                if may_start(job := waiting.pop(0)):
                    running.append(Process(job, logs, properties))
            time.sleep(0.2)
            for process in [process for process in running if process.has_ended()]:
                running.remove(process)
                results, last_report = process.results(), time.monotonic()
                failed, done = having("failed", results), len(jobs) - len(waiting) - len(running)
                print(f"{duration(last_report - began):>6} {done:3} of {len(jobs)}  {'FAILED' if failed else 'ok':<7}{process.job.name:<42}{duration(process.seconds):>6}")
                show_failures(failed, process.log)
                yield process, results
            if time.monotonic() - last_report > 60:
                last_report = time.monotonic()
                print(f"{duration(last_report - began):>6}  running: {', '.join(process.job.name for process in running)}")
    finally:
        for process in running:
            process.child.kill()


def show_failures(failed, log):
    """Prints the first failures. CI keeps no files, so there the daemons' logs from MachineLogs are printed too."""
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
    """Retries the failed classes, and returns the merged results. Whole classes run, because a test may depend on earlier tests."""
    failed = {result.type for result in having("failed", results)}
    classes = sorted(failed) if failed <= set(job.classes) else job.classes
    print(f"CI tries {', '.join(map(simple, classes))} a second time:")
    [(_, second)] = run([dataclasses.replace(job, classes=classes, is_retry=True)], logs, properties)
    again = {result.name: result.outcome for outcome in ("passed", "skipped", "failed") for result in having(outcome, second)}
    # A failure of the set-up or of the process has no result of the same name in the retry.
    otherwise = "failed" if having("failed", second) else "passed"
    first = [result._replace(outcome="flaky") if again.get(result.name, otherwise) == "passed" else result
             for result in having("failed", results) if again.get(result.name) != "failed"]
    return [result for result in results if result.type not in classes and result.outcome != "failed"] + first + second


def summary(results, suites, whole, late):
    """Yields the lines of the final summary. results: by suite; late: the lines about the jobs that did not fit the budget."""
    yield f"\n{'suite':<10}{'passed':>7}{'failed':>8}{'skipped':>9}  subject"
    for name in filter(results.get, suites):
        passed, failed, skipped = counts(results[name])
        yield f"{name:<10}{passed:7}{failed:8}{skipped:9}  {suites[name].subject if name in whole else 'only the named tests'}"
    every = sum(results.values(), [])
    if left_out := [name for name in suites if name not in results and name not in whole]:
        yield f"Left out: {', '.join(left_out)}. ./test NAME runs one, ./test all runs all."
    reasons = [(simple(result.type), re.sub(r"^.*Assumption failed: ", "", result.reason.partition("\n")[0])) for result in having("skipped", every)]
    for (name, reason), count in sorted(collections.Counter(reasons).items()):
        yield f"Skipped: {count} in {name}, because {reason}"
    for outcome, label in ("failed", "FAILED"), ("flaky", "FLAKE, passed only at its second try"):
        for result in having(outcome, every):
            yield f"{label}: {result.name} ({result.log.relative_to(TREE)})"
    yield from late
    yield "%d passed, %d failed, %d skipped" % counts(every)


def counts(results):
    found = collections.Counter(result.outcome for result in results)
    return found["passed"], found["failed"], found["skipped"]


def new_logs():
    """Creates a log directory for this run, so that two runs can share the tree. Removes directories older than a day."""
    logs = TREE / "target/tests" / f"{time.strftime('%H%M%S')}-{os.getpid()}"
    logs.mkdir(parents=True)
    for old in logs.parent.iterdir():
        if time.time() - old.stat().st_mtime > 24 * 3600:
            shutil.rmtree(old, ignore_errors=True)
    return logs


def is_installed(need):
    sign = need.partition(":")[0]
    return os.path.exists(sign) if sign.startswith("/") else shutil.which(sign, path=os.environ["PATH"] + ":/usr/sbin:/sbin")


def missing(suites, jobs, common=()):
    return [need for need in dict.fromkeys([*common, *(need for job in jobs for need in suites[job.suite].needs)]) if need != NODE and not is_installed(need)]


def use_node(suites, jobs):
    """Puts Node.js on the PATH, and fetches it if it is missing or too old."""
    if any(NODE in suites[job.suite].needs for job in jobs):
        found = subprocess.run(["sh", "-c", '. setup/host.sh && panal_use_node && printf %s "$PATH"'], cwd=TREE, stdout=subprocess.PIPE, text=True)
        if found.returncode:
            sys.exit(1)
        os.environ["PATH"] = found.stdout


def install(needs):
    if needs and os.geteuid() == 0 and subprocess.run(["sh", "-c", '. setup/host.sh && panal_needs "$@"', "sh", *needs], cwd=TREE).returncode:
        sys.exit(1)


def plan(options, suites, whole, jobs):
    starts_program = any(job.module == "program" or job.suite == KERNELS for job in jobs)
    level = "nothing" if all(job.suite in PURE for job in jobs) else "program" if starts_program else "root"
    # Under a budget, each later round installs its own packages.
    certain = [job for job in jobs if options.minutes is None or is_certain(job, options, whole)]
    needs = missing(suites, certain, os.environ.get("PANAL_NEEDS", "").split() * (level != "nothing"))
    steps = {"target/compiled-program": PROGRAM_SECONDS, "tools/tidy/target/class-path": TESTS_SECONDS, "program/target/panal": CACHES_SECONDS * (level == "program")}
    before = len(needs) * PACKAGE_SECONDS + sum(seconds for made, seconds in steps.items() if not (TREE / made).exists())
    if options.minutes is None:
        took = minutes((before + pace.nominal(jobs)) * pace.current()) + " on this host" + ", installing and building included" * (before > 30)
        print(f"Testing {', '.join(whole + [word for word in options.words if word not in ('all', 'rest', *suites)])}: {took}.", file=sys.stderr)
    else:
        print(f"Testing the suites that fit into {options.minutes:g} minutes on this host.", file=sys.stderr)
    print(level, *needs)


def show_choice(options, suites, whole, jobs):
    chosen = foreseen(options, suites, whole, jobs)
    print(*(announce(title, some, whole, jobs) for title, some in chosen),
          *lack_of_time([job for _, some in chosen for job in some], suites, whole, jobs), sep="\n")


def test(options, suites, whole, jobs):
    logs, ended, by_suite = new_logs(), [], collections.defaultdict(list)
    end = time.monotonic() - options.spent + 60 * (float("inf") if options.minutes is None else options.minutes)

    def is_repeated(job, results):
        return having("failed", results) and is_ci() and job.suite not in PURE

    def seconds_left():
        """Returns the seconds left in the budget, minus the estimated time of the retries."""
        return end - time.monotonic() - sum(pace.nominal([job]) for job, results in ended if is_repeated(job, results)) * pace.current()

    def may_start(job):
        return options.minutes is None or is_certain(job, options, whole) or pace.nominal([job]) * pace.current() <= seconds_left()

    print(f"The logs are in {logs.relative_to(TREE)}.")
    for title, some in rounds(options, suites, whole, jobs, seconds_left):
        if options.minutes is not None:
            print(announce(title, some, whole, jobs))
            install(missing(suites, some))
            use_node(suites, some)
        began, before = time.monotonic(), len(ended)
        for process, results in run(some, logs, options.properties, may_start):
            ended.append((process.job, results))
        if not options.properties and all(job.suite in whole and not having("failed", results) for job, results in ended[before:]):
            pace.learn([job for job, _ in ended[before:]], time.monotonic() - began)
    for job, results in ended:
        by_suite[job.suite] += try_again(job, results, logs, options.properties) if is_repeated(job, results) else results
    print(*summary(by_suite, suites, whole, lack_of_time([job for job, _ in ended], suites, whole, jobs)), sep="\n")
    return 1 if having("failed", sum(by_suite.values(), [])) else 0


def read_options(arguments):
    parser = argparse.ArgumentParser(prog="./test", usage="see ./test --help", add_help=False, allow_abbrev=False)
    parser.add_argument("words", nargs="*")
    parser.add_argument("--minutes", type=float)
    parser.add_argument("--spent", type=int, default=0, help="the seconds that installing and building have taken")
    for flag in "--plan", "--suites", "--dry-run":
        parser.add_argument(flag, action="store_true")
    options = parser.parse_intermixed_args([word for word in arguments if not word.startswith("-D")])
    options.properties = [word for word in arguments if word.startswith("-D")]
    if any(re.match(r"-D(test|it\.test|skip\w+|groups)(=|$)", word) for word in options.properties):
        sys.exit("./test takes no options of Maven: name a suite or a class, as in ./test RoutingMeshTest")
    if options.minutes is not None and not (options.minutes >= 0 and options.words):
        sys.exit("--minutes needs a number from 0 up, and suites to choose from, as in ./test changed --minutes 20")
    if options.minutes is None and "changed" in options.words:
        options.minutes = BUDGET_MINUTES
    options.words = options.words or USUAL
    return options


def main(arguments):
    options, (suites, jobs) = read_options(arguments), read_suites()
    if options.suites:
        for name, suite in suites.items():
            seconds = pace.nominal([job for job in jobs if job.suite == name]) * pace.current()
            print(f"  {name:<9} {max(round(seconds / 60), 1):2}  {suite.subject}")
        return 0
    return (show_choice if options.dry_run else plan if options.plan else test)(options, suites, *choose(options.words, options.minutes is not None, suites, jobs))


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
