package io.panal.cli.route;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
import io.panal.core.codec.Release;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Label;
import io.panal.core.model.Route;
import io.panal.core.model.TraefikFiles;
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
            """,
            CommandUsage.Arity.NONE);

    /// The name prefix of the swarm secret that stores the imported Traefik configuration.
    private static final String SECRET_PREFIX = "panal-traefik-";
    /// The JSON path of a node's Panal version.
    private static final String NODE_RELEASE = "Description.Engine.EngineVersion";

    private RouteSettings() {}

    /// Returns the command `route settings`, which shows and changes the HTTPS proxy's settings.
    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new RouteSettings());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        // This request fails on Docker, which would otherwise store the labels without any effect.
        boolean isWaiting = session.engine().list(Operation.ROUTE_LIST).stream()
                .anyMatch(route -> !route.text("Problem").isEmpty());
        JsonObject swarm = session.engine().get(Operation.SWARM_INSPECT);
        Map<String, String> labels = applyOptions(swarm.strings("Spec.Labels"), arguments);
        Optional<TraefikFiles> files = readTraefikFilesIfNeeded(new HttpsSettings(labels), arguments, session);
        if (arguments.isOn("traefik-labels")
                && findOlderNode(session.engine(), Route.EXTENDED_RELEASE).isEmpty()) {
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
                Trusted proxies:   %s
                PROXY protocol:    %s
                Client limit:      %s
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
                        formatList(settings.trustedProxies()),
                        yesOrNo(settings.expectsProxyProtocol()),
                        settings.clientLimit().map(String::valueOf).orElse("by each node's memory"),
                        yesOrNo(settings.readsTraefikLabels()),
                        settings.traefikSecret().isEmpty() || labels.containsKey(Label.HTTPS_TRAEFIK_ENTRYPOINTS.key())
                                ? formatList(settings.traefikEntryPoints())
                                : "by its files",
                        settings.traefikSecret().map("in the secret "::concat).orElse("none")));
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
    private static Optional<TraefikFiles> readTraefikFilesIfNeeded(
            HttpsSettings settings, Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean isFirst =
                arguments.isOn("traefik-labels") && settings.traefikSecret().isEmpty();
        if (!isFirst
                && Stream.of("traefik-file", "traefik-from", "traefik-service").noneMatch(arguments::has)) {
            return Optional.empty();
        }
        Optional<TraefikFiles> files;
        if (arguments.has("traefik-from")) {
            DaemonAddress address = DaemonAddress.parse(arguments.text("traefik-from"), Optional.empty());
            try (var other = new EngineClient(() -> new HttpConnection(address), "")) {
                files = TraefikReader.read(ServiceSource.of(other, address), arguments, session);
            }
        } else {
            files = TraefikReader.read(ServiceSource.of(session.engine(), session.endpoint()), arguments, session);
        }
        if (files.filter(TraefikFiles::hasEntryPoints).isEmpty()) {
            if (files.isPresent() && settings.traefikSecret().isPresent()) {
                throw CommandFailure.because(
                        "these files would replace all that is stored, also the guards of entry points: name Traefik's static file too");
            }
            session.err().println(TraefikReader.NO_ENTRY_POINTS);
        }
        return files;
    }

    /// Writes the settings to the swarm's labels. New Traefik files go into a new secret, to which the swarm
    /// switches atomically before the previous secret is deleted.
    ///
    /// @param labels the new labels, to which the name of the new secret is added
    private static void store(
            JsonObject swarm, Map<String, String> labels, Optional<TraefikFiles> files, EngineClient engine)
            throws CommandFailure, IOException {
        var previous = new HttpsSettings(swarm.strings("Spec.Labels"));
        // The name is random, because a digest would let anyone who sees the name guess the content.
        String secret = SECRET_PREFIX + UUID.randomUUID().toString().substring(0, 8);
        if (files.isPresent()) {
            requireRelease(engine, files.get().neededRelease());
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
                    RequestPath.of(Operation.SWARM_UPDATE).with("version", swarm.number("Version.Index")),
                    swarm.tree("Spec")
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

    /// Checks that no node runs a Panal version too old for the imported Traefik files.
    ///
    /// The check runs in the client, because the responding manager may be too old to reject the files.
    ///
    /// @param minimumRelease the minimum Panal version
    /// @throws CommandFailure if a node runs an older version
    private static void requireRelease(EngineClient engine, String minimumRelease) throws CommandFailure, IOException {
        Optional<JsonObject> olderNode = findOlderNode(engine, minimumRelease);
        if (olderNode.isPresent()) {
            throw CommandFailure.because("Traefik's files need Panal %s on all nodes, and %s runs %s: upgrade it first"
                    .formatted(
                            minimumRelease,
                            olderNode.get().text("Description.Hostname"),
                            olderNode.get().text(NODE_RELEASE)));
        }
    }

    /// Returns the first node whose Panal version is older than `release`. Ignores nodes that report no version.
    private static Optional<JsonObject> findOlderNode(EngineClient engine, String release) throws IOException {
        return engine.list(Operation.NODE_LIST).stream()
                .filter(node -> !node.text(NODE_RELEASE).isEmpty() && Release.isOlder(node.text(NODE_RELEASE), release))
                .findFirst();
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
