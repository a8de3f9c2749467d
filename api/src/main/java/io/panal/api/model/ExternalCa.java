package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;

/// A CA server outside the swarm that signs the nodes' certificates (`--external-ca`).
///
/// @param caCert the PEM of the root with which the server signs; in the cluster state, the same string as in
///     [Cluster.RootCa]
@JsonInclude(Include.NON_EMPTY)
public record ExternalCa(
        String protocol,
        @JsonProperty("URL") String url,
        Map<String, String> options,
        @JsonProperty("CACert") String caCert) {
    /// The name of the signing protocol in `--external-ca protocol=cfssl`.
    public static final String CFSSL = "cfssl";

    public ExternalCa {
        options = Labels.sortedCopy(options);
    }

    /// Returns a copy that uses the CFSSL protocol and signs with the root certificate `root` (PEM).
    public ExternalCa withRoot(String root) {
        return new ExternalCa(CFSSL, url, options, root);
    }

    /// Returns the distinct URLs of the external CAs that sign with `root`, in the user's order.
    public static List<String> urls(List<ExternalCa> all, String root) {
        return all.stream()
                .filter(one -> one.caCert.equals(root))
                .map(ExternalCa::url)
                .distinct()
                .toList();
    }
}
