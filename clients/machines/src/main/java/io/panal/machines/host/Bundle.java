package io.panal.machines.host;

import static io.panal.machines.store.StoreJson.object;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.CgroupShares;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineLimits;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSite;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import io.panal.machines.store.StoreJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Writes the OCI bundle of a local machine, from which runc creates the namespaces, mounts and cgroups.
final class Bundle {
    /// The path of the init script inside the machine.
    private static final String INIT_SCRIPT_PATH = "/run/panal-init";
    /// The default `PATH` of the processes inside a machine.
    private static final String SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    /// The directory of the daemon's TLS certificates inside the machine; docker-machine uses `/etc/docker` for
    /// the same files.
    private static final String CERTIFICATES = "/run/panal-tls";
    private static final long CPU_PERIOD_MICROSECONDS = 100_000;
    private static final long CPU_QUOTA_MICROSECONDS_MIN = 1_000;
    /// The capabilities that a machine does not get, because no namespace confines their effects: setting the
    /// host's clock, and changing or replacing the kernel.
    private static final List<String> DROPPED_CAPABILITIES =
            List.of("CAP_SYS_TIME", "CAP_SYS_MODULE", "CAP_SYS_RAWIO", "CAP_SYS_BOOT");
    /// The paths outside `/proc/sys` that control the host's kernel and hardware, and are therefore read-only in a
    /// machine.
    private static final List<String> READ_ONLY_HOST_PATHS = List.of(
            "/proc/sysrq-trigger",
            "/proc/acpi",
            "/proc/bus",
            "/proc/fs",
            "/proc/irq",
            "/proc/scsi",
            "/sys/bus",
            "/sys/devices/system",
            "/sys/firmware",
            "/sys/kernel",
            "/sys/module",
            "/sys/power");

    /// The settings that all machines share, such as the daemon's command and environment.
    private final MachineSite site;
    /// The local machine for which the OCI bundle is written.
    private final Machine machine;
    /// The machine's directory on the host, which receives the OCI bundle.
    private final MachineFolder folder;

    Bundle(MachineSite site, Machine machine, MachineFolder folder) {
        this.site = site;
        this.machine = machine;
        this.folder = folder;
    }

    /// Returns the path of a machine's cgroup, relative to the root of each cgroup hierarchy.
    static String cgroupPath(MachineSite site, MachineName name) {
        return "/%s/%s".formatted(site.key(), name);
    }

    /// Writes the machine's init script and the `config.json` for runc.
    void write() throws IOException {
        Files.createDirectories(folder.bundle());
        MachineStorage.writeAtomically(folder.bundle().resolve("init"), InitScript.text());
        MachineStorage.writeAtomically(
                folder.bundle().resolve("config.json"), StoreJson.pretty(configuration()) + "\n");
    }

    /// Builds the machine's OCI runtime spec, the content of `config.json`.
    private Map<String, Object> configuration() throws IOException {
        var capabilities = OwnCapabilities.ofProcess().stream()
                .filter(name -> !DROPPED_CAPABILITIES.contains(name))
                .toList();
        return object(
                "ociVersion", "1.0.2",
                "hostname", machine.name().text(),
                "root", object("path", folder.root().toString(), "readonly", false),
                "process",
                        object(
                                "terminal", false,
                                "user", object("uid", 0, "gid", 0),
                                "args", command(),
                                "env", environment(),
                                "cwd", "/",
                                "noNewPrivileges", false,
                                "capabilities",
                                        object(
                                                "bounding", capabilities,
                                                "effective", capabilities,
                                                "permitted", capabilities)),
                "mounts", mounts(),
                "linux",
                        object(
                                "cgroupsPath", cgroupPath(site, machine.name()),
                                "namespaces",
                                        Stream.of("pid", "network", "ipc", "uts", "mount", "cgroup")
                                                .map(type -> object("type", type))
                                                .toList(),
                                "resources", resources(machine.plan().limits()),
                                "readonlyPaths", readOnlyPaths(),
                                "devices", devices()));
    }

    /// Returns the paths of the kernel settings that a machine must not change.
    ///
    /// `/proc/sys/net` stays writable, because these settings belong to the machine's network namespace, and the
    /// daemon changes the settings.
    private static List<String> readOnlyPaths() throws IOException {
        var ofHost = Directories.list(Path.of("/proc/sys")).stream()
                .filter(group -> !group.endsWith("net"))
                .map(Path::toString);
        return Stream.concat(ofHost, READ_ONLY_HOST_PATHS.stream()).toList();
    }

    /// Returns the command line of the machine's PID 1: the init script, followed by the daemon's command.
    private List<String> command() {
        var command = new ArrayList<>(List.of("/bin/sh", INIT_SCRIPT_PATH));
        command.addAll(site.daemon());
        command.addAll(List.of(
                "--host",
                "unix:///run/panal/docker.sock",
                "--host",
                "tcp://0.0.0.0:" + Machine.ENGINE_PORT,
                "--tlsverify",
                "--tlscacert",
                CERTIFICATES + "/ca.pem",
                "--tlscert",
                CERTIFICATES + "/server.pem",
                "--tlskey",
                CERTIFICATES + "/server-key.pem",
                "--data-root",
                "/var/lib/panal",
                "--exec-root",
                "/run/panal"));
        command.addAll(machine.plan().engine().arguments());
        return command;
    }

    /// Returns the environment variables of the machine's init process, each as `NAME=value`.
    private List<String> environment() {
        var variables = new LinkedHashMap<String, String>();
        variables.put("PATH", SEARCH_PATH);
        variables.put("HOME", "/root");
        variables.put("LANG", "C.UTF-8");
        variables.put("container", "panal");
        variables.putAll(site.environment());
        var environment = new ArrayList<String>();
        variables.forEach((name, value) -> environment.add(name + "=" + value));
        environment.addAll(machine.plan().engine().environment());
        return environment;
    }

    /// Builds the `mounts` list of the machine's OCI runtime spec.
    private List<Object> mounts() throws IOException {
        var mounts = new ArrayList<>();
        mounts.add(mount("/proc", "proc", "proc", List.of()));
        mounts.add(mount("/dev", "tmpfs", "tmpfs", List.of("nosuid", "mode=755", "size=65536k")));
        List<String> terminalOptions =
                List.of("nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5");
        mounts.add(mount("/dev/pts", "devpts", "devpts", terminalOptions));
        mounts.add(mount("/dev/shm", "tmpfs", "shm", List.of("nosuid", "nodev", "mode=1777")));
        mounts.add(mount("/dev/mqueue", "mqueue", "mqueue", List.of("nosuid", "noexec", "nodev")));
        mounts.add(mount("/sys", "sysfs", "sysfs", List.of("nosuid", "noexec", "nodev")));
        mounts.add(mount("/sys/fs/cgroup", "cgroup", "cgroup", List.of("nosuid", "noexec", "nodev", "rw")));
        mounts.add(mount("/run", "tmpfs", "tmpfs", List.of("nosuid", "nodev", "mode=755")));
        mounts.add(mount("/tmp", "tmpfs", "tmpfs", List.of("nosuid", "nodev", "mode=1777")));
        mounts.add(bind(folder.data(), "/var/lib/panal", "rw"));
        mounts.add(bind(folder.log(), "/var/log/panal.log", "rw"));
        mounts.add(bind(folder.bundle().resolve("init"), INIT_SCRIPT_PATH, "ro"));
        for (var file : EtcFiles.NAMES) {
            mounts.add(bind(folder.injectedFiles().resolve(file), "/etc/" + file, "rw"));
        }
        for (var file : List.of("ca.pem", "server.pem", "server-key.pem")) {
            mounts.add(bind(folder.path().resolve(file), CERTIFICATES + "/" + file, "ro"));
        }
        for (var path : MachineMounts.current().pathsToBindMount(site.visible(), site.storage())) {
            mounts.add(bind(path, path.toString(), "ro"));
        }
        return mounts;
    }

    /// Builds an OCI spec entry for a recursive bind mount; `access` is `ro` or `rw`.
    private static Map<String, Object> bind(Path source, String destination, String access) {
        return mount(destination, "bind", source.toString(), List.of("rbind", access));
    }

    /// Builds one entry of the OCI runtime spec's `mounts` list.
    private static Map<String, Object> mount(String destination, String type, String source, List<String> options) {
        return object("destination", destination, "type", type, "source", source, "options", options);
    }

    /// Builds the OCI runtime spec's cgroup limits for the machine's memory, CPU and processes.
    private Map<String, Object> resources(MachineLimits limits) throws IOException {
        var resources = object("devices", List.of(object("allow", true, "access", "rwm")));
        if (limits.memoryBytes() > 0) {
            resources.put("memory", object("limit", limits.memoryBytes()));
        }
        if (limits.nanoCpus() > 0) {
            var quota =
                    Math.max(limits.nanoCpus() / (1_000_000_000 / CPU_PERIOD_MICROSECONDS), CPU_QUOTA_MICROSECONDS_MIN);
            resources.put("cpu", object("quota", quota, "period", CPU_PERIOD_MICROSECONDS));
        }
        if (CgroupPaths.hasController("pids")) {
            // A machine cannot see all of the host's PID limits, and the daemon can reserve processes only below a
            // visible limit.
            long configuredLimit = site.limits().machineProcesses();
            long processLimit = configuredLimit > 0
                    ? configuredLimit
                    : new CgroupShares().processesOfHost().limit() * 3 / 4;
            resources.put("pids", object("limit", processLimit));
        }
        return resources;
    }

    /// Returns the devices that a machine gets besides runc's defaults: the kernel log, FUSE and TUN.
    private static List<Object> devices() {
        var devices = new ArrayList<>();
        devices.add(device("/dev/kmsg", 1, 11));
        devices.add(device("/dev/fuse", 10, 229));
        devices.add(device("/dev/net/tun", 10, 200));
        return devices;
    }

    /// Builds an OCI spec entry for a character device that only root may use.
    private static Map<String, Object> device(String path, int major, int minor) {
        return object("path", path, "type", "c", "major", major, "minor", minor, "fileMode", 0600, "uid", 0, "gid", 0);
    }
}
