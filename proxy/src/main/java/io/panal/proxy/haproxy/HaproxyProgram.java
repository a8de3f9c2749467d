package io.panal.proxy.haproxy;

import static java.lang.System.Logger.Level.INFO;

import io.panal.core.text.Printable;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the distribution's HAProxy, and installs it on a host with apt that has none. Only one thread may use it.
final class HaproxyProgram {
    private static final System.Logger LOG = System.getLogger(HaproxyProgram.class.getName());
    private static final Duration INSTALL_AGAIN = Duration.ofMinutes(10);

    /// The launcher's functions install a package without starting its service; nor shall the next boot start it.
    private static final String INSTALL =
            ". \"$PANAL_HOME/host.sh\" && panal_needs haproxy:haproxy && { systemctl disable haproxy >/dev/null 2>&1 || :; }";

    private Optional<Thread> installing = Optional.empty();
    private Deadline nextInstall = Deadline.after(Duration.ZERO);
    private volatile String failure = "";

    /// Does not wait for an installation.
    ///
    /// @throws IOException if there is none yet, with a message for the user
    Path find() throws IOException {
        if (installing.filter(Thread::isAlive).isEmpty()) {
            Optional<Path> found = Stream.of(
                            (Objects.requireNonNullElse(System.getenv("PATH"), "") + ":/usr/sbin").split(":"))
                    .filter(directory -> directory.startsWith("/"))
                    .map(directory -> Path.of(directory, "haproxy"))
                    .filter(Files::isExecutable)
                    .findFirst();
            if (found.isPresent()) {
                return found.get();
            }
            if (!nextInstall.isOver()) {
                throw new IOException(
                        "HAProxy is missing: install version 2.6 or later with Lua, on Debian with apt-get install haproxy"
                                + failure);
            }
            nextInstall = Deadline.after(INSTALL_AGAIN);
            installing = Optional.of(Thread.ofVirtual().name("haproxy-install").start(this::install));
        }
        throw new IOException("HAProxy is missing, and is being installed with apt-get");
    }

    private void install() {
        LOG.log(INFO, "installing the package haproxy, because the swarm has routes");
        try {
            Process process = new ProcessBuilder("sh", "-c", INSTALL)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            failure = process.waitFor() == 0
                    ? ""
                    : " (%s)".formatted(Printable.line(said.substring(said.lastIndexOf('\n') + 1), 200));
        } catch (IOException failed) {
            failure = " (%s)".formatted(failed.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
