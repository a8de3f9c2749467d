package io.panal.cli.node;

import io.panal.api.text.Sizes;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.client.view.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Formats a node for `node inspect --pretty`.
final class NodePretty {
    private NodePretty() {}

    /// Formats a node for `node inspect --pretty`.
    static String show(JsonObject node) {
        var out = new StringBuilder();
        out.append("ID:\t\t\t").append(node.text("ID")).append('\n');
        String name = node.text("Spec.Name");
        if (!name.isEmpty()) {
            out.append("Name:\t\t\t").append(name).append('\n');
        }
        Map<String, String> labels = new TreeMap<>(node.strings("Spec.Labels"));
        if (!labels.isEmpty()) {
            out.append("Labels:\n");
            labels.forEach((key, value) -> appendLabel(out, key, value));
        }
        out.append("Hostname:              \t").append(node.text("Description.Hostname"));
        out.append("\nJoined at:             \t").append(formatTime(node.text("CreatedAt")));
        out.append("\nStatus:\n State:\t\t\t").append(Text.capitalize(node.text("Status.State")));
        String message = node.text("Status.Message");
        if (!message.isEmpty()) {
            out.append("\n Message:              \t").append(Text.capitalize(message));
        }
        out.append("\n Availability:         \t").append(Text.capitalize(node.text("Spec.Availability")));
        String address = node.text("Status.Addr");
        if (!address.isEmpty()) {
            out.append("\n Address:\t\t").append(address);
        }
        out.append('\n');
        appendManagerStatus(out, new NodeView(node));
        appendDescription(out, new NodeView(node));
        appendTlsInfo(out, node.tree("Description.TLSInfo"));
        return out.toString();
    }

    private static void appendLabel(StringBuilder out, String key, String value) {
        out.append(" - ").append(key);
        if (!value.isEmpty()) {
            out.append('=').append(value);
        }
        out.append('\n');
    }

    /// Converts a timestamp such as `2026-11-22T13:34:38.677611028Z` to `2026-11-22 13:34:38.677611028 +0000 utc`.
    private static String formatTime(String timestamp) {
        return timestamp.replace('T', ' ').replace("Z", "") + " +0000 utc";
    }

    private static void appendManagerStatus(StringBuilder out, NodeView node) {
        if (!node.hasManagerStatus()) {
            return;
        }
        out.append("Manager Status:\n Address:\t\t").append(node.managerAddress());
        out.append("\n Raft Status:\t\t").append(Text.capitalize(node.reachability()));
        out.append("\n Leader:\t\t").append(node.isLeader() ? "Yes" : "No").append('\n');
    }

    /// Appends a node's platform, resources, plugins and engine details to the `--pretty` output.
    private static void appendDescription(StringBuilder out, NodeView node) {
        JsonObject description = node.description();
        out.append("Platform:\n Operating System:\t").append(description.text("Platform.OS"));
        out.append("\n Architecture:\t\t").append(description.text("Platform.Architecture"));
        out.append("\nResources:\n CPUs:\t\t\t").append(description.number("Resources.NanoCPUs") / 1_000_000_000L);
        out.append("\n Memory:\t\t").append(Sizes.binary(description.number("Resources.MemoryBytes")));
        out.append('\n');
        appendPlugins(out, description);
        out.append("Engine Version:\t\t")
                .append(description.text("Engine.EngineVersion"))
                .append('\n');
        Map<String, String> labels = new TreeMap<>(description.strings("Engine.Labels"));
        if (!labels.isEmpty()) {
            out.append("Engine Labels:\n");
            labels.forEach((key, value) -> appendLabel(out, key, value));
        }
    }

    private static void appendPlugins(StringBuilder out, JsonObject description) {
        Map<String, List<String>> byType = new TreeMap<>();
        for (JsonObject plugin : description.trees("Engine.Plugins")) {
            List<String> names = byType.get(plugin.text("Type"));
            if (names == null) {
                names = new ArrayList<>();
                byType.put(plugin.text("Type"), names);
            }
            names.add(plugin.text("Name"));
        }
        if (byType.isEmpty()) {
            return;
        }
        out.append("Plugins:\n");
        byType.forEach((type, names) -> out.append(' ')
                .append(type)
                .append(":\t\t")
                .append(String.join(", ", names))
                .append('\n'));
    }

    private static void appendTlsInfo(StringBuilder out, JsonObject tls) {
        if (tls.text("TrustRoot").isEmpty()) {
            return;
        }
        out.append("TLS Info:\n TrustRoot:\n").append(tls.text("TrustRoot"));
        out.append("\n Issuer Subject:\t").append(tls.text("CertIssuerSubject"));
        out.append("\n Issuer Public Key:\t")
                .append(tls.text("CertIssuerPublicKey"))
                .append('\n');
    }
}
