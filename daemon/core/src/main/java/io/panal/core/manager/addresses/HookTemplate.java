package io.panal.core.manager.addresses;

import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.core.agent.AddressOrder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The template of a failover webhook: an HTTP request that asks a hosting provider to route a moving address to
/// this node.
///
/// @param text the content of the webhook's secret: a method and a URL, header lines, an empty line, and a body
public record HookTemplate(String text) {
    /// Limits the length of the webhook template that asks a hosting provider to reroute a moving address.
    private static final int CHARACTERS_MAX = 8192;
    /// Matches a placeholder such as `{{.Node.ID}}`; group 1 is the name.
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{ *(\\.[^{} ]*) *}}");
    /// Matches the first line of a webhook template: an optional HTTP method, then the URL.
    private static final Pattern REQUEST_LINE = Pattern.compile("(?:(GET|POST|PUT|PATCH|DELETE) +)?(https?://\\S+)");
    /// Matches an HTTP header line in a webhook template.
    private static final Pattern HEADER = Pattern.compile("[A-Za-z0-9_-]+:.*");
    /// Matches the values that may be substituted for a placeholder.
    private static final Pattern VALID_VALUE = Pattern.compile("[\\w.:/@=+-]{1,255}");
    /// The prefix of the placeholders that insert a node's label.
    private static final String LABEL_PREFIX = ".Node.Labels.";

    /// Reads the template from a secret's content, normalizing line endings and stripping surrounding white space.
    public static HookTemplate of(Secret secret) {
        byte[] content = Base64.getMimeDecoder().decode(secret.spec().data());
        return new HookTemplate(new String(content, StandardCharsets.UTF_8)
                .replace("\r\n", "\n")
                .strip());
    }

    /// Returns why the template does not describe an HTTP request; empty if the template is valid. The message
    /// never quotes the secret.
    public Optional<String> validate() {
        if (text.length() > CHARACTERS_MAX) {
            return Optional.of("it has more than %d characters".formatted(CHARACTERS_MAX));
        }
        if (!placeholderNames().allMatch(name -> name.matches("\\.Address|\\.Node\\.(ID|Hostname|Labels\\..+)"))) {
            return Optional.of(
                    "its placeholders must be {{.Address}}, {{.Node.ID}}, {{.Node.Hostname}} or {{.Node.Labels.NAME}}");
        }
        return parse(PLACEHOLDER.matcher(text).replaceAll("x")).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "write a line such as POST https://example.com/path, then any headers, an empty line, and the body");
    }

    /// Returns whether the failover webhook's template can be filled in for a node. Each placeholder needs a
    /// valid, single-word value.
    boolean canExpandFor(Node node, String address) {
        return placeholderNames()
                .allMatch(name -> VALID_VALUE
                        .matcher(resolvePlaceholder(name, node, address))
                        .matches());
    }

    /// Builds a node's failover webhook request for a moving address, by filling in the template's placeholders.
    /// Empty if the resulting HTTP request is malformed.
    Optional<AddressOrder.Hook> expand(Node node, String address) {
        return parse(PLACEHOLDER
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(resolvePlaceholder(found.group(1), node, address))));
    }

    /// Returns the placeholders used in the template, such as `.Node.ID`.
    private Stream<String> placeholderNames() {
        return PLACEHOLDER.matcher(text).results().map(found -> found.group(1));
    }

    /// Returns a placeholder's value: the moving address, or the node's ID, hostname or label.
    private static String resolvePlaceholder(String name, Node node, String address) {
        return switch (name) {
            case ".Address" -> address;
            case ".Node.ID" -> node.id().value();
            case ".Node.Hostname" -> node.hostname();
            case String label -> node.spec().labels().getOrDefault(label.substring(LABEL_PREFIX.length()), "");
        };
    }

    /// Splits an expanded webhook template into method (POST by default), URL, headers and body; empty if
    /// malformed.
    private static Optional<AddressOrder.Hook> parse(String request) {
        String[] parts = request.split("\n\n", 2);
        List<String> head = List.of(parts[0].split("\n", -1));
        List<String> headers = head.subList(1, head.size());
        Matcher first = REQUEST_LINE.matcher(head.getFirst().strip());
        if (!first.matches() || !headers.stream().allMatch(HEADER.asMatchPredicate())) {
            return Optional.empty();
        }
        String method = Objects.requireNonNullElse(first.group(1), "POST");
        return Optional.of(new AddressOrder.Hook(method, first.group(2), headers, parts.length > 1 ? parts[1] : ""));
    }

    @Override
    public String toString() {
        return "a hook";
    }
}
