package io.panal.cli.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.model.TraefikMiddleware;
import io.panal.api.route.RouteResolver;
import io.panal.api.route.TraefikDomains;
import io.panal.api.text.Booleans;
import io.panal.api.text.Printable;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads Traefik's static and dynamic configuration. Fails if any part is unreadable, because any file can add
/// guards (access restrictions) to all routes.
final class TraefikReader {
    /// The definitions of the `--traefik-*` options that `route preview` and `route settings` share.
    static final String OPTIONS = """
            --traefik-file list   Traefik's file or directory, if it is not found: PATH, config:NAME, or PATH-IN-TRAEFIK=COPY
            --traefik-service string   Traefik's service, if it is not found or there are several
            --traefik-constraint-labels string   Values of traefik.constraint-label that mean a public Traefik, with commas
            """;

    /// The warning that Traefik's static configuration was not found, so access restrictions on entry points may
    /// be missing.
    static final String NO_ENTRY_POINTS =
            "Warning: Panal has not seen Traefik's static configuration, whose entry points may have guards: name it with --traefik-file";

    /// Matches a Traefik entry point address that listens on all interfaces, and captures the TCP port.
    private static final Pattern ON_ALL_ADDRESSES = Pattern.compile("(?:0\\.0\\.0\\.0|\\[::])?:([0-9]{1,5})(/tcp)?");
    /// Matches the Traefik router options that Panal accepts.
    private static final Pattern ROUTER_OPTION = Pattern.compile(
            "rule(syntax)?|service|entrypoints|middlewares|priority|observability.*|tls(\\.(certresolver|options|domains))?");
    /// The default paths of Traefik's static configuration file, in search order.
    private static final List<String> STATIC_FILES = Stream.of("/etc/traefik/", "/", "/root/.config/", "./")
            .flatMap(directory -> Stream.of("toml", "yaml", "yml").map(type -> directory + "traefik." + type))
            .toList();

    /// All service specs, from a running swarm or from compose files.
    private final ServiceSource swarm;
    /// The service that runs Traefik; empty if the configuration comes only from `--traefik-file`.
    private final Optional<TraefikService> traefik;
    private final Session session;
    /// Reads files by path in Traefik's container.
    private final TraefikMounts mounts;
    /// Traefik's static configuration, by lowercase dotted option name.
    private final Map<String, String> options = new TreeMap<>();
    /// The middlewares from Traefik's files and from the labels of Traefik's own service, by name.
    private final Map<String, TraefikMiddleware> middlewares = new TreeMap<>();
    /// The imported Traefik routers, by name.
    private final Map<String, RouteClaim.Router> routers = new TreeMap<>();
    /// Maps each supported Traefik router's name to the swarm service that receives the requests.
    private final Map<String, String> targets = new TreeMap<>();
    /// The raw options of each router in Traefik's files, by router name, kept until all files are read.
    private final Map<String, Map<String, String>> routerOptions = new TreeMap<>();
    /// Resolves a Traefik router's `service` to a swarm service and port.
    private final TraefikBackends backends;
    /// The setting names in each `tls.options` entry of Traefik's files, by entry name.
    private final Map<String, List<String>> tlsOptions = new TreeMap<>();

    /// The wildcard certificates that the files and the labels of Traefik's own service ask for.
    private final Set<String> wildcards = new TreeSet<>();

    private TraefikReader(ServiceSource swarm, Optional<TraefikService> traefik, Session session) {
        this.swarm = swarm;
        this.traefik = traefik;
        this.session = session;
        this.backends = new TraefikBackends(swarm.specs(), traefik.map(service -> ServiceSource.spec(service.spec())));
        this.mounts = new TraefikMounts(
                traefik.map(TraefikService::container).orElse(new ContainerSpecView(JsonObject.empty())), swarm);
    }

    /// Returns whether the user passed `--traefik-file ""`, to use only Traefik's labels and no files.
    static boolean isLabelsOnly(Arguments arguments) {
        return arguments.all("traefik-file").equals(List.of(""));
    }

    /// Reads Traefik's configuration from the Traefik service and the `--traefik-file` options.
    ///
    /// @return empty if there is neither a Traefik service nor a file, or if files are disabled
    static Optional<TraefikImport> read(ServiceSource swarm, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        if (isLabelsOnly(arguments)) {
            return Optional.empty();
        }
        Optional<TraefikService> traefik = TraefikService.find(swarm, arguments.text("traefik-service"));
        return traefik.isEmpty() && !arguments.has("traefik-file")
                ? Optional.empty()
                : Optional.of(new TraefikReader(swarm, traefik, session).read(arguments.all("traefik-file")));
    }

    /// Reads Traefik's static and dynamic configuration, and warns about unsupported parts.
    ///
    /// @param named the `--traefik-file` values
    private TraefikImport read(List<String> named) throws CommandFailure, IOException {
        traefik.ifPresent(service -> printNotice("Reading the service " + service.name()));
        List<JsonObject> dynamic = readFileOptions(named);
        if (options.isEmpty() && traefik.isPresent()) {
            options.putAll(staticOptions(traefik.get()));
        }
        String provided = options.getOrDefault("providers.file.directory", option("providers.file.filename"));
        if (dynamic.isEmpty() && !provided.isEmpty()) {
            for (TraefikDocument document : mounts.readFiles(provided)) {
                dynamic.add(parse(document));
            }
        }
        for (JsonObject content : dynamic) {
            addDynamicConfiguration(content);
        }
        routerOptions.forEach(this::addRouter);
        traefik.ifPresent(service -> addLabels(ServiceSource.spec(service.spec())));
        warnOfOptions();
        var files = new TraefikFiles(
                middlewares,
                routers,
                tlsOptions,
                readUsersFiles(),
                entryPoints(),
                option(providerPrefix() + "constraints"),
                exposesByDefault(),
                targets);
        wildcards.addAll(TraefikDomains.findWildcards(options));
        return new TraefikImport(files, List.copyOf(wildcards), options);
    }

    /// Returns the option prefix of the Traefik provider that reads service labels: the swarm provider if
    /// configured, otherwise the Docker provider.
    private String providerPrefix() {
        return hasOption("providers\\.swarm.*") ? "providers.swarm." : "providers.docker.";
    }

    /// Returns whether Traefik watches the swarm with `exposedByDefault` enabled, so that services need no
    /// `traefik.enable` label.
    private boolean exposesByDefault() {
        return hasOption("providers\\.(swarm|docker\\.swarmmode).*")
                && Booleans.isTrue(options.getOrDefault(providerPrefix() + "exposedbydefault", "true"));
    }

    /// Reads the Traefik configuration files that the user has passed with `--traefik-file`. A value with `=`
    /// substitutes a copy for a file of Traefik. A file with static configuration is loaded at once.
    ///
    /// @return the files with dynamic configuration, which replace all files that Traefik's configuration names
    private List<JsonObject> readFileOptions(List<String> fileOptions) throws CommandFailure, IOException {
        List<JsonObject> dynamic = new ArrayList<>();
        for (String fileOption : fileOptions) {
            String[] parts = fileOption.split("=", 2);
            if (parts.length == 2) {
                mounts.replace(parts[0], parts[1]);
                continue;
            }
            var alone = new TraefikMounts(new ContainerSpecView(JsonObject.empty()), swarm);
            alone.replace("/", fileOption);
            for (TraefikDocument document : alone.readFiles("/")) {
                JsonObject content = parse(document);
                if (!content.has("entrypoints") && !content.has("providers")) {
                    dynamic.add(content);
                } else if (options.isEmpty()) {
                    options.putAll(TraefikDocument.flatten(content.map()));
                    addDynamicConfiguration(content);
                } else {
                    throw CommandFailure.because(
                            "%s is a second static file: name only one".formatted(document.name()));
                }
            }
        }
        if (!dynamic.isEmpty() && dynamic.stream().noneMatch(content -> content.has("http") || content.has("tls"))) {
            throw CommandFailure.because(
                    "--traefik-file: a dynamic file of Traefik has the key http or tls, and these have neither");
        }
        return dynamic;
    }

    /// Reads Traefik's static configuration from the first source that exists, as Traefik does: a file, flags, or
    /// environment variables.
    private Map<String, String> staticOptions(TraefikService service) throws CommandFailure, IOException {
        Map<String, String> flags = service.flags();
        String named = flags.getOrDefault("configfile", "");
        List<String> mounted = STATIC_FILES.stream().filter(mounts::isMounted).toList();
        List<String> defaultPaths =
                mounted.stream().anyMatch(path -> path.startsWith("/etc/")) ? mounted : STATIC_FILES;
        for (String path : named.isEmpty() ? defaultPaths : List.of(named)) {
            Optional<TraefikDocument> file = mounts.readFile(path);
            if (file.isPresent()) {
                return TraefikDocument.flatten(parse(file.get()).map());
            }
        }
        Map<String, String> found = flags.isEmpty() ? service.environmentOptions() : flags;
        if (!named.isEmpty() || found.keySet().stream().noneMatch(name -> name.startsWith("providers."))) {
            throw TraefikMounts.unreadableError(
                    Path.of(named.isEmpty() ? "/etc/traefik/traefik.yml" : named), "its image, or missing");
        }
        return found;
    }

    /// Prints a Traefik file's name as progress, and parses the file with Traefik's environment variables.
    private JsonObject parse(TraefikDocument document) throws CommandFailure {
        printNotice("Reading " + document.name());
        return document.parse(traefik.map(TraefikService::environment).orElse(session.environment()));
    }

    /// Collects the middlewares, routers, services and TLS options of one parsed Traefik file.
    private void addDynamicConfiguration(JsonObject content) throws CommandFailure {
        wildcards.addAll(TraefikDomains.findWildcards(TraefikDocument.flatten(content.map())));
        content.tree("http.middlewares")
                .map()
                .forEach((name, part) -> middlewares.merge(
                        name + TraefikFiles.PROVIDER,
                        new TraefikMiddleware(
                                qualifyMiddlewareNames(TraefikDocument.flatten(part), "chain.middlewares")),
                        (first, next) -> first.equals(next) ? first : new TraefikMiddleware(Map.of())));
        content.tree("tls.options")
                .map()
                .forEach((name, part) -> tlsOptions
                        .computeIfAbsent(name, _ -> new ArrayList<>())
                        .addAll(TraefikDocument.flatten(part).keySet()));
        for (var entry : content.tree("http.routers").map().entrySet()) {
            Map<String, String> router =
                    qualifyMiddlewareNames(TraefikDocument.flatten(entry.getValue()), "middlewares");
            String name = entry.getKey() + TraefikFiles.PROVIDER;
            if (!router.getOrDefault("priority", "0").matches("-?[0-9]{1,18}")) {
                throw CommandFailure.because("the priority of Traefik's router %s is no number".formatted(name));
            }
            if (!router.getOrDefault("service", "").matches("(api|dashboard|ping|prometheus)@internal")) {
                routerOptions.put(routerOptions.containsKey(name) ? name + " " + routerOptions.size() : name, router);
            }
        }
        content.tree("http.services").map().forEach((name, part) -> backends.define(name, JsonObject.of(part)));
        if (content.has("tcp.routers") || content.has("udp.routers")) {
            printNotice("Warning: Panal does not serve the routers for TCP and UDP in Traefik's files");
        }
        if (content.has("tls.certificates") || content.has("tls.stores")) {
            printNotice(
                    "Warning: Panal orders its own certificates; to keep one of Traefik's, use the label io.panal.https.certificate");
        }
    }

    /// Imports a router from Traefik's files, and warns about unsupported options.
    ///
    /// A router that Panal cannot serve is kept without a target service, because the router may guard access to
    /// another route.
    private void addRouter(String name, Map<String, String> router) {
        try {
            requireSupportedRouter(router);
            TraefikBackends.Backend backend = backends.find(router.getOrDefault("service", ""));
            var served = RouteClaim.Router.of(router, backend.port(), false);
            routers.put(name, backend.usesTls() ? served.withBackendTls() : served);
            targets.put(name, backend.service());
            backends.ignoredOptions(router.getOrDefault("service", ""))
                    .forEach(option -> printNotice(
                            "Warning: the option %s of the service behind %s has no effect".formatted(option, name)));
        } catch (CommandFailure unserved) {
            routers.put(name, RouteClaim.Router.of(router, 1, false));
            printNotice("Warning: the router %s gets no route: %s".formatted(name, unserved.text()));
        }
    }

    /// Checks that Panal supports a Traefik router's rule and all of the router's options.
    private static void requireSupportedRouter(Map<String, String> router) throws CommandFailure {
        for (String option : router.keySet()) {
            if (!ROUTER_OPTION.matcher(option).matches()) {
                throw CommandFailure.because("Panal does not understand its option " + option);
            }
        }
        if (!RouteClaim.Router.isRuleSupported(router.getOrDefault("rule", ""))) {
            throw CommandFailure.because("Panal does not understand its rule");
        }
    }

    /// Expands short middleware names in a list option to Traefik's `name@provider` form, in place. Uses the file
    /// provider, because a short name in a configuration file refers to a middleware from such files.
    private static Map<String, String> qualifyMiddlewareNames(Map<String, String> options, String listKey) {
        options.computeIfPresent(
                listKey,
                (_, names) -> Stream.of(names.split(",", -1))
                        .map(String::strip)
                        .map(name -> name.isEmpty() || name.contains("@") ? name : name + TraefikFiles.PROVIDER)
                        .collect(Collectors.joining(",")));
        return options;
    }

    /// Imports the middlewares and routers that are defined in the labels of the Traefik service itself, which
    /// would be lost with that service. Also resolves the names of authentication services within that service's
    /// networks, as Traefik would.
    private void addLabels(ServiceSpec spec) {
        wildcards.addAll(TraefikDomains.findWildcards(spec.labels()));
        TraefikMiddleware.allOf(spec.labels(), exposesByDefault()).forEach(middlewares::putIfAbsent);
        spec.routeClaim().routers().stream()
                .filter(RouteClaim.Router::mayOverlapOtherKeys)
                .forEach(router -> routers.put("%d of service %s".formatted(routers.size() + 1, spec.name()), router));
        RouteResolver resolver = RouteResolver.forServices(swarm.specs(), HttpsSettings.NONE);
        middlewares.replaceAll((_, middleware) -> middleware
                .authService()
                .flatMap(auth ->
                        resolver.resolveAuthService(auth.service(), spec).map(auth::withService))
                .map(middleware::withAuthService)
                .orElse(middleware));
    }

    /// Reads the basic auth users files that middlewares refer to, keyed by path. A missing file disables only the
    /// routes that need the file.
    private Map<String, String> readUsersFiles() throws IOException {
        Map<String, String> users = new TreeMap<>();
        List<String> paths = Stream.concat(
                        middlewares.values().stream(),
                        swarm.services().stream()
                                .flatMap(service ->
                                        TraefikMiddleware.allOf(service.strings("Labels")).values().stream()))
                .flatMap(middleware -> middleware.usersFile().stream())
                .filter(path -> path.matches("[ -~]+"))
                .distinct()
                .toList();
        for (String path : paths) {
            try {
                mounts.readFile(path)
                        .ifPresent(file -> users.put(
                                path,
                                file.text()
                                        .lines()
                                        .map(String::strip)
                                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                                        .collect(Collectors.joining(","))));
            } catch (CommandFailure unreadable) {
                printNotice("Warning: " + unreadable.text());
            }
        }
        return users;
    }

    /// Returns Traefik's TCP entry points by name, each with published port, middlewares and TLS options.
    private Map<String, TraefikFiles.EntryPoint> entryPoints() throws IOException {
        if (!options.isEmpty() && !hasOption("entrypoints\\..*")) {
            options.put("entrypoints.http.address", ":80");
        }
        List<String> names = options.keySet().stream()
                .filter(key -> key.startsWith("entrypoints.")
                        && key.endsWith(".address")
                        && !option(key).endsWith("/udp"))
                .map(key -> key.replaceAll("^entrypoints\\.|\\.address$", ""))
                .toList();
        List<String> defaults = names.stream()
                .filter(name -> Booleans.isTrue(option("entrypoints." + name + ".asdefault")))
                .toList();
        Map<String, TraefikFiles.EntryPoint> entryPoints = new TreeMap<>();
        for (String name : names) {
            String prefix = "entrypoints." + name + ".";
            Matcher address = ON_ALL_ADDRESSES.matcher(option(prefix + "address"));
            int port = address.matches() ? Integer.parseInt(address.group(1)) : 0;
            String listed = options.keySet().stream()
                    .filter(key -> key.startsWith(prefix + "http.middlewares"))
                    .map(this::option)
                    .collect(Collectors.joining(","));
            entryPoints.put(
                    name,
                    new TraefikFiles.EntryPoint(
                            traefik.isPresent() ? traefik.get().publishedWebPort(port, swarm) : port,
                            defaults.isEmpty() ? !name.equals("traefik") : defaults.contains(name),
                            !option(prefix + "http.redirections.entrypoint.to").isEmpty(),
                            TraefikMiddleware.parseNames(listed),
                            option(prefix + "http.tls.options")));
        }
        return entryPoints;
    }

    /// Warns about Traefik's trusted proxies and additional providers, which Panal does not import.
    private void warnOfOptions() {
        if (hasOption("entrypoints\\..*\\.(forwardedheaders|proxyprotocol)\\..*")) {
            printNotice("Warning: Traefik trusts proxies before it; Panal trusts only those of --trusted-proxies");
        }
        if (hasOption("providers\\.(?!docker|swarm|file|providersthrottle).*")) {
            printNotice(
                    "Warning: Traefik has providers beside labels and files; Panal cannot read them, so check them for guards");
        }
    }

    /// Returns whether any option name of Traefik's static configuration matches the regular expression.
    private boolean hasOption(String expression) {
        return options.keySet().stream().anyMatch(name -> name.matches(expression));
    }

    /// Returns a value of Traefik's static configuration by dotted name; an empty string if unset.
    private String option(String name) {
        return options.getOrDefault(name, "");
    }

    private void printNotice(String line) {
        session.err().println(Printable.line(line, 500));
    }
}
