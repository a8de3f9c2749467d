#!/usr/bin/env python3
"""How long a swarm of three managers takes no writes after a leader is gone: Panal and dockerd side by side.

Each engine has three managers, each in a network namespace of its own; no container runs. Cases:

    leader   kill -9 of the leader's daemon, until a manager that is left acknowledges a write that was sent after the kill
    power    the same, but the leader's host falls silent: nothing more of it reaches the others, not even the end of a connection
    all      kill -9 of all three daemons, which are started again at once, until the first acknowledged write

    bench/leaders.py [--rounds 20] [--only panal|dockerd] [--cases leader,power,all] [--busy] [--keep-log DIRECTORY]

--busy keeps each core busy with two other programs meanwhile. Needs root, a built tree, and dockerd and containerd on the path.
Prints a table; ends with 1 when a write that was acknowledged is missing afterwards.
"""
import argparse, base64, http.client, os, statistics, subprocess, sys, threading, time

from managers import Swarm, call, dockerd, panal

options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
options.add_argument("--rounds", type=int, default=20)
options.add_argument("--only", default="panal,dockerd")
options.add_argument("--cases", default="leader,power,all")
options.add_argument("--busy", action="store_true")
options.add_argument("--keep-log", default="")
chosen = options.parse_args()
lost = []


class FailingSwarm(Swarm):
    def __init__(self, kind, command):
        super().__init__(f"panal-leaders-{kind}", command, chosen.keep_log)
        self.writes = 0
        self.acknowledged = []

    def write(self, manager, timeout=30):
        self.writes += 1
        name = f"write-{self.writes}"
        call(manager.socket, "POST", "/configs/create", {"Name": name, "Data": base64.b64encode(name.encode()).decode()}, timeout)
        self.acknowledged.append(name)
        return time.monotonic()

    def until_written(self, managers, limit=150):
        """Sends each manager a new write every 100 ms, and takes the first answer."""
        responses, done = [], threading.Event()

        def ask(manager):
            try:
                responses.append(self.write(manager))
                done.set()
            except (OSError, RuntimeError, http.client.HTTPException):
                pass

        end = time.monotonic() + limit
        while not done.is_set() and time.monotonic() < end:
            for manager in managers:
                threading.Thread(target=ask, args=(manager,), daemon=True).start()
            done.wait(0.1)
        if not responses:
            raise RuntimeError(f"no write for {limit} s")
        return responses[0]

    def round(self, case):
        leader = self.leader()
        others = [manager for manager in self.managers if manager != leader]
        begin = time.monotonic()
        if case == "power":
            leader.connect(False)
        if case == "all":
            for manager in self.managers:
                manager.process.kill()
            for manager in self.managers:
                manager.process.wait()
                manager.start()
            took = self.until_written(self.managers) - begin
        else:
            leader.kill()
            took = self.until_written(others) - begin
            leader.connect(True)
            leader.start()
        self.await_whole()
        acknowledged, self.acknowledged = self.acknowledged, []
        kept = {config["Spec"]["Name"]: config["ID"] for config in call(self.managers[0].socket, "GET", "/configs")}
        lost.extend(name for name in acknowledged if name not in kept)
        for config in kept.values():
            call(self.managers[0].socket, "DELETE", f"/configs/{config}")
        return took


def main():
    results = {}
    others = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(2 * os.cpu_count() if chosen.busy else 0)]
    try:
        for name, command in (("panal", panal), ("dockerd", dockerd)):
            if name in chosen.only.split(","):
                swarm = FailingSwarm(name, command)
                try:
                    swarm.form()
                    for case in chosen.cases.split(","):
                        for _ in range(chosen.rounds):
                            took = swarm.round(case)
                            print(f"{name} {case} {took:.2f}", file=sys.stderr, flush=True)
                            results.setdefault((case, name), []).append(took)
                finally:
                    swarm.close()
    finally:
        for other in others:
            other.kill()
    print(f"{'seconds':10}{'engine':10}{'median':>8}{'p95':>8}{'most':>8}{'rounds':>8}")
    for (case, name), took in results.items():
        ranked = sorted(took)
        print(f"{case:10}{name:10}{statistics.median(ranked):8.2f}{ranked[-(-len(ranked) * 95 // 100) - 1]:8.2f}{ranked[-1]:8.2f}{len(ranked):8}")
    if lost:
        print(f"acknowledged and missing: {lost}")
    sys.exit(1 if lost else 0)


if __name__ == "__main__":
    main()
