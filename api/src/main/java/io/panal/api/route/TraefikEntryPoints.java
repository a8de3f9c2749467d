package io.panal.api.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteClaim.Router;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.model.TraefikFiles.EntryPoint;
import io.panal.api.reason.TraefikText;
import io.panal.api.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Determines whether Traefik exposes a router publicly, and which middlewares and TLS options the router's entry
/// points impose on clients.
public record TraefikEntryPoints(HttpsSettings settings, TraefikFiles files) {
    /// The name of the TLS options that Traefik applies if a router names none.
    private static final String DEFAULT_TLS = "default";
    /// Matches the Traefik TLS options that only tune the handshake, and do not authenticate the client.
    private static final Pattern TLS_TUNING = Pattern.compile(
            "(min|max)version|(preferserver)?ciphersuites|curvepreferences|snistrict|alpnprotocols|disablesessiontickets");

    /// Returns the HTTPS routes that a service may have in this swarm, from labels and from Traefik's files.
    /// Rejects Traefik routes that Traefik itself might not have exposed publicly.
    ///
    /// @param isConfined whether a deployer has written the service, which forbids catch-all hosts and routers
    ///     from files
    public RouteClaim effectiveClaim(ServiceSpec spec, boolean isConfined) {
        RouteClaim ofLabels = spec.routeClaim();
        List<Router> ofFiles = files.routersOf(spec.name());
        RouteClaim claim = ofLabels.withFileRouters(ofFiles).effectiveUnder(settings);
        if (!claim.isOfTraefik() || claim.routes().isEmpty()) {
            return claim;
        }
        if (isConfined && (!ofFiles.isEmpty() || claim.hosts().contains(Route.ANY_HOST))) {
            return claim.withRejection(TraefikText.DEPLOYERS_ROUTERS_NEED_HOST.format());
        }
        Optional<String> exclusion =
                ofLabels.routes().isEmpty() ? Optional.empty() : files.exclusionReason(spec, settings);
        List<Router> serving = effectiveRouters(claim);
        Optional<String> reason = exclusion.or(() -> serving.stream()
                .flatMap(router -> exposureError(router).stream())
                .findFirst());
        if (reason.isPresent()) {
            return claim.withRejection(reason.get());
        }
        return claim.routers().stream().anyMatch(this::isPrivate) ? omitPrivateRouters(claim, serving) : claim;
    }

    /// Removes the Traefik routers with a non-public entry point from a service's requested HTTPS routes, with a
    /// warning for each. Only the routes of the `serving` routers remain.
    private RouteClaim omitPrivateRouters(RouteClaim claim, List<Router> serving) {
        List<String> warnings = new ArrayList<>(claim.warnings());
        claim.routers().stream()
                .filter(this::isPrivate)
                .flatMap(router -> exposureError(router).stream())
                .forEach(reason -> warnings.add(TraefikText.ROUTER_GETS_NO_ROUTE.format(reason)));
        List<Route> routes = RouteClaim.ofRouters(serving, List.of()).routes();
        return new RouteClaim(routes, true, "", claim.routers(), warnings);
    }

    /// Returns whether a router names only entry points that are not public.
    boolean isPrivate(Router router) {
        return !router.entryPoints().isEmpty() && router.entryPoints().stream().noneMatch(this::isPublic);
    }

    /// Selects which of a service's Traefik routers become routes in Panal's proxy.
    ///
    /// Omits a plain-HTTP router if other routers cover all of its hosts, because Panal already redirects port 80.
    /// Also omits routers on private entry points if the service has a public router with TLS.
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

    /// Returns whether a router may have received plain HTTP requests under Traefik, judging by the router's entry
    /// points and TLS setting.
    boolean acceptsPlainHttp(Router router) {
        boolean isAtPort80 = files.hasEntryPoints()
                ? publicEntryPoints(router).anyMatch(entry -> entry.port() != 443)
                : router.entryPoints().isEmpty()
                        || router.entryPoints().stream().anyMatch(List.of("web", "http")::contains);
        return isAtPort80 && !router.hasTls();
    }

    /// Returns the middlewares of all public entry points of a router, merged because Panal has a single entry
    /// point.
    List<String> middlewares(Router router) {
        return publicEntryPoints(router)
                .flatMap(entry -> entry.middlewares().stream())
                .distinct()
                .toList();
    }

    /// Returns whether two Traefik routers may listen on the same public entry point, so that `other` could take
    /// requests from `router`.
    boolean competes(Router router, Router other) {
        if (isPlainHttp(other) && !isPlainHttp(router)) {
            return false;
        }
        List<String> names = entryPointNames(router);
        return names.isEmpty()
                || entryPointNames(other).isEmpty()
                || entryPointNames(other).stream().filter(this::isPublic).anyMatch(names::contains);
    }

    /// Validates that a router's TLS options require no client certificate.
    ///
    /// @return warnings about options that have no effect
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
            String printable = Printable.line(name, 100);
            if (!files.tlsOptions().containsKey(name) && !isImplied) {
                throw new IllegalArgumentException(TraefikText.TLS_OPTIONS_UNKNOWN.format(printable));
            }
            for (String key : files.tlsOptions().getOrDefault(name, List.of())) {
                if (!TLS_TUNING.matcher(key).matches()) {
                    throw new IllegalArgumentException(
                            TraefikText.TLS_OPTIONS_ASK_CLIENTS.format(printable, Printable.line(key, 100)));
                }
                warnings.add(TraefikText.TLS_OPTIONS_IGNORED.format(printable));
            }
        }
        return warnings;
    }

    /// Returns why Panal must not serve a router: an entry point may be private, or no entry point serves
    /// requests.
    private Optional<String> exposureError(Router router) {
        if (publicEntryPoints(router).anyMatch(entry -> entry.port() != 80)) {
            return Optional.empty();
        }
        Optional<String> hidden =
                entryPointNames(router).stream().filter(name -> !isPublic(name)).findFirst();
        boolean isOpenToAll = router.entryPoints().isEmpty()
                && !router.hasTls()
                && publicEntryPoints(router)
                        .anyMatch(entry -> entry.middlewares().isEmpty())
                && router.middlewares().isEmpty();
        if (hidden.isPresent() && !isOpenToAll) {
            return Optional.of(TraefikText.ENTRY_POINT_MAY_BE_PRIVATE.format(Printable.line(hidden.get(), 100)));
        }
        return files.hasEntryPoints() && publicEntryPoints(router).findAny().isEmpty()
                ? Optional.of(TraefikText.ENTRY_POINTS_MISSING.format())
                : Optional.empty();
    }

    /// Returns the router's public entry points, except entry points that only redirect.
    private Stream<EntryPoint> publicEntryPoints(Router router) {
        return entryPointNames(router).stream()
                .filter(this::isPublic)
                .flatMap(this::find)
                .filter(entry -> !entry.redirects());
    }

    /// Returns whether the router serves only unencrypted HTTP: no TLS, and no public port other than 80.
    private boolean isPlainHttp(Router router) {
        return !router.hasTls()
                && entryPointNames(router).stream()
                        .flatMap(this::find)
                        .anyMatch(entry -> entry.port() == 80 || entry.redirects())
                && publicEntryPoints(router).allMatch(entry -> entry.port() == 80);
    }

    /// Returns whether the named Traefik entry point is open to everybody.
    ///
    /// A swarm setting lists the public entry points. If that setting is absent and Traefik's files define entry
    /// points, the entry points on ports 80 and 443 are public.
    private boolean isPublic(String name) {
        boolean goesByPorts =
                files.hasEntryPoints() && !settings.labels().containsKey(Label.HTTPS_TRAEFIK_ENTRYPOINTS.key());
        return goesByPorts
                ? find(name).anyMatch(entry -> entry.port() == 80 || entry.port() == 443)
                : settings.traefikEntryPoints().stream().anyMatch(name::equalsIgnoreCase);
    }

    /// Returns the entry point of this name from Traefik's configuration files, or an empty stream.
    private Stream<EntryPoint> find(String name) {
        return Stream.ofNullable(files.entryPoints().get(name));
    }

    /// Returns the entry points that the router names, or Traefik's default entry points if the router names none.
    private List<String> entryPointNames(Router router) {
        return router.entryPoints().isEmpty()
                ? files.entryPoints().entrySet().stream()
                        .filter(entry -> entry.getValue().takesAll())
                        .map(Map.Entry::getKey)
                        .toList()
                : router.entryPoints();
    }
}
