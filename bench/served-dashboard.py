#!/usr/bin/env python3
"""Memory and page times of the dashboard that a manager serves.

    idle    a manager's daemon while nobody looks, beside one of an earlier release (--former); both have a route and users
    pages   the page with its script, its styles and its first request: when that starts the page's process, and later
    users   the highest resident memory of that process, while users keep a live WebSocket and load the pages' data

Ends with 1 if a figure misses its goal. Needs root and `./panal build --page`. The managers run in network namespaces of their own.
"""
import argparse, base64, contextlib, ctypes, http.client, itertools, json, os, re, socket, ssl, statistics, subprocess, sys, threading, time
from concurrent.futures import ThreadPoolExecutor

from managers import PROGRAM, Swarm, call, panal, until

arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
arguments.add_argument("--former", metavar="DIRECTORY", help="a built program of the earlier release; without it, idle is left out")
arguments.add_argument("--users", type=int, default=10)
arguments.add_argument("--services", type=int, default=20, help="each has three tasks, which wait for a node")
arguments.add_argument("--seconds", type=int, default=60, help="of rest before idle is measured, and of the users' work")
options = arguments.parse_args()
NAME = "panal.test"
ORIGIN = f"https://{NAME}"
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
misses = []


def report(figure, value, goal):
    print(f"{figure}: {value:.3f} (at most {goal})", flush=True)
    if value > goal:
        misses.append(figure)


def command(manager, *words):
    return subprocess.check_output([manager.swarm.command(manager)[0], "-H", f"unix://{manager.socket}", *words], stderr=subprocess.PIPE)


def megabytes(pid, key="VmRSS"):
    with open(f"/proc/{pid}/status") as status:
        return int(re.search(rf"{key}:\s+(\d+)", status.read())[1]) / 1024


def start_manager(stack, name, program):
    swarm = Swarm(f"{name}{os.getpid()}", lambda manager: [f"{program}/panal", *panal(manager)[1:]], size=1)
    stack.callback(swarm.close)
    [manager] = swarm.managers
    manager.start()
    until("the daemon responds", lambda: call(manager.socket, "GET", "/_ping"))
    call(manager.socket, "POST", "/swarm/init", {"ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": manager.address, "Availability": "drain"})
    for number in range(options.services):
        call(manager.socket, "POST", "/services/create", {
            "Name": f"shop_{number}", "Mode": {"Replicated": {"Replicas": 3}}, "TaskTemplate": {"ContainerSpec": {"Image": "busybox"}},
            "Labels": {"com.docker.stack.namespace": "shop", "io.panal.https": f"shop{number}.test:80"}})
    for number in range(options.users):
        command(manager, "user", "add", f"user{number}", *[["--admin"], ["--view", "shop"]][number % 2])
    return manager


def page_processes(manager):
    """The page's process is the child of the sandbox, which is a child of the daemon."""
    def children(parents, *more):
        return subprocess.run(["pgrep", "-P", ",".join(parents), *more], capture_output=True, text=True).stdout.split()
    return children(children([str(manager.process.pid)]), "-f", "ServedDashboardProgram")


class Browser(http.client.HTTPConnection):
    def __init__(self):
        super().__init__(NAME)
        self.headers = {"Origin": ORIGIN, "Content-Type": "application/json"}
        self.live_bytes = 0

    @staticmethod
    def dial():
        return TLS.wrap_socket(socket.create_connection(("127.0.0.1", 443), 120), server_hostname=NAME)

    def connect(self):
        self.sock = self.dial()

    def fetch(self, path, body=None, encoding="identity"):
        self.request("POST" if body else "GET", path, body and json.dumps(body), {**self.headers, "Accept-Encoding": encoding})
        response = self.getresponse()
        content = response.read()
        if response.status >= 300:
            raise RuntimeError(f"{path}: {response.status} {content}")
        if cookie := response.getheader("Set-Cookie"):
            self.headers["Cookie"] = cookie.split(";")[0]
        return content

    def load_page(self):
        begin = time.monotonic()
        for path in re.findall(r'(?:src|href)="(/[^"]+)"', self.fetch("/").decode()):
            self.fetch(path, encoding="gzip")
        self.fetch("/api/sign-in")
        return time.monotonic() - begin

    def watch(self):
        headers = {**self.headers, "Host": NAME, "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
                   "Sec-WebSocket-Key": base64.b64encode(os.urandom(16)).decode()}
        with self.dial() as live, contextlib.suppress(OSError):
            live.sendall(("GET /api/cluster/live HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers.items()) + "\r\n").encode())
            if live.recv(12) == b"HTTP/1.1 101":
                while received := live.recv(65536):
                    self.live_bytes += len(received)
                    # An unsolicited pong, for a server that pings.
                    live.sendall(b"\x8a\x80\0\0\0\0")


def work(manager, number):
    browser = Browser()
    browser.load_page()
    link = call(manager.socket, "POST", f"/panal/users/user{number}/link")["Url"]
    browser.fetch("/api/sign-in/link", {"Token": link.split("#link=")[1]})
    live = threading.Thread(target=browser.watch, daemon=True)
    live.start()
    service = call(manager.socket, "GET", "/services/shop_0")["ID"]
    paths = ["", "/rights", "/problems", "/usage", "/routes", "/volumes", "/decisions", "/releases/shop", "/engine/networks",
             f"/services/{service}/tasks", f"/services/{service}/why", f"/engine/services/{service}", f"/traffic/{service}"]
    for path in itertools.islice(itertools.cycle(paths), options.seconds):
        browser.fetch("/api/cluster" + path)
        time.sleep(1)
    if not live.is_alive() or browser.live_bytes < 2000:
        raise RuntimeError("a live WebSocket has ended, or has brought no picture")


with contextlib.ExitStack() as swarms:
    current = start_manager(swarms, "served", PROGRAM)
    command(current, "dashboard", "serve", NAME)
    if options.former:
        with contextlib.ExitStack() as earlier:
            former = start_manager(earlier, "former", options.former)
            time.sleep(options.seconds)
            now, before = megabytes(current.process.pid), megabytes(former.process.pid)
            report(f"idle manager, {now:.1f} MB of {before:.1f} MB", now / before, 1.02)
    if page_processes(current):
        sys.exit("the page's process runs before the first request")
    TLS.load_verify_locations(cadata=command(current, "route", "ca").decode())

    def enter_namespace():
        with open(f"/run/netns/{current.netns}") as namespace:
            if ctypes.CDLL(None).setns(namespace.fileno(), 0):
                raise OSError("cannot enter the manager's network namespace")

    with ThreadPoolExecutor(options.users, initializer=enter_namespace) as browsers:
        first, *later = [browsers.submit(Browser().load_page).result() for _ in range(6)]
        report("first page, seconds", first, 4)
        report("later pages, median of seconds", statistics.median(later), 0.5)
        [page] = page_processes(current)
        list(browsers.map(lambda number: work(current, number), range(options.users)))
        report(f"page's process with {options.users} users, highest MB", megabytes(page, "VmHWM"), 117)
sys.exit(f"missed: {'; '.join(misses)}" if misses else 0)
