package io.panal.cli.route;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.core.model.HttpsSettings;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `route settings`: changes the [HttpsSettings], and shows them.
final class RouteSettings implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal route settings",
            "[OPTIONS]",
            "Show or change where certificates come from",
            """
            --accept-terms   Accept the authority's terms, for Let's Encrypt those at letsencrypt.org/repository
            --check-names   Try a name from the leader before ordering its certificate; --check-names=false skips that
            --directory string   Address of another ACME directory; "" for Let's Encrypt
            --directory-ca string   PEM file with the root of that directory's own certificate; "" for none
            --email string   Contact for a new account at the authority
            --traefik-labels   Make routes of Traefik's common labels too; --traefik-labels=false ends that
            """,
            CommandUsage.Arity.NONE);

    private RouteSettings() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new RouteSettings());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        // Docker, and a manager of Panal 0.1.0, would store the labels and do nothing.
        boolean isWaiting = session.engine().list("/panal/routes").stream()
                .anyMatch(route -> !route.text("Problem").isEmpty());
        JsonObject swarm = session.engine().get("/swarm");
        Map<String, String> labels = changed(swarm.strings("Spec.Labels"), arguments);
        if (!labels.equals(swarm.strings("Spec.Labels"))) {
            session.engine()
                    .post(
                            RequestPath.of("/swarm/update")
                                    .with("version", swarm.number("Version.Index"))
                                    .toString(),
                            swarm.tree("Spec")
                                    .put("Labels", new TreeMap<String, @Nullable Object>(labels))
                                    .map());
        }
        var settings = new HttpsSettings(labels);
        session.out().print("""
                Directory:         %s
                With its own CA:   %s
                Terms accepted:    %s
                Email:             %s
                Check names:       %s
                Traefik's labels:  %s
                """.formatted(
                        settings.directory(),
                        word(!settings.directoryCa().isEmpty()),
                        word(settings.areTermsAccepted()),
                        settings.email().isEmpty() ? "none" : settings.email(),
                        word(settings.checksNames()),
                        word(settings.readsTraefikLabels())));
        if (arguments.isOn("traefik-labels")) {
            SwarmRoutes.printAddresses(session, _ -> true);
        }
        if (isWaiting && Stream.of("directory-ca", "check-names", "email").anyMatch(arguments::has)) {
            session.out()
                    .println(
                            "After a failure a name waits for its next attempt. `panal route renew HOST` skips that wait.");
        }
        return 0;
    }

    private static Map<String, String> changed(Map<String, String> present, Arguments arguments) throws CommandFailure {
        Map<String, String> labels = new TreeMap<>(present);
        BiConsumer<String, String> set =
                (label, value) -> labels.compute(label, (_, _) -> value.isEmpty() ? null : value);
        if (arguments.has("directory")) {
            set.accept(HttpsSettings.DIRECTORY, arguments.text("directory"));
            // The former directory's root must not vouch for this one.
            if (!Objects.equals(labels.get(HttpsSettings.DIRECTORY), present.get(HttpsSettings.DIRECTORY))) {
                labels.remove(HttpsSettings.DIRECTORY_CA);
            }
        }
        if (arguments.has("directory-ca")) {
            set.accept(HttpsSettings.DIRECTORY_CA, certificates(arguments.text("directory-ca")));
        }
        if (arguments.has("email")) {
            set.accept(HttpsSettings.EMAIL, arguments.text("email"));
        }
        if (arguments.has("accept-terms")) {
            set.accept(
                    HttpsSettings.ACCEPTED,
                    arguments.isOn("accept-terms") ? new HttpsSettings(labels).directory() : "");
        }
        if (arguments.has("check-names")) {
            set.accept(HttpsSettings.CHECK_NAMES, arguments.isOn("check-names") ? "" : "false");
        }
        if (arguments.has("traefik-labels")) {
            set.accept(HttpsSettings.TRAEFIK_LABELS, arguments.isOn("traefik-labels") ? "true" : "");
        }
        return labels;
    }

    /// Only the certificates of the file: it may have a key too, and the swarm's labels are no secret.
    private static String certificates(String file) throws CommandFailure {
        try {
            return file.isEmpty() ? "" : Pem.text(Pem.certificates(Path.of(file)));
        } catch (NoSuchFileException _) {
            throw CommandFailure.because("--directory-ca: there is no file " + file);
        } catch (IOException unreadable) {
            throw CommandFailure.because("--directory-ca: " + unreadable.getMessage());
        }
    }

    private static String word(boolean isSo) {
        return isSo ? "yes" : "no";
    }
}
