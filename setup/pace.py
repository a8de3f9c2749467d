"""How long tests take on this host. A pace of 2 means twice the seconds that setup/suites.txt gives."""
import concurrent.futures
import functools
import os
import pathlib
import random
import re
import statistics
import sys
import time
import zlib

CORES = min(max(len(os.sched_getaffinity(0)), 2), 4)
# Several processes for each core, because tests wait for kernels and elections. One with machines counts twice.
SLOTS = 3 * CORES
# On the host whose seconds stand in setup/suites.txt.
PROBE_SECONDS = 0.16
# What the probe does not see, such as a slow disk: the last long run's time, divided by what the probe foretold.
CORRECTION = pathlib.Path(__file__).resolve().parent.parent / "target/pace"
LONG_RUN_SECONDS = 180


@functools.cache
def probe():
    """Compresses a text on each core at once, so that other programs and a limit of the processors count too."""
    text, rounds = bytes(random.Random(1).choices(b"etaoin s", k=100_000)) * 10, []
    with concurrent.futures.ThreadPoolExecutor(CORES) as threads:
        for _ in range(7):
            began = time.monotonic()
            list(threads.map(zlib.compress, [text] * CORES))
            rounds.append(time.monotonic() - began)
    return statistics.median(rounds) / PROBE_SECONDS


def current():
    """PANAL_TEST_PACE replaces the measurement."""
    if configured := os.environ.get("PANAL_TEST_PACE"):
        return float(configured) if re.fullmatch(r"\d+(\.\d+)?", configured) else sys.exit(f"PANAL_TEST_PACE must be a number, not {configured!r}")
    try:
        return probe() * float(CORRECTION.read_text())
    except (OSError, ValueError):
        return probe()


def nominal(jobs):
    """The seconds of these jobs together, at a pace of 1. A job is quicker while it has the processors for itself."""
    longest, load = max((job.seconds for job in jobs), default=0), sum(job.slots * job.seconds for job in jobs) / SLOTS
    return max(load + 0.1 * longest, 0.55 * (load + longest))


def learn(jobs, seconds):
    if nominal(jobs) >= LONG_RUN_SECONDS:
        CORRECTION.write_text(f"{min(max(seconds / nominal(jobs) / probe(), 0.5), 4):.2f}\n")
