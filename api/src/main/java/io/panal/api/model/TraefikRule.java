package io.panal.api.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses a router rule of Traefik 2 or 3 into routes: matchers combined with `&&`, `||`, `!` and parentheses.
///
/// An unsupported matcher counts as true, even after `!`, so the routes still show which requests the rule may
/// match.
final class TraefikRule {
    /// Matches one token of a Traefik rule: a quoted string, a word, an operator or another single character.
    private static final Pattern TOKEN = Pattern.compile("`[^`]*+`|\"[^\"\\\\]*+\"|\\w++|&&|\\|\\||\\S");
    /// The longest host, path or regex argument of a matcher that is analysed.
    private static final int EXPRESSION_CHARACTERS_MAX = 500;
    /// Limits the nesting of parentheses and negations in a Traefik rule.
    private static final int DEPTH_MAX = 20;
    /// Limits the alternative host and path combinations into which a Traefik rule expands.
    private static final int MATCHES_MAX = 200;
    /// Limits the host and path combinations created while parsing all rules of a service. Each `&&` multiplies
    /// the combinations.
    static final int WORK_MAX = 1_000;

    /// Matches the expressions of `HostRegexp` that accept all hosts, in the syntax of Traefik 3 and 2.
    private static final Pattern ALL_HOSTS = Pattern.compile("\\^?\\.[*+]\\$?|\\{\\w+:\\.[*+]}");

    /// A combination of host and path that a rule matches, minus the hosts and paths of negated matchers. A rule
    /// is a list of such alternatives. An empty host or path matches everything.
    private record Match(String host, String path, List<String> excludedHosts, List<String> excludedPaths) {
        /// The parsed form of a Traefik rule that matches every host and path.
        static final List<Match> ALL = List.of(new Match("", ""));

        Match(String host, String path) {
            this(host, path, List.of(), List.of());
        }

        /// Returns how much this match counts towards the limit on the work of parsing a rule.
        int parsingCost() {
            return 1 + excludedHosts.size() + excludedPaths.size();
        }

        /// Returns whether the exclusions cover the match's own host or path, so that no request can match.
        boolean isContradictory() {
            return excludedHosts.contains(host)
                    || excludedPaths.stream().anyMatch(excluded -> Route.includes(excluded, path));
        }

        /// Converts this match's negated (`!`) hosts and paths to a proxy rule that excludes those requests;
        /// empty if no negation applies.
        List<RouteRule> exclusions() {
            List<String> hosts = host.isEmpty() ? excludedHosts : List.of();
            List<String> paths = excludedPaths.stream()
                    .filter(excluded -> Route.includes(path, excluded))
                    .toList();
            return hosts.isEmpty() && paths.isEmpty() ? List.of() : List.of(new RouteRule.Exclude(hosts, paths));
        }
    }

    /// The tokens of the rule that the parser has not consumed yet.
    private final Deque<String> tokens = new ArrayDeque<>();
    /// The routes into which the Traefik rule was translated.
    private final List<Route> routes = new ArrayList<>();
    /// Approximates the hosts of the rule's parts that Panal cannot translate, such as a host regex. Each entry
    /// lists the substrings that a hostname must contain to match one part.
    private final List<List<String>> vagueHosts = new ArrayList<>();
    /// Becomes false when any part of the rule cannot be translated exactly.
    private boolean isUnderstood = true;

    /// Measures the parsing work so far, for comparison with [#WORK_MAX]. Counts each created host and path
    /// combination, and each exclusion.
    private int matchesCreated;

    private TraefikRule(String text) {
        TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
    }

    /// Estimates the cost of parsing a Traefik router rule. Counts the host and path combinations into which the
    /// rule expands, plus the exclusions in these combinations. Stops soon after the count exceeds [#WORK_MAX].
    static int measureWork(String text) {
        var rule = new TraefikRule(text);
        var _ = rule.parseOr(0, false);
        return rule.matchesCreated;
    }

    TraefikRule(String text, int port) {
        this(text);
        Set<String> described = new TreeSet<>();
        for (Match match : text.isEmpty() ? List.<Match>of() : parseOr(0, false)) {
            if (match.isContradictory() || (match.host().startsWith("^") && described.contains(match.host()))) {
                continue;
            }
            try {
                String host = match.host().isEmpty() ? Route.ANY_HOST : match.host();
                routes.add(new Route(host, match.path(), port, match.exclusions(), false));
            } catch (IllegalArgumentException _) {
                isUnderstood = false;
                // No route has a name without a domain.
                if (described.add(match.host()) && !match.host().matches("(?!localhost$)[\\w-]+")) {
                    vagueHosts.add(requiredSubstrings(match.host()));
                }
            }
        }
        isUnderstood &= tokens.isEmpty() && !routes.isEmpty();
        if (!isUnderstood) {
            routes.replaceAll(route -> route.withRules(List.of()));
            if (matchesCreated > WORK_MAX || routes.stream().anyMatch(Route::matchesAnyHost)) {
                vagueHosts.add(List.of());
            }
        }
    }

    /// Returns a route for each host and path that the Traefik rule matches. The routes are exact only if
    /// [#isUnderstood].
    List<Route> routes() {
        return List.copyOf(routes);
    }

    /// Describes which host names the untranslatable parts of this Traefik rule could match. For each part that
    /// yields no route, returns the substrings that a matching host must contain; see [RouteClaim.Router].
    List<List<String>> vagueHosts() {
        return List.copyOf(vagueHosts);
    }

    /// Approximates a Traefik host regex by the literal words that every matching hostname contains. The words
    /// come from before the first and after the last bracket. Returns an empty list if the regex is too complex.
    private static List<String> requiredSubstrings(String expression) {
        if (expression.length() > EXPRESSION_CHARACTERS_MAX || expression.matches("(?s).*\\\\[xpPQ0-9].*")) {
            return List.of();
        }
        String plain = expression.replaceAll("\\\\.", " ");
        if (plain.replaceAll("\\([^()]*\\)", "").contains("|")) {
            return List.of();
        }
        String required = plain.replaceAll("\\w?[(\\[{].*[)\\]}]|\\w[?*]", " ");
        return Stream.of(required.toLowerCase(Locale.ROOT).split("[^a-z0-9]+"))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /// Returns whether the rule is fully supported, so that the routes match exactly the same requests.
    boolean isUnderstood() {
        return isUnderstood;
    }

    /// Parses operands joined by `||`. A negation is pushed down to the matchers, by De Morgan's laws.
    private List<Match> parseOr(int depth, boolean isNegated) {
        List<Match> matches = parseAnd(depth, isNegated);
        while (consumeIfNext("||")) {
            List<Match> others = parseAnd(depth, isNegated);
            matches = isNegated ? intersect(matches, others) : unite(matches, others);
        }
        return matches;
    }

    /// Parses operands joined by `&&`, and returns the matches of the expression, or of the negated expression if
    /// `isNegated` is set.
    private List<Match> parseAnd(int depth, boolean isNegated) {
        List<Match> matches = parseTerm(depth, isNegated);
        while (consumeIfNext("&&")) {
            List<Match> others = parseTerm(depth, isNegated);
            matches = isNegated ? unite(matches, others) : intersect(matches, others);
        }
        return matches;
    }

    /// Combines two parsed parts of a Traefik rule with OR. If the rule is too complex, marks the rule as
    /// unsupported and returns only the first part.
    private List<Match> unite(List<Match> matches, List<Match> others) {
        if (matches.size() >= MATCHES_MAX || matchesCreated > WORK_MAX) {
            isUnderstood = false;
            return matches;
        }
        return concat(matches, others);
    }

    /// Combines two parts of a Traefik rule with a logical AND. Each part is a list of alternative matches, so the
    /// result has one match per pair. Beyond the size or work limit, marks the rule as unsupported, and the result
    /// matches every request.
    private List<Match> intersect(List<Match> matches, List<Match> others) {
        if ((long) matches.size() * others.size() > MATCHES_MAX) {
            return markUnsupported();
        }
        List<Match> common = new ArrayList<>();
        for (Match one : matches) {
            for (Match other : others) {
                if (matchesCreated > WORK_MAX) {
                    return markUnsupported();
                }
                var both = new Match(
                        intersectHosts(one.host(), other.host()),
                        narrowerPath(one.path(), other.path()),
                        concat(one.excludedHosts(), other.excludedHosts()),
                        concat(one.excludedPaths(), other.excludedPaths()));
                matchesCreated += both.parsingCost();
                common.add(both);
            }
        }
        return common;
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return second.isEmpty()
                ? first
                : Stream.concat(first.stream(), second.stream()).toList();
    }

    /// Returns the more specific of two path patterns. Marks the rule as unsupported if neither pattern includes
    /// the other.
    private String narrowerPath(String one, String other) {
        if (Route.includes(one, other)) {
            return other;
        }
        isUnderstood &= Route.includes(other, one);
        return one;
    }

    /// Combines the host conditions from both sides of `&&`. Marks the rule as unsupported if both are set and
    /// differ.
    private String intersectHosts(String one, String other) {
        isUnderstood &= one.isEmpty() || other.isEmpty() || one.equals(other);
        return one.isEmpty() || (one.startsWith("^") && !other.isEmpty()) ? other : one;
    }

    /// Parses a single operand: a negation, an expression in parentheses, or a matcher.
    private List<Match> parseTerm(int depth, boolean isNegated) {
        if (matchesCreated > WORK_MAX) {
            tokens.clear();
        }
        if (depth > DEPTH_MAX || tokens.isEmpty()) {
            return markUnsupported();
        }
        if (consumeIfNext("!")) {
            return parseTerm(depth + 1, !isNegated);
        }
        List<Match> matches =
                consumeIfNext("(") ? parseOr(depth + 1, isNegated) : parseMatcher(tokens.remove(), isNegated);
        isUnderstood &= consumeIfNext(")");
        return matches;
    }

    /// Parses the argument list of a matcher such as `Host` or `PathPrefix` into matches.
    private List<Match> parseMatcher(String name, boolean isNegated) {
        List<Match> matches = new ArrayList<>();
        for (boolean hasMore = consumeIfNext("(");
                hasMore && !tokens.isEmpty() && matches.size() < MATCHES_MAX;
                hasMore = consumeIfNext(",")) {
            String quoted = tokens.remove();
            String argument = quoted.matches("[`\"].+") ? quoted.substring(1, quoted.length() - 1) : "";
            matches.add(readArgument(name.toLowerCase(Locale.ROOT), argument));
        }
        matchesCreated += matches.size();
        if (matches.isEmpty()) {
            return markUnsupported();
        }
        return isNegated ? negate(matches) : matches;
    }

    /// Converts an argument of a matcher to a host or path match. Marks the rule as unsupported for an unknown
    /// matcher or pattern.
    ///
    /// @param matcher the matcher's name in lower case
    private Match readArgument(String matcher, String argument) {
        if (matcher.equals("hostregexp") && ALL_HOSTS.matcher(argument).matches()) {
            return new Match("", "");
        }
        if (matcher.equals("hostregexp") || (matcher.equals("host") && argument.contains("*"))) {
            isUnderstood = false;
            // The `^` makes the value invalid as a host name, so that no route results.
            return new Match("^" + argument, "");
        }
        boolean isLiteral =
                !argument.isEmpty() && !argument.contains("*") && argument.length() <= EXPRESSION_CHARACTERS_MAX;
        return switch (isLiteral ? matcher : "") {
            case "host" -> new Match(argument.toLowerCase(Locale.ROOT), "");
            case "path" -> new Match("", argument + "$");
            case "pathprefix" -> new Match("", argument.equals("/") ? "" : argument + "*");
            default -> markUnsupported().getFirst();
        };
    }

    /// Translates a negated Traefik matcher (`!`) to a match that excludes the matcher's hosts or paths.
    private List<Match> negate(List<Match> arguments) {
        List<String> hosts = arguments.stream()
                .map(Match::host)
                .filter(host -> !host.isEmpty())
                .toList();
        List<String> paths = arguments.stream()
                .map(Match::path)
                .filter(path -> !path.isEmpty())
                .toList();
        try {
            paths.forEach(Route::requirePath);
        } catch (IllegalArgumentException _) {
            return markUnsupported();
        }
        return isUnderstood && hosts.size() + paths.size() == arguments.size()
                ? List.of(new Match("", "", hosts, paths))
                : markUnsupported();
    }

    /// Marks the rule as not fully supported, and returns a match for every request.
    private List<Match> markUnsupported() {
        matchesCreated++;
        isUnderstood = false;
        return Match.ALL;
    }

    /// Removes the rule's next token if equal to `token`, and returns whether a token was removed.
    private boolean consumeIfNext(String token) {
        return token.equals(tokens.peek()) && tokens.remove(token);
    }
}
