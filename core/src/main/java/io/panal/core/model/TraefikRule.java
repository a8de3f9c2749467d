package io.panal.core.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the rule of a router of Traefik 2 or 3: matchers with `&&`, `||`, `!` and brackets.
///
/// A matcher that Panal does not know counts as true, so the routes still say what the rule may cover.
final class TraefikRule {
    private static final Pattern TOKEN = Pattern.compile("`[^`]*+`|\"[^\"\\\\]*+\"|\\w++|&&|\\|\\||\\S");
    private static final int EXPRESSION_CHARACTERS_MAX = 500;
    private static final int DEPTH_MAX = 20;
    private static final int MATCHES_MAX = 200;
    /// The matches that all rules of one service may create while they are read. Each `&&` multiplies them.
    static final int WORK_MAX = 1_000;

    /// Empty parts match all.
    private record Match(String host, String path) {
        static final List<Match> ALL = List.of(new Match("", ""));
    }

    private final Deque<String> tokens = new ArrayDeque<>();
    private final List<Route> routes = new ArrayList<>();
    private final List<List<String>> vagueHosts = new ArrayList<>();
    private boolean isUnderstood = true;

    private int work;

    private TraefikRule(String text) {
        TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
    }

    /// Returns how many matches the reading of a rule creates. It stops soon after [#WORK_MAX].
    static int measureWork(String text) {
        var rule = new TraefikRule(text);
        var _ = rule.any(0);
        return rule.work;
    }

    TraefikRule(String text, int port) {
        this(text);
        Set<String> described = new TreeSet<>();
        for (Match match : any(0)) {
            if (match.host().startsWith("^") && described.contains(match.host())) {
                continue;
            }
            try {
                routes.add(Route.written(match.host(), match.path(), port));
            } catch (IllegalArgumentException _) {
                isUnderstood = false;
                // No route has a name without a domain.
                if (!text.isEmpty()
                        && described.add(match.host())
                        && !match.host().matches("(?!localhost$)[\\w-]+")) {
                    vagueHosts.add(words(match.host()));
                }
            }
        }
        isUnderstood &= tokens.isEmpty() && !routes.isEmpty();
    }

    List<Route> routes() {
        return List.copyOf(routes);
    }

    /// See [RouteClaim.Router].
    List<List<String>> vagueHosts() {
        return List.copyOf(vagueHosts);
    }

    /// Words that each match of an expression contains: those before its first bracket and after its last one.
    private static List<String> words(String expression) {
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

    /// Whether the routes cover exactly what the rule does.
    boolean isUnderstood() {
        return isUnderstood;
    }

    private List<Match> any(int depth) {
        List<Match> matches = new ArrayList<>(all(depth));
        while (matches.size() < MATCHES_MAX && take("||")) {
            matches.addAll(all(depth));
        }
        return matches;
    }

    private List<Match> all(int depth) {
        List<Match> matches = term(depth);
        while (take("&&")) {
            List<Match> others = term(depth);
            matches = (long) matches.size() * others.size() > MATCHES_MAX || work > WORK_MAX
                    ? unknown()
                    : matches.stream()
                            .flatMap(one -> others.stream()
                                    .map(other ->
                                            new Match(only(one.host(), other.host()), only(one.path(), other.path()))))
                            .toList();
            work += matches.size();
        }
        return matches;
    }

    private String only(String one, String other) {
        isUnderstood &= one.isEmpty() || other.isEmpty();
        return one.isEmpty() || (one.startsWith("^") && !other.isEmpty()) ? other : one;
    }

    private List<Match> term(int depth) {
        if (depth > DEPTH_MAX || tokens.isEmpty()) {
            return unknown();
        }
        if (take("!")) {
            var _ = term(depth + 1);
            return unknown();
        }
        List<Match> matches = take("(") ? any(depth + 1) : matcher(tokens.remove());
        isUnderstood &= take(")");
        return matches;
    }

    private List<Match> matcher(String name) {
        List<Match> matches = new ArrayList<>();
        for (boolean hasMore = take("(");
                hasMore && !tokens.isEmpty() && matches.size() < MATCHES_MAX;
                hasMore = take(",")) {
            String quoted = tokens.remove();
            String value = quoted.matches("[`\"].+") ? quoted.substring(1, quoted.length() - 1) : "";
            if (name.equalsIgnoreCase("hostregexp") || (name.equalsIgnoreCase("host") && value.contains("*"))) {
                isUnderstood = false;
                // With this character it is no host name.
                matches.add(new Match("^" + value, ""));
                continue;
            }
            matches.addAll(
                    switch (value.isEmpty() || value.contains("*") ? "" : name.toLowerCase(Locale.ROOT)) {
                        case "host" -> List.of(new Match(value, ""));
                        case "path" -> List.of(new Match("", value + "$"));
                        case "pathprefix" -> List.of(new Match("", value.equals("/") ? "" : value + "*"));
                        default -> unknown();
                    });
        }
        work += matches.size();
        return matches.isEmpty() ? unknown() : matches;
    }

    private List<Match> unknown() {
        isUnderstood = false;
        return Match.ALL;
    }

    private boolean take(String token) {
        return token.equals(tokens.peek()) && tokens.remove(token);
    }
}
