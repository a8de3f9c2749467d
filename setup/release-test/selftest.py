"""The parts `selftest` and `arm64`: `panal selftest` of the packages."""
import sys

import repository
from servers import TREE, WORK, Server, run, same, say

sys.path.append(str(TREE / "setup"))
import kernel_test

SERVERS = [Server(15, is_virtual=False), Server(16, is_virtual=True, counts_instructions=True)]


def check_server(server: Server) -> int:
    """Runs the self-test beside the package's own daemon, and returns the number of its checks."""
    daemon = server.sh("systemctl is-active panal; systemctl show -P MainPID panal").split()[1]
    report = kernel_test.validate(server.sh(f"panal {' '.join(kernel_test.ARGUMENTS)}", timeout=3600))
    same(server.sh("systemctl show -P MainPID panal"), daemon, "the process of the server's daemon")
    return len(report["Checks"])


def check_servers():
    remarks = []
    for server in SERVERS:
        repository.boot_and_install(server)
        remarks.append(f"{check_server(server)} checks on {server.describe_kernel()}")
    return "; ".join(remarks)


def check_arm64(package):
    run(TREE / "setup/release-test/arm64.sh", package, WORK / "arm64")
    say("running the self-test on arm64")
    return kernel_test.run_in_machine("6.12", WORK / "arm64")
