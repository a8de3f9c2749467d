"""Signs in to the dashboard that a swarm serves, for the parts `upgrade` and `server`."""
import json
import re

from servers import STRANGER, WORK, eventually, expect, run, same

NAME = "panal.test"
ORIGIN = f"https://{NAME}"
ROOT, COOKIES = WORK / "dashboard.pem", WORK / "dashboard.cookies"


def request(address, path, *options):
    """Sends a request as the stranger's browser does, and returns the status and the body."""
    body, _, status = run("curl", "-sS", "-m", 120, "-w", "\n%{http_code}", "--interface", STRANGER, "--cacert", ROOT, "-b", COOKIES, "-c", COOKIES,
                          "--connect-to", f"::{address}:", "-H", f"Origin: {ORIGIN}", *options, ORIGIN + path).rpartition("\n")
    return int(status), body


def sign_in(manager, address, user):
    """Serves the dashboard, and signs the user in at that address with a link, which must work only once."""
    COOKIES.unlink(missing_ok=True)
    # An emulated CPU can miss the time that the command waits for the managers.
    eventually(lambda: manager.panal(f"dashboard serve {NAME}"), 180 if manager.is_virtual else 0)
    ROOT.write_text(manager.panal("route ca"))
    eventually(lambda: same(request(address, "/sign-in")[0], 200, "the status of the sign-in page"), 300)
    same(request(address, "/api/cluster")[0], 401, "the status before the sign-in")
    link = ["--json", json.dumps({"Token": re.search(r"#link=(\S+)", manager.panal(f"user link {user}"))[1]})]
    same(request(address, "/api/sign-in/link", *link)[0], 200, "the status of the sign-in")
    same(request(address, "/api/sign-in/link", *link)[0], 401, "the status of the link's second use")
    check_session(address, user)


def check_session(address, user):
    status, body = request(address, "/api/cluster/engine/panal/session")
    expect(status == 200 and f'"{user}"' in body, f"{user} is not signed in at {address}: {status} {body}")


def find_processes(server):
    return server.sh("pgrep -f '^[^ ]*java .*ServedDashboardProgram' || :").split()


def check_unprivileged(server):
    """The page's process belongs to the package's unit, and has neither root, nor the group docker, nor capabilities."""
    processes = find_processes(server)
    same(len(processes), 1, f"the number of the page's processes on {server.name}")
    status = {name: words.split() for name, words in re.findall(r"^(\w+):(.*)", server.sh(f"cat /proc/{processes[0]}/status"), re.M)}
    privileged = {"0", server.sh("getent group docker").split(":")[2]}
    expect("0" not in status["Uid"] and privileged.isdisjoint(status["Gid"] + status["Groups"]), f"the page's process is privileged: {status}")
    same((int(status["CapPrm"][0], 16), status["NoNewPrivs"]), (0, ["1"]), "the capabilities of the page's process, and NoNewPrivs")
    server.sh(f"grep /panal.service /proc/{processes[0]}/cgroup")


def stop(managers):
    managers[0].panal("dashboard stop")
    for server in managers:
        eventually(lambda: same(find_processes(server), [], f"the page's processes on {server.name}"), 120)
