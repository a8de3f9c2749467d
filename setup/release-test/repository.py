"""The apt repository from which the servers install, made as `panal release` makes it, with a key that is thrown away."""
import json
import shutil
import sys

from servers import MIRROR, STRANGER, TREE, WORK, eventually, expect, is_open, run, start

SITE, PORT = WORK / "site", 8000
PACKAGE = "panal_test_amd64.deb"


def make(name):
    """Signs the package with a new key, in the directory `name` of the site."""
    keys = ["env", f"GNUPGHOME={WORK / name}.keys"]
    (WORK / f"{name}.keys").mkdir(mode=0o700)
    (SITE / name).mkdir(parents=True)
    shutil.copy(WORK / PACKAGE, SITE / name)
    run(*keys, "gpg", "--batch", "--passphrase", "", "--quick-generate-key", "test@panal.test", "ed25519", "sign", "never")
    run(*keys, TREE / "setup/repository.sh", "test@panal.test", SITE / name, PACKAGE)


def serve():
    make("panal")
    start("site", sys.executable, "-m", "http.server", "--bind", STRANGER, "--directory", SITE, PORT)
    eventually(lambda: expect(is_open(STRANGER, PORT), "the repository's server does not listen"), 60)


def add(server, name="panal"):
    """As docs/guides/upgrade.md says. The key is always the genuine one."""
    server.sh(f"curl -fsSL -o /etc/apt/keyrings/panal.gpg http://{STRANGER}:{PORT}/panal/panal.gpg; "
              f"echo 'deb [signed-by=/etc/apt/keyrings/panal.gpg] http://{STRANGER}:{PORT}/{name} ./' >/etc/apt/sources.list.d/panal.list")


def boot_and_install(server):
    server.boot()
    server.write("/etc/panal/daemon.json", json.dumps({"registry-mirrors": [f"http://{MIRROR}"]}))
    server.sh(f"echo {server.address} {server.name} >>/etc/hosts")
    add(server)
    server.sh("apt-get update && apt-get install -y panal")
