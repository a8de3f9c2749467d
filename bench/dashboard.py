#!/usr/bin/env python3
"""The dashboard in Chromium, for three real managers and simulated nodes. The steps:

    load      from a link until each page of the menu, a stack's and a service's is painted, with an empty cache
    change    from a request that scales a service until its row shows that all its tasks run
    cost      CPU time of the managers without and with an open dashboard, at rest and during a crash loop
    slow      through a relay that delays each answer and event: what the page says, and when it shows a change
    faults    a frozen manager, a lost quorum and a frozen dashboard: until the page says so, and until it is live again

Needs root, a built tree, nft, a JDK 25, Chromium and `npm ci` in clients/web/page. The swarm runs in network namespaces of its own.
"""
import argparse, contextlib, http.client, json, os, queue, re, signal, socket, statistics, subprocess, sys, threading, time
from concurrent.futures import ThreadPoolExecutor

from managers import PROGRAM, ROOT, Nodes, Swarm, call, panal, processor_seconds, running, until

options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
options.add_argument("--services", type=int, default=200)
options.add_argument("--tasks", type=int, default=1000)
options.add_argument("--nodes", type=int, default=20)
options.add_argument("--seconds", type=int, default=120, help="of each measurement of the cost; the dashboard reads all lists again every 120 s")
options.add_argument("--delays", default="1.2,3,10", help="in seconds")
options.add_argument("--steps", default="load,change,cost,slow,faults")
chosen = options.parse_args()
PAGES = {"overview": ("", ".counts li"), "services": ("/services", "tbody tr"), "map": ("/map", "[data-task]")}
with open(f"{ROOT}/clients/web/page/src/dashboard/sections.js") as table:
    for path in [*re.findall(r"{ key: '(\w+)'(?!.*needsSession)", table.read()), "stacks/stack0", "services/stack0_service0"]:
        PAGES.setdefault(path, ("/" + path, ".dashboard main:has(h1):not(:has(.page-empty .spinner))"))
LIVE = ".freshness[data-state=live]"


def say(text):
    print(text, flush=True)


def create(manager, name, replicas, **more):
    container = {"Image": "nginx:1.27", "Env": [f"SETTING_{i}=some value of usual length" for i in range(8)]}
    call(manager.socket, "POST", "/services/create", {"Name": name, "Labels": {"com.docker.stack.namespace": name.split("_")[0]},
        "Mode": {"Replicated": {"Replicas": replicas}}, "TaskTemplate": {"ContainerSpec": container, **more}})


class Browser:
    def __init__(self):
        self.process = subprocess.Popen(["node", f"{ROOT}/clients/web/page/test/watching.mjs"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def tell(self, **words):
        print(json.dumps(words), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline() or sys.exit("failed: the browser has ended"))

    def shows(self, selector, text=""):
        """When the page showed it, and its text."""
        seen = self.tell(selector=selector, text=text)
        if "text" not in seen:
            raise RuntimeError(f"the page does not show {selector} {text}")
        return seen["at"], seen["text"]

    def open(self, dashboard, page):
        """Seconds until it is painted."""
        path, selector = PAGES[page]
        begin = self.tell(open=dashboard.link.replace("/?", f"/cluster{path}?"))["at"]
        return self.shows(selector)[0] - begin

    def close(self):
        self.process.stdin.close()
        self.process.wait()


class Dashboard:
    def __init__(self, swarm, path):
        self.process = subprocess.Popen([f"{PROGRAM}/panal", "dashboard", "-H", f"unix://{path}", "--listen", "127.0.0.1:0"],
            stdout=subprocess.PIPE, text=True, env={**os.environ, "HOME": swarm.work})
        self.link = re.search(r"http:\S+", self.process.stdout.readline()).group()

    def close(self):
        self.process.kill()
        self.process.wait()


class Relay:
    """Passes requests on at once, and all that comes back after a delay."""

    def __init__(self, path, to, delay):
        self.path, self.to, self.delay = path, to, delay
        self.listener = socket.socket(socket.AF_UNIX)
        self.listener.bind(path)
        self.listener.listen(64)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            client, manager = self.listener.accept()[0], socket.socket(socket.AF_UNIX)
            manager.connect(self.to)
            for source, target, delay in (client, manager, 0), (manager, client, self.delay):
                parts = queue.Queue()
                threading.Thread(target=self.read, args=(source, parts, delay), daemon=True).start()
                threading.Thread(target=self.write, args=(parts, target), daemon=True).start()

    def read(self, source, parts, delay):
        with contextlib.suppress(OSError):
            while part := source.recv(1 << 20):
                parts.put((time.monotonic() + delay, part))
        parts.put((time.monotonic() + delay, b""))

    def write(self, parts, target):
        with contextlib.suppress(OSError):
            while True:
                due, part = parts.get()
                time.sleep(max(0, due - time.monotonic()))
                if not part:
                    return target.shutdown(socket.SHUT_RDWR)
                target.sendall(part)


@contextlib.contextmanager
def watching(swarm, browser, page, path=""):
    with contextlib.closing(Dashboard(swarm, path or swarm.managers[0].socket)) as dashboard:
        dashboard.first = browser.open(dashboard, page)
        yield dashboard
        browser.tell()


def scaled(swarm, browser):
    """Seconds from the request until the row of the first service shows one more running task."""
    manager = swarm.managers[0]
    service = call(manager.socket, "GET", "/services/stack0_service0")
    replicas = service["Spec"]["Mode"]["Replicated"]
    replicas["Replicas"] += 1
    begin = time.time()
    call(manager.socket, "POST", f"/services/{service['ID']}/update?version={service['Version']['Index']}", service["Spec"])
    return browser.shows("tbody tr", "stack0_service0healthy{0}/{0}".format(replicas["Replicas"]))[0] - begin


def load(swarm, browser):
    with watching(swarm, browser, "overview") as dashboard:
        say(f"overview, opened at once when the dashboard has started: {dashboard.first:.2f} s")
        for page in PAGES:
            times = [browser.open(dashboard, page) for _ in range(5)]
            say(f"{page}: {statistics.median(times):.2f} s, slowest of 5 {max(times):.2f} s")


def change(swarm, browser):
    with watching(swarm, browser, "services"):
        times = [time.sleep(0.5) or scaled(swarm, browser) for _ in range(20)]
    say(f"a request until its task is shown as running: {1000 * statistics.median(times):.0f} ms, slowest of 20 {1000 * max(times):.0f} ms")


def shares(processes):
    """Per cent of a core, after what came before has settled."""
    time.sleep(10)
    before = [processor_seconds(process) for process in processes]
    time.sleep(chosen.seconds)
    return [100 * (processor_seconds(process) - previous) / chosen.seconds for process, previous in zip(processes, before)]


def cost(swarm, browser):
    def compare(name, condition):
        with watching(swarm, browser, "overview") as dashboard:
            browser.shows(condition)
            *seen, own = shares([*managers, dashboard.process])
        alone = shares(managers)
        both = ", ".join(f"{before:.1f} -> {after:.1f}" for before, after in zip(alone, seen))
        say(f"{name}, % of a core without and with the dashboard; it reads the first manager: {both}; its own server {own:.1f}")

    managers = [manager.process for manager in swarm.managers]
    compare("at rest", LIVE)
    # A policy that counts attempts in a window gets no backoff, so the loop keeps its pace.
    create(swarm.managers[0], "crashing", 5, RestartPolicy={"Delay": 5 * 10**9, "MaxAttempts": 1000, "Window": 60 * 10**9})
    compare("five replicas crash every 6 s", ".troubles .mark.bad")
    call(swarm.managers[0].socket, "DELETE", "/services/crashing")


def slow(swarm, browser):
    for delay in map(float, chosen.delays.split(",")):
        relay = Relay(f"{swarm.work}/relay-{delay}.sock", swarm.managers[0].socket, delay)
        with watching(swarm, browser, "services", relay.path) as dashboard:
            took = scaled(swarm, browser)
            mark = browser.shows(".freshness")[1]
        say(f"answers take {delay} s: first page after {dashboard.first:.1f} s, a change after {took:.1f} s; it says: {mark.split('The')[0]}")


def faults(swarm, browser):
    with watching(swarm, browser, "map") as dashboard:
        first, *others = [manager.process for manager in swarm.managers]
        for name, frozen in {"frozen manager": [first], "no quorum": others, "frozen dashboard": [dashboard.process]}.items():
            browser.shows(LIVE)
            begin = time.time()
            for process in frozen:
                process.send_signal(signal.SIGSTOP)
            amber = browser.shows(".time-now.warn")[0] - begin
            grey = browser.shows(".picture-tools .mark:not(.good)", "managers")[0] - begin
            stale = browser.shows(".freshness[data-state=stale]")[0] - begin
            begin = time.time()
            for process in frozen:
                process.send_signal(signal.SIGCONT)
            say(f'{name}: "live" is amber after {amber:.1f} s, the managers are not green after {grey:.1f} s, nothing is after {stale:.1f} s; '
                f"live again {browser.shows(LIVE)[0] - begin:.1f} s after its end")
            swarm.await_whole()


def main():
    steps = {step.__name__: step for step in (load, change, cost, slow, faults)}
    desired = [steps.get(name) or options.error(f"no step is called {name}") for name in chosen.steps.split(",") if name]
    replicas = chosen.tasks // chosen.services
    swarm = Swarm("panal-dashboard", panal)
    try:
        swarm.form()
        swarm.drain()
        Nodes(swarm, chosen.nodes, ["-Xmx300m", "-XX:TieredStopAtLevel=1"]).await_all(120)
        with ThreadPoolExecutor(8) as clients:
            list(clients.map(lambda i: create(swarm.managers[0], f"stack{i // 10}_service{i % 10}", replicas), range(chosen.services)))
        until("all tasks run", lambda: time.sleep(1) or running(swarm.managers[0]) == replicas * chosen.services)
        say(f"{chosen.services} services with {replicas * chosen.services} tasks on {chosen.nodes} nodes")
        with contextlib.closing(Browser()) as browser:
            for step in desired:
                step(swarm, browser)
                say(f"  (load average {os.getloadavg()[0]:.1f})")
    except (OSError, RuntimeError, http.client.HTTPException) as failure:
        sys.exit(f"failed: {failure}")
    finally:
        swarm.close()


if __name__ == "__main__":
    main()
