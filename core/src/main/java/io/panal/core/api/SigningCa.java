package io.panal.core.api;

import io.panal.core.model.Cluster;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The root that a request gives to a swarm. The swarm's spec has no components for it, so it is neither stored nor
/// shown with the spec.
///
/// @param certificate PEM; empty if the request gives none
/// @param key PEM; empty if only an external CA has it
public record SigningCa(String certificate, String key) {
    /// @param spec the spec as the client has sent it
    static SigningCa of(JsonNode spec) {
        ObjectNode caConfig = FieldNames.caseInsensitive(spec.path("CAConfig"));
        return new SigningCa(
                caConfig.path("SigningCACert").asString(""),
                caConfig.path("SigningCAKey").asString(""));
    }

    /// @throws ApiRefusal if nobody could sign with it in a swarm with this spec
    void check(Cluster.ClusterSpec spec) {
        if (certificate.isEmpty() && !key.isEmpty()) {
            throw ApiRefusal.invalid("if a signing CA key is provided, the signing CA cert must also be provided");
        }
        if (key.isEmpty()
                && !certificate.isEmpty()
                && spec.caConfig().externalCas().isEmpty()) {
            throw ExternalCas.noSignerError();
        }
    }

    @Override
    public String toString() {
        return "SigningCa";
    }
}
