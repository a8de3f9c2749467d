package io.panal.client.view;

import io.panal.client.json.JsonObject;

/// The CA that a swarm or a node trusts, and the issuer of its certificates.
public final class TlsInfoView extends JsonObject {
    public TlsInfoView(JsonObject json) {
        super(json.map());
    }

    public String trustRoot() {
        return text("TrustRoot");
    }

    public String issuerPublicKey() {
        return text("CertIssuerPublicKey");
    }

    public String issuerSubject() {
        return text("CertIssuerSubject");
    }
}
