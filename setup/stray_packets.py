"""Notices packets that tests send to a test network that is gone, or never was: these leave the host by its default route.

It only watches, so the host's other programs are not disturbed. A company's name servers and mirrors have private addresses too,
so DNS, HTTPS and the hosts in apt's sources do not count.
"""
import contextlib
import glob
import json
import pathlib
import re
import shutil
import socket
import subprocess

TEST_NETWORKS = "10.0.0.0/9, 172.16.0.0/12, 192.168.0.0/16, 198.18.0.0/15"


def table_of(run: str) -> str:
    return "panal_test_" + run.strip("-")


def call(*command: str, text: str = "") -> str:
    """Returns a program's output; nothing on a host that lacks the program."""
    return subprocess.run(command, input=text, capture_output=True, text=True).stdout if shutil.which(command[0]) else ""


def find_mirrors() -> set[str]:
    files = glob.glob("/etc/apt/sources.list") + glob.glob("/etc/apt/sources.list.d/*") + glob.glob("/etc/apt/apt.conf.d/*")
    sources = "".join(pathlib.Path(file).read_text(errors="replace") for file in files)
    addresses = set()
    for host in set(re.findall(r"^[^#/\n]*http://([\w.-]+)", sources, re.M)):
        with contextlib.suppress(OSError):
            addresses.update(socket.gethostbyname_ex(host)[2])
    return addresses


def watch(run: str) -> None:
    """Begins to record the destinations of stray packets."""
    gateways = {route["gateway"] for route in json.loads(call("ip", "-4", "-json", "route", "show", "default") or "[]") if "gateway" in route}
    if not gateways:
        return
    rule = (f"ip daddr {{ {TEST_NETWORKS} }} ip daddr != {{ {', '.join(gateways | find_mirrors())} }} rt ip nexthop {{ {', '.join(gateways)} }} "
            "ct state new meta l4proto { tcp, udp } th dport != { 53, 443 } add @strays { ip daddr . th dport }")
    chains = "".join(f"chain {hook} {{ type filter hook {hook} priority -20; {rule}; }}\n" for hook in ("output", "forward"))
    call("nft", "-f", "-", text=f"table ip {table_of(run)} {{\nset strays {{ type ipv4_addr . inet_service; flags dynamic; size 100; }}\n{chains}}}\n")


def finish(run: str) -> list[str]:
    """Ends the recording, and returns the destinations."""
    listed = call("nft", "list", "set", "ip", table_of(run), "strays")
    call("nft", "delete", "table", "ip", table_of(run))
    return [f"{address}:{port}" for address, port in re.findall(r"(\d+\.\d+\.\d+\.\d+) \. (\d+)", listed)]
