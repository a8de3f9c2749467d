package io.panal.cli.user;

import io.panal.api.model.Credential;
import io.panal.api.request.Operation;
import io.panal.api.setting.Grant;
import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandLine;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.DockerContexts;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.UserView;
import io.panal.kernel.crypto.Certificates;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `panal user`, which manages users with rights and keys, and `panal whoami`.
public final class UserCommands {
    /// The subcommands of `panal user`, in the order of the help.
    private static final List<String> NAMES =
            List.of("add", "ca", "credentials", "link", "ls", "revoke", "rm", "update");
    /// The maximum number of tasks per stack for a new user without `--max-tasks`.
    private static final int DEFAULT_TASK_QUOTA = 100;
    /// The default table format and column headers of `user ls` and `whoami`.
    private static final ListKind LISTING = new ListKind(
            "*user.userContext",
            "table {{.Name}}\t{{.Roles}}\t{{.Grants}}\t{{.Key}}\t{{.Expires}}",
            Map.of("Name", "NAME", "Roles", "ROLES", "Grants", "GRANTS", "Key", "KEY", "Expires", "EXPIRES"));

    /// Defines a user permission whose value is a list, such as the deployable stacks: the command line option,
    /// JSON field and help text.
    private record Right(String flag, String field, String help) {
        /// Returns the JSON object in which this user permission is stored: `Rights` for a role, or
        /// `Rights.Grants` for a grant.
        JsonObject parentObject(JsonObject rights) {
            return ROLES.contains(this) ? rights : rights.make("Grants");
        }
    }

    /// The options that name the stacks a user may deploy or view.
    private static final List<Right> ROLES = List.of(
            new Right(
                    "deploy",
                    "Deploy",
                    "Stacks that the user may change and enter; 'shop-pr-*' means all that begin so"),
            new Right("view", "View", "Stacks whose state and logs the user may see"));
    /// The options that give a non-admin user extra permissions, such as host names and published ports.
    private static final List<Right> GRANTS = List.of(
            new Right("grant", "Features", "Features that the user may use: " + String.join(", ", Grant.words())),
            new Right("names", "Names", "Host names for routes, such as '*.shop.example.com'"),
            new Right("ports", "Ports", "Ports that services may publish"),
            new Right("networks", "Networks", "Networks outside the stacks that services may join"),
            new Right("secrets", "Secrets", "Secrets outside the stacks that services may read"),
            new Right("copy-from", "Sources", "Stacks whose data, variables and secrets may be copied into previews"),
            new Right("backup-to", "Repositories", "Secrets of repositories to which volumes may be saved"));
    /// All list-valued permission options of a user: roles and grants.
    private static final List<Right> RIGHTS =
            Stream.concat(ROLES.stream(), GRANTS.stream()).toList();

    /// The definitions of the key, quota and admin options that `user add` and `user update` share.
    private static final String OPTIONS = """
            --address string   Name or address under which the user reaches a manager (default this manager's address)
            --admin   Allow everything; that is root on every node
            --build   Let the user build the images of their stacks on a manager; short for --grant build
            --cert string   Enrol the key of this certificate (PEM); the file then has no key
            --expires string   How long the user has access, such as 12h or 365d (default 90d with a key, else no end)
            --max-cpus decimal   Most CPUs of each stack, as the sum of its tasks' limits; 0 for no quota
            --max-memory bytes   Most memory of each stack, as the sum of its tasks' limits; 0 for no quota
            --max-tasks uint   Most tasks of each stack (default 100)
            """;

    private UserCommands() {}

    /// Returns the command group `panal user`.
    public static Subcommand group() {
        return new Subcommand.Group("panal user", "Manage who may use the swarm", NAMES, UserCommands::find);
    }

    /// Returns the command `panal whoami`, which prints the caller's identity and rights.
    public static Subcommand whoami() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal whoami",
                        "[OPTIONS]",
                        "Show as whom the swarm knows you, and what you may do",
                        CommandUsage.TABLE_FORMAT,
                        CommandUsage.Arity.NONE),
                (arguments, session) -> print(
                        List.of(new UserView(session.engine().get(Operation.SYSTEM_WHOAMI))),
                        arguments.text("format"),
                        session));
    }

    /// Returns the sorted option definitions of `user update` or `user add`.
    private static String options(boolean isUpdate) {
        Stream<String> lists = RIGHTS.stream()
                .flatMap(right -> Stream.of(
                                "--%s list   %s%s"
                                        .formatted(right.flag(), right.help(), isUpdate ? "; adds to them" : ""),
                                "--%s-rm list   Remove from these".formatted(right.flag()))
                        .limit(isUpdate ? 2 : 1));
        return Stream.concat(
                        lists,
                        (OPTIONS
                                        + (isUpdate
                                                ? "--new-key   Print a file with a new key; a previous key ends, with all sessions, passkeys and laptop keys"
                                                : "--link   Make no key, and print a link that signs in to the dashboard once, within a day"))
                                .lines())
                .sorted()
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /// Returns the subcommand of `panal user` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "add" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal user add",
                                        "[OPTIONS] NAME [>FILE]",
                                        "Add a user, and print a file for `panal context import`, or a link",
                                        options(false),
                                        CommandUsage.Arity.ONE),
                                UserCommands::add);
                    case "ca" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal user ca",
                                        "[OPTIONS]",
                                        "Display and rotate the CA by which users know the managers",
                                        "--rotate   Replace the CA at once; every user then needs the new certificate\n",
                                        CommandUsage.Arity.NONE),
                                UserCommands::printOrRotateCa);
                    case "credentials" -> CredentialCommands.credentials();
                    case "link" -> CredentialCommands.link();
                    case "revoke" -> CredentialCommands.revoke();
                    case "update" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal user update",
                                        "[OPTIONS] NAME",
                                        "Change a user's rights or key; taking either away ends the user's shells",
                                        options(true),
                                        CommandUsage.Arity.ONE),
                                UserCommands::update);
                    case "ls", "list" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal user ls",
                                        "[OPTIONS]",
                                        "List users",
                                        CommandUsage.TABLE_FORMAT + "-q, --quiet   Only display names\n",
                                        CommandUsage.Arity.NONE),
                                (arguments, session) -> print(
                                        UserView.listOf(session.engine().list(Operation.USER_LIST)),
                                        arguments.isOn("quiet") ? "{{.Name}}" : arguments.text("format"),
                                        session));
                    case "rm", "remove" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal user rm",
                                        "NAME [NAME...]",
                                        "Remove users; their services go on",
                                        "",
                                        CommandUsage.Arity.SOME),
                                (arguments, session) -> OneByOne.run(arguments.operands(), userName -> {
                                    session.engine().delete(Operation.USER_REMOVE, userName);
                                    session.out().println(userName);
                                }));
                    default -> null;
                });
    }

    /// Implements `user add`: creates a user, and writes a link or an archive with the user's key to stdout.
    private static int add(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (!arguments.isOn("admin") && ROLES.stream().noneMatch(role -> arguments.has(role.flag()))) {
            throw CommandFailure.because("a user needs a role: --deploy STACK, --view STACK or --admin");
        }
        if (arguments.isOn("build") && !arguments.isOn("admin") && !arguments.has("deploy")) {
            throw CommandFailure.because("a user builds only for stacks that the user deploys: add --deploy STACK");
        }
        UserView user = new UserView(JsonObject.empty());
        applyRightOptions(arguments, user.make("Rights").put("Tasks", (long) DEFAULT_TASK_QUOTA));
        RequestPath path = RequestPath.of(Operation.USER_CREATE, arguments.operand(0));
        if (arguments.isOn("link")) {
            storeWithLink(arguments, session, user, path);
        } else {
            storeWithNewKey(arguments, session, user, path);
        }
        return 0;
    }

    /// Creates a user without a key, and prints a sign-in link. Creates nothing if no dashboard is served.
    private static void storeWithLink(Arguments arguments, Session session, UserView user, RequestPath path)
            throws CommandFailure, IOException {
        if (arguments.has("cert") || arguments.has("address")) {
            throw CommandFailure.because("--link makes no key and no file: leave out --cert and --address");
        }
        if (arguments.has("expires")) {
            user.make("Key").put("ExpiresAt", expiry(arguments, session).toString());
        }
        store(session, path, user);
        CredentialCommands.printLink(arguments.operand(0), Credential.Link.LIFETIME_MAX, session);
    }

    /// Implements `user ca`: prints the CA certificate with which users verify the managers, after an optional
    /// rotation.
    private static int printOrRotateCa(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject ca = arguments.isOn("rotate")
                ? session.engine().post(RequestPath.of(Operation.USER_CA_ROTATE), null)
                : session.engine().get(Operation.USER_CA);
        session.out().println(ca.text("Certificate").strip());
        if (arguments.isOn("rotate")) {
            session.err().print("""
                    Users keep their keys, but need this certificate. Each saves it as ca.pem, and runs:
                      cp ca.pem "$(docker context inspect -f '{{.Storage.TLSPath}}' CONTEXT)/docker/"
                    Or make a new file with `panal user update NAME --new-key >FILE`.
                    """);
        }
        return 0;
    }

    /// Implements `user update`: changes a user's permissions, quotas, key or key expiry.
    private static int update(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.operand(0);
        UserView user = new UserView(session.engine().get(Operation.USER_INSPECT, name));
        RequestPath path = RequestPath.of(Operation.USER_UPDATE, name).with("version", user.version());
        user.map().keySet().retainAll(List.of("Rights", "Key"));
        for (Right right : RIGHTS) {
            List<String> kept =
                    new ArrayList<>(right.parentObject(user.rights()).texts(right.field()));
            for (String gone : commaSeparatedValues(arguments, right.flag() + "-rm")) {
                if (!kept.remove(gone)) {
                    throw CommandFailure.because(
                            "user %s has no %s in --%s: see `panal user ls`".formatted(name, gone, right.flag()));
                }
            }
            right.parentObject(user.rights()).put(right.field(), kept);
        }
        applyRightOptions(arguments, user.rights());
        if (arguments.isOn("new-key") || arguments.has("cert")) {
            storeWithNewKey(arguments, session, user, path);
            return 0;
        }
        if (arguments.has("address")) {
            throw CommandFailure.because("the address is in the user's file: add --new-key");
        }
        if (arguments.has("expires")) {
            user.key().put("ExpiresAt", expiry(arguments, session).toString());
        }
        store(session, path, user);
        session.out().println(name);
        return 0;
    }

    /// Creates or updates a user through the Engine API, and prints the leader's warnings.
    private static void store(Session session, RequestPath path, UserView user) throws CommandFailure, IOException {
        for (String warning : session.engine().post(path, user.map()).warnings()) {
            session.err().println("Warning: " + warning);
        }
    }

    private static List<String> commaSeparatedValues(Arguments arguments, String flag) {
        return arguments.all(flag).stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .toList();
    }

    /// Adds the permissions and quotas from the command line to a user's `Rights` JSON.
    private static void applyRightOptions(Arguments arguments, JsonObject rights) {
        for (Right right : RIGHTS) {
            right.parentObject(rights)
                    .put(
                            right.field(),
                            Stream.concat(
                                            right.parentObject(rights).texts(right.field()).stream(),
                                            commaSeparatedValues(arguments, right.flag()).stream())
                                    .distinct()
                                    .toList());
        }
        if (arguments.has("build")) {
            Set<String> features = new LinkedHashSet<>(rights.texts("Grants.Features"));
            features.remove(Grant.BUILD.word());
            if (arguments.isOn("build")) {
                features.add(Grant.BUILD.word());
            }
            rights.make("Grants").put("Features", List.copyOf(features));
        }
        if (arguments.has("admin")) {
            rights.put("Admin", arguments.isOn("admin"));
        }
        if (arguments.has("max-cpus")) {
            rights.put("NanoCPUs", Math.round(Double.parseDouble(arguments.text("max-cpus")) * 1e9));
        }
        if (arguments.has("max-memory")) {
            rights.put("MemoryBytes", Sizes.parse(arguments.text("max-memory")).orElseThrow());
        }
        if (arguments.has("max-tasks")) {
            rights.put("Tasks", Long.parseLong(arguments.text("max-tasks")));
        }
    }

    /// Returns the time at which a user's key expires, from `--expires`; by default in 90 days.
    private static Instant expiry(Arguments arguments, Session session) throws CommandFailure {
        String text = arguments.text("expires", "90d");
        return session.now()
                .plus(Durations.parseWithDays(text)
                        .filter(Duration::isPositive)
                        .orElseThrow(() -> arguments.invalid("expires", text, "write a time such as 12h or 365d")))
                .truncatedTo(ChronoUnit.SECONDS);
    }

    /// Saves a user with a new client key, or with `--cert`, and writes the archive for `panal context import` to
    /// stdout.
    private static void storeWithNewKey(Arguments arguments, Session session, UserView user, RequestPath path)
            throws CommandFailure, IOException {
        String name = arguments.operand(0);
        if (session.isTerminal()) {
            throw CommandFailure.because("this prints a zip file with the user's key: add >%s.zip".formatted(name)
                    + (path.operation() == Operation.USER_CREATE
                            ? ". Or add --link, for a link to the dashboard"
                            : ""));
        }
        Instant end = expiry(arguments, session);
        Map<String, String> files = new TreeMap<>();
        if (arguments.has("cert")) {
            if (!Files.isReadable(Path.of(arguments.text("cert")))) {
                throw arguments.invalid("cert", arguments.text("cert"), "cannot read this file");
            }
            files.put("cert.pem", Pem.text(Pem.certificates(Path.of(arguments.text("cert")))));
        } else {
            // The certificate never expires: the swarm stores the key's expiry, which can be extended later.
            var clientKey = Certificates.client(name, Certificates.NO_EXPIRY);
            files.putAll(Map.of("cert.pem", Pem.text(clientKey.chain()), "key.pem", Pem.text(clientKey.key())));
        }
        user.make("Key")
                .put("ExpiresAt", end.toString())
                .put(
                        "Fingerprint",
                        Certificates.fingerprint(Pem.certificates(files.getOrDefault("cert.pem", ""))
                                .getFirst()));
        JsonObject port = session.engine()
                .post(RequestPath.of(Operation.USER_OPEN).with("host", arguments.text("address")), null);
        files.put("ca.pem", port.text("Certificate"));
        store(session, path, user);
        session.out().write(DockerContexts.archive(name, port.text("Host"), files));
        if (session.out().checkError()) {
            throw CommandFailure.because(
                    "the file could not be written: run `panal user update %s --new-key`".formatted(name));
        }
        session.err()
                .printf(
                        "User %1$s reaches the swarm at %2$s until %3$s. Keep the file secret, and import it:%n  %4$spanal context import %1$s FILE%n",
                        name,
                        port.text("Host"),
                        end,
                        path.operation() == Operation.USER_UPDATE ? "panal context rm -f %s; ".formatted(name) : "");
    }

    /// Prints users with permissions and key expiry, in the `--format` layout. Returns exit code 0.
    private static int print(List<UserView> users, String format, Session session) throws CommandFailure {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (UserView user : users) {
            UserView.Rights rights = user.rights();
            String end = user.keyExpiresAt();
            boolean isLimited = !rights.isAdmin() && !rights.deploy().isEmpty();
            rows.add(new HashMap<>(Map.of(
                    "Name",
                    user.name(),
                    "Roles",
                    rights.isAdmin() ? "admin" : formatRights(ROLES, rights),
                    "Grants",
                    isLimited ? (formatRights(GRANTS, rights) + formatQuotas(rights)).strip() : "",
                    "Key",
                    "%.12s".formatted(user.keyFingerprint()),
                    "Expires",
                    end.isEmpty() || Instant.parse(end).isAfter(session.now()) ? end : "expired")));
        }
        session.out().print(LISTING.render(format, rows));
        return 0;
    }

    /// Parses rights as `user ls` prints them, such as `deploy=shop max-tasks=20`; empty if they are malformed.
    public static Optional<JsonObject> parseRights(String text) {
        String definitions = options(false).replaceAll("(?m)^--(address|cert|expires|link) .*\\n", "");
        var usage = CommandUsage.of("panal user add", "", "", definitions, CommandUsage.Arity.NONE);
        List<String> words =
                Stream.of(text.strip().split("\\s+", -1)).map("--"::concat).toList();
        if (!words.stream().allMatch(word -> word.matches("--(admin|build|.+=.+)"))) {
            return Optional.empty();
        }
        return CommandLine.tryParse(usage, words).map(arguments -> {
            JsonObject rights = JsonObject.empty().put("Tasks", (long) DEFAULT_TASK_QUOTA);
            applyRightOptions(arguments, rights);
            return rights;
        });
    }

    /// Formats rights as [#parseRights] reads them.
    public static String describeRights(UserView.Rights rights) {
        return rights.isAdmin()
                ? "admin"
                : formatRights(RIGHTS, rights) + (rights.deploy().isEmpty() ? "" : formatQuotas(rights));
    }

    private static String formatQuotas(UserView.Rights rights) {
        BigDecimal cpus = BigDecimal.valueOf(rights.nanoCpus(), 9).stripTrailingZeros();
        long memoryBytes = rights.memoryBytes();
        return " max-tasks=" + rights.tasks()
                + (cpus.signum() == 0 ? "" : " max-cpus=" + cpus.toPlainString())
                + (memoryBytes == 0 ? "" : " max-memory=" + Sizes.binary(memoryBytes));
    }

    /// Formats a user's non-empty permissions among `lists`, such as `deploy=shop,blog`.
    private static String formatRights(List<Right> lists, UserView.Rights rights) {
        return lists.stream()
                .filter(right ->
                        !right.parentObject(rights).texts(right.field()).isEmpty())
                .map(right -> right.flag() + "="
                        + String.join(",", right.parentObject(rights).texts(right.field())))
                .collect(Collectors.joining(" "));
    }
}
