"""The part `cloud`: the first hour on a rented server, and the first security updates.

cloud-disk.sh says what the server has. Panal gets no daemon.json, and the manual's commands run as they are written.
"""
import re
import secrets
import shutil

import internet
import selftest
from laptop import Laptop, translate
from servers import CLOUD, LOGS, STRANGER, TREE, Server, eventually, expect, is_open, run, same, say

SERVER = Server(17, is_virtual=True, counts_instructions=True, files=CLOUD)
SERVERS = [SERVER]
ANA, LUIS = Laptop("ana"), Laptop("luis")
DOMAIN = "shop.example.com"
PAGE = TREE / "docs/start/first-application.md"
# The image has neither curl nor wget. After the COPY, the step runs in each build.
DOWNLOAD = f"""RUN bash -c 'exec 3<>/dev/tcp/{internet.SITE}/80 && printf "GET /word HTTP/1.0\\r\\nHost: {internet.SITE}\\r\\n\\r\\n" >&3 && tail -n 1 <&3 >word'"""
CLIENT = 'export PATH="$HOME/panal-client:$PATH"\n'


def rent_server() -> None:
    root = internet.serve(SERVER, DOMAIN)
    SERVER.boot()
    SERVER.sh("systemctl is-active systemd-networkd systemd-resolved ufw; uname -r | grep cloud; ip -4 address show eth0 | grep dynamic")
    same(SERVER.sh("grep ^nameserver /etc/resolv.conf"), "nameserver 127.0.0.53", "the server's resolver")
    SERVER.sh("systemd-run --unit closed systemd-socket-activate -l 9 -a true")
    eventually(lambda: SERVER.sh(": </dev/tcp/127.0.0.1/9"), 60)
    expect(not is_open(SERVER.address, 9), "ufw does not close a port")
    SERVER.sh("systemctl stop closed")
    for laptop in ANA, LUIS:
        laptop.create(internet.ADDRESS, root)
    (ANA.home / ".ssh").mkdir()
    shutil.copy(CLOUD / "key", ANA.home / ".ssh/id_ed25519")
    (ANA.home / ".ssh/known_hosts").write_text(f"{DOMAIN} {SERVER.sh('cat /etc/ssh/ssh_host_ed25519_key.pub')}\n")


def publish_word() -> str:
    word = secrets.token_hex(8)
    internet.publish("word", word)
    return word


def deploy(laptop: Laptop, script: str) -> str:
    """Runs a script that deploys, and checks that the build has downloaded a file. Returns the output."""
    word = publish_word()
    output = laptop.sh(script)
    same(laptop.sh(CLIENT + "panal exec shop_web.1 cat word"), word, f"what the build of {laptop.name} has downloaded")
    return output


def follow_page() -> None:
    page, count = re.subn(r"(?m)^COPY .*\n", lambda copy: f"{copy[0]!s}{DOWNLOAD}\n", PAGE.read_text())
    same(count, 1, f"the COPY lines in {PAGE}")
    first, second = page.split("Send him that file")
    history = deploy(ANA, translate(first))
    expect(re.search(r"(?m)^3 .*rolled back", history), "the history has no release that was rolled back")
    run("cp", "-R", ANA.home / "shop", ANA.home / "luis.zip", LUIS.home)
    deploy(LUIS, "tar -C ~ -xzf ~/Downloads/panal-client_*.tar.gz\n" + CLIENT + translate(second))
    SERVER.sh("test ! -e /etc/panal/daemon.json")


def expect_page(text: str) -> None:
    same(run("curl", "-fsS", "-m", 60, "--interface", STRANGER, "--cacert", ANA.home / "root.pem", "--connect-to", f"::{SERVER.address}:",
             f"https://{DOMAIN}/"), text, "the shop's page")


def check_run() -> None:
    word = publish_word()
    same(SERVER.sh(f"docker run --rm busybox wget -q -O - http://{internet.SITE}/word"), word, "what docker run has downloaded")


def find_programs() -> dict[str, str]:
    """Returns the files of the HAProxy on port 443 and of Panal's containerd. The kernel marks a file that was replaced."""
    processes = {"haproxy": "ss -Hltnp 'sport = 443' | grep -o 'pid=[0-9]*' | cut -d = -f 2", "containerd": "pgrep -ax containerd | awk '/panal/ { print $1 }'"}
    return {name: SERVER.sh(f"for pid in $({pids}); do readlink /proc/$pid/exe; done | sort -u") for name, pids in processes.items()}


def expect_installed_programs() -> None:
    same(find_programs(), {"haproxy": "/usr/sbin/haproxy", "containerd": "/usr/bin/containerd"}, "the running programs")


def upgrade_packages() -> str:
    """Returns the versions before and after."""
    def list_files() -> set[str]:
        return set(SERVER.sh("stat -L -c '%n %i %Z' /lib/x86_64-linux-gnu/libc.so.6 /usr/sbin/haproxy /usr/bin/containerd").splitlines())

    def list_versions() -> list[str]:
        return SERVER.sh("dpkg-query -W -f '${Version} ' containerd haproxy libc6").split()

    expect_installed_programs()
    files, versions, container = list_files(), list_versions(), SERVER.docker("ps -q -f name=shop_web")
    SERVER.write("/etc/apt/sources.list.d/updates.list", f"deb [trusted=yes] http://{internet.SITE}/updates ./\n")
    SERVER.sh("apt-get update && apt-get install -y --reinstall libc6 haproxy containerd")
    same(files & list_files(), set(), "the files that apt has not replaced")
    same([versions[0][:4], list_versions()[0][:2]], ["1.7.", "2."], "containerd's versions")
    eventually(expect_installed_programs)
    eventually(lambda: expect_page("Hola"), 120)
    same(SERVER.docker("ps -q -f name=shop_web"), container, "the shop's container")
    return f"containerd {versions[0].partition('~')[0]} to {list_versions()[0].partition('+')[0]}"


def check_needrestart() -> None:
    """One restart has given the daemon the new libc. The shop's shim stays old, which must not cause another restart."""
    same(SERVER.sh("grep -o '/libc.so.*' /proc/$(systemctl show -P MainPID panal)/maps | sort -u"), "/libc.so.6", "the daemon's libc")
    daemon = SERVER.sh("systemctl show -P InvocationID panal")
    report = SERVER.sh("needrestart -b -r l")
    expect("NEEDRESTART-VER" in report and "panal" not in report, f"needrestart wants to restart Panal: {report}")
    output = SERVER.sh("apt-get install -y --reinstall tini 2>&1")
    expect("No containers need to be restarted" in output, f"needrestart has not run after apt: {output}")
    same(SERVER.sh("systemctl show -P InvocationID panal"), daemon, "the daemon's start after another run of apt")


def check_server() -> str:
    rent_server()
    kernel = SERVER.describe_kernel()
    say(f"  the server runs {kernel}; following {PAGE.name}")
    follow_page()
    check_run()
    say("  upgrading libc, HAProxy and containerd")
    versions = upgrade_packages()
    check_needrestart()
    deploy(ANA, CLIENT + "sed -i.old 's/500/200/; s/Sorry/Upgraded/' Shop.java; panal stack deploy")
    expect_page("Upgraded")
    say("  running the self-test")
    checks = selftest.check_server(SERVER)
    expect_page("Upgraded")
    pulls = internet.count_pulls()
    expect(pulls > 0, "the images have not come from the stand-in for Docker Hub")
    return f"{kernel}: {versions}, {pulls} pulls, {checks} checks of the self-test"


def cloud() -> str:
    SERVER.needs_kernel()
    console = LOGS / f"{SERVER.name}.log"
    try:
        return check_server()
    finally:
        # QEMU 7.2 can corrupt the flags of an emulated CPU. An oops kills one thread, which looks like a hang of Panal.
        expect(not console.exists() or "Oops: " not in console.read_text(errors="replace"), f"the server's kernel has crashed: see {console}")
