package io.panal.cli.node;

import io.panal.api.text.Sizes;
import io.panal.client.text.Text;
import io.panal.client.view.NodeView;
import io.panal.client.view.TlsInfoView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Formats a node for `node inspect --pretty`.
final class NodePretty {
    private NodePretty() {}

    /// Formats a node for `node inspect --pretty`.
    static String show(NodeView node) {
        var out = new StringBuilder();
        out.append("ID:\t\t\t").append(node.id()).append('\n');
        String name = node.name();
        if (!name.isEmpty()) {
            out.append("Name:\t\t\t").append(name).append('\n');
        }
        Map<String, String> labels = new TreeMap<>(node.labels());
        if (!labels.isEmpty()) {
            out.append("Labels:\n");
            labels.forEach((key, value) -> appendLabel(out, key, value));
        }
        out.append("Hostname:              \t").append(node.hostname());
        out.append("\nJoined at:             \t").append(formatTime(node.createdAt()));
        out.append("\nStatus:\n State:\t\t\t").append(Text.capitalize(node.state()));
        String message = node.statusMessage();
        if (!message.isEmpty()) {
            out.append("\n Message:              \t").append(Text.capitalize(message));
        }
        out.append("\n Availability:         \t").append(Text.capitalize(node.availability()));
        String address = node.address();
        if (!address.isEmpty()) {
            out.append("\n Address:\t\t").append(address);
        }
        out.append('\n');
        appendManagerStatus(out, node);
        appendDescription(out, node);
        appendTlsInfo(out, node.tlsInfo());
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

        out.append("Platform:\n Operating System:\t").append(node.platform().os());
        out.append("\n Architecture:\t\t").append(node.platform().architecture());
        out.append("\nResources:\n CPUs:\t\t\t").append(node.nanoCpus() / 1_000_000_000L);
        out.append("\n Memory:\t\t").append(Sizes.binary(node.memoryBytes()));
        out.append('\n');
        appendPlugins(out, node);
        out.append("Engine Version:\t\t").append(node.engineVersion()).append('\n');
        Map<String, String> labels = new TreeMap<>(node.engineLabels());
        if (!labels.isEmpty()) {
            out.append("Engine Labels:\n");
            labels.forEach((key, value) -> appendLabel(out, key, value));
        }
    }

    private static void appendPlugins(StringBuilder out, NodeView node) {
        Map<String, List<String>> byType = new TreeMap<>();
        for (NodeView.Plugin plugin : node.plugins()) {
            List<String> names = byType.get(plugin.type());
            if (names == null) {
                names = new ArrayList<>();
                byType.put(plugin.type(), names);
            }
            names.add(plugin.name());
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

    private static void appendTlsInfo(StringBuilder out, TlsInfoView tls) {
        if (tls.trustRoot().isEmpty()) {
            return;
        }
        out.append("TLS Info:\n TrustRoot:\n").append(tls.trustRoot());
        out.append("\n Issuer Subject:\t").append(tls.issuerSubject());
        out.append("\n Issuer Public Key:\t").append(tls.issuerPublicKey()).append('\n');
    }
}
