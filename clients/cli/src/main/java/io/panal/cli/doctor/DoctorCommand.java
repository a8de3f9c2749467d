package io.panal.cli.doctor;

import io.panal.api.host.FirewallPermission;
import io.panal.api.model.Condition.Kind;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.health.ProblemList;
import io.panal.client.json.Json;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.NetworkCheckView;
import io.panal.client.view.NodeView;
import io.panal.client.view.ProblemView;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `panal doctor`, which checks this host's installation and prints the daemon's list of problems.
public final class DoctorCommand implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal doctor",
            "[OPTIONS]",
            "Find problems of this node and its swarm, and how to solve them",
            "--fix   Let Panal's packets pass this host's firewall from now on, and repair its networks\n"
                    + "--json   Print all checks and problems as JSON\n",
            CommandUsage.Arity.NONE);

    /// The daemon request that reveals whether this host forwards packets for untrusted clients.
    private static final RequestPath LOCAL_NETWORK_CHECK =
            RequestPath.of(Operation.NETWORK_CHECK).with("compare", false);
    /// The installed manual page that explains each problem, linked from the output.
    private static final Path INSTALLED_PAGE = Path.of("/usr/share/doc/panal/manual/reference/problems.html");
    /// The time after which an unanswered request is reported as a hung daemon.
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    private final InspectedHost host;

    DoctorCommand(InspectedHost host) {
        this.host = host;
    }

    /// Returns the command `panal doctor` for the local host.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new DoctorCommand(InspectedHost.local()));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, List<Finding>> checks = new LinkedHashMap<>();
        // Another host's daemon cannot report on this host.
        boolean isLocal = session.endpoint().place() instanceof DaemonAddress.Transport.Unix;
        if (arguments.isOn("fix")) {
            fix(session, isLocal, arguments.isOn("json") ? session.err()::println : session.out()::println);
        }
        if (isLocal) {
            runHostChecks(checks);
        }
        boolean isPartial = false;
        try {
            isPartial = runDaemonChecks(session.engine(), isLocal, checks);
        } catch (IOException failure) {
            if (isLocal) {
                checks.putIfAbsent("disk", HostChecks.checkDisk(host, "/var/lib/panal"));
            }
            checks.put(
                    "daemon",
                    List.of(new Finding(
                            String.valueOf(failure.getMessage()),
                            "run `systemctl restart panal`; `journalctl -u panal` says what has happened")));
        }
        if (arguments.isOn("json")) {
            session.out().println(Json.prettyPrint(toJson(checks, session), "    "));
        } else {
            print(session, checks);
        }
        if (!isLocal) {
            session.err()
                    .println("The host's programs and kernel were not checked: run panal doctor on the node itself.");
        }
        if (isPartial) {
            session.err()
                    .println("The rest of the swarm was not checked: run panal doctor on a manager that has a leader.");
        }
        return checks.values().stream().flatMap(List::stream).allMatch(Finding::isNote) ? 0 : 1;
    }

    /// Implements `--fix`: permits the daemon to open the firewall, and requests an immediate network repair.
    ///
    /// @param report a callback that receives one line per change
    private void fix(Session session, boolean isLocal, Consumer<String> report) throws CommandFailure, IOException {
        if (!isLocal) {
            throw CommandFailure.because("--fix changes the host on which it runs: run it on the node itself");
        }
        Path file = host.resolve(FirewallPermission.FILE);
        if (!Files.exists(file)) {
            try {
                Files.createDirectories(file.resolveSibling(""));
                Files.createFile(file);
            } catch (AccessDeniedException _) {
                throw CommandFailure.because("only root may create %s: run sudo panal doctor --fix".formatted(file));
            }
            report.accept(
                    "fixed  created %s: the daemon keeps the firewall open for Panal from now on".formatted(file));
        }
        RequestPath repair = RequestPath.of(Operation.NETWORK_REPAIR).filters(Map.of("node", List.of("self")));
        for (NetworkCheckView.Node node : new NetworkCheckView(session.engine().post(repair, null)).nodes()) {
            for (NetworkCheckView.Difference difference : node.differences()) {
                report.accept("fixed  %s (found: %s)".formatted(difference.what(), difference.found()));
            }
        }
    }

    /// Checks the local clock, programs, kernel and ports, and stores the findings in `checks` by check name.
    private void runHostChecks(Map<String, List<Finding>> checks) {
        checks.put("clock", HostChecks.checkClock(host));

        checks.put(HostCheck.PROGRAMS.displayName(), HostChecks.checkPrograms(host));
        checks.put(HostCheck.KERNEL.displayName(), KernelChecks.checkVersion(host));
        checks.put(HostCheck.MODULES.displayName(), KernelChecks.checkModules(host));
        checks.put(HostCheck.NFTABLES.displayName(), KernelChecks.checkNftables(host));
        checks.put(HostCheck.CONTROL_GROUPS.displayName(), KernelChecks.checkCgroups(host));
        checks.put("ports", PortChecks.findConflicts(host));
    }

    /// Runs a daemon request with a 25-second timeout, so that the command reports a hung daemon instead of
    /// hanging too.
    private static <T> T callWithTimeout(Callable<T> request) throws IOException {
        var response = new FutureTask<>(request);
        Thread.ofPlatform().daemon().start(response);
        try {
            return response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException refused ? refused : new IOException(failed.getCause());
        } catch (TimeoutException _) {
            throw new IOException("the daemon has not responded for %d s".formatted(TIMEOUT.toSeconds()));
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted");
        }
    }

    /// Adds the daemon's problems and the connectivity results to `checks`. Only checks that really ran get an
    /// entry, because an empty entry is printed as ok.
    ///
    /// @return whether the node is in a swarm, but could report only local problems
    private boolean runDaemonChecks(EngineClient engine, boolean isLocal, Map<String, List<Finding>> checks)
            throws IOException {
        ProblemList list = callWithTimeout(() -> ProblemList.read(engine, true))
                .orElseThrow(() -> new IOException("this daemon lists no problems: it is Docker, or an older Panal"));
        boolean isInSwarm = !list.node().isEmpty();
        if (isInSwarm) {
            // A node in a swarm may use non-default ports.
            checks.remove("ports");
        }
        Kind last = list.isOfSwarm() ? Kind.SERVICES : isInSwarm ? Kind.PEERS : Kind.NETWORKS;
        EnumSet.range(Kind.DAEMON, last).stream()
                .filter(kind -> isInSwarm || (kind != Kind.CLOCK && kind != Kind.PORTS))
                .forEach(kind -> checks.putIfAbsent(kind.word(), List.of()));
        list.entries()
                .forEach(entry -> add(
                        checks, entry.kind(), new Finding(entry.cause(), entry.remedy(), entry, list.causeOf(entry))));
        if (checks.getOrDefault("daemon", List.of()).isEmpty()
                && checks.getOrDefault("runtime", List.of()).isEmpty()) {
            String runtime = callWithTimeout(() -> engine.info()).defaultRuntime();
            checks.put("new containers run by " + runtime, List.of());
            if (runtime.equals("crun")) {
                checks.computeIfPresent(
                        HostCheck.PROGRAMS.displayName(),
                        (_, found) -> Stream.concat(
                                        found.stream()
                                                .filter(Predicate.not(HostChecks.checkRuntime(host, "runc")::contains)),
                                        HostChecks.checkRuntime(host, "crun").stream())
                                .toList());
            }
        }
        if (isLocal
                && checks.getOrDefault("daemon", List.of()).isEmpty()
                && callWithTimeout(() -> engine.get(LOCAL_NETWORK_CHECK)).isTrue("OpenRouter")) {
            add(
                    checks,
                    "networks",
                    new Finding(
                            "the daemon has switched forwarding on, and no firewall keeps this node from routing for untrusted clients",
                            "panal doctor --fix; if it is meant to be a router, set ip-forward-no-drop in daemon.json"));
        }
        // A manager whose disk takes no writes falls behind, and cannot list the nodes.
        boolean hasBadDisk = list.problems().stream()
                .filter(problem -> problem.objectId().equals(list.node()))
                .filter(problem -> problem.kind().equals("disk"))
                .anyMatch(problem -> problem.severity().equals("critical"));
        if (isLocal
                && !hasBadDisk
                && list.isOfSwarm()
                && checks.getOrDefault("leader", List.of()).isEmpty()) {
            // A node with a known problem must not be blamed on a firewall too.
            Set<String> explained =
                    list.problems().stream().map(problem -> problem.objectId()).collect(Collectors.toSet());
            List<NodeView> others = callWithTimeout(() -> NodeView.listOf(engine.list(Operation.NODE_LIST))).stream()
                    .filter(node -> !explained.contains(node.id()) && !node.id().equals(list.node()))
                    .toList();
            checks.put(HostCheck.CONNECTIONS_TO_OTHER_NODES.displayName(), ConnectionChecks.checkNodes(host, others));
        }
        return isInSwarm && !list.isOfSwarm();
    }

    /// Appends a finding to the results of the named check.
    private static void add(Map<String, List<Finding>> checks, String name, Finding found) {
        checks.put(
                name,
                Stream.concat(checks.getOrDefault(name, List.of()).stream(), Stream.of(found))
                        .toList());
    }

    /// Prints the result of each check, with consequential problems indented under the root cause.
    private static void print(Session session, Map<String, List<Finding>> checks) {
        checks.forEach((name, findings) -> {
            if (findings.isEmpty()) {
                session.out().println("ok     " + name);
            }
            List<Finding> causes = findings.stream()
                    .filter(finding -> finding.cause().isEmpty())
                    .toList();
            for (Finding cause : causes) {
                session.out().print(formatFinding(name, cause, session));
                checks.values().stream()
                        .flatMap(List::stream)
                        .filter(effect ->
                                effect.cause().equals(Optional.of(cause.listed().id())))
                        .sorted(Comparator.comparing(Finding::isNote))
                        .map(effect -> formatFinding(effect.listed().kind(), effect, session))
                        .forEach(lines -> session.out().print(lines.indent(7)));
            }
            if (!causes.isEmpty()) {
                session.out().println("       see " + manualUrl(name, session));
            }
        });
    }

    /// Formats a problem for the terminal, with the remedy on a second line.
    private static String formatFinding(String check, Finding finding, Session session) {
        ProblemView listed = finding.listed();
        String since = listed.hasSince() && !finding.isNote()
                ? " (%s, began %s)"
                        .formatted(
                                listed.severity(),
                                Text.formatAge(listed.since(), session.now()).toLowerCase(Locale.ROOT))
                : "";
        return "%-6s %s: %s%s\n       > %s\n"
                .formatted(finding.isNote() ? "note" : "WRONG", check, finding.description(), since, finding.remedy());
    }

    /// Returns the URL of a check's entry in the manual: in the source tree that the program runs from, or else in
    /// the installed package.
    private static String manualUrl(String check, Session session) {
        Path source = Path.of(session.variable("PANAL_LAUNCHER"), "docs/reference/problems.md");
        Path page = source.isAbsolute() && Files.exists(source) ? source : INSTALLED_PAGE;
        return page.toUri() + "#" + check.replace(' ', '-');
    }

    private static List<Map<String, @Nullable Object>> toJson(Map<String, List<Finding>> checks, Session session) {
        List<Map<String, @Nullable Object>> results = new ArrayList<>();
        checks.forEach((name, findings) -> {
            List<Map<String, @Nullable Object>> found = new ArrayList<>();
            for (Finding finding : findings) {
                Map<String, @Nullable Object> one = new LinkedHashMap<>();
                one.put("What", finding.description());
                one.put("Cure", finding.remedy());
                one.put("Manual", manualUrl(name, session));
                finding.listed().map().forEach(one::putIfAbsent);
                one.remove("Cause");
                found.add(one);
            }
            Map<String, @Nullable Object> check = new LinkedHashMap<>();
            check.put("Check", name);
            check.put("OK", findings.stream().allMatch(Finding::isNote));
            check.put("Found", found);
            results.add(check);
        });
        return results;
    }
}
