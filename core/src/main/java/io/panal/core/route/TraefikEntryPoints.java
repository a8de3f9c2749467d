package io.panal.core.route;

import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Label;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.RouteClaim.Router;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TraefikFiles;
import io.panal.core.model.TraefikFiles.EntryPoint;
import io.panal.core.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Who could reach a router of Traefik, and what its entry points asked of them.
record TraefikEntryPoints(HttpsSettings settings, TraefikFiles files) {
    private static final String DEFAULT_TLS = "default";
    /// They tune the handshake, and do not ask who the client is.
    private static final Pattern TLS_TUNING = Pattern.compile(
            "(min|max)version|(preferserver)?ciphersuites|curvepreferences|snistrict|alpnprotocols|disablesessiontickets");

    /// What counts of a service's claim in this swarm.
    ///
    /// @param isConfined whether a deployer has written the service
    RouteClaim effectiveClaim(ServiceSpec spec, boolean isConfined) {
        RouteClaim ofLabels = spec.routeClaim();
        List<Router> ofFiles = files.routersOf(spec.name());
        RouteClaim claim = ofLabels.withFileRouters(ofFiles).effectiveUnder(settings);
        if (!claim.isOfTraefik() || claim.routes().isEmpty()) {
            return claim;
        }
        if (isConfined && (!ofFiles.isEmpty() || claim.hosts().contains(Route.ANY_HOST))) {
            return claim.withRejection(
                    "a deployer has written the service, so each of its routers must be in its labels, and name a Host");
        }
        Optional<String> exclusion = ofLabels.routes().isEmpty() ? Optional.empty() : files.exclusionReason(spec, settings);
        List<Router> serving = effectiveRouters(claim);
        Optional<String> reason = exclusion.or(() ->
                serving.stream().flatMap(router -> exposureError(router).stream()).findFirst());
        if (reason.isPresent()) {
            return claim.withRejection(reason.get());
        }
        return claim.routers().stream().anyMatch(this::isPrivate) ? omitPrivateRouters(claim, serving) : claim;
    }

    /// Returns a claim that reserves only the names of the serving routers, with a warning for the private ones.
    private RouteClaim omitPrivateRouters(RouteClaim claim, List<Router> serving) {
        List<String> warnings = new ArrayList<>(claim.warnings());
        claim.routers().stream()
                .filter(this::isPrivate)
                .flatMap(router -> exposureError(router).stream())
                .forEach(reason -> warnings.add("one of its routers gets no route, because " + reason));
        List<Route> routes = RouteClaim.ofRouters(serving, List.of()).routes();
        return new RouteClaim(routes, true, "", claim.routers(), warnings);
    }

    /// Returns whether a router names only entry points that are not public.
    boolean isPrivate(Router router) {
        return !router.entryPoints().isEmpty() && router.entryPoints().stream().noneMatch(this::isPublic);
    }

    /// Panal redirects port 80 itself, so a router there does not count beside another one for its hosts.
    /// A private router does not count beside a public one with TLS.
    List<Router> effectiveRouters(RouteClaim claim) {
        boolean hasPublicTls = claim.routers().stream()
                .anyMatch(router -> !router.entryPoints().isEmpty()
                        && !isPrivate(router)
                        && !isPlainHttp(router)
                        && !acceptsPlainHttp(router));
        List<Router> routers = claim.routers().stream()
                .filter(router -> !(hasPublicTls && isPrivate(router)))
                .toList();
        List<String> secured = routers.stream()
                .filter(router -> !isPlainHttp(router))
                .flatMap(router -> router.routes().stream().map(Route::host))
                .toList();
        return routers.stream()
                .filter(router -> !isPlainHttp(router)
                        || !router.routes().stream().map(Route::host).allMatch(secured::contains))
                .toList();
    }

    /// Returns whether Traefik may have given a router requests by plain HTTP.
    boolean acceptsPlainHttp(Router router) {
        boolean isAtPort80 = files.hasEntryPoints()
                ? publicEntryPoints(router).anyMatch(entry -> entry.port() != 443)
                : router.entryPoints().isEmpty()
                        || router.entryPoints().stream().anyMatch(List.of("web", "http")::contains);
        return isAtPort80 && !router.hasTls();
    }

    /// Those of all its public entry points, because Panal has one for all.
    List<String> middlewares(Router router) {
        return publicEntryPoints(router)
                .flatMap(entry -> entry.middlewares().stream())
                .distinct()
                .toList();
    }

    /// Whether the other router could get requests that Panal gives to this one.
    boolean competes(Router router, Router other) {
        if (isPlainHttp(other) && !isPlainHttp(router)) {
            return false;
        }
        List<String> names = entryPointNames(router);
        return names.isEmpty()
                || entryPointNames(other).isEmpty()
                || entryPointNames(other).stream().filter(this::isPublic).anyMatch(names::contains);
    }

    /// @return warnings
    /// @throws IllegalArgumentException if Traefik may have asked clients for a certificate
    List<String> checkTls(Router router) {
        List<String> warnings = new ArrayList<>();
        // Traefik falls back to the default when the routers of a host disagree.
        List<String> names = Stream.concat(
                        Stream.of(router.tlsOptions(), DEFAULT_TLS),
                        publicEntryPoints(router).map(EntryPoint::tlsOptions))
                .filter(name -> !name.isEmpty())
                .map(name -> name.toLowerCase(Locale.ROOT).replace(TraefikFiles.PROVIDER, ""))
                .toList();
        for (String name : names) {
            boolean isImplied = name.equals(DEFAULT_TLS)
                    && (files.hasEntryPoints() || router.tlsOptions().isEmpty());
            String subject = "the TLS options " + Printable.line(name, 100);
            if (!files.tlsOptions().containsKey(name) && !isImplied) {
                throw new IllegalArgumentException(
                        subject + " may ask clients for a certificate: name their file with --traefik-file");
            }
            for (String key : files.tlsOptions().getOrDefault(name, List.of())) {
                if (!TLS_TUNING.matcher(key).matches()) {
                    throw new IllegalArgumentException("%s have %s, and Panal cannot ask clients for a certificate"
                            .formatted(subject, Printable.line(key, 100)));
                }
                warnings.add(subject + " have no effect: Panal offers TLS 1.2 and 1.3 with its own ciphers");
            }
        }
        return warnings;
    }

    private Optional<String> exposureError(Router router) {
        if (publicEntryPoints(router).anyMatch(entry -> entry.port() != 80)) {
            return Optional.empty();
        }
        Optional<String> hidden =
                entryPointNames(router).stream().filter(name -> !isPublic(name)).findFirst();
        boolean isOpenToAll = router.entryPoints().isEmpty()
                && !router.hasTls()
                && publicEntryPoints(router).anyMatch(entry -> entry.middlewares().isEmpty())
                && router.middlewares().isEmpty();
        if (hidden.isPresent() && !isOpenToAll) {
            return Optional.of(
                    "the entry point \"%s\" may be private: if everybody may use it, name it with --traefik-entrypoints"
                            .formatted(Printable.line(hidden.get(), 100)));
        }
        return files.hasEntryPoints() && publicEntryPoints(router).findAny().isEmpty()
                ? Optional.of("Traefik does not serve it either: its entry points are missing, or only redirect")
                : Optional.empty();
    }

    private Stream<EntryPoint> publicEntryPoints(Router router) {
        return entryPointNames(router).stream().filter(this::isPublic).flatMap(this::find).filter(entry -> !entry.redirects());
    }

    private boolean isPlainHttp(Router router) {
        return !router.hasTls()
                && entryPointNames(router).stream().flatMap(this::find).anyMatch(entry -> entry.port() == 80 || entry.redirects())
                && publicEntryPoints(router).allMatch(entry -> entry.port() == 80);
    }

    private boolean isPublic(String name) {
        boolean goesByPorts =
                files.hasEntryPoints() && !settings.labels().containsKey(Label.HTTPS_TRAEFIK_ENTRYPOINTS.key());
        return goesByPorts
                ? find(name).anyMatch(entry -> entry.port() == 80 || entry.port() == 443)
                : settings.traefikEntryPoints().stream().anyMatch(name::equalsIgnoreCase);
    }

    private Stream<EntryPoint> find(String name) {
        return Stream.ofNullable(files.entryPoints().get(name));
    }

    private List<String> entryPointNames(Router router) {
        return router.entryPoints().isEmpty()
                ? files.entryPoints().entrySet().stream()
                        .filter(entry -> entry.getValue().takesAll())
                        .map(Map.Entry::getKey)
                        .toList()
                : router.entryPoints();
    }
}
