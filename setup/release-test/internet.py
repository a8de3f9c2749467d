"""What the server of the part `cloud` finds around it: its provider's DHCP and DNS, and services under their real names.

setup/strict-registry stands in for Docker Hub. HAProxy is in front of Pebble, which stands in for Let's Encrypt, and of a site with
packages and a file for builds. Their certificate is from the CA that the server trusts.
"""
import json
import sys

from servers import CLOUD, LOGS, TREE, WORK, Server, eventually, expect, fetch_pebble, is_open, run, start

ADDRESS, HUB_ADDRESS, FILES = "198.51.100.2", "198.51.100.3", WORK / "internet"
HUB = ["registry-1.docker.io", "auth.docker.io", "production.cloudflare.docker.com"]
ACME, SITE = "acme-v02.api.letsencrypt.org", "mirror.example.net"
CERTIFICATE, KEY = FILES / "names.pem", FILES / "names.pem.key"
FRONT = f"""
defaults
    mode http
    timeout connect 10s
    timeout client 10m
    timeout server 10m
frontend all
    bind {ADDRESS}:80
    bind {ADDRESS}:443 ssl crt {CERTIFICATE}
    use_backend acme if {{ ssl_fc }} {{ hdr(host) {ACME} }}
    use_backend site if {{ hdr(host) {SITE} }}
backend acme
    http-request set-path /dir if {{ path /directory }}
    server pebble 127.0.0.1:14001 ssl ca-file {CLOUD}/ca.crt
backend site
    server site 127.0.0.1:8001
"""


def serve(server: Server, domain: str) -> str:
    """Starts all services, with the domain pointing at the server. Returns the root of the certificates that the ACME server issues."""
    (FILES / "site").mkdir(parents=True)
    for address in ADDRESS, HUB_ADDRESS:
        run("ip", "address", "add", f"{address}/32", "dev", "lo")
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=internet",
        "-CA", CLOUD / "ca.crt", "-CAkey", CLOUD / "ca.key", "-addext", "basicConstraints=CA:FALSE",
        "-addext", "subjectAltName=" + ",".join(f"DNS:{name}" for name in (*HUB, ACME)), "-keyout", KEY, "-out", CERTIFICATE)
    start_dns(server, {",".join(HUB): HUB_ADDRESS, ACME: ADDRESS, SITE: ADDRESS, domain: server.address})
    start_hub()
    start_site()
    (FILES / "haproxy.cfg").write_text(FRONT)
    start("front", "haproxy", "-db", "-f", FILES / "haproxy.cfg")
    for address, port, log in (ADDRESS, 53, "dnsmasq"), (ADDRESS, 443, "front"), (HUB_ADDRESS, 443, "hub"):
        eventually(lambda: expect(is_open(address, port), f"nothing listens on {address}:{port}: see {LOGS / log}.log"), 60)
    return start_acme()


def start_dns(server: Server, addresses: dict[str, str]) -> None:
    """Serves DHCP too. Other names than these do not exist."""
    start("dnsmasq", "dnsmasq", "--no-daemon", "--conf-file=", "--no-resolv", "--no-hosts", "--local=/#/", "--log-queries", "--bind-dynamic",
          f"--listen-address={ADDRESS}", *(f"--host-record={names},{address}" for names, address in addresses.items()),
          f"--interface={server.name}", "--except-interface=lo", f"--dhcp-range={server.address},{server.address},255.255.255.0,1d",
          f"--dhcp-option=option:dns-server,{ADDRESS}", "--no-ping", "--leasefile-ro")


def start_hub() -> None:
    """Serves the images of the test's other registries."""
    start("hub", "sh", "-c", 'sleep infinity | "$@"', "sh", TREE / "setup/strict-registry", "hub", WORK / "registry",
          "--address", HUB_ADDRESS, "--port", 443, "--certificate", CERTIFICATE, "--key", KEY)


def start_site() -> None:
    for part in "main", "updates":
        (FILES / "site" / part).symlink_to(CLOUD / "mirror" / part)
    start("downloads", sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "--directory", FILES / "site", 8001)


def start_acme() -> str:
    """Returns the root of the certificates that Pebble issues."""
    (FILES / "pebble.json").write_text(json.dumps({"pebble": {
        "listenAddress": "127.0.0.1:14001", "managementListenAddress": "127.0.0.1:15001", "httpPort": 80,
        "certificate": str(CERTIFICATE), "privateKey": str(KEY), "retryAfter": {"authz": 1, "order": 1}}}))
    start("acme", f"{fetch_pebble()}/pebble", "-config", FILES / "pebble.json", "-dnsserver", f"{ADDRESS}:53", PEBBLE_VA_NOSLEEP="1")
    return eventually(lambda: run("curl", "-fsS", "--cacert", CLOUD / "ca.crt", "--connect-to", "::127.0.0.1:", f"https://{ACME}:15001/roots/0"), 60)


def count_pulls() -> int:
    """Returns how much of Docker Hub's limit is spent."""
    return int(run("curl", "-fsS", "--cacert", CLOUD / "ca.crt", "--connect-to", f"::{HUB_ADDRESS}:", f"https://{HUB[0]}/stand-in/pulls"))


def publish(name: str, text: str) -> None:
    (FILES / "site" / name).write_text(text)
