package io.panal.web.play;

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

/// All sessions of this host, including those that other processes create.
public final class Playground {
    /// The default directory for sessions.
    public static final Path DIRECTORY = Path.of("/var/lib/panal-play");

    /// Where `setup/host.sh` puts the programs that lessons use.
    private static final Path TOOLS = Path.of("/var/cache/panal/machine-tools");
    /// Enough for a daemon with two hundred small containers.
    private static final int MACHINE_PROCESSES_MAX = 4096;

    private static final int SESSION_NAME_LENGTH_MAX = 200;
    private static final Logger LOG = System.getLogger(Playground.class.getName());

    private final Path directory;
    private final Path home;
    private final SessionStore sessions;
    private final Templates templates;
    private final SessionLimits limits;
    private final InstantSource clock;
    private final Map<String, PlaySession> openSessionsByKey = new TreeMap<>();
    private volatile Consumer<MachineSubnet> onNetworkReady = _ -> {};

    /// @param directory the directory for its sessions and templates
    /// @param home      the program's directory, which machines run
    public Playground(Path directory, Path home, SessionLimits limits, InstantSource clock) {
        this.directory = directory;
        this.home = home;
        this.sessions = new SessionStore(directory.resolve("sessions"));
        this.templates = new Templates(directory.resolve("templates"));
        this.limits = limits;
        this.clock = clock;
    }

    /// The directory for sessions, templates and other data. It is created if necessary, readable only by root.
    public Path directory() throws IOException {
        return Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    public SessionLimits limits() {
        return limits;
    }

    public Templates templates() {
        return templates;
    }

    /// Provides images to all sessions, existing and future ones. Those that other processes create need
    /// another call.
    public void attachMirror(RegistryMirror mirror) throws IOException {
        onNetworkReady = mirror::serve;
        for (PlaySession session : all()) {
            mirror.serve(session.subnet());
        }
    }

    /// The oldest session comes first.
    public List<PlaySession> all() throws IOException {
        var all = new ArrayList<PlaySession>();
        synchronized (openSessionsByKey) {
            var records = sessions.all();
            openSessionsByKey.keySet()
                    .removeIf(
                            key -> records.stream().noneMatch(stored -> stored.key().equals(key)));
            for (SessionRecord record : records) {
                all.add(open(record));
            }
        }
        return all;
    }

    private PlaySession open(SessionRecord record) throws IOException {
        PlaySession cached = openSessionsByKey.get(record.key());
        if (cached != null) {
            return cached;
        }
        var machines = Machines.at(
                MachineSite.forInstallation(sessions.folder(record.number()).resolve(SessionStore.MACHINES_DIRECTORY), home)
                        .withTools(TOOLS)
                        .withLimits(new SiteLimits(limits.session(), MACHINE_PROCESSES_MAX)));
        var session = new PlaySession(sessions, record, machines, limits, subnet -> onNetworkReady.accept(subnet));
        openSessionsByKey.put(record.key(), session);
        return session;
    }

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
                .orElseThrow(() -> new HttpRefusal(404, "this session does not exist; it may have ended"));
    }

    /// Creates a teacher's session without machines.
    ///
    /// @param name empty for a name with its number
    public PlaySession add(String name) throws IOException {
        return add(name, Optional.empty());
    }

    /// Adds a session for a student, if one is given.
    public PlaySession add(String name, Optional<Student> student) throws IOException {
        if (name.length() > SESSION_NAME_LENGTH_MAX || name.chars().anyMatch(Character::isISOControl)) {
            throw new HttpRefusal(
                    400, "a session's name may have at most %d characters, in one line".formatted(SESSION_NAME_LENGTH_MAX));
        }
        if (!HostMemory.hasRoomFor(1)) {
            throw new HttpRefusal(507, "this host is full: close a session first");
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

    /// Removes a session and its machines, even if the caller is interrupted. Does nothing if the session has
    /// already been closed.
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

    private boolean closeAndEvict(PlaySession session) throws IOException {
        session.close();
        synchronized (openSessionsByKey) {
            return openSessionsByKey.remove(session.key()) != null;
        }
    }

    public void extend(PlaySession session) throws IOException {
        session.extend(clock.instant());
    }

    /// Closes the sessions whose time has ended.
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
