package io.panal.cli.address;

import io.panal.api.address.IpAddresses;
import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.AddressView;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Implements `panal address add`, `ls` and `rm`, for IP addresses that fail over between nodes.
public final class AddressCommands {
    /// Limits how long `address add` waits for the moving address to work.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /// The number of consecutive polls in which a new moving address must be reported as stable.
    ///
    /// One poll is not enough: a node that receives no VRRP advertisements looks like a normal backup for a
    /// second, and then claims the address too.
    private static final int SETTLED_POLLS = 5;

    /// The default table format and column headers of `address ls`.
    private static final ListKind LISTING = new ListKind(
            "*address.addressContext",
            "table {{.Address}}\t{{.Holder}}\t{{.Since}}\t{{.Candidates}}\t{{.Status}}",
            Map.of(
                    "Address",
                    "ADDRESS",
                    "Holder",
                    "HOLDER",
                    "Since",
                    "SINCE",
                    "Candidates",
                    "CANDIDATES",
                    "Status",
                    "STATUS",
                    "Constraints",
                    "CONSTRAINTS",
                    "Hook",
                    "HOOK"));
    /// The option definitions and help of `address add`.
    private static final String ADD_OPTIONS = """
            --constraint list   Only nodes that meet this placement constraint may hold it
            -d, --detach   Exit at once instead of waiting until a node holds it
            --hook string   Secret that describes the request by which a new holder tells a cloud provider
            --hook-on-workers   Let workers hold it too, and so give them the hook's secret
            """;

    private AddressCommands() {}

    /// Returns the command group `panal address`.
    public static Subcommand group() {
        return new Subcommand.Group(
                "panal address",
                "Manage addresses that move to a living node",
                List.of("add", "ls", "rm"),
                AddressCommands::find);
    }

    /// Returns the subcommand of `panal address` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "add" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal address add",
                                        "[OPTIONS] ADDRESS",
                                        "Add a free IP address of the nodes' subnet, which one node holds at a time",
                                        ADD_OPTIONS,
                                        CommandUsage.Arity.ONE),
                                AddressCommands::add);
                    case "ls", "list" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal address ls",
                                        "[OPTIONS]",
                                        "List the addresses and their holders",
                                        CommandUsage.TABLE_FORMAT + "-q, --quiet   Only display addresses\n",
                                        CommandUsage.Arity.NONE),
                                AddressCommands::list);
                    case "rm", "remove" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal address rm",
                                        "ADDRESS [ADDRESS...]",
                                        "Remove addresses",
                                        "",
                                        CommandUsage.Arity.SOME),
                                (arguments, session) -> OneByOne.run(arguments.operands(), operand -> {
                                    session.engine().delete(Operation.ADDRESS_REMOVE, parseAddress(operand));
                                    session.out().println(operand);
                                }));
                    default -> null;
                });
    }

    private static String parseAddress(String operand) throws CommandFailure {
        return IpAddresses.normalizeUnicast(operand)
                .orElseThrow(() -> CommandFailure.because(IpAddresses.invalidAddressMessage(operand)));
    }

    /// Implements `address add`: creates a moving address and, unless detached, waits until a node has the
    /// address.
    private static int add(Arguments arguments, Session session) throws CommandFailure, IOException {
        String address = parseAddress(arguments.operand(0));
        session.engine()
                .post(
                        RequestPath.of(Operation.ADDRESS_CREATE, address),
                        Map.of(
                                "Constraints",
                                arguments.all("constraint"),
                                "Hook",
                                arguments.text("hook"),
                                "HookOnWorkers",
                                arguments.isOn("hook-on-workers")));
        session.out().println(address);
        if (!arguments.isOn("detach")) {
            AddressView held = awaitSettled(address, session);
            session.err()
                    .println("Node %s holds it. Candidates: %s. Status: %s."
                            .formatted(held.holder(), String.join(", ", held.candidates()), held.status()));
        }
        return 0;
    }

    /// Polls until a moving address is stable on a node, and returns the address's status. Fails after about 30
    /// seconds.
    private static AddressView awaitSettled(String address, Session session) throws CommandFailure, IOException {
        Duration end = session.monotonicTime().plus(TIMEOUT);
        for (int settled = 0; ; ) {
            Interrupts.runOrFail(() -> session.pause(POLL_INTERVAL), "interrupted");
            AddressView status = AddressView.listOf(session.engine().list(Operation.ADDRESS_LIST)).stream()
                    .filter(entry -> entry.address().equals(address))
                    .findFirst()
                    .orElseThrow(() -> CommandFailure.because("address %s has been removed".formatted(address)));
            settled = status.isSettled() ? settled + 1 : 0;
            if (settled == SETTLED_POLLS) {
                return status;
            }
            if (settled == 0 && session.monotonicTime().compareTo(end) > 0) {
                throw CommandFailure.because(
                        "address %s is added, but does not work yet (%s). The nodes keep trying; `panal doctor` says what to do"
                                .formatted(address, status.status()));
            }
        }
    }

    /// Implements `address ls`: prints the moving addresses, each with the current node.
    private static int list(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (AddressView address : AddressView.listOf(session.engine().list(Operation.ADDRESS_LIST))) {
            Map<String, @Nullable Object> row = new HashMap<>();
            List.of("Address", "Holder", "Hook", "Status").forEach(name -> row.put(name, address.text(name)));
            List.of("Candidates", "Constraints").forEach(name -> row.put(name, String.join(",", address.texts(name))));
            String since = address.since();
            row.put(
                    "Since",
                    since.isEmpty()
                            ? ""
                            : Durations.human(Duration.between(Instant.parse(since), session.now())
                                            .toSeconds()) + " ago");
            rows.add(row);
        }
        String format = arguments.text("format");
        session.out()
                .print(LISTING.render(arguments.isOn("quiet") && format.isEmpty() ? "{{.Address}}" : format, rows));
        return 0;
    }
}
