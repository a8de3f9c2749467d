package io.panal.web.play;

import io.panal.api.reason.RequestText;
import io.panal.http.HttpRefusal;
import io.panal.machines.model.Address;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.store.MachineStorage;
import io.panal.web.http.JsonRecords;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/// Stores the records of playground sessions on disk, in one directory per session. All processes on the host
/// share the store.
public final class SessionStore {
    private static final Logger LOG = System.getLogger(SessionStore.class.getName());
    /// The name of the JSON file with a playground session's persistent data.
    private static final String RECORD_FILE = "session.json";
    /// The name of the file that holds a session's template until provisioning has succeeded.
    private static final String UNFINISHED_TEMPLATE_FILE = "unfinished.json";
    /// The name of a session's subdirectory for machine storage, which exists only while the session has machines.
    static final String MACHINES_DIRECTORY = "host";

    /// Generates the sessions' secret keys.
    private static final SecureRandom RANDOM = new SecureRandom();
    /// The number of random bytes in a playground session's secret key.
    private static final int KEY_BYTES = 16;
    /// Gives each playground session its own subnet. The subnet's third octet is this value plus the session's
    /// number, so session 1 uses 192.168.111.0/24.
    private static final int SUBNET_OCTET_OFFSET = 110;
    /// The highest playground session number. Each number has a separate /24 subnet.
    private static final int SESSIONS_MAX = 139;

    /// Holds a numbered subdirectory for each playground session.
    private final Path directory;

    /// Creates a store without accessing the disk.
    ///
    /// @param directory the store's directory, which is created with the first session
    public SessionStore(Path directory) {
        this.directory = directory;
    }

    /// Loads the records of all sessions, oldest first. Corrupt records are logged and skipped.
    public List<SessionRecord> all() throws IOException {
        var found = new ArrayList<SessionRecord>();
        for (int number : numbers()) {
            load(number).ifPresent(found::add);
        }
        found.sort(Comparator.comparing(SessionRecord::createdAt));
        return found;
    }

    /// Returns the numbers of the playground sessions that have a directory.
    private Set<Integer> numbers() throws IOException {
        var numbers = new HashSet<Integer>();
        try (Stream<Path> entries = Files.list(directory)) {
            entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.matches("\\d{1,3}"))
                    .map(Integer::valueOf)
                    .forEach(numbers::add);
        } catch (NoSuchFileException none) {
            return numbers;
        }
        return numbers;
    }

    /// Reads the record of the playground session with this number; empty if missing or corrupt.
    private Optional<SessionRecord> load(int number) throws IOException {
        return read(folder(number).resolve(RECORD_FILE), SessionRecord.class);
    }

    /// Parses a JSON file; empty if the file is missing or corrupt.
    private static <T> Optional<T> read(Path file, Class<T> type) throws IOException {
        try {
            return Optional.of(JsonRecords.JSON.readValue(Files.readAllBytes(file), type));
        } catch (NoSuchFileException removedMeanwhile) {
            return Optional.empty();
        } catch (JacksonException broken) {
            // Continue with the other sessions.
            LOG.log(
                    Level.WARNING,
                    () -> "session ignored file=%s reason=%s".formatted(file, broken.getOriginalMessage()));
            return Optional.empty();
        }
    }

    /// Returns the directory with the record and machines of the session with this number.
    Path folder(int number) {
        return directory.resolve(Integer.toString(number));
    }

    /// Creates and saves a session with a random key and a subnet that nothing on this host uses, under a file
    /// lock.
    SessionRecord add(String name, Optional<Student> student, Instant now, Instant end) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        return ExclusiveFileLock.callLocked(directory.resolve("lock"), _ -> {
            int number = IntStream.rangeClosed(1, SESSIONS_MAX)
                    .filter(candidate -> !isTaken(candidate) && isSubnetFree(candidate))
                    .findFirst()
                    .orElseThrow(() -> new MachineFailure(RequestText.NO_NETWORK_FOR_SESSION.format()));
            var key = new byte[KEY_BYTES];
            RANDOM.nextBytes(key);
            var session = new SessionRecord(
                    Base64.getUrlEncoder().withoutPadding().encodeToString(key),
                    number,
                    name.isEmpty() ? "session " + number : name,
                    now,
                    end,
                    Map.of(),
                    Optional.empty(),
                    false,
                    student);
            Files.createDirectories(folder(number));
            save(session);
            return session;
        });
    }

    /// Returns whether a session uses this number. A directory without record and machines, left by an interrupted
    /// creation or removal, does not count.
    private boolean isTaken(int number) {
        return Files.exists(folder(number).resolve(RECORD_FILE))
                || Files.exists(folder(number).resolve(MACHINES_DIRECTORY));
    }

    /// Writes a session's record to disk.
    ///
    /// @throws HttpRefusal 404 if this or another process has removed the session
    void save(SessionRecord session) throws IOException {
        write(folder(session.number()).resolve(RECORD_FILE), session);
    }

    /// Writes a session's JSON file atomically.
    ///
    /// @throws HttpRefusal 404 if the session's directory was removed
    private static void write(Path file, Object value) throws IOException {
        try {
            MachineStorage.writeAtomically(file, JsonRecords.JSON.writeValueAsString(value) + "\n");
        } catch (NoSuchFileException removed) {
            throw new HttpRefusal(404, RequestText.PLAY_SESSION_ENDED.format());
        }
    }

    /// Saves the template that a session is being provisioned from, until [#markSetupFinished], so that a later
    /// process can retry.
    void markSetupStarted(SessionRecord session, SessionTemplate template) throws IOException {
        write(folder(session.number()).resolve(UNFINISHED_TEMPLATE_FILE), template);
    }

    /// Deletes the marker of unfinished provisioning, so that a restarted server offers no retry.
    void markSetupFinished(SessionRecord session) throws IOException {
        Files.deleteIfExists(folder(session.number()).resolve(UNFINISHED_TEMPLATE_FILE));
    }

    /// Returns the template from which a playground session was being provisioned, if provisioning has started but
    /// not succeeded; otherwise empty.
    Optional<SessionTemplate> loadUnfinishedTemplate(SessionRecord session) throws IOException {
        return read(folder(session.number()).resolve(UNFINISHED_TEMPLATE_FILE), SessionTemplate.class);
    }

    /// Returns whether a session with this number and key is still stored on disk.
    boolean exists(SessionRecord session) throws IOException {
        return load(session.number())
                .filter(stored -> stored.key().equals(session.key()))
                .isPresent();
    }

    /// Deletes a session's record and directory. The machines must already be removed.
    void remove(SessionRecord session) throws IOException {
        Path folder = folder(session.number());
        // Delete the record last: while it exists, an interrupted removal is found and repeated.
        Files.deleteIfExists(folder.resolve(MACHINES_DIRECTORY));
        markSetupFinished(session);
        Files.deleteIfExists(folder.resolve(RECORD_FILE));
        Files.deleteIfExists(folder);
    }

    /// Returns the private /24 subnet of the playground session with this number.
    static MachineSubnet subnet(int number) throws MachineFailure {
        return MachineSubnet.parse("192.168.%d.1/24".formatted(SUBNET_OCTET_OFFSET + number));
    }

    /// Returns whether the subnet for this session number overlaps no network of the host's interfaces.
    private static boolean isSubnetFree(int number) {
        try {
            MachineSubnet subnet = subnet(number);
            return NetworkInterface.networkInterfaces()
                    .flatMap(networkInterface -> networkInterface.getInterfaceAddresses().stream())
                    .filter(address -> address.getAddress() instanceof Inet4Address)
                    .noneMatch(address ->
                            overlaps(subnet, address.getAddress().getHostAddress(), address.getNetworkPrefixLength()));
        } catch (IOException unknown) {
            return false;
        }
    }

    /// Returns whether a session's subnet conflicts with a host interface's IPv4 address and prefix length.
    private static boolean overlaps(MachineSubnet subnet, String address, int prefix) {
        try {
            var other = Address.parse(address);
            return subnet.contains(other)
                    || (prefix >= 8 && prefix <= 29 && new MachineSubnet(other, prefix).overlaps(subnet));
        } catch (MachineFailure impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
