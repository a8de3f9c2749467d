package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;

/// A server outside the swarm that signs the nodes' certificates.
///
/// @param caCert PEM of the root with which it signs; in the state, the same text as in [Cluster.RootCa]
@JsonInclude(Include.NON_EMPTY)
public record ExternalCa(
        String protocol,
        @JsonProperty("URL") String url,
        Map<String, String> options,
        @JsonProperty("CACert") String caCert) {
    public static final String CFSSL = "cfssl";

    public ExternalCa {
        options = Labels.sortedCopy(options);
    }

    public ExternalCa withRoot(String root) {
        return new ExternalCa(CFSSL, url, options, root);
    }

    /// The addresses of the servers that sign with a root, in the user's order.
    public static List<String> urls(List<ExternalCa> all, String root) {
        return all.stream()
                .filter(one -> one.caCert.equals(root))
                .map(ExternalCa::url)
                .distinct()
                .toList();
    }
}
