package io.panal.core.engine;

import io.panal.api.model.Cluster;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.FieldNames;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The root CA certificate and key that a request supplies for a swarm. The swarm's spec has no such fields, so
/// neither value is stored or shown with the spec.
///
/// @param certificate the certificate in PEM; empty if not supplied
/// @param key the private key in PEM; empty if only an external CA has the key
public record SigningCa(String certificate, String key) {
    /// Extracts `SigningCACert` and `SigningCAKey` from a swarm spec.
    ///
    /// @param spec the spec's JSON as sent by the client
    static SigningCa of(JsonNode spec) {
        ObjectNode caConfig = FieldNames.caseInsensitive(spec.path("CAConfig"));
        return new SigningCa(
                caConfig.path("SigningCACert").asString(""),
                caConfig.path("SigningCAKey").asString(""));
    }

    /// Checks that a swarm with this spec could sign certificates with this root.
    ///
    /// @throws ApiRefusal if the key lacks a certificate, or the certificate has neither a key nor an external CA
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
