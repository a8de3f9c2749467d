package io.panal.containers.store;

import io.panal.containers.plan.ContainersException;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The users and groups of an image, from `/etc/passwd` and `/etc/group`.
///
/// @param passwd the content of `/etc/passwd`; empty if the file is missing
/// @param group the content of `/etc/group`; empty if the file is missing
public record Accounts(String passwd, String group) {
    /// The UID, primary GID and supplementary GIDs with which a process runs.
    public record Identity(long uid, long gid, List<Long> groups) {}

    /// Limits the size of an image's untrusted `/etc/passwd` or `/etc/group`.
    private static final long LARGEST_FILE_BYTES = 1 << 20;

    /// Limits the supplementary groups of a process, as Linux does (`NGROUPS_MAX`).
    private static final int GROUPS_MAX = 65_536;

    /// The highest valid UID or GID. The kernel interprets the next number as "no change", which would leave the
    /// process running as root.
    private static final long LARGEST_ID = 0xfffffffeL;

    /// The classes to load in advance, because the JVM cannot load classes on a thread that has changed its root
    /// to a container's root.
    static final List<Class<?>> PRELOADED_CLASSES =
            List.of(Identity.class, User.class, Group.class, ContainersException.Reason.class);

    /// An entry of `/etc/passwd`.
    private record User(String name, long uid, long gid) {}

    /// An entry of `/etc/group`.
    ///
    /// @param members the member names, each enclosed in commas: `,alice,bob,`
    private record Group(String name, long gid, String members) {}

    /// Resolves `user[:group]`, as names or numbers, to numeric IDs as Docker does.
    ///
    /// A number is always an ID, whatever names the files contain. Unless a group is specified, the groups that
    /// list the user as a member are added.
    ///
    /// @param requested the user and optional group; empty for root
    /// @param additional the names or numbers of supplementary groups
    /// @throws ContainersException if a name is unknown, an ID is out of range, or there are too many groups
    public Identity resolve(String requested, List<String> additional) throws ContainersException {
        var parts = requested.split(":", 2);
        var userPart = parts[0].isEmpty() ? "0" : parts[0];
        var groupPart = parts.length > 1 ? parts[1] : "";
        Optional<Long> number = parseId(userPart);
        var user = users().filter(candidate ->
                        number.isPresent() ? candidate.uid == number.get() : candidate.name.equals(userPart))
                .findFirst();
        long uid = number.or(() -> user.map(User::uid))
                .orElseThrow(() ->
                        invalid("unable to find user %s: no matching entries in passwd file".formatted(userPart)));
        var groups = new TreeSet<Long>();
        long gid = user.map(User::gid).orElse(0L);
        if (groupPart.isEmpty()) {
            user.ifPresent(known -> groups().filter(candidate -> candidate.members.contains("," + known.name + ","))
                    .limit(GROUPS_MAX + 1L)
                    .forEach(candidate -> groups.add(candidate.gid)));
        } else {
            gid = resolveGid(groupPart);
        }
        // The list of a process's groups also contains its main group.
        groups.add(gid);
        for (var name : additional) {
            groups.add(resolveGid(name));
        }
        if (groups.size() > GROUPS_MAX) {
            throw invalid("user %s is in more than %d groups".formatted(userPart, GROUPS_MAX));
        }
        return new Identity(uid, gid, List.copyOf(groups));
    }

    /// Converts a group name or number to a GID, and rejects a name that is not in `/etc/group`.
    private long resolveGid(String requested) throws ContainersException {
        return parseId(requested)
                .or(() -> groups().filter(candidate -> candidate.name.equals(requested))
                        .map(Group::gid)
                        .findFirst())
                .orElseThrow(() ->
                        invalid("unable to find group %s: no matching entries in group file".formatted(requested)));
    }

    /// Parses a numeric UID or GID; returns empty for a name. As in Go, a number may have a sign.
    private static Optional<Long> parseId(String text) throws ContainersException {
        if (!text.matches("[-+]?[0-9]+")) {
            return Optional.empty();
        }
        if (!isValidId(text.replaceFirst("^\\+", ""))) {
            throw invalid("uids and gids must be in range 0-%d, not %s".formatted(LARGEST_ID, text));
        }
        return Optional.of(Long.parseLong(text));
    }

    /// Parses the valid entries of `/etc/passwd`.
    private Stream<User> users() {
        return parseEntries(passwd, 4)
                .map(fields ->
                        new User(fields.getFirst(), Long.parseLong(fields.get(2)), Long.parseLong(fields.get(3))));
    }

    /// Parses the valid entries of `/etc/group`.
    private Stream<Group> groups() {
        return parseEntries(group, 3)
                .map(fields -> new Group(
                        fields.getFirst(),
                        Long.parseLong(fields.get(2)),
                        fields.size() > 3 ? "," + fields.get(3) + "," : ""));
    }

    /// Splits the lines of a passwd or group file into fields, and skips invalid lines.
    ///
    /// A line from an untrusted image may have millions of fields, so a line is never split completely.
    ///
    /// @param fields the number of required fields; from the third on, these must be numeric IDs
    private static Stream<List<String>> parseEntries(String text, int fields) {
        return text.lines()
                .map(line -> List.of(line.strip().split(":", 5)))
                .filter(entry -> entry.size() >= fields)
                .filter(entry -> entry.subList(2, fields).stream().allMatch(Accounts::isValidId));
    }

    /// Returns whether a string is a decimal number in the range of UIDs and GIDs.
    private static boolean isValidId(String text) {
        return text.matches("[0-9]{1,10}") && Long.parseLong(text) <= LARGEST_ID;
    }

    /// Creates the error for a user or group that cannot be resolved.
    private static ContainersException invalid(String message) {
        return ContainersException.invalid(message);
    }

    /// Reads the current users and groups of a running container.
    ///
    /// @param pid the PID of any process of the container
    public static Accounts readFromProcess(int pid) throws IOException {
        return readFromRoot(Path.of("/proc", Integer.toString(pid), "root"));
    }

    /// Reads `/etc/passwd` and `/etc/group` below a root directory.
    public static Accounts readFromRoot(Path root) throws IOException {
        return new Accounts(readFile(root, "/etc/passwd"), readFile(root, "/etc/group"));
    }

    /// Reads an untrusted file below a root directory; returns an empty string if the file is missing or not
    /// regular.
    ///
    /// @throws ContainersException if the file is a named pipe, or exceeds 1 MiB
    private static String readFile(Path root, String path) throws IOException {
        try (FileHandle file = FileHandle.resolveInRoot(root, path)) {
            if (file.facts().isPipe()) {
                // runc reads the file too, and would wait for a writer.
                throw invalid("cannot look up users: %s is a named pipe".formatted(path));
            }
            if (!file.facts().isRegular()) {
                return "";
            }
            if (file.facts().sizeBytes() > LARGEST_FILE_BYTES) {
                throw invalid("cannot look up users: %s is larger than 1 MiB".formatted(path));
            }
            try (var content = file.content()) {
                return new String(content.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (KernelException refused) {
            if (List.of(KernelException.ENOENT, KernelException.ENOTDIR, KernelException.ELOOP)
                    .contains(refused.error())) {
                return "";
            }
            throw refused;
        }
    }

    /// Returns accounts without users or groups, which resolve only numeric IDs.
    public static Accounts none() {
        return new Accounts("", "");
    }
}
