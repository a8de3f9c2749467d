package io.panal.cli.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.route.CertificateForecast;
import io.panal.api.route.RouteResolver;
import io.panal.api.text.Printable;
import io.panal.cli.command.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The result of reading Traefik's configuration: what the swarm stores, and how Traefik got its certificates.
///
/// @param wildcards the wildcard certificates that the files and Traefik's own service ask for
/// @param options the static configuration, by lowercase dotted name
record TraefikImport(TraefikFiles files, List<String> wildcards, Map<String, String> options) {
    /// The value if neither Traefik's service nor its files are known.
    static final TraefikImport NONE = new TraefikImport(TraefikFiles.NONE, List.of(), Map.of());

    /// Adds Traefik's wildcards to those in the swarm's labels, because Traefik's service is about to be removed.
    void addWildcards(Map<String, String> labels) {
        if (!wildcards.isEmpty()) {
            Set<String> all = new TreeSet<>(new HttpsSettings(labels).wildcards());
            all.addAll(wildcards);
            labels.put(Label.HTTPS_WILDCARDS.key(), String.join(",", all));
        }
    }

    /// Prints why names could be without a certificate once Panal has replaced Traefik.
    void warnOfCertificates(List<ServiceSpec> services, HttpsSettings settings, Session session) {
        Map<String, String> labels = new TreeMap<>(settings.labels());
        labels.put(Label.HTTPS_TRAEFIK_LABELS.key(), "true");
        RouteSettings.acceptConstraintLabels(labels);
        var resolver = RouteResolver.forServices(services, new HttpsSettings(labels), files);
        List<String> warnings = new ArrayList<>(CertificateForecast.warnings(services, resolver, wildcards));
        if (settings.dnsSecrets().isEmpty() && findAcmeOption("dnschallenge").isPresent()) {
            warnings.add(
                    "Traefik proves its names through DNS, and Panal through a public port 80 until `panal route settings --dns ZONE=SECRET`");
        } else if (settings.dnsSecrets().isEmpty()
                && findAcmeOption("tlschallenge").isPresent()) {
            warnings.add("Traefik proves its names at port 443, and Panal at port 80: open that port to everybody");
        }
        findAcmeOption("caserver")
                .filter(directory -> !directory.equals(settings.directory()))
                .map(
                        "Traefik orders its certificates at %s: to do the same, use `panal route settings --directory`"
                                ::formatted)
                .ifPresent(warnings::add);
        warnings.forEach(text -> session.err().println("Warning: " + Printable.line(text, 600)));
    }

    /// Returns the value of an option of any certificate resolver, or of one below it, unless it is switched off.
    private Optional<String> findAcmeOption(String name) {
        return options.entrySet().stream()
                .filter(option ->
                        option.getKey().matches("certificatesresolvers\\.[^.]+\\.acme\\." + name + "(\\..+)?"))
                .map(Map.Entry::getValue)
                .filter(text -> !text.equalsIgnoreCase("false"))
                .findFirst();
    }

    /// Returns no option, because the options may contain keys.
    @Override
    public String toString() {
        return files.toString();
    }
}
