package io.panal.cli.service;

import io.panal.api.model.PortConfig;
import io.panal.api.request.PortAddresses;
import io.panal.cli.command.Arguments;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.PortView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Parses published ports in docker's two formats: `8080:80/tcp` and
/// `published=8080,target=80,protocol=tcp,mode=host`.
///
/// Unlike in docker, both formats accept a host address: `127.0.0.1:8080:80` and `host_ip=127.0.0.1`.
final class PortOption {
    private final Arguments arguments;
    /// The name of the option to parse, such as `publish` or `publish-add`.
    private final String flag;

    PortOption(Arguments arguments, String flag) {
        this.arguments = arguments;
        this.flag = flag;
    }

    /// Parses all ports of the option into the Engine API's format, expanding ranges.
    List<JsonObject> parseAll() throws CommandFailure {
        List<JsonObject> ports = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            if (value.indexOf('=') > 0) {
                ports.add(parseLongSyntax(value));
            } else {
                ports.addAll(parseShortSyntax(value));
            }
        }
        return ports;
    }

    /// Parses a port mapping such as `published=8080,target=80,mode=host`.
    private JsonObject parseLongSyntax(String value) throws CommandFailure {
        long target = 0;
        long published = 0;
        String protocol = "tcp";
        String mode = "ingress";
        String name = "";
        for (String field : CsvFields.of(value)) {
            int equals = field.indexOf('=');
            if (equals < 0) {
                throw arguments.invalid(flag, value, "invalid field: " + field);
            }
            String key = field.substring(0, equals).strip().toLowerCase(Locale.ROOT);
            String text = field.substring(equals + 1).strip();
            switch (key) {
                case "protocol" -> protocol = parseProtocol(value, text);
                case "mode" -> mode = parsePublishMode(value, text);
                case "host_ip" -> name = portNameForAddress(value, text);
                case "target" -> target = requirePortNumber(value, key, text);
                case "published" -> published = text.isEmpty() ? 0 : requirePortNumber(value, key, text);
                default -> throw arguments.invalid(flag, value, "invalid field key: " + key);
            }
        }
        if (target == 0) {
            throw arguments.invalid(flag, value, "missing mandatory field 'target'");
        }
        return withName(name, port(protocol, target, published, mode));
    }

    /// Validates the host IP address of a published port, and returns the address encoded as a value for the
    /// port's `Name` field.
    private String portNameForAddress(String whole, String address) throws CommandFailure {
        Optional<String> canonical = PortAddresses.canonical(address.replaceFirst("^\\[(.*)]$", "$1"));
        if (canonical.isEmpty()) {
            throw arguments.invalid(flag, whole, address + " is not " + PortAddresses.EXPECTED);
        }
        return PortConfig.nameWithAddress("", canonical.get());
    }

    /// Sets the port's `Name` field, which encodes a host address, unless `name` is empty. Returns the same
    /// object.
    private static JsonObject withName(String name, PortView port) {
        return name.isEmpty() ? port : new PortView(port.put("Name", name));
    }

    private String parseProtocol(String whole, String text) throws CommandFailure {
        String protocol = text.toLowerCase(Locale.ROOT);
        return switch (protocol) {
            case "tcp", "udp", "sctp" -> protocol;
            default -> throw arguments.invalid(flag, whole, "invalid protocol value '" + protocol + "'");
        };
    }

    private String parsePublishMode(String whole, String text) throws CommandFailure {
        String mode = text.toLowerCase(Locale.ROOT);
        return switch (mode) {
            case "ingress", "host" -> mode;
            default -> throw arguments.invalid(flag, whole, "invalid publish mode value '" + mode + "'");
        };
    }

    /// Parses the port number `text` of the field `key`, or throws a usage error that quotes the `whole` option
    /// value.
    private long requirePortNumber(String whole, String key, String text) throws CommandFailure {
        long number = parse(text);
        if (number < 0) {
            String problem = isDigits(text) ? "value out of range" : "invalid syntax";
            throw arguments.invalid(
                    flag,
                    whole,
                    "invalid " + key + " port value '" + text + "': strconv.ParseUint: parsing \"" + text + "\": "
                            + problem);
        }
        return number;
    }

    private static boolean isDigits(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!Character.isDigit(text.charAt(i))) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /// Parses a port number from 0 to 65535; returns -1 for any other string.
    private static long parse(String text) {
        if (!isDigits(text) || text.length() > 5) {
            return -1;
        }
        long number = Long.parseLong(text);
        return number <= 65_535 ? number : -1;
    }

    /// Parses a port mapping such as `8080:80/tcp`, with one result per port of a range.
    private List<JsonObject> parseShortSyntax(String value) throws CommandFailure {
        int slash = value.indexOf('/');
        String protocol = slash < 0 ? "tcp" : value.substring(slash + 1).toLowerCase(Locale.ROOT);
        if (!protocol.equals("tcp") && !protocol.equals("udp") && !protocol.equals("sctp")) {
            throw arguments.invalid(flag, value, "invalid proto: " + protocol);
        }
        String ports = slash < 0 ? value : value.substring(0, slash);
        int colon = ports.lastIndexOf(':');
        String container = ports.substring(colon + 1);
        int before = ports.lastIndexOf(':', colon - 1);
        String host = colon < 0 ? "" : ports.substring(before + 1, colon);
        String name = before < 0 ? "" : portNameForAddress(value, ports.substring(0, before));
        if (container.isEmpty()) {
            throw arguments.invalid(flag, value, "no port specified: " + value + "<empty>");
        }
        long[] target = parseRange(container);
        if (target.length == 0) {
            throw arguments.invalid(flag, value, "invalid containerPort: " + container);
        }
        long[] published = host.isEmpty() ? new long[] {0, 0} : parseRange(host);
        if (published.length == 0) {
            throw arguments.invalid(flag, value, "invalid hostPort: " + host);
        }
        long count = target[1] - target[0];
        if (!host.isEmpty() && published[1] - published[0] != count && count != 0) {
            throw arguments.invalid(
                    flag,
                    value,
                    "invalid ranges specified for container and host Ports: " + container + " and " + host);
        }
        List<JsonObject> all = new ArrayList<>();
        for (long i = 0; i <= count; i++) {
            all.add(withName(name, port(protocol, target[0] + i, host.isEmpty() ? 0 : published[0] + i, "ingress")));
        }
        return all;
    }

    /// Parses `80` or `80-82` into the first and last port; returns an empty array if invalid.
    private static long[] parseRange(String text) {
        int dash = text.indexOf('-');
        long start = parse(dash < 0 ? text : text.substring(0, dash));
        long end = dash < 0 ? start : parse(text.substring(dash + 1));
        return start < 0 || end < start ? new long[0] : new long[] {start, end};
    }

    /// Returns a port mapping in the Engine API's format. A published port of zero is omitted.
    private static PortView port(String protocol, long target, long published, String mode) {
        PortView port =
                new PortView(JsonObject.empty().put("Protocol", protocol).put("TargetPort", target));
        if (published != 0) {
            port.put("PublishedPort", published);
        }
        return new PortView(port.put("PublishMode", mode));
    }

    /// Converts JSON objects to the plain maps of a request body.
    static List<Map<String, @Nullable Object>> json(List<? extends JsonObject> ports) {
        List<Map<String, @Nullable Object>> json = new ArrayList<>();
        for (JsonObject port : ports) {
            json.add(port.map());
        }
        return json;
    }

    /// Returns the key by which duplicate ports are detected: published port, target port, protocol, mode and
    /// address.
    static String identity(PortView port) {
        return port.publishedPort() + ":" + port.targetPort() + "/" + port.protocol() + "/" + port.publishMode()
                + address(port);
    }

    /// Returns whether a `--publish-rm` value selects a port: same target, protocol and mode, and the same address
    /// if `removed` has an address.
    static boolean matchesRemoval(PortView port, PortView removed) {
        return port.targetPort() == removed.targetPort()
                && port.protocol().equals(removed.protocol())
                && port.publishMode().equals(removed.publishMode())
                && (!removed.hasName() || address(port).equals(address(removed)));
    }

    /// Returns the host IP address to which a published port is restricted, decoded from the port's name.
    private static String address(PortView port) {
        return PortConfig.addressIn(port.name());
    }
}
