"""The part `failover`: the stack and the commands of examples/apps/site, through a power cut.

The three managers run on this host's kernel, because emulated ones lose their elections. The worker is a virtual machine with
an old kernel, cgroup v2, AppArmor and ufw. It has the database and the moving address when QEMU is killed, so all that its
kernel has not yet written is lost. Pebble stands in for Let's Encrypt, and setup/s3-server for the bucket.
"""
import datetime
import ipaddress
import json
import re
import time

import repository
from servers import LAN, STRANGER, TREE, WORK, Failed, Server, each, eventually, expect, fetch_pebble, is_open, run, same, say, start

MANAGERS = FIRST, *_ = [Server(number, is_virtual=False, is_on_lan=True) for number in (11, 12, 13)]
OWNER = Server(14, is_virtual=True, is_on_lan=True)
SERVERS = [*MANAGERS, OWNER]

STACK = (TREE / "examples/apps/site/compose.yaml").read_text()
COMMANDS = "".join(re.findall(r"(?m)^#   (panal .*\n)", STACK))
DOMAIN = re.search(r"io\.panal\.https: ([\w.]+)", STACK)[1]
ADDRESS = re.search(r"panal address add (\S+)", COMMANDS)[1]
ACME = WORK / "acme"
# The manual promises the page "within seconds", and the database after a failover (docs/performance.md).
PAGE_SECONDS_MAX, DATABASE_SECONDS_MAX = 15, 120


def create_swarm():
    expect(ipaddress.ip_address(ADDRESS) in LAN, f"the example's address {ADDRESS} is not in {LAN}")
    each(SERVERS, repository.boot_and_install)
    # With the default of 5 s, a busy emulated node is marked down.
    FIRST.docker(f"swarm init --advertise-addr {FIRST.lan_address} --dispatcher-heartbeat 15s")
    for server in SERVERS[1:]:
        line = FIRST.panal("swarm invite --manager" if server in MANAGERS else "swarm invite")
        # An emulated CPU can miss the 20 seconds that a join waits; the line then asks to be run again.
        eventually(lambda: server.sh(line))
    FIRST.panal("swarm invite --revoke")
    # A pull takes all of an emulated CPU for minutes, and its node would miss heartbeats while it has tasks.
    for image in re.findall(r"image: (\S+)", STACK):
        OWNER.docker(f"pull -q {image}")
    eventually(expect_ready_nodes)


def expect_ready_nodes():
    same(FIRST.docker("node ls --format {{.Status}}").split(), ["Ready"] * len(SERVERS), "the nodes")


def provide_ca():
    ACME.mkdir()
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=pebble",
        "-addext", f"subjectAltName=IP:{STRANGER}", "-keyout", ACME / "key.pem", "-out", ACME / "own.pem")
    (ACME / "pebble.json").write_text(json.dumps({"pebble": {
        "listenAddress": f"{STRANGER}:14000", "managementListenAddress": f"{STRANGER}:15000", "httpPort": 80,
        "certificate": f"{ACME}/own.pem", "privateKey": f"{ACME}/key.pem", "retryAfter": {"authz": 1, "order": 1}}}))
    programs = fetch_pebble()
    start("dns", f"{programs}/pebble-challtestsrv", "-dns01", f"{STRANGER}:53", "-http01=", "-https01=", "-tlsalpn01=", "-doh=",
          "-defaultIPv6=", f"-defaultIPv4={ADDRESS}")
    start("pebble", f"{programs}/pebble", "-config", ACME / "pebble.json", "-dnsserver", f"{STRANGER}:53", PEBBLE_VA_NOSLEEP="1")
    eventually(lambda: run("curl", "-fsS", "--cacert", ACME / "own.pem", "-o", ACME / "root.pem", f"https://{STRANGER}:15000/roots/0"), 60)
    each(MANAGERS, lambda server: server.sh(f"echo {ADDRESS} {DOMAIN} >>/etc/hosts"))
    FIRST.copy(ACME / "own.pem")
    FIRST.panal(f"route settings --accept-terms --directory https://{STRANGER}:14000/dir --directory-ca own.pem")


def provide_bucket():
    secret = WORK / "s3/secret"
    start("s3", "sh", "-c", 'sleep infinity | "$@"', "sh", TREE / "setup/s3-server", secret.parent, STRANGER, 9000)
    eventually(lambda: expect(secret.exists() and is_open(STRANGER, 9000), "the S3 server does not start"), 60)
    FIRST.docker(f"secret create backups {secret}")


def deploy():
    """Runs the example's commands. Meanwhile the managers have more tasks than the worker, so that the worker gets the database."""
    FIRST.docker("service create -q --name ballast --replicas 6 --constraint node.role==manager --init busybox sleep 9999")
    FIRST.write("/root/compose.yaml", STACK)
    try:
        FIRST.sh(COMMANDS)
    except Failed as failure:
        # An emulated node that is starting PostgreSQL can miss the 30 seconds that `address add` waits for it.
        expect("is added, but does not work yet (starting)" in str(failure), str(failure))
    FIRST.docker("service rm ballast")
    same(inspect_volume(FIRST)["Hostname"], OWNER.name, "the volume's node")


def inspect_volume(manager):
    return json.loads(manager.panal("volume inspect shop_db"))[0]


def query(server, statement):
    container = server.docker("ps -q -f name=shop_db")
    expect(container, f"the database does not run on {server.name}")
    return server.docker(f'exec -e PGPASSWORD=change-me {container} psql -h db -U postgres -Atc "{statement}"')


def fetch_page(seconds=20):
    page = run("curl", "-fsS", "-m", seconds, "--interface", STRANGER, "--cacert", ACME / "root.pem", "--connect-to", f"::{ADDRESS}:",
               f"https://{DOMAIN}/")
    expect("nginx" in page, f"the page is not nginx's: {page}")


def find_holders(servers):
    return [server.name for server in servers if server.sh(f"ip -o address show to {ADDRESS}")]


def expect_holder(server):
    same(find_holders(SERVERS), [server.name], "the holders of the address")


def move_address_to_owner():
    """Keeps the managers' proxies from passing their probes until the worker has taken the address."""
    rules = "table ip probe { chain output { type filter hook output priority 0; ip daddr 127.0.0.1 tcp dport 80 reject; }; }"
    each(MANAGERS, lambda server: server.sh("nft -f -", input=rules))
    eventually(lambda: expect_holder(OWNER), 180)
    each(MANAGERS, lambda server: server.sh("nft delete table ip probe"))
    eventually(fetch_page, 120)
    expect_holder(OWNER)


def await_standby(servers):
    """Waits for a copy of all that was written until now, and returns its server. The first server is a manager."""
    now = datetime.datetime.now(datetime.timezone.utc)

    def find_copy():
        standby = inspect_volume(servers[0])["Standby"]
        expect(standby.get("CopiedAt") and datetime.datetime.fromisoformat(standby["CopiedAt"]) > now and not standby.get("Obstacle"),
               f"the standby is not current: {standby}")
        return next(server for server in servers if server.name == standby["Hostname"])
    return eventually(find_copy)


def prepare_cut():
    """Writes rows, gives the worker the address, and returns the server whose standby has these rows."""
    eventually(lambda: query(OWNER, "create table if not exists orders as select generate_series(1, 1000) as number"))
    successor = await_standby(SERVERS)
    eventually(fetch_page)
    eventually(move_address_to_owner)
    return successor


def check_cut(successor):
    say(f"  cutting the power of {OWNER.name}, which has the database and the address")
    began = time.monotonic()
    OWNER.cut_power()
    eventually(lambda: fetch_page(2), 120, pause=0.2)
    page_seconds = time.monotonic() - began
    rows = eventually(lambda: query(successor, "select count(*), sum(number) from orders where number <= 1000"), 300)
    database_seconds = time.monotonic() - began
    figures = f"a page after {page_seconds:.0f} s, 1000 rows after {database_seconds:.0f} s"
    same(rows, "1000|500500", "the number and the sum of the rows")
    say(f"  {figures}")
    query(successor, "insert into orders values (2000)")
    for _ in range(20):
        fetch_page()
    FIRST.panal("volume backup shop_db")
    expect(page_seconds <= PAGE_SECONDS_MAX and database_seconds <= DATABASE_SECONDS_MAX, f"slower than the manual says: {figures}")
    return figures


def check_return(successor):
    OWNER.power_on()
    eventually(expect_ready_nodes)
    eventually(lambda: expect(OWNER.docker("volume ls -q -f name=shop_db.replaced"), f"{OWNER.name} has not set its copy aside"))
    same(OWNER.docker("ps -q -f name=shop_db"), "", f"the databases on {OWNER.name} after its return")
    same(query(successor, "select max(number) from orders"), "2000", "the last row")
    eventually(lambda: same(len(find_holders(SERVERS)), 1, "the number of holders"), 60)
    fetch_page()


def failover():
    OWNER.needs_kernel()
    create_swarm()
    kernel = OWNER.describe_kernel()
    say(f"  the swarm runs; {OWNER.name} has {kernel}")
    provide_ca()
    provide_bucket()
    deploy()
    successor = prepare_cut()
    figures = check_cut(successor)
    check_return(successor)
    return f"{kernel}: {figures}"
