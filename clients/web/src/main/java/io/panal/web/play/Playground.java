package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.Interrupts;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.model.SiteLimits;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/// Creates, finds and closes the playground sessions of this host, including the sessions that other processes
/// create.
public final class Playground {
    /// The default data directory for the playground's sessions and templates.
    public static final Path DIRECTORY = Path.of("/var/lib/panal-play");

    /// The directory in which `setup/host.sh` installs the programs that lessons use.
    private static final Path TOOLS = Path.of("/var/cache/panal/machine-tools");
    /// Limits the processes of one machine. The limit suffices for a daemon with two hundred small containers.
    private static final int MACHINE_PROCESSES_MAX = 4096;

    /// The maximum number of characters in a playground session's name.
    private static final int SESSION_NAME_LENGTH_MAX = 200;
    private static final Logger LOG = System.getLogger(Playground.class.getName());

    /// The data directory for the playground's sessions and templates.
    private final Path directory;
    /// The Panal installation directory from which the playground's machines run.
    private final Path home;
    /// The on-disk records of all playground sessions.
    private final SessionStore sessions;
    /// The built-in and custom cluster layouts with which a session can start.
    private final Templates templates;
    /// The resource and time limits of each playground session.
    private final SessionLimits limits;
    /// The time source for the sessions' creation and expiry.
    private final InstantSource clock;
    /// The playground sessions that this process has loaded, by secret key.
    private final Map<String, PlaySession> openSessionsByKey = new TreeMap<>();
    /// Makes the registry mirror, if attached, listen in a session's new subnet.
    private volatile Consumer<MachineSubnet> onNetworkReady = _ -> {};

    /// Creates a playground on a data directory, without accessing the disk.
    ///
    /// @param directory the directory for sessions and templates
    /// @param home the installation directory of the program that the machines run
    public Playground(Path directory, Path home, SessionLimits limits, InstantSource clock) {
        this.directory = directory;
        this.home = home;
        this.sessions = new SessionStore(directory.resolve("sessions"));
        this.templates = new Templates(directory.resolve("templates"));
        this.limits = limits;
        this.clock = clock;
    }

    /// Returns the playground's data directory, and creates the directory if necessary, accessible only to root.
    public Path directory() throws IOException {
        return Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /// Returns the resource and time limits that apply to each session.
    public SessionLimits limits() {
        return limits;
    }

    /// Returns the store of built-in and custom session templates.
    public Templates templates() {
        return templates;
    }

    /// Makes the registry mirror serve all existing and future sessions. Sessions that other processes create
    /// later need another call.
    public void attachMirror(RegistryMirror mirror) throws IOException {
        onNetworkReady = mirror::serve;
        for (PlaySession session : all()) {
            mirror.serve(session.subnet());
        }
    }

    /// Returns all sessions that are stored on disk, oldest first, and evicts deleted sessions from the cache.
    public List<PlaySession> all() throws IOException {
        var all = new ArrayList<PlaySession>();
        synchronized (openSessionsByKey) {
            var records = sessions.all();
            openSessionsByKey
                    .keySet()
                    .removeIf(key ->
                            records.stream().noneMatch(stored -> stored.key().equals(key)));
            for (SessionRecord record : records) {
                all.add(open(record));
            }
        }
        return all;
    }

    /// Returns the cached controller of a stored playground session, which is created on first use.
    private PlaySession open(SessionRecord record) throws IOException {
        PlaySession cached = openSessionsByKey.get(record.key());
        if (cached != null) {
            return cached;
        }
        var machines = Machines.at(MachineSite.forInstallation(
                        sessions.folder(record.number()).resolve(SessionStore.MACHINES_DIRECTORY), home)
                .withTools(TOOLS)
                .withLimits(new SiteLimits(limits.session(), MACHINE_PROCESSES_MAX)));
        var session = new PlaySession(sessions, record, machines, limits, subnet -> onNetworkReady.accept(subnet));
        openSessionsByKey.put(record.key(), session);
        return session;
    }

    /// Returns the session with this secret key.
    ///
    /// @throws HttpRefusal 404 if there is none
    public PlaySession session(String key) throws IOException {
        synchronized (openSessionsByKey) {
            PlaySession cached = openSessionsByKey.get(key);
            if (cached != null) {
                return cached;
            }
        }
        return all().stream()
                .filter(session -> session.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new HttpRefusal(404, RefusalText.NO_SUCH_SESSION.format()));
    }

    /// Creates a teacher's session without machines.
    ///
    /// @param name the session's name; empty for `session N`
    public PlaySession add(String name) throws IOException {
        return add(name, Optional.empty());
    }

    /// Creates a session without machines.
    ///
    /// @param student the owner; empty for a teacher's session
    /// @throws HttpRefusal 400 for an invalid name; 507 if the host has no free memory or subnet
    public PlaySession add(String name, Optional<Student> student) throws IOException {
        if (name.length() > SESSION_NAME_LENGTH_MAX || name.chars().anyMatch(Character::isISOControl)) {
            throw new HttpRefusal(400, RefusalText.SESSION_NAME_TOO_LONG.format(SESSION_NAME_LENGTH_MAX));
        }
        if (!HostMemory.hasRoomFor(1)) {
            throw new HttpRefusal(507, RefusalText.HOST_FULL_OF_SESSIONS.format());
        }
        try {
            var now = clock.instant();
            SessionRecord record = sessions.add(name, student, now, now.plus(limits.lifetime()));
            synchronized (openSessionsByKey) {
                return open(record);
            }
        } catch (MachineFailure full) {
            throw new HttpRefusal(507, String.valueOf(full.getMessage()));
        }
    }

    /// Deletes a session with all machines; idempotent. The deletion runs on a separate thread, and continues even
    /// if the caller is interrupted.
    public void close(PlaySession session) throws IOException {
        var closing = new FutureTask<Boolean>(() -> closeAndEvict(session));
        Thread.ofVirtual().name("close " + session.record().number()).start(closing);
        try {
            boolean _ = closing.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("a session could not be closed", failed.getCause());
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted while a session closes");
        }
    }

    /// Deletes a session with all machines, and removes the session from the cache. Returns whether the session
    /// was cached.
    private boolean closeAndEvict(PlaySession session) throws IOException {
        session.close();
        synchronized (openSessionsByKey) {
            return openSessionsByKey.remove(session.key()) != null;
        }
    }

    /// Moves the session's expiry to one full lifetime from now.
    public void extend(PlaySession session) throws IOException {
        session.extend(clock.instant());
    }

    /// Closes all expired sessions. A failure to close one session is logged, and does not stop the others.
    public void closeExpired() throws IOException {
        Instant now = clock.instant();
        for (PlaySession session : all()) {
            if (session.record().endsAt().isBefore(now)) {
                LOG.log(
                        Level.INFO,
                        () -> "session ended name=\"%s\""
                                .formatted(session.record().name()));
                try {
                    close(session);
                } catch (IOException | IllegalStateException failed) {
                    // Continue with the other sessions.
                    LOG.log(Level.WARNING, () -> "session not closed reason=" + failed.getMessage());
                }
            }
        }
    }
}
