package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The computer of a user who has no root, no Java and no docker client, made of this host's files.
///
/// @param home the directory that the user sees as `/home/ana`
record Laptop(Path home) {
    /// The script that enters the laptop. Its arguments are the home directory, the JDK, and the user's script.
    private static final String ENTRY = """
            cd "$0"
            chown -R 54321:54321 .
            mount -t tmpfs -o mode=755 tmpfs /home
            mkdir /home/ana
            mount --no-canonicalize --bind . /home/ana
            mount --bind .passwd /etc/passwd
            mount --bind .hosts /etc/hosts
            for jdk in "$1" /usr/lib/jvm; do [ ! -d "$jdk" ] || mount -t tmpfs tmpfs "$jdk"; done
            [ ! -e /usr/bin/docker ] || mount --bind /dev/null /usr/bin/docker
            setpriv --reuid 54321 --regid 54321 --clear-groups env -i -C /home/ana HOME=/home/ana PATH=/usr/bin:/bin bash -ec "$2"
            """;

    /// Creates the home directory, with the packages in `Downloads`.
    ///
    /// @param server the IP address of `shop.example.com`
    static Laptop create(Path home, Path packages, String server) throws IOException {
        Files.createDirectories(home);
        Commands.run("cp", "-R", packages.toString(), home.resolve("Downloads").toString())
                .requireSuccess();
        Files.writeString(home.resolve(".passwd"), "ana:x:54321:54321::/home/ana:/bin/bash\n");
        Files.writeString(home.resolve(".hosts"), "127.0.0.1 localhost\n%s shop.example.com\n".formatted(server));
        Files.copy(Path.of("src/test/resources/laptop.py"), home.resolve("laptop.py"));
        return new Laptop(home);
    }

    /// Runs a Bash script as the user. Background processes end with the script.
    ProcessResult run(String script) {
        return Commands.run(
                Map.of(),
                List.of(
                        "unshare",
                        "--mount-proc",
                        "--pid",
                        "--kill-child",
                        "sh",
                        "-ec",
                        ENTRY,
                        home.toString(),
                        System.getProperty("java.home"),
                        script),
                Duration.ofMinutes(20));
    }

    /// Runs a script with the unpacked client on the path, and returns the output. The script must succeed.
    String runWithClient(String script) {
        return run("PATH=$HOME/panal-client:$PATH\n" + script).requireSuccess();
    }
}
