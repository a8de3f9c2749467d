package io.panal.proxy.haproxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Dashboard;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.route.RouteResolver;
import io.panal.core.agent.NetworkOrders;
import io.panal.proxy.history.RequestHistory;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;

/// Runs a real HAProxy for each test, with routes defined by labels and without a swarm. The test thread has a
/// private network namespace, in which clients use the addresses of the loopback interface.
abstract class HaproxyHarness {
    private static final int CLONE_NEWNET = 0x40000000;

    static String haproxy3Directory;
    static String pem;
    static List<String> users;

    @Parameter
    String version;

    @TempDir
    Path testDirectory;

    Haproxy haproxy;
    RequestCounter counter;
    Optional<NetworkOrders.RequestCounting> counted = Optional.empty();
    Map<String, String> settings = Map.of();
    /// Lets `curl --http2` test HTTP/2 with each version of HAProxy.
    boolean alwaysPrefersHttp2 = true;

    TraefikFiles traefikFiles = TraefikFiles.NONE;
    List<String> taskAddresses = List.of("127.0.0.1");
    List<String> nodes = List.of();
    Optional<Dashboard> dashboard = Optional.empty();
    /// The services whose last task is being replaced.
    Set<String> replaced = Set.of();

    static String run(String script) throws IOException {
        Process shell = new ProcessBuilder("bash", "-c", script)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return new String(shell.getInputStream().readAllBytes(), UTF_8).strip();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(20);
        }
    }

    /// Installs HAProxy 3.0, and moves this thread into a new network namespace.
    static void enterNamespace() throws Throwable {
        haproxy3Directory = run(". ../../setup/host.sh && panal_https_programs");
        pem = run(
                        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a -keyout - 2>/dev/null")
                + "\n";
        users = run("for hash in B m s 2 5; do htpasswd -nb$hash $hash año:1; done | grep .")
                .lines()
                .toList();
        Linker linker = Linker.nativeLinker();
        assertThat((int) linker.downcallHandle(
                                linker.defaultLookup().findOrThrow("unshare"),
                                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))
                        .invokeExact(CLONE_NEWNET))
                .isZero();
        run("ip link set lo up; for host in 1::1 1::2 2::1; do ip address add fd00:$host dev lo nodad; done");
        run("ip address add 198.51.100.1/24 dev lo");
    }

    @BeforeEach
    void startDaemon() {
        counter = new RequestCounter(
                new HaproxyFiles(testDirectory.resolve("run")), new RequestHistory(testDirectory.resolve("history")));
        haproxy = new Haproxy(
                new HaproxyFiles(testDirectory.resolve("run")),
                new AccessLog(testDirectory.resolve("log/access")),
                program(),
                counter);
    }

    HaproxyProgram program() {
        return version.equals("3.0") ? new HaproxyProgram(haproxy3Directory) : HaproxyProgram.OF_HOST;
    }

    @AfterEach
    void stopHaproxy() throws Exception {
        String messages = run("cat %s/run/haproxy.log".formatted(testDirectory));
        haproxy.remove();
        assertThat(messages).doesNotContain("Lua", "FD limit");
    }

    /// Configures HAProxy with routes for the services, plus the auth service `login`, which listens on port 8080
    /// and not on port 1.
    ///
    /// @param services a string for each service: the routes, then the other labels without the `io.panal.https.`
    ///     prefix, separated by `|`
    void serve(String... services) throws Exception {
        List<ServiceSpec> specs = new ArrayList<>(List.of(spec("login", Map.of())));
        for (String service : services) {
            Map<String, String> labels = new TreeMap<>();
            for (String label : ("=" + service).replace("|", "|.").split("\\|")) {
                labels.put(Label.HTTPS.key() + label.split("=", 2)[0], label.split("=", 2)[1]);
            }
            specs.add(spec("web" + specs.size(), labels));
        }
        serve(specs);
    }

    void serve(List<ServiceSpec> specs) throws Exception {
        RouteResolver resolver = RouteResolver.forServices(
                specs, new HttpsSettings(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true")), traefikFiles);
        List<NetworkOrders.Backend> tasks = taskAddresses.stream()
                .map(address -> new NetworkOrders.Backend("task", address, List.of()))
                .toList();
        List<NetworkOrders.BalancedService> balanced = specs.stream()
                .map(spec -> new NetworkOrders.BalancedService(
                        new Id<>(spec.name()),
                        spec.name(),
                        List.of(),
                        "",
                        replaced.contains(spec.name()) ? List.of() : tasks,
                        List.of(),
                        resolver.resolve(spec, users).routes(),
                        List.of(1, 8080),
                        replaced.contains(spec.name()),
                        counted,
                        Optional.empty(),
                        List.of()))
                .toList();
        Map<String, String> labels = new TreeMap<>(settings);
        if (alwaysPrefersHttp2) {
            labels.put(Label.HTTPS_ALWAYS_HTTP2.key(), "true");
        }
        counter.traffic().updateRoutes(balanced);
        haproxy.reconcile(Sites.of(
                balanced,
                new NetworkOrders.Https(
                        "thumb",
                        List.of(
                                new NetworkOrders.ServedCertificate("a.test", pem),
                                new NetworkOrders.ServedCertificate("www.a.test", pem),
                                new NetworkOrders.ServedCertificate(Route.DEFAULT_CERTIFICATE_HOST, pem)),
                        List.of(),
                        List.of("own"),
                        new HttpsSettings(labels),
                        dashboard),
                nodes));
    }

    static ServiceSpec spec(String name, Map<String, String> labels) {
        return Codec.JSON.bind(
                Codec.JSON.tree(Map.of("Name", name, "Labels", labels, "TaskTemplate", Map.of())), ServiceSpec.class);
    }
}
