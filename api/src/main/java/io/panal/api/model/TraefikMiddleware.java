package io.panal.api.model;

import io.panal.api.reason.TraefikText;
import io.panal.api.setting.ValueType;
import io.panal.api.text.Booleans;
import io.panal.api.text.Durations;
import io.panal.api.text.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A Traefik middleware from labels or a file, which Panal translates to route rules. Options and defaults follow
/// the reference of Traefik 3.7.
///
/// @param options the options, by lower-case name, such as `basicauth.users`
public record TraefikMiddleware(Map<String, String> options) {
    /// Matches the key of a Traefik middleware label, capturing the middleware's name and the option.
    private static final Pattern LABEL = Pattern.compile("(?is)traefik\\.http\\.middlewares\\.([^.]+)\\.(.+)");
    /// Matches the Traefik middleware options that Panal supports, as `NAME=VALUE`. An option is supported if
    /// [#toRules] translates the option, or if Panal always behaves as the option requests.
    private static final Pattern SUPPORTED_OPTION = Pattern.compile("""
            (?xsi) ( chain\\.middlewares | ip(allow|white)list\\.sourcerange | ratelimit\\.(average|period|burst)
                   | basicauth\\.(users|realm|removeheader|headerfield)
                   | forwardauth\\.( address | trustforwardheader | authresponseheaders | max(response)?bodysize
                                  | tls\\.insecureskipverify | addauthcookiestoresponse | preservelocationheader )
                   | replacepathregex\\.(regex|replacement)
                   | addprefix\\.prefix | retry\\.(attempts|initialinterval) | circuitbreaker\\.\\w+
                   | errors\\.(status|service|query) | contenttype(\\.autodetect)?
                   | buffering\\.(mem(request|response)bodybytes|retryexpression)
                   | stripprefix\\.(prefixes|forceslash) | redirectregex\\.(regex|replacement|permanent)
                   | redirectscheme\\.permanent | compress\\.((ex|in)cludedcontenttypes|minresponsebodybytes|encodings|defaultencoding)
                   | headers\\.( custom(request|response)headers\\.[^=]+ | sts(seconds|includesubdomains|preload)
                              | forcestsheader | framedeny | customframeoptionsvalue | contenttypenosniff
                              | browserxssfilter | custombrowserxssvalue | contentsecuritypolicy(reportonly)?
                              | (referrer|permissions|feature)policy | hostsproxyheaders | allowedhosts | addvaryheader
                              | accesscontrol(allow(credentials|headers|methods|originlist(regex)?)|exposeheaders|maxage)
                              | ssl(redirect|temporaryredirect|(force)?host|proxyheaders\\.[^=]+) )
                   ) = .*
            | redirectscheme\\.( scheme=https | port=443 ) | compress=true | headers\\.isdevelopment=false
            | buffering\\.max(request|response)bodybytes=0
            | ( ip(allow|white)list | ratelimit\\.sourcecriterion )\\.ipstrategy\\.depth=[01]""");

    /// The key of the middleware option with the URL of the forward-auth service.
    private static final String ADDRESS = "forwardauth.address";
    /// The key of the middleware option with the path of an htpasswd file.
    private static final String USERS_FILE = "basicauth.usersfile";
    /// The policy response headers. Each name, without hyphens, is also an option of Traefik's `headers`
    /// middleware.
    private static final List<String> POLICY_HEADERS = List.of(
            "Content-Security-Policy",
            "Content-Security-Policy-Report-Only",
            "Referrer-Policy",
            "Permissions-Policy",
            "Feature-Policy");
    /// Matches the supported `redirectregex` expressions: a scheme, a literal host or host prefix, and a single
    /// group for the rest.
    private static final Pattern HOST_REDIRECT_REGEX = Pattern.compile(
            "\\^?(http(s\\??)?|\\(https\\?\\))://(\\((\\?:)?www\\\\?\\.\\)\\??)?([a-z0-9.-]|\\\\\\.){0,253}+/?\\(\\.[*+]\\)\\$?");

    /// Matches the supported CORS origin expressions: a literal domain, preceded by optional or mandatory
    /// subdomains.
    private static final Pattern ORIGIN_REGEX = Pattern.compile(
            "\\^?https://((?<any>\\Q([a-z0-9-]+.)*\\E)|(?<some>\\.[*+]|\\(\\.[*+]\\))\\.)?(?<domain>[a-z0-9][a-z0-9.-]*+)\\$?");

    /// Matches the supported regular expressions of `replacePathRegex`: a literal path prefix, then a capture
    /// group for the rest. The prefix may end with a repeated part, as in `^/((api/)+)(.*)`.
    private static final Pattern PREFIX_REGEX =
            Pattern.compile("""
            (?x) \\^ (?<prefix> LITERAL )
            ( \\(\\( (?<repeated> LITERAL ) \\) (\\+|\\{1,}) \\) )?
            ( \\Q(.*)\\E | \\Q($|.*)\\E | (?<boundary> \\Q($|/.*)\\E | \\Q(/.*|$)\\E | \\Q(/.*)?$\\E ) ) \\$?
            """.replace("LITERAL", "(?:[\\w/~@:=-]|\\\\[+./-]){0,200}+"));
    /// Matches the supported replacements of `replacePathRegex`: literal text followed by a reference to group 1
    /// or 3, as in `/new/$1`.
    private static final Pattern PREFIX_REPLACEMENT = Pattern.compile("([^$]*+)\\$([13]|\\{[13]})");

    /// Parses the middlewares that a service's labels define, by lower-case name; empty unless `traefik.enable` is
    /// true.
    public static Map<String, TraefikMiddleware> allOf(Map<String, String> labels) {
        return allOf(labels, false);
    }

    /// Parses the middlewares that a service's labels define, by lower-case name; empty if Traefik is not enabled
    /// for the service.
    ///
    /// @param exposesByDefault whether Traefik also reads services without the label `traefik.enable`
    public static Map<String, TraefikMiddleware> allOf(Map<String, String> labels, boolean exposesByDefault) {
        Map<String, TraefikMiddleware> all = new TreeMap<>();
        if (TraefikLabels.isEnabled(labels) || (exposesByDefault && !labels.containsKey(TraefikLabels.ENABLE))) {
            labels.forEach((name, value) -> {
                Matcher parts = LABEL.matcher(name.toLowerCase(Locale.ROOT));
                if (parts.matches()) {
                    all.computeIfAbsent(parts.group(1), _ -> new TraefikMiddleware(new TreeMap<>()))
                            .options()
                            .put(parts.group(2), value.strip());
                }
            });
        }
        return all;
    }

    /// Splits a comma-separated list of middlewares into lower-case names without `@docker` or `@swarm`.
    public static List<String> parseNames(String list) {
        return ValueType.split(list.toLowerCase(Locale.ROOT)).stream()
                .map(TraefikLabels::stripProviderSuffix)
                .toList();
    }

    /// Returns the names of the middlewares in a `chain` middleware; empty for other types.
    public List<String> chainMembers() {
        return parseNames(stringOption("chain.middlewares"));
    }

    /// Returns the target of a `forwardauth` middleware; empty for other types, and for an unsupported address.
    public Optional<RouteRule.ForwardAuth> authService() {
        try {
            return options.containsKey(ADDRESS) ? Optional.of(forwardAuthRule(List.of())) : Optional.empty();
        } catch (IllegalArgumentException shownAtItsRoutes) {
            return Optional.empty();
        }
    }

    /// Returns a copy whose forward-auth address points to the service, port and path of `auth`.
    public TraefikMiddleware withAuthService(RouteRule.ForwardAuth auth) {
        Map<String, String> next = new TreeMap<>(options);
        next.put(ADDRESS, "http://%s:%d%s".formatted(auth.service(), auth.port(), auth.path()));
        return new TraefikMiddleware(next);
    }

    /// Returns the path of the htpasswd file of a `basicauth` middleware, if set.
    public Optional<String> usersFile() {
        return Optional.ofNullable(options.get(USERS_FILE));
    }

    /// Returns a copy with the users from the htpasswd file in place of the path, if `files` has that file; see
    /// [TraefikFiles#users].
    public TraefikMiddleware withUsers(Map<String, String> files) {
        Optional<String> users = usersFile().map(files::get);
        if (users.isEmpty()) {
            return this;
        }
        // In Traefik the last line of a user counts, and the file comes first.
        Map<String, String> lines = new TreeMap<>();
        Stream.of(users.get(), stringOption("basicauth.users"))
                .flatMap(list -> ValueType.split(list).stream())
                .forEach(line -> lines.put(line.split(":", 2)[0], line));
        Map<String, String> next = new TreeMap<>(options);
        next.remove(USERS_FILE);
        next.put("basicauth.users", String.join(",", lines.values()));
        return new TraefikMiddleware(next);
    }

    /// Returns whether this middleware redirects plain HTTP requests to HTTPS.
    public boolean redirectsToHttps() {
        return options.containsKey("redirectscheme.scheme")
                || Booleans.isTrue(stringOption("headers.sslredirect"))
                || stringOption("redirectregex.replacement").startsWith("https:");
    }

    /// Returns a warning that explains the consequence, if Panal ignores this type of middleware.
    public Optional<String> warning() {
        return options.keySet().stream()
                .findFirst()
                .flatMap(name -> effectOfOmitting(name.split("\\.", 2)[0]))
                .map(TraefikText.MIDDLEWARE_IGNORED::format);
    }

    /// Translates the middleware to proxy rules for requests to `host`.
    ///
    /// @throws IllegalArgumentException with a message for the user, if an option is invalid or unsupported
    public List<RouteRule> toRules(String host, HttpsSettings settings) {
        if (usersFile().isPresent()) {
            throw new IllegalArgumentException(
                    TraefikText.USERS_FILE_NOT_READ.format(USERS_FILE, Printable.line(stringOption(USERS_FILE), 100)));
        }
        if (options.isEmpty()) {
            throw new IllegalArgumentException(TraefikText.MIDDLEWARE_EMPTY.format());
        }
        NavigableSet<String> types = new TreeSet<>();
        options.forEach((name, value) -> {
            if (!SUPPORTED_OPTION.matcher(name + "=" + value).matches() || name.contains("=")) {
                throw new IllegalArgumentException(
                        TraefikText.UNKNOWN_MIDDLEWARE_OPTION.format(Route.quoteForMessage(name)));
            }
            if (name.endsWith(".depth")
                    && value.equals("1")
                    && settings.trustedProxies().isEmpty()) {
                throw new IllegalArgumentException(TraefikText.MIDDLEWARE_EXPECTS_PROXY.format());
            }
            types.add(name.split("\\.", -1)[0]);
        });
        if (types.size() > 1) {
            throw new IllegalArgumentException(
                    TraefikText.MIDDLEWARE_OF_SEVERAL_TYPES.format(String.join(", ", types)));
        }
        return switch (types.first()) {
            case "ipallowlist", "ipwhitelist" ->
                List.of(new RouteRule.Allow(ValueType.split(stringOption(types.first() + ".sourcerange"))));
            case "ratelimit" -> rateLimitRules();
            case "basicauth" -> basicAuthRules();
            case "forwardauth" -> List.of(forwardAuthRule(listOption("forwardauth.authresponseheaders")));
            case "addprefix" -> List.of(new RouteRule.AddPrefix(stringOption("addprefix.prefix")));
            case "replacepathregex" -> List.of(replacePrefix());
            case "errors" -> validateErrorPages();
            case "stripprefix" ->
                List.of(new RouteRule.StripPrefix(ValueType.split(stringOption("stripprefix.prefixes"))));
            case "redirectregex" -> redirectRules(host);
            case "headers" -> headerRules(host);
            case "compress" -> List.of(new RouteRule.Compress());
            case "chain", "redirectscheme", "retry", "circuitbreaker", "buffering", "contenttype" -> List.of();
            default -> throw new IllegalStateException("no rules for " + types);
        };
    }

    /// Translates the `forwardauth` address to a proxy rule that copies `headers` from the auth response to the
    /// request.
    private RouteRule.ForwardAuth forwardAuthRule(List<String> headers) {
        return RouteRule.ForwardAuth.parse(stringOption(ADDRESS).replaceFirst("^http://tasks\\.", "http://"), headers);
    }

    /// Translates a `replacepathregex` middleware to a rule that replaces a path prefix.
    ///
    /// @throws IllegalArgumentException if the middleware does anything other than replace a literal prefix
    private RouteRule replacePrefix() {
        Matcher regex = PREFIX_REGEX.matcher(stringOption("replacepathregex.regex"));
        Matcher replacement = PREFIX_REPLACEMENT.matcher(stringOption("replacepathregex.replacement"));
        if (!regex.matches()
                || !replacement.matches()
                || !replacement.group(2).contains(regex.group("repeated") == null ? "1" : "3")) {
            throw new IllegalArgumentException(TraefikText.ONLY_PREFIX_IS_REPLACED.format("^/old/(.*)", "/new/$1"));
        }
        String repeated =
                Objects.requireNonNullElse(regex.group("repeated"), "").replace("\\", "");
        return new RouteRule.ReplacePrefix(
                regex.group("prefix").replace("\\", "") + repeated,
                repeated,
                regex.group("boundary") != null,
                replacement.group(1));
    }

    /// Checks that Traefik's `errors` middleware is safe to ignore, because Panal has no error pages. Returns no
    /// rules if so, and otherwise rejects the middleware.
    ///
    /// An error page for a success status may hide the application, and a page for 401 may be the sign-in page.
    private List<RouteRule> validateErrorPages() {
        if (!listOption("errors.status").stream().allMatch(range -> range.matches("(?!401)[45][0-9-]+"))) {
            throw new IllegalArgumentException(TraefikText.NO_ERROR_PAGES.format());
        }
        return List.of();
    }

    /// Translates a `ratelimit` middleware to a token bucket rule; no rule if the average is 0.
    private List<RouteRule> rateLimitRules() {
        String written = options.getOrDefault("ratelimit.period", "1");
        Duration period = Durations.parse(written.matches("[0-9]+") ? written + "s" : written)
                .orElseThrow(() -> new IllegalArgumentException(TraefikText.PERIOD_IS_NO_DURATION.format()));
        int average = intOption("ratelimit.average");
        return average == 0
                ? List.of()
                : List.of(
                        new RouteRule.RateLimit(period.dividedBy(average), Math.max(1, intOption("ratelimit.burst"))));
    }

    /// Translates a `basicauth` middleware to a password check, followed by the removal of `Authorization` if
    /// requested.
    private List<RouteRule> basicAuthRules() {
        var check = new RouteRule.Passwords(
                ValueType.split(stringOption("basicauth.users")),
                options.getOrDefault("basicauth.realm", "traefik"),
                stringOption("basicauth.headerfield"));
        return booleanOption("basicauth.removeheader")
                ? List.of(check, new RouteRule.RequestHeader("Authorization", ""))
                : List.of(check);
    }

    /// Translates a `redirectregex` middleware to a host redirect, by testing the expression on a sample URL of
    /// the host. The supported form of expression guarantees the same result for all other URLs.
    private List<RouteRule> redirectRules(String host) {
        if (host.equals(Route.ANY_HOST)) {
            throw new IllegalArgumentException(TraefikText.REDIRECT_NEEDS_HOST.format());
        }
        String regex = stringOption("redirectregex.regex").replace("\\/", "/");
        String replacement = stringOption("redirectregex.replacement").replaceAll("\\$\\{([0-9])}", "\\$$1");
        if (HOST_REDIRECT_REGEX.matcher(regex).matches()) {
            Matcher match = Pattern.compile(regex).matcher("https://" + host + "/PATH");
            if (!match.matches()) {
                return List.of();
            }
            String withScheme = regex.contains("(https?)") ? replacement.replace("$1", "https") : replacement;
            String target = withScheme.replace("$" + match.groupCount(), match.group(match.groupCount()));
            Matcher other = Pattern.compile("https://([a-z0-9.-]+)/PATH").matcher(target);
            if (other.matches()) {
                return other.group(1).equals(host)
                        ? List.of()
                        : List.of(new RouteRule.Redirect(
                                other.group(1), booleanOption("redirectregex.permanent") ? 301 : 302));
            }
        }
        throw new IllegalArgumentException(TraefikText.ONLY_HOST_REDIRECTS.format());
    }

    /// Translates a `headers` middleware to rules for CORS, security headers and custom headers.
    ///
    /// @throws IllegalArgumentException if the middleware does not allow `host`
    private List<RouteRule> headerRules(String host) {
        List<String> allowed = listOption("headers.allowedhosts");
        if ((!allowed.isEmpty() && !allowed.contains(host))
                || (booleanOption("headers.sslforcehost")
                        && !List.of("", host).contains(stringOption("headers.sslhost")))) {
            throw new IllegalArgumentException(TraefikText.HOST_NOT_ALLOWED_BY_MIDDLEWARE.format(host));
        }
        List<RouteRule> rules = new ArrayList<>();
        if (options.keySet().stream().anyMatch(name -> name.startsWith("headers.accesscontrol"))) {
            rules.add(new RouteRule.Cors(
                    corsOrigins(),
                    String.join(",", listOption("headers.accesscontrolallowmethods")),
                    String.join(",", listOption("headers.accesscontrolallowheaders")),
                    String.join(",", listOption("headers.accesscontrolexposeheaders")),
                    booleanOption("headers.accesscontrolallowcredentials"),
                    intOption("headers.accesscontrolmaxage")));
        }
        BiConsumer<String, String> respond = (name, value) -> {
            if (!value.isEmpty()) {
                rules.add(new RouteRule.ResponseHeader(name, value.replace('\n', ' ')));
            }
        };
        POLICY_HEADERS.forEach(name -> respond.accept(
                name, stringOption("headers." + name.replace("-", "").toLowerCase(Locale.ROOT))));
        respond.accept(
                "X-Frame-Options",
                options.getOrDefault("headers.customframeoptionsvalue", headerValueIfEnabled("framedeny", "DENY")));
        respond.accept(
                "X-XSS-Protection",
                options.getOrDefault(
                        "headers.custombrowserxssvalue", headerValueIfEnabled("browserxssfilter", "1; mode=block")));
        respond.accept("X-Content-Type-Options", headerValueIfEnabled("contenttypenosniff", "nosniff"));
        if (intOption("headers.stsseconds") > 0) {
            respond.accept(
                    "Strict-Transport-Security",
                    "max-age=" + intOption("headers.stsseconds")
                            + headerValueIfEnabled("stsincludesubdomains", "; includeSubDomains")
                            + headerValueIfEnabled("stspreload", "; preload"));
        }
        options.forEach((option, value) -> {
            String[] parts = option.split("\\.", 3);
            if (parts[1].equals("customrequestheaders")) {
                rules.add(new RouteRule.RequestHeader(parts[2], value));
            } else if (parts[1].equals("customresponseheaders")) {
                rules.add(new RouteRule.ResponseHeader(parts[2], value));
            }
        });
        return rules;
    }

    /// Returns the allowed CORS origins from the literal and the regex options, with `.DOMAIN` standing for
    /// subdomains.
    private List<String> corsOrigins() {
        List<String> origins = new ArrayList<>(listOption("headers.accesscontrolalloworiginlist"));
        origins.removeIf(origin -> origin.startsWith("."));
        for (String expression : listOption("headers.accesscontrolalloworiginlistregex")) {
            Matcher parts = ORIGIN_REGEX.matcher(expression.replace("\\.", "."));
            if (!parts.matches()) {
                throw new IllegalArgumentException(TraefikText.ONLY_DOMAIN_ORIGINS.format());
            }
            if (parts.group("some") == null) {
                origins.add("https://" + parts.group("domain"));
            }
            if (parts.group("some") != null || parts.group("any") != null) {
                origins.add("." + parts.group("domain"));
            }
        }
        return origins;
    }

    /// Returns `value` if the boolean option `headers.OPTION` is true, and otherwise an empty string.
    private String headerValueIfEnabled(String option, String value) {
        return booleanOption("headers." + option) ? value : "";
    }

    /// Returns the comma-separated values of a middleware option; empty if the option is not set.
    private List<String> listOption(String option) {
        return ValueType.split(stringOption(option));
    }

    /// Returns the value of a middleware option; an empty string if the option is not set.
    private String stringOption(String option) {
        return options.getOrDefault(option, "");
    }

    /// Parses a middleware option as a boolean; false if the option is not set.
    private boolean booleanOption(String option) {
        return Booleans.parse(options.getOrDefault(option, "false"))
                .orElseThrow(() -> new IllegalArgumentException(TraefikText.OPTION_IS_NO_BOOLEAN.format(option)));
    }

    /// Parses a middleware option as a non-negative integer; 0 if the option is not set.
    private int intOption(String option) {
        if (!stringOption(option).matches("[0-9]{0,9}")) {
            throw new IllegalArgumentException(TraefikText.OPTION_IS_NO_NUMBER.format(option));
        }
        return Integer.parseInt("0" + stringOption(option));
    }

    /// Explains to the user how requests behave differently because Panal ignores a Traefik middleware type. Panal
    /// ignores only types that do not restrict access.
    ///
    /// @return empty if Panal does not ignore the type
    private static Optional<String> effectOfOmitting(String type) {
        return switch (type) {
            case "retry" -> Optional.of(TraefikText.RETRIES_ONLY_CONNECTIONS.format());
            case "circuitbreaker" -> Optional.of(TraefikText.NO_CIRCUIT_BREAKER.format());
            case "buffering" -> Optional.of(TraefikText.NO_BUFFERING.format());
            case "contenttype" -> Optional.of(TraefikText.CONTENT_TYPE_KEPT.format());
            case "errors" -> Optional.of(TraefikText.OWN_ERROR_PAGES.format());
            default -> Optional.empty();
        };
    }
}
