package io.panal.machines.host;

import static io.panal.machines.host.HostCommand.shellQuote;

import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import io.panal.machines.store.MachineFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates the shell script that starts a local machine.
///
/// The script runs in a separate mount namespace, so the machine's mounts never appear on the host, and disappear
/// with the machine's last process.
final class StartScript {
    /// The path where `setup/host.sh` unpacks the `docker` CLI from Debian's package.
    private static final Path PACKAGED_CLIENT = Path.of("/var/cache/panal/docker-client/usr/bin/docker");

    /// The directories and settings that all machines share.
    private final MachineSite site;
    /// The local machine that the script starts.
    private final Machine machine;
    /// The directory with the machine's disk, log and OCI bundle.
    private final MachineFolder folder;

    StartScript(MachineSite site, Machine machine, MachineFolder folder) {
        this.site = site;
        this.machine = machine;
        this.folder = folder;
    }

    /// Returns the directory under `/run` with a machine's PID file, start lock and runc state.
    static Path runDirectory(MachineSite site, MachineName name) {
        return site.runDirectory().resolve("machines").resolve(name.text());
    }

    static Path runcStateDirectory(MachineSite site, MachineName name) {
        return runDirectory(site, name).resolve("runc");
    }

    /// Returns the file in which runc stores the PID of a machine's init process.
    static Path pidFile(MachineSite site, MachineName name) {
        return runDirectory(site, name).resolve("pid");
    }

    /// Returns the file that the start script locks while running. The script holds the lock until exit, even if
    /// the caller was killed.
    static Path lockFile(MachineSite site, MachineName name) {
        return runDirectory(site, name).resolve("starting");
    }

    /// Returns the whole script, which takes the start lock, mounts the disk and the root file system, and starts
    /// the init process.
    String text() throws IOException {
        return """
                # The lock outlives a caller that was killed: nobody clears a machine that is still being made.
                exec 9>%s
                flock -w 60 9 || { echo "another command is still starting it" >&2; exit 1; }
                %s%s%s""".formatted(
                        shellQuote(lockFile(site, machine.name())),
                        diskCommands(),
                        rootFileSystemCommands(),
                        initProcessCommands());
    }

    /// Returns the shell commands that create the machine's disk directories, on a loop-mounted ext4 image if the
    /// disk size is limited.
    private String diskCommands() {
        var bytes = machine.plan().limits().diskBytes();
        var image = bytes == 0
                ? ""
                : """
                if [ ! -e {IMAGE} ]; then
                    truncate -s {BYTES} {IMAGE}.new
                    mkfs.ext4 -q -F -E lazy_itable_init=1,lazy_journal_init=1 {IMAGE}.new
                    mv {IMAGE}.new {IMAGE}
                fi
                mount -o loop {IMAGE} {DISK}
                """.replace("{BYTES}", Long.toString(bytes))
                        .replace("{IMAGE}", shellQuote(folder.image()))
                        .replace("{DISK}", shellQuote(folder.disk()));
        return image
                + "mkdir -p %s %s %s\n"
                        .formatted(shellQuote(folder.upper()), shellQuote(folder.work()), shellQuote(folder.data()));
    }

    /// Returns the shell commands that mount the machine's root file system as an overlay on the host's `/`, with
    /// private host directories hidden.
    ///
    /// A directory created over a whiteout is opaque, so the host's files never appear there.
    ///
    /// Only the first start modifies files in the machine, because later the machine's user could have planted
    /// symlinks to files of this host.
    private String rootFileSystemCommands() throws IOException {
        var directories = MachineMounts.hiddenDirectories(site.storage());
        var hidden = directories.stream().map(HostCommand::shellQuote).collect(Collectors.joining(" "));
        var needed = new ArrayList<Path>();
        for (var path : site.visible()) {
            needed.add(Files.exists(path) ? path.toRealPath() : path);
        }
        return """
                upper=%1$s
                root=%2$s
                if [ ! -e "$upper.made" ]; then
                    for path in %3$s; do
                        path=$upper/$path
                        [ -d "${path%%/*}" ] || mkdir -p "${path%%/*}"
                        [ -e "$path" ] || mknod "$path" c 0 0
                    done
                    %6$s
                fi
                mount -t overlay panal -o "lowerdir=/,upperdir=$upper,workdir=%4$s" "$root"
                if [ ! -e "$upper.made" ]; then
                    for path in %3$s; do
                        [ -d "$root/$path" ] || mkdir "$root/$path"
                    done
                    chmod 700 "$root/root"
                    chmod 1777 "$root/var/tmp"
                    %7$s
                    %5$s
                    # A power cut of the machine's own disk must not leave these files empty.
                    if mountpoint -q "${upper%%/*}"; then sync -f "$upper"; fi
                    : >"$upper.made"
                fi
                """.formatted(
                        shellQuote(folder.upper()),
                        shellQuote(folder.root()),
                        hidden,
                        folder.work(),
                        dockerSymlinkCommand(),
                        HostSecrets.whiteoutScript(directories, needed),
                        HostSecrets.placeholderScript());
    }

    /// Returns the shell command that provides `docker` inside the machine. The first choice is the host's CLI,
    /// which needs no symlink, then the CLI that the launcher took from Debian's package, then `panal`.
    private static String dockerSymlinkCommand() {
        if (Stream.of("/usr/local/bin/docker", "/usr/bin/docker", "/bin/docker")
                .anyMatch(path -> Files.isExecutable(Path.of(path)))) {
            return ":";
        }
        var client = Files.isExecutable(PACKAGED_CLIENT) ? PACKAGED_CLIENT.toString() : "panal";
        return "mkdir -p \"$root/usr/local/bin\" && ln -sfn %s \"$root/usr/local/bin/docker\"".formatted(client);
    }

    /// Returns the shell commands that create the machine's runc container, connect the container to the bridge
    /// with a veth pair, and start the init process.
    private String initProcessCommands() {
        var address = machine.address();
        var subnet = machine.plan().subnet().orElseThrow();
        return """
                runc --root {RUNC} create --bundle {BUNDLE} --pid-file {PID} {NAME} </dev/null >>{LOG} 2>&1 9>&- || {
                    tail -n 3 {LOG} >&2
                    exit 1
                }
                pid=$(cat {PID})
                ip -batch - <<LINKS
                link add {CABLE} type veth peer name eth0 address {HARDWARE} netns $pid
                link set dev {CABLE} master {BRIDGE}
                link set dev {CABLE} up
                LINKS
                nsenter -t $pid -n ip -batch - <<LINKS
                link set dev lo up
                address add {ADDRESS}/{PREFIX} dev eth0
                link set dev eth0 up
                route add default via {GATEWAY}
                LINKS
                runc --root {RUNC} start {NAME} 9>&-
                """.replace("{RUNC}", shellQuote(runcStateDirectory(site, machine.name())))
                .replace("{BUNDLE}", shellQuote(folder.bundle()))
                .replace("{PID}", shellQuote(pidFile(site, machine.name())))
                .replace("{LOG}", shellQuote(folder.log()))
                .replace("{CABLE}", MachineBridge.hostVethName(address))
                .replace("{HARDWARE}", address.macAddress())
                .replace("{BRIDGE}", new MachineBridge(site, subnet).name())
                .replace("{ADDRESS}", address.toString())
                .replace("{PREFIX}", Integer.toString(subnet.prefix()))
                .replace("{GATEWAY}", subnet.gateway().toString())
                .replace("{NAME}", shellQuote(machine.name().text()));
    }
}
