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
# Several processes run for each core, because tests wait for kernels and elections. A job with machines takes two slots.
SLOTS = 3 * CORES
# The probe's duration on the reference host, on which the seconds of setup/suites.txt were measured.
PROBE_SECONDS = 0.16
# Stores a factor for effects that the probe misses, such as a slow disk: the last long run's time, divided by the estimate.
CORRECTION = pathlib.Path(__file__).resolve().parent.parent / "target/pace"
LONG_RUN_SECONDS = 180


@functools.cache
def probe():
    """Measures the pace by compressing a text on all cores at once, so that other programs and a CPU limit count too."""
    text, rounds = bytes(random.Random(1).choices(b"etaoin s", k=100_000)) * 10, []
    with concurrent.futures.ThreadPoolExecutor(CORES) as threads:
        for _ in range(7):
            began = time.monotonic()
            list(threads.map(zlib.compress, [text] * CORES))
            rounds.append(time.monotonic() - began)
    return statistics.median(rounds) / PROBE_SECONDS


def current():
    """Returns this host's pace: PANAL_TEST_PACE if set, otherwise the probe's result times the stored correction."""
    if configured := os.environ.get("PANAL_TEST_PACE"):
        return float(configured) if re.fullmatch(r"\d+(\.\d+)?", configured) else sys.exit(f"PANAL_TEST_PACE must be a number, not {configured!r}")
    try:
        return probe() * float(CORRECTION.read_text())
    except (OSError, ValueError):
        return probe()


def nominal(jobs):
    """Estimates the seconds that these jobs take in parallel, at a pace of 1. A job is faster while it has the CPUs to itself."""
    longest, load = max((job.seconds for job in jobs), default=0), sum(job.slots * job.seconds for job in jobs) / SLOTS
    return max(load + 0.1 * longest, 0.55 * (load + longest))


def learn(jobs, seconds):
    if nominal(jobs) >= LONG_RUN_SECONDS:
        CORRECTION.write_text(f"{min(max(seconds / nominal(jobs) / probe(), 0.5), 4):.2f}\n")
