package io.panal.cli.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.TraefikFiles;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.RouteView;
import io.panal.client.view.SwarmView;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `route settings`, which changes and prints the swarm's [HttpsSettings].
final class RouteSettings implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal route settings",
            "[OPTIONS]",
            "Show or change the settings of all routes",
            TraefikReader.OPTIONS + """
            --accept-terms   Accept the CA's terms, for Let's Encrypt those at letsencrypt.org/repository
            --always-http2   Prefer HTTP/2 also with HAProxy before 3.0, where a cut download then looks complete; --always-http2=false ends that
            --check-names   Try a name from the leader before ordering its certificate; --check-names=false skips that
            --client-limit string   Connections, and open requests, of one client on a node; "" for 200 to 500, by its memory
            --directory string   Address of another ACME directory; "" for Let's Encrypt
            --directory-ca string   PEM file with the root of that directory's own certificate; "" for none
            --dns list   ZONE=SECRET: prove the names of a zone through DNS, also wildcards; ZONE= ends that
            --eab string   Secret with EAB_KID and EAB_HMAC, for a CA that needs an account; "" for none
            --email string   Contact for a new account at the CA
            --proxy-protocol   Expect the PROXY protocol from the trusted proxies; --proxy-protocol=false ends that
            --traefik-entrypoints string   Traefik's public entry points, with commas; "" for those at the ports 80 and 443
            --traefik-from string   Read Traefik's service at this daemon, such as unix:///var/run/docker.sock
            --traefik-labels   Make routes of Traefik's common labels too; --traefik-labels=false ends that
            --trusted-proxies list   Networks of the CDN, tunnel or load balancer, with commas; "" for none
            --wildcards list   Wildcard certificates that serve the names below them, such as '*.example.com'; "" for none
            """,
            CommandUsage.Arity.NONE);

    /// The name prefix of the swarm secret that stores the imported Traefik configuration.
    private static final String SECRET_PREFIX = "panal-traefik-";

    private RouteSettings() {}

    /// Returns the command `route settings`, which shows and changes the HTTPS proxy's settings.
    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new RouteSettings());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        // This request fails on Docker, which would otherwise store the labels without any effect.
        boolean isWaiting = RouteView.listOf(session.engine().list(Operation.ROUTE_LIST)).stream()
                .anyMatch(route -> !route.problem().isEmpty());
        SwarmView swarm = session.engine().swarm();
        Map<String, String> labels = applyOptions(swarm.labels(), arguments);
        Optional<TraefikImport> traefik = readTraefikIfNeeded(new HttpsSettings(labels), arguments, session);
        Optional<TraefikFiles> files = traefik.map(TraefikImport::files);
        if (traefik.isPresent() && !arguments.has("wildcards")) {
            traefik.get().addWildcards(labels);
        }
        if (arguments.isOn("traefik-labels")) {
            acceptConstraintLabels(labels);
        }
        store(swarm, labels, files, session.engine());
        var settings = new HttpsSettings(labels);
        session.out().print("""
                Directory:         %s
                With its own CA:   %s
                Terms accepted:    %s
                Email:             %s
                Check names:       %s
                External account:  %s
                DNS zones:         %s
                Wildcards:         %s
                Trusted proxies:   %s
                PROXY protocol:    %s
                Client limit:      %s
                HTTP/2:            %s
                Traefik's labels:  %s
                Its entry points:  %s
                Its files:         %s
                """.formatted(
                        settings.directory(),
                        yesOrNo(!settings.directoryCa().isEmpty()),
                        yesOrNo(settings.areTermsAccepted()),
                        settings.email().isEmpty() ? "none" : settings.email(),
                        yesOrNo(settings.checksNames()),
                        settings.eabSecret().orElse("none"),
                        formatList(settings.dnsSecrets().entrySet()),
                        formatList(settings.wildcards()),
                        formatList(settings.trustedProxies()),
                        yesOrNo(settings.expectsProxyProtocol()),
                        settings.clientLimit().map(String::valueOf).orElse("by each node's memory"),
                        settings.alwaysPrefersHttp2() ? "always" : "from HAProxy 3.0 on, and for gRPC",
                        yesOrNo(settings.readsTraefikLabels()),
                        settings.traefikSecret().isEmpty() || labels.containsKey(Label.HTTPS_TRAEFIK_ENTRYPOINTS.key())
                                ? formatList(settings.traefikEntryPoints())
                                : "by its files",
                        settings.traefikSecret().map("in the secret "::concat).orElse("none")));
        if (arguments.has("wildcards") || arguments.has("dns")) {
            settings.wildcards().stream()
                    .filter(wildcard -> !settings.hasDnsZoneOf(wildcard))
                    .forEach(wildcard -> session.err()
                            .println(
                                    "Warning: %s needs --dns for its zone, or for the target of its CNAME _acme-challenge"
                                            .formatted(wildcard)));
        }
        if (arguments.isOn("traefik-labels") || files.isPresent()) {
            SwarmRoutes.printAddresses(session, _ -> true);
        }
        if (isWaiting
                && Stream.of("directory-ca", "check-names", "email", "dns", "eab")
                        .anyMatch(arguments::has)) {
            session.out()
                    .println(
                            "After a failure a name waits for its next attempt. `panal route renew HOST` skips that wait.");
        }
        return 0;
    }

    /// Reads Traefik's configuration when Traefik labels are first enabled, or when the user names a source;
    /// otherwise returns empty.
    ///
    /// Stored files are not refreshed automatically, because Traefik may have been removed since.
    private static Optional<TraefikImport> readTraefikIfNeeded(
            HttpsSettings settings, Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean isFirst =
                arguments.isOn("traefik-labels") && settings.traefikSecret().isEmpty();
        if (!isFirst
                && Stream.of("traefik-file", "traefik-from", "traefik-service").noneMatch(arguments::has)) {
            return Optional.empty();
        }
        if (arguments.has("traefik-from")) {
            DaemonAddress address = DaemonAddress.parse(arguments.text("traefik-from"), Optional.empty());
            try (var other = new EngineClient(() -> new HttpConnection(address), "")) {
                return readTraefik(ServiceSource.of(other, address), settings, arguments, session);
            }
        }
        return readTraefik(ServiceSource.of(session.engine(), session.endpoint()), settings, arguments, session);
    }

    /// Reads Traefik's configuration from a swarm, and warns about what is missing for the switch.
    private static Optional<TraefikImport> readTraefik(
            ServiceSource source, HttpsSettings settings, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        Optional<TraefikImport> traefik = TraefikReader.read(source, arguments, session);
        if (traefik.filter(read -> read.files().hasEntryPoints()).isEmpty()) {
            if (traefik.isPresent() && settings.traefikSecret().isPresent()) {
                throw CommandFailure.because(
                        "these files would replace all that is stored, also the guards of entry points: name Traefik's static file too");
            }
            session.err().println(TraefikReader.NO_ENTRY_POINTS);
        }
        traefik.orElse(TraefikImport.NONE).warnOfCertificates(source.specs(), settings, session);
        return traefik;
    }

    /// Writes the settings to the swarm's labels. New Traefik files go into a new secret, to which the swarm
    /// switches atomically before the previous secret is deleted.
    ///
    /// @param labels the new labels, to which the name of the new secret is added
    private static void store(
            SwarmView swarm, Map<String, String> labels, Optional<TraefikFiles> files, EngineClient engine)
            throws CommandFailure, IOException {
        var previous = new HttpsSettings(swarm.labels());
        // The name is random, because a digest would let anyone who sees the name guess the content.
        String secret = SECRET_PREFIX + UUID.randomUUID().toString().substring(0, 8);
        if (files.isPresent()) {
            engine.post(
                    Operation.SECRET_CREATE,
                    Map.of("Name", secret, "Data", files.get().secretData()));
            boolean isOn = new HttpsSettings(labels).readsTraefikLabels();
            labels.put(Label.HTTPS_TRAEFIK_FILES.key(), secret);
            toggleTraefikLabels(labels, isOn);
        }
        if (labels.equals(previous.labels())) {
            return;
        }
        try {
            engine.post(
                    RequestPath.of(Operation.SWARM_UPDATE).with("version", swarm.version()),
                    swarm.spec()
                            .put("Labels", new TreeMap<String, @Nullable Object>(labels))
                            .map());
        } catch (RefusedException refused) {
            if (files.isPresent()) {
                engine.delete(Operation.SECRET_REMOVE, secret);
            }
            throw refused;
        }
        Optional<String> replaced =
                previous.traefikSecret().filter(name -> name.startsWith(SECRET_PREFIX) && !labels.containsValue(name));
        if (replaced.isPresent()) {
            engine.delete(Operation.SECRET_REMOVE, replaced.get());
        }
    }

    /// Configures the proxy to accept services with any Traefik constraint label, unless the user has already set
    /// the accepted values.
    ///
    /// By default the proxy accepts fewer values, so that merely upgrading Panal exposes no additional service.
    ///
    /// @param labels the swarm's labels, modified in place
    static void acceptConstraintLabels(Map<String, String> labels) {
        labels.putIfAbsent(Label.HTTPS_TRAEFIK_CONSTRAINT_LABELS.key(), "traefik-public,*");
    }

    /// Enables or disables routes from Traefik labels, writing the swarm label only if the default differs: see
    /// [HttpsSettings#readsTraefikLabels].
    private static void toggleTraefikLabels(Map<String, String> labels, boolean isOn) {
        labels.remove(Label.HTTPS_TRAEFIK_LABELS.key());
        if (new HttpsSettings(labels).readsTraefikLabels() != isOn) {
            labels.put(Label.HTTPS_TRAEFIK_LABELS.key(), Boolean.toString(isOn));
        }
    }

    /// Returns a copy of the swarm's labels with the command's options applied. An empty option value removes the
    /// label.
    static Map<String, String> applyOptions(Map<String, String> present, Arguments arguments) throws CommandFailure {
        Map<String, String> labels = new TreeMap<>(present);
        BiConsumer<String, String> set =
                (label, value) -> labels.compute(label, (_, _) -> value.isEmpty() ? null : value);
        if (arguments.has("directory")) {
            set.accept(Label.HTTPS_DIRECTORY.key(), arguments.text("directory"));
            // The previous ACME directory's CA must not be trusted for the new directory.
            if (!Objects.equals(labels.get(Label.HTTPS_DIRECTORY.key()), present.get(Label.HTTPS_DIRECTORY.key()))) {
                labels.remove(Label.HTTPS_DIRECTORY_CA.key());
            }
        }
        if (arguments.has("directory-ca")) {
            set.accept(Label.HTTPS_DIRECTORY_CA.key(), readCertificates(arguments.text("directory-ca")));
        }
        Map.of(
                        "email",
                        Label.HTTPS_EMAIL.key(),
                        "eab",
                        Label.HTTPS_EAB.key(),
                        "client-limit",
                        Label.HTTPS_CLIENT_LIMIT.key(),
                        "traefik-entrypoints",
                        Label.HTTPS_TRAEFIK_ENTRYPOINTS.key(),
                        "traefik-constraint-labels",
                        Label.HTTPS_TRAEFIK_CONSTRAINT_LABELS.key(),
                        "wildcards",
                        Label.HTTPS_WILDCARDS.key(),
                        "trusted-proxies",
                        Label.HTTPS_TRUSTED_PROXIES.key())
                .forEach((option, label) -> {
                    if (arguments.has(option)) {
                        set.accept(label, String.join(",", arguments.all(option)));
                    }
                });
        for (String zone : arguments.all("dns")) {
            String[] parts = zone.split("=", 2);
            if (parts.length < 2) {
                throw arguments.invalid("dns", zone, "write ZONE=SECRET, or ZONE= to remove it");
            }
            set.accept(Label.HTTPS_DNS.keyFor(parts[0].toLowerCase(Locale.ROOT).replaceFirst("\\.$", "")), parts[1]);
        }
        if (arguments.has("proxy-protocol")) {
            set.accept(Label.HTTPS_PROXY_PROTOCOL.key(), arguments.isOn("proxy-protocol") ? "true" : "");
        }
        if (arguments.has("always-http2")) {
            set.accept(Label.HTTPS_ALWAYS_HTTP2.key(), arguments.isOn("always-http2") ? "true" : "");
        }
        if (arguments.has("accept-terms")) {
            set.accept(
                    Label.HTTPS_ACCEPTED.key(),
                    arguments.isOn("accept-terms") ? new HttpsSettings(labels).directory() : "");
        }
        if (arguments.has("check-names")) {
            set.accept(Label.HTTPS_CHECK_NAMES.key(), arguments.isOn("check-names") ? "" : "false");
        }
        if (TraefikReader.isLabelsOnly(arguments)) {
            labels.remove(Label.HTTPS_TRAEFIK_FILES.key());
        }
        if (arguments.has("traefik-labels")) {
            toggleTraefikLabels(labels, arguments.isOn("traefik-labels"));
        }
        return labels;
    }

    /// Reads only the certificates of a PEM file. The file may also contain a private key, and swarm labels are
    /// not confidential.
    private static String readCertificates(String file) throws CommandFailure {
        try {
            return file.isEmpty() ? "" : Pem.text(Pem.certificates(Path.of(file)));
        } catch (NoSuchFileException _) {
            throw CommandFailure.because("--directory-ca: there is no file " + file);
        } catch (IOException unreadable) {
            throw CommandFailure.because("--directory-ca: " + unreadable.getMessage());
        }
    }

    /// Joins items with commas for display; returns `none` for no items.
    private static String formatList(Collection<?> items) {
        return items.isEmpty() ? "none" : items.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static String yesOrNo(boolean value) {
        return value ? "yes" : "no";
    }
}
