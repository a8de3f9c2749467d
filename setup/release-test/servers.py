"""The servers of `./test release`, and the network around them.

This process is the outside: it routes between the servers, and has the registries and the clients. Its addresses
10.107.N.1 are the servers' neighbours, but no nodes; STRANGER is somebody on the internet.
"""
import concurrent.futures
import contextlib
import http.client
import ipaddress
import os
import pathlib
import shlex
import socket
import subprocess
import time

TREE = pathlib.Path(__file__).resolve().parents[2]
CACHE = pathlib.Path(os.environ.get("PANAL_CACHE", "/var/cache/panal")) / "release-test"
DEBIAN, CLOUD, LOGS = CACHE / "debian-13", CACHE / "cloud", TREE / "target/release-test"
WORK = pathlib.Path(f"/var/tmp/panal-it-{os.environ.get('PANAL_TEST_RUN')}release")
STRANGER, MIRROR = "198.51.100.1", "198.51.100.1:5000"
# The subnet of the bridge `lan`, where servers that share a moving address have a second interface.
LAN = ipaddress.ip_network("192.0.2.0/24")
# Seconds. An emulated processor that shares its core needs minutes where a real one needs seconds.
TIMEOUT = 600


class Failed(Exception):
    pass


class Skipped(Exception):
    pass


def expect(holds, complaint):
    if not holds:
        raise Failed(complaint)


def same(found, desired, what):
    expect(found == desired, f"{what}: {found!r} instead of {desired!r}")


def run(*words, fails=False, input="", description=None, timeout=2 * TIMEOUT):
    """Returns the command's output; with `fails`, it must fail, and its errors are returned too."""
    words, began = [str(word) for word in words], time.monotonic()
    description = description or shlex.join(words)
    try:
        done = subprocess.run(words, input=input, capture_output=True, text=True, errors="replace", timeout=timeout)
    except subprocess.TimeoutExpired as late:
        raise Failed(f"{description}: no end after {timeout} s") from late
    output = (done.stdout + done.stderr).strip()
    note(f"{description}  [{done.returncode}, {time.monotonic() - began:.0f} s]\n{output[-6000:]}".strip())
    expect(bool(done.returncode) == fails, f"{description}: status {done.returncode}: {output[-1500:]}")
    return output if fails else done.stdout.strip()


def say(text):
    print(time.strftime("%H:%M:%S"), text, flush=True)


def note(text):
    with open(LOGS / "commands.log", "a") as log:
        print(time.strftime("%H:%M:%S"), text, file=log)


def start(name, *words, **settings):
    """Starts a program that runs until the test ends. In a session of its own, it gets its own share of the processors."""
    with open(LOGS / f"{name}.log", "a") as log:
        return subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=os.environ | settings,
                                start_new_session=True)


def eventually(action, timeout=TIMEOUT, pause=3):
    """Repeats an action until it no longer fails."""
    end = time.monotonic() + timeout
    while True:
        try:
            return action()
        except Failed:
            if time.monotonic() > end:
                raise
            time.sleep(pause)


def each(items, action):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(action, items))


def get(address, port, path="/"):
    """A page, as the stranger gets it."""
    connection = http.client.HTTPConnection(address, port, timeout=20, source_address=(STRANGER, 0))
    try:
        connection.request("GET", path)
        return connection.getresponse().read().decode().strip()
    except (OSError, http.client.HTTPException) as error:
        raise Failed(f"http://{address}:{port}{path} does not respond to {STRANGER}: {error!r}") from error
    finally:
        connection.close()


def is_open(address, port, source=STRANGER):
    with contextlib.suppress(OSError), socket.create_connection((address, port), 8, (source, 0)):
        return True
    return False


class Server:
    """A Debian 13 with systemd: a virtual machine with an old kernel of Debian, or namespaces on this host's.

    `counts_instructions` gives an emulated CPU the clock that setup/vm.sh describes. It suits only a server without peers.
    `files` is the directory with a virtual machine's disk, kernel and key.
    """

    def __init__(self, number, is_virtual, is_on_lan=False, counts_instructions=False, files=DEBIAN):
        self.name, self.is_virtual, self.network = f"server-{number}", is_virtual, f"10.107.{number}."
        self.address, self.gateway, self.place = self.network + "2", self.network + "1", WORK / self.name
        self.lan_address, self.lan_port = LAN[100 + number] if is_on_lan else None, f"lan-{number}"
        self.emulator, self.counts_instructions, self.files = None, counts_instructions, files
        self.ssh = ["ssh", "-F", "none", "-i", files / "key", "-S", f"/run/{self.name}.ssh", "-o", "StrictHostKeyChecking=no",
                    "-o", "UserKnownHostsFile=/dev/null", "-o", "LogLevel=error", "-o", "BatchMode=yes", f"root@{self.address}"]

    def boot(self):
        if self.is_virtual:
            self.boot_machine()
        else:
            # dpkg replaces files and changes none, so the programs can be hard links.
            run("sh", "-ec", """mkdir -p "$1/root"; cp "$0/made" "$1"; cd "$0/root"
                for name in *; do case $name in usr | srv) ! cp -al "$name" "$1/root" || continue ;; esac; cp -a "$name" "$1/root"; done""",
                DEBIAN / "server", self.place, description=f"copy the files of {self.name}")
            (self.place / "root/etc/hostname").write_text(self.name + "\n")
            start(self.name, TREE / "setup/fresh.sh", "--boot", self.place, "sleep", "infinity", FRESH_NETWORK=self.network)
            self.connect()
            if self.lan_address:
                self.plug_into_lan()

    def plug_into_lan(self):
        # setup/fresh.sh names the namespace fresh-ID, and this end of its link ID-h.
        namespace = "fresh-" + run("ip", "-o", "address", "show", "to", self.gateway).split()[1].removesuffix("-h")
        # The servers share a machine-id, from which udev would derive the same MAC address for all.
        mac = "02:00:" + self.lan_address.packed.hex(":")
        run("ip", "link", "add", self.lan_port, "master", "lan", "up", "type", "veth", "peer", "name", "eth1", "address", mac, "netns", namespace)
        self.sh(f"ip address add {self.lan_address}/24 dev eth1; ip link set eth1 up")

    def boot_machine(self):
        run("qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", self.files / "disk.img", f"{self.place}.disk")
        run("sh", "-ec", f"ip tuntap add {self.name} mode tap; ip address add {self.gateway}/24 dev {self.name}; ip link set {self.name} up")
        if self.lan_address:
            run("sh", "-ec", f"ip tuntap add {self.lan_port} mode tap; ip link set {self.lan_port} master lan up")
        self.power_on()

    def power_on(self):
        clock = ["-icount", "shift=0"] if self.counts_instructions else []
        processor = ["-accel", "kvm", "-cpu", "host", "-smp", 2] if has_kvm() else ["-accel", "tcg", "-cpu", "Westmere", *clock]
        taps = [self.name, self.lan_port] if self.lan_address else [self.name]
        cards = [word for tap in taps for word in (
            "-netdev", f"tap,id={tap},ifname={tap},script=no,downscript=no", "-device", f"virtio-net-pci,netdev={tap},romfile=")]
        # These defences only slow an emulated processor down; it translates a program anew at each random address.
        line = (f"console=ttyS0 quiet mitigations=off norandmaps init_on_alloc=0 cryptomgr.notests net.ifnames=0 systemd.hostname={self.name} "
                f"root=/dev/vda address={self.address} gateway={self.gateway} lan={self.lan_address or ''}")
        self.emulator = start(
            self.name, "qemu-system-x86_64", "-machine", "q35", *processor, "-m", "2G", "-nodefaults", "-display", "none", "-serial", "stdio",
            "-kernel", self.files / "vmlinuz", "-initrd", self.files / "initrd", "-append", line, "-device", "virtio-rng-pci",
            "-drive", f"file={self.place}.disk,if=virtio,cache=unsafe", *cards)
        self.connect()

    def cut_power(self):
        """Kills the virtual machine. Its disk keeps only what its kernel has written."""
        self.emulator.kill()
        self.emulator.wait()
        run(*self.ssh, "-O", "exit")

    def describe_kernel(self):
        """Returns the kernel's release. Fails if a virtual machine lacks systemd or cgroup v2."""
        if self.is_virtual:
            same(self.sh("cat /proc/1/comm; stat -f -c %T /sys/fs/cgroup").split(), ["systemd", "cgroup2fs"], f"the system of {self.name}")
        return self.sh("uname -sr")

    def connect(self):
        """One connection carries all commands, and Panal's socket for this host's client."""
        eventually(lambda: run(*self.ssh, "-M", "-f", "-N", "-o", "ConnectTimeout=60", "-o", "StreamLocalBindUnlink=yes",
                               "-E", LOGS / "ssh.log", "-o", "ControlPersist=yes", "-L", f"/run/{self.name}.sock:/run/panal/docker.sock",
                               description=f"connect to {self.name}"))
        self.sh("systemctl is-system-running --wait || systemctl --failed")

    def reboot(self):
        before = self.sh("cat /proc/sys/kernel/random/boot_id")
        self.sh("systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
        run(*self.ssh, "-O", "exit")
        eventually(lambda: expect(self.sh("cat /proc/sys/kernel/random/boot_id", timeout=60) != before, f"{self.name} has not rebooted"))
        self.connect()
        same(self.sh("journalctl -b -1 -u panal -o cat | sed -n 's/.*daemon stopping host=//p' | tail -1"), "stopping", "what the daemon knew of its host")

    def sh(self, script, **options):
        return run(*self.ssh, f"set -e; export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8; {script}", description=f"{self.name}# {script}", **options)

    def write(self, path, text):
        self.sh(f"mkdir -p {os.path.dirname(path)}; cat >{path}", input=text)

    def copy(self, file):
        run("sh", "-c", f'"$@" "cat >{file.name}" <"$0"', file, *self.ssh, description=f"copy {file.name} to {self.name}")

    def save_journal(self):
        with contextlib.suppress(subprocess.TimeoutExpired), open(LOGS / f"{self.name}.journal", "w") as journal:
            subprocess.run([*self.ssh, "journalctl --merge -u panal -u docker"], stdin=subprocess.DEVNULL, stdout=journal, stderr=journal, timeout=60)

    def remove(self):
        if self.emulator:
            self.emulator.kill()
        elif self.place.exists():
            run(TREE / "setup/fresh.sh", "--rm", self.place)

    def docker(self, line, **options):
        """Asks this server's Panal. The client runs outside, where it starts fifty times faster."""
        return run("docker", "-H", f"unix:///run/{self.name}.sock", *shlex.split(line), description=f"{self.name}> docker {line}", **options)

    def panal(self, line):
        return self.sh(f"DOCKER_HOST=unix:///run/panal/docker.sock panal {line}")

    def needs_kernel(self):
        if not self.is_virtual:
            raise Skipped("it needs a virtual machine")


def has_kvm():
    # Some clouds' machines have a /dev/kvm without the processor's help, which takes only kernels that are made for it.
    return os.access("/dev/kvm", os.W_OK) and not {"vmx", "svm"}.isdisjoint(pathlib.Path("/proc/cpuinfo").read_text().split())


def fetch_pebble():
    """Returns the directory with Pebble's programs. Only the first call needs the internet."""
    return run("sh", "-c", '. "$0" && panal_https_programs', TREE / "setup/host.sh") + "/usr/bin"


def start_registry(name, address, tls=""):
    """Debian's registry; all of them serve the same images."""
    settings = WORK / f"{name}.yml"
    settings.write_text(f"version: 0.1\nstorage: {{filesystem: {{rootdirectory: {WORK}/registry}}}}\nhttp: {{addr: '{address}', {tls}}}\n")
    process = start(name, "docker-registry", "serve", settings, OTEL_TRACES_EXPORTER="none")
    eventually(lambda: expect(is_open(*address.split(":")), f"the registry at {address} does not listen"), 60)
    return process
