package io.panal.machines;

import io.panal.machines.model.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A simulated remote host with a real SSH server. The host has separate network and PID namespaces, and an
/// overlay file system on this host's files.
final class SshHost implements AutoCloseable {
    private static final String SETUP_SCRIPT = """
            set -e
            ip netns add panal-ssh
            ip link add panal-ssh type veth peer name eth0 netns panal-ssh
            ip address add {NETWORK}.1/24 dev panal-ssh
            ip link set panal-ssh up
            ip -n panal-ssh address add {NETWORK}.2/24 dev eth0
            ip -n panal-ssh link set eth0 up
            ip -n panal-ssh link set lo up
            ssh-keygen -q -t ed25519 -N '' -f {PLACE}/key
            """;
    private static final String SERVER_SCRIPT = """
            set -e
            cd {PLACE}
            mount -t tmpfs tmpfs top
            mkdir top/upper top/work
            mount -t overlay -o lowerdir=/,upperdir=$PWD/top/upper,workdir=$PWD/top/work overlay root
            mount -t proc proc root/proc
            mount --rbind /dev root/dev
            for path in {JAVA} {CLASSES}; do mkdir -p root$path; mount --rbind $path root$path; done
            mkdir -p -m 700 root/root root/root/.ssh root/etc/dropbear
            mkdir -p root/run/systemd/system root/run/panal
            install -m 600 key.pub root/root/.ssh/authorized_keys
            rm -rf root/usr/lib/panal root/etc/panal
            mkdir -p root/usr/lib/panal
            cat >root/usr/lib/panal/panal <<'END'
            #!/bin/sh
            exec {JAVA}/bin/java -XX:TieredStopAtLevel=1 -cp {CLASSES} io.panal.machines.StandInDaemon "$@" --data-root /root
            END
            cat >root/usr/bin/apt-get <<'END'
            #!/bin/sh
            for word in "$@"; do last=$word; done
            case $* in *--simulate*) ;; *) cp "$last" /root/installed ;; esac
            END
            cat >root/usr/bin/dpkg-query <<'END'
            #!/bin/sh
            [ -e /root/installed ] || exit 1
            case $* in *Status*) echo 'ii ' ;; *) echo 1.2.3 ;; esac
            END
            cat >root/usr/bin/systemctl <<'END'
            #!/bin/sh
            [ "$1" = restart ] || exit 0
            [ ! -e /root/pid ] || kill "$(cat /root/pid)"
            line=$(sed -n 's/^ExecStart=\\(.*\\) \\$PANAL_OPTIONS$/\\1/p' /etc/systemd/system/panal.service.d/*.conf)
            setsid sh -c "exec $line" </dev/null >/root/log 2>&1 &
            echo $! >/root/pid
            END
            chmod 755 root/usr/lib/panal/panal root/usr/bin/apt-get root/usr/bin/dpkg-query root/usr/bin/systemctl
            exec chroot root dropbear -F -E -R -s -p 22
            """;

    private final Path directory;
    private final String network;
    private final Process server;

    private SshHost(Path place, String network, Process server) {
        this.directory = place;
        this.network = network;
        this.server = server;
    }

    /// Creates the host, and waits until the SSH server is ready.
    ///
    /// @param network the first three octets of the subnet; this host gets `.1` and the SSH host `.2`
    static SshHost start(String network) throws Exception {
        var place = Lab.createTempDirectory();
        Files.createDirectory(place.resolve("top"));
        Files.createDirectory(place.resolve("root"));
        sh(expandPlaceholders(SETUP_SCRIPT, place, network));
        var server = new ProcessBuilder(
                        "ip",
                        "netns",
                        "exec",
                        "panal-ssh",
                        "unshare",
                        "--mount",
                        "--uts",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--propagation",
                        "private",
                        "sh",
                        "-c",
                        expandPlaceholders(SERVER_SCRIPT, place, network))
                .redirectErrorStream(true)
                .start();
        var output = server.inputReader();
        for (var line = output.readLine();
                !String.valueOf(line).contains("Not backgrounding");
                line = output.readLine()) {
            if (line == null) {
                throw new IOException("no SSH server");
            }
        }
        return new SshHost(place, network, server);
    }

    private static String expandPlaceholders(String script, Path place, String network) {
        return script.replace("{NETWORK}", network)
                .replace("{PLACE}", place.toString())
                .replace("{JAVA}", System.getProperty("java.home"))
                .replace("{CLASSES}", Lab.testClassesDirectory().toString());
    }

    Address address() throws IOException {
        return Address.parse(network + ".2");
    }

    /// Returns the path of the private key that the SSH server accepts.
    String privateKeyPath() {
        return directory.resolve("key").toString();
    }

    /// Returns a path in the fixture's temporary directory, which [#close] deletes.
    Path file(String name) {
        return directory.resolve(name);
    }

    @Override
    public void close() throws Exception {
        server.destroyForcibly().waitFor();
        sh("ip netns delete panal-ssh; ip link delete panal-ssh 2>/dev/null; rm -rf --one-file-system " + directory);
    }

    private static void sh(String script) throws Exception {
        new ProcessBuilder("sh", "-c", script).inheritIO().start().waitFor();
    }
}
